"""Reads the documents that match a full-text query through the inverted index.

Generated code passes the query as an array: `["every", ...]` or `["some", ...]` of such arrays, or `[kind, path name,
analyzer, terms]`. The kind is ANY or ALL for an array of terms, and PHRASE for the parts of a phrase.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, repeat
from typing import Any, Final

from themis_server.indexes.fulltext.analyzers import query_terms, strings_in
from themis_server.query.execution.ordered_scan import Demand
from themis_server.query.execution.search_loop import SearchLoop
from themis_server.query.store import AllOf, AnyOf, ColumnBatch, SearchFilter, TermMatch, TermWeight, TextQuery
from themis_server.query.values.casts import to_number
from themis_server.query.values.relevance import FACTOR_MAX, RelevanceFormula, term_list

MATCHED: Final = object()
"""Stands for a text that was not read, in a row that is known to match."""
_NOTHING: Final = AnyOf(())


def fulltext_scan(
    loop: SearchLoop, where: SearchFilter | None, query: list[Any], columns: Sequence[str | None] | None = None
) -> Iterator[Any] | None:
    """Return the matching documents, possibly with false positives; None if there is no search.

    With `columns`, a row may instead consist of just these attributes, and `MATCHED` for each None among them.
    """
    decoder = _QueryDecoder()
    if where is None or (condition := decoder.decode(query)) is None:
        return None
    if condition is _NOTHING:
        return iter(())
    store = loop.run.store
    if columns is not None and decoder.is_exact:
        batches = store.fulltext_columns(loop.collection, condition, [name for name in columns if name is not None])
        if batches is not None:
            return chain.from_iterable(_rows(batch, columns) for batch in batches)
    pages = store.fulltext_search(loop.collection, condition, None, (), where)
    return None if pages is None else loop.rows(pages)


def _rows(batch: ColumnBatch, columns: Sequence[str | None]) -> Iterable[Any]:
    read = iter(batch.columns)
    return zip(*[repeat(MATCHED, batch.scanned) if name is None else next(read) for name in columns], strict=True)


def ranked_fulltext_scan(
    loop: SearchLoop,
    where: SearchFilter | None,
    query: list[Any],
    demand: Demand,
    formula: list[Any],
    weights: Sequence[Any],
    *,
    splits_ties: bool,
) -> Iterator[Any] | None:
    """Return the matching documents best first, until a demand is met; None if there is no search.

    `formula` has the name of a scoring formula and its two parameters, and each weight a path name, an analyzer, terms
    and a boost. `splits_ties`: whether the score is the only sort key.
    """
    if where is None or (condition := _QueryDecoder().decode(query)) is None:
        return None
    if condition is _NOTHING:
        return iter(())
    name, k, b = formula
    term_weights = [
        TermWeight(attribute, analyzer, term, to_number(boost))
        for attribute, analyzer, terms, boost in weights
        for term in term_list(terms)
    ]
    scoring = RelevanceFormula(name, to_number(k), float(to_number(b)))
    factors = [scoring.k, *[abs(weight.boost) for weight in term_weights]]
    if not 0 <= scoring.b <= 1 or not all(0 <= factor <= FACTOR_MAX for factor in factors):
        return None  # a score could be non-finite, and the ranking would omit it
    where = where._replace(splits_ties=splits_ties)
    pages = loop.run.store.fulltext_search(loop.collection, condition, scoring, term_weights, where)
    return None if pages is None else loop.rows(pages, demand)


class _QueryDecoder:
    is_exact = True
    """Whether no part was left out."""

    def decode(self, array: list[Any]) -> TextQuery | None:
        """Return None if a document without any of the terms may match, and `_NOTHING` if no document can."""
        if array[0] not in ("every", "some"):
            found = _term_match(*array)
            self.is_exact &= found is not None
            return found
        parts = [self.decode(part) for part in array[1:]]
        known = [part for part in parts if part is not None and part is not _NOTHING]
        if array[0] == "every":
            return _NOTHING if any(part is _NOTHING for part in parts) else AllOf(known) if known else None
        return None if None in parts else AnyOf(known) if known else _NOTHING


def _term_match(kind: str, attribute: str, analyzer: str, terms: Any) -> TextQuery | None:
    if terms.__class__ is not list:
        return _NOTHING
    if kind == "PHRASE":
        words = [term for text in strings_in(terms) for term in query_terms(text, analyzer)]
        if not words:  # the filter warns about invalid parts
            return _NOTHING if len(term_list(terms)) == len(terms) else None
        terms = words
    if any(isinstance(term, int | float) for term in terms):
        return None  # the index has no numbers and Booleans
    strings = list(dict.fromkeys(term_list(terms)))
    if kind == "ANY":
        return TermMatch(attribute, analyzer, strings, 1) if strings else _NOTHING
    if len(term_list(terms)) < len(terms):
        return _NOTHING
    return TermMatch(attribute, analyzer, strings, len(strings)) if strings else None
