"""`server:` of a scenario and `given:` of a protocol case, read into a ServerPlan once their variables are known."""

from __future__ import annotations

from typing import Any, Final

from themis_conformance.format.faults import read_fault, read_node
from themis_conformance.format.fields import Fields
from themis_conformance.format_error import CaseFormatError
from themis_conformance.names import MODELS, NAME, InvalidUrn, parse_urn
from themis_conformance.plan import (
    CollectionPlan,
    EntityPlan,
    Limits,
    NamespacePlan,
    NodePlan,
    ReplicasPlan,
    ServerPlan,
    TlsPlan,
)

__all__ = ["STATE_KEYS", "read_label", "read_server"]

STATE_KEYS: Final = frozenset({"entities", "namespaces", "collections"})
"""The keys that also apply to a real server."""

_NODES_MAX: Final = 16
_SHARDS_MAX: Final = 64
_VERSION_MAX: Final = (1 << 53) - 1


def read_server(raw: dict[str, Any], namespace: str, path: str = "server") -> ServerPlan:
    """Read `server:` (or `given:`) after variable substitution; raises CaseFormatError.

    Args:
        raw: The object.
        namespace: The default namespace of collections.
        path: Its path in error messages.
    """
    fields = Fields(raw, path)
    nodes = fields.whole("nodes", 1, minimum=1) or 1
    shards = fields.whole("shards", 4, minimum=1) or 1
    if nodes > _NODES_MAX or shards > _SHARDS_MAX:
        raise CaseFormatError(f"at most {_NODES_MAX} nodes and {_SHARDS_MAX} shards", path)
    plan = ServerPlan(
        nodes=nodes,
        shards=shards,
        epoch=fields.whole("epoch", 1) or 0,
        entities=tuple(_entity(*item) for item in fields.items("entities")),
        namespaces=tuple(_namespace(*item) for item in fields.items("namespaces")),
        collections=tuple(_collection(*item, namespace) for item in fields.items("collections")),
        limits=_limits(fields),
        tokens=tuple(fields.texts("tokens")) if "tokens" in fields else None,
        down=tuple(read_node(element, at, nodes) for at, element in fields.items("down")),
        silent=tuple(read_node(element, at, nodes) for at, element in fields.items("silent")),
        labels=_labels(fields.table("labels"), nodes),
        replicas=_replicas(fields.table("replicas"), nodes, shards),
        fully_replicated=fields.flag("fully_replicated"),
        tls=_tls(fields),
        faults=tuple(read_fault(element, at, nodes) for at, element in fields.items("faults")),
    )
    fields.end()
    return plan


def _number(key: Any, path: str, nodes: int) -> int:
    return read_node(int(key) if isinstance(key, str) and key.isdigit() else key, path, nodes)


def _labels(raw: dict[str, Any], nodes: int) -> dict[int, NodePlan]:
    return {
        _number(key, "server.labels", nodes): read_label(label, NodePlan(), f"server.labels.{key}")
        for key, label in raw.items()
    }


def read_label(raw: Any, before: NodePlan, path: str) -> NodePlan:
    """Parse a node's labels. Omitted labels keep their values from `before`."""
    fields = Fields(raw, path)
    plan = NodePlan(
        fields.text("datacenter", before.datacenter) or "",
        fields.text("rack", before.rack) or "",
        fields.one_of("health", ("healthy", "degraded", "down"), before.health) or "",
        fields.one_of("kind", ("data", "read_replica"), before.kind) or "",
        fields.one_of("state", ("joining", "up", "leaving", "down"), before.state) or "",
        fields.text("version", before.version) or "",
    )
    fields.end()
    return plan


def _replicas(raw: dict[str, Any], nodes: int, shards: int) -> dict[str, ReplicasPlan]:
    found: dict[str, ReplicasPlan] = {}
    known = {f"shard_{number:03}" for number in range(1, shards + 1)}
    for shard, places in raw.items():
        path = f"server.replicas.{shard}"
        if shard not in known:
            raise CaseFormatError(f"unknown shard {shard!r}", "server.replicas")
        fields = Fields(places, path)
        voters = tuple(read_node(element, at, nodes) for at, element in fields.items("voters"))
        learners = tuple(read_node(element, at, nodes) for at, element in fields.items("learners"))
        fields.end()
        if not voters or len({*voters, *learners}) < len(voters) + len(learners):
            raise CaseFormatError("a shard needs at least one voter, and at most one replica per node", path)
        found[str(shard)] = ReplicasPlan(voters, learners)
    return found


def _entity(path: str, raw: Any) -> EntityPlan:
    fields = Fields(raw, path)
    urn = fields.need_text("urn")
    try:
        name = parse_urn(urn)
    except InvalidUrn as error:
        raise CaseFormatError(f"{urn!r} is not a valid URN: {error}", fields.at("urn")) from None
    document = fields.need("doc")
    if not isinstance(document, dict):
        raise CaseFormatError("a document must be an object", fields.at("doc"))
    version = fields.whole("version", minimum=1)
    if version is not None and version > _VERSION_MAX:
        raise CaseFormatError("a version must be at most 2^53-1", fields.at("version"))
    plan = EntityPlan(str(name), document, version, fields.text("save"))
    fields.end()
    return plan


def _name(text: str, path: str) -> str:
    if not NAME.fullmatch(text):
        raise CaseFormatError(f"{text!r} is not a valid name", path)
    return text


def _namespace(path: str, raw: Any) -> NamespacePlan:
    fields = Fields({"name": raw} if isinstance(raw, str) else raw, path)
    plan = NamespacePlan(_name(fields.need_text("name"), path), fields.table("options"))
    fields.end()
    return plan


def _collection(path: str, raw: Any, namespace: str) -> CollectionPlan:
    fields = Fields({"name": raw} if isinstance(raw, str) else raw, path)
    plan = CollectionPlan(
        _name(fields.need_text("name"), path),
        _name(fields.text("namespace", namespace) or "", path),
        fields.one_of("model", MODELS, "document") or "document",
        fields.table("options"),
    )
    fields.end()
    return plan


def _limits(fields: Fields) -> Limits:
    if "limits" not in fields:
        return Limits()
    limits = Fields(fields.take("limits"), fields.at("limits"))
    defaults = Limits()
    values = {name: limits.whole(name, getattr(defaults, name)) or 0 for name in Limits.__dataclass_fields__}
    limits.end()
    return Limits(**values)


def _tls(fields: Fields) -> TlsPlan | None:
    raw = fields.take("tls", False)
    if isinstance(raw, bool):
        return TlsPlan() if raw else None
    tls = Fields(raw, fields.at("tls"))
    plan = TlsPlan(tls.flag("client_certificates"), tls.flag("other_host"))
    tls.end()
    return plan
