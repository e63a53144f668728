/* other_clients.c - the formats of the DynamoDB lock clients with which ddblock cannot share a
 * table. */
#include "conventions/other_clients.h"

#include <string.h>

#define MAY_HOLD ", which may hold the lock; " OWN_TABLE_ADVICE

#define ITEMS(client, ...)                                                                         \
    .attributes = {__VA_ARGS__}, .item_defect = "the item was written by " client MAY_HOLD

#define KEYS(client, partition, sort)                                                              \
    .partition_key = (partition), .sort_key = (sort), .keys_user = (client),                       \
    .keys_defect = "the item has no guid, and the table has the keys of " client MAY_HOLD

const struct other_client OTHER_CLIENTS[] = {
    /* cirello.io/dynamolock 2.1.0, client.go. It differs from the next row only in its lease, which
     * is "20s" instead of "20000". */
    {
        ITEMS("Go's dynamolock", "recordVersionNumber", "leaseDuration", "ownerName"),
        .ends_in_s = "leaseDuration",
        .owner = "ownerName",
    },
    /* awslabs/amazon-dynamodb-lock-client 1.4.0, AmazonDynamoDBLockClient.java and
     * AmazonDynamoDBLockClientOptions.java. */
    {
        ITEMS("awslabs' lock client for Java", "recordVersionNumber", "leaseDuration", "ownerName"),
        .partition_key = "key",
        .keys_user = "awslabs' lock client for Java or Go's dynamolock",
        .owner = "ownerName",
    },
    /* python_dynamodb_lock 0.9.1, python_dynamodb_lock.py. */
    {
        ITEMS("python_dynamodb_lock", "record_version_number", "lease_duration", "owner_name"),
        KEYS("python_dynamodb_lock", "lock_key", "sort_key"),
    },
    /* lukas-krecan/ShedLock, dynamodb2/DynamoDBLockProvider.java. Its UpdateItem succeeds on any
     * item without lockUntil. */
    {
        ITEMS("ShedLock", "lockUntil", "lockedAt", "lockedBy"),
        KEYS("ShedLock", "_id", NULL),
        .joins_our_items = true,
    },
    /* spring-integration-aws 3.0, DynamoDbLockRepository.java. Version 2 has a sort key too, and
     * writes its items with awslabs' client (DynamoDbLockRegistry.java). */
    {
        ITEMS("Spring Integration", "lockOwner", "lockKey", "createdAt"),
        KEYS("Spring Integration", "lockKey", NULL),
    },
    /* hashicorp/terraform, internal/backend/remote-state/s3/client.go. */
    {
        ITEMS("Terraform", "LockID", "Info"),
        KEYS("Terraform", "LockID", ""),
    },
    {.item_defect = NULL},
};

const struct other_client *other_client_with_keys(const char *partition_key, const char *sort_key)
{
    for (const struct other_client *row = OTHER_CLIENTS; row->item_defect != NULL; row++) {
        if (row->partition_key != NULL && strcmp(row->partition_key, partition_key) == 0 &&
            (row->sort_key == NULL || strcmp(row->sort_key, sort_key) == 0)) {
            return row;
        }
    }
    return NULL;
}
