"""Evaluates and stores entity writes. Plain writes do both at once; a transaction evaluates when it prepares."""

from __future__ import annotations

from collections.abc import Container, Sequence
from functools import cache, partial

from themis_server.statemachine import patch
from themis_server.statemachine.changes import ChangeListener, EntityChange
from themis_server.statemachine.command import APPEND, Outcome, Status, Write, WriteOp
from themis_server.statemachine.machine import MachineState
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay

_PUT, _PATCH, _DELETE, _CHECK = map(int, WriteOp)


Evaluation = tuple[Outcome, EntityChange | None]
"""The outcome of a write, and the change that it makes: None for a check or a failure."""


class EntityWriter:
    """The entities of one shard, and the versions that their writes take."""

    def __init__(self, shard: int, state: MachineState, dropped: Container[int]) -> None:
        self._shard = shard
        self._state = state
        self._dropped = dropped
        self._prefix_of = cache(partial(keys.entity_prefix, shard))
        self._unflushed: list[EntityChange] = []
        self.listeners: tuple[ChangeListener, ...] = ()
        """In call order."""

    def next_version(self, proposed: int) -> int:
        """Take the next version: the leader's clock reading, unless that is not above the last one."""
        state = self._state
        state.last_version = proposed if proposed > state.last_version else state.last_version + 1
        return state.last_version

    def write(self, write: Write, proposed: int, document_bytes_max: int, overlay: Overlay) -> Outcome:
        """Evaluate a write and store its change."""
        outcome, change = self.evaluate(write, proposed, document_bytes_max, overlay)
        if change is not None:
            self.store((change,), overlay)
        return outcome

    def evaluate(self, write: Write, proposed: int, document_bytes_max: int, overlay: Overlay) -> Evaluation:
        """Check a write's precondition and compute its result. A successful write takes a version."""
        if write.collection in self._dropped:
            return Outcome(Status.COLLECTION_DROPPED, 0), None
        key = self._prefix_of(write.collection) + write.uuid
        op, stored = write.op, overlay.get(key)
        current = 0 if stored is None else values.version_of(stored)
        if write.expect is not None and not write.accepts(current):
            return Outcome(Status.PRECONDITION_FAILED, current), None
        if op == _CHECK:
            return Outcome(Status.CHECKED, current), None
        if stored is None and op not in (_PUT, APPEND):
            return Outcome(Status.NOT_FOUND, 0), None

        document = write.document
        if op == _PATCH:
            assert stored is not None
            merge = patch.merge if self._state.rules else patch.merge_reencoding
            document = merge(values.document_of(stored), document)
            if len(document) > document_bytes_max:
                return Outcome(Status.DOCUMENT_TOO_LARGE, current), None

        new = self.next_version(proposed)
        if op == _DELETE:
            return Outcome(Status.DELETED, new), EntityChange(write, key, stored, None, new)
        after = values.pack(new, document, write.name or ("" if stored is None else values.name_of(stored)))
        status = Status.CREATED if stored is None else Status.REPLACED
        return Outcome(status, new), EntityChange(write, key, stored, after, new)

    def store(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Store changes; `flush` or `discard` must follow."""
        for change in changes:
            overlay.pending[change.key] = change.after
        self._unflushed += changes

    def store_prepared(self, write: Write, after: bytes | None, proposed: int, overlay: Overlay) -> None:
        """Store a write that was evaluated earlier and has been locked since, unless its collection was dropped."""
        if write.collection not in self._dropped:
            key = self._prefix_of(write.collection) + write.uuid
            self.store((EntityChange(write, key, overlay.get(key), after, self.next_version(proposed)),), overlay)

    def flush(self, overlay: Overlay) -> None:
        """Store the data that is derived from the changes of a command."""
        changes, self._unflushed = self._unflushed, []
        for listener in self.listeners:
            listener.on_changes(changes, overlay)

    def discard(self) -> None:
        """Forget the changes of a command whose overlay is discarded."""
        self._unflushed = []
