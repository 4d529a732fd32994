"""The verb `themis import`."""

from __future__ import annotations

import argparse
import json
import os
import sys
import time
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final, NamedTuple, cast

from themis import ThemisError
from themis._generated.models import Model
from themis.files import report
from themis.files.arangodump import DumpedRows, collections_of
from themis.files.checkpoint import Checkpoint
from themis.files.dates import ORDERS
from themis.files.definition import SUFFIX, Definition, read_beside
from themis.files.destination import Naming, destination_for
from themis.files.formats import FORMATS, understood
from themis.files.loading import Counts, load
from themis.files.opening import DAMAGES, Input, received
from themis.files.piece import Reject, Rows
from themis.files.storing import DUPLICATES, Store
from themis.files.trouble import Ask, Choice, Unclear, Unreadable
from themis.files.wishes import TYPES, Wishes, typed
from themis.flags import add_connection_flags, connected
from themis.shell.complaint import complaint
from themis.shell.text import visible
from themis.urn import MODELS

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Load files into a collection: tables and JSON, as programs and spreadsheets save them. Run it with --dry-run first to
see what each column becomes. What was broken off goes on where it was, and a second run of the same changes nothing."""

_NOT_CLEAR: Final = 2
_REASONS_SHOWN: Final = 5


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the flags of the verb."""
    parser.add_argument(
        "files", metavar="FILE", nargs="+", help="what to load; - is standard input, a folder what arangodump made"
    )
    parser.add_argument(
        "-c", "--collection", metavar="NAME", help="where to; made if there is none. Of a folder: the one to load"
    )
    parser.add_argument(
        "--model",
        choices=MODELS,
        help="of a new collection (default: as exported; graph for edges, timeseries for points, or document)",
    )
    parser.add_argument(
        "--key",
        metavar="COLUMN",
        nargs="+",
        action="extend",
        default=[],
        help="what names each document (default: its _key or _id, else a uuid made from the row)",
    )
    parser.add_argument(
        "--edge",
        metavar=("FROM", "TO"),
        nargs=2,
        help="the columns with the ends of edges; airports/origin: that column has keys of airports",
    )
    parser.add_argument(
        "--on-duplicate",
        choices=DUPLICATES,
        default="fail",
        help="if another document has the key: reject the row (fail), leave it out, replace the document or merge them",
    )
    parser.add_argument(
        "--table",
        action="store_true",
        help="make a table: the new collection takes only rows with these columns, and of their types",
    )
    parser.add_argument("--rejects", metavar="FILE", type=Path, help="write rejected rows there, each with the reason")
    parser.add_argument("--dry-run", action="store_true", help="only show what each column becomes")
    parser.add_argument("-y", "--yes", action="store_true", help="ask nothing: refuse what can be read in several ways")
    parser.add_argument("--restart", action="store_true", help="begin anew, not where an import broke off")
    reading = parser.add_argument_group("how files are read, where they do not say it themselves")
    reading.add_argument("--format", choices=FORMATS)
    reading.add_argument("--encoding", metavar="NAME", help="such as cp1250 or shift_jis")
    reading.add_argument(
        "--separator", metavar="CHARACTER", help="between cells; tab for a tab, none for a single column"
    )
    reading.add_argument("--header", metavar="ROW", type=int, help="where the names of the columns are; 0: nowhere")
    reading.add_argument("--last-row", metavar="ROW", type=int, help="what stands below it is left out")
    reading.add_argument("--decimal", choices=(".", ","), help="the decimal mark of 1.234 and 1,234")
    reading.add_argument("--dates", choices=tuple(ORDERS), help="how 1/2/2024 is meant")
    reading.add_argument(
        "--type",
        metavar="COLUMN=TYPE",
        type=_typed,
        action="append",
        default=[],
        help=f"what a column is: {', '.join(TYPES)}; may be repeated",
    )
    reading.add_argument(
        "--null", metavar="TEXT", action="append", help="what stands for no value, beside empty cells; may be repeated"
    )
    reading.add_argument("--sheet", metavar="NAME", help="the sheet of a workbook")
    reading.add_argument("--records", metavar="NAME", help="the member of a JSON object that has the records")
    add_connection_flags(parser, takes_keys=True)


