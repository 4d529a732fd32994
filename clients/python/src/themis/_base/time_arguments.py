"""A point in time as people type it. Every command that takes one parses it here."""

from __future__ import annotations

import argparse
import re
from contextlib import suppress
from datetime import UTC, date, datetime, timedelta, tzinfo
from typing import Final

__all__ = ["TIME_HELP", "parse_time"]

TIME_HELP: Final = 'such as 14:02:10, "10m ago" or "2026-12-23 14:02 UTC"; local unless it has a zone'

_UNITS_S: Final = {"s(ec(ond)?s?)?": 1, "m(in(ute)?s?)?": 60, "h((ou)?rs?)?": 3600, "d(ays?)?": 86_400}
_AGE: Final = re.compile(r"([0-9]{1,5}) ?([a-z]+)( ago)?")
_DATE: Final = "[0-9]{4}-[0-9]{2}-[0-9]{2}"
_CLOCK: Final = re.compile(
    rf"(?:(?P<day>today|yesterday|{_DATE})[ t])?(?P<hour>[0-9]{{1,2}})"
    r"(?P<rest>:[0-9]{2}(:[0-9]{2}([.,][0-9]+)?)?) ?(?P<half>[ap]m)? ?(?P<zone>z|utc|[+-][0-9]{2}(:?[0-9]{2})?)?"
    r"( \([0-9a-z ]+ ago\))?"
)
"""Stricter than `fromisoformat`, which reads 14.30 as 14:00:00.3. The age is how the commands print a time."""
_HALF_DAY_HOURS: Final = 12
_DAY: Final = timedelta(days=1)


def parse_time(text: str, now: datetime | None = None) -> datetime:
    """Parse a date, a time of day, both, or an age. A time of day is the nearest one, so 23:55 works at 0:05.

    Raises:
        argparse.ArgumentTypeError: it is none of these, or could mean two times.
    """
    now, plain = now or datetime.now(UTC), " ".join(text.lower().split())
    if age := _AGE.fullmatch(plain):
        for unit, length_s in _UNITS_S.items():
            if re.fullmatch(unit, age[2]):
                return now - timedelta(seconds=int(age[1]) * length_s)
    if clock := _CLOCK.fullmatch(f"{plain} 0:00" if re.fullmatch(_DATE, plain) else plain):
        with suppress(ValueError, OverflowError):  # there is no such day or hour
            time = _on_its_day(clock, now)
            if time.tzinfo is None and time.timestamp() != time.replace(fold=1).timestamp():
                raise argparse.ArgumentTypeError(
                    f"the local clock repeats or skips {text!r}; add a zone, such as +02:00 or UTC"
                )
            return time.astimezone(UTC)
    raise argparse.ArgumentTypeError(f"must be a time, not {text!r}: {TIME_HELP}")


def _on_its_day(clock: re.Match[str], now: datetime) -> datetime:
    hour, offset = int(clock["hour"]), "Z" if clock["zone"] in ("z", "utc") else clock["zone"] or ""
    if clock["half"]:
        if not 1 <= hour <= _HALF_DAY_HOURS:
            raise argparse.ArgumentTypeError(f"there is no hour {hour} {clock['half']}")
        hour = hour % _HALF_DAY_HOURS + _HALF_DAY_HOURS * (clock["half"] == "pm")

    def on(day: date | str) -> datetime:
        return datetime.fromisoformat(f"{day} {hour:02}{clock['rest']}{offset}")

    if clock["day"] not in (None, "today", "yesterday"):
        return on(clock["day"])
    zone: tzinfo | None = on(now.date()).tzinfo
    today = now.astimezone(zone).date()
    is_yesterday = clock["day"] == "yesterday" or (not clock["day"] and on(today).astimezone(UTC) - now > _DAY / 2)
    return on(today - _DAY if is_yesterday else today)
