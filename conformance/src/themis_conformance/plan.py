"""Specification of a scripted cluster: initial data, nodes and faults."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Literal

from themis_conformance import __version__

__all__ = [
    "Action",
    "CannedResponse",
    "CollectionPlan",
    "EntityPlan",
    "FaultMatch",
    "FaultPlan",
    "Limits",
    "NamespacePlan",
    "NodePlan",
    "ReplicasPlan",
    "ServerPlan",
    "TlsPlan",
    "WrongShard",
]


@dataclass(frozen=True)
class EntityPlan:
    """An initial entity. `save` names the variable that receives its version."""

    urn: str
    doc: Any
    version: int | None = None
    save: str | None = None


@dataclass(frozen=True)
class NamespacePlan:
    """An initial namespace."""

    name: str
    options: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class CollectionPlan:
    """An initial collection."""

    name: str
    namespace: str
    model: str = "document"
    options: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Limits:
    """Size limits of the scripted cluster. The defaults match the real server's."""

    batch_items_max: int = 10_000
    batch_bytes_max: int = 8 << 20
    answer_items_max: int = 1 << 53
    answer_bytes_max: int = 32 << 20
    body_bytes_max: int = 1 << 20


@dataclass(frozen=True)
class NodePlan:
    """A node's labels in the topology."""

    datacenter: str = "dc1"
    rack: str = "rack1"
    health: str = "healthy"
    kind: str = "data"
    state: str = "up"
    version: str = __version__


@dataclass(frozen=True)
class ReplicasPlan:
    """The node numbers of a shard's replicas."""

    voters: tuple[int, ...]
    learners: tuple[int, ...] = ()


@dataclass(frozen=True)
class TlsPlan:
    """HTTPS settings.

    `client_certificates` requires a client certificate from the same CA. `other_host` presents a certificate issued for
    a different host.
    """

    client_certificates: bool = False
    other_host: bool = False


@dataclass(frozen=True)
class CannedResponse:
    """A response that replaces the real one. By default the request is not executed."""

    status: int | None = None
    code: str | None = None
    problem: dict[str, Any] | None = None
    headers: dict[str, str] = field(default_factory=dict)
    json: Any = None
    has_json: bool = False
    text: str | None = None


@dataclass(frozen=True)
class WrongShard:
    """A 421 redirect to node number `owner`, which is None if the owner is unknown."""

    epoch: int | None = None
    owner: int | None = None


@dataclass(frozen=True)
class ProxyFraming:
    """The correct response, framed as a proxy might send it.

    Attributes:
        framing: `chunked`, or `until_close`: without a length, ended by the connection's end.
        interim: Statuses of interim responses (1xx) to send first.
        cut: Whether to close the connection in the middle of the body.
    """

    framing: Literal["length", "chunked", "until_close"] = "length"
    interim: tuple[int, ...] = ()
    cut: bool = False


@dataclass(frozen=True)
class Action:
    """One fault, optionally preceded by a delay.

    Only the proxy supports `repeat` and `carried_out`.
    """

    delay_ms: int = 0
    answer: CannedResponse | None = None
    close: Literal["before", "after_commit"] | None = None
    truncate: int | None = None
    stall: Literal["before_headers", "in_body"] | None = None
    wrong_shard: WrongShard | None = None
    garbage: bool = False
    reset: bool = False
    items: dict[int | str, dict[str, Any]] | None = None
    relayed: ProxyFraming | None = None
    repeat: int = 1
    carried_out: bool = False


@dataclass(frozen=True)
class FaultMatch:
    """Selects requests that meet all given conditions. Empty `operations` matches all but getTopology."""

    node: int | None = None
    operations: tuple[str, ...] = ()
    urn: str | None = None
    headers: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class FaultPlan:
    """A fault rule: skip the first `skip` matches, then apply to the next `times` (None means all)."""

    match: FaultMatch
    action: Action
    skip: int = 0
    times: int | None = 1


@dataclass(frozen=True)
class ServerPlan:
    """The initial state of a scripted cluster."""

    nodes: int = 1
    shards: int = 4
    epoch: int = 1
    entities: tuple[EntityPlan, ...] = ()
    namespaces: tuple[NamespacePlan, ...] = ()
    collections: tuple[CollectionPlan, ...] = ()
    limits: Limits = field(default_factory=Limits)
    tokens: tuple[str, ...] | None = None
    down: tuple[int, ...] = ()
    silent: tuple[int, ...] = ()
    labels: dict[int, NodePlan] = field(default_factory=dict)
    replicas: dict[str, ReplicasPlan] = field(default_factory=dict)
    fully_replicated: bool = False
    tls: TlsPlan | None = None
    faults: tuple[FaultPlan, ...] = ()
