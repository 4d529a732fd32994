"""Operations of AQL, each as its text together with what it does to rows."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from robustness.model_based.model.database import Database
from robustness.model_based.model.expressions import Expression, Row, equality_key
from robustness.model_based.model.values import AGGREGATES, Document, Key, distinct, is_true, order_key


class Clause(NamedTuple):
    """An operation: its text, and the function from its input rows to its output rows."""

    text: str
    apply: Callable[[Iterable[Row]], Iterable[Row]]


class SortKey(NamedTuple):
    """One criterion of a SORT."""

    value: Expression
    descending: bool = False


def text_of(clauses: Sequence[Clause]) -> str:
    """Return the text of several operations."""
    return " ".join(clause.text for clause in clauses)


def rows_of(clauses: Sequence[Clause], outer: Row | None = None) -> list[Row]:
    """Run operations, within the row of an outer query if there is one."""
    rows: Iterable[Row] = [outer or {}]
    for clause in clauses:
        rows = clause.apply(rows)
        if outer and clause.text.startswith("COLLECT"):  # It hides only the variables of its own query.
            rows = [{**outer, **row} for row in rows]
    return list(rows)


def scan(database: Database, name: str, collection: str) -> Clause:
    """`FOR name IN collection`."""
    return Clause(
        f"FOR {name} IN {collection}",
        lambda rows: ({**row, name: one} for row in rows for one in database.documents(collection).values()),
    )


def join(database: Database, name: str, collection: str, on: Sequence[tuple[Expression, Expression]]) -> Clause:
    """`FOR name IN collection FILTER inner == outer`, for pairs of inner and outer; grouped to keep the model quick."""
    tables: dict[int, dict[Key, list[Document]]] = {}
    pairs = [(inner, outer, equality_key(inner, outer)) for inner, outer in on]

    def apply(rows: Iterable[Row]) -> Iterator[Row]:
        if database.version not in tables:
            tables.clear()
            table = tables[database.version] = defaultdict(list)
            for one in database.documents(collection).values():
                table[tuple(key(inner.evaluate({name: one})) for inner, _, key in pairs)].append(one)
        for row in rows:
            for one in tables[database.version].get(tuple(key(outer.evaluate(row)) for _, outer, key in pairs), ()):
                yield {**row, name: one}

    conditions = " && ".join(f"{inner.text} == {outer.text}" for inner, outer in on)
    return Clause(f"FOR {name} IN {collection} FILTER {conditions}", apply)


def each(name: str, array: Expression) -> Clause:
    """`FOR name IN array`."""
    return Clause(
        f"FOR {name} IN {array.text}", lambda rows: ({**row, name: one} for row in rows for one in array.evaluate(row))
    )


def where(condition: Expression, keyword: str = "FILTER") -> Clause:
    """`FILTER condition`."""
    return Clause(f"{keyword} {condition.text}", lambda rows: (row for row in rows if is_true(condition.evaluate(row))))


def let(name: str, value: Expression) -> Clause:
    """`LET name = value`."""
    return Clause(f"LET {name} = {value.text}", lambda rows: ({**row, name: value.evaluate(row)} for row in rows))


def sort(keys: Sequence[SortKey]) -> Clause:
    """`SORT a, b DESC`."""

    def apply(rows: Iterable[Row]) -> list[Row]:
        ordered = list(rows)
        for key in reversed(keys):
            values = [order_key(key.value.evaluate(row)) for row in ordered]
            places = sorted(range(len(ordered)), key=values.__getitem__, reverse=key.descending)
            ordered = [ordered[place] for place in places]
        return ordered

    return Clause("SORT " + ", ".join(key.value.text + " DESC" * key.descending for key in keys), apply)


def limit(offset: int, count: int) -> Clause:
    """`LIMIT offset, count`; it is deterministic only behind a SORT without ties."""
    text = f"LIMIT {offset}, {count}" if offset else f"LIMIT {count}"
    return Clause(text, lambda rows: list(rows)[offset : offset + count])


def collect(
    groups: Mapping[str, Expression],
    aggregates: Mapping[str, tuple[str, Expression]],
    *,
    count_into: str | None = None,
    into: tuple[str, Expression | None] | None = None,
) -> Clause:
    """`COLLECT groups AGGREGATE aggregates INTO name [= value]`, or `COLLECT groups WITH COUNT INTO name`."""
    keys = [(value, equality_key(value, value)) for value in groups.values()]

    def apply(rows: Iterable[Row]) -> Iterator[Row]:
        grouped: defaultdict[Key, list[Row]] = defaultdict(list, {} if groups else {(): []})
        for row in rows:
            grouped[tuple(key(value.evaluate(row)) for value, key in keys)].append(row)
        for _, members in sorted(grouped.items()):
            made = {name: min(map(value.evaluate, members), key=order_key) for name, value in groups.items()}
            for name, (function, value) in aggregates.items():
                values = [value.evaluate(row) for row in members]
                if function in ("COUNT_DISTINCT", "SORTED_UNIQUE"):
                    values = distinct(values, equality_key(value, value))
                made[name] = AGGREGATES[function](values)
            if count_into:
                made[count_into] = len(members)
            if into:
                made[into[0]] = members if into[1] is None else [into[1].evaluate(row) for row in members]
            yield made

    parts = ["COLLECT", ", ".join(f"{name} = {value.text}" for name, value in groups.items())]
    if aggregates:
        parts += ["AGGREGATE", ", ".join(f"{name} = {how}({of.text})" for name, (how, of) in aggregates.items())]
    if count_into:
        parts.append(f"WITH COUNT INTO {count_into}")
    if into:
        parts.append(f"INTO {into[0]}" if into[1] is None else f"INTO {into[0]} = {into[1].text}")
    return Clause(" ".join(filter(None, parts)), apply)


def window(name: str, function: str, value: Expression, preceding: int, following: int) -> Clause:
    """`WINDOW {preceding, following} AGGREGATE name = function(value)`, behind a SORT without ties."""

    def apply(rows: Iterable[Row]) -> Iterator[Row]:
        ordered = list(rows)
        values = [value.evaluate(row) for row in ordered]
        for at, row in enumerate(ordered):
            yield {**row, name: AGGREGATES[function](values[max(at - preceding, 0) : at + following + 1])}

    bounds = f"{{preceding: {preceding}, following: {following}}}"
    return Clause(f"WINDOW {bounds} AGGREGATE {name} = {function}({value.text})", apply)


def subquery(clauses: Sequence[Clause], result: Expression, *, is_distinct: bool = False) -> Expression:
    """`(clauses RETURN result)`."""

    def evaluate(outer: Row) -> list[Any]:
        values = [result.evaluate(row) for row in rows_of(clauses, outer)]
        return distinct(values) if is_distinct else values

    return Expression(f"({text_of(clauses)} RETURN {'DISTINCT ' * is_distinct}{result.text})", evaluate)
