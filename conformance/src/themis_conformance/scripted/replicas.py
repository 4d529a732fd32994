"""Selects the replica that serves a request, and reports its staleness in the response headers.

A request that a node may not serve is served by the leader immediately. The replicas of a *held* node stop advancing:
they serve reads that allow staleness, unless the session has seen newer data.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from themis_conformance.names import NAME
from themis_conformance.scripted.call import Call
from themis_conformance.scripted.problems import Rejection
from themis_conformance.scripted.store import Store
from themis_conformance.scripted.topology import ClusterTopology, node_id

__all__ = ["Replicas", "ServingReplica"]

_FOLLOWERS_LAG_MS: Final = 5
_HELD_LAG_MS: Final = 60_000
_MAX_LAG_MS: Final = 5_000
_VERSION_MAX: Final = (1 << 53) - 1
_WEAKER: Final = ("leader", "follower", "learner")


@dataclass(frozen=True)
class ServingReplica:
    """The replica that serves a request for a shard.

    Attributes:
        shard: The shard.
        node: The number of the node; None while the shard has no leader.
        role: The replica's role.
        lag_ms: Its maximum lag.
        as_of: The newest version that it has, or None if it is up to date.
    """

    shard: str
    node: int | None
    role: str
    lag_ms: int
    as_of: int | None = None


class Replicas:
    """Selects serving replicas.

    Args:
        shape: Nodes and leaders.
        store: The data.
    """

    def __init__(self, shape: ClusterTopology, store: Store) -> None:
        self._topology = shape
        self._store = store

    def for_read(self, call: Call, query: dict[str, str], shard: str) -> ServingReplica:
        """Select the replica for a read. Raise Rejection for an invalid session token."""
        session = _session(call)
        asked, held = call.node, self._topology.held.get(call.node)
        role = self._topology.role_of(asked, shard)
        level = query.get("consistency", "strong")
        if role in (None, "leader") or (
            level == "strong" and (held is not None or not self._topology.fully_replicated)
        ):
            return self.leader(shard)
        lag_ms = _FOLLOWERS_LAG_MS if held is None else _HELD_LAG_MS
        too_old = level == "bounded" and lag_ms > int(query.get("max_lag_ms", _MAX_LAG_MS))
        unseen = held is not None and session.get(shard, 0) > held
        if too_old or unseen:
            return self.leader(shard)
        return ServingReplica(shard, asked, role, lag_ms, held)

    def leader(self, shard: str) -> ServingReplica:
        """Return the shard's leader replica."""
        return ServingReplica(shard, self._topology.leaders[shard], "leader", 0)

    def shard_of(self, uuid: str) -> str:
        """The shard of a uuid."""
        return self._topology.ring.shard_of(uuid)

    def headers(self, serving: ServingReplica, *, version: int | None = None, read: bool = True) -> dict[str, str]:
        """Build the headers of a single-shard response. `version` is the result of a write."""
        headers = {"Themis-Role": serving.role}
        if serving.node is not None:
            headers["Themis-Node"] = node_id(serving.node)
        if read:
            headers["Themis-Lag-Ms"] = str(serving.lag_ms)
        seen = self._store.seen(serving.shard, serving.as_of) if version is None else version
        if seen:
            headers["Themis-Session"] = f"{serving.shard}:{seen}"
        return headers

    def headers_of_many(self, asked: int, servings: list[ServingReplica], *, read: bool = True) -> dict[str, str]:
        """Build the headers of a multi-shard response: the coordinator, the weakest role and the largest lag."""
        if not servings:
            return {}
        headers = {
            "Themis-Node": node_id(asked),
            "Themis-Role": max((serving.role for serving in servings), key=_WEAKER.index),
        }
        if read:
            headers["Themis-Lag-Ms"] = str(max(serving.lag_ms for serving in servings))
        seen = {serving.shard: self._store.seen(serving.shard, serving.as_of) for serving in servings}
        token = ",".join(f"{shard}:{version}" for shard, version in sorted(seen.items()) if version)
        return headers | ({"Themis-Session": token} if token else {})

    def all_shards(self, call: Call, query: dict[str, str]) -> list[ServingReplica]:
        """Select a replica for each shard."""
        return [self.for_read(call, query, shard) for shard in self._topology.leaders]


def _session(call: Call) -> dict[str, int]:
    text = call.headers.get("themis-session")
    found: dict[str, int] = {}
    for part in text.split(",") if text is not None else ():
        shard, _, version = part.strip(" \t").partition(":")
        digits = version.isascii() and version.isdigit() and not version.startswith("0")
        if not NAME.fullmatch(shard) or not digits or int(version) > _VERSION_MAX:
            raise Rejection("invalid_header", f"Invalid session token entry {part!r}.", {"parameter": "Themis-Session"})
        found[shard] = max(found.get(shard, 0), int(version))
    return found
