"""An application's tests under mock_aws. test_moto.py runs them beside the manual's files."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from moto import mock_aws
from stock import db, locks, read, reserve

import ddblock


@pytest.fixture(autouse=True)
def _tables() -> Iterator[None]:
    with mock_aws():
        locks.create_table()
        ddblock.dynamodb("reports").create_table()
        yield


@pytest.mark.parametrize("attempt", [1, 2])
def test_each_test_starts_afresh(attempt: int) -> None:
    assert [reserve(order, "kettle") for order in "abc"] == ["reserved", "reserved", "sold out"]
    assert locks.lock("left held", timeout=0).acquire().token == 1


def test_a_job_runs_once() -> None:
    job = locks.lock("job", run_number=1)
    with job as held:
        item = {"id": "job"}
        held.commit([{"Put": {"TableName": "reports", "Item": item}}], plain=True)
    assert (job.try_acquire(), read("job")) == (None, [item])


def test_a_request_token_is_ignored_as_the_manual_says() -> None:
    update = {"TableName": "reports", "Key": {"id": "sum"}, "UpdateExpression": "ADD n :one"}
    items = [{"Update": {**update, "ExpressionAttributeValues": {":one": 1}}}]
    for _ in range(2):
        db.transact_write_items(TransactItems=items, ClientRequestToken="same")
    assert read("sum")[0]["n"] == 2


def test_threads_sell_a_stock_once_beside_failing_transactions() -> None:
    """moto undoes a transaction by restoring whole tables, which erases any concurrent write."""
    check = {"Key": {"id": "none"}, "ConditionExpression": "attribute_exists(id)"}
    failing = [{"ConditionCheck": {"TableName": name, **check}} for name in ("locks", "reports")]
    # Threads that are first to use db.exceptions can each make their own classes: see
    # create_client_exceptions in botocore/errorfactory.py.
    cancelled = db.exceptions.TransactionCanceledException

    def sell(order: int) -> str:
        with pytest.raises(cancelled):
            db.transact_write_items(TransactItems=failing)
        return reserve(order, "kettle")

    db.put_item(TableName="reports", Item={"id": "kettle", "left": 20})
    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(sell, range(30))).count("reserved") == 20
