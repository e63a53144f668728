/* zone.c - the time zone in which a schedule is interpreted. tzset(3) describes the forms of TZ. */
#include "schedule/zone.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/text.h"
#include "output/escape.h"
#include "output/exit.h"
#include "schedule/zone_format.h"
#include "base/hash.h"

#define LOCAL_FILE "/etc/localtime"

enum { SAMPLE_UNIX_S = 1735732800 }; /* 2025-01-01T12:00:00Z */

/* Finds and checks the zone's file, and writes its absolute path to ret_path, which must have
 * PATH_MAX bytes. */
static enum zone_file find_file(const char *name, char *ret_path)
{
    const char *directory = getenv("TZDIR");
    char path[PATH_MAX];

    if (directory == NULL || directory[0] == '\0') {
        directory = "/usr/share/zoneinfo";
    }
    (void)snprintf(path, sizeof(path), "%s/%s", name[0] == '/' ? "" : directory, name);
    return realpath(path, ret_path) != NULL ? zone_file_check(ret_path) : ZONE_FILE_NONE;
}

/* These names work even in a container that has no zone files. */
static bool is_utc(const char *name)
{
    return strcmp(name, "UTC") == 0 || strcmp(name, "Etc/UTC") == 0 || strcmp(name, "GMT") == 0;
}

/* True if TZ may have this value although no file has that name. Without /etc/localtime the local
 * zone is UTC, whether TZ names that file or not. */
static bool needs_no_file(const char *value)
{
    return value[0] == '\0' || strcmp(value, LOCAL_FILE) == 0 || zone_is_rule(value);
}

static ddblock_status refuse(const char *flag, const char *source, const char *name,
                             enum zone_file file, ddblock_error *error)
{
    const char *cause = "is unknown; write it like Europe/Berlin or UTC. Old names, such as "
                        "US/Eastern, may need the package tzdata-legacy";
    char shown[ESCAPED_SIZE];
    char path[PATH_MAX];

    if (file == ZONE_FILE_LEAP_SECONDS) {
        cause = "counts leap seconds; use the zone of that name outside right/";
    } else if (file == ZONE_FILE_DAMAGED) {
        cause = "has a damaged file; install the package tzdata again";
    } else if (strpbrk(name, "0123456789") != NULL) {
        cause = "is unknown, and an offset or rule in this form could be misread; write a name, "
                "such as Europe/Berlin or UTC";
    } else if (find_file("Europe/Berlin", path) == ZONE_FILE_NONE) {
        cause = "is unknown; install the package tzdata";
    }
    return usage_error(error, "%s: %s names the time zone \"%s\", which %s", flag, source,
                       escape_string(shown, sizeof(shown), name), cause);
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

/* TZ is set to the path of the zone's file, not to its name, because musl ignores TZDIR, and
 * mistakes names such as EST5EDT and NZ-CHAT for rules (do_tzset in src/time/__tz.c). */
ddblock_status zone_enter(struct zone_visit *visit, const char *flag, const char *name,
                          ddblock_error *error)
{
    bool is_local = name[0] == '\0';
    const char *zone = is_local ? getenv("TZ") : name;
    char path[PATH_MAX];
    enum zone_file file;

    *visit = (struct zone_visit){0};
    if (zone == NULL) {
        file = find_file(LOCAL_FILE, path);
        tzset();
        return file == ZONE_FILE_GOOD || file == ZONE_FILE_NONE
                   ? DDBLOCK_OK
                   : refuse(flag, LOCAL_FILE, path, file, error);
    }
    zone += is_local && zone[0] == ':' ? 1 : 0;
    file = find_file(zone, path);
    if (file == ZONE_FILE_GOOD) {
        return set_variable(visit, path, error);
    }
    /* CRON_TZ does not accept a POSIX TZ rule, because such rules are misleading: "UTC+2" means two
     * hours behind UTC. */
    if (file == ZONE_FILE_NONE && (is_utc(zone) || (is_local && needs_no_file(zone)))) {
        return set_variable(visit, zone, error);
    }
    return refuse(flag, is_local ? "TZ" : "CRON_TZ", zone, file, error);
}

/* If the zone has no usable name, as when /etc/localtime is a copy, its abbreviation is used
 * instead. */
void zone_name(const struct zone_visit *visit, const char *name, char ret_name[JOB_ZONE_SIZE])
{
    static const char plain[] = ZONE_LETTERS "0123456789/_+-,.:<>";
    static const char directory[] = "zoneinfo/";
    char link[PATH_MAX] = "";
    time_t time = SAMPLE_UNIX_S;
    struct tm local = {0};

    if (name[0] == '\0') {
        name = visit->former != NULL ? visit->former : LOCAL_FILE;
        name += name[0] == ':' ? 1 : 0;
    }
    /* An empty TZ means UTC (tzset(3)), but without tzdata-legacy, glibc calls it "Universal". */
    if (name[0] == '\0') {
        name = "UTC";
    }
    if (name[0] == '/' && strstr(name, directory) == NULL &&
        readlink(name, link, sizeof(link) - 1) > 0) {
        name = link;
    }
    if (strstr(name, directory) != NULL) {
        name = strstr(name, directory) + strlen(directory);
    }
    if (name[0] == '\0' || name[0] == '/' || strlen(name) >= JOB_ZONE_SIZE) {
        name = localtime_r(&time, &local) != NULL ? local.tm_zone : "";
    }
    if (name[0] == '\0' || name[strspn(name, plain)] != '\0') {
        name = "local";
    }
    text_copy(ret_name, JOB_ZONE_SIZE, bytes_from_string(name));
}

/* The same zone may be given as a link, a copy of its file or a rule, so this hashes the zone's
 * behaviour: its offset on each day of one year. That year is in the past, so updates of tzdata do
 * not change the hash. */
uint64_t zone_hash(uint64_t hash)
{
    for (time_t day = 0; day < 365; day++) {
        time_t time = SAMPLE_UNIX_S + day * 24 * 60 * 60;
        struct tm local = {0};
        char offset[24];

        (void)localtime_r(&time, &local);
        (void)snprintf(offset, sizeof(offset), "%ld", local.tm_gmtoff);
        hash = hash_mix_text(hash, offset);
    }
    return hash;
}

bool zone_leave(struct zone_visit *visit)
{
    bool restored = !visit->changed ||
                    (visit->former != NULL ? setenv("TZ", visit->former, 1) : unsetenv("TZ")) == 0;

    free(visit->former);
    tzset();
    return restored;
}
