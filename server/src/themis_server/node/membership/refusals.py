"""Decides whether a running node refuses requests, and which it still serves so that an operator can end that."""

from __future__ import annotations

from typing import Final

from themis_server.api.edge import PROBES, Edge
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology.model import Topology
from themis_server.node.membership import upgrade_gate

_WHILE_UNCONFIRMED: Final = upgrade_gate.OPERATIONS - {"getTopology"}
"""A client that knows both sites must not take its topology from one that may have been replaced."""


def update_refusal(
    edge: Edge, topology: Topology, split_brain: str | None, unconfirmed: ThemisServerError | None
) -> None:
    """Apply the most severe reason; `unconfirmed` is that of the `PrimaryGuard`."""
    if split_brain is None and unconfirmed is not None:
        edge.refusal, edge.refusal_code, edge.exempt = unconfirmed.detail, unconfirmed.code, _WHILE_UNCONFIRMED
    else:
        edge.refusal, edge.refusal_code = split_brain or upgrade_gate.reason(topology), ErrorCode.NOT_READY
        edge.exempt = PROBES if split_brain else upgrade_gate.OPERATIONS
