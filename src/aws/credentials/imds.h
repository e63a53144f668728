/* imds.h - credentials of an EC2 instance, from its metadata service. */
#ifndef AWS_CREDENTIALS_IMDS_H
#define AWS_CREDENTIALS_IMDS_H

#include "aws/credentials.h"
#include "wire/url.h"

/* Finds the URL of the metadata service, without sending a request.
 *
 * Returns DDBLOCK_INVALID for a setting that cannot be used; DDBLOCK_NO_MEMORY. */
ddblock_status imds_find_url(const struct aws_settings *settings, struct url *ret_url,
                             ddblock_error *error);

#endif
