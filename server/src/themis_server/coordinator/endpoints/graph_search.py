"""The graph endpoints (traversal, shortest paths), implemented as generated AQL.

Query texts are made of the constants here; all user input is passed as bind parameters.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final, Literal

from themis_server._generated.urn import parse_prefix, split_urn
from themis_server.coordinator.endpoints.generated_queries import GeneratedQueries
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.security.rights import Principal
from themis_server.storage.references import canonical_reference, normalized_reference

Direction = Literal["outbound", "inbound", "any"]

NODES_MAX: Final = 100_000
_EDGE_MODEL: Final = "graph"

_TRAVERSAL: Final = """\
FOR v IN @low..@high {direction} @start {edges} OPTIONS {{order: "bfs", uniqueVertices: "global"}}
  FILTER v != null
  LIMIT @limit
  RETURN """
_PATHS: Final = """\
FOR p IN {direction} K_SHORTEST_PATHS @start TO @target {edges} OPTIONS {{weightAttribute: @weight}}
  FILTER null NOT IN p.vertices
  LIMIT @limit
  RETURN {{
    nodes: p.vertices[* RETURN URN(CURRENT)], edges: p.edges[* RETURN URN(CURRENT)], weight: p.weight,
    node_ids: p.vertices[*]._id, edge_ids: p.edges[*]._id
  }}"""


class GraphSearch:
    """Runs graph searches."""

    def __init__(self, gateway: Gateway, queries: GeneratedQueries) -> None:
        self._gateway = gateway
        self._queries = queries

    async def traverse(
        self,
        principal: Principal,
        start: str,
        *,
        namespace: str,
        edges: str | None,
        direction: Direction,
        depth_min: int,
        depth_max: int,
        limit: int | None,
        ids: bool = False,
    ) -> list[str]:
        """Return the URNs (or `ids`) of the entities reachable from `start`, in breadth-first order.

        Raises:
            ThemisServerError: the query fails, or there is no `limit` and more than `NODES_MAX` are reachable.
        """
        rows_max = NODES_MAX + 1 if limit is None else limit
        params = {"start": start, "low": depth_min, "high": max(depth_min, depth_max), "limit": rows_max}
        text = _TRAVERSAL + ("v._id" if ids else "URN(v)")
        rows = await self._rows(principal, text, _namespace_of(start, "start", namespace), edges, direction, params)
        if len(rows) > NODES_MAX:
            raise ThemisServerError(
                ErrorCode.QUERY_LIMIT, f"more than {NODES_MAX:,} entities are reachable; set a limit", limit=NODES_MAX
            )
        return rows

    async def shortest_paths(
        self,
        principal: Principal,
        start: str,
        target: str,
        *,
        namespace: str,
        edges: str | None,
        direction: Direction,
        weight: str | None,
        limit: int,
    ) -> list[Any]:
        """Return the shortest paths between two entities, in the form of the API."""
        _namespace_of(target, "target", namespace)
        params = {"start": start, "target": target, "limit": limit, "weight": weight or ""}
        return await self._rows(principal, _PATHS, _namespace_of(start, "start", namespace), edges, direction, params)

    async def _rows(
        self,
        principal: Principal,
        text: str,
        namespace: str,
        edges: str | None,
        direction: Direction,
        params: Mapping[str, Any],
    ) -> list[Any]:
        names = await self._edge_collections(principal, namespace, edges)
        if not names:
            return []
        collections = {f"@e{at}": name for at, name in enumerate(names)}
        query = text.format(direction=direction.upper(), edges=", ".join([f"@{key}" for key in collections]))
        return await self._queries.rows(principal, query, {**params, **collections}, namespace)

    async def _edge_collections(self, principal: Principal, namespace: str, name: str | None) -> list[str]:
        """Return the edge collections to follow: the named one, or all in the namespace."""
        if name is not None:
            await self._gateway.resolve(QualifiedName(namespace, name), Action.READ, principal=principal, enforces=True)
            return [name]
        handles = await self._gateway.resolver.resolve_all(
            self._gateway.context(principal=principal), namespace, Action.READ, enforces=True
        )
        return [handle.collection.name for handle in handles if handle.collection.record.model == _EDGE_MODEL]


def _namespace_of(reference: str, field: str, namespace: str) -> str:
    """Return the namespace of an entity reference: that of its URN, or else `namespace`."""
    found = canonical_reference(normalized_reference(reference), namespace)
    if found is None:
        detail = f"{field} must be a URN, or a collection and a key as in airports/JFK"
        raise ThemisServerError(ErrorCode.INVALID_URN, detail, pointer=f"/{field}")
    # Normalization leaves a URN only for another namespace.
    return parse_prefix(split_urn(found)[0]).namespace if found.startswith("urn:") else namespace
