/* credentials.h - AWS credentials, and the sources that they come from.
 *
 * Each source is a function with a file of its own in credentials/. */
#ifndef AWS_CREDENTIALS_H
#define AWS_CREDENTIALS_H

#include <stdbool.h>

#include "aws/settings.h"
#include "ddblock/ddblock.h"

enum {
    CREDENTIALS_ID_SIZE_MAX = 128,     /* IAM API reference, type AccessKey */
    CREDENTIALS_SECRET_SIZE_MAX = 256, /* 40 at AWS; compatible servers have longer ones */
    /* AWS STS sets no maximum and advises to assume none; but the server bounds all headers. */
    CREDENTIALS_TOKEN_SIZE_MAX = 16 * 1024,
    CREDENTIALS_ACCOUNT_SIZE = 12,
};

struct credentials {
    char *access_key_id;
    char *secret_access_key;
    char *session_token;     /* NULL: none */
    int64_t expires_unix_ms; /* -1: never */
    char *account_id;        /* NULL: unknown */
    const char *source;      /* for people: "the profile \"x\"" */
};

/* Copies the strings; session_token may be NULL. source appears in messages, for example "the
 * environment". The credentials never expire and their account is unknown, unless the caller sets
 * that.
 *
 * Returns DDBLOCK_NO_CREDENTIALS if a string is empty, too long or has an invalid character;
 * DDBLOCK_NO_MEMORY. */
ddblock_status credentials_create(const char *access_key_id, const char *secret_access_key,
                                  const char *session_token, const char *source,
                                  struct credentials **ret_credentials, ddblock_error *error);

/* True for 12 digits. Everything else must be kept out, since it becomes part of a host name. */
bool credentials_is_account(const char *text);

/* Sets the account; NULL is fine.
 *
 * Returns DDBLOCK_NO_CREDENTIALS if it is not an account's id, or DDBLOCK_NO_MEMORY. */
ddblock_status credentials_set_account(struct credentials *credentials, const char *account_id,
                                       ddblock_error *error);

/* Wipes them. NULL is fine. */
void credentials_destroy(struct credentials *credentials);

enum credentials_answer {
    CREDENTIALS_FOUND,
    CREDENTIALS_ABSENT, /* this source has none, so the next one is asked; the error's message is
                           the reason, or empty if an option was not given */
    CREDENTIALS_FAILED, /* it has credentials that cannot be used; no other source is asked, as that
                           would be another identity */
};

/* A source of credentials. It may wait for the network or a process, but returns soon after
 * settings->closing is set. error is filled in unless the answer is FOUND. */
typedef enum credentials_answer credentials_source(const struct aws_settings *settings,
                                                   struct credentials **ret_credentials,
                                                   ddblock_error *error);

credentials_source credentials_from_options;
credentials_source credentials_from_callback;
credentials_source credentials_from_environment;
credentials_source credentials_from_profile;
credentials_source credentials_from_web_identity;
credentials_source credentials_from_container;
credentials_source credentials_from_imds;

/* Asks all of them, in order (chain.c). */
credentials_source credentials_from_chain;

/* Asks only the sources that answer immediately: the options and the environment. */
credentials_source credentials_at_hand;

#endif
