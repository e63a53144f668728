"""Converts the plain values and the conditions of boto3.resource, for commit(plain=True)."""

from __future__ import annotations

from collections.abc import Mapping
from decimal import Decimal
from typing import Any

from . import _items
from ._errors import InvalidArgument

try:
    from boto3.dynamodb.conditions import ConditionBase, ConditionExpressionBuilder
    from boto3.dynamodb.types import TypeSerializer
except ImportError as error:
    raise ImportError("plain=True needs boto3: install it, or pass typed values") from error

_NAMES, _VALUES = "ExpressionAttributeNames", "ExpressionAttributeValues"


def _remedy(value: Any) -> str:
    if isinstance(value, float):
        return "Use Decimal(str(x))"
    if isinstance(value, (int, Decimal)):
        return (
            "Use a number of up to 38 digits within DynamoDB's range, or a string. If it came "
            "from a float, use Decimal(str(x))"
        )
    if isinstance(value, (set, frozenset)):
        return "A set must hold only str, only bytes, or only int and Decimal of up to 38 digits"
    return "Convert it to str, bytes, int, Decimal, bool, None, a list, a dict or a set"


def _value(path: str, value: Any, depth: int = 0) -> dict[str, Any]:
    """Walks maps and lists as boto3/dynamodb/types.py does, so that an error has the whole path."""
    if isinstance(value, Mapping):
        kind = "M"
    elif isinstance(value, (list, tuple)):
        kind = "L"
    else:
        try:
            [(kind, value)] = TypeSerializer().serialize(value).items()
        except (TypeError, ArithmeticError):  # boto3's own message can quote the value.
            wanted, found = "a value that boto3 can store", f"this {type(value).__name__}"
            raise _items.wrong_type(path, wanted, value, _remedy(value), found) from None
    return {kind: _items.content_of(kind, path, value, depth, _value)}


def _unused_prefix(members: dict[str, Any]) -> str:
    """Returns a prefix for boto3's placeholders, such as :v0, which the caller may use too."""
    used = members.get("UpdateExpression", "")
    used += "".join([*members.get(_NAMES, ()), *members.get(_VALUES, ())])
    prefix = "c"
    while f"#{prefix}" in used or f":{prefix}" in used:
        prefix += "c"
    return prefix


def _add_condition(members: dict[str, Any], path: str, condition: Any) -> None:
    try:
        expression, names, values = ConditionExpressionBuilder().build_expression(condition)
    except (TypeError, AttributeError, ValueError):
        raise TypeError(
            f"{path} is a condition that boto3 cannot build. Give Attr() an attribute's name, and "
            "is_in() a list"
        ) from None
    except RecursionError:
        raise InvalidArgument(f"{path} is nested too deeply. Use fewer conditions") from None
    prefix = _unused_prefix(members)

    def renamed(text: str) -> str:
        return text.replace("#", f"#{prefix}").replace(":", f":{prefix}")

    members["ConditionExpression"] = renamed(expression)
    for key, name in names.items():
        members.setdefault(_NAMES, {})[renamed(key)] = _items.text_of(f"each name in {path}", name)
    for key, value in values.items():
        members.setdefault(_VALUES, {})[renamed(key)] = _value(f"each value in {path}", value)


def members_of(path: str, members: Mapping[str, Any]) -> dict[str, Any]:
    condition = members.get("ConditionExpression")
    if not isinstance(condition, ConditionBase):
        return _items.members_of(path, members, _value)
    converted = _items.members_of(path, {**members, "ConditionExpression": ""}, _value)
    _add_condition(converted, f"{path}.ConditionExpression", condition)
    return converted
