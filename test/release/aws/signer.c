/* signer.c - signs the relay's requests with ddblock's own credentials, endpoint and signatures.
 *
 * For each line "OPERATION BODY" it prints a line with these fields, each after a tab: the URL,
 * "aws" or "custom", the Region, the CA file, and the headers. Any other line is an error.
 * After the line "refused", which gets no answer, it asks the source of the credentials again. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "aws/session.h"

static void sign(struct aws_session *session, char *line)
{
    const char *operation = strsep(&line, " ");
    const char *const *headers = NULL;
    struct aws_description place;
    ddblock_error error = {0};
    enum aws_state state;

    aws_session_ask(session);
    while ((state = aws_session_state(session, &error)) == AWS_WAITING) {
        usleep(10000);
    }
    if (state != AWS_READY ||
        aws_session_sign(session, operation, bytes_from(line, strcspn(line, "\n")), &headers,
                         &error) != DDBLOCK_OK) {
        puts(error.message);
        return;
    }
    place = aws_session_describe(session);
    printf("\t%s\t%s\t%s\t%s", aws_session_url(session),
           place.custom_endpoint == NULL ? "aws" : "custom", place.region,
           place.ca_file != NULL ? place.ca_file : "");
    while (*headers != NULL) {
        printf("\t%s", *headers++);
    }
    printf("\n");
}

int main(void)
{
    struct aws_session *session = NULL;
    ddblock_dynamodb_options options;
    ddblock_error error = {0};
    char *line = NULL;
    size_t size = 0;

    /* These may reach the whole process group of run.js, which then deletes the tables. */
    (void)signal(SIGINT, SIG_IGN);
    (void)signal(SIGQUIT, SIG_IGN);
    (void)signal(SIGTERM, SIG_IGN);
    (void)signal(SIGHUP, SIG_IGN);
    setlinebuf(stdout);
    ddblock_dynamodb_options_init(&options);
    if (aws_session_open(&options, &session, &error) != DDBLOCK_OK) {
        puts(error.message);
        return 1;
    }
    while (getline(&line, &size, stdin) > 0) {
        if (strcmp(line, "refused\n") == 0) {
            (void)aws_session_credentials_refused(session, aws_session_generation(session),
                                                  AWS_REFUSAL_UNKNOWN_KEY, false);
        } else {
            sign(session, line);
        }
    }
    free(line);
    aws_session_destroy(session, false);
    return 0;
}
