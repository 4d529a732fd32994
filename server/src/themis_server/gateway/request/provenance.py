"""Which replicas served a request, how stale they may be, and which shard versions the response reflects."""

from __future__ import annotations

from collections.abc import Mapping

import msgspec

from themis_server.metadata.topology.model import shard_id as shard_name
from themis_server.shard.consistency.read_guard import ROLES
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.statemachine.transactions.read_stamps import ReadStamp


class ServedBy(msgspec.Struct, frozen=True, gc=False):
    """The replica that served one shard: its maximum lag (None if unknown) and the shard version that it had.

    A struct, because one is created for every read.
    """

    node_id: str
    shard_id: str
    role: str
    lag_ms: int | None
    version: int
    others: tuple[ServedBy, ...] = ()
    """Further shards that contributed, because keys moved there during the read."""
    stamps: tuple[ReadStamp, ...] = ()


def advance_session(session: dict[str, int], versions: Mapping[str, int]) -> None:
    """Raise the versions of a session to at least some others."""
    if not session:
        session.update(versions)
    elif session != versions:
        for shard_id, version in versions.items():
            if version > session.get(shard_id, 0):
                session[shard_id] = version


class Provenance(msgspec.Struct, eq=False):
    """The replicas that served one request. The response is as weak and as stale as the worst of them."""

    local_node_id: str
    """This node."""
    nodes: set[str] = set()
    shards: set[str] = set()
    _role: int = 0
    _lag_ms: int | None = 0
    session: dict[str, int] = {}
    """Shard id -> the version seen."""
    stamps: list[ReadStamp] = []
    """Of the reads that are yet to be validated (see `shard.consistency.fractures`)."""
    has_replays: bool = False
    """For a batch, whether any of its outcomes is that of an earlier request."""

    def add(self, served: ServedBy) -> None:
        """Record a response; the session keeps each shard's highest version."""
        self.nodes.add(served.node_id)
        self.shards.add(served.shard_id)
        if served.role != "leader":
            self._role = max(self._role, ROLES.index(served.role) if served.role in ROLES else 1)
        if served.lag_ms is None or self._lag_ms is None:
            self._lag_ms = None
        elif served.lag_ms > self._lag_ms:
            self._lag_ms = served.lag_ms
        if served.version > self.session.get(served.shard_id, 0):
            self.session[served.shard_id] = served.version
        self.stamps += served.stamps
        for other in served.others:
            self.add(other)

    def add_local(self, versions: Mapping[str, int]) -> None:
        """Record a query's read of local replicas. Its response reports neither their roles nor their lag."""
        self.nodes.add(self.local_node_id)
        self.shards.update(versions)
        advance_session(self.session, versions)

    def add_dependencies(self, vector: VersionVector, shard_ids: tuple[str, ...] = ()) -> None:
        """Record versions of unread shards whose writes the response reflects, as reported by `shard_ids`."""
        for group, version in vector:
            if version > self.session.get(shard_id := shard_name(group), 0):
                self.session[shard_id] = version

    def add_write(self, node_id: str, shard_id: str, version: int) -> None:
        """Record a leader's response to a write."""
        self.add(ServedBy(node_id, shard_id, ROLES[0], 0, version))

    def merge(self, other: Provenance) -> None:
        """Record the responses that another part of the request got."""
        self.stamps += other.stamps
        self.nodes |= other.nodes
        self.shards |= other.shards
        self._role = max(self._role, other._role)
        self._lag_ms = None if self._lag_ms is None or other._lag_ms is None else max(self._lag_ms, other._lag_ms)
        advance_session(self.session, other.session)

    @property
    def empty(self) -> bool:
        """Whether no replica has responded."""
        return not self.nodes

    @property
    def node_id(self) -> str:
        """The node that served the request; if several did, this one, which merged their responses."""
        return next(iter(self.nodes)) if len(self.nodes) == 1 else self.local_node_id

    @property
    def role(self) -> str:
        """The weakest role among the replicas."""
        return ROLES[self._role]

    @property
    def lag_ms(self) -> int | None:
        """The largest lag among them; None if one is not known."""
        return self._lag_ms
