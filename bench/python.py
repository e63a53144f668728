"""Acquires and releases a free lock: python.py ENDPOINT ddblock|python_dynamodb_lock [COUNT]

With a count, it repeats that on the open connection, and prints the CPU time of one cycle in
microseconds, with all threads.
"""

import sys
import time
from collections.abc import Callable
from contextlib import AbstractContextManager


def opened(endpoint: str, client: str) -> Callable[[str], AbstractContextManager[object]]:
    """Imports only that client, and returns its function that takes a lock."""
    if client == "ddblock":
        import ddblock

        return ddblock.dynamodb("locks", endpoint=endpoint).lock

    import boto3
    from python_dynamodb_lock.python_dynamodb_lock import DynamoDBLockClient

    dynamodb = boto3.resource("dynamodb", endpoint_url=endpoint, region_name="us-east-1")
    locks = DynamoDBLockClient(dynamodb, table_name="locks", partition_key_name="id")
    return lambda name: locks.acquire_lock(name)


def main(endpoint: str, client: str, count: int = 0) -> None:
    lock = opened(endpoint, client)
    with lock(client):  # Each has its own lock, since they cannot read each other's items.
        pass
    began = time.process_time()
    for _ in range(count):
        with lock(client):
            pass
    if count:
        print(f"{(time.process_time() - began) / count * 1e6:.1f}")


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], *map(int, sys.argv[3:]))
