"""Applies the cascades of a script's statement before the next one begins.

The node replays the writes so far as it does for an interactive transaction. What that replay removes or changes
becomes an ordinary write of the script, and what it reads is validated by the commit.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.commit.pending import PendingCollection
from themis_server.query.commit.reads import CollectionReads
from themis_server.query.commit.retries import Conflict
from themis_server.query.errors import Refusal, RefusedWriteError
from themis_server.query.execution.writer import Writer
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.writes.atomic_writes import AtomicWrites
from themis_server.query.writes.tracking_store import TrackingStore
from themis_server.storage import exact_json, values
from themis_server.storage.writes import Write, WriteOp

_OPTIONS: Final = ModifyOptions(keep_null=False)


class ScriptCascades:
    """The cascades of one evaluation of a script."""

    def __init__(self, run: Run) -> None:
        store = run.unrestricted
        assert isinstance(store, TrackingStore)
        assert isinstance(store.writes, AtomicWrites)
        assert run.recorder is not None
        self._run = run
        self._store = store.base
        self._writes = store.writes
        self._reads = run.recorder
        self._steps: list[Write] = []
        """The writes of the statements in their order, without cascades."""
        self._known: list[Write] = []
        """The records of the write set that the steps lead to."""
        self._removed: dict[int, Write] = {}
        """Under custom roles, the removals that only cascades have made, by their numbers in the write set."""

    def after_removals(self, evaluate: Callable[[], Any], collections: Sequence[Collection]) -> Any:
        """Return the value of a statement that removes from some collections, once its cascades are applied."""
        if not any([one.is_parent for one in self._store.inspector.constraints(collections)]):
            return evaluate()
        self._add_steps()
        value = evaluate()
        if not all([step.document for step in self._add_steps()]):
            replayed = self._store.inspector.replay(self._writes.by_number(), self._steps)
            self._record(replayed.cascade_reads)
            executed = self._run.stats.writes_executed
            for pending in replayed.collections:
                self._apply(pending)
            if replayed.has_custom_roles:
                added = enumerate(self._writes.writes[len(self._known) :], len(self._known))
                self._removed |= {number: record for number, record in added if not record.document}
            self._run.stats.writes_cascaded += self._run.stats.writes_executed - executed
            self._run.stats.writes_executed, self._known = executed, list(self._writes.writes)
        return value

    def finish(self) -> None:
        """Prepare the commit, after the last statement."""
        self._check_references()
        if self._removed:
            self._leave_removals_to_commit()

    def _leave_removals_to_commit(self) -> None:
        """Only its cascades need no privileges. It makes the same, unless a removed document was written again."""
        records = self._writes.writes
        removed = {one.entity_key for one in (*self._steps, *self._removed.values()) if not one.document}
        if not any([one.collection > 0 and one.op != WriteOp.DELETE and one.entity_key in removed for one in records]):
            for number, record in self._removed.items():
                records[number] = replace(record, op=WriteOp.CHECK)

    def _check_references(self) -> None:
        """Refuse a child that was written after its parent's removal. The commit would cascade to it instead."""
        records = [one for one in self._writes.writes if one.collection > 0] if self._steps else []
        removed = {one.collection.to_bytes(4) + one.uuid for one in records if not one.document}
        for collection in self._writes.by_number().values() if removed else ():
            puts = [one for one in records if one.collection == collection.id and one.document]
            required = (
                self._store.inspector.requirements(collection, [(None, put.document) for put in puts]) if puts else ()
            )
            for put, needs in zip(puts, required, strict=True):
                for reference in needs.references:
                    if reference.parent in removed:
                        raise _orphan(f"{collection.name}/{put.name or uuid_from_bytes(put.uuid)}", reference.members)

    def _add_steps(self) -> list[Write]:
        """Append the records that are new or changed, and return them. A new collection has no foreign keys."""
        known, self._known = self._known, list(self._writes.writes)
        changed = [new for old, new in zip(known, self._known, strict=False) if new != old]
        added = [one for one in (*changed, *self._known[len(known) :]) if one.collection > 0]
        self._steps += sorted(added, key=lambda one: not one.document)  # a statement may move children, then remove
        return added

    def _collection(self, name: str, number: int) -> Collection:
        if (found := self._store.collection(name)) is None or found.id != number:
            raise Conflict
        return found

    def _record(self, reads: Sequence[CollectionReads]) -> None:
        for one in reads:
            log = self._reads.log_of(self._collection(one.name, one.id))
            log.ranges.update(dict.fromkeys(one.ranges))
            for uuid, version in one.versions.items():
                log.add_version(uuid, version)

    def _apply(self, pending: PendingCollection) -> None:
        collection = self._collection(pending.name, pending.id)
        removals, updates = RowBuffer(self._run), RowBuffer(self._run)
        for key, patch in self._differences(collection, pending):
            if patch is None:
                removals.append((key,))
            else:
                updates.append((key, patch))
        writer = Writer(self._run, collection, _OPTIONS, returns_rows=False)
        writer.remove(removals, are_distinct=True)
        writer.update(updates, are_distinct=True, replaces=False)

    def _differences(self, collection: Collection, pending: PendingCollection) -> Iterator[tuple[str, Any]]:
        """Yield the key of each document that a cascade has yet to reach, with its patch; None removes it."""
        current = self._run.store.fetch(collection, list(pending.images))
        for (uuid, image), stored in zip(pending.images.items(), current, strict=True):
            if stored is None:
                continue
            if image is None:
                yield uuid_from_bytes(uuid), None
            elif patch := _merge_patch(_document(stored), _document(image)):
                yield uuid_from_bytes(uuid), patch


def _merge_patch(old: dict[str, Any], new: dict[str, Any]) -> dict[str, Any]:
    """Return the JSON Merge Patch between two objects."""
    patch: dict[str, Any] = dict.fromkeys(old.keys() - new.keys())
    for name, value in new.items():
        if value != (before := old.get(name)):
            patch[name] = _merge_patch(before, value) if isinstance(before, dict) and isinstance(value, dict) else value
    return patch


def _document(stored: bytes) -> Any:
    return exact_json.decode_object(values.document_of(stored))


def _orphan(child: str, members: dict[str, Any]) -> RefusedWriteError:
    constraint, parent = members.get("constraint", "a foreign key"), members.get("parent", "a document")
    detail = f"{constraint} is violated: {child} refers to {parent}, which the script removes"
    return RefusedWriteError(Refusal("foreign_key_violation", detail, members | {"child": child}))
