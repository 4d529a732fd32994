"""The nearest entities by their vectors, for callers without AQL. Whatever a caller gives is a parameter."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final, Literal, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.freshness import Freshness
from themis_server.gateway.queries.questions import Questions
from themis_server.query.execution.nearest import RECALL
from themis_server.storage.analyzers import ANALYZERS

__all__ = ["RECALL", "Metric", "VectorQuestions", "Words"]

Metric = Literal["cosine", "dot", "l2"]

_OF_VECTORS: Final = "vector"
_MEASURES: Final = {
    "cosine": ("APPROX_NEAR_COSINE(d.@by, @embedding, {recall: @recall})", "DESC", "near"),
    "dot": ("APPROX_NEAR_INNER_PRODUCT(d.@by, @embedding, {recall: @recall})", "DESC", "near"),
    "l2": ("APPROX_NEAR_L2(d.@by, @embedding, {recall: @recall})", "ASC", "1 / (1 + near)"),
}
"""What compares two vectors, where the nearest stand, and a score that is greater for what is nearer."""
_COMPARISONS: Final = {
    "$eq": "==", "$ne": "!=", "$gt": ">", "$gte": ">=", "$lt": "<", "$lte": "<=", "$in": "IN", "$nin": "NOT IN",
}  # fmt: skip
_TEXT: Final = """\
FOR d IN @@where{filters}
  LET near = {measure}
  FILTER near != null
  SORT near {way}
  LIMIT @k
  RETURN {{urn: URN(d), score: {score}, doc: UNSET(d, @by)}}"""
_BY_WORDS: Final = """\
FOR d IN @@where
  SEARCH ANALYZER(d.@within IN TOKENS(@text, "{analyzer}"), "{analyzer}"){filters}
  SORT BM25(d) DESC
  LIMIT @k
  RETURN {{urn: URN(d), score: BM25(d), doc: UNSET(d, @by)}}"""
_RANKED: Final = 50
"""At least so many of each kind are merged: what is good in both may be among the very best in neither."""
_DAMPING: Final = 60
"""The usual constant of reciprocal rank fusion: it keeps the first of one list from outweighing all else."""


class Words(NamedTuple):
    """What is looked for beside a vector."""

    text: str
    attribute: str
    analyzer: str


class VectorQuestions:
    """Looks for what is near."""

    def __init__(self, freshness: Freshness, questions: Questions) -> None:
        self._freshness = freshness
        self._questions = questions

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
        words: Words | None = None,
    ) -> list[Any]:
        """Return the `k` nearest as objects with `urn`, `score` and `doc`, the nearest first.

        Args:
            embedding: the vector to compare with.
            k: how many are wanted.
            where: what the documents must have: values by their paths, or objects of comparisons (`{"$gte": 5}`).
            namespace: where collections are looked for.
            collection: where to look; None: in all collections of model vector.
            attribute: has the vectors.
            metric: how two vectors are compared.
            recall: which part of the nearest has to be found.
            words: what is looked for as well; the score is then made of the ranks in both searches.

        Raises:
            ThemisServerError: the query cannot be carried out.
        """
        filters, params = _filters(where)
        measure, way, score = _MEASURES[metric]
        text = _TEXT.format(filters=filters, measure=measure, way=way, score=score)
        if words is not None and words.analyzer not in ANALYZERS:
            detail = f"{words.analyzer!r} is no analyzer: there are {', '.join(sorted(ANALYZERS))}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/analyzer")
        params |= {"by": attribute, "k": k if words is None else max(k, _RANKED)}
        names = await self._collections(namespace, collection)
        near = await self._best(text, params | {"embedding": embedding, "recall": recall}, namespace, names)
        if words is None:
            return near
        text = _BY_WORDS.format(filters=filters, analyzer=words.analyzer)
        worded = await self._best(text, params | {"within": words.attribute, "text": words.text}, namespace, names)
        return _fused(near, worded)[:k]

    async def _best(self, text: str, params: Mapping[str, Any], namespace: str, names: Sequence[str]) -> list[Any]:
        """Ask some collections the same; return the `k` rows with the greatest scores."""
        found: list[Any] = []
        for name in names:
            found += await self._questions.rows(text, {**params, "@where": name}, namespace)
        found.sort(key=lambda row: -row["score"])
        return found[: params["k"]]

    async def _collections(self, namespace: str, name: str | None) -> list[str]:
        catalog = self._freshness.catalog
        if name is not None:
            await self._freshness.found(lambda: catalog.collection(namespace, name), namespace, name)
            return [name]
        await self._freshness.found(lambda: catalog.namespace(namespace), namespace)
        collections = catalog.collections.get(namespace, {})
        found = [name for name in sorted(collections) if collections[name].record.model == _OF_VECTORS]
        if not found:
            detail = f"the namespace {namespace!r} has no collection of model vector: say in which collection to look"
            raise ThemisServerError(ErrorCode.COLLECTION_NOT_FOUND, detail)
        return found


def _fused(*rankings: Sequence[Any]) -> list[Any]:
    """Merge rows by their ranks, for their scores cannot be compared."""
    rows: dict[str, Any] = {}
    for ranking in rankings:
        for rank, row in enumerate(ranking, 1):
            rows.setdefault(row["urn"], {**row, "score": 0.0})["score"] += 1 / (_DAMPING + rank)
    return sorted(rows.values(), key=lambda row: -row["score"])


def _filters(where: Mapping[str, Any]) -> tuple[str, dict[str, Any]]:
    """Return conditions as operations of AQL, and the values of their parameters."""
    text, params = "", dict[str, Any]()
    for at, (path, wanted) in enumerate(where.items()):
        names = path.split(".")
        if not all(names):
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"{path!r} is no path of names", pointer="/filter")
        params[f"f{at}"] = names
        compares = isinstance(wanted, dict) and any(name.startswith("$") for name in wanted)
        for number, (name, value) in enumerate((wanted if compares else {"$eq": wanted}).items()):
            if name not in _COMPARISONS:
                detail = f"{name!r} is no comparison: there are {', '.join(_COMPARISONS)}"
                raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/filter")
            params[f"v{at}_{number}"] = value
            text += f"\n  FILTER d.@f{at} {_COMPARISONS[name]} @v{at}_{number}"
    return text, params
