"""The recipe for PynamoDB in docs/python/recipes.md, beside PynamoDB's own connection."""

import os
from typing import Any

import pytest
from gate import Gate
from pynamodb import attributes
from pynamodb.connection import Connection
from pynamodb.exceptions import TransactWriteError
from pynamodb.models import Model
from pynamodb.transactions import TransactWrite
from support import block, break_lock

import ddblock


@pytest.fixture
def fenced(held: ddblock.Held) -> Connection:
    scope: dict[str, Any] = {}
    exec(block("docs/python/recipes.md", "# fenced.py"), scope)
    return scope["Fenced"](held)


@pytest.fixture
def usual(gate: Gate) -> Connection:
    return Connection(os.environ["AWS_REGION"], gate.options["endpoint"])


@pytest.fixture
def product(usual: Connection, table: str) -> Any:
    class Product(Model):
        class Meta:
            table_name, region, host = table, usual.region, usual.host

        id = attributes.UnicodeAttribute(hash_key=True)
        left = attributes.NumberAttribute(default=1.5)
        picture = attributes.BinaryAttribute(legacy_encoding=False, default=b"\xff")
        legacy = attributes.BinaryAttribute(legacy_encoding=True, default=b"\xff")
        icons = attributes.BinarySetAttribute(legacy_encoding=False, default=lambda: {b"\0"})
        parts = attributes.ListAttribute(default=lambda: [{"a": None}, True, "é"])
        version = attributes.VersionAttribute()

    return Product


def test_each_action_is_sent_once_and_as_by_pynamodb(
    gate: Gate, product: Any, fenced: Connection, usual: Connection
) -> None:
    for connection in fenced, usual:
        new, changed, deleted = map(product, ["new", "changed", "deleted"])
        changed.save()
        deleted.save()
        with TransactWrite(connection=connection) as transaction:
            transaction.condition_check(product, "none", condition=product.id.does_not_exist())
            transaction.save(new)
            transaction.update(changed, actions=[product.left.add(1)])
            transaction.delete(deleted)
        assert (new.version, changed.version) == (1, 2)
        assert product.get("new").serialize() == new.serialize()
        new.delete()
        changed.delete()
    ours, theirs = (each["TransactItems"] for each in gate.transactions)
    assert ours[:-1] == theirs


def save(connection: Connection, *models: Model, **options: str) -> None:
    with TransactWrite(connection=connection, **options) as transaction:
        for model in models:
            transaction.save(model, return_values="ALL_OLD")


def test_a_failed_condition_is_the_usual_error(
    product: Any, fenced: Connection, usual: Connection
) -> None:
    product("taken").save()
    errors = []
    for connection in fenced, usual:
        with pytest.raises(TransactWriteError) as raised:
            save(connection, product("new"), product("taken"))
        errors.append((raised.value.cause_response_code, raised.value.cancellation_reasons))
    assert errors[0] == errors[1]


def test_a_request_token_and_a_late_commit_are_refused(
    product: Any, fenced: Connection, gated: ddblock.Store
) -> None:
    new = product("new")
    with pytest.raises(TypeError, match="use a receipt"):
        save(fenced, new, client_request_token="mine")
    break_lock(gated, "a")
    with pytest.raises(ddblock.LockLost):
        save(fenced, new)
    assert (new.version, product.count("new")) == (None, 0)
