"""Locality-aware ranking of nodes: same rack first, then same datacenter, then all others.

Candidates are sorted into *tiers* once per topology. Nodes in one tier are equivalent, and earlier tiers are better.
Nodes that are down are listed separately, as a last resort.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import groupby
from typing import NamedTuple

from themis._core.topology import NodeInfo
from themis.transport.message import Endpoint

__all__ = ["Locality", "Tiers"]


class Tiers(NamedTuple):
    """The candidates for a request, best first.

    Attributes:
        up: Tiers of the nodes that are serving.
        down: Tiers of the nodes that the cluster reports as down.
    """

    up: tuple[tuple[Endpoint, ...], ...]
    down: tuple[tuple[Endpoint, ...], ...]


class Locality:
    """The client's location, from which node distances are computed.

    Args:
        datacenter: The client's datacenter; with None, all nodes are equally near.
        rack: The client's rack; with None, all nodes of the datacenter are equally near.
    """

    __slots__ = ("_datacenter", "_rack")

    def __init__(self, datacenter: str | None = None, rack: str | None = None) -> None:
        self._datacenter = datacenter
        self._rack = rack

    def tiers(self, nodes: Iterable[NodeInfo]) -> Tiers:
        """Sort candidates: by distance, and of equally near ones the healthy before the degraded."""
        return Tiers(self._sorted(nodes, is_down=False), self._sorted(nodes, is_down=True))

    def _sorted(self, nodes: Iterable[NodeInfo], *, is_down: bool) -> tuple[tuple[Endpoint, ...], ...]:
        ranked = sorted([node for node in nodes if node.is_down is is_down], key=self._rank)
        return tuple(tuple(node.endpoint for node in tier) for _, tier in groupby(ranked, key=self._rank))

    def _rank(self, node: NodeInfo) -> tuple[int, bool]:
        return self._distance(node), node.is_degraded

    def _distance(self, node: NodeInfo) -> int:
        if self._datacenter is None:
            return 0
        if node.datacenter != self._datacenter:
            return 2
        return 0 if self._rack in (None, node.rack) else 1
