"""Admits writes to a disk that is filling up, by what they will store: see "Bounds" in docs/internals/space.md."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.errors import disk_full
from themis_server.shard.consistency.read_guard import View
from themis_server.shard.proposals.disk_reserve import stores_documents
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import (
    Commit,
    Mutate,
    MutateResult,
    Oversized,
    Prepare,
    Resolve,
    Result,
    StepResult,
    StepStatus,
    Write,
    WriteOp,
)
from themis_server.statemachine.history.unrecorded import WriteCommand, without_history
from themis_server.storage.space import TIGHT_BYTES, DiskSpace
from themis_server.storage.writes import REPLACED_BYTES_MAX

_YIELD_EVERY: Final = 200
_MEASURE_EVERY_BYTES: Final = 1 << 20
_SMALL_BYTES: Final = 64 << 10
_IMAGES_FLOOR_BYTES: Final = 32 << 20
"""The change images of deletes leave this much, so that a compaction can still free something."""
_REPORT_AGE_TICKS: Final = 3
"""For so many calls of `update`, the reports of other nodes may not show a write yet."""

Propose = Callable[[WriteCommand], Awaitable[Result | None]]


class Cost(NamedTuple):
    """What a command adds to the disk of each replica, in bytes."""

    sent: int
    """Its documents, which go into the log as well as the state."""
    patched: int
    """The documents that its patches write anew."""
    recorded: int
    """Its before-images in the history."""


class DiskRoom:
    """What this node's leaders may add to its disk, and to those of their followers. Event loop only."""

    def __init__(self, space: DiskSpace) -> None:
        self._space = space
        self._peers: Mapping[int, int] = {}
        self._in_flight_bytes = self._unmeasured_bytes = 0
        self._recent_bytes = [0] * _REPORT_AGE_TICKS
        self._staged: dict[tuple[int, bytes], tuple[View, int]] = {}
        """By group and transaction: the bytes of its intents, which its commit writes a second time."""
        self._settled = asyncio.Event()
        self.is_tight = False
        """Whether writes must go through `propose`. Otherwise all that can be in flight fits."""
        self.update({})

    def update(self, peers: Mapping[int, int]) -> None:
        """Take the bytes that the other live nodes have above their reserves, by Raft id. Call it once a second."""
        self._peers, self._recent_bytes = peers, [0, *self._recent_bytes[:-1]]
        own = self._space.measure() - self._space.reserve_bytes - self._staged_bytes()
        self.is_tight = min([own, *peers.values()]) < TIGHT_BYTES

    def note_staged(self, group: int, view: View, transaction: bytes, size_bytes: int) -> None:
        """Keep room for the commit of writes that have been prepared."""
        _, earlier_bytes = self._staged.get((group, transaction), (view, 0))
        self._staged[group, transaction] = view, earlier_bytes + size_bytes

    def _staged_bytes(self) -> int:
        self._staged = {
            (group, transaction): (view, size)
            for (group, transaction), (view, size) in self._staged.items()
            if view.is_leader and any([intent.transaction == transaction for intent in view.intents])
        }
        return sum([size for _, size in self._staged.values()])

    async def propose(
        self, group: int, view: View, command: WriteCommand, read: Callable[[Write], bytes | None], propose: Propose
    ) -> Result | None:
        """Propose a command if it fits, without its history if it must; `read` returns what a write replaces.

        Raises:
            ThemisServerError: disk_full, or what `propose` raises.
        """
        if isinstance(command, Resolve):
            return await self._resolve(view, command, propose)
        if (cost := await _measure(command, read, view.rules)) is None:
            return Oversized()
        may_give_up = not stores_documents(command)
        needed = 2 * cost.sent + cost.patched
        if isinstance(command, Prepare):
            needed += cost.sent + cost.patched
        while (room := self._room_bytes()) < needed + cost.recorded and self._in_flight_bytes:
            await self._settled.wait()
        is_short = may_give_up and room < needed + cost.recorded
        # One write at a time may take half of the reserve, so that a disk that refuses writes ends up below it.
        reserve = self._space.reserve_bytes
        allowed = room + reserve - (min(reserve // 2, _IMAGES_FLOOR_BYTES) if may_give_up else reserve // 2)
        if needed + (0 if may_give_up else cost.recorded) > max(allowed, _SMALL_BYTES):
            raise disk_full(self._space.free_bytes, reserve, needed + cost.recorded)
        if cost.recorded and (is_short or self._peer_room_bytes(view) < cost.recorded):
            result = _marked(await self._spend(needed, without_history(command), propose))
        else:
            result = await self._spend(needed + cost.recorded, command, propose)
        if isinstance(command, Prepare) and cost.patched:
            self.note_staged(group, view, command.transaction, cost.patched)
        return result

    async def _resolve(self, view: View, command: Resolve, propose: Propose) -> Result | None:
        """The transaction has committed, so only its history can be refused."""
        if not command.committed:
            return await propose(command)
        is_large = any([one.is_large and one.transaction == command.transaction for one in view.intents])
        # An intent does not tell what it replaces.
        size = REPLACED_BYTES_MAX if is_large or len(command.committed) > 1 else 0
        self._unmeasured_bytes += _SMALL_BYTES
        is_short = min(self._room_bytes(), self._peer_room_bytes(view)) < max(size, 1)
        if is_short and view.rules >= rules.BOUNDED_WRITES:
            return _marked(await self._spend(size, without_history(command), propose))
        return await self._spend(size, command, propose)

    async def _spend(self, size_bytes: int, command: WriteCommand, propose: Propose) -> Result | None:
        self._in_flight_bytes += size_bytes
        try:
            result = await propose(command)
        finally:
            self._in_flight_bytes -= size_bytes
            self._unmeasured_bytes += size_bytes
            self._settled.set()
            self._settled.clear()
        if isinstance(result, MutateResult | StepResult):
            self._recent_bytes[0] += size_bytes
        return result

    def _room_bytes(self) -> int:
        """Return what is left above the reserve, which a compaction needs."""
        space = self._space
        if space.is_low() or self._unmeasured_bytes >= _MEASURE_EVERY_BYTES:
            self._unmeasured_bytes = 0
            space.measure()
        return space.free_bytes - space.reserve_bytes - self._in_flight_bytes - self._staged_bytes()

    def _peer_room_bytes(self, view: View) -> int:
        """The other replicas may lead shards too, and spend as much."""
        members = view.members.all
        spent = (sum(self._recent_bytes) + self._in_flight_bytes) * max(len(members) - 1, 1)
        return min([self._peers[one] - spent for one in members if one in self._peers], default=TIGHT_BYTES)


async def _measure(
    command: Mutate | Prepare | Commit, read: Callable[[Write], bytes | None], rules_version: int
) -> Cost | None:
    """Return None as soon as it is clear that the shard would have the command split."""
    source = command if isinstance(command, Mutate) else command.write_set
    is_bounded = rules_version >= rules.BOUNDED_WRITES and source.is_divisible
    recorded = () if source.label is None else source.label.recorded
    sent = sum([len(row.row) for row in command.points]) if isinstance(command, Mutate) else 0
    patched = history = replaced = 0
    for count, write in enumerate(source.writes, 1):
        if write.op == WriteOp.CHECK:
            continue
        size = len(read(write) or b"")
        if (replaced := replaced + size) > REPLACED_BYTES_MAX and is_bounded:
            return None
        sent += len(write.document)
        patched += size if write.op == WriteOp.PATCH else 0
        history += size if write.collection in recorded else 0
        if count % _YIELD_EVERY == 0:
            await asyncio.sleep(0)
    return Cost(sent, patched, history)


def _marked(result: Result | None) -> Result | None:
    if isinstance(result, MutateResult):
        return result._replace(is_unrecorded=not result.replayed)
    if isinstance(result, StepResult) and result.status != StepStatus.REPLAYED:
        return replace(result, is_unrecorded=True)
    return result
