"""The parts of a graph search that hold no expressions: its edge collections, their weights, and its options."""

from __future__ import annotations

from typing import Literal as OneOf

from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.store import Collection
from themis_server.query.tree import Node


class EdgeSource(Node, frozen=True):
    """An edge collection and its direction: `_from` to `_to` (OUTBOUND), the reverse (INBOUND), or both."""

    collection: Collection
    direction: OneOf["OUTBOUND", "INBOUND", "ANY"]
    from_index: Index | None = None
    """The index for a vertex's outgoing edges, if one exists and the search needs it; `to_index` for incoming ones."""
    to_index: Index | None = None
    from_route: IndexRoute | None = None
    """Set if `from_index` is global."""
    to_route: IndexRoute | None = None


class EdgeWeight(Node, frozen=True):
    """The weight of an edge: a numeric attribute, with a default for edges that lack it."""

    attribute: str
    """If empty, every edge has the default weight."""
    default: float = 1


class WalkOptions(Node, frozen=True):
    """The visiting order and uniqueness constraints of a traversal."""

    order: OneOf["dfs", "bfs", "weighted"] = "dfs"
    unique_vertices: OneOf["none", "path", "global"] = "none"
    unique_edges: OneOf["none", "path"] = "path"
    vertex_collections: tuple[str, ...] = ()
    """Only vertices of these collections are visited; if empty, of any."""


class AlgorithmOptions(Node, frozen=True):
    """The options of PageRank; `iterations_max` also applies to label propagation."""

    damping: float = 0.85
    """The probability that a random walk follows an edge instead of restarting."""
    tolerance: float = 1e-8
    """The iteration ends once the scores change by at most this much in sum."""
    iterations_max: int = 1000
    is_personalized: bool = False
