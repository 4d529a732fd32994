"""The loop over the matches of a full-text query: it takes documents, their scores or their counts from one search.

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
from themis_server.query.fulltext.clauses import NOTHING, boosted
from themis_server.query.run import Run
from themis_server.query.store import (
    AllOf,
    AnyOf,
    ColumnBatch,
    Grouping,
    NoneOf,
    SearchFilter,
    SortKey,
    TextMatches,
    TextOrder,
    TextQuery,
    TextSearch,
)
from themis_server.query.values.casts import to_number
from themis_server.query.values.relevance import FACTOR_MAX, RelevanceFormula

MATCHED: Final = object()
"""Stands for an attribute that was not read, in a row that is known to pass the filters on it."""


class SharedCounts:
    """The counts of the loops that have the same matches. The first loop that runs gets them for all."""

    def __init__(self, groupings: Sequence[Grouping]) -> None:
        self._groupings = groupings
        self._found: dict[Grouping, Sequence[ColumnBatch]] | None = None

    def search(self, loop: SearchLoop, search: TextSearch, *, is_exact: bool) -> TextMatches:
        """Run a search, with the groupings unless an earlier one has had them."""
        if self._found is not None or not is_exact:
            return loop.run.store.fulltext_search(loop.collection, search) if search.wants_hits else TextMatches()
        found = loop.run.store.fulltext_search(loop.collection, search._replace(groupings=self._groupings))
        self._found = {} if found.counts is None else dict(zip(self._groupings, found.counts, strict=True))
        return found

    def of(self, groupings: Sequence[Grouping]) -> list[tuple[Grouping, ColumnBatch]] | None:
        """Return the counts for some groupings, if a search has given them."""
        return [(one, batch) for one in groupings for batch in self._found[one]] if self._found else None


class _Annotated:
    """Rows that end with one more value than those of a scan."""

    def __init__(self, rows: Iterator[Any]) -> None:
        self.rows = rows

    def __iter__(self) -> Iterator[Any]:
        """Repeat each row as often as that value says."""
        return chain.from_iterable(repeat(row[:-1], row[-1]) for row in self.rows)


def annotated(rows: Iterable[Any], default: Any) -> Iterator[Any]:
    """End each row of a search with its weight or score, and each row of its alternative with a default."""
    return rows.rows if isinstance(rows, _Annotated) else ((*row, default) for row in rows)


def fulltext_scan(loop: SearchLoop, where: SearchFilter | None, query: list[Any]) -> Iterable[Any] | None:
    """Return the matching documents, possibly with false positives; None if there is no search."""
    if where is None or (condition := decode_text_query(loop.run, query)) is None:
        return None
    if condition is NOTHING:
        return iter(())
    batches = loop.run.store.fulltext_search(loop.collection, TextSearch(condition, where)).batches
    return None if batches is None else loop.rows(batches)


def counted_fulltext_scan(
    loop: SearchLoop,
    where: SearchFilter | None,
    query: list[Any],
    shared: SharedCounts,
    groupings: Sequence[Grouping],
    columns: Sequence[str | None],
) -> Iterable[Any] | None:
    """Like `fulltext_scan`, but a row may have just some attributes, and `MATCHED` for each None among `columns`.

    Such a row is annotated with the number of matches that it stands for.
    """
    if where is not None and shared.of(groupings) is None:
        decoder = _QueryDecoder(loop.run)
        if (condition := decoder.decode(query)) is not None and condition is not NOTHING:
            shared.search(loop, TextSearch(condition, where, wants_hits=False), is_exact=decoder.is_exact)
    if (batches := shared.of(groupings)) is None:
        return fulltext_scan(loop, where, query)
    return _Annotated(chain.from_iterable(_weighted_rows(*one, columns) for one in batches))


def _weighted_rows(grouping: Grouping, batch: ColumnBatch, columns: Sequence[str | None]) -> Iterable[Any]:
    *read, weights = batch.columns
    known: dict[str | None, Iterable[Any]] = {None: repeat(MATCHED), **dict(zip(grouping.names, read, strict=True))}
    return zip(*[known.get(name, repeat(None)) for name in columns], weights, strict=False)


def ranked_fulltext_scan(
    loop: SearchLoop,
    where: SearchFilter | None,
    query: list[Any],
    shared: SharedCounts,
    demand: Demand,
    keys: Sequence[tuple[str | None, bool]],
    *,
    is_complete: bool,
    group: str,
    has_index: bool,
    scoring: list[Any] | None,
) -> Iterable[Any] | None:
    """Return the matching documents in order until a demand is met; None if there is no search.

    A row is annotated with its score if it is known to match. `scoring` has the name of a formula with its two
    parameters, and the clauses with their boosts. For the rest see `TextOrder`.
    """
    run, decoder = loop.run, _QueryDecoder(loop.run)
    if where is None or (condition := decoder.decode(query)) is None:
        return None
    if condition is NOTHING or demand.rows <= 0:
        return iter(())
    where = where._replace(limit=demand.rows, has_all_filters=where.has_all_filters and decoder.is_exact)
    group = group if where.has_all_filters else ""
    order = TextOrder([SortKey(*key) for key in keys], is_complete, group=group, has_index=has_index)
    if scoring is not None:
        (name, k, b), clauses = scoring
        weights = [boosted(decode_clause(run, clause).weights, boost) for clause, boost in clauses]
        formula = RelevanceFormula(name, to_number(k), float(to_number(b)))
        factors = [formula.k, *[abs(weight.boost) for some in weights for weight in some]]
        if not 0 <= formula.b <= 1 or not all(0 <= factor <= FACTOR_MAX for factor in factors):
            return None  # a score could be non-finite, and the ranking would omit it
        order = order._replace(formula=formula, weights=weights)
    found = shared.search(loop, TextSearch(condition, where, order), is_exact=decoder.is_exact)
    if found.batches is None:
        return None
    return _Annotated(loop.rows(found.batches, demand, found.scores if decoder.is_exact else {}))


def decode_text_query(run: Run, query: list[Any]) -> TextQuery | None:
    """Return None if the index cannot narrow the documents, and `NOTHING` if no document can match."""
    return _QueryDecoder(run).decode(query)


class _QueryDecoder:
    def __init__(self, run: Run) -> None:
        self._run = run
        self.is_exact = True
        """Whether every document that the query finds satisfies the conditions."""

    def decode(self, array: list[Any]) -> TextQuery | None:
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
