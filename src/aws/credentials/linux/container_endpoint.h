/* container_endpoint.h - finds the URL of a container's credentials service. */
#ifndef AWS_CREDENTIALS_LINUX_CONTAINER_ENDPOINT_H
#define AWS_CREDENTIALS_LINUX_CONTAINER_ENDPOINT_H

#include "wire/url.h"

enum { CONTAINER_PATH_SIZE_MAX = 2048 };

struct container_endpoint {
    struct url url;
    char path[CONTAINER_PATH_SIZE_MAX + 1];
};

/* Parses AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, which is a path at ECS's fixed address.
 *
 * Returns NULL, or the error as a clause that does not quote the value. */
const char *container_endpoint_relative(const char *path, struct container_endpoint *ret_endpoint);

/* Parses AWS_CONTAINER_CREDENTIALS_FULL_URI, and returns NULL or the error. The URL must use https,
 * unless it names this host or the address of ECS or EKS. Otherwise the authorization token and the
 * credentials would cross the network in the clear. */
const char *container_endpoint_full(const char *uri, struct container_endpoint *ret_endpoint);

#endif
