/* place.h - where DynamoDB is and how to reach it: all settings except the credentials. */
#ifndef AWS_PLACE_H
#define AWS_PLACE_H

#include "aws/credentials.h"
#include "aws/endpoint.h"
#include "aws/region.h"
#include "aws/settings.h"

struct aws_place {
    struct region region;
    struct endpoint_settings endpoint;
    char account_id[CREDENTIALS_ACCOUNT_SIZE + 1]; /* from the table's ARN, or "" */
    char *endpoint_text;                           /* owns the text of endpoint.configured */
    char *ca_file;                                 /* NULL: the system's CA file */
    uint32_t tries;                 /* AWS_MAX_ATTEMPTS, max_attempts of the profile; 0: not set */
    char skipped[AWS_SKIPPED_SIZE]; /* the clause of aws_config_skipped, or "" */
};

/* Finds the settings in the options, the environment and AWS's shared files.
 *
 * Returns DDBLOCK_INVALID with a sentence that names the setting; DDBLOCK_NO_MEMORY. */
ddblock_status aws_place_find(const struct aws_settings *settings, struct aws_place *ret_place,
                              ddblock_error *error);

/* Frees the place's strings. Accepts a zeroed place. */
void aws_place_finish(struct aws_place *place);

#endif
