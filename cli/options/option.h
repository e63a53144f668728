/* option.h - an option is one row of a table. The row gives the flag, the environment variable, the
 * key in the configuration file, the help and the completions, and says where the value goes. */
#ifndef OPTIONS_OPTION_H
#define OPTIONS_OPTION_H

#include <ddblock/ddblock.h>
#include <stdbool.h>
#include <stddef.h>

enum option_kind {
    OPTION_KIND_OTHER,  /* only the row's function looks at the value */
    OPTION_KIND_SWITCH, /* stores 1 in a bool or an integer */
    OPTION_KIND_TEXT,   /* stores a pointer; low and high limit the text's length */
    OPTION_KIND_NUMBER, /* stores an integer */
    /* Stores milliseconds. Accepts "forever" if high is DDBLOCK_FOREVER. */
    OPTION_KIND_DURATION,
};

/* The headings of the help, in their order. */
enum option_group {
    GROUP_OWN,
    GROUP_STORE,
    GROUP_WAITING,
    GROUP_JOB,
    GROUP_COMMAND,
    GROUP_SHARING,
    GROUP_LEASE,
    GROUP_REPORTS,
    GROUP_AWS,
    GROUP_KEYS,
    GROUP_HELP,
    GROUP_COUNT,
};

/* Parses or checks a value. flag is the option's name with its dashes, for messages. */
typedef ddblock_status (*option_function)(const char *flag, const char *value, void *target,
                                          ddblock_error *error);

struct option {
    const char *name;
    const char *argument; /* the value's name in the help; NULL for a switch */
    const char *help;     /* at most 52 columns a line; NULL hides the option */
    const char *brief;    /* the option's one line in -h; NULL omits it there */
    enum option_group group;
    char letter;
    bool line_only; /* the option is not read from the environment or the configuration file */
    /* In lock_option_table: --fail-closed refuses the option, or ignores it if it comes from a
     * weaker source. */
    bool fail_open_only;
    /* The library's name for the option, such as "settle_ms". The library's messages show the flag
     * instead (wording.c). NULL if they do not mention the option. */
    const char *field;

    enum option_kind kind;
    size_t offset; /* where the value is stored in the command's struct of options */
    size_t size;
    int64_t low;
    int64_t high; /* 0: no upper bound */
    /* The error message for a text or duration that is out of bounds. It is optional for a text. */
    const char *refusal;
    option_function function; /* called after any value has been stored; may be NULL */

    const struct option *rows; /* the included table, in a row made by OPTIONS_OF */
};

/* A row begins with its name, argument and help, followed by one of these macros, which say how and
 * where its value is stored. */
#define OPTION_TARGET(how, type, member)                                                           \
    .kind = (how), .offset = offsetof(type, member), .size = sizeof(((type *)NULL)->member)
#define OPTION_SWITCH(type, member)   OPTION_TARGET(OPTION_KIND_SWITCH, type, member)
#define OPTION_TEXT(type, member)     OPTION_TARGET(OPTION_KIND_TEXT, type, member)
#define OPTION_DURATION(type, member) OPTION_TARGET(OPTION_KIND_DURATION, type, member)
#define OPTION_NUMBER(type, member, least, most)                                                   \
    OPTION_TARGET(OPTION_KIND_NUMBER, type, member), .low = (least), .high = (most)
/* The function "parse" receives a pointer to the member. A row can also set ".function" without
 * this macro; its function then receives the whole struct. */
#define OPTION_OTHER(type, member, parse)                                                          \
    OPTION_TARGET(OPTION_KIND_OTHER, type, member), .function = (parse)

/* clang-format off */
/* A row that includes the rows of a shared table. Their offsets are relative to the given
 * member. */
#define OPTIONS_OF(table, type, member) {.rows = (table), .offset = offsetof(type, member)}
/* The last row of every table. */
#define OPTIONS_END {0}
/* clang-format on */

/* The limit is higher than the number of options of any command. */
enum { OPTIONS_MAX = 64 };

/* A flat list of a command's options: its table with the shared tables expanded, plus --help. */
struct option_list {
    struct option rows[OPTIONS_MAX];
    size_t count;
};

void option_list_init(struct option_list *list, const struct option *table);

/* Returns the option with this name, or NULL if there is no such option. */
const struct option *option_find(const struct option_list *list, const char *name, size_t size);

/* Parses the value (NULL for a switch), checks its bounds, and stores it in the struct that parsed
 * points to. Returns DDBLOCK_OK, or an error whose message names the option. */
ddblock_status option_store(const struct option *option, const char *value, void *parsed,
                            ddblock_error *error);

/* The buffer size for the name of an option or of its environment variable. */
enum { OPTION_NAME_SIZE = 64 };

/* Selects some rows of a table that includes no other table. NULL selects all rows. */
typedef bool (*option_filter)(const struct option *row);

/* A longer list of flags would leave little room for the rest of an error message. */
enum { OPTION_FLAGS_SIZE = 256 };

/* Lists the flags of the selected rows for a message, such as "--a, --b or --c" if the conjunction
 * is " or ". Returns target. */
char *option_flags(char target[OPTION_FLAGS_SIZE], const struct option *table, option_filter filter,
                   const char *conjunction);

/* Writes the name of the option's variable in the environment. Returns target. */
char *option_variable(char target[OPTION_NAME_SIZE], const char *name);

#endif
