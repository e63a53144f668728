/* fake_resolver.h - replaces getaddrinfo() in the test that includes this file. Each lookup hangs
 * until the test ends it. test/release/cli/network_test.js uses the real resolver. */
#ifndef TEST_UNIT_NET_FAKE_RESOLVER_H
#define TEST_UNIT_NET_FAKE_RESOLVER_H

#include <dlfcn.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>

#include "base/waker.h"
#include "support/testing.h"

static pthread_mutex_t resolver_mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t resolver_changed = PTHREAD_COND_INITIALIZER;
static const char *resolver_answer;

int getaddrinfo(const char *node, const char *service, const struct addrinfo *hints,
                struct addrinfo **ret)
{
    int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **);
    struct addrinfo numeric = {.ai_flags = AI_NUMERICHOST, .ai_socktype = hints->ai_socktype};
    const char *answer;

    (void)node;
    (void)pthread_mutex_lock(&resolver_mutex);
    while (resolver_answer == NULL) {
        (void)pthread_cond_wait(&resolver_changed, &resolver_mutex);
    }
    answer = resolver_answer;
    resolver_answer = NULL;
    (void)pthread_cond_broadcast(&resolver_changed);
    (void)pthread_mutex_unlock(&resolver_mutex);
    *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
    return real(answer, service, &numeric, ret);
}

/* Ends one lookup with this IP address; with any other text, it fails. Then waits until the lookup
 * has woken the waker, unless that is NULL. */
static void resolver_end_lookup(const char *answer, struct waker *waker)
{
    (void)pthread_mutex_lock(&resolver_mutex);
    resolver_answer = answer;
    (void)pthread_cond_broadcast(&resolver_changed);
    while (resolver_answer != NULL) {
        (void)pthread_cond_wait(&resolver_changed, &resolver_mutex);
    }
    (void)pthread_mutex_unlock(&resolver_mutex);
    if (waker != NULL) {
        assert_int_equal(poll(&(struct pollfd){.fd = waker->event_fd, .events = POLLIN}, 1, 30000),
                         1);
        waker_clear(waker, true, false);
    }
}

#endif
