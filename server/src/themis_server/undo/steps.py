"""Computes the step for each selected document: the value to write, or the conflict that prevents it."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Container, Sequence
from dataclasses import dataclass, field
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import not_ready
from themis_server.gateway.facade import Gateway
from themis_server.gateway.pacer import Pacer
from themis_server.statemachine.history.history_format import Kind, Record
from themis_server.storage import values
from themis_server.undo.later_edits import LaterEdits
from themis_server.undo.merge import Merged, Path, differences, format_path, without_change
from themis_server.undo.obstacles import Obstacles, obstacles_of
from themis_server.undo.report import Conflict, ConflictKind, Effect
from themis_server.undo.selections import Change, Selection

PAGE_DOCUMENTS: Final = 2000
_PAGE_BYTES: Final = 2 << 20
_FIRST_PAGE_DOCUMENTS: Final = 50
"""Pages begin small, since nothing tells the size of a document before it is read."""
_PATHS_SHOWN_MAX: Final = 10
_DETAILS: Final[dict[ConflictKind, str]] = {
    "changed": "a later write has changed {paths}",
    "deleted": "a later write has deleted it",
    "recreated": "a later write has created another document with this key",
    "erased": "its history has been erased",
}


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
    detail: str = ""
    """Describes the conflict."""

    @property
    def entity_key(self) -> bytes:
        """4 bytes of collection id and 16 of uuid."""
        return self.collection.to_bytes(4) + self.uuid

    @property
    def key(self) -> str:
        """Its `_key`."""
        return self.name or uuid_from_bytes(self.uuid)

    def reported(self) -> Conflict:
        """Return its conflict as a report has it."""
        assert self.conflict is not None
        return Conflict(self.collection, self.key, self.conflict, self.detail)

    @property
    def effect(self) -> Effect | None:
        """What its write does; None if it needs none."""
        if self.current == self.wanted:
            return None
        return Effect.INSERT if self.current is None else Effect.DELETE if self.wanted is None else Effect.UPDATE


@dataclass
class _Trail:
    """What the records of a document say, from its first selected one on."""

    runs: list[LaterEdits] = field(default_factory=list)
    """One for each run of selected records that has ended."""
    opened: Record | None = None
    """The first record of a run that no other has ended."""
    later: Record | None = None
    """The last record, unless it is selected. Only the next one shows what it has written."""
    result: bytes | None = None
    """The stored form after the last run."""
    revision: int = 0
    version: int = 0
    """Both are those of the last record."""
    is_erased: bool = False
    is_done: bool = False
    """Whether an earlier attempt of the job has written it."""

    @staticmethod
    def of(first: Record) -> _Trail:
        return _Trail(opened=first, revision=first.revision, version=first.version, is_erased=first.lacks_before)

    def add(self, record: Record, *, is_selected: bool) -> None:
        # Inside a run of selected records, no document is needed.
        self.is_erased |= record.is_erased if not is_selected else record.lacks_before and self.opened is None
        self.revision, self.version = record.revision, record.version
        self._end_edit(record.before)
        if is_selected:
            self.opened = self.opened or record
        else:
            self._end_run(record.before)
            self.later = record

    def close(self, stored: bytes | None) -> None:
        """End it with the current document, which was read before the records."""
        revision = 0 if stored is None else values.version_of(stored)
        is_ended = self.opened is None and self.runs and self.version >= revision
        if not is_ended and (self.opened is None or self.revision != revision):
            raise not_ready("a document is being written, and its history does not show that yet; retry")
        self._end_edit(stored)
        self._end_run(stored)

    def _end_run(self, stored: bytes | None) -> None:
        if self.opened is not None:
            self.runs.append(LaterEdits(_document(self.opened.before), _document(stored)))
            self.opened, self.result = None, stored

    def _end_edit(self, stored: bytes | None) -> None:
        if self.later is not None and self.runs:
            changed = differences(_document(self.later.before), _document(stored))
            for run in self.runs:
                run.add(self.later.write_id, changed)
        self.later = None


class Planner:
    """Merges a selection with the current documents. Methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, selection: Selection, write_id: bytes, undos: Container[bytes]) -> None:
        """It leaves alone the documents that its own write has changed, and what earlier `undos` have set back."""
        self.selection = selection
        self._gateway = gateway
        self._write_id = write_id
        self._undos = undos
        self._page_documents = _FIRST_PAGE_DOCUMENTS
        self._rejected = 0
        self._has_matches = False

    @property
    def unmatched(self) -> int:
        """How many documents the filter has rejected in the last pass, if it has accepted none."""
        return 0 if self._has_matches else self._rejected

    async def pages(self, is_due: Callable[[bytes], bool] | None = None) -> AsyncIterator[list[Change]]:
        """Yield each changed document once; with `is_due`, only some entity keys."""
        page, size, self._rejected = list[Change](), 0, 0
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
        trails = await self._trails([change.first for change, stored in pairs if _may_be_edited(change, stored)])
        steps, pacer, row_filter = list[Step](), Pacer(), self.selection.row_filter
        obstacles = obstacles_of(self._gateway, [change.first for change in changes])
        for key, change, stored in zip(keys, changes, found, strict=True):
            first, trail = change.first, trails.get(key)
            if trail is None and _has_changed(change, stored):  # it is erased, or its next record is yet to come
                trail = _Trail.of(first)
            if pacer.is_due(stored):
                await asyncio.sleep(0)
            if trail is not None and trail.is_done:
                self._has_matches = True
                continue
            if trail is not None and trail.is_erased:  # no filter can tell whether it was among its rows
                if stored is not None or first.kind != Kind.CREATED:  # else it is as it was before
                    steps.append(_step(first, stored, Merged(_document(stored)), "erased"))
                continue
            if trail is not None:
                trail.close(stored)
            states = first.before, stored if trail is None else trail.result
            if row_filter is not None and not any(row_filter.matches(first.uuid, one) for one in states):
                self._rejected += 1
                continue
            self._has_matches = True
            merged = (
                Merged(_document(first.before))
                if trail is None
                else _without(trail.runs, _document(stored), self._undos)
            )
            step = _step(first, stored, merged, merged.conflict)
            if first.collection in obstacles:
                step = _unless_obstructed(step, first, obstacles[first.collection])
            if step.conflict is not None or step.current != step.wanted:
                steps.append(step)
        return steps

    async def _trails(self, firsts: Sequence[Record]) -> dict[bytes, _Trail]:
        """Return the trails of the documents that have later records."""
        trails, pacer = dict[bytes, _Trail](), Pacer()
        for collection in {first.collection for first in firsts}:
            prefix = collection.to_bytes(4)
            own = {first.uuid: first for first in firsts if first.collection == collection}
            after = {uuid: first.version for uuid, first in own.items()}
            async for records in self._gateway.history.of_documents(collection, after):
                for record in records:
                    if (trail := trails.get(key := prefix + record.uuid)) is None:
                        trail = trails[key] = _Trail.of(own[record.uuid])
                    trail.add(record, is_selected=self.selection.selects(record))
                    trail.is_done |= record.write_id == self._write_id
                    if pacer.is_due(record.before):
                        await asyncio.sleep(0)
        return trails


