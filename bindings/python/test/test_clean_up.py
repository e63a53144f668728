"""Under each class of fault, what release() and close() report agrees with what the table holds."""

from __future__ import annotations

from contextlib import nullcontext, suppress
from typing import Callable

import pytest
from front import Front, Request

import ddblock


def refuse(code: str, status: int = 400) -> Callable[[Request], None]:
    return lambda request: request.answer(status, {"__type": code})


def lose_reply(request: Request) -> None:
    request.forward()
    request.reset()


PERMANENT = {
    "denied": refuse("AccessDeniedException"),
    "no table": refuse("ResourceNotFoundException"),
    "invalid": refuse("ValidationException"),
}

# Only the first request meets these.
TEMPORARY = {
    "throttled": refuse("ThrottlingException"),
    "server error": refuse("InternalServerError", 500),
    "lost request": Request.reset,
    "lost reply": lose_reply,
}


def allow(_: Request) -> None:
    pass


def begin(front: Front, fault: str) -> None:
    def once(request: Request) -> None:
        front.before = allow
        TEMPORARY[fault](request)

    front.before = PERMANENT.get(fault, once)


@pytest.fixture
def front(serve: Callable[..., Front]) -> Front:
    return serve(allow)


@pytest.mark.parametrize("fail_closed", [False, True], ids=["fail-open", "fail-closed"])
@pytest.mark.parametrize("fault", [*PERMANENT, *TEMPORARY])
def test_a_release_raises_if_the_lock_stays_held(
    table: str, others: ddblock.Store, front: Front, fault: str, fail_closed: bool
) -> None:
    with ddblock.dynamodb(table, endpoint=front.url, fail_closed=fail_closed, lease=60) as store:
        held = store.lock("a").acquire()
        begin(front, fault)
        with pytest.raises(ddblock.Error) if fault in PERMANENT else nullcontext():
            held.release()
        assert others.show("a").held == (fault in PERMANENT)


@pytest.mark.parametrize("fault", [*PERMANENT, *TEMPORARY])
def test_closing_warns_if_a_fail_closed_lock_stays_held(
    table: str, others: ddblock.Store, front: Front, fault: str, caplog: pytest.LogCaptureFixture
) -> None:
    with ddblock.dynamodb(table, endpoint=front.url, fail_closed=True) as store:
        held = store.lock("a").acquire()
        begin(front, fault)
    warned = any(line.startswith("a: ") and "may stay held" in line for line in caplog.messages)
    assert held.remaining == 0
    assert others.show("a").held == warned == (fault in PERMANENT)


def test_the_same_lock_causes_a_warning_each_time_that_it_stays_held(
    table: str, others: ddblock.Store, front: Front, caplog: pytest.LogCaptureFixture
) -> None:
    with ddblock.dynamodb(table, endpoint=front.url, fail_closed=True) as store:
        for count in (1, 2, 3):
            with suppress(KeyError), store.lock("a"):
                begin(front, "denied")
                raise KeyError
            assert sum("may stay held" in line for line in caplog.messages) == count
            others.break_lock(others.show("a"))
            front.before = allow
