"""Puts the same questions and writes to a database and to its copy, and classifies each difference."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from functools import partial
from random import Random
from typing import Any, NamedTuple, Protocol

from themis import DuplicateKey, ForeignKeyViolation, SchemaViolation, UniqueViolation
from themis._api.database import Database

OPERATORS = {"==": "$eq", "!=": "$ne", "<": "$lt", "<=": "$lte", ">": "$gt", ">=": "$gte"}
TABLES = ("scanned", "indexed")
Row = dict[str, Any]
Tests = Sequence[tuple[str, Any]]
"""Operators with their operands, all of which must hold. Null satisfies none."""


class ColumnType(NamedTuple):
    """A type, with awkward values and a generator of more.

    Attributes:
        named: The families of questions that may differ, if the copy's report names the column.
        bind: Converts a value for the source's driver.
    """

    name: str
    declaration: str
    values: Sequence[Any]
    generate: Callable[[Random], Any] | None = None
    named: Sequence[str] = ()
    bind: Callable[[Any], Any] = lambda value: value

    def bound(self, value: Any) -> Any:
        return None if value is None else self.bind(value)


class Constrained(NamedTuple):
    """A table with constraints, and the values to write. It may differ only if the report has the text `named`."""

    name: str
    definition: Any
    values: Mapping[str, Sequence[Any]]
    named: str | None = None
    rows: Sequence[Row] = ()
    has_mutable_rows: bool = True


MISSING = object()
"""As a value of `Constrained`, leaves the attribute out."""


class Source(Protocol):
    def create(self, types: Sequence[ColumnType], constrained: Sequence[Constrained]) -> None:
        """Create `TABLES` and `distinct_values` with a column for each type, and the constrained tables."""

    def select(self, table: str, type_: ColumnType, tests: Tests) -> list[int]: ...
    def order(self, table: str, type_: ColumnType, *, descending: bool) -> list[int]: ...
    def groups(self, table: str, type_: ColumnType, *, by_month: bool) -> list[list[int]]: ...
    def join(self, outer: str, inner: str, type_: ColumnType) -> list[list[int]]: ...
    def write(self, action: str, table: str, row: Row) -> bool:
        """Insert, update or delete by `id`. Returns whether that was accepted."""


@dataclass
class Tally:
    counts: Counter[str] = field(default_factory=Counter)
    unexplained: list[str] = field(default_factory=list)
    report: str = ""

    def add(self, what: str, expected: Any, found: Any, excuse: str | None, detail: str) -> None:
        self.counts[what] += 1
        if found != expected and excuse:
            self.counts[f"{what} that differ {excuse}"] += 1
        elif found != expected:
            self.unexplained.append(f"{detail}: the source has {expected}, the copy {found}")

    def check(self) -> None:
        assert not self.unexplained, "\n".join([*self.unexplained, self.report])

    def __str__(self) -> str:
        counts = [*sorted(self.counts.items()), ("unexplained differences", len(self.unexplained))]
        return ", ".join(f"{count:,} {what}" for what, count in counts)


class Comparison:
    """One source and its copy. `size` is the number of generated values, and of bounds, for each type."""

    def __init__(self, source: Source, db: Database, seed: int, size: int) -> None:
        self._source, self._db, self._random, self._size = source, db, Random(seed), size
        self._tally = Tally()

    def run(self, types: Sequence[ColumnType], constrained: Sequence[Constrained], copy: Callable[[], str]) -> Tally:
        pools = {one.name: self._pool(one) for one in types}
        self._source.create(types, constrained)
        for table in TABLES:
            count = max(map(len, pools.values())) + 3
            columns = {one.name: self._column(pools[one.name], count) for one in types}
            for at in range(count):
                row = {one.name: one.bound(columns[one.name][at]) for one in types}
                assert self._source.write("insert", table, {"id": at, **row}), row
        first = {one.name: one.bound(one.values[0]) for one in types}
        assert self._source.write("insert", "distinct_values", {"id": -1, **first})
        for one in constrained:
            assert all(self._source.write("insert", one.name, row) for row in one.rows)
        self._tally.report = copy()
        for number, one in enumerate(types):
            self._ask_about(one, pools[one.name])
            self._write_twice(one, pools[one.name], number * 1000)
        for one in constrained:
            self._write_randomly(one)
        return self._tally

    def _pool(self, type_: ColumnType) -> list[Any]:
        return [*type_.values, *(type_.generate(self._random) for _ in range(self._size) if type_.generate)]

    def _column(self, pool: list[Any], count: int) -> list[Any]:
        values = [*pool, None, None, *self._random.choices(pool, k=count - len(pool) - 2)]
        return self._random.sample(values, count)

    def _ask_about(self, type_: ColumnType, pool: list[Any]) -> None:
        source, value, random = self._source, f"r.{type_.name}", self._random
        is_time = all(isinstance(one, date) for one in pool)
        for table, other in (TABLES, TABLES[::-1]):
            ask = partial(self._ask, type_, table)
            for descending in (False, True):
                text = f"SORT {value} {'DESC' * descending}, r.id RETURN r.id"
                ask("order", text, {}, source.order(table, type_, descending=descending))
            for by_month in {False, is_time}:
                key = f"[DATE_YEAR({value}), DATE_MONTH({value})]" if by_month else value
                text = f"FILTER {value} != null COLLECT k = {key} AGGREGATE id = MIN(r.id), n = COUNT(1)"
                ask("equality", f"{text} SORT id RETURN [id, n]", {}, source.groups(table, type_, by_month=by_month))
            text = f"FILTER {value} != null FOR s IN {other} FILTER s.{type_.name} == {value}"
            ask("equality", f"{text} SORT r.id, s.id RETURN [r.id, s.id]", {}, source.join(table, other, type_))
            for bound in random.sample(pool, min(len(pool), self._size)):
                for tests in [*([(sign, bound)] for sign in OPERATORS), [(">=", bound), ("<", random.choice(pool))]]:
                    self._filter(
                        type_, table, tests, ["@p0", "@p1"], {f"p{at}": one[1] for at, one in enumerate(tests)}
                    )
                    self._find(type_, table, tests)
                if is_time and 1 < bound.year < 9999:
                    self._filter_by_functions(type_, table, bound)

    def _filter_by_functions(self, type_: ColumnType, table: str, bound: date) -> None:
        """Their results have a time and a zone, whatever the column has."""
        day = bound.replace(hour=0, minute=0, second=0, microsecond=0) if isinstance(bound, datetime) else bound
        for moment, aql in (
            (day.replace(day=1), f"DATE_ISO8601({day.year}, {day.month}, 1)"),
            (day, "DATE_TRUNC(@p, 'day')"),
            (day + timedelta(days=1), "DATE_ADD(DATE_TRUNC(@p, 'day'), 1, 'day')"),
        ):
            for sign in self._random.sample(list(OPERATORS), 3):
                self._filter(type_, table, [(sign, moment)], [aql], {"p": bound} if "@p" in aql else {})

    def _filter(self, type_: ColumnType, table: str, tests: Tests, operands: list[str], parameters: Row) -> None:
        value = f"r.{type_.name}"
        conditions = "".join(f" && {value} {sign} {aql}" for (sign, _), aql in zip(tests, operands, strict=False))
        text = f"FILTER {value} != null{conditions} SORT r.id RETURN r.id"
        self._ask(type_, table, _family(tests), text, parameters, self._source.select(table, type_, tests))

    def _ask(self, type_: ColumnType, table: str, family: str, text: str, parameters: Row, expected: Any) -> None:
        text = f"FOR r IN {table} {text}"
        found = self._db.query(text, parameters)
        excuse = self._excuse(type_, table, family)
        self._tally.add("questions", expected, list(found), excuse, f"{text} with {parameters}")
        if found.warnings and not type_.named:
            self._tally.unexplained.append(f"{text} with {parameters} warns: {found.warnings[0]}")

    def _find(self, type_: ColumnType, table: str, tests: Tests) -> None:
        if _family(tests) == "order" and any(isinstance(bound, bytes | dict | list) for _, bound in tests):
            return  # filters refuse such a range
        wanted = {"$and": [{type_.name: {OPERATORS[sign]: bound}} for sign, bound in [*tests, ("!=", None)]]}
        found = sorted(row["id"] for row in self._db.collection(table).find(wanted, limit=1000))
        excuse = self._excuse(type_, table, _family(tests))
        self._tally.add("questions", self._source.select(table, type_, tests), found, excuse, f"{table}: {wanted}")

    def _excuse(self, type_: ColumnType, table: str, family: str) -> str | None:
        is_named = family in type_.named and re.search(rf"\b{table}\.{type_.name}\b", self._tally.report)
        return "as reported" if is_named else None

    def _write_twice(self, type_: ColumnType, pool: list[Any], first_id: int) -> None:
        is_named = "equality" in type_.named and f"unique index one_{type_.name} of" in self._tally.report
        values = [*pool[: len(type_.values) + self._size // 4]] * 2
        for id_, value in enumerate(values, first_id):
            row = {"id": id_, type_.name: value}
            self._write("insert", "distinct_values", row, {**row, type_.name: type_.bound(value)}, is_named)

    def _write_randomly(self, table: Constrained) -> None:
        is_named, outcomes = table.named is not None and table.named in self._tally.report, set()
        for action, row in self._random_writes(table):
            outcomes.add(self._write(action, table.name, row, row, is_named))
        assert outcomes == {True, False} or self._size < 10, f"{table.name} does not test its constraints"

    def _random_writes(self, table: Constrained) -> Iterator[tuple[str, Row]]:
        """An update cannot be undone simply, so only the tables that must not differ get any."""
        actions = ["insert"] * 4 + ["delete"] + ["update"] * (table.named is None and table.has_mutable_rows)
        for id_ in range(100, 100 + self._size * 8):
            drawn = {name: self._random.choice(values) for name, values in table.values.items()}
            action, row = self._random.choice(actions), {name: one for name, one in drawn.items() if one is not MISSING}
            stored = self._db.query(f"FOR r IN {table.name} SORT r.id RETURN r.id") if action != "insert" else []
            yield (action, {"id": self._random.choice(stored), **row}) if stored else ("insert", {"id": id_, **row})

    def _write(self, action: str, table: str, row: Row, source_row: Row, is_named: bool) -> bool:
        """Write to both, and take back an insert that only one of them accepts."""
        expected, found = self._source.write(action, table, source_row), self._write_copy(action, table, row)
        self._tally.add("writes", expected, found, "as reported" if is_named else None, f"{action} {row} in {table}")
        if expected != found and action == "insert":
            assert (self._source.write if expected else self._write_copy)("delete", table, row)
        return expected

    def _write_copy(self, action: str, table: str, row: Row) -> bool:
        collection = self._db.collection(table)
        try:
            if action == "insert":
                collection.insert(row)
            elif action == "delete":
                collection.delete(self._keys(table, row)[0])
            else:
                collection.put(self._keys(table, row)[0], row)
        except (DuplicateKey, ForeignKeyViolation, SchemaViolation, UniqueViolation):
            return False
        return True

    def _keys(self, table: str, row: Row) -> list[str]:
        return self._db.query(f"FOR r IN {table} FILTER r.id == @id RETURN r._key", {"id": row["id"]})


def _family(tests: Tests) -> str:
    return "equality" if tests[0][0] in ("==", "!=") else "order"
