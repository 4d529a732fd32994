"""Moves hash ranges between shards, one move after another, and cancels or pauses some of them.

This is only the operator, and the checks of a move's end. The server's movers do the work (`movers.py`).
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from random import Random
from typing import TYPE_CHECKING, Final, NamedTuple

from robustness.simulation.invariants import require
from robustness.simulation.model import hash_of
from robustness.simulation.serving import COLLECTION
from themis_server._generated.placement import HASH_MAX, TokenTable
from themis_server.errors import ThemisServerError
from themis_server.metadata.topology import moves
from themis_server.metadata.topology.model import Move, Pace, Topology, shard_id
from themis_server.statemachine.commands.command import SetOwnership, encode_command
from themis_server.statemachine.commands.moves import MoveCommand, Phase
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.moves import move_manifest, move_rows
from themis_server.storage import keys, ownership
from themis_server.storage.engine import Reader
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import PlacementKey

if TYPE_CHECKING:
    from robustness.simulation.bank import Bank
    from robustness.simulation.process import Process
    from robustness.simulation.world import World

_LOOK_US: Final = 60_000
_PATIENCE_S: Final = 1.0
_CANCELS: Final = 0.04
_PAUSES: Final = 0.03
_RESUMES: Final = 0.4
_LATE_ASSIGNMENTS: Final = 0.05
_WHOLE_SHARDS: Final = 0.1
_KEYS_TAKEN: Final = 0.6
_RANGE_RADIUS: Final = 1 << 56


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


class Routes(NamedTuple):
    """What a client's gateway knows of a topology."""

    table_epoch: int
    owners: dict[bytes, int]
    ranges_since: dict[int, int]


