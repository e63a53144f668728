/* view.h - draws the picture that "watch" shows, in a given number of rows and columns. */
#ifndef CLI_VIEW_H
#define CLI_VIEW_H

#include "inspect/listing.h"
#include "screen/terminal.h"

/* How many changes are kept: more than a screen shows. */
enum { VIEW_CHANGES = 50, VIEW_CHANGE_SIZE = 400 };

struct view_change {
    int64_t unix_ms;
    char sentence[VIEW_CHANGE_SIZE];
};

/* How long a holder was seen to have its lock. It is shown if the item does not say. */
struct view_hold {
    struct instant since; /* when the holder was first seen */
    bool began_earlier;   /* the holder had the lock before the first read */
};

struct view {
    const char *where; /* the table or the file; not escaped */
    bool colour;
    bool utf8;
    bool was_read;               /* the store was read at least once */
    struct instant answered;     /* when the last successful read was requested */
    int64_t current_for_ms;      /* how long after that read the picture counts as current */
    char trouble[512];           /* why the last read failed; "" if it succeeded */
    const struct listing *locks; /* sorted by their keys */
    struct view_hold *holds;     /* one for each lock; NULL: unknown. The caller frees the array */
    struct view_change changes[VIEW_CHANGES];
    size_t change_count; /* the total so far; only the latest are kept */
    size_t top;          /* how many locks are above the first one shown */
};

/* Scrolls the locks if they do not all fit: by a row, by a screen, or to an end. Ignores other
 * keys. */
void view_scroll(struct view *view, struct screen_size size, int key);

/* Updates view->holds for the listing next, which is about to replace view->locks. */
void view_follow_holders(struct view *view, const struct listing *next);

void view_add_change(struct view *view, int64_t unix_ms, const char *sentence);

/* Returns the bytes that redraw the whole screen of a terminal of that size, or NULL if there is no
 * memory. The caller frees them. */
char *view_draw(const struct view *view, struct screen_size size, struct instant now,
                int64_t now_unix_ms, size_t *ret_size);

#endif
