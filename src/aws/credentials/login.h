/* login.h - credentials of a profile from "aws login", which the AWS CLI supplies. */
#ifndef AWS_CREDENTIALS_LOGIN_H
#define AWS_CREDENTIALS_LOGIN_H

#include "aws/credentials.h"
#include "aws/lookup.h"

/* Asks the AWS CLI for the credentials of the lookup's profile. source names that profile in
 * messages.
 *
 * Returns DDBLOCK_NO_CREDENTIALS, DDBLOCK_UNAVAILABLE, DDBLOCK_NO_MEMORY, or DDBLOCK_INVALID for a
 * malformed region. */
ddblock_status credentials_login_get(const struct lookup *lookup, const char *source,
                                     struct credentials **ret_credentials, ddblock_error *error);

#endif
