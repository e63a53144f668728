/* table_description.h - parses the replies that describe a table and its settings. */
#ifndef WIRE_TABLE_DESCRIPTION_H
#define WIRE_TABLE_DESCRIPTION_H

#include "base/bytes.h"
#include "conventions/bounds.h"

struct table_key {
    char name[KEY_NAME_SIZE_MAX + 1]; /* "" if the table has no such key */
    char type;                        /* 'S', 'N' or 'B'; 0 if unknown */
};

struct table_description {
    char status[48]; /* such as "ACTIVE"; the longest status has 35 characters */
    struct table_key partition;
    struct table_key sort;
    struct table_key clash; /* an index's key that every lock writes with another type, if any */
    bool deletion_protection;
    bool on_demand;
    int64_t read_units;  /* per second: provisioned, or the maximum on demand; -1 if not given */
    int64_t write_units; /* likewise */
    bool replicated;     /* a global table */
    char replica[32];    /* the region of one other replica; "" if unknown */
    bool strong;         /* the global table has strong consistency */
};

/* Reads the description under "Table" in body, which must be a valid JSON object. False if there is
 * none. */
bool table_description_read(struct bytes body, struct table_description *ret_description);

/* False only for a table that is being deleted: DynamoDB then leaves out its keys. */
bool table_description_has_keys(const struct table_description *description);

/* Reads the reply to DescribeGlobalTable. ret_replica receives the region of a replica outside the
 * given region, or "" if there is none. False if the body is not such a reply. */
bool table_global_read(struct bytes body, const char *region, char ret_replica[32]);

struct table_ttl {
    bool enabled; /* TTL is ENABLED or ENABLING */
    char attribute[KEY_NAME_SIZE_MAX + 1];
};

/* Reads the reply to DescribeTimeToLive. False if the body is not such a reply. */
bool table_ttl_read(struct bytes body, struct table_ttl *ret_ttl);

/* True if the reply to DescribeContinuousBackups says that point-in-time recovery is on. */
bool table_recovery_is_on(struct bytes body);

#endif
