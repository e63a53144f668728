/* profile_warnings.h - warns of mistakes in the chosen profile that ddblock passes over.
 *
 * They can lead to another account or endpoint. They are not errors, as most are in the AWS CLI,
 * because a program may work despite them. */
#ifndef AWS_PROFILE_WARNINGS_H
#define AWS_PROFILE_WARNINGS_H

#include "aws/lookup.h"

/* Logs a warning for each kind of mistake, unless the program supplies its own credentials. Each
 * warning has DDBLOCK_TOPIC_PROFILE, and begins with the words `the profile "`, by which the
 * Node.js and Python packages recognise it. Files that were skipped as unreadable get a debug
 * message with the same topic. */
void profile_warnings_log(const struct lookup *lookup);

#endif
