/* tunnel.h - a proxy that tunnels connections (support/tunnel.js), as a child of the test. */
#ifndef TEST_DYNAMODB_TUNNEL_H
#define TEST_DYNAMODB_TUNNEL_H

#include <stddef.h>
#include <sys/types.h>

struct tunnel {
    char url[64];
    pid_t pid;
    int output;
    size_t count;
};

/* pem_file has the proxy's certificate and key. If it is NULL, the proxy has no TLS. */
void tunnel_start(struct tunnel *tunnel, const char *pem_file);
void tunnel_stop(struct tunnel *tunnel);

/* How many connections the proxy has passed on so far. */
size_t tunnel_count(struct tunnel *tunnel);

#endif
