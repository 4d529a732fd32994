"""The cluster topology: nodes, shards, and the token table that maps key hashes to shards.

It is one value in the metadata store, changed by compare-and-swap; each change increments the epoch (`transitions`
defines the changes, `manager` applies them). A shard's entry is the *desired* state: its leader realizes it
through Raft membership changes, and node reports show whether it has. Leaders and node health are observed, not
decided, and are not part of the topology.
"""

from __future__ import annotations

import asyncio
from collections import deque
from typing import Final, Literal, TypeAlias
from weakref import WeakValueDictionary

import msgspec

from themis_server._generated.placement import TokenTable, build_token_table, shard_name
from themis_server.metadata.topology import packed_tokens, releases
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.storage.hash_ranges import Ranges
from themis_server.storage.ownership import FIRST_EPOCH

KEY: Final = "/topology"
NODES: Final = "/nodes/"
"""The prefix of the leased `NodeReport` of each live node."""

NodeState: TypeAlias = Literal["joining", "up", "leaving"]
NodeKind: TypeAlias = Literal["data", "read_replica"]
Role: TypeAlias = Literal["voter", "learner"]
Copyset: TypeAlias = tuple[str, ...]
MoveState: TypeAlias = Literal["copying", "committed", "canceling", "done", "canceled"]


class Node(msgspec.Struct, frozen=True):
    """One server process.

    `state` is its lifecycle state: joining (admitted but not yet started), up, or leaving (draining). `peer` is
    HOST:PORT of its peer port, empty if it has none. `instance` is a random id of its data directory, which
    distinguishes a restart from another directory under the same name.
    """

    node_id: str
    raft_id: int
    endpoint: str
    datacenter: str
    rack: str
    state: NodeState
    version: str
    peer: str = ""
    instance: str = ""
    kind: NodeKind = "data"
    is_standby: bool = False
    """Whether it is a read replica only because it is outside the primary datacenter (see `sites`)."""


class ReplicaPlacement(msgspec.Struct, frozen=True):
    """The placement of one replica: its node and its role."""

    node_id: str
    role: Role


class Shard(msgspec.Struct, frozen=True):
    """A Raft group and its desired replicas. `group` is its number in keys and in replication.

    `since` is the epoch that last changed the replicas, and `before` the previous replicas, to roll back to if the
    change becomes unnecessary before it completes. `replacing` is the node whose absence caused the change, if any.
    """

    shard_id: str
    group: int
    replicas: tuple[ReplicaPlacement, ...]
    since: int = 0
    before: tuple[ReplicaPlacement, ...] = ()
    replacing: str = ""
    ranges_since: int = FIRST_EPOCH
    """The epoch that last changed its hash ranges."""
    founder: str = ""
    """The node that creates the Raft group of an added shard; empty once the replicas have changed."""
    pinned: str = ""
    """The node on which an operator wants a voter and the leader, if any."""
    retired: int = 0
    """The epoch at which it was taken out of service (see `shard_changes`), or 0."""
    dedicated: int | None = None
    """The slot of the colocated namespace that it is reserved for: it gets no other tenant and no hashed data."""

    @property
    def has_initial_ranges(self) -> bool:
        """Whether no move has changed its hash ranges."""
        return self.ranges_since == FIRST_EPOCH

    @property
    def voters(self) -> frozenset[str]:
        """The nodes that should hold a voter."""
        return frozenset(replica.node_id for replica in self.replicas if replica.role == "voter")

    @property
    def node_ids(self) -> frozenset[str]:
        """The nodes that should hold a replica."""
        return frozenset(replica.node_id for replica in self.replicas)


class Pace(msgspec.Struct, frozen=True):
    """How fast a move works."""

    gradual: bool = True
    """Whether it yields to client requests on busy nodes."""
    bytes_per_s: int = 0
    """A limit on its transfer rate; 0 for none."""
    paused: bool = False
    """A paused move copies nothing. One that is committed or canceled still finishes."""


class Move(msgspec.Struct, frozen=True):
    """A transfer of hash ranges from one Raft group to another; `moves` has its life cycle."""

    id: int
    source: int
    target: int
    ranges: Ranges
    pace: Pace
    state: MoveState = "copying"
    attempt: int = 1
    """The only attempt at the cutover that may commit."""
    committed_at: int = 0
    """The epoch of its commit."""
    error: str = ""
    """Why it was canceled, unless an operator did that."""

    @property
    def is_active(self) -> bool:
        """Whether its shards still have work to do."""
        return self.state not in ("done", "canceled")


