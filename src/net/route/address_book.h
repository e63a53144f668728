/* address_book.h - keeps the addresses of one host, and resolves them in the background.
 *
 * Each lookup has a thread that nobody cancels or waits for, and at most five run at once. While an
 * answer is wanted, another starts every second, or four times a second during the first ten
 * seconds in which they fail. */
#ifndef NET_ROUTE_ADDRESS_BOOK_H
#define NET_ROUTE_ADDRESS_BOOK_H

#include "base/waker.h"
#include "wire/url.h"

/* This holds the longest name and over 40 addresses, which is more than a request has time to try.
 * Further addresses are dropped. */
enum { ADDRESS_TEXT_SIZE = 2048 };

enum address_news { ADDRESS_NO_NEWS, ADDRESS_NOT_FOUND, ADDRESS_SAME, ADDRESS_CHANGED };

struct address_answer {
    char text[ADDRESS_TEXT_SIZE]; /* such as "host:443:192.0.2.1,[2001:db8::1]"; "": none */
    struct instant found_at;
};

/* A zeroed book is empty, and may be stepped and finished. */
struct address_book {
    struct waker *waker;
    struct lookups *lookups; /* what the book shares with its threads */
    struct address_answer answer;
    struct instant asked_at;     /* when an answer was last asked for while no lookup ran */
    struct instant wanted_until; /* lookups are repeated until then; zero after an answer */
    struct instant started_at;   /* of the latest lookup */
    /* When failing lookups slow down to one a second; zero unless lookups are failing. */
    struct instant slow_from;
    bool lacked_thread; /* the latest lookup could not start */
};

/* The waker is woken when a lookup ends. From now on, dlclose() leaves this library loaded. */
void address_book_init(struct address_book *book, struct waker *waker);

/* Empties the book, without waiting for its lookups. A forked child must not call this, since a
 * thread may have held their mutex. */
void address_book_finish(struct address_book *book);

/* Empties the book unless this host and port are already selected. False if there is no memory. */
bool address_book_select(struct address_book *book, const struct url *url);

/* Asks for a new answer for the selected host. It is wanted until the given time. If no lookup is
 * running, one starts at once, unless the name has never resolved and has failed for ten seconds.
 */
void address_book_ask(struct address_book *book, struct instant now, struct instant until);

/* Takes in what lookups have found, and starts another if it is due. */
enum address_news address_book_step(struct address_book *book, struct instant now);

/* If this host is the selected one and has no answer, takes this IP address as if a lookup had
 * found it. */
void address_book_offer(struct address_book *book, const struct url *url, const char *address);

/* Moves this IP address to the front of the answer, if it is in there. */
void address_book_prefer(struct address_book *book, const char *address);

/* The family of the address in front, or AF_UNSPEC if there is no answer. */
int address_book_family(const struct address_book *book);

/* When the next lookup is due, or INSTANT_NEVER. */
struct instant address_book_due(const struct address_book *book);

static inline bool address_book_has_answer(const struct address_book *book)
{
    return book->answer.text[0] != '\0';
}

#endif
