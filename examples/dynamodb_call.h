/* dynamodb_call.h - sends a request to DynamoDB. Your program will use an SDK for this. */
#ifndef EXAMPLES_DYNAMODB_CALL_H
#define EXAMPLES_DYNAMODB_CALL_H

#include <stddef.h>

/* Sends a request, for example "PutItem", with the settings in the environment (AWS_REGION,
 * AWS_ACCESS_KEY_ID, …, AWS_ENDPOINT_URL_DYNAMODB). Returns the HTTP status, and the answer, cut
 * to fit. 0 means that no answer came, and `answer` says why. The request may or may not have been
 * carried out. */
int dynamodb_call(const char *operation, const char *body, char *answer, size_t answer_size);

#endif