class Topology(msgspec.Struct, frozen=True):
    """Nodes, shards and tokens as of one epoch. Tokens are (16 hex digits, shard id), ascending.

    `replicas` is the replication factor: voters per shard, given enough nodes. `metadata` lists the desired members of
    group 0 (empty with an external store), last changed at epoch `metadata_since`. `removed` lists the instance ids of
    permanently removed nodes. `cluster` is the random id of the cluster. `release` is the newest release that all nodes
    have run at the same time (see `releases`), empty if unknown. `tokens_since` is the epoch that last changed the
    tokens.
    """

    epoch: int
    nodes: tuple[Node, ...]
    shards: tuple[Shard, ...]
    tokens: tuple[tuple[str, str], ...]
    replicas: int = 1
    metadata: tuple[ReplicaPlacement, ...] = ()
    removed: tuple[str, ...] = ()
    cluster: str = ""
    metadata_since: int = 0
    release: str = ""
    tokens_since: int = FIRST_EPOCH
    moves: tuple[Move, ...] = ()
    deleted_shards: tuple[int, ...] = ()
    """The groups of shards that no longer exist."""
    deleted_ranges_since: tuple[tuple[int, int], ...] = ()
    """Their groups and last `Shard.ranges_since`, in the order of deletion: how far a change feed must have got."""
    min_version: int = 0
    """Every shard that owns keys has reached it, and no replica serves reads below it. Conversions raise it, together
    with `tokens_since`.
    """
    shard_weights: tuple[tuple[int, int], ...] = ()
    """Groups with their relative load at the last overload, by which leaders are spread; others weigh 1."""
    primary: str = ""
    """The only datacenter that holds voters (see `sites`); empty if all may."""
    fully_replicated: bool = False
    """Whether every data node has a replica of every shard, as a learner where it does not vote (ADR 0076)."""
    copysets: tuple[Copyset, ...] = ()
    """The groups of nodes that should hold the same shards, as of the placer's last change (ADR 0084)."""

    @property
    def is_standalone(self) -> bool:
        """Whether this is a single node without a peer port, which other nodes cannot join."""
        return len(self.nodes) == 1 and not self.nodes[0].peer

    @property
    def voters_expected(self) -> int:
        """How many voters a healthy shard has."""
        return 1 if self.is_standalone else self.replicas

    @property
    def shards_in_service(self) -> tuple[Shard, ...]:
        """The shards that clients and operators see: all but the retired ones."""
        return tuple([shard for shard in self.shards if not shard.retired])

    @property
    def owners(self) -> frozenset[str]:
        """The ids of the shards that own keys."""
        return frozenset([owner for _, owner in self.tokens])

    def node(self, node_id: str) -> Node | None:
        """Return a node by its name."""
        for node in self.nodes:
            if node.node_id == node_id:
                return node
        return None

    def by_raft_id(self, raft_id: int) -> Node | None:
        """Return a node by its raft id."""
        for node in self.nodes:
            if node.raft_id == raft_id:
                return node
        return None

    def shard(self, shard_id: str) -> Shard | None:
        """Return a shard by its name."""
        for shard in self.shards:
            if shard.shard_id == shard_id:
                return shard
        return None

    def move(self, move_id: int) -> Move | None:
        """Return a move by its id."""
        for move in self.moves:
            if move.id == move_id:
                return move
        return None


class NodeReport(msgspec.Struct, frozen=True):
    """The status that a node publishes under its lease; a node without a report is down.

    Args:
        node_id: The reporting node.
        instance: The instance id of its data directory.
        health: healthy, or degraded for `reasons`.
        reasons: Why it is degraded, as sentences for an operator.
        led: The groups that it leads (0 is the metadata).
        unsettled: The led groups whose membership is not yet the desired one.
        lagging: The led groups with a voter too far behind to take over leadership.
        disk_free_bytes: Free bytes on its data disk.
        version: The release it runs.
        epoch: The latest epoch that changed a led group and was passed on to the replicas
            (`assignments.report_epoch`).
        full: Whether only the disk reserve is left, so that it accepts no replica.
        in_force: For each unsettled group that is waiting for an unavailable new member, the raft ids of its active
            voters and learners.
        repaired_ms: When it last repaired damaged data, in Unix milliseconds; 0 if not since it started.
        holds_upgrade: Whether its `cluster.auto_finalize` is off.
    """

    node_id: str
    instance: str
    health: Literal["healthy", "degraded"] = "healthy"
    reasons: tuple[str, ...] = ()
    led: tuple[int, ...] = ()
    unsettled: tuple[int, ...] = ()
    lagging: tuple[int, ...] = ()
    disk_free_bytes: int = 0
    version: str = ""
    epoch: int = 0
    full: bool = False
    in_force: dict[int, tuple[tuple[int, ...], tuple[int, ...]]] = {}
    repaired_ms: int = 0
    holds_upgrade: bool = False


