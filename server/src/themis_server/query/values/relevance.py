"""The BM25 and TF-IDF relevance formulas, for scalars and NumPy arrays alike."""

from __future__ import annotations

from math import log, log1p
from typing import Any, Literal, NamedTuple

import numpy as np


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
