/* hosts.c - a getaddrinfo() for LD_PRELOAD, with which by_name.bats needs no name server.
 *
 * A name leads to the loopback while the current directory has a file of that name. */
#include <dlfcn.h>
#include <netdb.h>
#include <unistd.h>

__attribute__((visibility("default"))) int getaddrinfo(const char *node, const char *service,
                                                       const struct addrinfo *hints,
                                                       struct addrinfo **ret)
{
    int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **);

    *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
    return access(node, F_OK) == 0 ? real("127.0.0.1", service, hints, ret) : EAI_NONAME;
}
