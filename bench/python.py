"""The CPU time of ddblock and python_dynamodb_lock, in turns. "scripts/bench python" runs it.

Each figure is the median of several processes, with all their threads, on a free lock.
"""

import os
import resource
import statistics
import subprocess
import sys
from decimal import Decimal

import ddblock

ROUNDS = 5
CYCLES = 150

# How each client opens, and how it acquires and releases once. Both use the same table.
CLIENTS = {
    "ddblock": (
        "import ddblock; locks = ddblock.dynamodb('locks', partition_key='lock_key', "
        "sort_key='sort_key')",
        "locks.lock(('ours', '-'))",
    ),
    "python_dynamodb_lock": (
        "import boto3; from python_dynamodb_lock.python_dynamodb_lock import DynamoDBLockClient; "
        "locks = DynamoDBLockClient(boto3.resource('dynamodb'), table_name='locks')",
        "locks.acquire_lock('theirs')",
    ),
}

PROGRAM = """
import time
{opening}
with {lock}: pass
began = time.process_time()
for _ in range({cycles}):
    with {lock}: pass
print(time.process_time() - began)
"""


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(opening: str, lock: str) -> tuple[float, float]:
    """Milliseconds for one cycle, and for a whole process with one cycle."""

    def run(cycles: int) -> float:
        program = PROGRAM.format(opening=opening, lock=lock, cycles=cycles)
        return float(subprocess.check_output([sys.executable, "-c", program]))

    cycle = run(CYCLES) / CYCLES
    before = cpu_of_children()
    run(0)
    return cycle * 1000, (cpu_of_children() - before) * 1000


def rounded(value: float) -> str:
    """Two significant digits, as in the other sections, and no exponent."""
    return format(Decimal(f"{value:.1e}"), ",f")


def main() -> None:
    os.environ["AWS_ENDPOINT_URL_DYNAMODB"] = os.environ["DDBLOCK_TEST_DYNAMODB_ENDPOINT"]
    os.environ["AWS_DEFAULT_REGION"] = os.environ["AWS_REGION"]  # the only one that boto3 reads
    with ddblock.dynamodb("locks", partition_key="lock_key", sort_key="sort_key") as locks:
        locks.create_table()
    rounds = [[measure(*client) for client in CLIENTS.values()] for _ in range(ROUNDS)]
    print("| CPU time |", " | ".join(CLIENTS), "| ratio |\n| --- | --- | --- | --- |")
    for index, what in enumerate(("to acquire and release", "of a new process that does so once")):
        ours, theirs = (statistics.median(r[client][index] for r in rounds) for client in (0, 1))
        print(f"| {what} | {rounded(ours)} ms | {rounded(theirs)} ms | 1 : {theirs / ours:.1f} |")


if __name__ == "__main__":
    main()
