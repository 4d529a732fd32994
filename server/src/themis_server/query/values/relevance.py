"""Relevance: the BM25 and TF-IDF formulas, for scalars and NumPy arrays alike, and the fusion of rankings."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from math import log, log1p
from typing import Any, Final, Literal, NamedTuple, TypeVar

import numpy as np

T = TypeVar("T")

FACTOR_MAX: Final = 1e100
"""With no greater weights, scores stay finite."""
RRF_K: Final = 60
"""The usual constant of reciprocal rank fusion; it keeps the top of one ranking from dominating."""


class RelevanceFormula(NamedTuple):
    """A relevance formula and its parameters.

    For BM25, `k` controls term frequency saturation and `b` length normalization. TF-IDF normalizes by length unless
    `b` is 0.
    """

    name: Literal["BM25", "TFIDF"]
    k: float
    b: float

    def weight(self, documents: int, document_frequency: int) -> float:
        """Return the inverse document frequency of a term."""
        if self.name == "BM25":
            return log1p((documents - document_frequency + 0.5) / (document_frequency + 0.5))
        return log((documents + 1) / (document_frequency + 1)) + 1

    def score(self, weight: float, count: Any, length: Any, average: float) -> Any:
        """Return one term's contribution to a document's score.

        Args:
            weight: see `weight`.
            count: the term frequency.
            length: the number of terms in the document.
            average: the average document length.
        """
        if self.name == "BM25":
            return weight * count * (self.k + 1) / (count + self.k * (1 - self.b + self.b * length / average))
        return weight * np.sqrt(count / length if self.b else count)


def term_list(terms: Any) -> list[str]:
    """Return a string, or the strings in an array."""
    return [term for term in (terms if terms.__class__ is list else [terms]) if term.__class__ is str]


def reciprocal_rank_fusion(
    rankings: Sequence[Sequence[T]], key: Callable[[T], Hashable], weights: Sequence[float], k: float = RRF_K
) -> list[tuple[T, float]]:
    """Return each distinct item with its score, best first. Of equal items in a ranking, the first counts."""
    items: dict[Hashable, T] = {}
    scores: dict[Hashable, float] = {}
    for ranking, weight in zip(rankings, weights, strict=True):
        ranks: dict[Hashable, int] = {}
        for rank, item in enumerate(ranking, 1):
            items.setdefault(identity := key(item), item)
            ranks.setdefault(identity, rank)
        for identity, rank in ranks.items():
            scores[identity] = scores.get(identity, 0.0) + weight / (k + rank)
    return sorted([(item, scores[identity]) for identity, item in items.items()], key=lambda pair: -pair[1])
