"""Defines every setting of a node: type, bounds, default and description.

The loader takes types and bounds from here; `config print` and docs/reference/configuration.md take the descriptions. A
name ends in its unit (`_bytes`, `_s`, `_ms`, `_ticks`). A setting that must never be printed is marked
`extra={"secret": True}`.
"""

from __future__ import annotations

import ipaddress
from pathlib import Path
from typing import Annotated, Final, Literal, TypeAlias

from msgspec import Meta, Struct, field

from themis_server.config.audit_sections import Audit
from themis_server.config.backup_sections import Backup
from themis_server.config.cluster_sections import PATH, Cluster, Metadata, Peer
from themis_server.config.encryption_sections import Encryption
from themis_server.config.file_sections import Files
from themis_server.config.history_sections import History
from themis_server.config.idempotency_sections import Idempotency
from themis_server.config.memory import Memory
from themis_server.config.oidc_sections import Oidc
from themis_server.config.query_sections import Query

__all__ = [
    "Audit",
    "Backup",
    "Catalog",
    "Cluster",
    "Config",
    "Encryption",
    "Files",
    "Http",
    "Idempotency",
    "Limits",
    "Log",
    "Metadata",
    "Node",
    "Peer",
    "Query",
    "Raft",
    "Shards",
    "Storage",
    "is_loopback",
]

_KIB: Final = 1 << 10
_MIB: Final = 1 << 20
_GIB: Final = 1 << 30

NAME_PATTERN: Final = r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}$"

LogFormat: TypeAlias = Literal["auto", "console", "json"]
NodeKind: TypeAlias = Literal["data", "read_replica"]
LogLevel: TypeAlias = Literal["debug", "info", "warning", "error"]


def is_loopback(host: str) -> bool:
    """Tell whether `host` can only be reached from this machine: 127.0.0.0/8, ::1 or the name `localhost`.

    Any other name counts as reachable: what it resolves to may change after the check.
    """
    if host.lower() == "localhost":
        return True
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


