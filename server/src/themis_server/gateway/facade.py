"""The gateway of a node: the parts of the data-access layer, wired together."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial
from math import inf

from themis_server.clock import Clock
from themis_server.errors import not_ready
from themis_server.gateway import features
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.coalescing import Coalescer
from themis_server.gateway.documents.commands import CommandBuilder, WriteLimits
from themis_server.gateway.entities.batch import Batches
from themis_server.gateway.entities.batch_writes import BatchWriter
from themis_server.gateway.entities.generated_keys import GeneratedKeys
from themis_server.gateway.entities.single import Entities
from themis_server.gateway.feed.change_logs import ChangeLogs
from themis_server.gateway.feed.reader import FeedReader
from themis_server.gateway.history.drops import RetainedDrops
from themis_server.gateway.history.erasure import Eraser
from themis_server.gateway.history.labels import Labeler
from themis_server.gateway.history.points import RestorePoints
from themis_server.gateway.history.reader import HistoryReader
from themis_server.gateway.lookups.routed_reads import RoutedReader
from themis_server.gateway.quotas.growth import GrowthEstimator
from themis_server.gateway.quotas.requests import RequestQuotas
from themis_server.gateway.quotas.storage import StorageQuotas
from themis_server.gateway.reads.atomic_reads import AtomicReader
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.reads.statistics import StatisticsService
from themis_server.gateway.request import session
from themis_server.gateway.request.access import AccessControl
from themis_server.gateway.request.bindings import Bindings
from themis_server.gateway.request.collection_usage import usage_of
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.token_cipher import TokenCipher
from themis_server.gateway.request.viewer import viewer_of
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.catalog_lease import CatalogLease
from themis_server.gateway.resolution.namespace_placement import NamespacePlacement, PlacementMode
from themis_server.gateway.resolution.pending_fences import PendingFences
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, CollectionName, Resolver
from themis_server.gateway.routing.router import Router
from themis_server.gateway.routing.trace import RoutingTrace
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.shards.scatter import Scatter
from themis_server.gateway.shards.schemas import SchemaMonitor
from themis_server.gateway.snapshots.manager import Snapshots
from themis_server.gateway.snapshots.pinned import PinnedSnapshots
from themis_server.gateway.transactions.cascades.guard import CascadeGuard
from themis_server.gateway.transactions.cascades.job import JobContext
from themis_server.gateway.transactions.cascades.manager import CascadeManager
from themis_server.gateway.transactions.change_images import ChangeImageConstraint
from themis_server.gateway.transactions.constraint_inspector import ConstraintInspector
from themis_server.gateway.transactions.dropped_indexes import DroppedIndexConstraint
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.gateway.transactions.foreign_keys.validation import ReferenceValidator
from themis_server.gateway.transactions.global_indexes.constraint import GlobalIndexConstraint
from themis_server.gateway.transactions.large.transaction import LargeServices
from themis_server.gateway.transactions.operations import Transactions
from themis_server.gateway.transactions.pending_writes import ReplayContext
from themis_server.gateway.transactions.read_tokens import ReadTokens
from themis_server.gateway.transactions.records import Records
from themis_server.gateway.transactions.recovery import TransactionRecovery
from themis_server.gateway.transactions.reservations import REQUEST_TIMEOUT_SHARE, Reservations
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.staged_schemas import StagedSchemaConstraint
from themis_server.gateway.transactions.transition_checks import TransitionConstraint
from themis_server.gateway.transactions.unique.aliases import AliasFinder
from themis_server.gateway.transactions.unique.constraint import UniqueConstraint
from themis_server.gateway.transactions.write_set_cache import WriteSetCache
from themis_server.gateway.writes.path import WritePath
from themis_server.gateway.writes.retry import Retrier
from themis_server.jobs.record import Job
from themis_server.jobs.registry import JobRegistry
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.ddl.cascades import CascadeRecords
from themis_server.security.rights import NOBODY, Principal
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level, is_strong
from themis_server.shard.ingestion.service import IngestionService


class Gateway:
    """What the layers above use to reach data."""

    def __init__(
        self,
        catalog_sync: CatalogSync,
        shards: Shards,
        clock: Clock,
        limits: WriteLimits,
        *,
        jobs: JobRegistry,
        ingestion: IngestionService,
        response_bytes_max: int,
        request_timeout_s: float,
        default_placement: PlacementMode = "hashed",
    ) -> None:
        self._now_s = clock.monotonic_s
        self.request_timeout_s = request_timeout_s
        self.catalog_sync = catalog_sync
        self.jobs = jobs
        self.confirm_jobs = partial(Coalescer[list[Job]](clock).run, None, jobs.all)
        """Brings the cached jobs up to date. Concurrent callers share a read."""
        self.ingestion = ingestion
        self.before_bulk_load: Callable[[int], Awaitable[None]] = lambda _: asyncio.sleep(0)
        """Lets the cluster split its shards for about so many bytes that can be spread over them."""
        self.routing = shards.routing
        self.standby = shards.standby
        self.router = router = Router(shards.routing.topology)
        self.placement = NamespacePlacement(catalog_sync.catalog, shards.routing.topology, default_placement)
        catalog_sync.catalog.default_slot = self.placement.new_slot
        self.access = AccessControl(catalog_sync, clock)
        self.token_cipher = TokenCipher(catalog_sync)
        self.catalog_lease = lease = CatalogLease(catalog_sync, shards.write_fence, clock)
        self.resolver = resolver = Resolver(catalog_sync, self.access, clock, self._complete_fence, lease)
        self.request_quotas = RequestQuotas(catalog_sync.catalog, self.access, clock)
        growth = GrowthEstimator(router, shards)
        self.storage_quotas = quotas = StorageQuotas(catalog_sync, shards.routing.topology, growth, clock)
        retrier = Retrier(resolver, router, clock)
        commands = CommandBuilder(clock, limits)
        commands.pending_backfill = lambda one: catalog_sync.catalog.schema_changes.pending_backfill(one)
        commands.label = Labeler(
            catalog_sync.catalog,
            clock,
            self.keeps_history,
            lambda: features.is_enabled(features.Feature.STATEMENTS, shards.routing.topology.current),
        ).label
        self._keeps_history = limits.keeps_history
        self.history = HistoryReader(shards)
        self.eraser = Eraser(shards, catalog_sync)
        self.erase_history = self.eraser.erase
        self.restore_points = RestorePoints(shards, catalog_sync, self.history, clock)
        self.viewer_of = partial(viewer_of, self.access)
        service = TransactionService(
            retrier, router, shards, commands, quotas, clock, self.viewer_of, catalog_sync.catalog
        )
        self.transaction_service = service
        self.pending_fences = PendingFences(catalog_sync.catalog, shards, lease, service.fence_all)
        hide = self.pending_fences.hide
        self.drops = RetainedDrops(catalog_sync, self.access, shards, self.restore_points, hide, limits, clock)
        foreign_keys = ForeignKeyConstraint(catalog_sync, shards)
        cascades = CascadeRecords(catalog_sync.catalog)
        service.constraints += [
            CascadeGuard(catalog_sync, cascades),
            foreign_keys,
            TransitionConstraint(),
            StagedSchemaConstraint(catalog_sync),
        ]
        self.references = ReferenceValidator(catalog_sync.catalog, router, shards, service, clock)
        self.schemas = SchemaMonitor(shards)
        self.transactions = Transactions(resolver, service, foreign_keys, self.schemas, shards.routing.me)
        self.read_tokens = ReadTokens(self.token_cipher, self.viewer_of)
        self.constraint_inspector = inspector = ConstraintInspector(catalog_sync, retrier, shards, service)
        self.reservations = Reservations(
            resolver, catalog_sync.catalog, retrier, shards.routing, service.driver, self.access, inspector.read, clock
        )
        self.transaction_recovery = TransactionRecovery(
            shards, service.driver, clock, REQUEST_TIMEOUT_SHARE * request_timeout_s
        )
        self.writes = WritePath(retrier, router, shards, commands, service, quotas)
        self.records = Records(router, self.writes)
        self.entities = Entities(
            resolver, router, shards, self.writes, GeneratedKeys(commands, self.records), self.schemas
        )
        writer = BatchWriter(resolver, self.writes, service, self.records)
        self.batches = Batches(resolver, shards, writer, response_bytes_max=response_bytes_max)
        self.scanner = Scanner(resolver, shards, clock.monotonic_s, page_bytes_max=response_bytes_max)
        replay = ReplayContext(resolver, service, foreign_keys, commands, self.scanner.last_write)
        self.write_sets = WriteSetCache(replay, clock)
        self.snapshots = Snapshots(router, shards, timeout_s=request_timeout_s)
        self.atomic_reads = AtomicReader(shards.routing, self.snapshots)
        self.pinned_snapshots = PinnedSnapshots(self.snapshots, shards.routing, catalog_sync, clock)
        self.change_logs = ChangeLogs(catalog_sync, shards, service.fence)
        self.feeds = FeedReader(
            resolver,
            self.access,
            router,
            shards,
            self.change_logs,
            self.restore_points,
            self.scanner,
            self.token_cipher,
            clock,
            self.schemas,
        )
        self._new_session = partial(ReadSession, resolver, router, shards, self.scanner, Scatter(shards, clock))
        self.statistics = StatisticsService(shards, clock)
        self.unique = UniqueConstraint(AliasFinder(catalog_sync.catalog, shards))
        self.restore_points.is_recovering = lambda: self.unique.is_recovering
        service.constraints += [self.unique, GlobalIndexConstraint()]  # they must see the changes of cascades
        service.constraints.append(DroppedIndexConstraint(catalog_sync.catalog, shards))
        service.constraints.append(images := ChangeImageConstraint(catalog_sync.catalog))
        self.large = LargeServices(service, retrier, catalog_sync.catalog, inspector, foreign_keys, self.unique, images)
        context = JobContext(catalog_sync, cascades, service, inspector, clock, jobs)
        self.cascades = CascadeManager(context, self.records, self.scanner, self.large)
        service.large_delete = self.cascades.delete
        self.routed = RoutedReader(catalog_sync.catalog, shards, self.unique)

    async def _complete_fence(self, collection: Collection) -> None:
        await self.pending_fences.complete(collection)  # it needs the write path, which needs the resolver

    def keeps_history(self) -> bool:
        """Whether the writes of this node get records in the history."""
        return self._keeps_history

    def context(
        self, consistency: Consistency = STRONG, principal: Principal = NOBODY, write: WriteTag | None = None
    ) -> RequestContext:
        """Return the context of a request that begins now."""
        deadline_s = self._now_s() + self.request_timeout_s
        if consistency is STRONG or consistency.level == Level.STRONG:
            return RequestContext(consistency, deadline_s, principal, usage=usage_of(principal), write=write)
        shard_map = self.routing.shard_map_for(consistency)
        consistency = session.for_table(session.since_conversions(consistency, shard_map), shard_map.epoch)
        return RequestContext(
            consistency, deadline_s, principal, shard_map.min_version, usage_of(principal), None, write
        )

    def deadline_in(self, seconds: float) -> float:
        """Return a `RequestContext.deadline_s` that is this far in the future."""
        return self._now_s() + seconds

    async def resolve(
        self,
        name: CollectionName,
        action: Action,
        consistency: Consistency = STRONG,
        principal: Principal = NOBODY,
        *,
        enforces: bool = False,
    ) -> CollectionHandle:
        """Resolve a collection for a request that begins now."""
        return await self.resolver.resolve(self.context(consistency, principal), name, action, enforces=enforces)

    def slot_for(self, principal: Principal, namespace: str) -> int | None:
        """Return the slot of a colocated namespace; None also if the caller may not learn that it exists."""
        slot = self.placement.slots.get(namespace)
        return slot if slot is not None and self.access.allows(principal, "use", namespace) else None

    def read_session(
        self,
        consistency: Consistency,
        table_epoch: int = 0,
        principal: Principal = NOBODY,
        slot: int | None = None,
        write: WriteTag | None = None,
    ) -> ReadSession:
        """Return a read session for one query. Queries have a time limit of their own, so it has no deadline.

        Raises:
            ThemisServerError: not_ready, if this node lacks the shard map of `table_epoch` (0: the current one).
        """
        routing, bindings = self.routing, Bindings()
        shard_map = routing.topology.shard_map_at(table_epoch) if table_epoch else routing.shard_map_for(consistency)
        if shard_map is None:
            raise not_ready(f"this node does not have the token table of epoch {table_epoch}")
        if consistency.level != Level.STRONG:
            consistency = session.for_table(session.since_conversions(consistency, shard_map), shard_map.epoch)
        if consistency.level_at_floor is not None:  # a strong query takes any response as proof that a shard is current
            consistency = STRONG
        context = RequestContext(
            consistency, inf, principal, shard_map.min_version, usage_of(principal), bindings, write
        )
        seen, served = {**consistency.session}, Provenance(routing.me)
        return self._new_session(
            context, bindings, consistency, is_strong(consistency), seen, served, RoutingTrace(served), shard_map, slot
        )

    def require(self, feature: features.Feature) -> None:
        """Raise not_ready unless every node's release has a feature."""
        features.require(feature, self.routing.topology.current)
