"""Catalog records of named graphs: sets of edge and vertex collections."""

from __future__ import annotations

from typing import Final, TypeAlias

import msgspec

from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.registry import Entry, Registry

GRAPHS: Final = "/catalog/graphs/"


class EdgeDefinition(msgspec.Struct, frozen=True):
    """An edge collection with its source (`begins`) and target (`ends`) vertex collections."""

    collection: str
    begins: tuple[str, ...] = ()
    ends: tuple[str, ...] = ()
    indexes: tuple[int, ...] = ()
    """If the graph has or had integrity: the numbers of the indexes on `_from` and `_to`."""


class GraphRecord(msgspec.Struct, frozen=True):
    """A graph as stored."""

    edges: tuple[EdgeDefinition, ...]
    orphans: tuple[str, ...]
    """Collections of vertices that need not have edges."""
    created_ms: int
    integrity: bool = False
    """Whether the ends of its edges are foreign keys (see `metadata.catalog.foreign_keys`)."""

    @property
    def edge_collections(self) -> tuple[str, ...]:
        """Its collections of edges, in the order given."""
        return tuple([definition.collection for definition in self.edges])

    @property
    def vertex_collections(self) -> tuple[str, ...]:
        """Its collections of vertices, by name."""
        ends = {name for definition in self.edges for name in (*definition.begins, *definition.ends)}
        return tuple(sorted(ends.union(self.orphans)))


Graph: TypeAlias = Entry[GraphRecord]
"""A cached graph."""


def graph_registry() -> Registry[GraphRecord]:
    """Return an empty registry of graphs."""
    return Registry(GRAPHS, GraphRecord, "graph", ErrorCode.GRAPH_NOT_FOUND)
