"""The nearest entities by their vectors, for callers without AQL. Whatever a caller gives is a parameter."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import chain
from operator import itemgetter
from typing import Any, Final, Literal, NamedTuple

from themis_server.coordinator.generated_queries import GeneratedQueries
from themis_server.coordinator.vector_filters import Condition, as_aql, parse
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolve import Action, QualifiedName
from themis_server.indexes.fulltext.analyzers import ANALYZERS
from themis_server.metadata.catalog import Collection
from themis_server.query.errors import Number
from themis_server.query.execution.vector_search import RECALL
from themis_server.query.store import VectorQuery

__all__ = ["RECALL", "Metric", "TextQuery", "VectorSearch"]

Metric = Literal["cosine", "dot", "l2"]

_VECTOR_MODEL: Final = "vector"
_METRICS: Final = {"cosine": "cosine", "dot": "product", "l2": "distance"}
_MEASURES: Final = {
    "cosine": ("APPROX_NEAR_COSINE(d.@by, @embedding, {recall: @recall})", "DESC", "near"),
    "product": ("APPROX_NEAR_INNER_PRODUCT(d.@by, @embedding, {recall: @recall})", "DESC", "near"),
    "distance": ("APPROX_NEAR_L2(d.@by, @embedding, {recall: @recall})", "ASC", "1 / (1 + near)"),
}
"""What compares two vectors, where the nearest stand, and a score that is greater for what is nearer."""
_VECTOR_QUERY: Final = """\
FOR d IN @@where{filters}
  LET near = {measure}
  FILTER IS_NUMBER(near)
  SORT near {way}
  LIMIT @k
  RETURN {{urn: URN(d), score: {score}, doc: UNSET(d, @by)}}"""
_TEXT_QUERY: Final = """\
FOR d IN @@where
  SEARCH ANALYZER(d.@within IN TOKENS(@text, "{analyzer}"), "{analyzer}"){filters}
  SORT BM25(d) DESC
  LIMIT @k
  RETURN {{urn: URN(d), score: BM25(d), doc: UNSET(d, @by)}}"""
_HAS_VECTOR: Final = "IS_ARRAY(d.@by) && IS_NUMBER(d.@by[0])"
_HAS_TEXT: Final = "IS_STRING(d.@by) || IS_ARRAY(d.@by) && IS_STRING(FLATTEN(d.@by)[0])"
_FUSION_CANDIDATES: Final = 50
"""At least so many of each kind are merged: what is good in both may be among the very best in neither."""
_RRF_K: Final = 60
"""The usual constant of reciprocal rank fusion: it keeps the first of one list from outweighing all else."""


class TextQuery(NamedTuple):
    """What is looked for beside a vector."""

    text: str
    attribute: str
    analyzer: str


class VectorSearch:
    """Looks for what is near."""

    def __init__(self, gateway: Gateway, queries: GeneratedQueries) -> None:
        self._queries = queries
        self._gateway = gateway

    async def nearest(
        self,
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
    ) -> list[Any]:
        """Return the `k` nearest as objects with `urn`, `score` and `doc`, the nearest first.

        Args:
            embedding: the vector to compare with.
            k: how many are wanted.
            where: what the documents must have: see `vector_filters`.
            namespace: where collections are looked for.
            collection: where to look; None: in all collections of model vector.
            attribute: has the vectors.
            metric: how two vectors are compared.
            recall: which part of the nearest has to be found.
            words: what is looked for as well; the score is then made of the ranks in both searches.

        Raises:
            ThemisServerError: the query cannot be carried out, or no document has such a vector or text.
        """
        conditions = parse(where)
        if words is not None and words.analyzer not in ANALYZERS:
            detail = f"{words.analyzer!r} is no analyzer: there are {', '.join(sorted(ANALYZERS))}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/analyzer")
        if metric == "cosine" and not any(embedding):
            detail = "a vector of zeros has no direction, and no cosine with another: use the metric l2 or dot"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/embedding")
        near = VectorQuery(
            attribute, embedding, _METRICS[metric], k if words is None else max(k, _FUSION_CANDIDATES), recall
        )
        collections = await self._collections(namespace, collection)
        nearest = _top([await self._search_vectors(one, near, conditions) for one in collections], near.limit)
        if not nearest:
            await self._require_vectors(collections, near)
        if words is None:
            return nearest
        worded = _top([await self._search_text(one, near, conditions, words) for one in collections], near.limit)
        if not worded and words.text.strip():
            await self._require_texts(collections, words.attribute)
        return _fuse(nearest, worded)[:k]

    async def _require_vectors(self, collections: Sequence[Collection], near: VectorQuery) -> None:
        """Raise invalid_body if there are documents, but none with a vector that the search could have found."""
        attribute, dimension = near.attribute, len(near.target)
        if await self._first(collections, f"{_HAS_VECTOR} && LENGTH(d.@by) == @n", by=attribute, n=dimension):
            return
        if other := await self._first(collections, _HAS_VECTOR, "LENGTH(d.@by)", by=attribute):
            detail = (
                f"the embedding has {dimension} dimensions, the vectors in {attribute!r} have {other}: "
                "use the model that made them"
            )
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/embedding")
        if await self._first(collections, "true"):
            detail = (
                f"no document of {_names(collections)} has a vector in the attribute {attribute!r}: "
                "name a top-level attribute that has an array of numbers"
            )
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/attribute")

    async def _require_texts(self, collections: Sequence[Collection], attribute: str) -> None:
        """Raise invalid_body if there are documents, but none with a text in an attribute."""
        if not await self._first(collections, _HAS_TEXT, by=attribute) and await self._first(collections, "true"):
            detail = f"no document of {_names(collections)} has a text in {attribute!r}: name another text_attribute"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/text_attribute")

    async def _first(
        self, collections: Sequence[Collection], condition: str, result: str = "true", **params: Any
    ) -> Any:
        """Return an expression for the first document that meets a condition; None if there is none."""
        text = f"FOR d IN @@where FILTER {condition} LIMIT 1 RETURN {result}"
        for one in collections:
            if rows := await self._queries.rows(text, {**params, "@where": one.name}, one.namespace):
                return rows[0]
        return None

    async def _search_vectors(
        self, collection: Collection, near: VectorQuery, conditions: Sequence[Condition]
    ) -> list[Any]:
        filters, params = as_aql(conditions)
        measure, way, score = _MEASURES[near.metric]
        text = _VECTOR_QUERY.format(filters=filters, measure=measure, way=way, score=score)
        try:
            return await self._rows(text, params | {"embedding": near.target, "recall": near.recall}, collection, near)
        except ThemisServerError as error:
            if error.fields.get("error_num") != Number.VECTOR_SEARCH_NOT_APPLIED:
                raise
            return []  # another collection may have such vectors: `_require_vectors` judges all together

    async def _search_text(
        self, collection: Collection, near: VectorQuery, conditions: Sequence[Condition], words: TextQuery
    ) -> list[Any]:
        filters, params = as_aql(conditions)
        text = _TEXT_QUERY.format(filters=filters, analyzer=words.analyzer)
        return await self._rows(text, params | {"within": words.attribute, "text": words.text}, collection, near)

    async def _rows(self, text: str, params: Mapping[str, Any], collection: Collection, near: VectorQuery) -> list[Any]:
        params = {**params, "@where": collection.name, "by": near.attribute, "k": near.limit}
        return await self._queries.rows(text, params, collection.namespace)

    async def _collections(self, namespace: str, name: str | None) -> list[Collection]:
        if name is not None:
            return [(await self._gateway.resolve(QualifiedName(namespace, name), Action.READ)).collection]
        handles = await self._gateway.resolver.resolve_all(self._gateway.context(), namespace, Action.READ)
        found = [handle.collection for handle in handles if handle.collection.record.model == _VECTOR_MODEL]
        if not found:
            detail = f"the namespace {namespace!r} has no collection of model vector: say in which collection to look"
            raise ThemisServerError(ErrorCode.COLLECTION_NOT_FOUND, detail)
        return found


def _names(collections: Sequence[Collection]) -> str:
    return ", ".join([repr(one.name) for one in collections])


def _top(found: Sequence[Sequence[Any]], count: int) -> list[Any]:
    """Return the rows with the greatest scores, of those of several collections."""
    return sorted(chain.from_iterable(found), key=itemgetter("score"), reverse=True)[:count]


def _fuse(*rankings: Sequence[Any]) -> list[Any]:
    """Merge rows by their ranks, for their scores cannot be compared."""
    rows: dict[str, Any] = {}
    for ranking in rankings:
        for rank, row in enumerate(ranking, 1):
            rows.setdefault(row["urn"], {**row, "score": 0.0})["score"] += 1 / (_RRF_K + rank)
    return sorted(rows.values(), key=lambda row: -row["score"])
