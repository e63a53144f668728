/* failures.js - tells from an error of the program's own client what has become of a lock's request. */
"use strict";

/* These errors mean that no reply came, or that the server stopped without saying whether it had applied the request
 * ("Common Errors" in AWS's API references). The library also doubts these HTTP statuses, which a proxy may send. */
const DOUBTFUL_CODES = [
    "TimeoutError", "ETIMEDOUT", "ECONNRESET", "EPIPE", "RequestTimeout", "RequestTimeoutException", "RequestAbortedException"
];
const DOUBTFUL_STATUSES = [408, 429];

/* Returns the HTTP status in an error of SDK 2 or 3, or undefined if no reply has caused the error. */
function httpStatusOf(error)
{
    return error.statusCode ?? error.$metadata?.httpStatusCode;
}

/* A mock's error without an HTTP status does not count, so the mock gets the same requests as from the npm package. */
function isConflict(error)
{
    return (error.code ?? error.name) === "TransactionConflictException" && httpStatusOf(error) === 400;
}

/* True if a policy denies the request, as opposed to credentials that have expired. */
function isForbidden(error)
{
    return String(error.code ?? error.name).startsWith("AccessDenied");
}

function isRefused(error)
{
    return (error.code ?? error.name) === "ConditionalCheckFailedException"; /* SDK 2 sets code, SDK 3 name. */
}

/* True if a failed request may have been applied all the same: its error is one of those above or a server error
 * (Developer Guide, "Error handling with DynamoDB"), or the SDK has repeated it, which hides how the earlier tries ended. */
function isInDoubt(error)
{
    const status = httpStatusOf(error);

    return [error.code, error.name].some(code => DOUBTFUL_CODES.includes(code)) || DOUBTFUL_STATUSES.includes(status) ||
        status >= 500 || error.$metadata?.attempts > 1;
}

module.exports = { isConflict, isForbidden, isInDoubt, isRefused };
