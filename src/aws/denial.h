/* denial.h - finds out which kind of policy has denied a request. */
#ifndef AWS_DENIAL_H
#define AWS_DENIAL_H

/* The kind of the policies that are attached to the caller's role or user. */
#define DENIAL_OWN_POLICY "an identity-based policy"

/* Returns the kind of policy that AWS's message blames, such as "a session policy", or NULL. AWS
 * names it last, after two ARNs, so a quotation that is cut loses it. */
const char *denial_policy(const char *message);

#endif
