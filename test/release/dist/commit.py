"""Commits a receipt, and then fails to repeat it: before the release, and after it."""

import asyncio
import sys

import ddblock

table, receipt = sys.argv[1:]
put = {
    "TableName": table,
    "Item": {"id": {"S": receipt}, "bytes": {"B": b"\x00\xff"}},
    "ConditionExpression": "attribute_not_exists(id)",
    "ReturnValuesOnConditionCheckFailure": "ALL_OLD",
}
items = [{"Put": put}]

with ddblock.dynamodb(table, lease=60).lock_all(["left", "right"], timeout=60) as group:
    group.commit(items)
    print("applied")
    try:
        asyncio.run(group["left"].commit_async(items))
    except ddblock.ConditionFailed as error:
        (reason,) = error.reasons
        print(reason["Code"], reason["Item"]["bytes"]["B"].hex())
try:
    group.commit(items)
except ddblock.LockLost:
    print("lost")
