"""Parses an uploaded file, to preview it or to load it into a collection."""

from __future__ import annotations

import socket
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, Final, NoReturn

from themis import ApiError, ThemisClient, ThemisError
from themis_cli.files.batch_writer import BatchWriter, DuplicatePolicy
from themis_cli.files.declared_types import fetch_declared_types
from themis_cli.files.destination import KeyColumns, prepare_destination
from themis_cli.files.errors import AmbiguousInputError, FileError, MalformedRowsError, NoRowsError
from themis_cli.files.formats import open_reader
from themis_cli.files.loading import ImportCounts, load
from themis_cli.files.pieces import PieceLoader, encode_batch
from themis_cli.files.reader import RejectedRow
from themis_cli.files.records import TypedTableReader
from themis_cli.files.source import DECOMPRESSION_ERRORS, InputFile
from themis_cli.files.stored_types import restore_types
from themis_cli.files.timestamps import preview_stored
from themis_cli.schema.definitions import CollectionDefinition, set_schema
from themis_server._generated import models
from themis_server.files.child import convert
from themis_server.files.child.encrypted import EncryptedUpload
from themis_server.files.child.staged import PIECE_BYTES, send_piece
from themis_server.files.child.transport import SocketPairTransport
from themis_server.files.messages import ChildMessage, CreateStaging, ImportStatus, IngestPiece, Read, or_default
from themis_server.files.rejects import RejectLog, create_log
from themis_server.security.data_keys import DataKeys

_COLUMNS_MAX: Final = 2000
_NOTES_MAX: Final = 200


def read(task: Read, keys: DataKeys | None, control: socket.socket, ask: Callable[[ChildMessage], Any]) -> ImportStatus:
    """Run a task, sending progress and requests to the node by `ask`, and return its final status."""
    try:
        with create_log(Path(task.rejects), keys) as rejects:
            path = Path(task.file)
            source = InputFile(path, task.name) if keys is None else EncryptedUpload(path, task.name, keys)
            if task.collection is None:
                return ImportStatus("previewed", preview=_FileLoader(task, source, rejects, {}).preview())
            transport = SocketPairTransport(control)
            with ThemisClient("http://localhost", task.namespace, transport=transport, discover=False) as client:
                reading = _FileLoader(task, source, rejects, fetch_declared_types(client, task.collection))
                return reading.store(client, task.collection, keys, ask)
    except AmbiguousInputError as unclear:
        return ImportStatus(
            "unclear", [convert.question_of(question) for question in unclear.ambiguities[:_COLUMNS_MAX]]
        )
    except MalformedRowsError as faulty:
        return ImportStatus("unclear", [convert.faulty_rows_question(faulty)])
    except MemoryError:  # allocate nothing here: the traceback still holds the memory
        message = "Reading the file exceeded the memory limit (files.memory_bytes_max)."
    except Exception as error:
        message = _error_message(error, task.name)
    return ImportStatus("failed", error=convert.to_api_message(message))


def _error_message(error: Exception, name: str) -> str:
    if isinstance(error, ApiError):
        return error.detail or error.title
    if isinstance(error, FileError | ThemisError):
        return str(error)
    if isinstance(error, DECOMPRESSION_ERRORS):
        return f"{name} is damaged or truncated: {error}"
    return f"{name} cannot be read: {error!r}"  # libraries raise all kinds of errors at a damaged workbook


def _raise_ambiguity(unclear: AmbiguousInputError) -> NoReturn:
    raise unclear


def _stage(client: ThemisClient, ask: Callable[[ChildMessage], Any], definition: CollectionDefinition) -> str:
    name: str = ask(CreateStaging(definition.model))
    if definition.schema is not None:
        set_schema(client, name, definition.schema)
    return name


class _FileLoader:
    """A file whose format and column types have been detected."""

    def __init__(self, task: Read, source: InputFile, rejects: RejectLog, schema_types: dict[str, str]) -> None:
        options = self._options = task.options
        self._piece = task.piece
        self._rejects = rejects
        self._source = source
        self._allows_empty = task.allows_empty
        reader_options = replace(convert.to_reader_options(options), schema_types=lambda: schema_types)
        try:
            self._rows = open_reader(self._source, reader_options, _raise_ambiguity)
        except NoRowsError:
            if not task.allows_empty:
                raise
            self._rows = TypedTableReader("a file without rows", lambda: iter(()), ())
        edge = [end for end in (options.edge_from, options.edge_to) if isinstance(end, str)]
        self._naming = KeyColumns.resolve(self._rows, or_default(options.key, []), edge)

    def preview(self) -> models.ImportPreview:
        valid = 0
        for batch in self._naming.batches(self._rows, self._source):
            valid += len(batch.items)
            for reject in sorted(batch.rejects):
                self._rejects.add(convert.row_of(reject))
        return models.ImportPreview(
            about=self._rows.description,
            rows=valid + self._rejects.count,
            columns=[convert.column_of(member) for member in preview_stored(self._rows)[:_COLUMNS_MAX]],
            notes=self._notes(),
            faulty=self._rejects.count,
            faulty_rows=self._rejects.first,
        )

    def store(
        self, client: ThemisClient, name: str, keys: DataKeys | None, ask: Callable[[ChildMessage], Any]
    ) -> ImportStatus:
        options, rows, naming = self._options, self._rows, self._naming
        model, table = or_default(options.model, None), or_default(options.table, False)
        stage = partial(_stage, client, ask) if options.staged is True else None
        duplicates: DuplicatePolicy = or_default(options.on_duplicate, "fail")
        if stage is None:  # a staged collection is new
            restore_types(client, name, self._source, rows, naming, duplicates)
        destination = prepare_destination(client, name, rows, naming, model=model, table=table, stage=stage)
        rows.notes += destination.notes
        share = 0.0

        def report(counts: ImportCounts) -> None:
            nonlocal share
            # A fully read file is closed and reports 0 while its last rows are being stored.
            share = max(share, counts.total() / rows.count if rows.count else self._source.fraction_read())
            ask(ImportStatus("loading", progress=self._progress(counts, min(share, 1.0))))

        def reject(row: RejectedRow) -> None:
            self._rejects.add(convert.row_of(row))

        batches = naming.batches(rows, self._source, destination)
        writer = BatchWriter(
            client,
            destination.model,
            destination.collection.name,
            duplicates,
            destination.constraints,
            destination.collection.created_at,
        )
        if stage is None:
            counts = load(batches, writer, None, reject, report, self._source.temporary_file)
        else:
            ingest = partial(send_piece, self._piece, keys, lambda: ask(IngestPiece()))
            loader = PieceLoader(ingest, writer, reject, report, piece_bytes=PIECE_BYTES)
            counts = loader.load(map(encode_batch, batches))
        progress = self._progress(counts, 1.0)
        if counts.stored_nothing() and (counts.rejected or not self._allows_empty):
            return ImportStatus("failed", progress=progress, error="Nothing was stored: all rows were rejected.")
        return ImportStatus("done", progress=progress)

    def _progress(self, counts: ImportCounts, share: float) -> models.ImportProgress:
        return models.ImportProgress(
            share=share,
            written=counts.written,
            unchanged=counts.unchanged,
            skipped=counts.skipped,
            rejected=counts.rejected,
            rejected_rows=self._rejects.first,
            notes=self._notes(),
        )

    def _notes(self) -> list[str]:
        notes = self._rows.notes[:_NOTES_MAX]
        return [convert.to_api_message(f"Left out: {note}" if note.startswith("row ") else note) for note in notes]
