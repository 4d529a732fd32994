"""The fields and the analyzer of a search that does not name them."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from typing import Any, Final

from themis_server.coordinator.search.request import FIELDS_MAX, Search, TextField
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import FULLTEXT, IndexRecord
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES

_ANALYZER: Final = "text_en"
_NO_TEXT: Final = TextField("_none", ("_none",))
"""The search operator counts the rows of a text index, and one without terms will do."""


def with_defaults(search: Search, collection: Collection) -> Search:
    """Return a search with fields and an analyzer. Raises invalid_body if it has a text and they are unclear."""
    if search.has_text:
        return _with_fields(search, collection)
    is_counted = bool(search.facets) or (search.vector is None and search.group_by is not None)
    if is_counted or (search.vector is None and (search.selection.where or search.sort)):
        with suppress(ThemisServerError):  # without fields, it costs what a find does
            return _with_fields(search, collection)
    return search._replace(fields=[_NO_TEXT] if is_counted else ())


def _with_fields(search: Search, collection: Collection) -> Search:
    indexes = [index for index in collection.search_indexes if index.type == FULLTEXT]
    paths = {field.path for field in search.fields}
    indexes = [index for index in indexes if any((name,) in paths for name in index.fields)] or indexes
    analyzer = search.options.get("analyzer") or _analyzer(indexes, collection)
    indexes = [index for index in indexes if index.analyzer == analyzer] or indexes
    fields = search.fields or _fields(indexes, collection)
    return search._replace(fields=fields, options={**search.options, "analyzer": analyzer})


def _analyzer(indexes: Sequence[IndexRecord], collection: Collection) -> str:
    first, *others = sorted({index.analyzer for index in indexes}) or [_ANALYZER]
    if others:
        detail = (
            f"the full-text indexes of {collection.name!r} have the analyzers {', '.join([first, *others])}: "
            "choose one with analyzer"
        )
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/analyzer")
    return first


def _fields(indexes: Sequence[IndexRecord], collection: Collection) -> list[TextField]:
    names = list(dict.fromkeys([name for index in indexes for name in index.fields])) or _string_columns(collection)
    if 1 <= len(names) <= FIELDS_MAX:
        return [TextField(name, (name,)) for name in names]
    if names:
        problem = f"has {len(names)} text attributes, and a search takes at most {FIELDS_MAX}"
    else:
        problem = "has neither a full-text index nor a schema with strings"
    detail = (
        f'{collection.name!r} {problem}: name the attributes to search in fields, such as {{"title": 3, "body": 1}}'
    )
    raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/fields")


def _string_columns(collection: Collection) -> list[str]:
    schema = None if collection.schema is None else collection.schema.record.schema
    columns = (schema or {}).get("properties", {})
    return [name for name, column in columns.items() if name not in SYSTEM_ATTRIBUTES and _is_text(column)]


def _is_text(column: Any) -> bool:
    """Whether a subschema admits strings, other than times, ids and bytes."""
    if not isinstance(column, dict) or "contentEncoding" in column:
        return False
    if column.get("format") in ("date", "date-time", "time", "duration", "uuid", "decimal"):
        return False
    types = column.get("type")
    alternatives = [*column.get("anyOf", ()), *column.get("oneOf", ())]
    return "string" in (types if isinstance(types, list) else [types]) or any(map(_is_text, alternatives))
