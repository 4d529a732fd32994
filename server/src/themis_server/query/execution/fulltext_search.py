"""Reads the documents that match a full-text query through the inverted index.

Generated code passes the query as an array: `["every", ...]`, `["some", ...]` or `["none", ...]` of such arrays, or a
clause as `decode_clause` reads it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, repeat
from typing import Any, Final

from themis_server.query.execution.ordered_scan import Demand
from themis_server.query.execution.search_loop import SearchLoop
from themis_server.query.fulltext.clause_decoding import decode_clause
from themis_server.query.fulltext.clauses import (
    NOTHING,
    boosted,
)
from themis_server.query.run import Run
from themis_server.query.store import AllOf, AnyOf, ColumnBatch, NoneOf, SearchFilter, TextQuery, TieBreaker
from themis_server.query.values.casts import to_number
from themis_server.query.values.relevance import FACTOR_MAX, RelevanceFormula

MATCHED: Final = object()
"""Stands for a text that was not read, in a row that is known to match."""


class _CountedRows:
    """Distinct rows from column files. Iteration repeats each as often as it occurs."""

    def __init__(self, batches: Iterable[ColumnBatch], columns: Sequence[str | None]) -> None:
        self.weighted = chain.from_iterable(_weighted_rows(batch, columns) for batch in batches)

    def __iter__(self) -> Iterator[Any]:
        return chain.from_iterable(repeat(row[:-1], row[-1]) for row in self.weighted)


def fulltext_scan(
    loop: SearchLoop, where: SearchFilter | None, query: list[Any], columns: Sequence[str | None] | None = None
) -> Iterable[Any] | None:
    """Return the matching documents, possibly with false positives; None if there is no search.

    With `columns`, a row may instead consist of just these attributes, and `MATCHED` for each None among them.
    """
    decoder = _QueryDecoder(loop.run)
    if where is None or (condition := decoder.decode(query)) is None:
        return None
    if condition is NOTHING:
        return iter(())
    store = loop.run.store
    if columns is not None and decoder.is_exact:
        batches = store.fulltext_columns(loop.collection, condition, [name for name in columns if name is not None])
        if batches is not None:
            return _CountedRows(batches, columns)
    pages = store.fulltext_search(loop.collection, condition, None, (), where)
    return None if pages is None else loop.rows(pages)


def with_weights(rows: Iterable[Any]) -> Iterator[Any]:
    """End each row of a `fulltext_scan`, or of its alternative, with the number of equal rows that it stands for."""
    return rows.weighted if isinstance(rows, _CountedRows) else ((*row, 1) for row in rows)


def _weighted_rows(batch: ColumnBatch, columns: Sequence[str | None]) -> Iterable[Any]:
    read, weights = iter(batch.columns), batch.columns[-1]
    values = [repeat(MATCHED, len(weights)) if name is None else next(read) for name in columns]
    return zip(*values, weights, strict=True)


def ranked_fulltext_scan(
    loop: SearchLoop,
    where: SearchFilter | None,
    query: list[Any],
    demand: Demand,
    formula: list[Any],
    weights: Sequence[Any],
    tie_breakers: Sequence[tuple[str, bool]] | None,
) -> Iterator[Any] | None:
    """Return the matching documents best first, until a demand is met; None if there is no search.

    `formula` has the name of a scoring formula and its two parameters, and each weight a clause and a boost.
    `tie_breakers` are the sort's further keys; None unless all are paths.
    """
    if where is None or (condition := _QueryDecoder(loop.run).decode(query)) is None:
        return None
    if condition is NOTHING or demand.rows <= 0:
        return iter(())
    name, k, b = formula
    term_weights = [one for clause, boost in weights for one in boosted(decode_clause(loop.run, clause).weights, boost)]
    scoring = RelevanceFormula(name, to_number(k), float(to_number(b)))
    factors = [scoring.k, *[abs(weight.boost) for weight in term_weights]]
    if not 0 <= scoring.b <= 1 or not all(0 <= factor <= FACTOR_MAX for factor in factors):
        return None  # a score could be non-finite, and the ranking would omit it
    breakers = None if tie_breakers is None else [TieBreaker(*one) for one in tie_breakers]
    where = where._replace(tie_breakers=breakers, limit=demand.rows)
    pages = loop.run.store.fulltext_search(loop.collection, condition, scoring, term_weights, where)
    return None if pages is None else loop.rows(pages, demand)


class _QueryDecoder:
    def __init__(self, run: Run) -> None:
        self._run = run
        self.is_exact = True
        """Whether every document that the query finds satisfies the conditions."""

    def decode(self, array: list[Any]) -> TextQuery | None:
        """Return None if the index cannot narrow the documents, and `NOTHING` if no document can match."""
        if array[0] == "none":
            inner = _QueryDecoder(self._run)
            excluded = inner.decode(array[1])
            self.is_exact &= inner.is_exact
            return NoneOf([excluded]) if excluded is not None and inner.is_exact else None
        if array[0] not in ("every", "some"):
            clause = decode_clause(self._run, array)
            self.is_exact &= clause.query is not None and clause.is_exact
            return clause.query
        parts = [self.decode(part) for part in array[1:]]
        known = [part for part in parts if part is not None and part is not NOTHING]
        if array[0] == "every":
            return NOTHING if any(part is NOTHING for part in parts) else AllOf(known) if known else None
        return None if None in parts else AnyOf(known) if known else NOTHING
