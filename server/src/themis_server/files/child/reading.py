"""Reading a file, for a preview or into a collection."""

from __future__ import annotations

import socket
from collections.abc import Callable
from pathlib import Path
from typing import Final, NoReturn

from themis import ApiError, ThemisClient, ThemisError
from themis.files.destination import Naming, destination_for
from themis.files.formats import understood
from themis.files.loading import Counts, load, named
from themis.files.opening import DAMAGES, Input
from themis.files.storing import Store
from themis.files.trouble import FaultyRows, Unclear, Unreadable
from themis_server._generated import models
from themis_server.files.child import terms
from themis_server.files.child.door import DoorTransport
from themis_server.files.messages import Read, Told, given
from themis_server.files.rejects import Rejects

_COLUMNS_MAX: Final = 2000
_NOTES_MAX: Final = 200


def read(order: Read, door: socket.socket, tell: Callable[[Told], None]) -> Told:
    """Carry out an order, `tell` how far it is, and return how it has ended."""
    try:
        with Path(order.rejects).open("wb") as file:
            reading = _Reading(order, Rejects(file))
            if order.collection is None:
                return Told("previewed", preview=reading.preview())
            transport = DoorTransport(door)
            with ThemisClient("http://localhost", order.namespace, transport=transport, discover=False) as client:
                return reading.store(client, order.collection, tell)
    except Unclear as unclear:
        return Told("unclear", [terms.question_of(question) for question in unclear.questions[:_COLUMNS_MAX]])
    except FaultyRows as faulty:
        return Told("unclear", [terms.question_about(faulty)])
    except MemoryError:  # nothing can be made here: the error holds on to what took the memory
        why = "Reading the file takes more memory than it may (files.memory_bytes_max)."
    except Exception as error:
        why = _why(error, order.name)
    return Told("failed", error=terms.said(why))


def _why(error: Exception, name: str) -> str:
    if isinstance(error, ApiError):
        return error.detail or error.title
    if isinstance(error, Unreadable | ThemisError):
        return str(error)
    if isinstance(error, DAMAGES):
        return f"{name} is damaged or cut off: {error}"
    return f"{name} cannot be read: {error!r}"  # libraries raise all kinds of errors at a damaged workbook


def _nobody(unclear: Unclear) -> NoReturn:
    raise unclear


class _Reading:
    """A file that was understood."""

    def __init__(self, order: Read, rejects: Rejects) -> None:
        options = self._options = order.options
        self._rejects = rejects
        self._source = Input(Path(order.file), order.name)
        self._rows = understood(self._source, terms.wishes_of(options), _nobody)
        edge = [end for end in (options.edge_from, options.edge_to) if isinstance(end, str)]
        self._naming = Naming.of(self._rows, given(options.key, []), edge)

    def preview(self) -> models.ImportPreview:
        sound, keys, ends = 0, self._naming.keys(self._rows, self._source), self._naming.ends()
        for piece in self._rows.pieces():
            batch = named(piece, keys, ends)
            sound += len(batch.items)
            for reject in sorted(batch.rejects):
                self._rejects.add(terms.row_of(reject))
        return models.ImportPreview(
            about=self._rows.about,
            rows=sound + self._rejects.count,
            columns=[terms.column_of(member) for member in self._rows.members[:_COLUMNS_MAX]],
            notes=self._notes(),
            faulty=self._rejects.count,
            faulty_rows=self._rejects.first,
        )

    def store(self, client: ThemisClient, name: str, tell: Callable[[Told], None]) -> Told:
        options, rows, naming = self._options, self._rows, self._naming
        model, table = given(options.model, None), given(options.table, False)
        destination = destination_for(client, name, rows, naming, model=model, table=table)
        rows.notes += destination.notes
        share = 0.0

        def report(counts: Counts) -> None:
            nonlocal share
            # A file that was read to its end is closed, and says 0 while its last rows are stored.
            share = max(share, counts.total() / rows.count if rows.count else self._source.share())
            tell(Told("loading", progress=self._progress(counts, min(share, 1.0))))

        counts = load(
            rows.pieces(),
            naming.keys(rows, self._source, destination),
            naming.ends(),
            Store(client, destination.model, destination.collection.name, given(options.on_duplicate, "fail")),
            None,
            lambda reject: self._rejects.add(terms.row_of(reject)),
            report,
        )
        progress = self._progress(counts, 1.0)
        if counts.stored_nothing():
            return Told("failed", progress=progress, error="Nothing was stored: all rows were rejected.")
        return Told("done", progress=progress)

    def _progress(self, counts: Counts, share: float) -> models.ImportProgress:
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
        return [terms.said(f"Left out: {note}" if note.startswith("row ") else note) for note in notes]
