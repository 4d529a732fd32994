"""The `themis convert` command."""

from __future__ import annotations

import argparse
import signal
import sys
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

import msgspec

from themis import ThemisClient, ThemisError
from themis_cli.flags import add_connection_flags, create_client
from themis_cli.older_encodings import Unreadable, ValueChange, changes_in
from themis_cli.terminal.errors import format_error
from themis_cli.terminal.progress import Progress
from themis_cli.terminal.text import escape_controls

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Rewrite attributes that hold decimals, durations, times or bytes in another encoding than that of the SDKs, so that
filters and sorts treat them by value. An ATTRIBUTE is a dotted path, which continues into arrays. Nothing else changes,
concurrent writes are kept, and the command can be repeated."""

_OPTIONS: Final = {
    "decimal": 'a decimal in a string, such as "5.00"',
    "duration": 'an ISO 8601 duration, such as "PT90S"',
    "datetime": "an ISO 8601 time with any offset and precision",
    "milliseconds": "a time in milliseconds since 1970, such as a Date of Java",
    "bytes": "a Buffer or Uint8Array of JavaScript, stored as numbers",
}
_PAGE_SIZE: Final = 500
_VALUES_MAX: Final = 1000
"""In one statement. An update takes no more paths."""
_UNREADABLE_SHOWN: Final = 10
_CHARACTERS_SHOWN: Final = 60
_INTERRUPTED: Final = 130
_UPDATE: Final = """
FOR change IN @changes
  LET document = DOCUMENT(@@collection, change.key)
  FILTER document != null && change.paths[* RETURN VALUE(document, CURRENT)] == change.old
  UPDATE document WITH {set: change.new} IN @@collection OPTIONS {operators: true}
  RETURN change.key"""


@dataclass
class _Report:
    """What has been done so far."""

    after: str | None
    """The cursor before which all documents are converted."""
    documents: int = 0
    converted: Counter[str] = field(default_factory=Counter[str])
    """The number of values, by attribute."""
    unreadable: int = 0


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument("collection", metavar="COLLECTION", help="the collection to convert")
    for kind, text in _OPTIONS.items():
        help_text = f"it holds {text}; may be repeated"
        parser.add_argument(f"--{kind}", metavar="ATTRIBUTE", action="append", default=[], help=help_text)
    parser.add_argument("--dry-run", action="store_true", help="count what would change, and write nothing")
    parser.add_argument("--after", metavar="CURSOR", help="continue where an interrupted run has stopped")
    add_connection_flags(parser)


def run(options: argparse.Namespace) -> int:
    """Convert the collection; returns the exit status."""
    named = [(path, kind) for kind in _OPTIONS for path in getattr(options, kind)]
    if problem := _usage_problem([path for path, _ in named]):
        print(f"themis convert: {problem}", file=sys.stderr)
        return 2
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    kinds, report = dict(named), _Report(options.after)
    try:
        with create_client(options) as client:
            _convert(client, options.collection, kinds, report, writes=not options.dry_run)
    except (KeyboardInterrupt, ThemisError) as error:
        if isinstance(error, ThemisError):
            print(format_error(error), file=sys.stderr)
        if report.after is not None and not options.dry_run:
            print(f"Resume with: --after={report.after}", file=sys.stderr)
        return 1 if isinstance(error, ThemisError) else _INTERRUPTED
    print(f"Read {report.documents:,} documents. Values {'to convert' if options.dry_run else 'converted'}:")
    for path in kinds:
        print(escape_controls(f"  {path}: {report.converted[path]:,}"))
    if report.unreadable:
        print(f"Values of another type, left as they are: {report.unreadable:,}", file=sys.stderr)
    return 1 if report.unreadable else 0


def _usage_problem(paths: Sequence[str]) -> str | None:
    if not paths:
        return f"name an attribute with {', '.join([f'--{kind}' for kind in _OPTIONS])}"
    for path in paths:
        if not all(path.split(".")) or "[" in path:
            return f"{path!r} is not an attribute: give names separated by dots, such as lines.price, also for arrays"
        if paths.count(path) > 1:
            return f"{path!r} is named twice: give it one type"
    return None


def _convert(client: ThemisClient, name: str, kinds: Mapping[str, str], report: _Report, *, writes: bool) -> None:
    total = client.count_collection(name).count  # unlike a handle, it fails for a missing collection
    collection, fields = client.collection(name), sorted({path.partition(".")[0] for path in kinds})
    with Progress(name, lambda: min(report.documents / max(total, 1), 1.0)) as progress:
        while True:
            page = collection.find(fields=fields, limit=_PAGE_SIZE, after=report.after)
            changes = {document["_key"]: _changes_of(document, kinds, report) for document in page}
            if writes:
                _apply(client, name, changes, lambda key: _current_changes(client, name, key, kinds), report)
            else:
                report.converted.update([_attribute(one) for some in changes.values() for one in some])
            report.documents += len(page)
            progress(report.documents)
            if page.next_cursor is None:
                return
            report.after = page.next_cursor


def _changes_of(document: Mapping[str, Any], kinds: Mapping[str, str], report: _Report) -> list[ValueChange]:
    found = list(changes_in(document, kinds))
    for one in found:
        if isinstance(one, Unreadable):
            report.unreadable += 1
            if report.unreadable <= _UNREADABLE_SHOWN:
                value = msgspec.json.encode(one.value, enc_hook=float).decode()[:_CHARACTERS_SHOWN]
                message = f"{document['_key']}: {_dotted(one.path)} is {value}, which --{one.kind} cannot convert"
                print(escape_controls(message), file=sys.stderr)
    return [one for one in found if isinstance(one, ValueChange)]


def _current_changes(client: ThemisClient, name: str, key: str, kinds: Mapping[str, str]) -> list[ValueChange]:
    document = client.collection(name).get(key) or {}
    return [one for one in changes_in(document, kinds) if isinstance(one, ValueChange)]


def _apply(
    client: ThemisClient,
    name: str,
    changes: Mapping[str, Sequence[ValueChange]],
    read_again: Callable[[str], list[ValueChange]],
    report: _Report,
) -> None:
    """Write changes where the old values are still there. Other documents are read again, until nothing is left."""
    while changes := {key: some for key, some in changes.items() if some}:
        finished: set[str] = set()
        for batch in _batches(changes):
            rows = [_as_row(key, some) for key, some in batch.items()]
            for key in client.query(_UPDATE, {"@collection": name, "changes": rows}):
                report.converted.update(map(_attribute, batch[key]))
                if len(batch[key]) == len(changes[key]):
                    finished.add(key)
        changes = {key: read_again(key) for key in changes if key not in finished}


def _batches(changes: Mapping[str, Sequence[ValueChange]]) -> Iterator[dict[str, Sequence[ValueChange]]]:
    batch: dict[str, Sequence[ValueChange]] = {}
    size = 0
    for key, some in changes.items():
        values = sum([_weight(one) for one in some[:_VALUES_MAX]])
        if batch and size + values > _VALUES_MAX:
            yield batch
            batch, size = {}, 0
        batch[key] = some[:_VALUES_MAX]
        size += values
    yield batch


def _weight(change: ValueChange) -> int:
    """Bytes count by their length, so that a statement stays within the size of a request."""
    return 1 + len(str(change.new)) // 100


def _as_row(key: str, changes: Sequence[ValueChange]) -> dict[str, Any]:
    new = {_dotted(one.path): one.new for one in changes}
    return {"key": key, "paths": [one.path for one in changes], "old": [one.old for one in changes], "new": new}


def _dotted(path: Sequence[str | int]) -> str:
    return ".".join(map(str, path))


def _attribute(change: ValueChange) -> str:
    return _dotted([name for name in change.path if isinstance(name, str)])
