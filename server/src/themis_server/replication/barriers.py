"""A group's pending read barriers. A barrier completes once the replica has applied all earlier acknowledged writes.

ReadIndex (Raft thesis, 6.4): the leader records its commit index and has a quorum confirm its leadership; any replica
that has applied up to that index may then serve the read. A follower asks the leader for the index. `read_index`
obtains the confirmation for all groups of a node at once; this module tracks the waiters:

    add -> waiting -> begin: a batch, whose index is recorded no earlier than this -> confirmed(index) -> applied(index)

All waiting barriers form one batch; those that arrive while it is in flight form the next. Messages can be lost, so a
batch may be requested several times. Any response for it is valid; a response for an earlier batch never is.
"""

from __future__ import annotations

from math import inf
from typing import Final, NamedTuple

import msgspec

from themis_server.replication.outcome import Completion


class RemoteReader(NamedTuple):
    """A follower that requested the read index, and the identity of its request."""

    node: int
    incarnation: int
    token: int


class BarrierBatch:
    """Barriers that are confirmed together."""

    __slots__ = ("began_tick", "handles", "leader", "needs_request", "remote_readers", "requested_tick")

    def __init__(self, handles: list[object], remote_readers: list[RemoteReader], tick: int) -> None:
        self.handles: Final = handles
        self.remote_readers: Final = remote_readers
        self.began_tick: Final = tick
        self.requested_tick = tick
        """When confirmation was last requested."""
        self.needs_request = True
        """Whether a request is due, for the first time or as a retry."""
        self.leader = 0
        """The leader at the time of the last request."""


class _Confirmed(msgspec.Struct, frozen=True):
    index: int
    handles: list[object]
    began_s: float


class ReadBarriers:
    """The pending read barriers of one group."""

    __slots__ = ("_confirmed", "_remote_readers", "_since_tick", "_waiting", "batch", "fresh_at_s")

    def __init__(self) -> None:
        self._waiting: list[object] = []
        self._remote_readers: list[RemoteReader] = []
        self._since_tick = 0
        self._confirmed: list[_Confirmed] = []
        self.batch: BarrierBatch | None = None
        """The batch in flight."""
        self.fresh_at_s = -inf
        """The start time of the latest round whose read index has been applied."""

    def __bool__(self) -> bool:
        return bool(self._waiting or self._remote_readers or self.batch or self._confirmed)

    @property
    def due(self) -> bool:
        """Whether a confirmation request is due."""
        return self.waiting if self.batch is None else self.batch.needs_request

    @property
    def waiting(self) -> bool:
        """Whether any barrier waits for a batch to begin."""
        return bool(self._waiting or self._remote_readers)

    def waited_ticks(self, tick: int) -> int:
        """Return how many ticks the oldest unconfirmed barrier has waited."""
        if self.batch is not None:
            return tick - self.batch.began_tick
        return tick - self._since_tick if self.waiting else 0

    def add(self, handle: object, tick: int) -> None:
        """Add `handle` to the next batch. None triggers a batch without a waiter."""
        if not self.waiting:
            self._since_tick = tick
        self._waiting.append(handle)

    def add_remote_reader(self, reader: RemoteReader, tick: int) -> None:
        """Add a follower's request to the next batch."""
        if not self.waiting:
            self._since_tick = tick
        self._remote_readers.append(reader)

    def begin(self) -> BarrierBatch:
        """Move all waiting barriers into a batch. No batch may be in flight."""
        assert self.batch is None, "an earlier batch is still in flight and cannot confirm newer barriers"
        self.batch = BarrierBatch(self._waiting, self._remote_readers, self._since_tick)
        self._waiting, self._remote_readers = [], []
        return self.batch

    def confirm(self, batch: BarrierBatch, index: int, began_s: float) -> bool:
        """Record the read index of a batch; return False if that batch is no longer in flight.

        Args:
            batch: the confirmed batch.
            index: the read index.
            began_s: a monotonic clock reading from before the index was recorded.
        """
        if batch is not self.batch:
            return False
        self._confirmed.append(_Confirmed(index, batch.handles, began_s))
        self.batch = None
        return True

    def reached(self, applied: int) -> list[Completion]:
        """Complete and return the barriers whose read index is at most `applied`."""
        if not self._confirmed:
            return []
        completions: list[Completion] = []
        later = []
        for confirmed in self._confirmed:
            if confirmed.index > applied:
                later.append(confirmed)
                continue
            completions += [Completion(handle, None) for handle in confirmed.handles if handle is not None]
            self.fresh_at_s = max(self.fresh_at_s, confirmed.began_s)
        self._confirmed = later
        return completions

    def reject(self, error: Exception) -> list[Completion]:
        """Fail all unconfirmed barriers. Confirmed ones keep waiting for their index to be applied.

        Followers get no response: they retry, possibly with a new leader.
        """
        handles = self._waiting if self.batch is None else self.batch.handles + self._waiting
        self._waiting, self._remote_readers, self.batch = [], [], None
        return [Completion(handle, error) for handle in handles if handle is not None]

    def abandon(self, error: Exception) -> list[Completion]:
        """Fail all barriers, including confirmed ones."""
        ended = self.reject(error)
        for confirmed in self._confirmed:
            ended += [Completion(handle, error) for handle in confirmed.handles if handle is not None]
        self._confirmed = []
        return ended
