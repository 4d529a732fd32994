"""Times and write ids as people type them, and times as the commands on history print them."""

from __future__ import annotations

import argparse
import re
from datetime import UTC, datetime

from themis_server._generated.time_arguments import TIME_HELP, parse_time
from themis_server.cli.admin.output import format_duration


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
    """Parse a time that must not be in the future."""
    now = now or datetime.now(UTC)
    time = parse_time(text, now)
    if time > now:
        raise argparse.ArgumentTypeError(
            f"{text!r} is {format_time(time)}, which is in the future; add the zone that you mean, such as UTC"
        )
    return time


def format_time(time: datetime) -> str:
    """Return a time in the local zone, with its offset and its age."""
    local, age_s = time.astimezone(), round((datetime.now(UTC) - time).total_seconds())
    text = local.isoformat(" ", "milliseconds")
    text = f"{text[:-6]} {text[-6:] if local.utcoffset() else 'UTC'}"
    return f"{text} ({format_duration(age_s)} ago)" if age_s >= 0 else text
