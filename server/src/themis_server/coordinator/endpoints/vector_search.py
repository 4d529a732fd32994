"""The vector and hybrid search endpoint, implemented as generated AQL. All user input is passed as bind parameters."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import chain
from operator import itemgetter
from typing import Any, Final, NamedTuple

from themis_server.coordinator.document_filters import as_aql, parse, with_matching
from themis_server.coordinator.endpoints.generated_queries import GeneratedQueries
from themis_server.coordinator.search.request import CANDIDATES, Metric
from themis_server.coordinator.search.statement import MEASURES
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.indexes.fulltext.analyzers import ANALYZERS, strings_in
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.errors import Number
from themis_server.query.execution.vector_search import DEFAULT_RECALL
from themis_server.query.filters.conditions import Condition
from themis_server.query.filters.elements import ArrayMatching
from themis_server.query.values.relevance import reciprocal_rank_fusion
from themis_server.security.rights import Principal

__all__ = ["DEFAULT_RECALL", "Metric", "TextQuery", "VectorSearch"]

_VECTOR_MODEL: Final = "vector"
_VECTOR_QUERY: Final = """\
FOR d IN @@where{filters}
  LET near = {function}(d.@by, @embedding, {{recall: @recall}})
  FILTER IS_NUMBER(near)
  SORT near {direction}
  LIMIT @k
  RETURN {{urn: URN(d._id), score: {score}, doc: UNSET(d, @by)}}"""
_TEXT_QUERY: Final = """\
FOR d IN @@where
  SEARCH ANALYZER({matches}, "{analyzer}"){filters}
  SORT BM25(d) DESC
  LIMIT @k
  RETURN {{urn: URN(d._id), score: BM25(d), doc: UNSET(d, @by)}}"""
_HAS_VECTOR: Final = "IS_ARRAY(d.@by) && IS_NUMBER(d.@by[0])"
_HAS_TEXT: Final = "IS_STRING(d.@by) || IS_ARRAY(d.@by) && IS_STRING(FLATTEN(d.@by)[0])"


class _Nearest(NamedTuple):
    """The vector part of a search."""

    attribute: str
    target: Sequence[float]
    metric: Metric
    limit: int
    recall: float


class TextQuery(NamedTuple):
    """The full-text part of a hybrid search."""

    text: str
    attributes: Mapping[str, str]
    """Each with the JSON pointer to where the request names it."""
    analyzer: str


class VectorSearch:
    """Runs vector and hybrid searches."""

    def __init__(self, gateway: Gateway, queries: GeneratedQueries) -> None:
        self._queries = queries
        self._gateway = gateway

    async def nearest(
        self,
        principal: Principal,
        embedding: Sequence[float],
        *,
        k: int,
        where: Mapping[str, Any],
        namespace: str,
        collection: str | None,
        attribute: str,
        metric: Metric,
        recall: float,
        words: TextQuery | None = None,
        array_matching: ArrayMatching = "elements",
    ) -> list[Any]:
        """Return the `k` nearest documents as objects with `urn`, `score` and `doc`, nearest first.

        Args:
            principal: the caller.
            embedding: the query vector.
            k: the number of results.
            where: a filter on the documents; see `document_filters`.
            namespace: the namespace to search.
            collection: the collection to search; None: all collections of model vector.
            attribute: the attribute that holds the vectors.
            metric: the similarity measure.
            recall: the fraction of the true nearest neighbors that must be found.
            words: a full-text query for hybrid search; scores then come from reciprocal rank fusion.
            array_matching: how the filter matches arrays.

        Raises:
            ThemisServerError: the query fails, or no document has such a vector or text.
        """
        conditions = with_matching(parse(where), array_matching)
        if words is not None and words.analyzer not in ANALYZERS:
            detail = f"unknown analyzer {words.analyzer!r}: use one of {', '.join(sorted(ANALYZERS))}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/analyzer")
        if metric == "cosine" and not any(embedding):
            detail = "cosine similarity is undefined for a zero vector: use the metric l2 or dot"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/embedding")
        near = _Nearest(attribute, embedding, metric, k if words is None else max(k, CANDIDATES), recall)
        collections = await self._collections(principal, namespace, collection)
        nearest = _top(
            [await self._search_vectors(principal, item, near, conditions) for item in collections], near.limit
        )
        if not nearest:
            await self._require_vectors(principal, collections, near)
        if words is None:
            return nearest
        text_matches = _top(
            [await self._search_text(principal, item, near, conditions, words) for item in collections], near.limit
        )
        for name, pointer in words.attributes.items():
            if words.text.strip() and not any(any(strings_in(row["doc"].get(name))) for row in text_matches):
                await self._require_texts(principal, collections, name, pointer)
        return _fuse(nearest, text_matches)[:k]

    async def _require_vectors(self, principal: Principal, collections: Sequence[Collection], near: _Nearest) -> None:
        """Raise invalid_body if there are documents, but none with a vector that the search could have found."""
        attribute, dimension = near.attribute, len(near.target)
        if await self._first(
            principal, collections, f"{_HAS_VECTOR} && LENGTH(d.@by) == @n", by=attribute, n=dimension
        ):
            return
        if other := await self._first(principal, collections, _HAS_VECTOR, "LENGTH(d.@by)", by=attribute):
            detail = (
                f"the embedding has {dimension} dimensions, the vectors in {attribute!r} have {other}: "
                "use the model that made them"
            )
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/embedding")
        if await self._first(principal, collections, "true"):
            detail = (
                f"no document of {_names(collections)} has a vector in the attribute {attribute!r}: "
                "name a top-level attribute that has an array of numbers"
            )
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/attribute")

    async def _require_texts(
        self, principal: Principal, collections: Sequence[Collection], attribute: str, pointer: str
    ) -> None:
        """Raise invalid_body if there are documents, but none with a text in an attribute."""
        if not await self._first(principal, collections, _HAS_TEXT, by=attribute) and await self._first(
            principal, collections, "true"
        ):
            detail = f"no document of {_names(collections)} has a text in {attribute!r}: name another attribute"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)

    async def _first(
        self,
        principal: Principal,
        collections: Sequence[Collection],
        condition: str,
        result: str = "true",
        **params: Any,
    ) -> Any:
        """Evaluate `result` for the first document that satisfies a condition; None if there is none."""
        text = f"FOR d IN @@where FILTER {condition} LIMIT 1 RETURN {result}"
        for item in collections:
            if rows := await self._queries.rows(principal, text, {**params, "@where": item.name}, item.namespace):
                return rows[0]
        return None

    async def _search_vectors(
        self, principal: Principal, collection: Collection, near: _Nearest, conditions: Sequence[Condition]
    ) -> list[Any]:
        filters, params = as_aql(conditions)
        function, direction, score = MEASURES[near.metric]
        text = _VECTOR_QUERY.format(filters=filters, function=function, direction=direction, score=score)
        params |= _common_params(collection, near) | {"embedding": near.target, "recall": near.recall}
        try:
            return await self._queries.rows(principal, text, params, collection.namespace, prefer_inline=True)
        except ThemisServerError as error:
            if error.fields.get("error_num") != Number.VECTOR_SEARCH_NOT_APPLIED:
                raise
            return []  # another collection may have such vectors: `_require_vectors` checks them all

    async def _search_text(
        self,
        principal: Principal,
        collection: Collection,
        near: _Nearest,
        conditions: Sequence[Condition],
        words: TextQuery,
    ) -> list[Any]:
        filters, params = as_aql(conditions)
        within = {f"within{at}": name for at, name in enumerate(words.attributes)}
        matches = " OR ".join([f'd.@{name} IN TOKENS(@text, "{words.analyzer}")' for name in within])
        text = _TEXT_QUERY.format(matches=matches, filters=filters, analyzer=words.analyzer)
        params |= _common_params(collection, near) | within | {"text": words.text}
        return await self._queries.rows(principal, text, params, collection.namespace)

    async def _collections(self, principal: Principal, namespace: str, name: str | None) -> list[Collection]:
        if name is not None:
            return [
                (
                    await self._gateway.resolve(
                        QualifiedName(namespace, name), Action.READ, principal=principal, enforces=True
                    )
                ).collection
            ]
        handles = await self._gateway.resolver.resolve_all(
            self._gateway.context(principal=principal), namespace, Action.READ, enforces=True
        )
        found = [handle.collection for handle in handles if handle.collection.record.model == _VECTOR_MODEL]
        if not found:
            detail = f"the namespace {namespace!r} has no collection of model vector: name the collection to search"
            raise ThemisServerError(ErrorCode.COLLECTION_NOT_FOUND, detail)
        return found


def _common_params(collection: Collection, near: _Nearest) -> dict[str, Any]:
    return {"@where": collection.name, "by": near.attribute, "k": near.limit}


def _names(collections: Sequence[Collection]) -> str:
    return ", ".join([repr(item.name) for item in collections])


def _top(found: Sequence[Sequence[Any]], count: int) -> list[Any]:
    """Return the highest-scoring rows of several collections."""
    return sorted(chain.from_iterable(found), key=itemgetter("score"), reverse=True)[:count]


def _fuse(*rankings: Sequence[Any]) -> list[Any]:
    """Merge rankings by reciprocal rank fusion, since their scores are not comparable."""
    fused = reciprocal_rank_fusion(rankings, itemgetter("urn"), [1] * len(rankings))
    return [{**row, "score": score} for row, score in fused]