class MoveWorkload:
    """Asks for moves while faults happen."""

    def __init__(self, world: World, random: Random) -> None:
        self._world = world
        self._random = random
        self._topology = world.genesis
        """The newest one that a node has known."""
        self._keys = [key for some in world.keys.values() for key in some]
        self.routes = self.first_routes = self._routes()
        self.sent: list[tuple[int, MoveCommand]] = []
        """Every command that a mover has sent, with its shard."""
        self.refused = 0
        """How many writes went to a shard that their key had left."""

    def count(self, state: str) -> int:
        """Return how many moves are in a state."""
        return sum(move.state == state for move in self._topology.moves)

    def learn(self, topology: Topology) -> None:
        """Take note of a topology that a node knows."""
        if topology.epoch > self._topology.epoch:
            before, self._topology = self._topology, topology
            if topology.tokens_since != before.tokens_since:
                self.routes = self._routes()

    def _routes(self) -> Routes:
        topology, table = self._topology, TokenTable.from_wire(self._topology.tokens)
        groups = {shard.shard_id: shard.group for shard in topology.shards}
        owners = {key: groups[table.shard_for_hash(hash_of(key))] for key in self._keys}
        return Routes(topology.tokens_since, owners, {shard.group: shard.ranges_since for shard in topology.shards})

    # -- the operator -------------------------------------------------------------------------------------------
    def look(self) -> None:
        """Begin a move if there is none; else maybe cancel, pause or resume it."""
        world, random, move = self._world, self._random, self.active
        for process in self._running():
            self.learn(process.agent.view.current)
        if move is None:
            if world.upgraded and not world.faults.over:
                self._begin()
        elif move.pace.paused:
            if world.faults.over or random.random() < _RESUMES:
                self._change("resume", partial(moves.set_pace, pace=Pace()))
        elif not world.faults.over and "cancels" in world.plan.move_faults:
            if random.random() < _CANCELS:
                self._change("cancel", partial(moves.cancel, move_id=move.id))
            elif random.random() < _PAUSES:
                self._change("pause", partial(moves.set_pace, pace=Pace(paused=True)))
        if "late_steps" in world.plan.move_faults and not world.faults.over and self.count("done"):
            self._assign_again()
        world.after(_LOOK_US, self.look)

    def _assign_again(self) -> None:
        """Maybe repeat the assignment of a shard's first ranges, as a leader with an old topology does."""
        group = self._random.choice(list(self._world.keys))
        leaders = [one for one in self._running() if group in one.replicas and one.replicas[group].view.is_leader]
        if leaders and self._random.random() < _LATE_ASSIGNMENTS:
            ranges = tuple(TokenTable.from_wire(self._world.genesis.tokens).ranges(shard_id(group)))
            command = SetOwnership(ownership.Ownership(1, ownership.FIRST_EPOCH, ranges))
            replica = leaders[0].replicas[group]
            self._attempt(leaders[0], f"assign g{group} again", lambda: replica.propose(encode_command(command)))

    def _running(self) -> list[Process]:
        return [node.process for node in self._world.nodes.values() if node.process is not None and not node.paused]

    def _begin(self) -> None:
        random, table = self._random, TokenTable.from_wire(self._topology.tokens)
        hashes = [hash_of(key) for key in (*self._keys, *[account.key for account in self._world.bank.accounts])]
        chosen = random.choice(hashes)
        owner = table.shard_for_hash(chosen)
        (source,) = [shard.group for shard in self._topology.shards if shard.shard_id == owner]
        target = random.choice([group for group in self._world.keys if group != source])
        ranges = HashRanges(table.ranges(owner))
        if random.random() >= _WHOLE_SHARDS:
            taken = [at for at in hashes if at == chosen or random.random() < _KEYS_TAKEN]
            ranges &= HashRanges([(max(at - _RANGE_RADIUS, 0), min(at + _RANGE_RADIUS, HASH_MAX)) for at in taken])

        def begin(topology: Topology) -> Topology:
            return topology if self._world.faults.over else moves.begin(topology, source, target, ranges, Pace())

        self._change(f"move from g{source} to g{target}", begin)

    def _change(self, what: str, transition: Callable[[Topology], Topology]) -> None:
        if not (running := self._running()):
            return
        process = self._random.choice(running)

        async def change() -> None:
            self.learn(await process.agent.keeper.change(transition))

        self._attempt(process, what, change)

    def _attempt(self, process: Process, what: str, work: Callable[[], Awaitable[object]]) -> None:
        async def attempt() -> None:
            try:
                async with asyncio.timeout(_PATIENCE_S):
                    await work()
            except (ThemisServerError, TimeoutError) as error:
                self._world.note(process.id, "not changed", what, error)

        self._world.note(process.id, "operator", what)
        process.loop.inside(lambda: process.loop.create_task(attempt()))

    # -- the end ------------------------------------------------------------------------------------------------
    @property
    def active(self) -> Move | None:
        """A move that has not ended."""
        return next((move for move in self._topology.moves if move.is_active), None)

    def check_ended(self) -> None:
        """Check that every move has ended, and that none has failed: here nothing damages a copy."""
        for move in self._topology.moves:
            require(not move.error, "a copy equals its source", f"move {move.id}: {move.error}")
            require(not move.is_active, "every move ends", f"move {move.id} is {move.state}")

    def check_replicas(self) -> None:
        """Check what the moves have left in the replicas, once all are current."""
        table = TokenTable.from_wire(self._topology.tokens)
        for process in self._running():
            for group in process.driver.groups.keys() & self._world.keys.keys():
                state, where = process.node.state, f"n{process.id} g{group}"
                left = list(_leftovers(state, group, HashRanges(table.ranges(shard_id(group))), self._world.bank))
                require(not left, "a move leaves nothing behind", f"{where}: {left}")
                for collection in self._world.bank.collections:
                    sizes = [len(stored) for _, stored in state.scan(*keys.entity_range(group, collection))]
                    stats = collection_stats.decode(state.get(keys.count(group, collection)))
                    is_counted = stats.entities == len(sizes) and (
                        stats.size_bytes == sum(sizes) or not stats.is_complete
                    )
                    require(is_counted, "counts match the data", f"{where}: {stats}, and the accounts have {sizes}")


def _leftovers(state: Reader, group: int, ranges: HashRanges, bank: Bank) -> Iterator[str]:
    owned = ownership.load(state, group)
    if (phase := move_rows.load_record(state, group).phase) != Phase.IDLE:
        yield f"the phase {phase.name}"
    if owned.is_assigned and owned.ranges.pairs != ranges.pairs:
        yield "other ranges than the token table says"
    if owned.has_foreign_rows:
        yield "the filter of foreign rows"
    if any(state.scan(*keys.move_log_range(group))) or move_rows.load_tallies(state, group):
        yield "a move log or tallies"
    if move_manifest.exists(state, group) or move_manifest.next_keys(state, group, b"", 1):
        yield "a manifest"
    placed = {account.uuid: account.key for account in bank.accounts}
    for collection in (COLLECTION, *bank.collections):
        for key, _ in state.scan(*keys.entity_range(group, collection)):
            if PlacementKey(placed.get(key[-16:], key[-16:])) not in ranges:
                yield f"the foreign row k{key[-1]}"
