"""The commit of writes.c from Python: commits.py ENDPOINT WAY COUNT

The ways commit, commit_async and boto3 take typed values; plain and resource take plain ones.
Prints the CPU time of one commit in microseconds, with all threads, on an open connection.
"""

import asyncio
import sys
import time
from collections.abc import Awaitable, Callable
from typing import Any

import ddblock

Sender = Callable[[Any], Awaitable[None]]
PLAIN_WAYS = ("plain", "resource")


def update(pages: int, token: int, plain: bool) -> dict[str, Any]:
    return {
        "Update": {
            "TableName": "reports",
            "Key": {"id": "today" if plain else {"S": "today"}},
            "UpdateExpression": "SET pages = :pages, lastToken = :token",
            "ConditionExpression": "attribute_not_exists(lastToken) OR lastToken <= :token",
            "ExpressionAttributeValues": {
                ":pages": pages if plain else {"N": str(pages)},
                ":token": token if plain else {"N": str(token)},
            },
        }
    }


def boto3_sender(endpoint: str, plain: bool, held: ddblock.Held) -> Sender:
    import boto3
    from boto3.dynamodb.types import TypeDeserializer

    session = boto3.Session(region_name="us-east-1")
    fence: Any = held.fence()
    if plain:
        dynamodb = session.resource("dynamodb", endpoint_url=endpoint).meta.client
        check = fence["ConditionCheck"]
        for member in ("Key", "ExpressionAttributeValues"):
            check[member] = TypeDeserializer().deserialize({"M": check[member]})
    else:
        dynamodb = session.client("dynamodb", endpoint_url=endpoint)

    async def send(items: Any) -> None:
        dynamodb.transact_write_items(TransactItems=[*items, fence])

    return send


def sender(endpoint: str, way: str, held: ddblock.Held) -> Sender:
    """Returns a function that commits items in that way. All are awaited, to share one loop."""
    if way in ("boto3", "resource"):
        return boto3_sender(endpoint, way in PLAIN_WAYS, held)

    async def blocking(items: Any) -> None:
        held.commit(items, plain=way in PLAIN_WAYS)

    return held.commit_async if way == "commit_async" else blocking


async def main(endpoint: str, way: str, count: int) -> None:
    async with ddblock.dynamodb("locks", endpoint=endpoint).lock("lock", timeout=60) as held:
        send = sender(endpoint, way, held)
        token, plain = held.token, way in PLAIN_WAYS
        for pages in range(count // 5):  # to connect, and to fill the caches
            await send([update(pages, token, plain)])
        began = time.process_time()
        for pages in range(count):
            await send([update(pages, token, plain)])
        print(f"{(time.process_time() - began) / count * 1e6:.1f}")


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], sys.argv[2], int(sys.argv[3])))
