"""The `themis import` command."""

from __future__ import annotations

import argparse
import json
import os
import sys
import time
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import Any, Final, NamedTuple, cast

from themis import ThemisError
from themis._generated.models import Model
from themis.files import report
from themis.files.arangodump import DumpReader, read_dump_collections
from themis.files.batch_writer import DUPLICATE_POLICIES, BatchWriter
from themis.files.checkpoint import Checkpoint
from themis.files.dates import ORDERS
from themis.files.deferred_keys import without_foreign_keys
from themis.files.definition import SUFFIX, Sidecar, read_sidecar
from themis.files.destination import KeyColumns, prepare_destination
from themis.files.errors import AmbiguityResolver, AmbiguousInputError, Choice, FileError
from themis.files.formats import FORMATS, open_reader
from themis.files.import_options import TYPES, ImportOptions, parse_type_option
from themis.files.loading import ImportCounts, load
from themis.files.reader import RejectedRow, RowReader
from themis.files.records import TypedTableReader
from themis.files.source import DECOMPRESSION_ERRORS, InputFile, spool
from themis.flags import add_connection_flags, create_client
from themis.shell.errors import format_error
from themis.shell.text import escape_controls
from themis.urn import MODELS

__all__ = ["DESCRIPTION", "add_flags", "run"]

DESCRIPTION: Final = """\
Import CSV, spreadsheet, JSON and other data files into a collection. Use --dry-run first to see the inferred type of
each column. An interrupted import resumes where it stopped, and repeating an import changes nothing."""

_EXIT_AMBIGUOUS: Final = 2
_REASONS_SHOWN: Final = 5


def add_flags(parser: argparse.ArgumentParser) -> None:
    """Add the command's flags to the parser."""
    parser.add_argument(
        "files", metavar="FILE", nargs="+", help="file to import, - for standard input, or an arangodump directory"
    )
    parser.add_argument(
        "-c",
        "--collection",
        metavar="NAME",
        help="target collection, created if missing; for a dump, the one to import",
    )
    parser.add_argument(
        "--model",
        choices=MODELS,
        help="model of a new collection (default: as exported; graph for edges, timeseries for points, else document)",
    )
    parser.add_argument(
        "--key",
        metavar="COLUMN",
        nargs="+",
        action="extend",
        default=[],
        help="key columns (default: _key or _id, else a UUID derived from the row)",
    )
    parser.add_argument(
        "--edge",
        metavar=("FROM", "TO"),
        nargs=2,
        help="edge endpoint columns; airports/origin means that column origin holds keys of airports",
    )
    parser.add_argument(
        "--on-duplicate",
        choices=DUPLICATE_POLICIES,
        default="fail",
        help="if the key exists with other content: reject the row (fail, the default), skip it, replace, or merge",
    )
    parser.add_argument(
        "--table",
        action="store_true",
        help="create a table: a collection whose schema allows only these columns and types",
    )
    parser.add_argument(
        "--defer-foreign-keys",
        action="store_true",
        help="remove the collection's foreign keys during the import, as for collections that refer to each other",
    )
    parser.add_argument("--rejects", metavar="FILE", type=Path, help="write rejected rows and the reasons to FILE")
    parser.add_argument("--dry-run", action="store_true", help="show the inferred columns without importing")
    parser.add_argument("-y", "--yes", action="store_true", help="never prompt; fail on ambiguous input")
    parser.add_argument("--restart", action="store_true", help="start over instead of resuming an interrupted import")
    reading = parser.add_argument_group("parsing options (detected by default)")
    reading.add_argument("--format", choices=FORMATS)
    reading.add_argument("--encoding", metavar="NAME", help="character encoding, such as cp1250 or shift_jis")
    reading.add_argument(
        "--separator", metavar="CHARACTER", help="cell separator; tab for a tab, none for a single column"
    )
    reading.add_argument("--header", metavar="ROW", type=int, help="row number of the header; 0 for no header")
    reading.add_argument("--last-row", metavar="ROW", type=int, help="ignore the rows below this one")
    reading.add_argument("--decimal", choices=(".", ","), help="decimal mark, for numbers such as 1.234 and 1,234")
    reading.add_argument("--dates", choices=tuple(ORDERS), help="field order, for dates such as 1/2/2024")
    reading.add_argument(
        "--type",
        metavar="COLUMN=TYPE",
        type=_type_argument,
        action="append",
        default=[],
        help=f"type of a column: {', '.join(TYPES)}; may be repeated",
    )
    reading.add_argument(
        "--null",
        metavar="TEXT",
        action="append",
        help="text that denotes a missing value, like an empty cell; may be repeated",
    )
    reading.add_argument("--sheet", metavar="NAME", help="workbook sheet to import")
    reading.add_argument("--records", metavar="NAME", help="member of the top-level JSON object that holds the records")
    add_connection_flags(parser, takes_keys=True)


