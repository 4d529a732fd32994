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

    def score(self, weight: Any, count: Any, length: Any, average: Any) -> Any:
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
    shares = [[1 / (k + rank) for rank in range(1, len(ranking) + 1)] for ranking in rankings]
    return fusion(rankings, key, weights, shares)


def score_shares(scores: Sequence[float]) -> list[float]:
    """Return how far each score exceeds the one that would come next, as a share of the sum for all.

    So a score that stands out takes nearly all, and equal ones divide it. This is the sum normalization of Montague
    and Aslam (2001); unlike min-max, it lets the only match of a part number beat a ranking of vague neighbors.
    """
    least, spread = min(scores, default=0), max(scores, default=0) - min(scores, default=0)
    excesses = [(score - least) / spread * (len(scores) - 1) + 1 if spread else 1 for score in scores]
    total = sum(excesses)
    return [excess / total for excess in excesses]


def fusion(
    rankings: Sequence[Sequence[T]],
    key: Callable[[T], Hashable],
    weights: Sequence[float],
    shares: Sequence[Sequence[float]],
) -> list[tuple[T, float]]:
    """Return each distinct item with the weighted sum of its shares, best first. In a ranking, its first counts."""
    items: dict[Hashable, T] = {}
    scores: dict[Hashable, float] = {}
    for ranking, weight, own in zip(rankings, weights, shares, strict=True):
        firsts: dict[Hashable, float] = {}
        for item, share in zip(ranking, own, strict=True):
            items.setdefault(identity := key(item), item)
            firsts.setdefault(identity, share)
        for identity, share in firsts.items():
            scores[identity] = scores.get(identity, 0.0) + weight * share
    return sorted([(item, scores[identity]) for identity, item in items.items()], key=lambda pair: -pair[1])
