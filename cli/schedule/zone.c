/* zone.c - the time zone in which a schedule is read. tzset(3) has the forms of TZ. */
#include "schedule/zone.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "output/escape.h"
#include "output/exit.h"

#define LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

/* Writes the absolute path of the zone's file into ret_path, which has PATH_MAX bytes. tzfile(5):
 * "The magic four-byte ASCII sequence "TZif" identifies the file". */
static bool find_file(const char *name, char *ret_path)
{
    const char *directory = getenv("TZDIR");
    char path[PATH_MAX];
    char magic[4];
    bool found;
    int fd;

    if (directory == NULL || directory[0] == '\0') {
        directory = "/usr/share/zoneinfo";
    }
    (void)snprintf(path, sizeof(path), "%s/%s", name[0] == '/' ? "" : directory, name);
    fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (fd < 0) {
        return false;
    }
    found = read(fd, magic, sizeof(magic)) == sizeof(magic) && memcmp(magic, "TZif", 4) == 0;
    (void)close(fd);
    return found && realpath(path, ret_path) != NULL;
}

/* UTC is right even in a container that has no zone files. */
static bool is_utc(const char *name)
{
    return strcmp(name, "UTC") == 0 || strcmp(name, "Etc/UTC") == 0 || strcmp(name, "GMT") == 0;
}

/* True if it looks like "CET-1CEST,M3.5.0,M10.5.0/3" or "<+03>-3". Summer time needs its two
 * dates, which each C library would otherwise choose differently. */
static bool is_rule(const char *text)
{
    size_t size = text[0] == '<' ? strcspn(text, ">") : strspn(text, LETTERS);
    const char *offset = text + size + (text[size] == '>' ? 1 : 0);

    offset += *offset == '+' || *offset == '-' ? 1 : 0;
    return size >= 3 && *offset >= '0' && *offset <= '9' &&
           (offset[strspn(offset, "0123456789:")] == '\0' ||
            strchr(offset, ',') != strrchr(offset, ','));
}

/* True if TZ may have this value although no file has that name. Without /etc/localtime the local
 * zone is UTC, whether TZ names that file or not. */
static bool needs_no_file(const char *value)
{
    return value[0] == '\0' || strcmp(value, "/etc/localtime") == 0 || is_rule(value);
}

static ddblock_status refuse(const char *flag, const char *variable, const char *name,
                             ddblock_error *error)
{
    char shown[ESCAPED_SIZE];
    char path[PATH_MAX];

    return usage_error(error, "%s: %s names the time zone \"%s\", which is unknown; %s", flag,
                       variable, escape_string(shown, sizeof(shown), name),
                       find_file("Europe/Berlin", path) ? "write it like Europe/Berlin or UTC"
                                                        : "install the package tzdata");
}

static ddblock_status set_variable(struct zone_visit *visit, const char *value,
                                   ddblock_error *error)
{
    const char *former = getenv("TZ");

    visit->former = former != NULL ? strdup(former) : NULL;
    if ((former != NULL && visit->former == NULL) || setenv("TZ", value, 1) != 0) {
        free(visit->former);
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    visit->changed = true;
    tzset();
    return DDBLOCK_OK;
}

/* The C library gets a zone's path, not its name: musl ignores TZDIR, and takes names such as
 * EST5EDT and NZ-CHAT for rules (do_tzset in src/time/__tz.c). */
ddblock_status zone_enter(struct zone_visit *visit, const char *flag, const char *name,
                          ddblock_error *error)
{
    bool is_local = name[0] == '\0';
    const char *zone = is_local ? getenv("TZ") : name;
    char path[PATH_MAX];

    *visit = (struct zone_visit){0};
    if (zone == NULL) {
        tzset();
        return DDBLOCK_OK;
    }
    zone += is_local && zone[0] == ':' ? 1 : 0;
    if (find_file(zone, path)) {
        return set_variable(visit, path, error);
    }
    /* CRON_TZ cannot be a rule: "UTC+2" would be two hours behind UTC. */
    if (is_utc(zone) || (is_local && needs_no_file(zone))) {
        return set_variable(visit, zone, error);
    }
    return refuse(flag, is_local ? "TZ" : "CRON_TZ", zone, error);
}

bool zone_leave(struct zone_visit *visit)
{
    bool restored = !visit->changed ||
                    (visit->former != NULL ? setenv("TZ", visit->former, 1) : unsetenv("TZ")) == 0;

    free(visit->former);
    tzset();
    return restored;
}
