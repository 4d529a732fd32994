"""Random expressions, and the queries that are made of them."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from random import Random
from typing import Any, Final

from robustness.model_based import data
from robustness.model_based.data import Collection
from robustness.model_based.model import clauses, expressions
from robustness.model_based.model.clauses import Clause, SortKey
from robustness.model_based.model.database import Database
from robustness.model_based.model.expressions import (
    COMPARISONS,
    Expression,
    Source,
    call,
    compare,
    field,
    literal,
    variable,
)
from robustness.model_based.model.values import distinct, order_key
from robustness.model_based.oracle import Expectation, Rows

AQL: Final = "/query/aql"
_LIMITS: Final = (0, 1, 1, 3, 3, 10, 10, 17, 40, 256, 1100)


@dataclass(frozen=True)
class Query:
    """A request that reads, and what the model expects of it in its present state.

    Attributes:
        rows: Takes the rows from the body of an answer.
        is_limited: Whether it ends with a LIMIT, so that `full_count` is the `total` of what is expected.
    """

    path: str
    body: Mapping[str, Any]
    expected: Callable[[], Expectation]
    rows: Callable[[Any], list[Any]] = lambda answer: list(answer["results"])
    is_limited: bool = False


class Builder:
    """Builds one query. `shape` decides its text and `values` its parameters, so that a text can recur with others."""

    def __init__(self, database: Database, collection: Collection, shape: Random, values: Random) -> None:
        self.database = database
        self.collection = collection
        self.shape = shape
        self.values = values
        self._params: dict[str, Any] = {}

    def chance(self, probability: float) -> bool:
        """Make a random decision about the query's shape."""
        return self.shape.random() < probability

    def parameter(self, value: Any) -> Expression:
        """Return a bind parameter."""
        name = f"p{len(self._params)}"
        self._params[name] = value
        return Expression(f"@{name}", lambda _: value, Source.CONSTANT)

    def constant(self, draw: Callable[[Random], Any]) -> Expression:
        """Return a random value, as a parameter or in the text."""
        return self.parameter(draw(self.values)) if self.chance(0.75) else literal(draw(self.shape))

    def comparand(self, collection: Collection, path: str) -> Expression:
        """Return a value to compare an attribute with: mostly one that it may have."""
        return self.constant(lambda random: _comparand(random, collection, path))

    def comparands(self, collection: Collection, path: str) -> Expression:
        """Return an array of such values; long ones are compared in another way than short ones."""
        return self.constant(
            lambda random: [_comparand(random, collection, path) for _ in range(random.choice((0, 1, 2, 3, 4, 20)))]
        )

    def scan(self, name: str = "d") -> Clause:
        """Return the FOR over the collection of this query."""
        return clauses.scan(self.database, name, self.collection.name)

    def _field(self, name: str, collection: Collection, path: str) -> Expression:
        if any(key.collection == collection.name and path in key.fields for key in self.database.foreign_keys):
            return field(name, path)._replace(source=Source.FOREIGN_KEY)
        return field(name, path)

    def operand(self, name: str, collection: Collection) -> Expression:
        """Return an attribute of a document, or sometimes what is computed of it."""
        value, other = (self._field(name, collection, self.shape.choice(collection.fields)) for _ in range(2))
        if self.chance(0.75):
            return value
        if self.chance(0.2):
            number = field(name, self.shape.choice(collection.numeric_fields))
            return expressions.arithmetic(number, self.shape.choice("+-*"), self.constant(lambda r: r.randint(-2, 2)))
        return self.shape.choice(
            (
                call("TYPENAME", value),
                call("NOT_NULL", value, other),
                compare(value, "<", other),
                expressions.either(value, other),
                expressions.ternary(value, other, literal(None)),
                expressions.array_of([value, other]),
            )
        )

    def comparison(self, name: str, collection: Collection, path: str, operators: Sequence[str]) -> Expression:
        """Return a comparison of an attribute with a constant, on either side."""
        operator = self.shape.choice(operators)
        if "[*]" in path:
            array = field(name, path.removesuffix("[*]") if self.chance(0.5) else path)
            return expressions.member_of(self.comparand(collection, path), array)
        if operator.endswith("IN"):
            return expressions.member_of(
                self._field(name, collection, path), self.comparands(collection, path), negated=operator != "IN"
            )
        sides = [self._field(name, collection, path), self.comparand(collection, path)]
        left, right = sides if self.chance(0.8) else reversed(sides)
        return compare(left, operator, right)

    def condition(self, name: str, collection: Collection, depth: int = 2) -> Expression:
        """Return any condition on a document."""
        if depth and self.chance(0.3):
            left = self.condition(name, collection, depth - 1)
            if self.chance(0.2):
                return expressions.negation(left)
            combine = self.shape.choice((expressions.both, expressions.either))
            return combine(left, self.condition(name, collection, depth - 1))
        path, operator = self.shape.choice(collection.fields), self.shape.choice(list(COMPARISONS))
        kind = self.shape.randrange(18)
        if kind == 0:
            return self.operand(name, collection)
        if kind == 1:
            return compare(self.operand(name, collection), operator, self.operand(name, collection))
        if kind == 2:
            return call("HAS", variable(name), literal(self.shape.choice(collection.attributes)))
        if kind == 3:
            return call(self.shape.choice(("IS_NULL", "IS_NUMBER")), field(name, path))
        if kind == 6:
            bounds = [self.comparand(collection, path) for _ in range(2)]
            return call("IN_RANGE", field(name, path), *bounds, literal(self.chance(0.5)), literal(self.chance(0.5)))
        if kind == 7:
            return compare(field(name, "_key"), operator, self.constant(collection.any_key))
        if kind == 4 and "tags" in collection.attributes:
            quantifier = self.shape.choice(("ANY", "ALL", "NONE"))
            return expressions.quantified(field(name, "tags"), quantifier, operator, self.constant(data.anything))
        if kind == 5 and "tags" in collection.attributes:
            path = self.shape.choice(("tags[*]", "parts[*].x"))
        return self.comparison(name, collection, path, (*COMPARISONS, "IN", "NOT IN"))

    def filters(self, name: str, collection: Collection, most: int = 2) -> list[Clause]:
        """Return a random number of FILTERs, up to a maximum."""
        return [clauses.where(self.condition(name, collection)) for _ in range(self.shape.randint(0, most))]

    def few(self, name: str, collection: Collection, count: int) -> Clause:
        """Return a FILTER that approximately the given number of documents pass."""
        low = self.values.randrange(max(collection.size - count, 1))
        above = compare(field(name, "n"), ">=", self.parameter(low))
        return clauses.where(expressions.both(above, compare(field(name, "n"), "<", self.parameter(low + count))))

    def projection(self, name: str, collection: Collection) -> Expression:
        """Return a random projection of a document."""
        kind = self.shape.randrange(8)
        names = self.shape.sample(collection.attributes, 2)
        if kind == 0:
            return variable(name)
        if kind == 1:
            return call(self.shape.choice(("KEEP", "UNSET")), variable(name), *map(literal, names))
        if kind == 2:
            return expressions.object_of({one: field(name, one) for one in ("_key", *names)})
        if kind == 3:
            return self.operand(name, collection)
        first = field(name, self.shape.choice(("n", "n", "n", "_key", "_id")))
        return expressions.array_of([first, self.operand(name, collection)])

    def order(self, name: str, collection: Collection) -> list[SortKey]:
        """Return the keys of a SORT."""
        return [SortKey(self.operand(name, collection), self.chance(0.4)) for _ in range(self.shape.randint(1, 3))]

    def window(self) -> slice:
        """Return the rows that a LIMIT leaves."""
        offset = self.shape.choice((0, 0, 0, 1, 7, 260))
        return slice(offset, offset + self.shape.choice(_LIMITS))

    def body(self, text: str) -> dict[str, Any]:
        """Return a text with the parameters that it uses; the server refuses others."""
        return {"query": text, "params": {name: self._params[name] for name in re.findall(r"@(p\d+)", text)}}

    def aql(self, text: str, expected: Callable[[], Expectation], *, is_limited: bool = False) -> Query:
        """Return a query in AQL."""
        return Query(AQL, self.body(text), expected, is_limited=is_limited)

    def select(
        self,
        body: Sequence[Clause],
        result: Expression,
        order: Sequence[SortKey] = (),
        window: slice | None = None,
        *,
        is_exact: bool = True,
        is_presorted: bool = False,
    ) -> Query:
        """Return `body SORT order LIMIT window RETURN result`; `is_presorted`: that order comes without a SORT."""
        ordered = [*body, clauses.sort(order)] if order else body
        written = list(body if is_presorted else ordered)
        if window is not None:
            written.append(clauses.limit(window.start, window.stop - window.start))

        def expected() -> Rows:
            ties = groupby(clauses.rows_of(ordered), lambda row: [order_key(key.value.evaluate(row)) for key in order])
            return Rows([list(map(result.evaluate, rows)) for _, rows in ties], window, is_exact)

        return self.aql(f"{clauses.text_of(written)} RETURN {result.text}", expected, is_limited=window is not None)

    def select_distinct(self, body: Sequence[Clause], result: Expression) -> Query:
        """Return `body RETURN DISTINCT result`."""
        key = expressions.equality_key(result, result)
        return self.aql(
            f"{clauses.text_of(body)} RETURN DISTINCT {result.text}",
            lambda: Rows([distinct(map(result.evaluate, clauses.rows_of(body)), key)], is_exact=False, equality=key),
        )


def _comparand(random: Random, collection: Collection, path: str) -> Any:
    return collection.value(random, path) if random.random() < 0.85 else data.anything(random)
