"""Stores the rows of one analyzed file: prepares the collection, resumes, and loads by writes or as sorted runs."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial
from typing import Final, NamedTuple

from themis import ThemisClient
from themis._generated.models import Model
from themis_cli.files import staged_import
from themis_cli.files.batch_writer import BatchWriter
from themis_cli.files.checkpoint import Checkpoint, state_path
from themis_cli.files.deferred_keys import without_foreign_keys
from themis_cli.files.definition import Sidecar
from themis_cli.files.destination import Destination, KeyColumns, prepare_destination
from themis_cli.files.errors import FileError
from themis_cli.files.loading import ImportCounts, load
from themis_cli.files.pieces import PieceLoader, announcing, encode_batch, load_entities
from themis_cli.files.reader import RejectedRow, RowReader
from themis_cli.files.source import InputFile
from themis_cli.files.staged_import import StagedImport
from themis_cli.terminal.progress import Progress
from themis_cli.terminal.text import escape_controls

__all__ = ["FileJob", "FileLoad"]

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


class FileJob(NamedTuple):
    """An analyzed file and its destination."""

    source: InputFile
    rows: RowReader
    collection: str
    model: Model | None
    definition: Sidecar | None = None
    is_empty_export: bool = False


@dataclass(slots=True)
class FileLoad:
    """The load of a file.

    Attributes:
        reject_sink: Opens the sink for its rejected rows; takes `is_resumed`.
        has_met_orphans: Whether a row has violated a foreign key.
    """

    client: ThemisClient
    job: FileJob
    key_columns: KeyColumns
    options: argparse.Namespace
    reject_sink: Callable[..., AbstractContextManager[Callable[[RejectedRow], None]]]
    has_met_orphans: bool = False

    def store(self, *, may_stage: bool) -> ImportCounts:
        """Store all rows after the checkpoint. Raises FileError and ThemisError; with `may_stage`, UnpublishedError."""
        job, options, source = self.job, self.options, self.job.source
        file, reading = self._identity()
        digest = state_path([file, reading, job.model, options.table, self.key_columns.is_primary]).name
        staged = StagedImport(self.client, job.collection, f"themis import into {job.collection} ({digest})")
        is_stageable = may_stage and source.size >= staged_import.FILE_BYTES_MIN and not options.defer_foreign_keys
        destination = self._prepare(staged if is_stageable else None)
        collection = destination.collection
        checkpoint = Checkpoint([file, collection.id, str(collection.created_at), *reading])
        has_created = checkpoint.has_created(now=destination.is_new)
        if options.restart:
            checkpoint.restart()
        done, _ = checkpoint.read()
        if done and not destination.is_repeatable:
            raise FileError(
                f"The import of {source.name} was interrupted after row {done:,} and cannot resume: its rows get new "
                "keys, so some could be stored twice. Remove the rows that it stored, and pass --restart."
            )
        if done:
            print(f"{source.name}: resuming an interrupted import after row {done:,}", file=sys.stderr)
        with ExitStack() as scope:
            if staged.is_active:
                scope.enter_context(staged.publishing())
            reject = scope.enter_context(self.reject_sink(is_resumed=done > 0))
            scope.enter_context(_resume_hint())
            if options.defer_foreign_keys:
                scope.enter_context(without_foreign_keys(self.client, collection))
            with Progress(source.name, source.fraction_read) as progress:
                counts = self._load(destination, checkpoint, reject, progress, as_runs=staged.is_active)
        if has_created and destination.definition is not None:
            destination.definition.apply_schema_and_indexes(self.client, job.collection)
        checkpoint.delete()
        return counts

    def _identity(self) -> tuple[list[object], list[object]]:
        """Return the state of the file, and what decides how its rows are stored."""
        options, path = self.options, self.job.source.path
        read_options = {name: value for name, value in vars(options).items() if name in _CHECKPOINT_OPTIONS}
        status = path.stat()
        file: list[object] = [str(path.resolve()), status.st_size, status.st_mtime_ns]
        return file, [read_options, self.key_columns.key, self.key_columns.edge]

    def _prepare(self, staged: StagedImport | None) -> Destination:
        job, options = self.job, self.options
        destination = prepare_destination(
            self.client,
            job.collection,
            job.rows,
            self.key_columns,
            model=job.model,
            table=options.table,
            definition=job.definition,
            stage=None if staged is None else staged.stage,
        )
        if destination.is_new and options.table and len(options.key) > 1:
            destination.notes.append("--key with several columns makes no primary key; --primary-key does")
        for note in destination.notes:
            print(escape_controls(f"{job.source.name}, {note}"), file=sys.stderr)
        return destination

    def _load(
        self,
        destination: Destination,
        checkpoint: Checkpoint,
        reject: Callable[[RejectedRow], None],
        progress: Progress,
        *,
        as_runs: bool,
    ) -> ImportCounts:
        def report(counts: ImportCounts) -> None:
            progress(counts.total())

        collection, rows = destination.collection, self.job.rows
        writer = BatchWriter(
            self.client,
            destination.model,
            collection.name,
            self.options.on_duplicate,
            destination.constraints,
            collection.created_at,
        )
        batches = self.key_columns.batches(rows, self.job.source, destination)
        if as_runs:
            size_bytes = self.job.source.path.stat().st_size
            ingest = announcing(partial(load_entities, self.client, collection.name), total_bytes=size_bytes)
            loader = PieceLoader(ingest, writer, reject, report, overlaps=True, checkpoint=checkpoint)
            return loader.load(map(encode_batch, batches))
        counts = load(batches, writer, checkpoint, reject, report)
        self.has_met_orphans = writer.has_met_orphans
        return counts


@contextmanager
def _resume_hint() -> Generator[None]:
    """Print how to resume if the import is interrupted."""
    try:
        yield
    except BaseException:
        print("Import interrupted. Run the same command again to resume.", file=sys.stderr)
        raise
