"""The hash ranges that a shard owns, as part of its replicated state, and which writes it therefore accepts.

Writes are routed by a token table that may be stale. Each write therefore carries the epoch of its table, and a shard
whose ranges have changed since then checks the key hashes. A shard never accepts a write for a key that it does not
own, nor for one in a range that is being handed over. Writes that are not placed by uuid are always checked: a sender
that ignored their rule would otherwise misplace them silently.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence

from themis_server.statemachine.commands.command import PointRow, Write, WrongShard
from themis_server.statemachine.commands.moves import Fenced, Phase
from themis_server.storage import keys, ownership
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.ownership import Ownership, ShardOwnership
from themis_server.storage.placement import HASHED_IDS, PlacementKey, placement_hashes


def has_placement_rule(rows: Iterable[Write | PointRow]) -> bool:
    """Whether some of these are placed by prefix or by slot."""
    for row in rows:  # noqa: SIM110 - every write asks, and any() needs another frame
        if row.collection >= HASHED_IDS:
            return True
    return False


class OwnedRanges:
    """The hash ranges of a shard."""

    def __init__(self, reader: Reader, shard: int) -> None:
        self._key = keys.ownership(shard)
        self.current = ownership.load(reader, shard)
        """Replaced on every change, so that it can be published as it is."""
        self.trusted_from: float = self.current.record.epoch
        """Writes routed by a table of this epoch or later need no call of `rejection`."""
        self._move, self._phase, self._moving = 0, Phase.IDLE, HashRanges()

    def set_move(self, move: int, phase: Phase, ranges: HashRanges) -> None:
        """Follow the shard's latest move."""
        self._move, self._phase, self._moving = move, phase, ranges
        self.trusted_from = math.inf if phase in (Phase.FROZEN, Phase.IMPORTING) else self.current.record.epoch

    def change(self, record: Ownership, overlay: Overlay, moved: Iterable[int] | None = None) -> bool:
        """Replace the ranges. Return False unless the revision is the next one (a late or duplicate command)."""
        if record.revision != self.current.record.revision + 1:
            return False
        self.current = ShardOwnership(record) if moved is None else ShardOwnership(record, self.current, moved)
        self.set_move(self._move, self._phase, self._moving)
        overlay.put(self._key, ownership.encode(record))
        return True

    def update(
        self,
        overlay: Overlay,
        epoch: int = 0,
        ranges: HashRanges | None = None,
        moved: Iterable[int] = (),
        *,
        has_foreign_rows: bool,
    ) -> None:
        """Record whether there are foreign rows; at a cutover also its epoch, ranges and `moved` collections."""
        old = self.current.record
        pairs = old.ranges if ranges is None else ranges.pairs
        self.change(Ownership(old.revision + 1, epoch or old.epoch, pairs, has_foreign_rows), overlay, moved)

    def rejection(
        self, table_epoch: int, placed: Sequence[PlacementKey], *, always: bool = False
    ) -> WrongShard | Fenced | None:
        """Return why the shard does not accept writes to some keys now; None if it does. `always`: trust no epoch."""
        phase, current = self._phase, self.current
        if phase == Phase.FROZEN and self._is_moving(placed):
            return Fenced(phase)
        if phase == Phase.IMPORTING and self._is_moving(placed):
            # A table from after the move began routes them here only if the move is committed.
            return Fenced(phase) if table_epoch > self._move else WrongShard(current.record.epoch)
        if (always or table_epoch < current.record.epoch) and not all([key in current.ranges for key in set(placed)]):
            return WrongShard(current.record.epoch)
        return None

    def scan_rejection(self, ranges_since: int) -> WrongShard | Fenced | None:
        """Like `rejection`, for all the keys that the shard has had since an epoch."""
        if ranges_since < self.current.epoch:
            return WrongShard(self.current.epoch)
        return Fenced(self._phase) if ranges_since > self.current.epoch or self._phase == Phase.FROZEN else None

    def join_rejection(self, table_epoch: int) -> WrongShard | Fenced | None:
        """Like `rejection`, for a large transaction, which may lock all the keys that its table gives the shard."""
        if table_epoch < self.current.record.epoch:
            return WrongShard(self.current.record.epoch)
        return Fenced(self._phase) if self._phase == Phase.FROZEN else None

    def is_draining(self, placed: Sequence[PlacementKey] | None) -> bool:
        """Whether no new lock may be granted on some keys; None stands for all."""
        return self._phase == Phase.DRAINING and (placed is None or self._is_moving(placed))

    def _is_moving(self, placed: Sequence[PlacementKey]) -> bool:
        return any(self._moving.contains_each(placement_hashes(b"".join(placed))))
