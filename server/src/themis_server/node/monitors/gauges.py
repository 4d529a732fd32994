"""Updates the node's polled metrics: pending writes, the read path, disk space and the cluster gauges."""

from __future__ import annotations

from typing import Any

from themis_server.gateway.coalescing import Coalescer
from themis_server.node.monitors.cluster_gauges import ClusterGauges, ClusterSources
from themis_server.node.replicas.driver_observer import DriverObserver
from themis_server.node.replicas.replication import ReplicationService
from themis_server.node.storage.stores import Stores
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.observability.metrics import set_total

_log = get_logger(__name__)


class Gauges:
    """Copies polled statistics into the metrics, once a second on the event loop."""

    def __init__(
        self,
        instruments: Instruments,
        observer: DriverObserver,
        stores: Stores,
        replication: ReplicationService,
        sources: ClusterSources,
        coalescer: Coalescer[Any],
    ) -> None:
        self._instruments = instruments
        self._observer = observer
        self._stores = stores
        self._replication = replication
        self._sources = sources
        self._coalescer = coalescer
        coalescer.on_wait = instruments.read_path.coalesce_wait_seconds.observe
        self._cluster = ClusterGauges(instruments.cluster, instruments.apply_lag_entries, sources)
        self._was_low = False
        self._update_disk()

    def update(self) -> None:
        """Update all polled metrics."""
        self._observer.flush()
        instruments, pending = self._instruments, self._replication.pending
        instruments.proposals_in_flight.set(pending.count)
        instruments.proposal_bytes_in_flight.set(pending.size_bytes)
        instruments.topology_epoch.set(self._sources.topology().epoch)
        self._update_read_path()
        self._update_disk()
        self._cluster.update()

    def _update_read_path(self) -> None:
        metrics, cache = self._instruments.read_path, self._stores.cache
        set_total(metrics.hits, cache.hits)
        set_total(metrics.negative_hits, cache.negative_hits)
        set_total(metrics.misses, cache.misses)
        set_total(metrics.evictions, cache.segments.evictions)
        set_total(metrics.warmed, cache.warmed)
        metrics.size_bytes.set(cache.size_bytes)
        metrics.protected_bytes.set(cache.segments.protected_bytes)
        metrics.pinned_bytes.set(cache.segments.pinned_bytes)
        set_total(metrics.filter_negatives, cache.filters.negatives)
        set_total(metrics.filter_false_positives, cache.filters.false_positives)
        metrics.filter_bytes.set(cache.filters.size_bytes)
        set_total(metrics.coalesced, self._coalescer.coalesced)

    def _update_disk(self) -> None:
        space = self._stores.space
        low = space.is_low()
        self._instruments.disk_free_bytes.set(space.free_bytes)
        self._instruments.disk_reserve_bytes.set(space.reserve_bytes)
        if low != self._was_low:
            self._was_low = low
            _log.warning(
                "disk.reserve.reached" if low else "disk.reserve.free",
                free_bytes=space.free_bytes,
                reserve_bytes=space.reserve_bytes,
            )
