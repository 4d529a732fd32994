"""Readers of the queries that the server generates for filters."""

from __future__ import annotations

from typing import Any, Final

import msgspec

from themis._core.core import Call, Core
from themis._core.flow import Flow
from themis._flows.queries import CursorReader, Sender, is_cursor_lost
from themis._generated.models import QueryExtra, QueryResult
from themis.errors import ThemisError

__all__ = ["DocumentReader", "ResumingReader"]

_KEYS_MAX: Final = 1_000_000


class DocumentReader(CursorReader):
    """Reads the rows of the query that the server generates from `call`."""

    def __init__(self, core: Core, call: Call, send: Sender | None) -> None:
        super().__init__(core, "", {}, send)
        self._call = call
        self.next_cursor: str | None = None

    def _first(self, began: float | None) -> Flow[QueryResult]:
        result = yield from self._fetch(msgspec.structs.replace(self._call, began=began), self._send)
        self.next_cursor = result.next
        return result


class ResumingReader(DocumentReader):
    """After its cursor is lost, runs the query again and skips the documents that it has delivered.

    Keyset pages would need no memory, but without an index each of them reads all matches.

    A sorted rerun must also skip what was written before the position meanwhile. The position is a row that is held
    back, because the application may change or delete those that it has seen.
    """

    def __init__(self, core: Core, call: Call, *, is_sorted: bool) -> None:
        super().__init__(core, call, None)
        self.allow_restarts()
        self._is_sorted = is_sorted
        self._count = 0
        self._packed_keys: list[bytes] = []
        """A JSON array for each batch, which takes a third of the memory of a set."""
        self._skipped_keys: set[str] = set()
        self._held: Any = None
        self._loss: ThemisError | None = None
        """The cause of a rerun that has not reached the held row yet."""

    def fetch(self, began: float | None = None) -> Flow[QueryExtra]:
        """Fetch the next batch, of which no row may be new. The previous one must have been consumed."""
        try:
            extra = yield from super().fetch(began)
        except ThemisError as error:
            if not self.restart_after(error):
                raise
            while self._packed_keys:
                self._skipped_keys.update(msgspec.json.decode(self._packed_keys.pop()))
            self._loss = None if self._held is None else error
            extra = yield from super().fetch(began)
        rows = [row for row in self._take_from_position() if row["_key"] not in self._skipped_keys]
        if self._is_sorted and rows and not self.is_exhausted:
            self._held = rows.pop()
        if rows:
            self._restarts = 0
            self._count += len(rows)
            self._packed_keys.append(msgspec.json.encode([row["_key"] for row in rows]))
            if self._count > _KEYS_MAX:
                self._packed_keys.clear()
                self._may_restart = False
        self.rows.extend(rows)
        return extra

    def release(self) -> Flow[None]:
        """Close the server-side cursor, unless it is lost."""
        try:
            yield from super().release()
        except ThemisError as error:
            if not is_cursor_lost(error):
                raise

    def _take_from_position(self) -> list[Any]:
        rows, held = list(self.rows), self._held
        self.rows.clear()
        if self._loss is None:
            return rows if held is None else [held, *rows]
        for at, row in enumerate(rows):
            if (row["_key"], row["_rev"]) == (held["_key"], held["_rev"]):
                self._loss = None
                return rows[at:]
        if self.is_exhausted:
            self._loss.add_note(f"The iteration cannot resume, because its next document {held['_key']!r} has changed.")
            raise self._loss
        return []
