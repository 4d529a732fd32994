"""The database operations behind the MCP tools."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from themis import AsyncThemisClient, Collection, Forbidden, ThemisError
from themis_cli.assistants.truncation import abridge, read_rows, truncate_rows

__all__ = ["ReadOnlyError", "ToolBackend"]

_DESCRIBED_MAX: Final = 50
_ROWS: Final = 500
_FIELDS: Final = """\
FOR document IN @@collection
  LIMIT 100
  FOR name IN ATTRIBUTES(document)
    FILTER name NOT IN ["_id", "_rev"]
    COLLECT field = name, type = TYPENAME(document[name]) WITH COUNT INTO documents
    SORT documents DESC
    LIMIT 200
    RETURN {field, type}"""
_POINT_FIELDS: Final = """\
FOR series IN @@collection
  LIMIT 20
  LET tags = KEEP(series, ATTRIBUTES(series, true)[* FILTER IS_STRING(series[CURRENT])])
  FOR point IN (FOR one IN POINTS(@@collection, null, null, tags) LIMIT 20 RETURN one)
    FOR name IN ATTRIBUTES(point)
      COLLECT field = name, type = TYPENAME(point[name]) WITH COUNT INTO points
      SORT points DESC
      LIMIT 200
      RETURN {field, type}"""


class ReadOnlyError(ThemisError):
    """A write query was sent to a read-only MCP server."""


class ToolBackend:
    """Runs the MCP tools' requests against the database.

    Attributes:
        may_write: Whether queries may modify data.
    """

    def __init__(self, client: AsyncThemisClient, *, may_write: bool) -> None:
        self._client = client
        self.may_write = may_write

    async def collections(self, namespace: str | None) -> dict[str, Any]:
        """Describe the collections of a namespace, and list the other namespaces."""
        client = self._client_for(namespace)
        names = {found.name: found for found in await client.list_namespaces()}
        found = await client.list_collections() if client.namespace in names else []
        result: dict[str, Any] = {
            "namespace": client.namespace,
            "collections": [await _describe(client, collection) for collection in found[:_DESCRIBED_MAX]],
            "other_namespaces": [name for name in names if name != client.namespace],
        }
        if client.namespace in names:
            result["placement"] = names[client.namespace].placement or "hashed"
        if others := [collection.name for collection in found[_DESCRIBED_MAX:]]:
            result["more_collections"] = others
        return result

    async def query(self, text: str, params: Mapping[str, Any] | None, namespace: str | None) -> dict[str, Any]:
        """Run a query and return as many rows as fit in a result. Raises ThemisError."""
        client = self._client_for(namespace)
        if not self.may_write:
            try:
                await self._check_read_only(client, text, params)
            except Forbidden:  # a restricted caller gets no plan, but the server lets no query on a snapshot write
                client = client.with_options(consistency="snapshot")
        async with client.with_options(batch_size=_ROWS).stream(text, params) as rows:
            result = truncate_rows(await read_rows(rows))
            if rows.warnings:
                result["warnings"] = [str(warning) for warning in rows.warnings]
            if rows.stats is not None and rows.stats.writes_executed:
                result["documents_written"] = rows.stats.writes_executed
        return result

    async def sql(self, text: str, params: Sequence[Any] | None, namespace: str | None) -> dict[str, Any]:
        """Run a SQL statement and return as many rows as fit in a result. Raises ThemisError."""
        async with self._client_for(namespace).with_options(batch_size=_ROWS).sql_stream(text, params) as rows:
            return truncate_rows(await read_rows(rows))

    async def explain(self, text: str, params: Mapping[str, Any] | None, namespace: str | None) -> str:
        """Return the execution plan of a query. Raises ThemisError."""
        return str(await self._client_for(namespace).explain(text, params))

    async def search(
        self, collection: str, query: str, options: Mapping[str, Any], namespace: str | None
    ) -> dict[str, Any]:
        """Search a collection and return as many hits as fit in a result. Raises ThemisError."""
        client = self._client_for(namespace)
        found = await client.search(collection, query, highlight=True, array_matching="elements", **options)
        hits = [
            {"score": hit.score, "highlights": hit.highlights, "document": abridge(hit.document)} for hit in found.hits
        ]
        shown = truncate_rows(hits, advice="Use offset for the next hits, or query for single attributes.")
        result = {"total": found.total, "hits": shown.pop("rows"), **shown}
        if found.facets:
            result["facets"] = abridge(found.facets)
        if found.facets_omitted and any(found.facets_omitted.values()):
            result["facets_omitted"] = found.facets_omitted
        if found.warnings:
            result["warnings"] = [warning.message for warning in found.warnings]
        return result

    def _client_for(self, namespace: str | None) -> AsyncThemisClient:
        return self._client if namespace is None else self._client.with_options(namespace=namespace)

    @staticmethod
    async def _check_read_only(client: AsyncThemisClient, text: str, params: Mapping[str, Any] | None) -> None:
        plan = await client.explain(text, params)
        if written := [collection.name for collection in plan.collections if collection.access == "write"]:
            raise ReadOnlyError(
                f"This query would modify {', '.join(written)}, but this server is read-only. To allow writes, start "
                "it as: themis mcp --write"
            )


async def _describe(client: AsyncThemisClient, collection: Collection) -> dict[str, Any]:
    """Describe a collection: its model, document count and sampled attribute types."""
    described: dict[str, Any] = {"name": collection.name, "model": collection.model}
    try:
        described["documents"] = (await client.count_collection(collection.name)).count
    except Forbidden:  # a custom role may only write it
        return described | {"readable": False}
    described["fields"] = await _sample_types(client, _FIELDS, collection)
    if collection.model == "timeseries":
        described["point_fields"] = await _sample_types(client, _POINT_FIELDS, collection)
    return described


async def _sample_types(client: AsyncThemisClient, query: str, collection: Collection) -> dict[str, str]:
    fields: dict[str, str] = {}
    for found in await client.query(query, {"@collection": collection.name}):
        before = fields.get(found["field"])
        fields[found["field"]] = found["type"] if before is None else f"{before} or {found['type']}"
    return fields
