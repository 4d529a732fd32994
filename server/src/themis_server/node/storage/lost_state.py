"""Lets a member start although its state database cannot be opened, so that the repair rebuilds all of it.

That is safe because every promise that Raft has made (terms, votes, entries) is in the log database, which must be
whole. All replicas stay in quarantine, and the damaged files stay as they are, until the peers have sent everything.
"""

from __future__ import annotations

from pathlib import Path

from themis_server.config import Config, Storage
from themis_server.metadata.topology.fencing import Fence
from themis_server.node.storage.local_values import restore_spare_copy
from themis_server.replication.log import Log
from themis_server.storage import watermark
from themis_server.storage.binding import Binding
from themis_server.storage.databases import dry_run
from themis_server.storage.tuning import Role


def can_rebuild_state(config: Config, path: Path, binding: Binding, storage: Storage) -> bool:
    """Whether the log is known to be whole, and peers have all of the node's shards; raises `EngineError`."""
    if not config.peer.enabled or watermark.read(path / Role.LOG.value) is None:
        return False
    with dry_run(path, binding, storage, is_state_lost=True) as databases:
        log, seen = Log(databases.log), Fence(restore_spare_copy(databases.state, databases.log)).seen
        for group in set(log.groups()).difference(log.installing()):
            log.recover(group)
    return seen is not None and len(seen.nodes) > 1 and all([one.voters != {config.node.id} for one in seen.shards])
