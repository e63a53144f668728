/* sightings.c - passes what a run has seen of a lock on to later runs, in a file.
 *
 * Each lock has one line: a hash of its name, then the text from ddblock_sighting_export. The
 * newest line is last. A plus sign after the hash marks a line that was written after a release.
 * Such a line is useful only to a run that follows soon, so it is dropped first when the file is
 * full. */
#include "lock/sightings.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "lock/aws_variables.h"
#include "lock/hash.h"
#include "lock/state_file.h"

enum {
    NAME_SIZE = 17, /* sixteen digits, and a blank or a plus sign */
    LINE_SIZE = NAME_SIZE + DDBLOCK_SIGHTING_SIZE,
    /* Enough for several hundred locks whose holders are dead at the same time. A larger file
     * counts as damaged. */
    FILE_SIZE_MAX = 64 * 1024,
};

/* Limits the total time for which a run waits for the file's flock. Other processes hold the flock
 * only to read and write the file, but a busy machine can delay them, and a stopped process must
 * not hold up every job. */
enum { LOCK_DELAYS_MAX = 1000, LOCK_DELAY_MS = 2 };

struct sightings_file {
    int fd;
    char text[FILE_SIZE_MAX + LINE_SIZE + 1];
    size_t size;
};

/* Static because it is large; only the main thread uses it. */
static struct sightings_file sightings;

/* Mixes the settings that select the table into the hash, so that locks with the same name in
 * different regions, accounts or endpoints do not overwrite each other's line. */
static uint64_t mix_table(uint64_t hash, const struct location *location)
{
    hash = hash_mix_text(hash, location->region);
    hash = hash_mix_text(hash, location->endpoint);
    hash = hash_mix_text(hash, location->profile);
    for (size_t i = 0; i < AWS_VARIABLE_COUNT; i++) {
        hash = hash_mix_text(hash, getenv(aws_variables[i].name));
    }
    return hash;
}

static void write_name(char *target, const struct location *location)
{
    uint64_t hash = lock_hash(location);

    if (location->kind == LOCATION_TABLE) {
        hash = mix_table(hash, location);
    }
    (void)snprintf(target, NAME_SIZE + 1, "%016" PRIx64 " ", hash);
}

/* Returns false if others keep the file locked, or the file system has no flock. */
static bool lock_file(int fd)
{
    const struct timespec delay = {.tv_nsec = LOCK_DELAY_MS * 1000000};
    static int delays;

    while (flock(fd, LOCK_EX | LOCK_NB) != 0) {
        if ((errno != EWOULDBLOCK && errno != EINTR) || delays == LOCK_DELAYS_MAX) {
            return false;
        }
        delays++;
        (void)nanosleep(&delay, NULL);
    }
    return true;
}

/* Opens, locks and reads the file. Returns false if it is not available. A damaged file counts as
 * empty. */
static bool open_sightings(bool make)
{
    ssize_t got;

    sightings.fd = state_file_open("sightings", make);
    if (sightings.fd < 0) {
        return false;
    }
    if (!lock_file(sightings.fd)) {
        (void)close(sightings.fd);
        return false;
    }
    got = pread(sightings.fd, sightings.text, FILE_SIZE_MAX + 1, 0);
    if (got <= 0 || got > FILE_SIZE_MAX || sightings.text[got - 1] != '\n' ||
        memchr(sightings.text, '\0', (size_t)got) != NULL) {
        got = 0;
    }
    sightings.size = (size_t)got;
    sightings.text[got] = '\0';
    return true;
}

/* Returns the line that begins with the name, or NULL if there is no such line. */
static char *find_line(const char *name)
{
    char *line = sightings.text;

    while (*line != '\0' && strncmp(line, name, NAME_SIZE - 1) != 0) {
        line = strchr(line, '\n') + 1;
    }
    return *line != '\0' ? line : NULL;
}

