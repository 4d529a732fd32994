"""Works out what each document of a selection is to become."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Container, Sequence
from dataclasses import dataclass, field
from typing import Final

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import not_ready
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.statemachine.history_format import Record
from themis_server.storage import values
from themis_server.undo.merge import Merged, without_change
from themis_server.undo.report import ConflictKind, Effect
from themis_server.undo.selections import Change, Selection

PAGE_DOCUMENTS: Final = 2000
_PAGE_BYTES: Final = 2 << 20
_FIRST_PAGE_DOCUMENTS: Final = 50
"""Pages begin small, since nothing tells the size of a document before it is read."""


class Step(msgspec.Struct, frozen=True, gc=False):
    """A document that is to be written, has a conflict, or both."""

    collection: int
    uuid: bytes
    name: str
    version: int
    """0 if it does not exist."""
    current: bytes | None
    wanted: bytes | None
    """Like `current`, JSON or None for no document."""
    conflict: ConflictKind | None = None
    attributes: tuple[str, ...] = ()

    @property
    def entity_key(self) -> bytes:
        """4 bytes of collection id and 16 of uuid."""
        return self.collection.to_bytes(4) + self.uuid

    @property
    def key(self) -> str:
        """Its `_key`."""
        return self.name or uuid_from_bytes(self.uuid)

    @property
    def effect(self) -> Effect | None:
        """What its write does; None if it needs none."""
        if self.current == self.wanted:
            return None
        return Effect.INSERT if self.current is None else Effect.DELETE if self.wanted is None else Effect.UPDATE


@dataclass
class _Trail:
    """What the records of a document say, from its first selected one on."""

    runs: list[tuple[bytes | None, bytes | None]] = field(default_factory=list)
    """The stored forms before and after each run of selected records."""
    opened: Record | None = None
    """The first record of a run that no other has ended."""
    revision: int = 0
    is_erased: bool = False
    is_undone: bool = False

    def add(self, record: Record, *, is_selected: bool) -> None:
        self.is_erased |= record.is_erased
        self.revision = record.revision
        if is_selected:
            self.opened = self.opened or record
        elif self.opened is not None:
            self.runs.append((self.opened.before, record.before))
            self.opened = None


class Planner:
    """Merges a selection with the current documents. Methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, selection: Selection, undos: Container[bytes]) -> None:
        """A document that one of the writes in `undos` has changed is left alone."""
        self.selection = selection
        self._gateway = gateway
        self._undos = undos
        self._page_documents = _FIRST_PAGE_DOCUMENTS

    async def pages(self, is_due: Callable[[bytes], bool] | None = None) -> AsyncIterator[list[Change]]:
        """Yield each changed document once; with `is_due`, only some entity keys."""
        page, size = list[Change](), 0
        async for changes in self.selection.changes():
            for change in changes:
                first = change.first
                if is_due is None or is_due(first.collection.to_bytes(4) + first.uuid):
                    page.append(change)
                    size += len(first.before or b"")
                    if len(page) >= self._page_documents or size >= _PAGE_BYTES:
                        yield page
                        page, size = [], 0
        if page:
            yield page

    async def steps(self, changes: Sequence[Change]) -> list[Step]:
        """Read the documents of a page, and return the steps that they need."""
        keys = [change.first.collection.to_bytes(4) + change.first.uuid for change in changes]
        found = await self._gateway.constraint_inspector.read(keys)
        fitting = len(keys) * _PAGE_BYTES // (1 + sum(map(len, filter(None, found))))
        self._page_documents = max(1, min(fitting, 8 * self._page_documents, PAGE_DOCUMENTS))
        pairs = zip(changes, found, strict=True)
        trails = await self._trails([change.first for change, stored in pairs if self._may_be_edited(change, stored)])
        steps, pacer, row_filter = list[Step](), Pacer(), self.selection.row_filter
        for key, change, stored in zip(keys, changes, found, strict=True):
            first, trail = change.first, trails.get(key)
            if pacer.is_due(stored):
                await asyncio.sleep(0)
            if trail is not None and trail.is_undone:
                continue
            if trail is not None and trail.is_erased:  # no filter can tell whether it was among its rows
                steps.append(_step(first, stored, Merged(_document(stored)), "erased"))
                continue
            runs = [(first.before, stored)] if trail is None else _closed(trail, stored)
            if row_filter is not None and not any(
                row_filter.matches(first.uuid, one) for one in (first.before, runs[-1][1])
            ):
                continue
            merged = Merged(_document(first.before)) if trail is None else _without(runs, _document(stored))
            step = _step(first, stored, merged, merged.conflict)
            if step.conflict is not None or step.current != step.wanted:
                steps.append(step)
        return steps

    def _may_be_edited(self, change: Change, stored: bytes | None) -> bool:
        if change.first.is_erased:
            return True
        if stored is None:  # an undo may have brought it back, and somebody deleted it again
            return bool(change.revision or self._undos)
        return values.version_of(stored) != change.revision

    async def _trails(self, firsts: Sequence[Record]) -> dict[bytes, _Trail]:
        trails = dict[bytes, _Trail]()
        for collection in {first.collection for first in firsts}:
            prefix = collection.to_bytes(4)
            after = {first.uuid: first.version - 1 for first in firsts if first.collection == collection}
            trails |= {prefix + uuid: _Trail() for uuid in after}
            async for records in self._gateway.history.of_documents(collection, after):
                for record in records:
                    trail = trails[prefix + record.uuid]
                    trail.add(record, is_selected=self.selection.selects(record))
                    trail.is_undone |= record.write_id in self._undos
        return trails


def _closed(trail: _Trail, stored: bytes | None) -> list[tuple[bytes | None, bytes | None]]:
    """Return all runs of a trail. If no other record has ended the last, its result is the current document."""
    if trail.opened is None and trail.runs:
        return trail.runs
    if trail.opened is None or trail.revision != (0 if stored is None else values.version_of(stored)):
        raise not_ready("a document is being written, and its history does not show that yet; retry")
    return [*trail.runs, (trail.opened.before, stored)]


def _without(runs: Sequence[tuple[bytes | None, bytes | None]], document: bytes | None) -> Merged:
    result = Merged(document)
    for before, after in reversed(runs):
        merged = without_change(_document(before), _document(after), result.document)
        attributes = tuple(dict.fromkeys(result.attributes + merged.attributes))
        result = Merged(merged.document, result.conflict or merged.conflict, attributes)
    return result


def _step(first: Record, stored: bytes | None, merged: Merged, conflict: ConflictKind | None) -> Step:
    if stored is None:
        name = first.name if first.before is None else values.name_of(first.before)
        return Step(first.collection, first.uuid, name, 0, None, merged.document, conflict, merged.attributes)
    version, name, start = values.parse_header(stored)
    return Step(
        first.collection, first.uuid, name, version, stored[start:], merged.document, conflict, merged.attributes
    )


def _document(stored: bytes | None) -> bytes | None:
    return None if stored is None else values.document_of(stored)
