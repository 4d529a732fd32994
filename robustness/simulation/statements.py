"""Statements that read several accounts of the bank while transactions change them, and validate their reads.

    keys     a few reads by key, one after another, which may repeat an account
    pages    a page of each shard, one after another
    views    views of all replicas of a node, some time after their read barrier, each with its committed intents

Whatever `FractureDetector` accepts must have all or none of each transaction. The ledger knows what those wrote.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Sequence
from random import Random
from typing import TYPE_CHECKING, Final, cast

from robustness.simulation.gateway import SimulatedGateway, running_gateways
from robustness.simulation.invariants import require
from robustness.simulation.ledger import AccountState
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.shard.consistency.barriers import wait_for_barriers
from themis_server.shard.consistency.fractures import FractureDetector
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level, ReadRequirement
from themis_server.shard.node_guard import NodeGuard
from themis_server.shard.replica import Replica
from themis_server.shard.snapshots.intents import intent_floors
from themis_server.statemachine import rules
from themis_server.statemachine.transactions.committed_intents import with_committed
from themis_server.statemachine.transactions.read_stamps import ReadStamp, view_stamps
from themis_server.storage import keys
from themis_server.storage.engine import ReadView
from themis_server.storage.placement import PlacementKey
from themis_server.storage.view_pages import ViewPages

if TYPE_CHECKING:
    from robustness.simulation.bank import Account
    from robustness.simulation.world import World

_STATEMENTS_PER_ROUND: Final = 4
_ROUNDS_MAX: Final = 20
_SESSION_SHARE: Final = 0.7
"""Of the reads by key: like a query's, they pass one barrier first, and then wait for no later intent."""
_VIEWS: Final = 24
"""After one barrier. Replicas disagree only for moments."""
_BARRIER_S: Final = 0.25
_US_PER_S: Final = 1e6

_Reads = tuple[list[tuple[int, bytes | None]], list[ReadStamp]]
"""Accounts by number with their stored forms, and the stamps of those reads."""


class Statements:
    """Starts some statements with each round of the bank's clients."""

    def __init__(self, world: World, accounts: Sequence[Account], random: Random, round_us: int) -> None:
        self._world = world
        self._accounts = accounts
        self._collections = sorted({account.collection for account in accounts})
        self._random = random
        self._round_us = round_us
        self.accepted = 0
        self.rejected = 0

    def begin(self) -> None:
        """Schedule all statements."""
        world, random = self._world, self._random
        for number in range(1, _ROUNDS_MAX + 1):
            for _ in range(_STATEMENTS_PER_ROUND):
                late_us = random.randrange(24) * world.network.latency_us()
                world.after(number * self._round_us - world.now_us % self._round_us + late_us, self._start)

    def _start(self) -> None:
        world, gateways = self._world, running_gateways(self._world)
        models = [one.model for one in world.checks.chronicles.values() if one.model is not None]
        if gateways and not world.faults.over and all(model.rules >= rules.COMMIT_VECTORS for model in models):
            self._random.choice(gateways).serve(self._run, lambda _: None)

    async def _run(self, gateway: SimulatedGateway) -> None:
        kind = self._random.choice((self._by_keys, self._by_keys, self._by_pages, self._in_views))
        ranges_since = gateway.shards.routing.topology.shard_map.ranges_since
        async for found, stamps in kind(gateway):
            if FractureDetector(ranges_since, rereads=True).accepts(stamps):
                self._world.after(0, self._judge, found)
            else:
                self.rejected += 1

    def _judge(self, found: list[tuple[int, bytes | None]]) -> None:
        self.accepted += 1
        ledger, states = self._world.bank.ledger, [(number, AccountState.of(stored)) for number, stored in found]
        seen = {writer for _, state in states for writer in state.writers}
        for operation in [one for one in ledger.operations if one.id in seen]:
            lacking = [at for at, state in states if at in operation.amounts and operation.id not in state.writers]
            require(not lacking, "a statement sees whole transactions", f"{operation.id} is not in {lacking}: {states}")

    async def _pause(self) -> None:
        await asyncio.sleep(self._random.randrange(8) * self._world.network.latency_us() / _US_PER_S)

    async def _by_keys(self, gateway: SimulatedGateway) -> AsyncIterator[_Reads]:
        found, stamps = list[tuple[int, bytes | None]](), list[ReadStamp]()
        shards, consistency = gateway.shards, STRONG
        if self._random.random() < _SESSION_SHARE:
            counted = shards.responses(await shards.count(self._collections, STRONG))
            consistency = Consistency(Level.EVENTUAL, session={job.place.shard_id: one.version for job, one in counted})
        for number in self._random.choices(range(len(self._accounts)), k=4):
            account = self._accounts[number]
            owner = gateway.shards.routing.topology.shard_map.owner(PlacementKey(account.key))
            entity = await gateway.shards.read_one(
                owner, account.collection.to_bytes(4) + account.uuid, consistency, True
            )
            found.append((number, entity.stored))
            stamps += entity.served.stamps
            await self._pause()
        yield found, stamps

    async def _by_pages(self, gateway: SimulatedGateway) -> AsyncIterator[_Reads]:
        wanted = [
            PageRequest(place, number, None, 100, 1 << 20)
            for number in self._collections
            for place in gateway.shards.routing.placements(collections=[number])
        ]
        stored, stamps = dict[bytes, bytes](), list[ReadStamp]()
        for request in self._random.sample(wanted, len(wanted)):
            ((page, served),) = await gateway.shards.pages([request], STRONG)
            stored.update(page.pairs)
            stamps += [stamp for one in (served, *served.others) for stamp in one.stamps]
            await self._pause()
        yield [(number, stored.get(account.uuid)) for number, account in enumerate(self._accounts)], stamps

    async def _in_views(self, gateway: SimulatedGateway) -> AsyncIterator[_Reads]:
        routing = gateway.shards.routing
        shard_map, hosted = routing.topology.shard_map, routing.replicas.by_group
        replicas = [hosted[group] for group in shard_map.ranges_since if group in hosted]
        need = ReadRequirement(collections=self._collections)
        barriers = [one.begin_barrier(need, must_lead=False) for one in replicas]
        await wait_for_barriers(barriers, _BARRIER_S)
        replicas = [
            one for one, done in zip(replicas, barriers, strict=True) if not (done.cancelled() or done.exception())
        ]
        for _ in range(_VIEWS):
            await asyncio.sleep(self._world.network.latency_us() / _US_PER_S)
            if readable := [one for one in replicas if _is_readable(one, shard_map)]:
                yield self._in_view(readable, shard_map)

    def _in_view(self, replicas: Sequence[Replica], shard_map: ShardMap) -> _Reads:
        epochs = {one.group: one.view.ownership.epoch for one in replicas}
        # Nothing runs meanwhile, so the state itself is a view.
        floors, stored = intent_floors(replicas), ViewPages(cast("ReadView", replicas[0].storage))
        rows = {
            number: keys.entity_prefix(group, account.collection) + account.uuid
            for number, account in enumerate(self._accounts)
            if (group := shard_map.groups[shard_map.owner(PlacementKey(account.key))]) in epochs
        }
        values = with_committed(stored, floors).multi_get(list(rows.values()))
        return list(zip(rows, values, strict=True)), view_stamps(stored, epochs, floors, self._collections)


def _is_readable(replica: Replica, shard_map: ShardMap) -> bool:
    return NodeGuard([replica], shard_map.ranges_since).is_readable
