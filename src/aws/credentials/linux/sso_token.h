/* sso_token.h - the access token that "aws sso login" leaves in ~/.aws/sso/cache. */
#ifndef AWS_CREDENTIALS_LINUX_SSO_TOKEN_H
#define AWS_CREDENTIALS_LINUX_SSO_TOKEN_H

#include "aws/lookup.h"
#include "base/buffer.h"

enum { SSO_TOKEN_SIZE_MAX = 16 * 1024 };

/* Identifies the login whose token is needed. */
struct sso_login {
    const char *profile;
    const char *session;   /* the profile's sso_session; NULL in the legacy configuration */
    const char *start_url; /* from the sso-session section, or else from the profile */
    const char *region;    /* from the same place as start_url, and validated */
};

/* While a token looks valid, little time is spent on a renewal that fails. */
struct sso_renewal {
    bool required; /* in: the token is of no use, however valid it looks */
    bool put_off;  /* out: an optional renewal has failed, and may be repeated as a required one */
};

/* Reads the token. If it belongs to an sso-session and is about to expire, it is first renewed and
 * written back, provided that "aws sso login" has left a refresh token.
 *
 * Returns DDBLOCK_NO_CREDENTIALS if there is no usable token, with a message that says how to log
 * in; DDBLOCK_UNAVAILABLE, DDBLOCK_INVALID, DDBLOCK_NO_MEMORY. */
ddblock_status sso_token_get(const struct lookup *lookup, const struct sso_login *login,
                             struct sso_renewal *renewal, struct buffer *token,
                             ddblock_error *error);

#endif
