"""`themis-admin history list`, `erase` and `purge`."""

from __future__ import annotations

import argparse
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any, Final
from urllib.parse import quote, urlencode

from themis_server._generated.time_arguments import TIME_HELP
from themis_server.cli.admin.client import Client
from themis_server.cli.admin.confirmation import add_yes_flag, confirm
from themis_server.cli.admin.history_targets import format_time, parse_past_time
from themis_server.cli.admin.output import Column, printable, render, table
from themis_server.cli.output import print_text

_PAGE_MAX: Final = 1000
_EFFECTS: Final = ("inserted", "updated", "deleted")


def _changes(write: Mapping[str, Any]) -> str:
    parts = [
        f"{one['collection']}: "
        + (", ".join([f"{one[effect]:,} {effect}" for effect in _EFFECTS if one[effect]]) or "empty")
        for one in write["collections"]
    ]
    operation = f"{write['operation'].replace('_', ' ').upper()} " if "operation" in write else ""
    return (operation + "; ".join(parts)).rstrip() + ("" if write["complete"] else " (incomplete)")


_COLUMNS: Final = (
    Column("ID", lambda row: row["write_id"]),
    Column("TIME", lambda row: format_time(datetime.fromisoformat(row["time"]))),
    Column("USER", lambda row: row.get("user")),
    Column("CHANGES", _changes),
    Column("STATEMENT", lambda row: row.get("statement")),
)


def add_list_flags(command: argparse.ArgumentParser) -> None:
    """Declare the filters of `list`."""
    command.add_argument("--since", metavar="TIME", type=parse_past_time, help=f"only from this time on, {TIME_HELP}")
    command.add_argument("--until", metavar="TIME", type=parse_past_time, help="only before this time")
    command.add_argument("--collection", metavar="NAME", help="only writes to this collection")
    command.add_argument("--min-documents", metavar="N", type=_count, help="only writes of at least so many documents")
    command.add_argument("--limit", metavar="N", type=_count, default=20, help="how many to show (default: 20)")


def add_erase_arguments(command: argparse.ArgumentParser) -> None:
    """Declare the document that `erase` takes."""
    command.add_argument("collection", metavar="COLLECTION", help="collection name")
    command.add_argument("key", metavar="KEY", help="the document's _key")
    add_yes_flag(command)


def _count(text: str) -> int:
    if not (text.isascii() and text.isdecimal() and int(text)):
        raise argparse.ArgumentTypeError(f"must be a positive whole number, not {text!r}")
    return int(text)


def list_writes(client: Client, options: argparse.Namespace) -> int:
    """Print the newest writes that pass the filters."""
    times = {name: time.isoformat() for name in ("since", "until") if (time := getattr(options, name))}
    given = {"collection": options.collection, "min_documents": options.min_documents, **times}
    query = {name: value for name, value in given.items() if value is not None}
    writes: list[Any] = []
    while True:
        query["limit"] = min(options.limit - len(writes), _PAGE_MAX)
        page = client.get(f"{_base(options)}?{urlencode(query)}")
        writes += page["items"]
        if "next_page" not in page or len(writes) == options.limit:
            break
        query["page"] = page["next_page"]
    page["items"] = writes
    print_text(render(page, options.output, lambda wide: "\n".join(_lines(page, wide=wide))))
    return 0


def _lines(page: Mapping[str, Any], *, wide: bool) -> Iterator[str]:
    yield table(page["items"], _COLUMNS, wide=wide).rstrip() if page["items"] else "The history has no such write."
    if "next_page" in page:
        yield "\nThere may be older ones. Raise --limit, or choose with --min-documents, --collection or --until."
    elif "complete_since" in page:
        yield f"\nThe history reaches back to {format_time(datetime.fromisoformat(page['complete_since']))}."


def erase(client: Client, options: argparse.Namespace) -> int:
    """Erase a document from the history."""
    document = printable(f"{options.collection}/{options.key}")
    confirm(options, f"Erase all earlier revisions of {document}? No undo can bring them back.")
    result = client.request("POST", f"{_base(options)}/erase", {"collection": options.collection, "key": options.key})
    text = f"Erased {document} from the history." if result["found"] else f"The history has nothing of {document}."
    print_text(render(result, options.output, lambda _: text))
    return 0


def purge(client: Client, options: argparse.Namespace) -> int:
    """Remove what a drop retains."""
    confirm(options, f"Purge the data of the drop {options.write_id}? No undo can bring it back.")
    result = client.request("POST", f"{_base(options)}/purge", {"write_id": options.write_id})
    text = f"Purged {options.write_id}." if result["found"] else f"The history retains nothing of {options.write_id}."
    return print_text(render(result, options.output, lambda _: text))


def _base(options: argparse.Namespace) -> str:
    return f"/namespaces/{quote(options.namespace, safe='')}/history"