static void remove_line(char *line)
{
    char *next = strchr(line, '\n') + 1;

    memmove(line, next, strlen(next) + 1);
    sightings.size = strlen(sightings.text);
}

/* Removes the least useful line: the oldest line that was written after a release, or else the
 * oldest line. */
static void remove_least(void)
{
    char *line = sightings.text;

    while (*line != '\0' && strcspn(line, "+\n") != NAME_SIZE - 1) {
        line = strchr(line, '\n') + 1;
    }
    remove_line(*line != '\0' ? line : sightings.text);
}

/* Writes in place. If we are killed meanwhile, the worst result is a line that the library
 * refuses. */
static void write_back(void)
{
    if (pwrite(sightings.fd, sightings.text, sightings.size, 0) != (ssize_t)sightings.size ||
        ftruncate(sightings.fd, (off_t)sightings.size) != 0) {
        /* The write failed, perhaps because the disk is full, so empty the file. */
        (void)!ftruncate(sightings.fd, 0);
    }
}

static bool load(const struct location *location, ddblock_store *store)
{
    char name[NAME_SIZE + 1];
    ddblock_id id = location_id(location);
    char *line;

    if (!open_sightings(false)) {
        return false;
    }
    (void)close(sightings.fd);
    write_name(name, location);
    line = find_line(name);
    if (line == NULL) {
        return false;
    }
    line[strcspn(line, "\n")] = '\0';
    (void)ddblock_sighting_import(store, &id, line + NAME_SIZE, NULL);
    return true;
}

static void keep(const struct location *location, ddblock_store *store, bool released)
{
    char text[DDBLOCK_SIGHTING_SIZE];
    char name[NAME_SIZE + 1];
    ddblock_id id = location_id(location);
    char *line;

    if (ddblock_sighting_export(store, &id, text, sizeof(text), NULL) != DDBLOCK_OK ||
        !open_sightings(true)) {
        return;
    }
    write_name(name, location);
    line = find_line(name);
    if (line != NULL) {
        remove_line(line);
    }
    name[NAME_SIZE - 1] = released ? '+' : ' ';
    sightings.size +=
        (size_t)snprintf(sightings.text + sightings.size, LINE_SIZE + 1, "%s%s\n", name, text);
    while (sightings.size > FILE_SIZE_MAX) {
        remove_least();
    }
    write_back();
    (void)close(sightings.fd);
}

static void discard(const struct location *location)
{
    char name[NAME_SIZE + 1];
    char *line;

    if (!open_sightings(false)) {
        return;
    }
    write_name(name, location);
    line = find_line(name);
    if (line != NULL) {
        remove_line(line);
        write_back();
    }
    (void)close(sightings.fd);
}

/* Returns how many slots can have sightings. Fail-closed locks are never taken over, so they need
 * no sightings. */
static uint32_t slot_count(const struct lock_options *options)
{
    if (options->client.kind != DDBLOCK_FAIL_OPEN) {
        return 0;
    }
    return options->acquire.limit > 0 ? (uint32_t)options->acquire.limit : 1;
}

bool sightings_load(const struct lock_session *session, const struct location *location)
{
    struct location slot;
    bool had_sighting = false;

    for (uint32_t i = 1; i <= slot_count(session->lock_options); i++) {
        location_of_slot(location, i, &slot);
        had_sighting = load(&slot, session->store) || had_sighting;
    }
    return had_sighting;
}

void sightings_update(const struct lock_session *session, const struct location *location,
                      bool held, bool had_sighting)
{
    struct location slot;

    for (uint32_t i = 1; i <= slot_count(session->lock_options); i++) {
        location_of_slot(location, i, &slot);
        if (!held || slot.kind == LOCATION_TABLE) {
            keep(&slot, session->store, held);
        } else if (had_sighting) {
            /* With a lock file, a release wakes the waiters at once, so the next run need not hold
             * back for them, and the saved sighting is dropped. */
            discard(&slot);
        }
    }
}
