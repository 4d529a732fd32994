"""Full-text queries on their way to other nodes, and the term statistics that those send back."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

import msgspec

from themis_server.indexes.fulltext.terms import Term
from themis_server.query.store import (
    AllOf,
    AnyOf,
    MatchBonus,
    NoneOf,
    TermMatch,
    TermWeight,
    TextQuery,
    TextWeight,
)


def encode_query(query: TextQuery) -> Any:
    """Return a query as JSON arrays. An operator is true for `AllOf`, false for `AnyOf` and null for `NoneOf`."""
    if isinstance(query, TermMatch):
        return query
    return [None if isinstance(query, NoneOf) else isinstance(query, AllOf), list(map(encode_query, query.of))]


def decode_query(plain: list[Any]) -> TextQuery:
    """Reverse `encode_query`."""
    if isinstance(plain[0], str):
        return msgspec.convert(plain, TermMatch)
    return (NoneOf if plain[0] is None else AllOf if plain[0] else AnyOf)(list(map(decode_query, plain[1])))


SentWeights = tuple[Sequence[tuple[Any, float]], Sequence[TermWeight]]
"""The bonuses and the terms of a clause."""


def encode_weights(weights: Sequence[TextWeight]) -> SentWeights:
    """Return the weights of a clause for a task."""
    bonuses = [(encode_query(one.query), one.boost) for one in weights if isinstance(one, MatchBonus)]
    return bonuses, [one for one in weights if isinstance(one, TermWeight) and one.totals and one.totals[-1]]


def decode_weights(sent: SentWeights) -> list[TextWeight]:
    """Reverse `encode_weights`, which has left out the terms that no document has."""
    return [*[MatchBonus(decode_query(query), boost) for query, boost in sent[0]], *sent[1]]


class ClusterStatistics:
    """The `TermStatistics` of all nodes. Each number is kept once loaded, so that a query scores consistently."""

    def __init__(self, counts_of: Callable[[Sequence[Term]], Sequence[int]]) -> None:
        self._counts_of = counts_of
        self._frequencies: dict[Term, int] = {}
        self._is_loaded = False
        self.document_count = self.token_count = 0

    def missing(self, terms: Iterable[Term]) -> list[Term] | None:
        """Return the terms whose frequencies are unknown; None if nothing needs to be asked."""
        unknown = list(dict.fromkeys([term for term in terms if term not in self._frequencies]))
        return unknown if unknown or not self._is_loaded else None

    def add(self, terms: Sequence[Term], counts: Sequence[int]) -> None:
        """Keep the sums of the counts of all nodes."""
        documents, tokens, *frequencies = counts
        if not self.document_count:
            self.document_count, self.token_count = documents, tokens
        self._frequencies.update(zip(terms, frequencies, strict=True))
        self._is_loaded = True

    def load(self, terms: Iterable[Term]) -> None:
        """Gather the frequencies of some terms in one round."""
        if (missing := self.missing(terms)) is not None:
            self.add(missing, self._counts_of(missing))

    def document_frequency(self, term: Term) -> int:
        """Return the number of documents that contain a loaded term."""
        return self._frequencies[term]
