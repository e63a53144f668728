/* callback.c - gets credentials from a function that the program provides. */
#include "aws/credentials.h"
#include "base/callback.h"
#include "base/status.h"
#include "base/text.h"

#define SOURCE "the program's function"

/* Passes on the program's own message, which may lack its NUL. */
static enum credentials_answer failed(ddblock_status status, ddblock_error *given,
                                      ddblock_error *error)
{
    char escaped[sizeof(given->message)];

    given->message[sizeof(given->message) - 1] = '\0';
    if (given->message[0] == '\0') {
        (void)status_set(error, status, SOURCE " for credentials failed: %s",
                         ddblock_status_text(status));
    } else {
        (void)status_set(
            error, status, "%s",
            text_escape_path(escaped, sizeof(escaped), bytes_from_string(given->message)));
    }
    return CREDENTIALS_FAILED;
}

enum credentials_answer credentials_from_callback(const struct aws_settings *settings,
                                                  struct credentials **ret_credentials,
                                                  ddblock_error *error)
{
    const ddblock_dynamodb_options *options = &settings->options;
    ddblock_credentials given = {.expires_unix_ms = -1};
    ddblock_error reason = {0};
    struct credentials *credentials = NULL;
    ddblock_status status;

    if (options->credentials == NULL) {
        return CREDENTIALS_ABSENT;
    }
    status = callback_credentials(options->credentials, options->credentials_user, &given, &reason);
    if (status != DDBLOCK_OK) {
        return failed(status, &reason, error);
    }
    if (given.access_key_id == NULL || given.secret_access_key == NULL) {
        (void)status_set(error, DDBLOCK_NO_CREDENTIALS,
                         SOURCE " returned no access_key_id or no secret_access_key");
        return CREDENTIALS_FAILED;
    }
    if (credentials_create(given.access_key_id, given.secret_access_key, given.session_token,
                           SOURCE, &credentials, error) != DDBLOCK_OK ||
        credentials_set_account(credentials, given.account_id, error) != DDBLOCK_OK) {
        credentials_destroy(credentials);
        return CREDENTIALS_FAILED;
    }
    credentials->expires_unix_ms = given.expires_unix_ms < 0 ? -1 : given.expires_unix_ms;
    *ret_credentials = credentials;
    return CREDENTIALS_FOUND;
}