def initial(
    node: Node,
    shard_count: int,
    virtual_nodes: int,
    *,
    replicas: int = 1,
    cluster: str = "",
    embedded: bool = True,
) -> Topology:
    """Return the topology of a new cluster: one node that holds every shard.

    Args:
        node: The first node.
        shard_count: The number of shards.
        virtual_nodes: Ring tokens per shard.
        replicas: The replication factor, reached once there are enough nodes.
        cluster: The random id of the cluster.
        embedded: Whether the cluster uses the embedded metadata store, so that group 0 needs members.
    """
    replica = ReplicaPlacement(node.node_id, "voter")
    shards = tuple(Shard(shard_id(n), n, (replica,)) for n in range(1, shard_count + 1))
    table = build_token_table([shard.shard_id for shard in shards], virtual_nodes)
    tokens = tuple((f"{token:016x}", owner) for token, owner in table)
    return Topology(
        1,
        (msgspec.structs.replace(node, state="up"),),
        shards,
        tokens,
        replicas=replicas,
        metadata=(replica,) if embedded else (),
        cluster=cluster,
        release=releases.common([node.version]),
    )


def group_name(group: int) -> str:
    """Return what messages call a Raft group."""
    return shard_id(group) if group else "the metadata group"


def shard_id(group: int) -> str:
    """Return the name of the shard that is Raft group `group`."""
    return shard_name(group)


class _Stored(Topology, frozen=True):
    """A topology whose `tokens` are empty, if it has `packed_tokens`.

    Earlier releases can still decode it, and so learn from `release` that they must not run.
    """

    packed_tokens: str = ""


_PACKED_SINCE: Final = "0.4"
_encoder = msgspec.json.Encoder()
_decoder = msgspec.json.Decoder(_Stored)
_report_decoder = msgspec.json.Decoder(NodeReport)


def encode(topology: Topology) -> bytes:
    """Return a topology as it is stored: with packed tokens, once every node can read them."""
    if not releases.at_least(topology.release, _PACKED_SINCE):
        return _encoder.encode(topology)
    fields = msgspec.structs.asdict(topology)
    return _encoder.encode({**fields, "tokens": (), "packed_tokens": packed_tokens.pack(topology.tokens)})


def decode(data: bytes) -> Topology:
    """Return a stored topology; raises `msgspec.ValidationError` or `msgspec.DecodeError`."""
    fields = msgspec.structs.asdict(_decoder.decode(data))
    if packed := fields.pop("packed_tokens"):
        try:
            fields["tokens"] = packed_tokens.unpack(packed)
        except ValueError as error:
            raise msgspec.ValidationError(f"invalid packed_tokens: {error}") from error
    return Topology(**fields)


def encode_report(report: NodeReport) -> bytes:
    """Return a report as it is stored."""
    return _encoder.encode(report)


def decode_report(data: bytes) -> NodeReport:
    """Return a stored report; raises `msgspec.ValidationError` or `msgspec.DecodeError`."""
    return _report_decoder.decode(data)


class CurrentTopology:
    """This node's current topology, with a way to wait for the next one."""

    def __init__(self, topology: Topology) -> None:
        self._changed = asyncio.Event()
        self._released = False
        self._maps: WeakValueDictionary[int, ShardMap] = WeakValueDictionary()
        self._recent_maps = deque[ShardMap](maxlen=16)
        """A read-only transaction may come back to any node with the map of its snapshot."""
        self._set_map(topology)
        self._set(topology)

    def _set(self, topology: Topology) -> None:
        self.current = topology
        self.epoch = topology.epoch
        self.groups = {shard.shard_id: shard.group for shard in topology.shards}

    def _set_map(self, topology: Topology) -> None:
        self.table_epoch = topology.tokens_since
        self.table = TokenTable.from_wire(topology.tokens)
        shards = [(shard.shard_id, shard.group, shard.ranges_since) for shard in topology.shards]
        self.shard_map = self._maps[self.table_epoch] = ShardMap(
            self.table_epoch, self.table, shards, topology.min_version
        )
        self._recent_maps.append(self.shard_map)

    def shard_map_at(self, table_epoch: int) -> ShardMap | None:
        """Return the current shard map, or a recent one, or one that something on this node still uses."""
        return self._maps.get(table_epoch)

    def update(self, topology: Topology) -> None:
        """Take a newer topology; an older one is ignored."""
        if topology.epoch > self.epoch:
            tokens, known = topology.tokens, self.current.tokens
            if topology.tokens_since != self.table_epoch or (tokens is not known and tokens != known):
                self._set_map(topology)
            self._set(topology)
            self._wake()

    def release(self) -> None:
        """Release the clients waiting in `wait_newer`, at shutdown."""
        self._released = True
        self._wake()

    def _wake(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()

    async def newer(self, epoch: int) -> None:
        """Wait until the topology is newer than `epoch`. For internal tasks, which continue during shutdown."""
        while self.epoch <= epoch:
            await self._changed.wait()

    async def wait_newer(self, epoch: int, timeout_s: float) -> bool:
        """Long-poll for a client until the topology is newer than `epoch`; return False on timeout or shutdown."""
        deadline_s = asyncio.get_running_loop().time() + timeout_s
        while self.epoch <= epoch:
            if self._released:
                return False
            remaining_s = deadline_s - asyncio.get_running_loop().time()
            if remaining_s <= 0:
                return False
            try:
                async with asyncio.timeout(remaining_s):
                    await self._changed.wait()
            except TimeoutError:
                return False
        return True
