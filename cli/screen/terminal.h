/* terminal.h - the whole screen of a terminal, and its keys. */
#ifndef SCREEN_TERMINAL_H
#define SCREEN_TERMINAL_H

#include <stdbool.h>
#include <stddef.h>

struct screen_size {
    size_t rows;
    size_t columns;
};

/* True if standard output is a terminal with a screen, and we are in its foreground. */
bool screen_is_there(void);

/* True if another process group is in the terminal's foreground. False after a hangup. */
bool screen_is_in_background(void);

/* True if there is a screen, and NO_COLOR is unset or empty (https://no-color.org). */
bool screen_has_colour(void);

/* True if the locale's characters are UTF-8. */
bool screen_has_utf8(void);

/* Switches to the alternate screen, hides the cursor and turns echo off, unless that has been
 * done. If the program crashes, the terminal is restored first. */
void screen_enter(void);

/* True from screen_enter until screen_leave. */
bool screen_is_taken(void);

/* Restores the terminal, if screen_enter was called. */
void screen_leave(void);

struct screen_size screen_size(void);

/* Keys that are not characters. */
enum screen_key {
    SCREEN_NO_KEY = 0,
    SCREEN_UP = 256,
    SCREEN_DOWN,
    SCREEN_PAGE_UP,
    SCREEN_PAGE_DOWN,
    SCREEN_HOME,
    SCREEN_END,
    SCREEN_OTHER,
};

/* Returns the key that was pressed: a character or one of the above. Returns 'q' after a hangup. */
int screen_key(void);

/* Returns a new descriptor that is readable when a key was pressed or other_fd is readable, or -1
 * on failure. */
int screen_open_events(int other_fd);

#endif
