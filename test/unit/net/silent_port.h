/* silent_port.h - a TCP port on the loopback that drops all packets, until it is told to answer. */
#ifndef TEST_UNIT_NET_SILENT_PORT_H
#define TEST_UNIT_NET_SILENT_PORT_H

#include <sys/socket.h>

struct silent_port {
    int listener;
    struct sockaddr_storage address;
    socklen_t size;
};

/* Skips the test if sockets cannot be made to drop packets here. */
void skip_unless_packets_can_be_dropped(void);

/* family is AF_INET or AF_INET6. Skips the test if this machine lacks it, or as above. */
struct silent_port silent_port_open(int family);

void silent_port_answer(const struct silent_port *port);

/* Returns a socket that has begun to connect to the port. */
int silent_port_dial(const struct silent_port *port);

/* Waits until a socket has connected or failed. */
void silent_port_await(int fd);

#endif
