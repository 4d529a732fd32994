"""Keyword and hybrid search, through the SDK's `search`."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, Final

from llama_index.core.vector_stores.types import (
    FilterCondition,
    FilterOperator,
    MetadataFilter,
    MetadataFilters,
    VectorStoreQuery,
    VectorStoreQueryMode,
)
from llama_index.vector_stores.themisdb.arguments import as_list, reject_unknown
from llama_index.vector_stores.themisdb.conditions import operand_of
from llama_index.vector_stores.themisdb.nearest import embedding_of

from themis import ThemisClient

__all__ = ["KEYWORD_MODES", "best_matches"]

KEYWORD_MODES: Final = (VectorStoreQueryMode.TEXT_SEARCH, VectorStoreQueryMode.SPARSE, VectorStoreQueryMode.HYBRID)

_OPTIONS: Final = frozenset(
    {
        "analyzer",
        "operator",
        "typos",
        "prefix",
        "synonyms",
        "stop_words",
        "min_similarity",
        "candidates",
        "group_by",
        "sort",
    }
)
_SYNTAX: Final = re.compile(r'["\u201c\u201d\u201e\u00ab\u00bb]|(?<!\S)-(?![\d-])')
"""What makes a phrase or an exclusion in a search box. A question has only words, so a slash replaces these."""
_ALPHA: Final = 2 / 3
"""The weights that `search` has by default."""
_OPERATORS: Final = {
    FilterOperator.EQ: "$eq",
    FilterOperator.NE: "$ne",
    FilterOperator.GT: "$gt",
    FilterOperator.GTE: "$gte",
    FilterOperator.LT: "$lt",
    FilterOperator.LTE: "$lte",
    FilterOperator.IN: "$in",
    FilterOperator.NIN: "$nin",
    FilterOperator.TEXT_MATCH_INSENSITIVE: "$icontains",
}


def best_matches(
    client: ThemisClient, collection: str, query: VectorStoreQuery, options: Mapping[str, Any]
) -> list[tuple[dict[str, Any], float]]:
    """Return the entities that match the query's words best, or its words and its embedding, each with its score.

    Raises:
        TypeError: An option is unknown.
        ValueError: The query lacks what its mode needs, or has a filter that `search` cannot express.
    """
    reject_unknown({name: value for name, value in options.items() if name not in _OPTIONS})
    text, arguments = _SYNTAX.sub("/", query.query_str or ""), {"prefix": False, **options}  # a question is complete
    if not text.strip():
        raise ValueError(f"the mode {VectorStoreQueryMode(query.mode).value!r} needs a query_str")
    if (group := options.get("group_by")) is not None:
        arguments["group_by"] = _path(group)
    if sort := as_list(options.get("sort") or ()):
        arguments["sort"] = ["-" * key.startswith("-") + _path(key.removeprefix("-")) for key in sort]
    limit = query.sparse_top_k
    if query.mode == VectorStoreQueryMode.HYBRID:
        limit, alpha = query.hybrid_top_k, _ALPHA if query.alpha is None else query.alpha
        if not 0 <= alpha <= 1:
            raise ValueError(f"alpha must be from 0 (only words) to 1 (only the embedding), not {alpha!r}")
        if alpha > 0:
            arguments["vector"] = embedding_of(query)
        if alpha == 1:
            text = ""
        elif alpha > 0:
            arguments["vector_weight"] = alpha / (1 - alpha)
    found = client.search(
        collection,
        text,
        fields={"text": 1},
        filter=_filter(query),
        array_matching="whole",
        limit=limit or query.similarity_top_k,
        **arguments,
    )
    return [(hit.document, hit.score) for hit in found.hits]


def _filter(query: VectorStoreQuery) -> dict[str, Any]:
    """Select what `FilterBuilder` does."""
    parts = [_group(query.filters)] if query.filters else []
    if query.node_ids:
        parts.append({"id": {"$in": as_list(query.node_ids)}})
    if query.doc_ids is not None:
        among = {"$in": as_list(query.doc_ids)}
        parts.append({"$or": [{"ref_doc_id": among}, {"ref_doc_id": {"$exists": False}, "metadata.ref_doc_id": among}]})
    return _joined("$and", parts)


def _group(filters: MetadataFilters) -> dict[str, Any]:
    parts = [_group(item) if isinstance(item, MetadataFilters) else _condition(item) for item in filters.filters]
    condition = FilterCondition(filters.condition or FilterCondition.AND)
    joined = _joined("$and" if condition is FilterCondition.AND else "$or", parts)
    return {"$not": joined} if joined and condition is FilterCondition.NOT else joined


def _joined(junction: str, parts: list[dict[str, Any]]) -> dict[str, Any]:
    """Join the filters that are not empty."""
    kept = [part for part in parts if part]
    return {junction: kept} if kept else {}


def _path(key: str) -> str:
    if "." in key:
        raise ValueError(f"keyword and hybrid search cannot use the metadata key {key!r}: use one without a dot")
    return f"metadata.{key}"


def _condition(item: MetadataFilter) -> dict[str, Any]:
    path, operator = _path(item.key), FilterOperator(item.operator)
    if operator is FilterOperator.IS_EMPTY:
        return {path: {"$in": [None, "", []]}}
    value = operand_of(item)
    match operator:
        case FilterOperator.CONTAINS:
            return _has(path, value)
        case FilterOperator.ANY:
            return _joined("$or", [_has(path, part) for part in value]) or {path: {"$in": []}}
        case FilterOperator.ALL:
            return {"$and": [{path: {"$ne": None}}, *[_has(path, part) for part in value]]}
        case FilterOperator.TEXT_MATCH:
            return {path: {"$contains": value, "$gte": ""}}  # the range keeps out arrays
    if operator not in _OPERATORS:
        raise ValueError(f"ThemisDB has no filter {operator.value!r}")
    return {path: {_OPERATORS[operator]: value}}


def _has(path: str, part: Any) -> dict[str, Any]:
    return {path: {"$contains" if isinstance(part, str) else "$has": part}}
