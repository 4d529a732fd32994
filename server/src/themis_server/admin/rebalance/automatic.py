"""Chooses the layout and starts the rebalances that `metadata.rebalance.policy` calls for."""

from __future__ import annotations

import math
from collections.abc import Callable
from functools import partial
from typing import Final

from themis_server.admin.rebalance.operations import RebalanceOperations
from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.maintenance.node_usage import SAMPLES, NodeUsage
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.rebalance import policy
from themis_server.metadata.rebalance.job import Job
from themis_server.metadata.rebalance.policy import Decision, Observation, Settings, Timers
from themis_server.metadata.topology.model import Topology
from themis_server.observability.log import get_logger
from themis_server.polling import poll, stop_after

_LOAD_WAITS_S: Final = 15.0
"""How long a bulk load waits for a split: less than the time limit of its request."""
_REPORTS_WAIT_S: Final = 5.0
"""The part of it for the nodes' reports, which are outdated just after a start or an election."""
_POLL_S: Final = 0.1
_LAYOUTS: Final = {True: "every node gets a copy of all data", False: "only voters and read replicas keep the data"}
_log: Final = get_logger(__name__).limited(burst=3, interval_s=600.0)


class AutomaticRebalancer:
    """Runs on every node, and acts on the controller. Event loop only."""

    def __init__(
        self,
        settings: Settings,
        operations: RebalanceOperations,
        records: RebalanceRecords,
        usage: NodeUsage,
        health: ClusterHealth,
        catalog: Catalog,
        clock: Clock,
        me: str,
        controller: Callable[[], str | None],
    ) -> None:
        self._settings = settings
        self._operations = operations
        self._records = records
        self._usage = usage
        self._health = health
        self._catalog = catalog
        self._clock = clock
        self._me = me
        self._controller = controller
        self._timers = Timers()
        self._observed_s = -math.inf

    async def run_once(self) -> None:
        """Start a rebalance if one is due."""
        last, clock = self._records.latest, self._clock
        # Every node keeps its timers current: it may have to decide for a bulk load, or become the controller.
        self._timers.ages(self._health.topology, last, clock.monotonic_s(), clock.unix_ms())
        if self._controller() != self._me or (last is not None and last.is_active):
            self._timers.note_overload(None, self._clock.monotonic_s())
            return
        try:
            if self._clock.monotonic_s() >= self._observed_s + self._settings.split_after_s / SAMPLES:
                await self._follow_usage()
        except ThemisServerError as error:
            _log.warning("rebalance.step.failed", why=str(error))

    async def before_bulk_load(self, size_bytes: int) -> None:
        """Split for data that is about to come, and wait a while for that. The load goes on whatever happens here."""
        if size_bytes < self._settings.split_bytes / 2 or not self._settings.auto_split:
            return
        deadline_s = self._clock.monotonic_s() + _LOAD_WAITS_S
        if not await poll(self._may_split, _POLL_S, stop_after(_REPORTS_WAIT_S)):
            return
        try:
            started = await self._start(await self._observe(), size_bytes)
        except ThemisServerError as error:
            _log.warning("rebalance.step.failed", why=str(error))
            return
        if started is not None:
            await poll(partial(self._has_ended, started), _POLL_S, stop_after(deadline_s - self._clock.monotonic_s()))

    def _has_ended(self, job: Job) -> bool:
        latest = self._records.latest
        return latest is not None and latest.id >= job.id and not latest.is_active

    async def _follow_usage(self) -> None:
        if not self._may_split():
            if self._health.topology.fully_replicated:  # learners that are still being added take no reads yet
                self._timers.note_overload(None, self._clock.monotonic_s())
            return
        self._observed_s = self._clock.monotonic_s()
        seen = await self._observe()
        if await self._change_layout(seen):
            return
        overload = policy.find_overload(self._settings, self._health.topology, seen)
        self._timers.note_overload(overload, self._clock.monotonic_s())
        if await self._start(seen) is None and overload is not None:
            topology = self._health.topology
            if policy.weigh_shards(topology, seen, overload) is not topology:
                await self._records.change(lambda latest, job: (policy.weigh_shards(latest, seen, overload), job))

    async def _change_layout(self, seen: Observation) -> bool:
        """Begin or end full replication if that is due, and return whether it was."""
        choose, known = partial(policy.choose_layout, self._settings, seen=seen), self._health.topology
        if choose(known, self._records.latest) is known:
            return False
        topology, _ = await self._records.change(lambda latest, job: (choose(latest, job), job))
        _log.info("placement.changed", epoch=topology.epoch, why=_LAYOUTS[topology.fully_replicated])
        self._timers.note_overload(None, self._clock.monotonic_s())
        return True

    async def _start(self, seen: Observation, incoming_bytes: int = 0) -> Job | None:
        decide = partial(self._decide, self._health.topology.tokens_since, seen, incoming_bytes)
        if decide(self._health.topology, self._records.latest) is None:
            return None
        return await self._operations.start_decided(decide)

    def _decide(
        self, table_epoch: int, seen: Observation, incoming_bytes: int, topology: Topology, last: Job | None
    ) -> Decision | None:
        if topology.tokens_since != table_epoch:
            return None
        ages = self._timers.ages(topology, last, self._clock.monotonic_s(), self._clock.unix_ms())
        decision = policy.decide(self._settings, topology, last, seen, ages, incoming_bytes)
        if decision is not None and decision.obstacle:
            _log.warning("rebalance.postponed", needed=decision.job.reason, why=decision.obstacle)
            return None
        return decision

    def _may_split(self) -> bool:
        """A move would slow down a conversion, whose namespace is read-only meanwhile."""
        return self._settings.auto_split and not self._catalog.converting and self._are_shards_ready()

    def _are_shards_ready(self) -> bool:
        return all(map(self._health.is_ready, self._health.topology.shards_in_service))

    async def _observe(self) -> Observation:
        nodes = self._health.topology.nodes
        return await self._usage.observe([one for one in nodes if self._health.health(one.node_id).health != "down"])
