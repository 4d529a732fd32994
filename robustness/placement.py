"""Creates the namespaces of a run with a placement, and verifies that they have it."""

from __future__ import annotations

from http import HTTPStatus
from typing import Any, Final, Literal, get_args

from robustness.cluster import Cluster, Node
from robustness.probe import ask_json
from tools.cluster import process
from tools.cluster.state import ClusterError
from tools.waiting import wait_for

Placement = Literal["hashed", "colocated"]
PLACEMENTS: Final[tuple[Placement, ...]] = get_args(Placement)
_TIMEOUT_S: Final = 30.0


def create_namespace(cluster: Cluster, name: str, placement: Placement) -> None:
    """Create a namespace unless it exists; a colocated one becomes a target of faults. Raises `ClusterError`."""
    cluster.wait_settled()
    node = next(iter(cluster.nodes.values()))
    status, body = process.ask(node.state, "POST", "/namespaces", {"name": name, "placement": placement}, _TIMEOUT_S)
    if status not in (HTTPStatus.CREATED, HTTPStatus.CONFLICT):
        raise ClusterError(f"cannot create the {placement} namespace {name}: {status} {body.decode(errors='replace')}")
    verify_placement(cluster, name, placement)
    if placement == "colocated":
        cluster.tenants[name] = _describe(node, name)["placement_key"]


def verify_placement(cluster: Cluster, name: str, placement: Placement) -> None:
    """Raise `ClusterError` unless every node reports this placement for a namespace."""
    for node in cluster.nodes.values():
        found = _describe(node, name).get("placement", "hashed")  # releases before 0.5 have no other
        if found != placement:
            raise ClusterError(f"the namespace {name} is {found} on {node.id}, but this run needs it {placement}")


def _describe(node: Node, name: str) -> dict[str, Any]:
    found: dict[str, Any] = {}

    def has_answered() -> bool:
        found.update(ask_json(node.endpoint, f"/namespaces/{name}", _TIMEOUT_S) or {})
        return bool(found)

    wait_for(has_answered, f"{node.id} to describe the namespace {name}", _TIMEOUT_S, process.POLL_S)
    return found
