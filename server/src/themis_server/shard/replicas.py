"""The registry of this node's replicas, by shard and by Raft group. It changes with the topology."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Final

from themis_server.shard.node_guard import NodeGuard
from themis_server.shard.replica import Replica

_GUARDS_MAX: Final = 4096


class Replicas:
    """The replicas that this node has now. Belongs to the event loop."""

    def __init__(self, replicas: Iterable[Replica] = (), on_lag: Callable[[float], None] = lambda _: None) -> None:
        """Serve these replicas; `on_lag` becomes the `Replica.on_lag` of every data shard."""
        self._on_lag = on_lag
        self.by_shard: dict[str, Replica] = {}
        """The replicas of data shards; any other shard is hosted only on other nodes."""
        self.by_group: dict[int, Replica] = {}
        """The replicas of data shards, and of the metadata (group 0) if it is hosted here."""
        self.quarantined: frozenset[int] = frozenset()
        """The groups whose replica is missing here because it is damaged."""
        self._guards: dict[tuple[int, ...], NodeGuard] = {}
        for replica in replicas:
            self.add(replica)

    def add(self, replica: Replica) -> None:
        """Serve a replica from now on."""
        self._guards.clear()
        self.by_group[replica.group] = replica
        if replica.group:
            replica.on_lag = self._on_lag
            self.by_shard[replica.shard_id] = replica

    def remove(self, group: int) -> None:
        """Stop serving the replica of a group, if there is one."""
        self._guards.clear()
        replica = self.by_group.pop(group, None)
        if replica is not None:
            self.by_shard.pop(replica.shard_id, None)

    def guard(self, ranges_since: Mapping[int, int], groups: tuple[int, ...]) -> NodeGuard | None:
        """Return the guard of some groups of a shard map, or of all; None unless each has a readable replica here."""
        guard = self._guards.get(groups)
        if guard is not None and guard.ranges_since is ranges_since and guard.is_intact():
            return guard
        if not self.by_group.keys() >= (wanted := set(groups or ranges_since)):
            return None
        guard = NodeGuard(list(map(self.by_group.__getitem__, sorted(wanted))), ranges_since)
        if not guard.is_readable:
            return None
        if len(self._guards) >= _GUARDS_MAX:  # the groups of a fragment vary with their leaders
            self._guards.clear()
        self._guards[groups] = guard
        return guard

    def version(self, shard_id: str) -> int:
        """Return the version that the replica of a shard has applied; 0 if there is none."""
        replica = self.by_shard.get(shard_id)
        return 0 if replica is None else replica.view.version