class Node(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """The node's identity, location and data directory."""

    id: Annotated[
        str,
        Meta(
            pattern=NAME_PATTERN,
            description="Name of this node, unique in its cluster. It is written into the data directory at the "
            "first start and must not change afterwards.",
        ),
    ] = "node-1"
    data_dir: Annotated[
        str,
        Meta(
            extra=PATH,
            min_length=1,
            description=(
                "Directory for the Raft log and the data; created if missing. A relative path is resolved "
                "against the working directory. Only one process can use it at a time."
            ),
        ),
    ] = "./data"
    datacenter: Annotated[
        str, Meta(pattern=NAME_PATTERN, description="Datacenter of this node. Replicas are spread over datacenters.")
    ] = "dc1"
    rack: Annotated[
        str,
        Meta(
            pattern=NAME_PATTERN,
            description="Rack or availability zone of this node. Nodes in one failure domain share a name.",
        ),
    ] = "rack1"
    cluster: Annotated[
        str,
        Meta(
            pattern=NAME_PATTERN,
            description="Name of the cluster. It is written into the data directory at the first start, so that "
            "a node never joins the wrong one.",
        ),
    ] = "themis"
    kind: Annotated[
        NodeKind,
        Meta(
            description=(
                "data: holds voting replicas; read_replica: holds non-voting replicas of all shards, which "
                "serve only bounded and eventual reads."
            )
        ),
    ] = "data"
    processes: Annotated[
        int, Meta(ge=1, le=64, description="How many nodes to run as one machine, on consecutive ports.")
    ] = 1

    @property
    def data_path(self) -> Path:
        """`data_dir` as an absolute path."""
        return Path(self.data_dir).expanduser().absolute()


class Http(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """The client port."""

    host: Annotated[
        str,
        Meta(
            min_length=1,
            description=(
                "Address to listen on. On any but a loopback address (127.0.0.0/8, ::1, localhost) the node uses TLS, "
                "and a new cluster requires a login, unless tls_client_ca or allow_open is set."
            ),
        ),
    ] = "127.0.0.1"
    port: Annotated[
        int, Meta(ge=0, le=65535, description="Port to listen on; 0 picks a free one and logs it at startup.")
    ] = 8080
    advertise: Annotated[
        str,
        Meta(
            description=(
                "URL at which clients reach this node (`https://db1.example.org:8080`), published in the "
                "topology. Empty: derived from host and port."
            )
        ),
    ] = ""
    tls_cert: Annotated[
        str,
        Meta(
            extra=PATH,
            description=(
                "PEM file with the certificate chain of the client port. Set together with tls_key; the port "
                "then accepts only HTTPS, TLS 1.2 or newer. Empty, where host requires TLS: peer.tls_cert, else a "
                "generated certificate."
            ),
        ),
    ] = ""
    tls_key: Annotated[
        str,
        Meta(
            extra=PATH,
            description="PEM file with the private key of tls_cert; it should be readable only by its owner.",
        ),
    ] = ""
    tls_client_ca: Annotated[
        str,
        Meta(
            extra=PATH,
            description=(
                "PEM file with CA certificates. When set, clients must present a certificate issued by one of them."
            ),
        ),
    ] = ""
    cors_origins: Annotated[
        tuple[str, ...],
        Meta(
            description=(
                'Origins allowed to make cross-origin (CORS) requests, each as scheme://host[:port]. "*" is '
                "rejected: without user accounts, it would open the node to every page its operator visits."
            )
        ),
    ] = ()
    trusted_proxies: Annotated[
        tuple[str, ...],
        Meta(description="Addresses or networks of reverse proxies that name the client in a header."),
    ] = ()
    trusted_proxy_header: Annotated[
        str,
        Meta(
            pattern=r"^[A-Za-z0-9_-]*$",
            description="The header in which trusted proxies name the client, such as X-Forwarded-For, Forwarded or "
            "X-Real-IP. Empty: either of the first two, unless they disagree.",
        ),
    ] = ""
    console_dir: Annotated[
        str,
        Meta(extra=PATH, description="Directory with a build of the web console to serve. Empty: the bundled one."),
    ] = ""
    allow_open: Annotated[
        bool,
        Meta(
            description=(
                "Require no credentials of other users and machines, and generate no certificate and no first admin. "
                "Until access is enforced, whoever reaches the port can read and drop everything."
            )
        ),
    ] = False

    @property
    def tls(self) -> bool:
        """Whether the client port speaks HTTPS."""
        return self.tls_cert != ""

    @property
    def loopback(self) -> bool:
        """Whether the port is reachable from this machine only."""
        return is_loopback(self.host)

    @property
    def requires_login(self) -> bool:
        """Whether only TLS and access control can protect the port, and the node must see to both."""
        return not (self.loopback or self.tls_client_ca or self.allow_open)

    @property
    def trusts_only_owner(self) -> bool:
        """Whether all but the node's user and root need credentials in every access mode."""
        return self.loopback and not (self.tls_client_ca or self.allow_open)

    def endpoint(self, port: int | None = None) -> str:
        """Return the URL that the topology publishes; `port` is the bound one where the setting is 0."""
        if self.advertise:
            return self.advertise.rstrip("/")
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{'https' if self.tls else 'http'}://{host}:{self.port if port is None else port}"


class Postgres(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Read-only SQL over the PostgreSQL protocol."""

    port: Annotated[
        int,
        Meta(
            ge=0,
            le=65535,
            description=(
                "Port to listen on, such as 5432; 0 opens none. It has the address, the certificates and the access "
                "rules of the client port."
            ),
        ),
    ] = 0


class Limits(Struct, frozen=True, cache_hash=True, kw_only=True, forbid_unknown_fields=True):
    """Limits on client requests. Exceeding one returns an error that names it."""

    body_bytes_max: Annotated[
        int, Meta(ge=_KIB, le=64 * _MIB, description="Maximum body size of a request for one entity or one setting.")
    ] = _MIB
    batch_bytes_max: Annotated[
        int, Meta(ge=_KIB, le=256 * _MIB, description="Maximum body size of a batch request; at least body_bytes_max.")
    ] = 8 * _MIB
    query_bytes_max: Annotated[
        int,
        Meta(
            ge=_KIB,
            le=256 * _MIB,
            description=(
                "Maximum body size of a query, including bind parameters. Raised to body_bytes_max and capped "
                "at bodies_bytes_max."
            ),
        ),
    ] = 16 * _MIB
    bodies_bytes_max: Annotated[
        int,
        Meta(
            ge=_MIB,
            le=64 * _GIB,
            description=(
                "Maximum total size of request bodies being received or held by queries. Further requests get "
                "429 with Retry-After, as do reads once four times this amount of large responses is still unsent. "
                "At least batch_bytes_max."
            ),
        ),
    ] = 256 * _MIB
    batch_items_max: Annotated[int, Meta(ge=1, le=100_000, description="Maximum items in a batch.")] = 10_000
    batch_response_bytes_max: Annotated[
        int,
        Meta(
            ge=_KIB,
            le=_GIB,
            description=(
                "Maximum size of a batch response; items beyond it get the error batch_response_limit. At "
                "least body_bytes_max."
            ),
        ),
    ] = 32 * _MIB
    json_depth_max: Annotated[
        int, Meta(ge=1, le=200, description="Maximum nesting depth of arrays and objects in a body.")
    ] = 64
    headers_max: Annotated[int, Meta(ge=8, le=1024, description="Maximum header fields in a request.")] = 64
    header_bytes_max: Annotated[
        int,
        Meta(
            ge=256,
            le=64 * _KIB,
            description="Maximum size of a request header field; with OIDC at least 32 KiB. Grows like uri_bytes_max.",
        ),
    ] = 8 * _KIB
    uri_bytes_max: Annotated[
        int,
        Meta(
            ge=256,
            le=64 * _KIB,
            description="Maximum length of the request target. Beyond 200 shards, 48 bytes per shard are added.",
        ),
    ] = 8 * _KIB
    header_timeout_s: Annotated[
        float, Meta(ge=0.05, le=3600, description="Timeout for receiving all headers of a request.")
    ] = 5.0
    body_timeout_s: Annotated[
        float, Meta(ge=0.05, le=3600, description="Timeout for receiving the complete body of a request.")
    ] = 30.0
    idle_timeout_s: Annotated[
        float, Meta(ge=0.05, le=86_400, description="How long a keep-alive connection may be idle between requests.")
    ] = 60.0
    connections_per_address_max: Annotated[
        int, Meta(ge=1, le=1_000_000, description="Maximum open connections per client address.")
    ] = 200
    waiting_requests_max: Annotated[
        int,
        Meta(ge=64, le=1_000_000, description="Requests that may wait on an overloaded node before it refuses more."),
    ] = 128
    proposals_max: Annotated[
        int,
        Meta(
            ge=1,
            le=10_000_000,
            description=(
                "Maximum writes waiting to be committed, across all shards; further ones get 429 with Retry-After."
            ),
        ),
    ] = 10_000
    proposal_bytes_max: Annotated[
        int,
        Meta(
            ge=_MIB,
            le=16 * _GIB,
            description="Maximum bytes of writes waiting to be committed, across all shards. At least batch_bytes_max.",
        ),
    ] = 64 * _MIB
    request_timeout_s: Annotated[
        float,
        Meta(
            ge=0.05,
            le=3600,
            description=(
                "Timeout for processing a request after its body has arrived. A write that exceeds it returns "
                "outcome_unknown: it may still be applied."
            ),
        ),
    ] = 30.0
    strict_json: Annotated[
        bool, Meta(description="Reject documents with duplicate object keys (otherwise the last value wins).")
    ] = False
    background_share_min: Annotated[
        float,
        Meta(ge=0.01, le=1, description="The share of the time that background jobs get however busy the node is."),
    ] = 0.2
    drain_timeout_s: Annotated[
        float,
        Meta(ge=0, le=3600, description="How long a stopping node waits for in-flight requests before closing them."),
    ] = 20.0


class Shards(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Sharding. Read only when a cluster is created; from then on the values are stored in the topology."""

    count: Annotated[
        int,
        Meta(ge=1, le=2048, description="Shards (Raft groups) that a new cluster starts with."),
    ] = 1
    virtual_nodes: Annotated[
        int, Meta(ge=1, le=4096, description="Tokens of each shard on the hash ring of a new cluster.")
    ] = 150
    replicas: Annotated[
        int,
        Meta(
            ge=1,
            le=9,
            description="Replication factor of a new cluster. Shards have fewer replicas while there are fewer nodes.",
        ),
    ] = 3


class Raft(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Raft replication and its log."""

    tick_ms: Annotated[int, Meta(ge=5, le=10_000, description="Tick length. Heartbeats are two ticks apart.")] = 50
    heartbeat_ticks: Annotated[
        int, Meta(ge=1, le=100, description="Ticks between a leader's heartbeats; less than election_ticks.")
    ] = 2
    election_ticks: Annotated[
        int,
        Meta(
            ge=2,
            le=1000,
            description=(
                "Election timeout: ticks without a heartbeat before a node votes for another leader. The "
                "first-ranked voter of a group campaigns half a heartbeat interval later, and each further voter one "
                "heartbeat interval later, always within 2 x election_ticks."
            ),
        ),
    ] = 10
    fsync: Annotated[
        bool,
        Meta(
            description=(
                "Acknowledge a write only after it is synced to disk. Disable for benchmarks only: a power "
                "failure then loses acknowledged writes."
            )
        ),
    ] = True
    log_retain_bytes: Annotated[
        int,
        Meta(
            ge=_MIB,
            le=64 * _GIB,
            description=(
                "Log retained per shard for a lagging replica; one that is further behind gets a snapshot. A node with "
                "fewer than eight shards divides eight times this among them."
            ),
        ),
    ] = 64 * _MIB
    log_retain_shards: Annotated[
        int, Meta(ge=1, le=64, description="A node with fewer shards divides the retention of so many among them.")
    ] = 8
    snapshot_chunk_bytes: Annotated[
        int, Meta(ge=16 * _KIB, le=16 * _MIB, description="Chunk size for snapshot transfers.")
    ] = _MIB
    snapshot_bytes_per_s: Annotated[
        int,
        Meta(
            ge=64 * _KIB,
            le=64 * _GIB,
            description="Rate limit for the snapshots and bulk loads that a node sends, in bytes per second.",
        ),
    ] = 256 * _MIB
    snapshots_max: Annotated[
        int, Meta(ge=1, le=256, description="Maximum concurrent snapshot transfers per node, in each direction.")
    ] = 4
    log_compact_entries: Annotated[
        int, Meta(ge=100, le=100_000_000, description="Applied entries in a shard's log that trigger log compaction.")
    ] = 20_000
    log_compact_bytes: Annotated[
        int, Meta(ge=_MIB, le=64 * _GIB, description="Applied bytes in a shard's log that trigger log compaction.")
    ] = 2 * _MIB
    entry_bytes_max: Annotated[
        int,
        Meta(
            ge=4 * _KIB,
            le=64 * _MIB,
            description="Size up to which commands are batched into one log entry; a larger command gets its own.",
        ),
    ] = _MIB


class Storage(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """RocksDB and the disk."""

    block_cache_bytes: Annotated[
        int,
        Meta(ge=_MIB, le=1024 * _GIB, description="Size of the RocksDB block cache, shared by all shards of the node."),
    ] = 64 * _MIB
    entity_cache_bytes: Annotated[
        int,
        Meta(
            ge=0,
            le=1024 * _GIB,
            description="Size of the cache of recently read entities and index entries; 0 disables it.",
        ),
    ] = 64 * _MIB
    pinned_collections: Annotated[
        tuple[str, ...],
        Meta(
            description=(
                "Collections, each as NAMESPACE/COLLECTION, whose documents stay in the entity cache once they have "
                "been read, in up to half of it."
            )
        ),
    ] = ()
    index_filter_bytes: Annotated[
        int,
        Meta(
            ge=0,
            le=1024 * _GIB,
            description=(
                "Memory for Bloom filters of indexes that are often asked for absent values; one takes 4 bytes per "
                "document. 0 disables them."
            ),
        ),
    ] = 32 * _MIB
    write_buffer_bytes: Annotated[
        int, Meta(ge=_MIB, le=16 * _GIB, description="Size at which a RocksDB memtable is flushed to disk.")
    ] = 64 * _MIB
    max_open_files: Annotated[
        int,
        Meta(
            ge=0,
            le=1_000_000,
            description=(
                "Data files that RocksDB keeps open; each takes 10 KiB of memory. 0: as many as fit 1/32 "
                "of memory.budget_bytes and an eighth of the limit of open files, but at least 512."
            ),
        ),
    ] = 0
    disk_reserve_bytes: Annotated[
        int,
        Meta(
            ge=0,
            le=1024 * _GIB,
            description=(
                "Free disk space below which writes get 507, leaving room for the log, compaction and a clean "
                "shutdown. Reads still work."
            ),
        ),
    ] = 64 * _MIB
    scrub_bytes_per_s: Annotated[
        int, Meta(ge=1024, le=16 * _GIB, description="Rate at which the background scrub reads data to find damage.")
    ] = 4 * _MIB
    scrub_interval_s: Annotated[
        int, Meta(ge=0, le=31_536_000, description="Time between the starts of two scrub passes; 0 disables the scrub.")
    ] = 86_400
    change_feed_retention_s: Annotated[
        int, Meta(ge=0, le=31_536_000, description="How long changes are kept for the change feed.")
    ] = 86_400


class Catalog(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Namespaces and collections."""

    auto_create_namespaces: Annotated[
        bool, Meta(description="Create an unknown namespace on the first write to it; otherwise return 404.")
    ] = True
    auto_create_collections: Annotated[
        bool,
        Meta(
            description=(
                "Create an unknown collection on the first write to it; otherwise return 404. A namespace's "
                "own option overrides this."
            )
        ),
    ] = True
    default_placement: Annotated[
        Literal["hashed", "colocated"],
        Meta(description="The placement of a new namespace that names none, also one created by a first write."),
    ] = "hashed"


class Log(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """The node's own log, written to standard error."""

    format: Annotated[
        LogFormat,
        Meta(description="json: one object per line; console: human-readable; auto: console on a terminal, else json."),
    ] = "auto"
    level: Annotated[LogLevel, Meta(description="Minimum severity that is logged.")] = "info"
    slow_request_ms: Annotated[
        int, Meta(ge=0, le=3_600_000, description="Requests that take longer are logged as slow; 0 disables this.")
    ] = 500


class Config(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """The whole configuration of one node; every attribute is a section of the TOML file."""

    node: Node = field(default_factory=Node)
    http: Http = field(default_factory=Http)
    postgres: Postgres = field(default_factory=Postgres)
    limits: Limits = field(default_factory=Limits)
    shards: Shards = field(default_factory=Shards)
    raft: Raft = field(default_factory=Raft)
    peer: Peer = field(default_factory=Peer)
    cluster: Cluster = field(default_factory=Cluster)
    metadata: Metadata = field(default_factory=Metadata)
    memory: Memory = field(default_factory=Memory)
    storage: Storage = field(default_factory=Storage)
    encryption: Encryption = field(default_factory=Encryption)
    idempotency: Idempotency = field(default_factory=Idempotency)
    history: History = field(default_factory=History)
    catalog: Catalog = field(default_factory=Catalog)
    query: Query = field(default_factory=Query)
    files: Files = field(default_factory=Files)
    backup: Backup = field(default_factory=Backup)
    audit: Audit = field(default_factory=Audit)
    oidc: Oidc = field(default_factory=Oidc)
    log: Log = field(default_factory=Log)
