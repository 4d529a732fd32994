"""The server's gateway in a simulated process, with faults between it and the shards.

dying            a coordinator stops before or after any step, and sends nothing more
stalling         a coordinator or a recovery job pauses before or after any step, for up to several leases
lost_answers     a command is executed, and its sender is told that the outcome is unknown
late_commands    a command arrives long after its sender gave up on it, or arrives again
early_expiry     transaction records expire after milliseconds instead of minutes, even before a coordinator asks
skew             the wall clocks of the nodes are up to two hours apart from the start
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass
from random import Random
from typing import TYPE_CHECKING, Final, TypeVar

from robustness.simulation.movers import FaultyMovers
from robustness.simulation.serving import ACCOUNTS
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.documents.commands import WriteLimits
from themis_server.gateway.facade import Gateway
from themis_server.gateway.routing.changes import RoutingChanges
from themis_server.gateway.routing.dispatcher import Dispatcher, DispatchLimits
from themis_server.gateway.routing.hedge import Hedge
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.shards.operations import Shards
from themis_server.jobs.ownership import Membership
from themis_server.jobs.registry import JobRegistry
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.peer.errors import PeerUnreachable
from themis_server.peer.identity import PeerAddress
from themis_server.shard.local import LocalHost
from themis_server.shard.service import handlers
from themis_server.shard.snapshots.views import SnapshotViews
from themis_server.statemachine.commands.command import Commit, StepResult, StepStatus, TransactionCommand
from themis_server.statemachine.meta import GROUP as METADATA_GROUP

if TYPE_CHECKING:
    from robustness.simulation.process import Process
    from robustness.simulation.world import World

T = TypeVar("T")
_Result = tuple[StepResult, str] | ThemisServerError

_BYTES_MAX: Final = 1 << 20
_LIMITS: Final = WriteLimits(_BYTES_MAX, 24 * 3600 * 1000, 100_000, _BYTES_MAX, _BYTES_MAX)
_DISPATCH: Final = DispatchLimits(leader_wait_s=0.5, request_timeout_s=1.0)
_DELAYS: Final = (0.05, 0.3, 0.7, 1.5, 2.5, 4.0)
"""In leases, as are the two intervals below."""
_RECOVER_EVERY: Final = 0.4
_EXPIRE_EVERY: Final = 0.15
_DEATHS: Final = 0.03
_STALLS: Final = 0.04
_LOST_ANSWERS: Final = 0.12
_OVERSLEPT: Final = 0.25
_DELAYED: Final = 0.05
_DUPLICATES: Final = 0.4


@dataclass
class _Request:
    is_dead: bool = False


_request: ContextVar[_Request | None] = ContextVar("request", default=None)
"""The client request that a task works for; None in background jobs."""


class SimulatedGateway:
    """Serves the bank's requests, and recovers transactions in the shards that the process leads."""

    def __init__(self, process: Process) -> None:
        self._process = process
        node, topology, clock = process.node, process.agent.view, process.node.clock
        self._random = Random(f"{process.world.plan.seed} gateway {node.id} {node.lives}")
        host = LocalHost(
            process.hosted,
            topology,
            clock,
            SnapshotViews(process.hosted, node.state.snapshot, process.pending.hold, clock),
            command_bytes_max=_BYTES_MAX,
            idempotency_retention_ms=_LIMITS.idempotency_retention_ms,
        )
        process.calls.handlers = {**handlers(host), **process.calls.handlers}  # the agent serves the metadata
        routing = Routing(
            node.entry.node_id,
            topology,
            process.hosted,
            host,
            self,
            leader_of=lambda group: process.driver.known_leaders().get(group, (0, None))[1],
            is_down=lambda _node_id: False,
            is_silent=process.driver.is_silent,
        )
        dispatcher = Dispatcher(routing, RoutingChanges(), clock, _DISPATCH, Hedge(enabled=False))
        self.shards = FaultyShards(process, routing, dispatcher, self._random)
        catalog = Catalog(process.agent.store, auto_create_namespaces=True, auto_create_collections=False)
        membership = Membership(
            routing.me,
            self._controller,
            lambda node_id: topology.current.node(node_id) is not None,
            lambda node_id: not process.world.nodes[int(node_id.removeprefix("n"))].up,
        )
        self.server = Gateway(
            CatalogSync(catalog, lambda: not process.world.plan.history, clock),
            self.shards,
            clock,
            _LIMITS,
            jobs=JobRegistry(process.agent.store, catalog, membership, routing.pacer, clock),
            ingestion=process.ingestion,
            response_bytes_max=_BYTES_MAX,
            request_timeout_s=_DISPATCH.request_timeout_s,
        )
        self.server.transaction_service.driver.random.seed(self._random.random())
        process.loop.create_task(self._repeat(self.server.transaction_recovery.resolve_once, _RECOVER_EVERY))
        if process.world.plan.moves:
            process.loop.create_task(FaultyMovers(process, routing, dispatcher).run())
        if "early_expiry" in process.world.plan.transaction_faults:
            process.loop.create_task(self._repeat(self._expire, _EXPIRE_EVERY))
        if process.world.plan.history:
            process.world.recovering.equip(process, self)

    @property
    def has_catalog(self) -> bool:
        """Whether it knows the collections. Only a node with a replica of the metadata learns of them here."""
        is_known = ACCOUNTS in self.server.catalog_sync.catalog.by_id and METADATA_GROUP in self._process.replicas
        return is_known or not self._process.world.plan.history

    def _controller(self) -> str | None:
        view = self._process.driver.views.get(METADATA_GROUP)
        return f"n{view.leader}" if view is not None and view.leader else None

    async def call(self, to: PeerAddress, method: str, payload: bytes, *, timeout_s: float) -> bytes:
        """Call another node (`shard.remote.Calls`)."""
        number = int(to.node_id.removeprefix("n"))
        node = self._process.world.nodes.get(number)
        if node is None or not node.up:
            raise PeerUnreachable(f"{to.node_id} refuses the connection")
        return await self._process.calls.call(to._replace(raft_id=number), method, payload, timeout_s=timeout_s)

    def serve(
        self, work: Callable[[SimulatedGateway], Awaitable[T]], answer: Callable[[T | ThemisServerError], None]
    ) -> None:
        """Run a client's request. It gets no answer if its coordinator or the process dies."""

        async def run() -> None:
            _request.set(_Request())
            try:
                answer(await work(self))
            except ThemisServerError as error:
                answer(error)

        loop = self._process.loop
        loop.call_soon(lambda: loop.create_task(run()))

    async def _repeat(self, job: Callable[[], Awaitable[None]], leases: float) -> None:
        while True:
            await asyncio.sleep(leases * self._process.world.plan.lease_ms / 1000)
            await job()

    async def _expire(self) -> None:
        if not self._process.world.faults.over:
            with suppress(ThemisServerError):  # as in the server, the records stay until the next round
                await self.server.transaction_recovery.expire_once()


