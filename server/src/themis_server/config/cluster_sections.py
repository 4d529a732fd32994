"""The `[peer]`, `[cluster]` and `[metadata]` settings. The conventions of `sections` apply."""

from __future__ import annotations

from typing import Annotated, Final, Literal, TypeAlias

from msgspec import Meta, Struct

__all__ = ["Cluster", "Metadata", "Peer"]

_KIB: Final = 1 << 10
_MIB: Final = 1 << 20
_GIB: Final = 1 << 30

PATH: Final = {"path": True}
"""Marks a path setting: surrounding quotes are stripped and `~` is expanded."""
VERBATIM: Final = {"verbatim": True}
"""Marks a string that keeps its surrounding whitespace and quotes, as in earlier releases."""

MetadataKind: TypeAlias = Literal["embedded", "etcd"]


class Peer(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """The peer port, for node-to-node traffic. Disabled until it has certificates."""

    host: Annotated[
        str,
        Meta(
            min_length=1,
            description="Address to listen on for other nodes; any address is allowed, as TLS protects it.",
        ),
    ] = "127.0.0.1"
    port: Annotated[int, Meta(ge=0, le=65535, description="Port to listen on for other nodes; 0 picks a free one.")] = (
        9080
    )
    advertise: Annotated[
        str,
        Meta(
            description=(
                "HOST:PORT at which other nodes reach this one, published in the topology. Empty: use host and port."
            )
        ),
    ] = ""
    tls_cert: Annotated[
        str,
        Meta(
            extra=PATH,
            description=(
                "PEM file with this node's certificate from the cluster's CA (`themis-admin certs node`). "
                "Setting it with tls_key and tls_ca enables the peer port."
            ),
        ),
    ] = ""
    tls_key: Annotated[str, Meta(extra=PATH, description="PEM file with the private key of tls_cert.")] = ""
    tls_ca: Annotated[
        str,
        Meta(extra=PATH, description="PEM file with the cluster's CA; peers must present a certificate issued by it."),
    ] = ""
    allow_insecure: Annotated[
        bool,
        Meta(
            description=(
                "Open the peer port without TLS. For benchmarks, on a loopback address only. It admits the node's "
                "user and root."
            )
        ),
    ] = False
    frame_bytes_max: Annotated[
        int, Meta(ge=_MIB, le=_GIB, description="Largest frame accepted from a peer; a larger one closes the stream.")
    ] = 64 * _MIB
    queue_bytes_max: Annotated[
        int,
        Meta(
            ge=_MIB,
            le=16 * _GIB,
            description=(
                "Maximum bytes queued for one peer. Beyond it, Raft messages are dropped (Raft resends them) "
                "and RPCs are rejected."
            ),
        ),
    ] = 64 * _MIB
    connect_timeout_s: Annotated[
        float,
        Meta(
            ge=0.05, le=60, description="Timeout for connecting to a peer, including the TLS and protocol handshakes."
        ),
    ] = 2.0
    call_timeout_s: Annotated[
        float, Meta(ge=0.05, le=600, description="Default timeout of an RPC to another node.")
    ] = 10.0

    @property
    def enabled(self) -> bool:
        """Whether the node has a peer port."""
        return self.tls_cert != "" or self.allow_insecure


class Cluster(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Founding and joining a cluster, failure detection and replica repair."""

    seeds: Annotated[
        tuple[str, ...],
        Meta(
            description=(
                "Peer addresses (HOST:PORT) of a few nodes, the same on all nodes. A new node joins through them, and "
                "waits if there is no cluster yet: only `themis-admin init` founds one."
            )
        ),
    ] = ()
    secret_file: Annotated[
        str,
        Meta(
            extra=PATH,
            description=(
                "File with the secret that all nodes share, from `themis-server keys new`. It authorizes "
                "`themis-admin init` and joins through seeds, and is read for each."
            ),
        ),
    ] = ""
    admin_password_file: Annotated[
        str,
        Meta(
            extra=PATH,
            description=(
                "File with the first password of the user admin. A cluster that is founded with it enforces access "
                "control on any address. Later changes of the file have no effect."
            ),
        ),
    ] = ""
    join: Annotated[
        tuple[str, ...],
        Meta(description="Peer addresses (HOST:PORT) of the cluster to join; read only at a node's first start."),
    ] = ()
    join_token_file: Annotated[
        str,
        Meta(
            extra=PATH,
            description="File with the token printed by `themis-admin join-token create`; read when joining.",
        ),
    ] = ""
    node_lease_s: Annotated[
        float,
        Meta(ge=0.5, le=600, description="A node that has not renewed its lease for this long is considered down."),
    ] = 9.0
    replace_after_s: Annotated[
        float,
        Meta(
            ge=1,
            le=2_592_000,
            description=(
                "Replicas of a node that has been down for this long are rebuilt on other nodes; canceled if "
                "the node returns."
            ),
        ),
    ] = 600.0
    moves_max: Annotated[
        int,
        Meta(ge=1, le=1024, description="Maximum shards moved concurrently for replacement, draining or balancing."),
    ] = 4
    auto_split: Annotated[
        bool,
        Meta(
            description=(
                "Keep small data on every node, split shards as data and load grow, even out their sizes, and spread "
                "their leaders by load. Give all nodes the same value."
            )
        ),
    ] = True
    split_bytes: Annotated[
        int,
        Meta(
            ge=64 * _KIB,
            le=1024 * _GIB,
            description=(
                "With auto_split: the size beyond which a shard is split, until each node has about one. From eight "
                "times this size, shards are halved up to about four per node, and from 64 times beyond that. A "
                "cluster with spare nodes instead keeps all data on each, until it has eight times this size."
            ),
        ),
    ] = 512 * _MIB
    split_cpu: Annotated[
        float,
        Meta(
            ge=0.01,
            le=64,
            description=(
                "With auto_split: the share of a core, or of a container's lower limit, from which a leader's process "
                "counts as busy. Its load is then spread over other nodes, if there are any."
            ),
        ),
    ] = 0.7
    split_after_s: Annotated[
        float,
        Meta(
            ge=1,
            le=3600,
            description=(
                "With auto_split: the period over which load is averaged. Splitting pauses for 30 periods after an "
                "operator's rebalance, and for 720 after a cancellation, failure, rollback, merge or removal."
            ),
        ),
    ] = 120.0
    auto_finalize: Annotated[
        bool,
        Meta(
            description=(
                "Finalize an upgrade as soon as all nodes run the new release. Otherwise its features wait for "
                "`themis-admin upgrade finalize`, and until then every node can return to the previous release."
            )
        ),
    ] = False
    hedge_reads: Annotated[
        bool,
        Meta(description="Send a bounded or eventual read to a second replica when the first is unusually slow."),
    ] = True
    leader_wait_s: Annotated[
        float,
        Meta(
            ge=0,
            le=60,
            description="How long a request waits for a leaderless shard to elect a leader before it is rejected.",
        ),
    ] = 3.0

    @property
    def contacts(self) -> tuple[str, ...]:
        """The peer addresses at which the node looks for its cluster; without any, a new node founds one."""
        return self.seeds or self.join


class Metadata(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Where the topology and the catalog are stored."""

    store: Annotated[
        MetadataKind,
        Meta(description="embedded: in the cluster itself, with no external service; etcd: in an etcd cluster."),
    ] = "embedded"
    voters_max: Annotated[
        int, Meta(ge=1, le=7, description="Embedded: maximum voters in the metadata group; other nodes are learners.")
    ] = 5
    etcd_endpoints: Annotated[
        tuple[str, ...], Meta(description="etcd: HOST:PORT of its members; the next is tried when one fails.")
    ] = ()
    etcd_prefix: Annotated[
        str,
        Meta(
            extra=VERBATIM,
            min_length=1,
            description="etcd: prefix of all keys, so that one etcd can serve several clusters.",
        ),
    ] = "/themis/"
    etcd_ca: Annotated[
        str, Meta(extra=PATH, description="etcd: PEM file with the CA of its servers; empty: no TLS.")
    ] = ""
    etcd_cert: Annotated[str, Meta(extra=PATH, description="etcd: PEM file with this node's client certificate.")] = ""
    etcd_key: Annotated[str, Meta(extra=PATH, description="etcd: PEM file with the private key of etcd_cert.")] = ""
    etcd_timeout_s: Annotated[float, Meta(ge=0.1, le=60, description="etcd: request timeout.")] = 3.0
