/* other_clients.h - the formats of the DynamoDB lock clients with which ddblock cannot share a
 * table. They are used only for messages, since anybody may give a table the same keys. */
#ifndef CONVENTIONS_OTHER_CLIENTS_H
#define CONVENTIONS_OTHER_CLIENTS_H

#include <stdbool.h>

#define OWN_TABLE_ADVICE "give ddblock a table of its own"

struct other_client {
    /* Each of its locks has all these attributes. The list ends with NULL. */
    const char *attributes[4];
    const char *ends_in_s; /* an attribute whose text ends in "s", or NULL */
    const char *owner;     /* the attribute that is shown as the owner, or NULL */
    bool joins_our_items;  /* it acquires a lock of ours by adding its attributes to the item */
    /* The defect of an item that has those attributes. */
    const char *item_defect;

    const char *partition_key; /* its default name; NULL if another row has the same keys */
    const char *sort_key;      /* "": there is none; NULL: there may be one of any name */
    const char *keys_user;     /* who uses these keys, for messages */
    /* The defect of any other item without a guid in a table with these keys. It is NULL if a list
     * reads the client's attributes, and so can tell its locks from other items. */
    const char *keys_defect;
};

/* The last row has no item_defect. The first row that fits an item applies. */
extern const struct other_client OTHER_CLIENTS[];

/* Returns the client whose tables have these keys, or NULL. sort_key is "" if there is none. */
const struct other_client *other_client_with_keys(const char *partition_key, const char *sort_key);

#endif
