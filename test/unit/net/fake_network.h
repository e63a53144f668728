/* fake_network.h - replaces getaddrinfo() and connect() in the test that includes this file, and so
 * in libcurl. It needs no privileges. Sockets are real, but there is no route for IPv6. */
#ifndef TEST_UNIT_NET_FAKE_NETWORK_H
#define TEST_UNIT_NET_FAKE_NETWORK_H

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <ddblock/ddblock.h>

#include "support/testing.h"
#include "unit/net/silent_port.h"

#define NAME_UNKNOWN ""
#define NAME_HANGS   NULL

static struct {
    atomic_int number; /* only names that begin with it exist, so earlier tests do not disturb */
    _Atomic(const char *) answer; /* IP addresses with spaces between them, or one of the above */
    atomic_bool ignores_ipv6;     /* a lookup that includes IPv6 hangs */
    atomic_bool ignores_book;     /* so does every lookup of the address book */
    atomic_int book_lookups;
    atomic_int curl_lookups;
    int dials;      /* with IPv4 */
    int lost_dials; /* so many of the next sockets never get an answer */
} network;

static void network_reset(void)
{
    network.number++;
    network.answer = NAME_UNKNOWN;
    network.ignores_ipv6 = network.ignores_book = false;
    network.book_lookups = network.curl_lookups = 0;
    network.dials = network.lost_dials = 0;
}

static inline void network_lose_dials(int count)
{
    skip_unless_packets_can_be_dropped();
    network.lost_dials = count;
}

static struct addrinfo *list_addresses(const char *text, int family, uint16_t port)
{
    struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(port)};
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
    struct addrinfo *first;
    char word[INET6_ADDRSTRLEN];
    int size = 0;
    bool is_v4;

    do {
        if (sscanf(text, "%45s%n", word, &size) != 1) {
            return NULL;
        }
        text += size;
        is_v4 = inet_pton(AF_INET, word, &v4.sin_addr) == 1;
    } while (family == (is_v4 ? AF_INET6 : AF_INET));
    (void)inet_pton(AF_INET6, word, &v6.sin6_addr);
    first = calloc(1, sizeof(*first) + sizeof(v6));
    first->ai_family = is_v4 ? AF_INET : AF_INET6;
    first->ai_socktype = SOCK_STREAM;
    first->ai_addrlen = is_v4 ? sizeof(v4) : sizeof(v6);
    first->ai_addr = memcpy(first + 1, is_v4 ? (void *)&v4 : (void *)&v6, first->ai_addrlen);
    first->ai_next = list_addresses(text, family, port);
    return first;
}

/* libcurl names a port, and the address book does not. */
DDBLOCK_API int getaddrinfo(const char *node, const char *service, const struct addrinfo *hints,
                            struct addrinfo **ret)
{
    uint16_t port = service != NULL ? (uint16_t)strtol(service, NULL, 10) : 0;
    long number = strtol(node, NULL, 10);

    *(port != 0 ? &network.curl_lookups : &network.book_lookups) += number == network.number;
    for (; number == network.number; (void)usleep(1000)) {
        const char *answer = network.answer;

        if (answer != NAME_HANGS && (!network.ignores_book || port != 0) &&
            (!network.ignores_ipv6 || hints->ai_family == AF_INET)) {
            *ret = list_addresses(answer, hints->ai_family, port);
            return *ret != NULL ? 0 : EAI_NONAME;
        }
    }
    return EAI_NONAME;
}

DDBLOCK_API void freeaddrinfo(struct addrinfo *list)
{
    if (list != NULL) {
        freeaddrinfo(list->ai_next);
        free(list);
    }
}

/* It has another name in C, since glibc declares connect() with a union. silent_port.c explains
 * IP_MINTTL. */
DDBLOCK_API int network_connect(int fd, const struct sockaddr *address,
                                socklen_t size) __asm__("connect");

int network_connect(int fd, const struct sockaddr *address, socklen_t size)
{
    if (address->sa_family != AF_INET) {
        errno = ENETUNREACH;
        return -1;
    }
    network.dials++;
    if (network.lost_dials > 0) {
        network.lost_dials--;
        assert_int_equal(setsockopt(fd, IPPROTO_IP, IP_MINTTL, &(int){255}, sizeof(int)), 0);
    }
    return (int)syscall(SYS_connect, fd, address, size);
}

#endif
