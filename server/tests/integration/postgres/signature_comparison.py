"""Runs compiled expressions in DuckDB and their originals in PostgreSQL, on the same columns."""

from __future__ import annotations

import json
import math
from collections import Counter, defaultdict
from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple

import duckdb
import psycopg

from themis_server.sql.engine import decimals
from themis_server.sql.engine.postgres import values
from themis_server.sql.engine.postgres.values import Expr, Refused, Type

Row = tuple[str | None, ...]
Case = tuple[Row, ...]
"""One row, or the rows of a group or a window."""
Outcome = list[str | None] | str
"""The results as text, or a SQLSTATE."""

FAILURES_TRIED = 3
"""Of the cases that PostgreSQL fails with one SQLSTATE. Each needs a statement of its own."""
_NOT_COMPUTED = ([None], ["infinity"], ["-infinity"])
_OUTCOMES = """
CREATE FUNCTION pg_temp.outcomes(query text, cases jsonb) RETURNS SETOF jsonb LANGUAGE plpgsql AS $$
DECLARE one jsonb; result jsonb;
BEGIN
    BEGIN
        EXECUTE 'PREPARE tried(jsonb) AS SELECT to_jsonb(ARRAY(' || query || '))';
    EXCEPTION WHEN OTHERS THEN
        RETURN QUERY SELECT to_jsonb(SQLSTATE) FROM jsonb_array_elements(cases);
        RETURN;
    END;
    FOR one IN SELECT jsonb_array_elements(cases) LOOP
        BEGIN
            EXECUTE format('EXECUTE tried(%L)', one) INTO result;
        EXCEPTION WHEN OTHERS THEN
            result = to_jsonb(SQLSTATE);
        END;
        RETURN NEXT result;
    END LOOP;
    DEALLOCATE tried;
END $$
"""


class Subject(NamedTuple):
    """An expression over the columns t.c0, t.c1 and so on, in both dialects."""

    theirs: str
    ours: Expr | Refused
    columns: Sequence[Type]
    is_grouped: bool = False
    tolerance: float = 0


def spelled(kind: Type) -> str:
    """Return a type as PostgreSQL writes it."""
    return kind.name.replace("numeric", f"numeric({kind.digits + kind.scale},{kind.scale})")