def _type_argument(text: str) -> tuple[str, str]:
    try:
        return parse_type_option(_decode_argument(text))
    except FileError as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def _decode_argument(argument: str) -> str:
    """Decode an argument as UTF-8, regardless of the locale."""
    return os.fsencode(argument).decode()


def run(options: argparse.Namespace) -> int:
    """Load all files; returns the exit status."""
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):  # the terminal's encoding may lack characters
            cast(Any, stream).reconfigure(errors="backslashreplace")
    name, rejected, stored = "", 0, 0
    try:
        # A glob such as backup/* also matches sidecar files, which are read along with their exports.
        for name in [name for name in options.files if name.removesuffix(SUFFIX) not in set(options.files) - {name}]:
            for job in _jobs(name, options):
                if options.dry_run:
                    print(report.format_preview(job.source.name, job.rows))
                    continue
                counts = _load(options, job, has_rejects=rejected > 0)
                rejected += counts.rejected
                stored += job.is_empty_export or not counts.stored_nothing()
        if not stored and not options.dry_run:
            raise FileError(f"Nothing was stored: {'all rows were rejected' if rejected else 'there are no rows'}.")
    except AmbiguousInputError as error:
        print(escape_controls(f"{error}", keep="\n"), file=sys.stderr)
        return _EXIT_AMBIGUOUS
    except FileError as error:
        print(escape_controls(str(error)), file=sys.stderr)
        return 1
    except DECOMPRESSION_ERRORS as error:
        print(escape_controls(f"{name} is corrupt or truncated: {error}"), file=sys.stderr)
        return 1
    except ThemisError as error:
        print(format_error(error), file=sys.stderr)
        return 1
    return 1 if rejected else 0


class _Job(NamedTuple):
    """An analyzed file and its destination."""

    source: InputFile
    rows: RowReader
    collection: str
    model: Model | None
    definition: Sidecar | None = None
    is_empty_export: bool = False


def _jobs(name: str, options: argparse.Namespace) -> Iterator[_Job]:
    collection = None if options.collection is None else _decode_argument(options.collection)
    if Path(name).is_dir():
        yield from _dump_jobs(Path(name), collection, options)
        return
    if collection is None:
        raise FileError("no target collection: pass --collection NAME")
    with _open_input(name) as source:
        definition = read_sidecar(source.path)
        is_empty = definition is not None and definition.empty_file_bytes == source.size
        rows: RowReader = (
            TypedTableReader("an empty collection", lambda: iter(()), ())
            if is_empty
            else open_reader(source, _import_options(options), _make_resolver(options))
        )
        yield _Job(source, rows, collection, options.model, definition, is_empty)


def _dump_jobs(folder: Path, collection: str | None, options: argparse.Namespace) -> Iterator[_Job]:
    everything = list(read_dump_collections(folder))
    wanted = [dumped for dumped in everything if collection in (None, dumped.name)]
    if collection is not None and not wanted:
        names = ", ".join(dumped.name for dumped in everything)
        raise FileError(f"{folder} has no collection {collection}. Available: {names}")
    for dumped in wanted:
        for note in dumped.notes:
            print(escape_controls(f"{dumped.name}: {note}"), file=sys.stderr)
        for path in dumped.files:
            source = InputFile(path)
            yield _Job(source, DumpReader(source, _make_resolver(options)), dumped.name, dumped.model)
        if not dumped.files and not options.dry_run:
            with create_client(options) as client:
                prepare_destination(client, dumped.name, None, KeyColumns([], []), model=dumped.model)


@contextmanager
def _open_input(name: str) -> Generator[InputFile]:
    if name == "-":
        with spool(sys.stdin.buffer) as source:
            yield source
        return
    yield InputFile(Path(name))


def _import_options(options: argparse.Namespace) -> ImportOptions:
    return ImportOptions(
        format=options.format,
        encoding=options.encoding,
        separator=None if options.separator is None else _decode_argument(options.separator),
        header=options.header,
        last_row=options.last_row,
        decimal=options.decimal,
        dates=options.dates,
        null=None if options.null is None else tuple(map(_decode_argument, options.null)),
        sheet=None if options.sheet is None else _decode_argument(options.sheet),
        records=None if options.records is None else _decode_argument(options.records),
        types=dict(options.type),
        key=tuple(map(_decode_argument, options.key)),
        rejecting=options.rejects is not None,
    )


