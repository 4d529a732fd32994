"""Times and write ids as people type them, and times as the commands on history print them."""

from __future__ import annotations

import argparse
import re
from datetime import UTC, datetime, timedelta
from typing import Final

from themis_server.cli.admin import backup
from themis_server.cli.admin.output import format_duration

_UNITS_S: Final = {"s(ec(ond)?s?)?": 1, "m(in(ute)?s?)?": 60, "h((ou)?rs?)?": 3600, "d(ays?)?": 86_400}
_AGE: Final = re.compile(r"([0-9]{1,5}) ?([a-z]+)( ago)?")
_CLOCK: Final = re.compile(
    r"(?:(?P<day>today|yesterday|[0-9]{4}-[0-9]{2}-[0-9]{2})[ t])?(?P<hour>[0-9]{1,2})(?P<rest>:[0-9:.,]+)"
    r" ?(?P<half>[ap]m)? ?(?P<zone>z|utc|[+-][0-9:]+)?"
)
_HALF_DAY_HOURS: Final = 12
_DAY: Final = timedelta(days=1)
TIME_HELP: Final = 'such as 14:02:10, "10m ago" or "2026-12-23 14:02 UTC"; local unless it has a zone'


def add_target_flags(command: argparse.ArgumentParser) -> None:
    """Require `--to` or `--before`."""
    target = command.add_mutually_exclusive_group(required=True)
    target.add_argument("--to", metavar="TIME", type=parse_past_time, help=TIME_HELP)
    target.add_argument("--before", metavar="ID", type=parse_write_id, help="the time just before this write")


def target_of(options: argparse.Namespace) -> dict[str, str]:
    """Return those flags as members of a request."""
    return {"before": options.before} if options.to is None else {"to": options.to.isoformat()}


def parse_write_id(text: str) -> str:
    """Check the spelling of a write id."""
    if not re.fullmatch("[0-9a-fA-F]{16}", text):
        raise argparse.ArgumentTypeError(f"must be 16 hex digits, as `themis-admin history list` shows, not {text!r}")
    return text.lower()


def parse_past_time(text: str, now: datetime | None = None) -> datetime:
    """Parse a date with a time, a time of day or an age. A time of day is the nearest one, so 23:55 works at 0:05."""
    now, plain = now or datetime.now(UTC), " ".join(text.lower().split())
    if age := _AGE.fullmatch(plain):
        for unit, length_s in _UNITS_S.items():
            if re.fullmatch(unit, age[2]):
                return now - timedelta(seconds=int(age[1]) * length_s)
    if clock := _CLOCK.fullmatch(plain):
        time = _on_its_day(clock, now)
    elif re.fullmatch("[0-9]{4}-[0-9]{2}-[0-9]{2}", plain):
        time = backup.parse_time(plain)
    else:
        raise argparse.ArgumentTypeError(f"must be a time, not {text!r}: {TIME_HELP}")
    if time > now:
        raise argparse.ArgumentTypeError(
            f"{text!r} is {format_time(time)}, which is in the future; add the zone that you mean, such as UTC"
        )
    return time


def _on_its_day(clock: re.Match[str], now: datetime) -> datetime:
    hour, zone = int(clock["hour"]), "Z" if clock["zone"] in ("z", "utc") else clock["zone"] or ""
    if clock["half"]:
        if not 1 <= hour <= _HALF_DAY_HOURS:
            raise argparse.ArgumentTypeError(f"there is no hour {hour} {clock['half']}")
        hour = hour % _HALF_DAY_HOURS + _HALF_DAY_HOURS * (clock["half"] == "pm")

    def on(day: object) -> datetime:
        return backup.parse_time(f"{day} {hour:02}{clock['rest']}{zone}")

    if clock["day"] not in (None, "today", "yesterday"):
        return on(clock["day"])
    midnight = backup.parse_time(f"{now.date()} 00:00{zone}") if zone else None
    there = now.astimezone() if midnight is None else now + (datetime.fromisoformat(f"{now.date()}T00:00Z") - midnight)
    if clock["day"] == "yesterday" or (not clock["day"] and on(there.date()) - now > _DAY / 2):
        return on(there.date() - _DAY)
    return on(there.date())


def format_time(time: datetime) -> str:
    """Return a time in the local zone, with its offset and its age."""
    local, age_s = time.astimezone(), round((datetime.now(UTC) - time).total_seconds())
    text = local.isoformat(" ", "milliseconds")
    text = f"{text[:-6]} {text[-6:] if local.utcoffset() else 'UTC'}"
    return f"{text} ({format_duration(age_s)} ago)" if age_s >= 0 else text
