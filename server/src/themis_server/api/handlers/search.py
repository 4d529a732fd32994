"""The search endpoint: what a search box needs, in one call."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from math import inf
from typing import Any, Final

import msgspec
from msgspec import UNSET

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.query import await_worker, query_response
from themis_server.api.messages.codec import check_count, decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.document_requests import SORT_PATHS_MAX, DocumentRequestParser, decode_projection
from themis_server.coordinator.documents.keyset import parse_sort
from themis_server.coordinator.search.request import (
    CANDIDATES,
    FIELDS_MAX,
    VECTOR_WEIGHT,
    Search,
    TextField,
    VectorRanking,
    parse_path,
)
from themis_server.coordinator.search.runner import SearchRunner
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request import session
from themis_server.indexes.fulltext.analyzers import ANALYZERS, IDENTITY
from themis_server.indexes.paths import AttributePath
from themis_server.indexes.vector.vector_segment import DIMENSIONS_MAX
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES

_LIMIT: Final = 10
_FACET_LIMIT: Final = 10
_FACETS_MAX: Final = 16
_WORD_LISTS_MAX: Final = 1000
_WEIGHT_MAX: Final = 1_000_000
_VECTOR_FIELD: Final = "embedding"
_SIMILARITIES: Final = {"cosine": (-1, 1), "dot": (-inf, inf), "l2": (0, 1)}

_decoder: Final = msgspec.json.Decoder(models.SearchRequest)


class SearchHandlers:
    """Serves searches."""

    def __init__(self, parser: DocumentRequestParser, runner: SearchRunner, *, strict_json: bool) -> None:
        self._parser = parser
        self._runner = runner
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"search": self.search}

    async def search(self, call: Call) -> Response:
        """Return a page of hits."""
        call.query()
        raw = await call.body()
        body = decode_body(_decoder, raw, strict=self._strict_json)
        limit = _LIMIT if body.limit is UNSET else body.limit
        search = Search(
            selection=self._parser.selection(body, raw),
            query=body.query,
            fields=_fields(body),
            options=_options(body),
            vector=_vector(body, limit),
            facets={name: parse_path(name, "/facets") for name in _at_most(body, "facets", _FACETS_MAX)},
            facet_limit=body.facet_limit or _FACET_LIMIT,
            highlight=bool(body.highlight),
            offset=body.offset or 0,
            limit=limit,
            group_by=None if body.group_by is UNSET else _single_path(body.group_by, "group_by"),
            sort=parse_sort(_at_most(body, "sort", SORT_PATHS_MAX)),
            projection=None if body.projection is UNSET else decode_projection(body.projection),
        )
        call.use(search.selection.collection.namespace)
        options = models.QueryOptions(consistency=body.consistency, max_lag_ms=body.max_lag_ms)
        request_of = partial(self._parser.request, options=options, token=call.header_list(session.HEADER))
        waiter = partial(await_worker, call, raw)
        return query_response(await self._runner.run(search, call.principal, request_of, waiter))


def _fields(body: models.SearchRequest) -> list[TextField]:
    if body.fields is UNSET:
        return []
    if not isinstance(weights := msgspec.json.decode(body.fields), dict):
        raise _invalid('fields must be an object of weights, such as {"title": 3, "body": 1}', "fields")
    check_count(weights, "/fields", FIELDS_MAX)
    for name, weight in weights.items():
        if type(weight) not in (int, float) or not 0 < weight <= _WEIGHT_MAX:
            problem = f"the weight of {name[:100]!r} is {msgspec.json.encode(weight).decode()[:100]}"
            raise _invalid(f"{problem}: give a number above 0 and up to {_WEIGHT_MAX:,}", "fields")
        if name in SYSTEM_ATTRIBUTES:
            raise _invalid(f"{name} has no full-text index: select by it in filter", "fields")
    return [TextField(name, parse_path(name, "/fields"), weight) for name, weight in weights.items()]


def _options(body: models.SearchRequest) -> dict[str, Any]:
    if body.analyzer is not UNSET and body.analyzer not in (known := set(ANALYZERS) - {IDENTITY}):
        raise _invalid(f"unknown analyzer {body.analyzer!r}: use one of {', '.join(sorted(known))}", "analyzer")
    options = {
        "analyzer": body.analyzer,
        "operator": body.operator,
        "typos": body.typos,
        "prefix": body.prefix,
        "synonyms": _at_most(body, "synonyms", _WORD_LISTS_MAX) or UNSET,
        "stopWords": _at_most(body, "stop_words", _WORD_LISTS_MAX) or UNSET,
    }
    return {name: value for name, value in options.items() if value is not UNSET}


def _vector(body: models.SearchRequest, limit: int) -> VectorRanking | None:
    if body.vector is UNSET:
        if body.min_similarity is not UNSET:
            raise _invalid("min_similarity has no effect without a vector: give one, or remove it", "min_similarity")
        return None
    check_count(body.vector, "/vector", DIMENSIONS_MAX)
    metric = body.metric or "cosine"
    if metric == "cosine" and not any(body.vector):
        raise _invalid("cosine similarity is undefined for a zero vector: use the metric l2 or dot", "vector")
    least = None if body.min_similarity is UNSET else body.min_similarity
    low, high = _SIMILARITIES[metric]
    if least is not None and not low <= least <= high:
        problem = f"min_similarity is {least}, but a similarity by {metric} is from {low} to {high}"
        raise _invalid(f"{problem}: give a number in that range", "min_similarity")
    path = _single_path(body.vector_field or _VECTOR_FIELD, "vector_field")
    candidates = body.candidates or max(limit, CANDIDATES)
    return VectorRanking(body.vector, path, metric, body.vector_weight or VECTOR_WEIGHT, candidates, least)


def _single_path(text: str, member: str) -> AttributePath:
    path = parse_path(text, f"/{member}")
    if not all(isinstance(step, str) for step in path):
        raise _invalid(f"{text!r:.100} leads into an array: name an attribute with one value", member)
    return path


def _at_most(body: models.SearchRequest, member: str, most: int) -> list[Any]:
    items: list[Any] = getattr(body, member) or []
    if items:
        check_count(items, f"/{member}", most)
    return items


def _invalid(detail: str, member: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=f"/{member}")
