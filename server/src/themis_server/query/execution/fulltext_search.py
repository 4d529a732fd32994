"""Reads the documents that match a full-text query through the inverted index."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Any, Final

from themis_server.query.execution.index_scan import count_lookups, read_until
from themis_server.query.execution.scan import Read
from themis_server.query.run import Run
from themis_server.query.store import AllOf, AnyOf, Collection, TermMatch, TermWeight, TextQuery
from themis_server.query.values.casts import to_number
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage.pages import paged

_FACTOR_MAX: Final = 1e100


def fulltext_scan(
    run: Run,
    collection: Collection,
    read: Read,
    query: list[Any],
    formula: list[Any] | None = None,
    weights: Sequence[Any] = (),
    rows: Sequence[Any] = (),
    count: int = 0,
) -> Iterator[Any] | None:
    """Return the matching documents, possibly with false positives; None if a full scan is needed.

    Args:
        run: provides the store.
        collection: what to search.
        read: decodes the entities.
        query: `["every", ...]` or `["some", ...]` of such arrays, or `["has", attribute, analyzer, terms, all?]`.
        formula: the name of a scoring formula and its two parameters, to read the best matches first.
        weights: for scoring, arrays of attribute, analyzer, terms and boost.
        rows: the buffer of the top-k sort that consumes the documents.
        count: the number of rows that it needs.
    """
    condition = _decode_query(query)
    if not collection.id or condition is None:
        return None
    if formula is None:
        pages = run.store.fulltext_search(collection, condition, None, ())
        if pages is None:
            return None
        return chain.from_iterable(map(read, count_lookups(run, paged(chain.from_iterable(pages)))))
    name, k, b = formula
    term_weights = [
        TermWeight(attribute, analyzer, term, to_number(boost))
        for attribute, analyzer, terms, boost in weights
        for term in _strings(terms)
    ]
    scoring = RelevanceFormula(name, to_number(k), float(to_number(b)))
    factors = [scoring.k, *[abs(weight.boost) for weight in term_weights]]
    if not 0 <= scoring.b <= 1 or not all(0 <= factor <= _FACTOR_MAX for factor in factors):
        return None  # a score could be non-finite, and the ranking would omit it
    pages = run.store.fulltext_search(collection, condition, scoring, term_weights)
    return None if pages is None else chain.from_iterable(map(read, read_until(run, collection, rows, count, pages)))


def _strings(terms: Any) -> list[str]:
    return [term for term in (terms if terms.__class__ is list else [terms]) if term.__class__ is str]


def _decode_query(array: list[Any]) -> TextQuery | None:
    """Decode a full-text query; None if a document without any of its terms may match."""
    if array[0] == "has":
        _, attribute, analyzer, terms, needs_all = array
        strings = list(dict.fromkeys(_strings(terms)))
        if not strings:
            return None
        return TermMatch(attribute, analyzer, strings, len(strings) if needs_all else 1)
    parts = [_decode_query(part) for part in array[1:]]
    known = [part for part in parts if part is not None]
    if array[0] == "every":
        return AllOf(known) if known else None
    return AnyOf(known) if len(known) == len(parts) else None
