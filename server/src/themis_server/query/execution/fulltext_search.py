"""Reading the documents whose texts have some words, where it is known which those are."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Any, Final

from themis_server.query.execution.index_scan import counted, until
from themis_server.query.execution.scan import Read
from themis_server.query.run import Run
from themis_server.query.store import AllOf, AnyOf, Collection, TermMatch, TermWeight, TextQuery
from themis_server.query.values.casts import to_number
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage.pages import paged

_FACTOR_MAX: Final = 1e100


def worded(
    run: Run,
    collection: Collection,
    read: Read,
    wanted: list[Any],
    formula: list[Any] | None = None,
    worths: Sequence[Any] = (),
    rows: Sequence[Any] = (),
    count: int = 0,
) -> Iterator[Any] | None:
    """Return the documents that have some words, and maybe others; None if all have to be read.

    Args:
        run: the run.
        collection: where to look.
        read: makes of entities what the query needs.
        wanted: `["every", ...]` or `["some", ...]` of such arrays, or `["has", attribute, analyzer, words, all?]`.
        formula: the name of a formula and its two numbers, if the best are to come first.
        worths: for that, arrays of attribute, analyzer, words and boost.
        rows: what has become of the documents.
        count: how many of these are needed.
    """
    condition = _wanted(wanted)
    if not collection.id or condition is None:
        return None
    if formula is None:
        pages = run.store.fulltext_search(collection, condition, None, ())
        if pages is None:
            return None
        return chain.from_iterable(map(read, counted(run, paged(chain.from_iterable(pages)))))
    name, k, b = formula
    best = [
        TermWeight(attribute, analyzer, word, to_number(boost))
        for attribute, analyzer, words, boost in worths
        for word in _texts(words)
    ]
    scoring = RelevanceFormula(name, to_number(k), float(to_number(b)))
    factors = [scoring.k, *[abs(worth.boost) for worth in best]]
    if not 0 <= scoring.b <= 1 or not all(0 <= factor <= _FACTOR_MAX for factor in factors):
        return None  # a score may be no number then, which a ranking would leave out
    pages = run.store.fulltext_search(collection, condition, scoring, best)
    return None if pages is None else chain.from_iterable(map(read, until(run, collection, rows, count, pages)))


def _texts(words: Any) -> list[str]:
    return [word for word in (words if words.__class__ is list else [words]) if word.__class__ is str]


def _wanted(array: list[Any]) -> TextQuery | None:
    """Return a condition; None if documents without any of the words may meet it."""
    if array[0] == "has":
        _, attribute, analyzer, words, needs_all = array
        texts = list(dict.fromkeys(_texts(words)))
        if not texts:
            return None
        return TermMatch(attribute, analyzer, texts, len(texts) if needs_all else 1)
    parts = [_wanted(part) for part in array[1:]]
    known = [part for part in parts if part is not None]
    if array[0] == "every":
        return AllOf(known) if known else None
    return AnyOf(known) if len(known) == len(parts) else None