def _may_be_edited(change: Change, stored: bytes | None) -> bool:
    """One that is absent may have been created and deleted again."""
    return stored is None or _has_changed(change, stored)


def _has_changed(change: Change, stored: bytes | None) -> bool:
    return change.first.is_erased or change.revision != (0 if stored is None else values.version_of(stored))


def _without(runs: Sequence[LaterEdits], document: bytes | None, undos: Container[bytes]) -> Merged:
    result = Merged(document)
    for run in reversed(runs):
        merged = without_change(run.before, run.after, result.document, run.edited(), run.edited_by(undos))
        paths = tuple(dict.fromkeys(result.paths + merged.paths))
        result = Merged(merged.document, result.conflict or merged.conflict, paths)
    return result


def _step(first: Record, stored: bytes | None, merged: Merged, conflict: ConflictKind | None) -> Step:
    if stored is None:
        version, name, current = 0, first.name if first.before is None else values.name_of(first.before), None
    else:
        version, name, start = values.parse_header(stored)
        current = stored[start:]
    detail = "" if conflict is None else _detail(conflict, merged.paths, name)
    return Step(first.collection, first.uuid, name, version, current, merged.document, conflict, detail)


def _unless_obstructed(step: Step, first: Record, obstacles: Obstacles) -> Step:
    if step.wanted is None or step.effect is None:
        return step
    found = obstacles.find(first, step.name, step.current, step.wanted)
    return step if found is None else replace(step, wanted=step.current, conflict=found[0], detail=found[1])


def _detail(conflict: ConflictKind, paths: Sequence[Path], name: str) -> str:
    shown = ", ".join(map(format_path, paths[:_PATHS_SHOWN_MAX])) + ", ..." * (len(paths) > _PATHS_SHOWN_MAX)
    detail = _DETAILS[conflict].format(paths=shown)
    if conflict == "erased" and not name:
        detail += ", and with it any name that it had, so this is its UUID"
    return detail


def _document(stored: bytes | None) -> bytes | None:
    return None if stored is None else values.document_of(stored)
