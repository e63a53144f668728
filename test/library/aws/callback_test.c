/* callback_test.c - credentials from a function of the program. */
#include "support/testing.h"

#include "support/credentials_case.h"

static ddblock_status give(void *user, ddblock_credentials *ret_credentials, ddblock_error *error)
{
    const ddblock_credentials *given = user;

    assert_int_equal(ret_credentials->expires_unix_ms, -1);
    if (given == NULL) {
        strcpy(error->message, "the vault is sealed\n");
        return DDBLOCK_UNAVAILABLE;
    }
    *ret_credentials = *given;
    return DDBLOCK_OK;
}

static ddblock_status refuse(void *user, ddblock_credentials *ret_credentials, ddblock_error *error)
{
    (void)user;
    (void)ret_credentials;
    (void)error;
    return DDBLOCK_DENIED;
}

TEST(a_function_of_the_program)
{
    ddblock_credentials given = {.access_key_id = "ID",
                                 .secret_access_key = KEY,
                                 .session_token = TOKEN,
                                 .expires_unix_ms = 5};
    struct credentials_case c;

    case_begin(&c);
    case_set(&c, "AWS_ACCESS_KEY_ID", "ENVIRONMENT");
    case_set(&c, "AWS_SECRET_ACCESS_KEY", KEY);
    c.options.credentials = give;
    c.options.credentials_user = &given;
    case_expect_found(&c, "ID", KEY, TOKEN, 5, "the program's function");
    given.access_key_id = NULL;
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS,
                       "the program's function returned no access_key_id");
    given.access_key_id = "ID";
    given.secret_access_key = NULL;
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "or no secret_access_key");
    given.secret_access_key = MARK " ";
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "the secret access key from");
    given.secret_access_key = KEY;
    given.account_id = "mine";
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "is not 12 digits");
    c.options.credentials_user = NULL;
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE, "the vault is sealed\\x0A");
    c.options.credentials = refuse;
    case_expect_failed(&c, DDBLOCK_DENIED, "the program's function for credentials failed: ");
    case_end(&c);
}
