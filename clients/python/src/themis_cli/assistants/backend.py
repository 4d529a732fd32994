"""The database operations behind the MCP tools."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from themis import Collection, ThemisClient, ThemisError
from themis_cli.assistants.truncation import abridge, truncate_rows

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


class ReadOnlyError(ThemisError):
    """A write query was sent to a read-only MCP server."""


class ToolBackend:
    """Runs the MCP tools' requests against the database.

    Attributes:
        may_write: Whether queries may modify data.
    """

    def __init__(self, client: ThemisClient, *, may_write: bool) -> None:
        self._client = client
        self.may_write = may_write

    def collections(self, namespace: str | None) -> dict[str, Any]:
        """Describe the collections of a namespace, and list the other namespaces."""
        client = self._client_for(namespace)
        names = {found.name: found for found in client.list_namespaces()}
        found = client.list_collections() if client.namespace in names else []
        result: dict[str, Any] = {
            "namespace": client.namespace,
            "collections": [_describe(client, collection) for collection in found[:_DESCRIBED_MAX]],
            "other_namespaces": [name for name in names if name != client.namespace],
        }
        if client.namespace in names:
            result["placement"] = names[client.namespace].placement or "hashed"
        if others := [collection.name for collection in found[_DESCRIBED_MAX:]]:
            result["more_collections"] = others
        return result

    def query(self, text: str, params: Mapping[str, Any] | None, namespace: str | None) -> dict[str, Any]:
        """Run a query and return as many rows as fit in a result. Raises ThemisError."""
        client = self._client_for(namespace)
        if not self.may_write:
            self._check_read_only(client, text, params)
        with client.with_options(batch_size=_ROWS).stream(text, params) as rows:
            result = truncate_rows(rows)
            if rows.warnings:
                result["warnings"] = [str(warning) for warning in rows.warnings]
            if rows.stats is not None and rows.stats.writes_executed:
                result["documents_written"] = rows.stats.writes_executed
        return result

    def explain(self, text: str, params: Mapping[str, Any] | None, namespace: str | None) -> str:
        """Return the execution plan of a query. Raises ThemisError."""
        return str(self._client_for(namespace).explain(text, params))

    def search(self, collection: str, query: str, options: Mapping[str, Any], namespace: str | None) -> dict[str, Any]:
        """Search a collection and return as many hits as fit in a result. Raises ThemisError."""
        client = self._client_for(namespace)
        found = client.search(collection, query, highlight=True, array_matching="elements", **options)
        hits = [
            {"score": hit.score, "highlights": hit.highlights, "document": abridge(hit.document)} for hit in found.hits
        ]
        shown = truncate_rows(hits, advice="Use offset for the next hits, or query for single attributes.")
        result = {"total": found.total, "hits": shown.pop("rows"), **shown}
        if found.facets:
            result["facets"] = abridge(found.facets)
        if found.warnings:
            result["warnings"] = [warning.message for warning in found.warnings]
        return result

    def _client_for(self, namespace: str | None) -> ThemisClient:
        return self._client if namespace is None else self._client.with_options(namespace=namespace)

    @staticmethod
    def _check_read_only(client: ThemisClient, text: str, params: Mapping[str, Any] | None) -> None:
        written = [
            collection.name for collection in client.explain(text, params).collections if collection.access == "write"
        ]
        if written:
            raise ReadOnlyError(
                f"This query would modify {', '.join(written)}, but this server is read-only. To allow writes, start "
                "it as: themis mcp --write"
            )


def _describe(client: ThemisClient, collection: Collection) -> dict[str, Any]:
    """Describe a collection: its model, document count and sampled attribute types."""
    fields: dict[str, str] = {}
    for found in client.query(_FIELDS, {"@collection": collection.name}):
        before = fields.get(found["field"])
        fields[found["field"]] = found["type"] if before is None else f"{before} or {found['type']}"
    count = client.count_collection(collection.name).count
    return {"name": collection.name, "model": collection.model, "documents": count, "fields": fields}
