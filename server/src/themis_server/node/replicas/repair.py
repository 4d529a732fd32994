"""Wires up the scrub and the repair of damaged data."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Final

from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.node.replicas.replication import ReplicationService, fatal
from themis_server.node.storage.stores import Stores
from themis_server.observability.instruments import Instruments
from themis_server.repair.donor import Donor
from themis_server.repair.download import Downloader
from themis_server.repair.job import MeteredThrottle, RepairJobs
from themis_server.repair.scrub import Scrubber, state_ranges
from themis_server.repair.service import RepairContext, RepairService
from themis_server.replication.log import Log
from themis_server.replication.snapshot.pins import pin_group
from themis_server.statemachine import meta
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.space import DiskSpace

_POLL_S: Final = 0.05
_BLOCKED_MAX_S: Final = 60.0
_UPKEEP_S: Final = 1.0


class RepairComponents:
    """A node's repair service, donor and scrubber. Event loop only."""

    def __init__(
        self,
        config: Config,
        clock: Clock,
        instruments: Instruments,
        stores: Stores,
        replication: ReplicationService,
        routing: Routing,
        calls: NodeCalls,
    ) -> None:
        self._stores = stores
        self._replication = replication
        self._view = view = routing.topology
        self._clock = clock
        state, thread = stores.state, replication.thread
        context = RepairContext(
            log=stores.log,
            state=state,
            bulk=stores.bulk,
            cache=stores.cache,
            space=DiskSpace(state.path, config.storage.disk_reserve_bytes, clock.monotonic_s),
            thread=thread,
            topology=lambda: view.current,
            local_pairs=stores.local.pairs,
            load_group=replication.groups.reload,
            replicas_changed=replication.serve_replicas,
            fatal=fatal,
            clock=clock,
            instruments=instruments,
        )
        throttle = MeteredThrottle(config.raft.snapshot_bytes_per_s, clock)
        downloader = Downloader(config.node.id, context.topology, calls, throttle, stores.bulk)
        self.service = RepairService(context, downloader, throttle)
        self.jobs = RepairJobs(config.node.id, self.service, throttle, routing.pacer("repair"), clock)
        donor = Donor(
            partial(pin_group, state, stores.bulk),
            thread,
            lambda group: group in self.service.damaged_groups,
            config.raft.snapshot_chunk_bytes,
        )
        self.handlers = donor.handlers
        self.tasks: dict[str, Callable[[], Awaitable[None]]] = {
            "repair": partial(self.service.watch, self.jobs.run),
            "spare-copy": self._keep_spare_copy,
        }
        if config.storage.scrub_interval_s:
            common = config.storage, clock, routing.local_host.admission
            self.tasks["scrub"] = Scrubber(
                state, lambda: state_ranges(thread.views), *common, instruments.scrub_passes.inc, stores.bulk
            ).run
            self.tasks["log-scrub"] = Scrubber(stores.log, Log(stores.log).live_ranges, *common).run

    def why_not_ready(self) -> str | None:
        """Return the damage, while it has stopped the node's replica of the metadata."""
        return self.service.problem() if meta.GROUP in self._replication.thread.driver.quarantined else None

    async def await_metadata(self) -> None:
        """Wait for the repair if the metadata, which a start needs, is damaged; raises `StartRefusedError`."""
        if not self._stores.state.is_lost and self._is_metadata_intact():
            return
        patience_s = _BLOCKED_MAX_S if len(self._view.current.nodes) > 1 else 0.0
        unblocked_s = self._clock.monotonic_s()
        while not self._stores.state.swaps or self.service.damaged_groups:
            await asyncio.sleep(_POLL_S)
            if not self.service.obstacle:
                unblocked_s = self._clock.monotonic_s()
            elif self._clock.monotonic_s() - unblocked_s >= patience_s:
                raise StartRefusedError(f"the node needs the metadata, but {self.service.problem()}")

    def _is_metadata_intact(self) -> bool:
        try:
            meta.read_revision(self._stores.state)
            meta.read_prefix(self._stores.state, "")
        except CorruptionError:
            return False
        return meta.GROUP not in self._replication.thread.driver.quarantined

    async def _keep_spare_copy(self) -> None:
        while True:
            if self._stores.local.is_spare_copy_stale:
                await asyncio.wrap_future(self._replication.thread.call(lambda _: self._write_spare_copy()))
            await asyncio.sleep(_UPKEEP_S)

    def _write_spare_copy(self) -> None:
        try:
            self._stores.local.write_spare_copy()
        except EngineError as error:
            fatal(error)  # like any failed write or sync of the log
