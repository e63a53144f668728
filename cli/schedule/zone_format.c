/* zone_format.c - validates time zone rules (tzset(3)) and files (tzfile(5)). The C libraries do
 * not report errors in them: each library makes its own guess. */
#include "schedule/zone_format.h"

#include <endian.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The header of a zone file. From version 2 on, its data is followed by a second header, whose data
 * has 64-bit times. */
struct header {
    char magic[4];
    char version;
    char reserved[15];
    uint32_t ut_count, std_count, leap_count, time_count, type_count, char_count; /* big-endian */
};

static bool read_header(int fd, int64_t offset, struct header *header)
{
    return pread(fd, header, sizeof(*header), offset) == sizeof(*header) &&
           memcmp(header->magic, "TZif", sizeof(header->magic)) == 0;
}

/* Returns the size of a header with its data, in which a time has time_size bytes. */
static int64_t block_size(const struct header *header, int64_t time_size)
{
    return (int64_t)sizeof(*header) + be32toh(header->time_count) * (time_size + 1) +
           be32toh(header->type_count) * INT64_C(6) + be32toh(header->char_count) +
           be32toh(header->leap_count) * (time_size + 4) + be32toh(header->std_count) +
           be32toh(header->ut_count);
}

static enum zone_file check_open_file(int fd)
{
    struct header header = {0};
    int64_t size;
    char last = '\0';
    struct stat file;

    if (!read_header(fd, 0, &header) || fstat(fd, &file) != 0) {
        return ZONE_FILE_NONE;
    }
    size = block_size(&header, 4);
    if (header.version != '\0') {
        /* The file ends with a rule between two newlines. */
        if (!read_header(fd, size, &header) || pread(fd, &last, 1, file.st_size - 1) != 1 ||
            last != '\n') {
            return ZONE_FILE_DAMAGED;
        }
        size += block_size(&header, 8) + 2;
    }
    if (file.st_size < size) {
        return ZONE_FILE_DAMAGED;
    }
    return header.leap_count != 0 ? ZONE_FILE_LEAP_SECONDS : ZONE_FILE_GOOD;
}

enum zone_file zone_file_check(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    enum zone_file file;

    if (fd < 0) {
        return ZONE_FILE_NONE;
    }
    file = check_open_file(fd);
    (void)close(fd);
    return file;
}

static bool take(const char **at, char wanted)
{
    bool found = **at == wanted;

    *at += found ? 1 : 0;
    return found;
}

/* Leading zeros are allowed, as in UTC+0000. GMT+0800 is still out of range: it means 800 hours. */
static bool take_number(const char **at, long low, long high)
{
    size_t size = strspn(*at, "0123456789");
    long number = size > 0 ? strtol(*at, NULL, 10) : -1;

    *at += size;
    return number >= low && number <= high;
}

static bool take_name(const char **at)
{
    bool quoted = take(at, '<');
    size_t size = strspn(*at, quoted ? ZONE_LETTERS "0123456789+-" : ZONE_LETTERS);

    *at += size;
    return size >= 3 && (!quoted || take(at, '>'));
}

/* Takes [+|-]hh[:mm[:ss]]. */
static bool take_time(const char **at, long hours_max)
{
    bool valid;

    *at += **at == '+' || **at == '-' ? 1 : 0;
    valid = take_number(at, 0, hours_max);
    for (int i = 0; i < 2 && valid && take(at, ':'); i++) {
        valid = take_number(at, 0, 59);
    }
    return valid;
}

/* Takes a comma and the date of a change, which may have a time of day. */
static bool take_change(const char **at)
{
    enum { HOURS_MAX = 167 }; /* tzfile(5), "Version 3 format" */
    bool valid;

    if (!take(at, ',')) {
        return false;
    }
    if (take(at, 'M')) {
        valid = take_number(at, 1, 12) && take(at, '.') && take_number(at, 1, 5) && take(at, '.') &&
                take_number(at, 0, 6);
    } else {
        long first_day = take(at, 'J') ? 1 : 0;

        valid = take_number(at, first_day, 365);
    }
    return valid && (!take(at, '/') || take_time(at, HOURS_MAX));
}

/* A rule with daylight saving time must give both dates of change, because the C libraries have
 * different defaults for them. */
bool zone_is_rule(const char *text)
{
    enum { HOURS_MAX = 23 }; /* as in RFC 3339, the format of DDBLOCK_SCHEDULED_TIME */
    const char *at = text;

    if (!take_name(&at) || !take_time(&at, HOURS_MAX)) {
        return false;
    }
    if (*at == '\0') {
        return true;
    }
    if (!take_name(&at) || (*at != ',' && !take_time(&at, HOURS_MAX)) || !take_change(&at)) {
        return false;
    }
    return take_change(&at) && *at == '\0';
}
