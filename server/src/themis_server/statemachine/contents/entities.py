"""Evaluates and stores entity writes. Plain writes do both at once; a transaction evaluates when it prepares."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Sequence
from functools import cache, partial
from itertools import accumulate, tee

from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    APPEND,
    SUCCEEDED,
    Mutate,
    Outcome,
    Status,
    Write,
    WriteOp,
    to_outcome,
)
from themis_server.statemachine.contents import patch
from themis_server.statemachine.contents.changes import ChangeListener, EntityChange
from themis_server.statemachine.state.machine import MachineState
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.storage.values import unpack_version
from themis_server.storage.writes import REPLACED_BYTES_MAX

_PUT, _PATCH, _DELETE, _CHECK = map(int, WriteOp)


Evaluation = tuple[Outcome, EntityChange | None]
"""The outcome of a write, and the change that it makes: None for a check or a failure."""


class OversizedError(Exception):
    """The writes of a command replace more than `REPLACED_BYTES_MAX`. None has been evaluated."""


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
        self.replaced_bytes = 0
        """Of the documents that the current entry has read in order to replace them."""

    def next_version(self, proposed: int) -> int:
        """Take the next version: the leader's clock reading, unless that is not above the last one."""
        state = self._state
        state.last_version = proposed if proposed > state.last_version else state.last_version + 1
        return state.last_version

    def write(self, command: Mutate, proposed: int, overlay: Overlay) -> list[Outcome]:
        """Evaluate and store a command's writes in order; `flush` or `discard` must follow.

        The outcomes of an atomic command end with its first failure. Raises `OversizedError`.
        """
        rows = [self._prefix_of(write.collection) + write.uuid for write in command.writes]
        outcomes = []
        found = overlay.get_each(rows)
        if len(rows) > 1 and command.is_divisible:
            found = map(overlay.pending.get, rows, self.read_within_bound(found))
        for write, key, stored in zip(command.writes, rows, found, strict=True):
            outcome, change = self.evaluate(write, key, stored, proposed, command.document_bytes_max)
            outcomes.append(outcome)
            if change is not None:
                overlay.pending[key] = change.after
                self._unflushed.append(change)
            elif command.atomic and outcome.status not in SUCCEEDED:
                break
        return outcomes

    def read_within_bound(self, found: Iterable[bytes | None]) -> Iterator[bytes | None]:
        """Read the rows of a command that its sender can split, up to the bound; raises `OversizedError` there."""
        rows, measured = tee(found)
        for size in accumulate(map(len, filter(None, measured))) if self._state.rules >= rules.BOUNDED_WRITES else ():
            if size > REPLACED_BYTES_MAX:
                self.replaced_bytes += size
                raise OversizedError
        return rows

    def patches_exceed(self, writes: Sequence[Write], bytes_max: int, overlay: Overlay) -> bool:
        """Whether the first results of some patches have more than so many bytes. It reads about twice as many."""
        patches, read_bytes, patched_bytes = [write for write in writes if write.op == _PATCH], 0, 0
        for write, stored in zip(patches, overlay.get_each(self.rows_of(patches)), strict=True):
            if stored is not None:
                read_bytes += len(stored)
                patched_bytes += len(patch.merge(values.document_of(stored), write.document))
            if patched_bytes > bytes_max or read_bytes > 2 * bytes_max:
                break
        self.replaced_bytes += read_bytes
        return patched_bytes > bytes_max

    def rows_of(self, writes: Iterable[Write]) -> list[bytes]:
        """Return the storage key of each write."""
        return [self._prefix_of(write.collection) + write.uuid for write in writes]

    def evaluate(self, write: Write, key: bytes, stored: bytes | None, proposed: int, bytes_max: int) -> Evaluation:
        """Check a write's precondition against its row, and compute its result. A successful write takes a version."""
        if write.collection in self._dropped:
            return to_outcome((Status.COLLECTION_DROPPED, 0)), None
        op, current = write.op, 0
        if stored is not None:
            (current,) = unpack_version(stored)
            self.replaced_bytes += len(stored)
        if write.expect is not None and current not in write.expect and not write.accepts(current):
            return to_outcome((Status.PRECONDITION_FAILED, current)), None
        if op == _CHECK:
            return to_outcome((Status.CHECKED, current)), None
        if stored is None and op not in (_PUT, APPEND):
            return to_outcome((Status.NOT_FOUND, 0)), None

        document, state = write.document, self._state
        if op == _PATCH:
            assert stored is not None
            merge = patch.merge if state.rules else patch.merge_reencoding
            document = merge(values.document_of(stored), document)
            if len(document) > bytes_max:
                return to_outcome((Status.DOCUMENT_TOO_LARGE, current)), None

        # This is `next_version`, without a call for each write of a batch.
        new = state.last_version = proposed if proposed > state.last_version else state.last_version + 1
        if op == _DELETE:
            return to_outcome((Status.DELETED, new)), EntityChange(write, key, stored, None, new)
        after = values.pack(new, document, write.name, stored)
        status = Status.CREATED if stored is None else Status.REPLACED
        return to_outcome((status, new)), EntityChange(write, key, stored, after, new)

    def store(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Store changes; `flush` or `discard` must follow."""
        for change in changes:
            overlay.pending[change.key] = change.after
        self._unflushed += changes

    def store_prepared(
        self, changes: Iterable[tuple[Write, bytes | None]], proposed: int, overlay: Overlay
    ) -> list[EntityChange]:
        """Store writes that were evaluated earlier and have been locked since, unless their collection was dropped."""
        start = len(self._unflushed)
        for write, after in changes:
            if write.collection not in self._dropped:
                key = self._prefix_of(write.collection) + write.uuid
                before = overlay.get(key)
                self.replaced_bytes += len(before or b"") + len(after or b"")  # the entry carries neither
                self._unflushed.append(EntityChange(write, key, before, after, self.next_version(proposed)))
                overlay.pending[key] = after
        return self._unflushed[start:]

    @property
    def is_entry_full(self) -> bool:
        """Whether the current entry must replace nothing more."""
        return self.replaced_bytes >= REPLACED_BYTES_MAX and self._state.rules >= rules.BOUNDED_WRITES

    def flush(self, overlay: Overlay) -> list[EntityChange]:
        """Store the data that is derived from the changes of a command, and return them."""
        changes, self._unflushed = self._unflushed, []
        for listener in self.listeners if changes else ():
            listener.on_changes(changes, overlay)
        return changes

    def discard(self) -> None:
        """Forget the changes of a command whose overlay is discarded."""
        self._unflushed = []
