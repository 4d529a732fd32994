"""The search of a collection handle: its options, its result, and its flow."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final, Generic

import msgspec

from themis._base.document_type import DocumentT
from themis._codec.arrays import Array, as_builtin
from themis._codec.declared_fields import declared_fields
from themis._codec.filters import Projection, SortOrder, sort_paths
from themis._codec.json_codec import decode_document
from themis._core.core import OPERATION
from themis._core.flow import Flow
from themis._core.retry_loop import perform
from themis._flows.call_options import ReadSettings
from themis._flows.calls import decode_body
from themis._flows.document_codec import UNTYPED_CODEC
from themis._flows.document_queries import DocumentQueries, FieldPaths, Filter
from themis._flows.query_result import QueryWarning, emit_warnings
from themis._generated import models
from themis._generated.models import SearchOperator, VectorMetric
from themis.errors import CollectionNotFound, NamespaceNotFound

__all__ = ["FacetCount", "SearchHit", "SearchResult"]

_SEARCH: Final = OPERATION["search"]


class SearchSettings(ReadSettings, total=False):
    """Options of a search.

    Attributes:
        fields: The paths to search, or the weight of each. By default the attributes of the full-text index, or else
            the strings of the schema.
        analyzer: Such as `text_de`. By default that of the full-text index, or else `text_en`.
        operator: Whether a match needs any word (`or`, the default) or all (`and`).
        typos: Whether words may be misspelled. Default: True.
        prefix: Whether the last word may be incomplete. Default: True.
        synonyms: Groups of equivalent words or phrases.
        stop_words: Words of the query to ignore.
        filter: Conditions, as for `find`.
        facets: The paths whose values to count among all matches.
        facet_limit: The number of most frequent values of each. Default: 10.
        highlight: Whether hits have `highlights`.
        vector: A vector to rank by similarity as well; with a blank query, by that alone.
        vector_field: The path of the stored vectors. Default: `embedding`.
        vector_weight: The weight of the similarity, where the text's is 1. Default: 2.
        metric: The similarity metric. Default: `cosine`.
        min_similarity: With `vector`, the least similarity by which a document is found; for `l2`, 1 / (1 + distance).
        candidates: With `vector`, how many of the best documents are matches. Default: 50, or `limit` if more.
        group_by: A path. Only the first match with each value is a hit, and the total and the facets count these.
        sort: The order, as for `find`; the score breaks ties. Default: by score.
        limit: The size of the page. Default: 10.
        offset: The number of hits before the page.
    """

    fields: Mapping[str, float] | FieldPaths | None
    analyzer: str | None
    operator: SearchOperator | None
    typos: bool | None
    prefix: bool | None
    synonyms: Sequence[Sequence[str]] | None
    stop_words: Sequence[str] | None
    filter: Filter | None
    facets: FieldPaths | None
    facet_limit: int | None
    highlight: bool | None
    vector: Sequence[float] | Array | None
    vector_field: str | None
    vector_weight: float | None
    metric: VectorMetric | None
    min_similarity: float | None
    candidates: int | None
    group_by: str | None
    sort: SortOrder | None
    limit: int | None
    offset: int | None


@dataclass(frozen=True)
class SearchHit(Generic[DocumentT]):
    """A document that `search` found.

    Attributes:
        document: The document, as `find` returns it.
        score: Its relevance; higher is better.
        highlights: With `highlight`, the fragments of each field that match: escaped HTML with `<mark>`.
    """

    document: DocumentT
    score: float
    highlights: dict[str, list[str]]


@dataclass(frozen=True, slots=True)
class FacetCount:
    """One value of a facet.

    Attributes:
        value: The value, as it is stored.
        count: The number of matches that have it.
    """

    value: Any
    count: int


@dataclass(frozen=True)
class SearchResult(Generic[DocumentT]):
    """The result of `search`.

    Attributes:
        hits: The page, best first.
        total: The number of matches on all pages.
        facets: The values of each requested path, the most frequent first.
        aql: The statement that ran; empty if the collection does not exist.
        bind_vars: Its bind parameters.
        facets_omitted: For each requested path, the number of its values beyond `facet_limit`.
    """

    hits: list[SearchHit[DocumentT]]
    total: int
    facets: dict[str, list[FacetCount]]
    aql: str
    bind_vars: dict[str, Any]
    facets_omitted: dict[str, int] = field(default_factory=dict[str, int])


class _Hit(msgspec.Struct):
    document: msgspec.Raw
    score: float
    highlights: dict[str, list[str]] = {}


class _Response(msgspec.Struct):
    """A `SearchResponse` whose documents are left for the handle's codec."""

    hits: list[_Hit]
    total: int
    aql: str
    bind_vars: dict[str, Any]
    warnings: list[models.QueryWarning]
    facets: dict[str, list[FacetCount]] = {}
    facets_omitted: dict[str, int] = {}


def search_documents(
    documents: DocumentQueries, query: str, projection: Projection | None, options: SearchSettings
) -> Flow[SearchResult[Any]]:
    """Search, and name the facets and highlights as the caller does. Raises TypeError for an unknown option."""
    if unknown := sorted(options.keys() - SearchSettings.__optional_keys__):
        raise TypeError(f"unknown option {unknown[0]!r}: use {', '.join(sorted(SearchSettings.__optional_keys__))}")
    members = {name: as_builtin(one) for name, one in options.items() if name not in ReadSettings.__optional_keys__}
    facets, fields = _paths(members.get("facets")), members.get("fields")
    if fields is not None and not isinstance(fields, Mapping):
        members["fields"] = dict.fromkeys(_paths(fields), 1)
    codec = documents.codec
    stored = codec.fields.paths
    members |= {"facets": stored(facets), "vector_field": stored(members.get("vector_field"))}
    members |= {"group_by": stored(members.get("group_by")), "sort": sort_paths(options.get("sort"))}
    if projection is not None:
        members["projection"] = (
            dict(projection) if isinstance(projection, Mapping) else dict.fromkeys(_paths(projection), 1)
        )
    try:
        reply = yield from perform(documents.core, documents.read_call(_SEARCH, query=query, **members))
    except (CollectionNotFound, NamespaceNotFound):
        return SearchResult([], 0, {path: [] for path in facets}, "", {}, dict.fromkeys(facets, 0))
    found = decode_body(reply, _Response, documents.core.float_hook)
    emit_warnings([QueryWarning(warning.code, warning.message) for warning in found.warnings])
    names = {one.stored_name: one.name for one in declared_fields(codec.kind)}
    names |= {stored(path): path for path in _paths(members.get("fields"))}
    codec = codec if projection is None else UNTYPED_CODEC  # a part of a document is not of its type
    float_hook = codec.reading(documents.core).float_hook
    hits = [
        SearchHit(
            codec.decode(decode_document(bytes(hit.document), float_hook)),
            hit.score,
            {names.get(path, path): fragments for path, fragments in hit.highlights.items()},
        )
        for hit in found.hits
    ]
    counts = {path: found.facets[stored(path)] for path in facets}
    omitted = {path: found.facets_omitted.get(stored(path), 0) for path in facets}
    return SearchResult(hits, found.total, counts, found.aql, found.bind_vars, omitted)


def _paths(given: FieldPaths | None) -> list[str]:
    return [given] if isinstance(given, str) else list(given or ())
