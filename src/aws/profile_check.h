/* profile_check.h - refuses a choice of profile that could lead to another account or endpoint. */
#ifndef AWS_PROFILE_CHECK_H
#define AWS_PROFILE_CHECK_H

#include "aws/lookup.h"

/* Returns DDBLOCK_INVALID if AWS's clients would disagree on the profile, or if AWS_PROFILE names a
 * missing one beside keys in the environment. A program that supplies its own credentials has
 * chosen its account, and always passes. */
ddblock_status profile_check(const struct lookup *lookup, ddblock_error *error);

/* Reports that the lookup's profile is in neither file, and returns status. */
ddblock_status profile_report_missing(const struct lookup *lookup, ddblock_status status,
                                      ddblock_error *error);

#endif
