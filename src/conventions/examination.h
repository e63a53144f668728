/* examination.h - what the tool adds to the options when it has the library examine a table. */
#ifndef CONVENTIONS_EXAMINATION_H
#define CONVENTIONS_EXAMINATION_H

#include <stdbool.h>

/* The types of a table's keys: 'S', 'N', 'B', or 0 if unknown. */
struct key_types {
    char partition;
    char sort; /* ignored if the table has no sort key */
};

/* A zeroed struct asks for what ddblock_table_examine does. */
struct examination {
    struct key_types types; /* those of the tool's locks */
    bool for_doctor;        /* also report on the permission for fences */
};

#endif
