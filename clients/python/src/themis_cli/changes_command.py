"""The `themis changes` command."""

from __future__ import annotations

import argparse
import os
import re
import signal
import sys
from datetime import datetime
from typing import Any, Final

import msgspec

from themis import Change, ThemisError
from themis._base.time_arguments import TIME_HELP, parse_time
from themis_cli import exact_json
from themis_cli.flags import add_connection_flags, create_client
from themis_cli.terminal.errors import format_error
from themis_cli.terminal.text import escape_controls

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Print the changes to a collection as they happen. When it ends, such as by Ctrl-C, the position to resume from is
printed to standard error."""

_INTERRUPTED: Final = 130
_IMAGE_MEMBERS: Final = ("before", "transaction", "transaction_size", "ends_transaction")


def _since(text: str) -> str | datetime:
    try:
        return parse_time(text)
    except argparse.ArgumentTypeError:
        if re.search(r"\A[0-9]{4}-[0-9]{2}-[0-9]{2}|[ :]", text):  # no position is spelled like this
            raise
        return text


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument(
        "collection",
        metavar="COLLECTION",
        nargs="+",
        help="the collection to follow, or several that have change images",
    )
    parser.add_argument(
        "--since",
        metavar="POSITION",
        default="now",
        type=_since,
        help=f"start (the existing documents first), now (the default), a position, or a time, {TIME_HELP}",
    )
    parser.add_argument(
        "--type", choices=("put", "delete", "leave"), action="append", help="only changes of this type; may be repeated"
    )
    parser.add_argument("--key-prefix", metavar="TEXT", help="only keys that begin with this")
    parser.add_argument(
        "--filter", metavar="JSON", type=_json_object, help='only documents that match, such as {"total": {"$gt": 100}}'
    )
    parser.add_argument("--no-follow", action="store_true", help="exit after the changes made so far")
    parser.add_argument(
        "--format", choices=("text", "jsonl"), help="output format (default: text in a terminal, else jsonl)"
    )
    add_connection_flags(parser)


def run(options: argparse.Namespace) -> int:
    """Print changes until interrupted; returns the exit status."""
    is_text = options.format == "text" or (options.format is None and sys.stdout.isatty())
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    feed, status = None, 0
    try:
        with create_client(options) as client:
            feed = client.changes(
                options.collection,
                since=options.since,
                types=options.type,
                key_prefix=None if options.key_prefix is None else os.fsencode(options.key_prefix).decode(),
                filter=options.filter,
                follow=not options.no_follow,
            )
            if sys.stderr.isatty() and not options.no_follow:
                print(f"Following {', '.join(options.collection)}. Press Ctrl-C to stop.", file=sys.stderr)
            for change in feed:
                sys.stdout.buffer.write((_as_text(change) if is_text else _as_json(change)) + b"\n")
                sys.stdout.buffer.flush()
    except KeyboardInterrupt:
        status = _INTERRUPTED
    except ThemisError as error:
        print(format_error(error), file=sys.stderr)
        if not getattr(error, "retryable", True):
            return 1
        status = 1
    if feed is not None:
        print(f"Resume with: --since {feed.position}", file=sys.stderr)
    return status


def _as_text(change: Change) -> bytes:
    document = "" if change.document is None else f"  {exact_json.encode(change.document).decode()}"
    if change.ends_transaction is None:
        return escape_controls(f"{change.type:<6}  {change.key}{document}").encode()
    before = "" if change.before is None else f"  was {exact_json.encode(change.before).decode()}"
    entity = f"{change.urn.collection}/{change.key}"
    return escape_controls(f"{change.type:<6}  {change.transaction or '-':<16}  {entity}{document}{before}").encode()


def _as_json(change: Change) -> bytes:
    members = {**msgspec.structs.asdict(change), "urn": str(change.urn)}
    omitted = _IMAGE_MEMBERS if change.ends_transaction is None else ()
    return exact_json.encode(
        {name: value for name, value in members.items() if name not in omitted or value is not None}
    )


def _json_object(text: str) -> dict[str, Any]:
    try:
        return msgspec.json.decode(os.fsencode(text), type=dict[str, Any])
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"not a JSON object: {error}") from None