class FaultyShards(Shards):
    """Injects the faults of the plan into every step of a transaction."""

    def __init__(self, process: Process, routing: Routing, dispatcher: Dispatcher, random: Random) -> None:
        super().__init__(routing, dispatcher, process.node.clock)
        self._process = process
        self._world = process.world
        self._random = random

    async def transact(
        self, commands: Sequence[tuple[int, TransactionCommand]], timeout_s: float = math.inf
    ) -> list[_Result]:
        """Send commands as `Shards.transact` does, unless a fault intervenes."""
        await self._die_or_stall()
        delayed = [at for at in range(len(commands)) if self._strikes("late_commands", _DELAYED)]
        for at in delayed:
            self._send_later(*commands[at])
        sent = {at: step for at, step in enumerate(commands) if at not in delayed}
        self._world.note(self._process.id, "transact", list(sent.values()))
        results = dict(zip(sent, await super().transact(list(sent.values()), timeout_s), strict=True)) if sent else {}
        for at, (group, command) in sent.items():
            if _may_recur(command, results[at]) and self._strikes("late_commands", _DUPLICATES):
                self._send_later(group, command)
            if isinstance(command, Commit) and command.intents and self._strikes("early_expiry", _OVERSLEPT):
                results[at] = outcome_unknown("the answer was lost")
                await asyncio.sleep(max(_DELAYS) * self._world.plan.lease_ms / 1000)
            elif self._strikes("lost_answers", _LOST_ANSWERS):
                results[at] = outcome_unknown("the answer was lost")
                await asyncio.sleep(self._random.choice((0, self._delay_s())))
        await self._die_or_stall()
        return [results.get(at) or outcome_unknown("the command is delayed") for at in range(len(commands))]

    def _strikes(self, fault: str, probability: float) -> bool:
        world = self._world
        is_calm = world.faults.over or (world.plan.history and not world.recovering.is_ready)
        if is_calm or fault not in world.plan.transaction_faults or self._random.random() >= probability:
            return False
        world.faults.count += 1
        world.note(self._process.id, "fault", fault)
        return True

    def _delay_s(self) -> float:
        return self._random.choice(_DELAYS) * self._world.plan.lease_ms / 1000

    async def _die_or_stall(self) -> None:
        request = _request.get()
        if request is not None and (request.is_dead or self._strikes("dying", _DEATHS)):
            request.is_dead = True
            raise asyncio.CancelledError
        if self._strikes("stalling", _STALLS):
            await asyncio.sleep(self._delay_s())

    def _send_later(self, group: int, command: TransactionCommand) -> None:
        """Deliver a command after a while, even if this process has died by then."""

        def send() -> None:
            if gateways := running_gateways(self._world):
                self._world.note(0, "late", f"g{group}", command)
                self._random.choice(gateways).serve(
                    lambda gateway: Shards.transact(gateway.shards, [(group, command)]), lambda _: None
                )

        self._world.after(int(self._delay_s() * 1_000_000), send)


def running_gateways(world: World) -> list[SimulatedGateway]:
    """Return the gateways of the nodes that are up."""
    gateways = [node.process.gateway for node in world.nodes.values() if node.process and node.process.gateway]
    return [gateway for gateway in gateways if gateway.has_catalog]


def _may_recur(command: TransactionCommand, result: _Result) -> bool:
    """Whether the protocol must tolerate a duplicate.

    Peers deliver a request at most once, and the gateway relies on that for a commit that left no record.
    """
    if not isinstance(command, Commit):
        return True
    if isinstance(result, ThemisServerError):
        return result.code == ErrorCode.OUTCOME_UNKNOWN and bool(command.transaction or command.receipt)
    if command.transaction:
        return result[0].status != StepStatus.RULES_TOO_OLD
    return command.receipt is not None and result[0].status in (StepStatus.COMMITTED, StepStatus.REPLAYED)
