"""Imports files as the command line asks: analyzes them, prompts, loads, resumes and reports."""

from __future__ import annotations

import argparse
import json
import os
import sys
import time
from collections import Counter
from collections.abc import Callable, Generator, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import replace
from functools import cache, partial
from pathlib import Path
from typing import Final, TypeVar

from themis import ThemisClient, ThemisError
from themis_cli.files import report
from themis_cli.files.arangodump import DumpReader, read_dump_collections
from themis_cli.files.common_types import holds_other_type, unify_types
from themis_cli.files.declared_types import declared_types, fetch_declared_types
from themis_cli.files.definition import read_sidecar
from themis_cli.files.destination import KeyColumns, prepare_destination
from themis_cli.files.errors import AmbiguityResolver, AmbiguousInputError, Choice, FileError
from themis_cli.files.file_load import FileJob, FileLoad
from themis_cli.files.formats import open_reader
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.loading import ImportCounts
from themis_cli.files.reader import RejectedRow, RowReader
from themis_cli.files.records import TypedTableReader
from themis_cli.files.source import DECOMPRESSION_ERRORS, InputFile, spool
from themis_cli.files.staged_import import UnpublishedError
from themis_cli.files.stored_types import restore_types
from themis_cli.files.table import TableReader
from themis_cli.flags import create_client
from themis_cli.schema.errors import reason_of
from themis_cli.terminal.text import escape_controls

__all__ = ["FileImporter", "FileJob", "decode_argument", "naming_damage"]

_REASONS_SHOWN: Final = 5
_T = TypeVar("_T")


