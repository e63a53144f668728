"""For mypy --strict: a user's program has precise types. An `ignore` that is not needed fails."""

from datetime import timedelta

import ddblock

locks = ddblock.dynamodb("locks", lease=timedelta(seconds=10), sort_key="job")


@locks.lock(("reports", "{day}"), once_per=86400)
def report(day: str) -> int:
    return ddblock.current_lock().token


@locks.lock(lambda day: f"report-{day}", run_number=lambda day: day)
def numbered(day: int) -> int:
    locks.create_table(if_not_exists=True, tags={"team": "a"})
    with locks.lock("a").acquire() as held:
        return held.token


@locks.lock("cleanup", once_per=86400, skip=True)
def cleanup(days: int) -> int:
    return days


@locks.lock("cleanup", skip=True)
async def cleanup_async() -> int:
    return await cleanup_async() + 1  # type: ignore[operator]


async def lead() -> int:
    async with locks.lock_all(["a", "b"], timeout=1.5) as group:
        await group["a"].lost()
        return group["b"].token + report("monday")


async def save(held: ddblock.Held, group: ddblock.HeldGroup) -> list[str]:
    items = [{"Put": {"TableName": "reports", "Item": {"id": {"S": "monday"}}}}]
    try:
        held.commit(items, timeout=timedelta(seconds=5))
        await group.commit_async(items, plain=True)
    except ddblock.ConditionFailed as error:
        return [reason["Code"] for reason in error.reasons]
    held.commit({"TransactItems": items})  # type: ignore[arg-type]
    held.commit_async(items)  # type: ignore[unused-coroutine]
    return []


def mistakes() -> None:
    cleanup(1).bit_length()  # type: ignore[union-attr]
    cleanup("1")  # type: ignore[arg-type]
    locks.lock("a").release()  # type: ignore[attr-defined]
    locks.lock("a").acquire(blocking=False)  # type: ignore[call-arg]
    locks.lock("a").acquire(timeout="1")  # type: ignore[arg-type]
    report(1)  # type: ignore[arg-type]
    ddblock.memory(leese=1)  # type: ignore[call-arg]
    locks.lock("a", timeout="1")  # type: ignore[call-overload]
    locks.lock("a").try_acquire().release()  # type: ignore[union-attr]
