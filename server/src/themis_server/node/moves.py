"""Creates the node's service for range moves, with its load monitor and metrics."""

from __future__ import annotations

from collections.abc import Callable

from themis_server.clock import Clock
from themis_server.gateway.shards import Shards
from themis_server.maintenance.moves.pacing import LoadMonitor
from themis_server.maintenance.moves.service import MoveService
from themis_server.metadata.topology_manager import TopologyManager
from themis_server.observability.instruments import Instruments
from themis_server.storage.engine import ReadView


def move_service(
    shards: Shards, topology: TopologyManager, take_view: Callable[[], ReadView], metrics: Instruments, clock: Clock
) -> MoveService:
    """Return the service that drives the moves of the shards that this node leads."""
    host = shards.routing.local_host
    load = LoadMonitor(lambda: host.requests + sum([one.requests for one in metrics.operations()]), clock)
    host.is_busy = load.is_busy
    service = MoveService(shards, topology.change, take_view, load.is_busy, clock)
    service.on_cutover = metrics.cutover_seconds.observe
    return service