def _typed(text: str) -> tuple[str, str]:
    try:
        return typed(_decoded(text))
    except Unreadable as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def _decoded(argument: str) -> str:
    """An argument as UTF-8, whatever the system's settings say it is."""
    return os.fsencode(argument).decode()


def run(options: argparse.Namespace) -> int:
    """Load all files; returns the exit status."""
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):  # a terminal may know few characters
            cast(Any, stream).reconfigure(errors="backslashreplace")
    name, rejected, stored = "", 0, 0
    try:
        # A pattern such as backup/* also matches the definitions that are read with their files.
        for name in [name for name in options.files if name.removesuffix(SUFFIX) not in set(options.files) - {name}]:
            for job in _jobs(name, options):
                if options.dry_run:
                    print(report.plan(job.source.name, job.rows))
                    continue
                counts = _load(options, job, has_rejects=rejected > 0)
                rejected += counts.rejected
                stored += not counts.stored_nothing()
        if not stored and not options.dry_run:
            raise Unreadable(f"Nothing was stored: {'all rows were rejected' if rejected else 'there are no rows'}.")
    except Unclear as error:
        print(visible(f"{error}", keep="\n"), file=sys.stderr)
        return _NOT_CLEAR
    except Unreadable as error:
        print(visible(str(error)), file=sys.stderr)
        return 1
    except DAMAGES as error:
        print(visible(f"{name} is damaged or cut off: {error}"), file=sys.stderr)
        return 1
    except ThemisError as error:
        print(complaint(error), file=sys.stderr)
        return 1
    return 1 if rejected else 0


class _Job(NamedTuple):
    """A file that was understood, and where it goes to."""

    source: Input
    rows: Rows
    collection: str
    model: Model | None
    definition: Definition | None = None


def _jobs(name: str, options: argparse.Namespace) -> Iterator[_Job]:
    collection = None if options.collection is None else _decoded(options.collection)
    if Path(name).is_dir():
        yield from _dump_jobs(Path(name), collection, options)
        return
    if collection is None:
        raise Unreadable("--collection NAME says where to")
    with _opened(name) as source:
        rows = understood(source, _wishes(options), _ask(options))
        yield _Job(source, rows, collection, options.model, read_beside(source.path))


def _dump_jobs(folder: Path, collection: str | None, options: argparse.Namespace) -> Iterator[_Job]:
    everything = list(collections_of(folder))
    wanted = [dumped for dumped in everything if collection in (None, dumped.name)]
    if collection is not None and not wanted:
        names = ", ".join(dumped.name for dumped in everything)
        raise Unreadable(f"{folder} has no collection {collection}. There are: {names}")
    for dumped in wanted:
        for note in dumped.notes:
            print(visible(f"{dumped.name}: {note}"), file=sys.stderr)
        for path in dumped.files:
            source = Input(path)
            yield _Job(source, DumpedRows(source, _ask(options)), dumped.name, dumped.model)
        if not dumped.files and not options.dry_run:
            with connected(options) as client:
                destination_for(client, dumped.name, None, Naming([], []), model=dumped.model)


@contextmanager
def _opened(name: str) -> Generator[Input]:
    if name == "-":
        with received(sys.stdin.buffer) as source:
            yield source
        return
    yield Input(Path(name))


def _wishes(options: argparse.Namespace) -> Wishes:
    return Wishes(
        format=options.format,
        encoding=options.encoding,
        separator=None if options.separator is None else _decoded(options.separator),
        header=options.header,
        last_row=options.last_row,
        decimal=options.decimal,
        dates=options.dates,
        null=None if options.null is None else tuple(map(_decoded, options.null)),
        sheet=None if options.sheet is None else _decoded(options.sheet),
        records=None if options.records is None else _decoded(options.records),
        types=dict(options.type),
        key=tuple(map(_decoded, options.key)),
        rejecting=options.rejects is not None,
    )


