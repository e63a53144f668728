"""Prints seeded expressions, each with three consecutive times as cronsim finds them.

A line is "PREVIOUS DUE NEXT RFC3339 EXPRESSION", with times in seconds since 1970.
schedule_cronsim_test.c compares them with ours.
"""

import random
import sys
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from itertools import islice
from zoneinfo import ZoneInfo

from cronsim import CronSim, CronSimError

# Changes at 02:00 and at midnight, north and south, by half an hour and by two hours; odd offsets.
ZONES = [
    "UTC",
    "Europe/Berlin",
    "Europe/Dublin",
    "America/New_York",
    "America/Santiago",
    "America/Havana",
    "America/St_Johns",
    "Australia/Sydney",
    "Australia/Lord_Howe",
    "Antarctica/Troll",
    "Africa/Casablanca",
    "Asia/Kathmandu",
]
# With "*" in the minute or hour, cronsim 2.9 steps over a change at midnight or by half an
# hour: it misses times, or gives one that does not match. schedule_test.c has such cases.
FIXED_TIMES_ONLY = {"America/Santiago", "America/Havana", "Australia/Lord_Howe"}
MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]
WEEKDAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"]
START = datetime(2024, 1, 1, tzinfo=timezone.utc)
DAYS = 4 * 365


def changes_of(zone: ZoneInfo) -> list[datetime]:
    """The UTC midnights before the changes of the zone's clocks."""
    days = [START + timedelta(days=n) for n in range(DAYS)]
    offsets = [day.astimezone(zone).utcoffset() for day in days]
    return [days[n] for n in range(DAYS - 1) if offsets[n] != offsets[n + 1]]


def field(rng: random.Random, low: int, high: int, names: list[str], stars: float) -> str:
    def spell(value: int) -> str:
        if value - low < len(names) and rng.random() < 0.4:
            return rng.choice([str.lower, str.upper, str.title])(names[value - low])
        return str(value)

    def term() -> str:
        first, last = sorted(rng.randint(low, high) for _ in range(2))
        span = f"{spell(first)}-{spell(last)}"
        return rng.choice([spell(first), spell(last), span, f"{span}/{rng.randint(1, 9)}"])

    if rng.random() < stars:
        return rng.choice(["*", "*", "*", f"*/{rng.randint(1, high)}"])
    return ",".join(term() for _ in range(rng.choice([1, 1, 1, 2, 3])))


def expression(rng: random.Random, near_change: bool, time_stars: float) -> str:
    """Near a change, it is usually for every day, at the hours when clocks change."""
    stars = 0.95 if near_change else 0.5
    hours = rng.choice([(0, 3), (0, 3), (22, 23), (0, 23)]) if near_change else (0, 23)
    return " ".join(
        [
            field(rng, 0, 59, [], time_stars),
            field(rng, hours[0], hours[1], [], time_stars),
            field(rng, 1, 31, [], stars),
            field(rng, 1, 12, MONTHS, stars),
            field(rng, 0, 7, WEEKDAYS, stars),
        ]
    )


def cases(rng: random.Random, name: str, count: int) -> Iterator[str]:
    zone = ZoneInfo(name)
    changes = changes_of(zone)
    for _ in range(count):
        near_change = bool(changes) and rng.random() < 0.6
        text = expression(rng, near_change, 0 if name in FIXED_TIMES_ONLY else 0.25)
        day = rng.choice(changes) if near_change else START + timedelta(days=rng.randrange(DAYS))
        start = day + timedelta(minutes=rng.randrange(-24 * 60, 24 * 60))
        try:
            times = list(islice(CronSim(text, start.astimezone(zone)), 7))
        except CronSimError:  # a date that never comes
            yield f"0 0 0 - CRON_TZ={name} {text}"
            continue
        for previous, due, following in zip(times, times[1:], times[2:], strict=False):
            seconds = " ".join(str(int(time.timestamp())) for time in (previous, due, following))
            yield f"{seconds} {due.isoformat()} CRON_TZ={name} {text}"


def main() -> None:
    rng = random.Random(int(sys.argv[1]))
    for name in ZONES:
        for line in cases(rng, name, int(sys.argv[2])):
            print(line)


if __name__ == "__main__":
    main()
