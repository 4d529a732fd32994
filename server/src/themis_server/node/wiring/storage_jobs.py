"""Builds the background jobs that look after this node's own storage."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from functools import partial

from themis_server.clock import Clock
from themis_server.config import Storage
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.node.background.cache_keeper import CacheKeeper
from themis_server.node.background.space_reclaimer import SpaceReclaimer
from themis_server.node.storage.start_room import keep_ballast
from themis_server.node.storage.stores import Stores
from themis_server.node.wiring.services import Services
from themis_server.replication.thread import DriverThread
from themis_server.storage.databases import Databases


def storage_jobs(
    stores: Stores, catalog: Catalog, storage: Storage, clock: Clock, raft: DriverThread, services: Services
) -> dict[str, Callable[[], Awaitable[None]]]:
    """Return the jobs by their names."""
    databases, ledger = Databases(stores.log, stores.state), stores.state.garbage
    assert ledger is not None
    reclaimer = SpaceReclaimer(
        databases,
        ledger,
        stores.space,
        clock,
        services.admission,
        raft.trim_logs,
        services.release_files,
        services.has_moves,
    )
    return {
        **CacheKeeper(stores, catalog, storage.pinned_collections).tasks(),
        "space-reclamation": reclaimer.run,
        "ballast": partial(keep_ballast, stores.directory.path, stores.space),
        "history-retention": services.history_retention.run,
    }
