"""Scores one document for the clauses of a SEARCH, with the term statistics of its collection."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from functools import lru_cache, partial
from itertools import chain
from typing import Any, Final

from themis_server.indexes.fulltext.analyzers import Tokenizer, tokenize
from themis_server.indexes.fulltext.terms import AnalyzedText, Term
from themis_server.indexes.paths import PathReader
from themis_server.query.documents.scan import scan_pages
from themis_server.query.fulltext.clause_decoding import decode_clause
from themis_server.query.fulltext.clauses import DocumentTexts, boosted, with_totals
from themis_server.query.fulltext.search_box import search_box
from themis_server.query.run import Run
from themis_server.query.store import Collection, TermStatistics, TextWeight
from themis_server.query.values.casts import to_number
from themis_server.query.values.relevance import RelevanceFormula

_CACHED_MAX: Final = 64


def cached_tokenizer(run: Run) -> Tokenizer:
    """Return `tokenize` with a cache, since a filter and a score read the same texts in turn."""
    return run.shared(tokenize, _new_tokenizer)


def _new_tokenizer() -> Tokenizer:
    return lru_cache(_CACHED_MAX)(tokenize)


def relevance(run: Run, formula: RelevanceFormula, scored: list[list[Any]]) -> float:
    """Return the score of a document; may raise `ZeroDivisionError`.

    Each of `scored` has a collection's name, a clause (see `decode_clause`), a boost, and the values at its paths.
    """
    known: dict[Hashable, Sequence[TextWeight]] = run.shared(relevance, dict)
    score, words_of = 0.0, cached_tokenizer(run)
    for collection, clause, boost, values in scored:
        if (weights := known.get(key := _key(run, collection, clause, boost))) is None:
            if len(known) >= _CACHED_MAX:
                known.clear()
            weights = known[key] = _weights(run, collection, clause, boost)
        texts = DocumentTexts(dict(zip(clause[1], values, strict=True)).__getitem__, words_of)
        score += texts.relevance(formula, weights)
    return score


def _key(run: Run, collection: str, clause: list[Any], boost: Any) -> Hashable:
    # The options of a search box may list thousands of synonyms.
    arguments = search_box(run, *clause[2:]) if clause[0] == "TEXT" else repr(clause[2:])
    return collection, clause[0], *clause[1], arguments, to_number(boost)


def _weights(run: Run, name: str, clause: list[Any], boost: Any) -> Sequence[TextWeight]:
    def statistics(attribute: str, analyzer: str) -> TermStatistics:
        collection = run.store.collection(name)
        assert collection is not None
        indexed = run.store.term_statistics(collection, attribute, analyzer)
        return _ScannedStatistics(run, collection, attribute, analyzer) if indexed is None else indexed

    weights = boosted(decode_clause(run, clause).weights, boost)
    return with_totals(weights, lambda field: run.shared(("words", name, *field), lambda: statistics(*field)))


class _ScannedStatistics:
    """`TermStatistics` from a full scan, and from one more for each later batch of patterns and phrases."""

    def __init__(self, run: Run, collection: Collection, attribute: str, analyzer: str) -> None:
        self._scan = partial(scan_pages, run, collection)
        self._read = PathReader([attribute]).row
        self._analyzer = analyzer
        self._frequencies: Counter[Term] = Counter()
        self._is_scanned = False
        self.document_count = self.token_count = 0

    def load(self, terms: Iterable[Term]) -> None:
        missing = {term for term in terms if not isinstance(term, str) and term not in self._frequencies}
        if self._is_scanned and not missing:
            return
        self._frequencies.update(dict.fromkeys(missing, 0))
        for _, stored in chain.from_iterable(self._scan()):
            text = AnalyzedText(self._read(stored), self._analyzer)
            self._frequencies.update(filter(text.frequency, missing))
            if not self._is_scanned and text.terms:
                self.document_count += 1
                self.token_count += len(text.terms)
                self._frequencies.update(set(text.terms))
        self._is_scanned = True

    def document_frequency(self, term: Term) -> int:
        return self._frequencies[term]
