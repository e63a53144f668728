/* denial.c - finds out which kind of policy has denied a request. */
#include "aws/denial.h"

#include <string.h>

#include "base/array.h"

/* A denial ends in "because no KIND allows the … action" or "with an explicit deny in a KIND". The
 * S3 guide describes IAM's messages in troubleshoot-403-errors.html. */
const char *denial_policy(const char *message)
{
    static const char *const kinds[] = {
        "a VPC endpoint policy",     "a permissions boundary", "a service control policy",
        "a resource control policy", "a session policy",       "a resource-based policy",
        "a role trust policy",       DENIAL_OWN_POLICY,
    };

    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        const char *without_article = kinds[i] + strcspn(kinds[i], " ");

        if (strstr(message, without_article) != NULL) {
            return kinds[i];
        }
    }
    return NULL;
}
