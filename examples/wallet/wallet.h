/* wallet.h - reads a wallet and commits a payment, exactly once. pay.c and service.c each include
 * this file, and docs/c/commits.md explains it. */
#pragma once

#include <ddblock/ddblock.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct payment {
    char wallet[33];
    int id; /* The caller chooses it, and keeps it when it retries. */
    int cents;
    char lock_name[40];
    int64_t balance;
    char answer[16];  /* This is empty until the payment has been handled. */
    int is_id_reused; /* The receipt belongs to a different payment. */
};

static int parse_payment(const char *text, struct payment *p)
{
    char extra;

    memset(p, 0, sizeof(*p));
    if (sscanf(text, "%32[a-z]/%9d/%9d%c", p->wallet, &p->id, &p->cents, &extra) != 3) {
        return 0;
    }
    snprintf(p->lock_name, sizeof(p->lock_name), "wallet#%s", p->wallet);
    return 1;
}

static ddblock_status read_wallet(ddblock_client *client, struct payment *p, int64_t timeout_ms,
                                  ddblock_error *error)
{
    char *json = NULL;
    ddblock_reply *reply = NULL;
    int has_wallet = 0, has_receipt = 0;
    int64_t cents = 0;
    ddblock_status status = ddblock_json_format(
        &json, error,
        "{'TransactItems': ["
        "  {'Get': {'TableName': 'wallets', 'Key': {'id': {'S': 'wallet#%s'}}}},"
        "  {'Get': {'TableName': 'wallets', 'Key': {'id': {'S': 'receipt#%s#%d'}}}}]}",
        p->wallet, p->wallet, p->id);

    if (status == DDBLOCK_OK) {
        status =
            ddblock_client_request(client, "TransactGetItems", json, timeout_ms, &reply, error);
    }
    if (status == DDBLOCK_OK) {
        status = ddblock_reply_has(reply, "/Responses/0/Item", &has_wallet, error);
    }
    if (status == DDBLOCK_OK && has_wallet) {
        status = ddblock_reply_integer(reply, "/Responses/0/Item/balance/N", &p->balance, error);
    }
    if (status == DDBLOCK_OK) {
        status = ddblock_reply_has(reply, "/Responses/1/Item", &has_receipt, error);
    }
    if (status == DDBLOCK_OK && has_receipt) {
        status = ddblock_reply_text(reply, "/Responses/1/Item/answer/S", p->answer,
                                    sizeof(p->answer), error);
    }
    if (status == DDBLOCK_OK && has_receipt) {
        status = ddblock_reply_integer(reply, "/Responses/1/Item/cents/N", &cents, error);
        p->is_id_reused = cents != p->cents;
    }
    ddblock_reply_free(reply);
    free(json);
    return status;
}

static ddblock_status commit_payment(ddblock_lock *lock, struct payment *p, int64_t timeout_ms,
                                     ddblock_error *error)
{
    int is_accepted = p->balance + p->cents >= 0;
    const char *answer = is_accepted ? "accepted" : "declined";
    char *json = NULL;
    ddblock_status status = ddblock_json_format(
        &json, error,
        "{'TransactItems': ["
        "  {'Put': {'TableName': 'wallets', 'Item': {'id': {'S': 'wallet#%s'},"
        "           'balance': {'N': '%" PRId64 "'}}}},"
        "  {'Put': {'TableName': 'wallets', 'Item': {'id': {'S': 'receipt#%s#%d'},"
        "           'cents': {'N': '%d'}, 'answer': {'S': '%s'}},"
        "           'ConditionExpression': 'attribute_not_exists(id)'}}]}",
        p->wallet, p->balance + (is_accepted ? p->cents : 0), p->wallet, p->id, p->cents, answer);

    if (status == DDBLOCK_OK) {
        status = ddblock_lock_commit(lock, json, timeout_ms, NULL, error);
    }
    if (status == DDBLOCK_OK) {
        strcpy(p->answer, answer);
    }
    free(json);
    return status;
}