def _ask(options: argparse.Namespace) -> Ask:
    in_person = not options.yes and "-" not in options.files and sys.stdin.isatty() and sys.stderr.isatty()

    def ask(unclear: Unclear) -> Choice:
        if not in_person:
            raise unclear
        question = unclear.questions[0]
        lines = [question.text]
        lines += [f"  {number}  {choice.meaning}" for number, choice in enumerate(question.choices, start=1)]
        print(visible("\n".join(lines), keep="\n"), file=sys.stderr)
        while True:
            print("Which? ", end="", file=sys.stderr, flush=True)
            answer = sys.stdin.readline()
            if not answer:
                raise unclear
            if answer.strip().isdecimal() and 0 < int(answer) <= len(question.choices):
                choice = question.choices[int(answer) - 1]
                print(visible(f"({choice.flag} says so)"), file=sys.stderr)
                return choice

    return ask


def _load(options: argparse.Namespace, job: _Job, *, has_rejects: bool) -> Counts:
    source, rows = job.source, job.rows
    naming = Naming.of(rows, map(_decoded, options.key), map(_decoded, options.edge or ()))
    told = len(rows.notes)
    for note in [*rows.notes, *(f"{member.name}: {note}" for member in rows.members for note in member.notes)]:
        print(visible(f"{source.name}, {note}"), file=sys.stderr)
    begun = time.monotonic()
    with connected(options) as client:
        destination = destination_for(
            client, job.collection, rows, naming, model=job.model, table=options.table, definition=job.definition
        )
        collection = destination.collection
        for note in destination.notes:
            print(visible(f"{source.name}, {note}"), file=sys.stderr)
        how = {name: value for name, value in vars(options).items() if name in _DECISIVE}
        status = source.path.stat()
        file = [str(source.path.resolve()), status.st_size, status.st_mtime_ns]
        checkpoint = Checkpoint([file, collection.id, str(collection.created_at), how, naming.key, naming.edge])
        has_created = checkpoint.has_created(now=destination.is_new)
        if options.restart:
            checkpoint.restart()
        done, _ = checkpoint.read()
        if done:
            print(f"{source.name}: going on behind row {done:,}, where an import broke off", file=sys.stderr)
        progress = report.Progress(source.name, source.share)
        with _rejects(options.rejects, source.name, goes_on=has_rejects or done > 0) as reject, _promise(progress):
            counts = load(
                rows.pieces(),
                naming.keys(rows, source, destination),
                naming.ends(),
                Store(client, destination.model, collection.name, options.on_duplicate),
                checkpoint,
                reject,
                lambda so_far: progress(so_far.total()),
            )
        progress.end()
        if has_created and destination.definition is not None:
            destination.definition.complete(client, collection.name)
        checkpoint.forget()
    for note in rows.notes[told:]:  # what only showed on the way
        print(visible(f"{source.name}, {note}"), file=sys.stderr)
    print(report.summary(source.name, counts, time.monotonic() - begun))
    return counts


_DECISIVE: Final = frozenset(
    (
        "on_duplicate",
        "format",
        "encoding",
        "separator",
        "header",
        "last_row",
        "decimal",
        "dates",
        "type",
        "null",
        "records",
        "sheet",
    )
)
"""The options that decide what becomes of a row."""


@contextmanager
def _promise(progress: report.Progress) -> Generator[None]:
    """Tell how an import that breaks off goes on."""
    try:
        yield
    except BaseException:
        progress.end()
        print("Broken off. The same command goes on where it was.", file=sys.stderr)
        raise


@contextmanager
def _rejects(path: Path | None, name: str, *, goes_on: bool) -> Generator[Callable[[Reject], None]]:
    """Takes rejected rows: to a file, a JSON object a line, or the first few to people."""
    shown = 0

    def tell(reject: Reject) -> None:
        nonlocal shown
        shown += 1
        if shown <= _REASONS_SHOWN:
            print(visible(f"{name}, row {reject.row}: {reject.reason}"), file=sys.stderr)
        elif shown == _REASONS_SHOWN + 1:
            print("... and more; --rejects FILE writes all of them there", file=sys.stderr)

    if path is None:
        yield tell
        return
    with path.open("ab" if goes_on else "wb") as out:

        def write(reject: Reject) -> None:
            line = json.dumps({"file": name, **reject._asdict()}, ensure_ascii=False, separators=(",", ":"))
            out.write(line.encode(errors="backslashreplace") + b"\n")  # a record may hold a lone surrogate
            out.flush()

        yield write
