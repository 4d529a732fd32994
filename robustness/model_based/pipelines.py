"""Queries without a template: any operations in any order, with subqueries that use the variables around them."""

from __future__ import annotations

from itertools import count
from typing import Final

from robustness.model_based import data
from robustness.model_based.builder import Builder, Query
from robustness.model_based.data import LABELS, Collection
from robustness.model_based.model import clauses, expressions
from robustness.model_based.model.clauses import Clause, SortKey, where
from robustness.model_based.model.expressions import COMPARISONS, Expression, array_of, call, compare, field, variable
from robustness.model_based.model.values import AGGREGATES

Scope = dict[str, Collection | None]
"""The variables: each holds a document of a collection, or any value."""

_ROWS_MAX: Final = 4000
"""How many rows a query and its subqueries may go through, by a rough estimate; the model is slow."""
_FEW: Final = 12
_SAME_FOR_EQUAL_VALUES: Final = ("COUNT", "MIN", "MAX", "COUNT_DISTINCT", "SORTED_UNIQUE")
"""A group may be shown by any of its equal values, such as 2^53 and 2.0^53, whose means may differ."""


def pipeline(build: Builder) -> Query:
    """Any operations in any order."""
    block = _Block(build, count(), {}, _ROWS_MAX)
    body, result = block.operations(), block.result()
    return build.select_distinct(body, result) if build.chance(0.15) else build.select(body, result, is_exact=False)


class _Block:
    """A query or a subquery that is being built."""

    def __init__(self, build: Builder, numbers: count[int], outer: Scope, rows_max: int) -> None:
        self._build = build
        self._numbers = numbers
        self._outer = outer
        self._own: Scope = {}
        self._rows = 1
        self._rows_max = rows_max

    def operations(self) -> list[Clause]:
        """Return a loop and some further operations."""
        kinds = (self._loop, self._loop, self._filter, self._filter, self._let, self._first_rows, self._collect)
        made = self._loop()
        for _ in range(self._build.shape.randint(0, 2 if self._outer else 5)):
            made += self._build.shape.choice(kinds)()
        return made

    def result(self) -> Expression:
        """Return a random RETURN expression over the variables."""
        return array_of([self._value() for _ in range(self._build.shape.randint(1, 3))])

    def _declare(self, collection: Collection | None) -> str:
        name = f"v{next(self._numbers)}"
        self._own[name] = collection
        return name

    def _value(self) -> Expression:
        build, scope = self._build, self._outer | self._own
        if not scope:
            return build.constant(data.small)
        name, collection = build.shape.choice([*scope.items(), *self._own.items()])
        if collection is None:
            return variable(name)
        return field(name, "_key") if build.chance(0.1) else build.operand(name, collection)

    def _loop(self) -> list[Clause]:
        build, room = self._build, self._rows_max // self._rows
        if room < _FEW or build.chance(0.15):
            members = array_of([self._value() for _ in range(build.shape.randint(0, 2) if room > 1 else 1)])
            self._rows *= 2
            return [clauses.each(self._declare(None), members)]
        if room >= 4 * _FEW and build.chance(0.15):
            inner = _Block(build, self._numbers, self._outer | self._own, room)
            rows = clauses.subquery(inner.operations(), inner._value())
            self._rows *= inner._rows
            return [clauses.each(self._declare(None), rows)]
        collection = build.shape.choice((LABELS, build.collection))
        outer = self._outer_field() if build.chance(0.7) else None
        name = self._declare(collection)
        if outer is not None:
            path, value = outer
            made = [clauses.join(build.database, name, collection.name, [(field(name, path), value)])]
            size = max(collection.size // (100 if path in ("n", "group") else 3), 1)
        else:
            made, size = [clauses.scan(build.database, name, collection.name)], collection.size
        if size > room or (outer is None and self._rows * collection.size > self._rows_max):
            made, size = [*made, build.few(name, collection, _FEW)], _FEW
        self._rows *= size
        return made

    def _outer_field(self) -> tuple[str, Expression] | None:
        """Return an attribute to join by, and what it has to equal."""
        scope = self._outer | self._own
        if not scope:
            return None
        name, collection = self._build.shape.choice(list(scope.items()))
        path = self._build.shape.choice(LABELS.fields)
        return path, variable(name) if collection is None else field(name, path)

    def _filter(self) -> list[Clause]:
        build = self._build
        documents = [(name, collection) for name, collection in (self._outer | self._own).items() if collection]
        if documents and build.chance(0.5):
            return [where(build.condition(*build.shape.choice(documents)))]
        other = self._value() if build.chance(0.6) else build.constant(data.small)
        condition = compare(self._value(), build.shape.choice(list(COMPARISONS)), other)
        return [where(expressions.either(condition, self._value()) if build.chance(0.2) else condition)]

    def _let(self) -> list[Clause]:
        build, room = self._build, self._rows_max // self._rows
        if room < _FEW or build.chance(0.4):
            value = self._value()
        else:
            inner = _Block(build, self._numbers, self._outer | self._own, room)
            rows = clauses.subquery(inner.operations(), inner._value(), is_distinct=build.chance(0.2))
            name = build.shape.choice(_SAME_FOR_EQUAL_VALUES)
            value = call(name, rows, function=AGGREGATES[name])
        return [clauses.let(self._declare(None), value)]

    def _first_rows(self) -> list[Clause]:
        """Return a SORT that leaves no ties but between equal rows, and a LIMIT."""
        build = self._build
        keys = [self._value(), *[field(name, "_key") if one else variable(name) for name, one in self._own.items()]]
        kept = build.shape.choice((1, 2, 5, 30))
        self._rows = min(self._rows, kept)
        order = clauses.sort([SortKey(key, build.chance(0.4)) for key in keys])
        return [order, clauses.limit(build.shape.choice((0, 0, 1)), kept)]

    def _collect(self) -> list[Clause]:
        build = self._build
        values = [self._value() for _ in range(build.shape.randint(0, 2))]
        total = (build.shape.choice(_SAME_FOR_EQUAL_VALUES), self._value())
        self._own = {}
        self._rows = self._rows if values else 1
        groups = {self._declare(None): value for value in values}
        if build.chance(0.4):
            return [clauses.collect(groups, {}, count_into=self._declare(None))]
        return [clauses.collect(groups, {self._declare(None): total})]