class Engines:
    """Both engines, in a zone whose clocks change."""

    def __init__(self, reference: psycopg.Connection) -> None:
        self.theirs = reference
        self.ours = duckdb.connect(config={"threads": 1, "ieee_floating_point_ops": False})
        decimals.install(self.ours)
        values.install(self.ours)
        self.ours.execute("SET TimeZone = 'Europe/Berlin'; SET errors_as_json = true")
        reference.execute("SET TimeZone = 'Europe/Berlin'; SET plan_cache_mode = force_generic_plan; SET jit = off")
        reference.execute(_OUTCOMES)
        self.equal = 0
        """How many cases had the same answer."""
        self._stored: dict[Type, dict[str | None, int]] = {}

    def differences(self, subject: Subject, cases: Sequence[Case]) -> list[str]:
        """Describe each case that has another result, or an error that is neither PostgreSQL's nor a refusal."""
        expected = self._expected(subject, cases)
        errors = {one for one in expected.values() if isinstance(one, str)}
        if len(errors) == 1 and all(one in _NOT_COMPUTED or isinstance(one, str) for one in expected.values()):
            # PostgreSQL looks at a wrong constant only when a row needs it.
            cases = [case for case in cases if isinstance(expected[case], str)]
        answered = [case for case in cases if not isinstance(expected[case], str)]
        batches, tried = [answered] if answered else [], Counter[str]()
        for case, outcome in expected.items():
            if isinstance(outcome, str) and tried[outcome] < FAILURES_TRIED:
                tried[outcome] += 1
                batches.append([case])
        self._store(subject.columns, cases)
        if state := subject.ours.sqlstate if isinstance(subject.ours, Refused) else self._prepare(subject):
            actual: dict[Case, Outcome] = {case: state for batch in batches for case in batch}
        else:
            actual = {case: outcome for batch in batches for case, outcome in self._actual(subject, batch).items()}
        return [
            f"{subject.theirs} of {[spelled(one) for one in subject.columns]} {case}: {outcome}, not {expected[case]}"
            for case, outcome in actual.items()
            if not self._agrees(subject, outcome, expected[case])
        ]

    def _expected(self, subject: Subject, cases: Sequence[Case]) -> dict[Case, Outcome]:
        columns = "".join(f", (r ->> {at})::{spelled(kind)} AS c{at}" for at, kind in enumerate(subject.columns))
        source = f"(SELECT 0 AS k, n{columns} FROM jsonb_array_elements($1) WITH ORDINALITY AS u(r, n) OFFSET 0) AS t"
        query = f"SELECT ({subject.theirs})::text FROM {source}"
        found = self.theirs.execute("SELECT pg_temp.outcomes(%s, %s)", [query, json.dumps(cases)]).fetchall()
        return {case: outcome for case, (outcome,) in zip(cases, found, strict=True)}

    def _store(self, columns: Sequence[Type], cases: Sequence[Case]) -> None:
        """Keep the values of each type in a variable of DuckDB, as a list."""
        for at, kind in enumerate(columns):
            stored = self._stored.setdefault(kind, {})
            if new := dict.fromkeys(row[at] for case in cases for row in case if row[at] not in stored):
                stored.update({text: len(stored) + number for number, text in enumerate(new, 1)})
                items = [values.NULL if text is None else values.literal(text, kind) for text in new]
                listed = ", ".join(values.typed(one.sql, kind).sql for one in items)
                name = spelled(kind)
                self.ours.execute(f"""SET VARIABLE "{name}" = list_concat(getvariable('{name}'), [{listed}])""")

    def _prepare(self, subject: Subject) -> str | None:
        """Prepare a statement that takes the rows as places in those lists. Return its error, if it has one."""
        assert isinstance(subject.ours, Expr)
        lists = [f"getvariable('{spelled(one)}')" for one in subject.columns]
        columns = "".join(f", {one}[r[{at + 3}]] AS c{at}" for at, one in enumerate(lists))
        source = f"(SELECT r[1] AS k, r[2] AS n{columns} FROM (SELECT unnest($1::VARCHAR::INTEGER[][]) AS r)) AS t"
        inner = f"SELECT t.k, {'0' if subject.is_grouped else 't.n'} AS n, {subject.ours.sql} AS v FROM {source}"
        text = values.as_text(Expr("s.v", subject.ours.type))
        query = f"SELECT s.k, s.n, {text}, typeof(s.v) FROM ({inner}{' GROUP BY t.k' * subject.is_grouped}) AS s"
        try:
            self.ours.execute(f"PREPARE tried AS {query}")
        except duckdb.Error as error:
            return _sqlstate(error)
        return None

    def _actual(self, subject: Subject, cases: Sequence[Case]) -> dict[Case, Outcome]:
        assert isinstance(subject.ours, Expr)
        places = [
            [k, n, *[self._stored[kind][text] for kind, text in zip(subject.columns, row, strict=True)]]
            for k, case in enumerate(cases)
            for n, row in enumerate(case, 1)
        ]
        try:
            rows = self.ours.execute(f"EXECUTE tried('{places}'::VARCHAR)").fetchall()
        except duckdb.Error as error:
            if len(cases) == 1:
                return {cases[0]: _sqlstate(error)}
            half = len(cases) // 2
            return self._actual(subject, cases[:half]) | self._actual(subject, cases[half:])
        results = defaultdict(list)
        for k, _, result, kind in sorted(rows, key=lambda row: row[:2]):
            is_typed = kind.replace("TIMESTAMP WITH TIME ZONE", "TIMESTAMPTZ") == subject.ours.type.engine
            results[k].append(result if is_typed else f"{result} as {kind}")
        return {case: results[k] for k, case in enumerate(cases)}

    def _agrees(self, subject: Subject, actual: Outcome, expected: Outcome) -> bool:
        if isinstance(actual, str):
            is_numeric = isinstance(subject.ours, Expr) and subject.ours.type.name == "numeric"
            if actual == "22003" and is_numeric and not isinstance(expected, str):  # past 38 digits
                return any(one and abs(Decimal(one)) >= 10**subject.ours.type.digits for one in expected)
            return actual == "0A000" or (isinstance(expected, str) and actual[:2] == expected[:2])
        assert isinstance(subject.ours, Expr)
        if isinstance(expected, str) or len(actual) != len(expected):
            return False
        is_same = all(
            _is_same(*pair, subject.ours.type, subject.tolerance) for pair in zip(actual, expected, strict=True)
        )
        self.equal += is_same and any(one is not None for one in actual)
        return is_same


def _sqlstate(error: duckdb.Error) -> str:
    text = str(error)
    told = json.loads(text[text.index("{") : text.rindex("}") + 1])
    found = values.sqlstate_of(told["exception_type"], told["exception_message"])
    return found[0] if found else f"no SQLSTATE for {told['exception_message'][:300]}"


def _is_same(ours: str | None, theirs: str | None, kind: Type, tolerance: float) -> bool:
    if ours == theirs or ours is None or theirs is None or " as " in ours:
        return ours == theirs
    if kind.name in ("numeric[]", "float8[]"):
        items = [[None if one == "NULL" else one for one in text[1:-1].split(",")] for text in (ours, theirs)]
        return len(items[0]) == len(items[1]) and all(
            _is_same(*pair, kind.element, tolerance) for pair in zip(*items, strict=False)
        )
    if kind.name == "numeric" and (Decimal(ours) == Decimal(theirs) or not tolerance):
        return Decimal(ours) == Decimal(theirs)  # a column has one scale
    if kind.name == "numeric":  # either engine may have more decimals
        unit = max(Decimal(1).scaleb(Decimal(theirs).as_tuple().exponent), Decimal("1e-18"))
        return abs(Decimal(ours) - Decimal(theirs)) <= max(unit, abs(Decimal(theirs)) * Decimal(tolerance))
    is_float = kind.name in ("float4", "float8") and tolerance > 0
    return is_float and math.isclose(float(ours), float(theirs), rel_tol=1e-6 if kind.name == "float4" else tolerance)
