"""Raft log compaction: discards entries that are durable in the state and no longer needed for replication.

It takes three steps, because syncing the state can be slow and must not block the driver: `due` selects the entries,
the caller syncs the state, and `compact` discards them. The leader announces its log start (`Envelope.trimmed`) so that
followers, which do not track other replicas' progress, can compact as far.
"""

from __future__ import annotations

from collections.abc import Mapping

from themis_server.replication.disk import Disk
from themis_server.replication.group import Group
from themis_server.replication.log import Log
from themis_server.replication.peers import Peers
from themis_server.replication.replica_tasks import ReplicaTasks
from themis_server.replication.work import DriverLimits
from themis_server.storage.keys import METADATA_GROUP


class Compaction:
    """Compacts the logs of the driver's groups."""

    def __init__(
        self, groups: Mapping[int, Group], log: Log, disk: Disk, tasks: ReplicaTasks, peers: Peers, limits: DriverLimits
    ) -> None:
        self._groups = groups
        self._log = log
        self._disk = disk
        self._tasks = tasks
        self._peers = peers
        self._limits = limits

    def due(self, *, idle: bool) -> dict[int, int]:
        """Return {group: index up to which its log can be discarded} for the logs that need compaction.

        An `idle` node compacts all it can: a short log means a fast restart and little memory.
        """
        due = {}
        limits = self._limits
        shards = len(self._groups) - (METADATA_GROUP in self._groups)
        shard_bytes = limits.retain_bytes * max(limits.retain_shards, shards) // max(shards, 1)
        for group in self._groups.values():
            held = group.machine.state.applied_index - group.start.index
            if held > 0 and (idle or held >= limits.compact_entries or group.size.bytes >= limits.compact_bytes):
                index = group.compactable(limits.retain_bytes if group.id == METADATA_GROUP else shard_bytes)
                if index > group.start.index and not self._tasks.is_installing(group.id):
                    due[group.id] = index
        return due

    def compact(self, due: dict[int, int], spare_bytes: int) -> None:
        """Discard what `due` returned. A group may have been removed or have installed a snapshot since then."""
        write = self._log.new_write()
        for group_id, index in due.items():
            group = self._groups.get(group_id)
            if group is None or not group.start.index < index <= group.raft.applied:
                continue
            if self._tasks.is_installing(group_id):
                continue
            group.compact(index, write, spare_bytes)
            if group.is_leader:
                for member in sorted(group.others):
                    self._peers.outgoing.to(member).trimmed.append((group_id, group.start.index))
        if write:
            self._disk.log(write, 0, 0, must_sync=False)
        self._peers.flush()
