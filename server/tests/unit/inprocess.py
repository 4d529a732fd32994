"""Nodes without processes: real drivers, machines, catalog and gateway on memory engines, on the test's event loop.

What is proposed waits until the loop comes round, and is then taken in one turn: so calls that are made together are
proposed together, as on a node under load, and a race can be brought about on purpose. `InProcess` is a cluster of one;
`inprocess_cluster` puts several together.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Callable, Coroutine, Mapping
from concurrent.futures import Executor, Future
from types import TracebackType
from typing import Self

import pytest

from server.tests.inline_tasks import InlineTasks
from server.tests.memory_engine import MemoryEngine
from themis_server import __version__
from themis_server._generated.urn import UrnPrefix, split_urn, uuid_to_bytes
from themis_server.clock import Clock, ManualClock, SystemClock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.documents.commands import WriteLimits
from themis_server.gateway.facade import Gateway
from themis_server.gateway.metadata_group import MetadataGroup
from themis_server.gateway.request.context import BACKGROUND, RequestContext
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.routing.changes import RoutingChanges
from themis_server.gateway.routing.dispatcher import Dispatcher, DispatchLimits
from themis_server.gateway.routing.hedge import Hedge
from themis_server.gateway.routing.replica_selection import METADATA, Routing
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.shards.standby import NoStandby, Standby
from themis_server.jobs.ownership import Membership
from themis_server.jobs.registry import JobRegistry
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection
from themis_server.metadata.catalog.records import NamespaceOptions, NamespaceRecord
from themis_server.metadata.stores.embedded import EmbeddedStore
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.manager import load_or_create
from themis_server.peer import PeerAddress
from themis_server.replication.driver import Driver, DriverLimits, Work
from themis_server.replication.group import Completion, Group, Proposal, RaftTiming
from themis_server.replication.ingestion import Ingestions
from themis_server.replication.log import Log
from themis_server.replication.ports import Transport
from themis_server.shard.background import rules
from themis_server.shard.consistency.read_guard import STRONG, Consistency, ReadRequirement
from themis_server.shard.ingestion.context import IngestionContext, IngestionLimits
from themis_server.shard.ingestion.service import IngestionService
from themis_server.shard.local import LocalHost
from themis_server.shard.proposals.pending import PendingRequests
from themis_server.shard.remote import Calls
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.shard.service import Handler, handlers
from themis_server.shard.snapshots.views import SnapshotViews
from themis_server.statemachine import meta
from themis_server.statemachine.commands.command import BackfillIndex
from themis_server.statemachine.contents.indexes import BackfillProgress
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.placement import placement_text

SHARDS = 4
VIRTUAL_NODES = 8
RETENTION_MS = 60_000
ME = topologies.Node("node-1", 1, "http://127.0.0.1:1", "dc1", "rack1", "up", __version__)


def uuid(number: int) -> str:
    """Return a uuid that is in the order of its number."""
    return f"{number:08x}-0000-4000-8000-000000000000"


def urn(number: int, collection: str = "users", namespace: str = "app", model: str = "document") -> str:
    """Return the URN of entity `number`."""
    return f"{prefix(collection, namespace, model).text}{uuid(number)}"


def prefix(collection: str = "users", namespace: str = "app", model: str = "document") -> UrnPrefix:
    """Return what comes before the uuid."""
    return UrnPrefix(model, namespace, collection)


async def refused(call: Coroutine[object, object, object], code: ErrorCode) -> ThemisServerError:
    """Await a call that must end with `code`; return the error."""
    with pytest.raises(ThemisServerError) as raised:
        await call
    assert raised.value.code == code, repr(raised.value)
    return raised.value


async def colocate(node: InProcess, group: int, namespace: str = "app") -> int:
    """Create a colocated namespace in a shard, and return its slot."""
    await node.catalog.confirm_all()
    slots = node.topology.shard_map.slots(topologies.shard_id(group))
    slot = next(slot for slot in slots if slot not in node.catalog.ids.slots.values())
    await node.catalog.add_namespace(namespace, NamespaceRecord(NamespaceOptions(), 5, slot=slot), NO_EXTRAS)
    return slot


class _Nothing:
    def logged(self, entries: int, size_bytes: int, sync_s: float) -> None:
        """Nobody measures here."""

    def applied(self, entries: int, duration_s: float) -> None:
        """Nobody measures here."""

    def stalled(self, full: bool) -> None:
        """Nobody measures here."""


class _InlineExecutor(Executor):
    """A `MemoryEngine` must not be used by several threads."""

    def submit(self, call, /, *arguments):
        done = Future()
        try:
            done.set_result(call(*arguments))
        except Exception as error:
            done.set_exception(error)
        return done


class InProcess:
    """A node. Use it as an asynchronous context manager; `crash` starts it again from what was synced.

    Only what a test holds or loses on purpose ever waits for `timeout_s`: such a test sets it low.
    """

    def __init__(
        self,
        *,
        auto_create_namespaces: bool = True,
        auto_create_collections: bool = True,
        proposals_max: int = 1000,
        proposal_bytes_max: int = 1 << 20,
        part_bytes_max: int = 1 << 20,
        document_bytes_max: int = 1000,
        timeout_s: float = 10.0,
        leader_wait_s: float = 10.0,
        me: topologies.Node = ME,
        voters: tuple[int, ...] = (1,),
        clock: Clock | None = None,
        timing: RaftTiming | None = None,
        limits: DriverLimits | None = None,
        calls: Calls | None = None,
        transport: Transport | None = None,
        topology: topologies.Topology | None = None,
        hedge: Hedge | None = None,
        page_bytes_max: int = 1 << 20,
    ) -> None:
        self.log, self.state = MemoryEngine(), MemoryEngine()
        self.clock = ManualClock()
        self.me = me
        self.held = False
        """While true, nothing that is proposed is taken: a node that is too slow."""
        self.lost: Callable[[int], bool] = lambda group: False
        """For which groups proposals are swallowed."""
        self.unproven = False
        """While true, read barriers are swallowed."""
        self.down: Callable[[str], bool] = lambda node_id: False
        """Which nodes this one knows to be down."""
        self.controller: str | None = me.node_id
        """Which node this one knows to be the controller."""
        self.stepping: Callable[[BackfillIndex, Callable[[], BackfillProgress]], object] = lambda command, step: step()
        """Does the steps of builds; to be set before the start."""
        self._auto = {
            "auto_create_namespaces": auto_create_namespaces,
            "auto_create_collections": auto_create_collections,
        }
        self._proposals_max = proposals_max
        self._proposal_bytes_max = proposal_bytes_max
        self._part_bytes_max = part_bytes_max
        self._page_bytes_max = page_bytes_max
        self._document_bytes_max = document_bytes_max
        self._timeout_s = timeout_s
        self._leader_wait_s = leader_wait_s
        self._voters = voters
        self._time = clock or self.clock
        self._timing = timing or RaftTiming()
        self._limits = limits or DriverLimits()
        self._calls = calls
        self._transport = transport
        self._topology = topology
        self._hedge = hedge or Hedge(enabled=False)

    async def __aenter__(self) -> Self:
        await self._start()
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        await self.stop()

    async def _start(self) -> None:
        self.begin()
        self.topology.update(await load_or_create(self.store, self.me, SHARDS, VIRTUAL_NODES))
        await self.go_by_newest_rules()
        await self.open()

    def begin(self) -> None:
        """Make and start everything that waits for nobody."""
        self._loop = asyncio.get_running_loop()
        self.work = Work()
        self._scheduled = False
        clock, raft_id = self._time, self.me.raft_id
        log = Log(self.log)
        self._metadata_machine = meta.MetadataMachine(self.state)
        machines: dict[int, Machine] = {meta.GROUP: self._metadata_machine}
        machines |= {number: DataMachine(number, self.state, self.stepping) for number in range(1, SHARDS + 1)}
        groups = [
            Group(n, raft_id, self._voters, machine, log.recover(n), self._timing) for n, machine in machines.items()
        ]
        ingestions = Ingestions(
            self.log,
            self.state,
            lambda group: DataMachine(group, self.state),
            None,
            lambda *held: self._loop.call_soon(lambda: self.ingestion.on_hold(*held)),
            self._limits.retain_bytes,
        )
        self.driver = Driver(
            log, self.state, groups, clock, _Nothing(), self._limits, self._transport, ingestions=ingestions
        )
        self.pending = PendingRequests(
            self._loop,
            proposals_max=self._proposals_max,
            proposal_bytes_max=self._proposal_bytes_max,
            timeout_s=self._timeout_s,
        )
        self.pending.connect(self)
        assert not self.driver.start()
        self.replicas = Replicas(
            Replica(
                topologies.shard_id(number) if number else METADATA,
                number,
                self.state,
                self.pending,
                self.driver.views[number],
                clock,
                raft_id,
            )
            for number in machines
        )
        # What is created below is the same; until then it serves to find group 0.
        self.topology = topologies.CurrentTopology(self._topology or topologies.initial(self.me, SHARDS, VIRTUAL_NODES))
        self.views = SnapshotViews(self.replicas, self.state.snapshot, self.pending.hold, self._time)
        self.host = LocalHost(
            self.replicas,
            self.topology,
            clock,
            self.views,
            command_bytes_max=1 << 20,
            idempotency_retention_ms=RETENTION_MS,
        )
        context = IngestionContext(
            raft_id,
            self.state,
            InlineTasks(self.state),
            self.replicas,
            lambda: self.driver.views,
            self._calls,
            lambda number: PeerAddress(f"node-{number}", number, "in-process", 1),
            lambda: self.topology.current,
            _InlineExecutor(),
            limits=IngestionLimits(retry_s=0.01, sweep_s=0.01),
        )
        self.ingestion = IngestionService(context, ingestions, self._on_driver, secrets.token_hex(4))
        """It removes no files until a test starts it."""
        self.handlers: Mapping[str, Handler] = {**handlers(self.host), **self.ingestion.handlers()}
        self.routing_changes = RoutingChanges()
        self.routing = Routing(
            self.me.node_id,
            self.topology,
            self.replicas,
            self.host,
            self._calls,
            leader_of=self._leader_of,
            is_down=lambda node_id: self.down(node_id),
            is_silent=self.driver.is_silent,
        )
        limits = DispatchLimits(self._leader_wait_s, self._timeout_s)
        self.dispatcher = Dispatcher(self.routing, self.routing_changes, SystemClock(), limits, self._hedge)
        self.metadata = MetadataGroup(self.routing, self.dispatcher, patience_s=self._leader_wait_s)
        self.store = EmbeddedStore(self.state, self.metadata.change, self.metadata.linearize, has_etcd_limits=True)
        self.catalog = Catalog(self.store, **self._auto)
        self.catalog_sync = CatalogSync(self.catalog, lambda: self.metadata.is_alone, clock)
        self.shards = Shards(self.routing, self.dispatcher, SystemClock())
        self.shards.standby = self.standby()
        self.gateway = self.new_gateway(self._part_bytes_max, self._page_bytes_max)
        hide = self.gateway.pending_fences.hide
        self.changes = CatalogChanges(
            self.catalog_sync, self.store, self.shards, clock, hide=hide, retention_ms=RETENTION_MS
        )
        self.router, self.resolver = self.gateway.router, self.gateway.resolver
        self.entities, self.batches, self.scanner = self.gateway.entities, self.gateway.batches, self.gateway.scanner

    def standby(self) -> Standby:
        """Return the standby sites, of which there are none."""
        return NoStandby()

    def new_gateway(
        self, command_bytes_max: int = 1 << 20, response_bytes_max: int = 1 << 20, atomic_bytes_max: int = 100_000
    ) -> Gateway:
        """Return a gateway to this node with other limits."""
        limits = WriteLimits(self._document_bytes_max, RETENTION_MS, 100, command_bytes_max, atomic_bytes_max)
        membership = Membership(
            self.me.node_id,
            lambda: self.controller,
            lambda node_id: self.topology.current.node(node_id) is not None,
            lambda node_id: self.down(node_id),
        )
        return Gateway(
            self.catalog_sync,
            self.shards,
            self._time,
            limits,
            jobs=JobRegistry(self.store, self.catalog, membership, self.routing.pacer, self._time),
            ingestion=self.ingestion,
            response_bytes_max=response_bytes_max,
            request_timeout_s=self._timeout_s,
        )

    async def collection(self, name: str, action: Action = Action.READ) -> Collection:
        """Resolve a URN prefix."""
        return (await self.gateway.resolve(name, action)).collection

    def handle(self, collection: Collection, consistency: Consistency = STRONG) -> CollectionHandle:
        """Return a handle for reading a collection, whether or not it still exists."""
        return CollectionHandle(RequestContext(consistency), collection.prefix.text, Action.READ, collection)

    async def go_by_newest_rules(self) -> None:
        """Have the shards that are led here go by the rules that all nodes know."""
        await rules.activate(self.replicas.by_group.values(), self.topology)

    async def open(self) -> None:
        """Load the catalog and follow it."""
        await self.catalog.load()
        self._watch = asyncio.create_task(self.catalog.follow())

    async def stop(self) -> None:
        """End what runs beside the test."""
        self._watch.cancel()
        await self.gateway.jobs.stop()
        await self.gateway.snapshots.close()
        await self.ingestion.close()
        await asyncio.gather(self._watch, return_exceptions=True)

    async def crash(self) -> None:
        """Lose what was not synced, and start again. Finishes no drops; that is the test's to do."""
        await self.stop()
        self.log.crash()
        self.state.crash()
        await self._start()

    async def _on_driver(self, call: Callable[[Driver], object]) -> object:
        self.schedule()
        return call(self.driver)

    def _leader_of(self, group: int) -> int | None:
        known = self.driver.known_leaders().get(group)
        return None if known is None else known[1]

    # What takes proposals

    def propose(self, group: int, command: bytes, handle: object) -> None:
        if not self.lost(group):
            self.work.proposals.setdefault(group, []).append(Proposal(command, handle))
            self.schedule()

    def barrier(self, group: int, handle: object) -> None:
        if not self.unproven:
            self.work.barriers.append((group, handle))
            self.schedule()

    def refresh(self) -> None:
        if not self.unproven:
            self.work.refresh = True
            self.schedule()

    def release(self) -> None:
        """Take what was held back."""
        self.held = False
        self.schedule()

    def schedule(self) -> None:
        """Have what has arrived taken when the loop comes round."""
        if not self._scheduled and not self.held:
            self._scheduled = True
            self._loop.call_soon(self._turn)

    def _turn(self) -> None:
        self._scheduled = False
        if self.held:
            return
        before = self.driver.known_leaders()
        work, self.work = self.work, Work()
        completions: list[Completion] = self.driver.run_once(work)
        # As the node does: watchers learn of a change before the one who made it does.
        self.store.publish(self._metadata_machine.collect_changes())
        self.pending.settle(completions)
        if self.driver.known_leaders() != before:
            self.routing_changes.announce()
        if self.driver.has_more or self.driver.has_tasks:
            self.schedule()

    # Shorthand

    def document(self, name: str) -> bytes | None:
        """Return the stored form of the entity of a URN, as the leader here has it."""
        text, key = split_urn(name)
        if (handle := self.resolver.resolve_cached(BACKGROUND, text, Action.READ)) is None:
            return None
        shard_id = self.router.shard_of(placement_text(handle.collection.id, key))
        hit = self.shards.get_local(shard_id, handle.collection.id, uuid_to_bytes(key), ReadRequirement())
        return None if hit is None else hit[0]