def _make_resolver(options: argparse.Namespace) -> AmbiguityResolver:
    is_interactive = not options.yes and "-" not in options.files and sys.stdin.isatty() and sys.stderr.isatty()

    def prompt(error: AmbiguousInputError) -> Choice:
        if not is_interactive:
            raise error
        ambiguity = error.ambiguities[0]
        lines = [ambiguity.text]
        lines += [f"  {number}  {choice.meaning}" for number, choice in enumerate(ambiguity.choices, start=1)]
        print(escape_controls("\n".join(lines), keep="\n"), file=sys.stderr)
        while True:
            print("Which? ", end="", file=sys.stderr, flush=True)
            answer = sys.stdin.readline()
            if not answer:
                raise error
            if answer.strip().isdecimal() and 0 < int(answer) <= len(ambiguity.choices):
                choice = ambiguity.choices[int(answer) - 1]
                print(escape_controls(f"(equivalent to {choice.flag})"), file=sys.stderr)
                return choice

    return prompt


def _load(options: argparse.Namespace, job: _Job, *, has_rejects: bool) -> ImportCounts:
    source, rows = job.source, job.rows
    key_columns = KeyColumns.resolve(
        rows, map(_decode_argument, options.key), map(_decode_argument, options.edge or ())
    )
    notes_shown = len(rows.notes)
    for note in [*rows.notes, *(f"{member.name}: {note}" for member in rows.columns for note in member.notes)]:
        print(escape_controls(f"{source.name}, {note}"), file=sys.stderr)
    started = time.monotonic()
    with create_client(options) as client:
        destination = prepare_destination(
            client, job.collection, rows, key_columns, model=job.model, table=options.table, definition=job.definition
        )
        collection = destination.collection
        for note in destination.notes:
            print(escape_controls(f"{source.name}, {note}"), file=sys.stderr)
        read_options = {name: value for name, value in vars(options).items() if name in _CHECKPOINT_OPTIONS}
        status = source.path.stat()
        file = [str(source.path.resolve()), status.st_size, status.st_mtime_ns]
        checkpoint = Checkpoint(
            [file, collection.id, str(collection.created_at), read_options, key_columns.key, key_columns.edge]
        )
        has_created = checkpoint.has_created(now=destination.is_new)
        if options.restart:
            checkpoint.restart()
        done, _ = checkpoint.read()
        if done:
            print(f"{source.name}: resuming an interrupted import after row {done:,}", file=sys.stderr)
        writer = BatchWriter(
            client,
            destination.model,
            collection.name,
            options.on_duplicate,
            destination.constraints,
            collection.created_at,
        )
        progress = report.Progress(source.name, source.fraction_read)
        with (
            _reject_sink(options.rejects, source.name, append=has_rejects or done > 0) as reject,
            _resume_hint(progress),
            without_foreign_keys(client, collection) if options.defer_foreign_keys else nullcontext(),
        ):
            counts = load(
                destination.chunks(rows),
                key_columns.key_extractor(rows, source, destination),
                key_columns.edge_builder(),
                writer,
                checkpoint,
                reject,
                lambda current: progress(current.total()),
            )
        progress.end()
        if has_created and destination.definition is not None:
            destination.definition.apply_schema_and_indexes(client, collection.name)
        checkpoint.delete()
    for note in rows.notes[notes_shown:]:  # notes added while loading
        print(escape_controls(f"{source.name}, {note}"), file=sys.stderr)
    print(report.format_summary(source.name, counts, time.monotonic() - started))
    if options.defer_foreign_keys:
        print("The foreign keys are validated in the background: see the state of the schema.", file=sys.stderr)
    elif counts.rejected and writer.has_met_orphans:
        print("If rows refer to others that cannot be imported first, use --defer-foreign-keys.", file=sys.stderr)
    return counts


_CHECKPOINT_OPTIONS: Final = frozenset(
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
"""The options that affect how rows are stored; part of the checkpoint's identity."""


@contextmanager
def _resume_hint(progress: report.Progress) -> Generator[None]:
    """Print how to resume if the import is interrupted."""
    try:
        yield
    except BaseException:
        progress.end()
        print("Import interrupted. Run the same command again to resume.", file=sys.stderr)
        raise


@contextmanager
def _reject_sink(path: Path | None, name: str, *, append: bool) -> Generator[Callable[[RejectedRow], None]]:
    """Yield a sink for rejected rows: a JSON Lines file, or standard error for the first few."""
    shown = 0

    def print_reject(reject: RejectedRow) -> None:
        nonlocal shown
        shown += 1
        if shown <= _REASONS_SHOWN:
            print(escape_controls(f"{name}, row {reject.row}: {reject.reason}"), file=sys.stderr)
        elif shown == _REASONS_SHOWN + 1:
            print("... and more; --rejects FILE writes all rejected rows to a file", file=sys.stderr)

    if path is None:
        yield print_reject
        return
    with path.open("ab" if append else "wb") as out:

        def write(reject: RejectedRow) -> None:
            line = json.dumps({"file": name, **reject._asdict()}, ensure_ascii=False, separators=(",", ":"))
            out.write(line.encode(errors="backslashreplace") + b"\n")  # a record may hold a lone surrogate
            out.flush()

        yield write
