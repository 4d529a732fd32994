"""A plain implementation of BM25, which gives the expected answers of searches."""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from typing import Final

import Stemmer  # type: ignore[import-not-found]

_K: Final = 1.2
_B: Final = 0.75

Scores = dict[int, float]


class TextField:
    """The texts of one attribute, by the number of their document. Spaces separate their words."""

    def __init__(self, texts: Sequence[str], *, is_stemmed: bool = True) -> None:
        self._stemmer = Stemmer.Stemmer("english", 100_000) if is_stemmed else None
        self.terms = [self.stems(text) for text in texts]
        self._mean_length = sum(map(len, self.terms)) / len(texts)
        self.postings: defaultdict[str, Counter[int]] = defaultdict(Counter)
        for number, terms in enumerate(self.terms):
            for term in terms:
                self.postings[term][number] += 1

    def stems(self, text: str) -> list[str]:
        """Return the terms of a text."""
        return list(self._stemmer.stemWords(text.split())) if self._stemmer else text.split()

    def scores(self, text: str) -> Scores:
        """Return the score of each document that has any of the words."""
        return added(*(self._weighted(self.postings.get(term, {}), self._idf(term)) for term in self.stems(text)))

    def with_phrase(self, text: str) -> set[int]:
        """Return the documents that have the words in a row."""
        wanted = self.stems(text)
        return {
            number
            for number in self.postings[wanted[-1]]
            for at in range(len(self.terms[number]))
            if self.terms[number][at : at + len(wanted)] == wanted
        }

    def _idf(self, term: str) -> float:
        count = len(self.postings.get(term, ()))
        return math.log(1 + (len(self.terms) - count + 0.5) / (count + 0.5))

    def _weighted(self, counts: Mapping[int, int], idf: float) -> Scores:
        return {
            number: idf * count * (_K + 1) / (count + _K * (1 - _B + _B * len(self.terms[number]) / self._mean_length))
            for number, count in counts.items()
        }


def added(*parts: Scores) -> Scores:
    """Return the sum of scores, by document."""
    total: Scores = defaultdict(float)
    for part in parts:
        for number, score in part.items():
            total[number] += score
    return dict(total)
