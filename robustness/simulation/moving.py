"""Migrates a key to another shard and back while some gateways still use an old token table.

The steps are those by which ranges of keys are handed over:

    1  seal     the old owner takes no more writes to the key
    2  adopt    the new owner takes them
    3  flip     the token table says so, and gateways learn of it, each in its own time
    4  settle   both shards trust whoever has placed keys by the new table

Documents are not taken along: what a shard has of a key is checked against its own log, and who may write to it is what
is tried here. Each step is repeated until the leader's state, or the table, shows that it is done.
"""

from __future__ import annotations

import asyncio
from random import Random
from typing import TYPE_CHECKING, Final, NamedTuple

import msgspec
from msgspec import structs

from themis_server._generated.placement import TokenTable, key_hash
from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ThemisServerError
from themis_server.metadata.topology import Topology, shard_id
from themis_server.statemachine.command import SetOwnership, encode_command
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage import keys
from themis_server.storage.ownership import Ownership

if TYPE_CHECKING:
    from robustness.simulation.process import Process
    from robustness.simulation.world import World

_LOOK_US = 50_000
_PAUSE_US = 400_000
_PATIENCE_S = 1.0
_UNSETTLED: Final = VERSION_MAX
"""An epoch that no table has: the shard looks at the hash of every key."""
_decode = msgspec.msgpack.Decoder(Ownership).decode


def hash_of(key: bytes) -> int:
    """Return where a key is on the circle of hashes."""
    return key_hash(uuid_from_bytes(key))


def keys_of_shards(table: TokenTable, shards: int, count: int) -> dict[int, list[bytes]]:
    """Return the first `count` keys of each shard."""
    groups = {shard_id(group): group for group in range(1, shards + 1)}
    found: dict[int, list[bytes]] = {group: [] for group in groups.values()}
    number = 0
    while any(len(some) < count for some in found.values()):
        key = number.to_bytes(16)
        found[groups[table.shard_for_hash(hash_of(key))]].append(key)
        number += 1
    return {group: some[:count] for group, some in found.items()}


class Step(NamedTuple):
    """A change of what a shard has; group 0: of the token table."""

    group: int
    revision: int = 0
    has_key: bool = False
    is_settled: bool = False


class KeyMigration:
    """Moves one key at a time. `owners` is what the newest token table says of keys that are not at home."""

    def __init__(self, world: World, random: Random, table: TokenTable) -> None:
        self._world = world
        self._random = random
        self._table = table
        self._revisions = dict.fromkeys(range(1, world.plan.shards + 1), 1)
        self._steps: list[Step] = []
        self._key = b""
        self._home = self._heir = 0
        self.owners: dict[bytes, int] = {}
        self.epoch = 1
        """Since when that table is in force."""
        self.moves = self.refused = 0
        """How often a key arrived, and how many writes had gone to the shard that it had left."""

    @property
    def is_under_way(self) -> bool:
        """Whether a key is on its way."""
        return bool(self._steps)

    def begin(self) -> None:
        """Move a key away, or back home."""
        if self._world.operator.resting or self._world.faults.over:
            return
        groups = list(self._revisions)
        if self.owners:
            ((self._key, source),) = self.owners.items()
            self._heir = self._home
        else:
            source = self._home = self._random.choice(groups)
            self._key = self._random.choice(self._world.keys[source])
            self._heir = self._random.choice([group for group in groups if group != source])
        old, new = self._revisions[source], self._revisions[self._heir]
        self._steps = [
            Step(source, old + 1),
            Step(self._heir, new + 1, has_key=True),
            Step(0),
            Step(source, old + 2, is_settled=True),
            Step(self._heir, new + 2, has_key=True, is_settled=True),
        ]
        self._revisions[source], self._revisions[self._heir] = old + 2, new + 2
        self._go_on()

    def _go_on(self) -> None:
        while self._steps and self._is_done(self._steps[0]):
            self._world.note(0, "moved", f"k{self._key[-1]} to g{self._heir}", self._steps.pop(0))
        if self._steps:
            self._world.after(_LOOK_US, self._go_on)
            return
        self.moves += 1
        self._world.after(_PAUSE_US, self.begin)

    def _is_done(self, step: Step) -> bool:
        """Whether a step is done; if not, it is tried once more."""
        running = [node.process for node in self._world.nodes.values() if node.process is not None and not node.paused]
        if not running:
            return False
        if not step.group:
            self._flip(self._random.choice(running))
            return self.owners.get(self._key, self._home) == self._heir
        for process in running:
            view = process.driver.views.get(step.group)
            if view is not None and view.is_leader and not view.installs & 1:
                stored = process.node.state.get(keys.ownership(step.group))
                revision = 0 if stored is None else _decode(stored).revision
                if revision >= step.revision:
                    return True
                if revision == step.revision - 1:
                    self._own(process, step)
        return False

    def _own(self, process: Process, step: Step) -> None:
        epoch = self.epoch if step.is_settled else _UNSETTLED
        ownership = Ownership(step.revision, epoch, self._ranges(step.group, has_key=step.has_key))

        async def own() -> None:
            try:
                await process.replicas[step.group].propose(encode_command(SetOwnership(ownership)))
            except (ThemisServerError, LookupError) as error:
                self._world.note(process.id, "not moved", step, error)

        process.loop.inside(lambda: process.loop.create_task(own()))

    def _ranges(self, group: int, *, has_key: bool) -> tuple[tuple[int, int], ...]:
        ranges = self._table.ranges(shard_id(group))
        at = hash_of(self._key)
        if has_key == (group == self._home):
            return tuple(ranges)
        if has_key:
            return tuple(sorted([*ranges, (at, at)]))
        cut = [(start, at - 1) if start <= at <= end else (start, end) for start, end in ranges]
        rest = [(at + 1, end) for start, end in ranges if start <= at <= end]
        return tuple(sorted(part for part in [*cut, *rest] if part[0] <= part[1]))

    def _flip(self, process: Process) -> None:
        move, key, heir, at = self.moves, self._key, self._heir, hash_of(self._key)
        tokens = self._table.items()
        if heir != self._home:
            tokens = sorted([*tokens, (at - 1, self._table.shard_for_hash(at)), (at, shard_id(heir))])
        wanted = tuple((f"{token:016x}", owner) for token, owner in tokens)

        def flipped(topology: Topology) -> Topology:
            if topology.tokens == wanted:
                return topology
            epoch = topology.epoch + 1
            return structs.replace(topology, epoch=epoch, tokens=wanted, tokens_since=epoch)

        async def flip() -> None:
            try:
                async with asyncio.timeout(_PATIENCE_S):
                    topology = await process.agent.keeper.change(flipped)
            except (ThemisServerError, TimeoutError) as error:
                self._world.note(process.id, "not flipped", error)
                return
            if move == self.moves:
                self.epoch = topology.tokens_since
                self.owners = {key: heir} if heir != self._home else {}

        process.loop.inside(lambda: process.loop.create_task(flip()))