class FileImporter:
    """The files of one command.

    Attributes:
        collections: The values of `--collection`.
        rejected: The number of rows rejected so far.
        has_stored: Whether any source has had something to store.
    """

    def __init__(self, options: argparse.Namespace) -> None:
        self._options = options
        self.collections = list(dict.fromkeys(map(decode_argument, options.collection)))
        self.rejected = 0
        self.has_stored = False

    def analyze(self, names: Sequence[str], resources: ExitStack) -> list[FileJob]:
        """Infer the column types of all files, before any is loaded."""
        if not names:
            return []
        if not self.collections:
            missing = [name for name in names if name != "-" and not Path(name).exists()]
            raise FileError(
                f"{missing[0]} does not exist" if missing else "no target collection: pass --collection NAME"
            )
        collection, *others = self.collections
        if others:
            raise FileError(
                f"files go to one collection, not to both {collection} and {others[0]}: run the command for each"
            )
        sources = [resources.enter_context(_open_input(name)) for name in names]
        declared = cache(lambda: self.ask_server(lambda client: fetch_declared_types(client, collection)))
        jobs = [self._analyze(source, collection, declared) for source in sources]
        tables = [job for job in jobs if isinstance(job.rows, TableReader)]
        if tables and declared() is not None:  # a dry run may have no server
            self.ask_server(lambda client: self._restore_types(client, collection, tables))

        def is_stored_otherwise(column: str, type_: str) -> bool:
            return bool(self.ask_server(lambda client: holds_other_type(client, collection, column, type_)))

        unify_types([job.rows for job in jobs], is_stored_otherwise, for_table=self._options.table)
        return jobs

    def run(self, job: FileJob) -> None:
        """Load or preview a file."""
        with naming_damage(job.source.name):
            if self._options.dry_run:
                print(report.format_preview(job.source.name, job.rows))
                return
            counts = self._load(job)
        self.rejected += counts.rejected
        self.has_stored |= job.is_empty_export or not counts.stored_nothing()

    def import_dump(self, folder: Path) -> Counter[str]:
        """Load or preview the data files of an arangodump. Returns the number of rejected rows by collection."""
        options, rejected = self._options, Counter[str]()
        for dumped in read_dump_collections(folder):
            if self.collections and dumped.name not in self.collections:
                continue
            before = self.rejected
            for source in map(InputFile, dumped.files):
                self.run(FileJob(source, DumpReader(source, _make_resolver(options)), dumped.name, dumped.model))
            rejected[dumped.name] = self.rejected - before
            if not dumped.files and not options.dry_run:
                with create_client(options) as client:
                    prepare_destination(client, dumped.name, None, KeyColumns([], []), model=dumped.model)
        return rejected

    def ask_server(self, question: Callable[[ThemisClient], _T]) -> _T | None:
        """Return the answer. A dry run needs no server, so it only warns if there is none."""
        try:
            with create_client(self._options) as client:
                return question(client)
        except ThemisError as error:
            if not self._options.dry_run:
                raise
            print(escape_controls(f"This preview ignores existing collections: {reason_of(error)}"), file=sys.stderr)
            return None

    def reject_sink(
        self, name: str, *, is_resumed: bool = False
    ) -> AbstractContextManager[Callable[[RejectedRow], None]]:
        """Open the sink for the rejected rows of a file or table."""
        return _reject_sink(self._options.rejects, name, append=is_resumed or self.rejected > 0)

    def _analyze(self, source: InputFile, collection: str, declared: Callable[[], dict[str, str] | None]) -> FileJob:
        options, definition = self._options, read_sidecar(source.path)
        if definition is not None and definition.empty_file_bytes == source.size:
            empty = TypedTableReader("an empty collection", lambda: iter(()), ())
            return FileJob(source, empty, collection, options.model, definition, is_empty_export=True)
        exported = declared_types(definition.schema.schema) if definition and definition.schema else {}
        reader_options = replace(_import_options(options), schema_types=lambda: declared() or exported)
        with naming_damage(source.name):
            rows = open_reader(source, reader_options, _make_resolver(options))
        return FileJob(source, rows, collection, options.model, definition)

    def _restore_types(self, client: ThemisClient, collection: str, tables: Sequence[FileJob]) -> None:
        options = self._options
        for job in tables:
            restore_types(client, collection, job.source, job.rows, self._key_columns(job.rows), options.on_duplicate)

    def _key_columns(self, rows: RowReader) -> KeyColumns:
        options = self._options
        return KeyColumns.resolve(
            rows, map(decode_argument, options.key or options.primary_key), map(decode_argument, options.edge or ())
        )._replace(is_primary=bool(options.primary_key))

    def _load(self, job: FileJob) -> ImportCounts:
        options, source, rows = self._options, job.source, job.rows
        key_columns = self._key_columns(rows)
        notes_shown = len(rows.notes)
        for note in [*rows.notes, *(f"{member.name}: {note}" for member in rows.columns for note in member.notes)]:
            print(escape_controls(f"{source.name}, {note}"), file=sys.stderr)
        started, rejects = time.monotonic(), options.rejects
        rejects_bytes = rejects.stat().st_size if self.rejected and rejects is not None and rejects.is_file() else None
        with create_client(options) as client:
            run = FileLoad(client, job, key_columns, options, partial(self.reject_sink, source.name))
            try:
                counts = run.store(may_stage=True)
            except UnpublishedError as error:
                print(escape_controls(f"{source.name}: starting over, row by row: {error}"), file=sys.stderr)
                del rows.notes[notes_shown:]
                if rejects is not None and rejects_bytes is not None:
                    os.truncate(rejects, rejects_bytes)
                counts = run.store(may_stage=False)
        for note in rows.notes[notes_shown:]:  # notes added while loading
            print(escape_controls(f"{source.name}, {note}"), file=sys.stderr)
        print(report.format_summary(source.name, counts, time.monotonic() - started))
        if options.defer_foreign_keys:
            print("The foreign keys are validated in the background: see the state of the schema.", file=sys.stderr)
        elif counts.rejected and run.has_met_orphans:
            print("If rows refer to others that cannot be imported first, use --defer-foreign-keys.", file=sys.stderr)
        return counts


def decode_argument(argument: str) -> str:
    """Decode an argument as UTF-8, regardless of the locale."""
    return os.fsencode(argument).decode()


@contextmanager
def naming_damage(name: str) -> Generator[None]:
    """Translate the errors of a decompressor."""
    try:
        yield
    except DECOMPRESSION_ERRORS as error:
        raise FileError(f"{name} is corrupt or truncated: {error}") from None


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
        separator=None if options.separator is None else decode_argument(options.separator),
        header=options.header,
        last_row=options.last_row,
        decimal=options.decimal,
        dates=options.dates,
        null=None if options.null is None else tuple(map(decode_argument, options.null)),
        sheet=None if options.sheet is None else decode_argument(options.sheet),
        records=None if options.records is None else decode_argument(options.records),
        types=dict(options.type),
        key=tuple(map(decode_argument, options.key or options.primary_key)),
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
