"""A parameter, a null or a column of nulls in each place of each signature, cast and special form."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from datetime import timedelta

import psycopg
import pytest

from server.tests.integration.postgres.signature_values import VALUES
from server.tests.integration.postgres.test_signatures import calls, instances, is_compared, special_values
from themis_server.schema.table_types import NULLS
from themis_server.sql.engine.postgres import parameters
from themis_server.sql.engine.postgres.compiler.context import Environment
from themis_server.sql.engine.postgres.compiler.statement import compile_select
from themis_server.sql.engine.postgres.compiler.syntax import parse
from themis_server.sql.engine.postgres.rows import encoded_values, postgres_type
from themis_server.sql.engine.postgres.values import Refused, quote
from themis_server.sql.engine.postgres.values.table import ROWS
from themis_server.sql.messages import ColumnDescription, PostgresParameter, TableDescription

pytestmark = [pytest.mark.slow, pytest.mark.core]

COLUMNS = (ColumnDescription("k", "BIGINT"), ColumnDescription("n", "BIGINT"), ColumnDescription("blank", NULLS))
ENVIRONMENT = Environment((TableDescription("t", "relational", COLUMNS),))
OPERAND = "<operand>"
FORMS = """
    # ¦ -# ¦ NOT # ¦ # IS NULL ¦ # IS TRUE ¦ # IS DISTINCT FROM n ¦ # BETWEEN # AND # ¦ # IN (#, #) ¦ n IN (#, 1)
    # = ANY (#) ¦ n < ALL (#) ¦ # = ANY (ARRAY[#]) ¦ # IN (SELECT #) ¦ ARRAY(SELECT #) ¦ nullif(#, #) ¦ coalesce(#, 1.5)
    greatest(#, n) ¦ CASE # WHEN # THEN # END ¦ (#, 1) < (#, 2) ¦ to_json(ROW(#)) ¦ (#)[1] ¦ (ARRAY[1])[#:#]
    ('{}'::jsonb)[#] ¦ # COLLATE "C" ¦ pg_typeof(#) ¦ 'a' LIKE # ESCAPE # ¦ 'a' SIMILAR TO # ESCAPE # ¦ #::interval day
    #::numeric(5, 2) ¦ #::varchar(2) ¦ #::timestamp(0) ¦ #::text[] ¦ #::regclass ¦ make_interval(days => #)
    count(DISTINCT (#, n)) ¦ string_agg(DISTINCT 'a', #) ¦ sum(n) OVER (ORDER BY # RANGE # PRECEDING)
    sum(n) OVER (PARTITION BY # ROWS # PRECEDING) ¦ (SELECT # GROUP BY 1 ORDER BY 1 LIMIT # OFFSET #)
    (SELECT # UNION VALUES (#)) ¦ (SELECT 1 FROM unnest(#) WITH ORDINALITY) ¦ (SELECT 1 FROM jsonb_each(#))
"""


def places() -> Iterator[tuple[str, str, str]]:
    """Yield an expression with the mark of an operand, a type of that operand, and a value of it."""
    for row in filter(is_compared, ROWS):
        kinds = instances(row)[0]
        pools = [special_values(row.name, kinds, at) or VALUES[kind.name] for at, kind in enumerate(kinds)]
        texts = [pool[len(pool) > 2] for pool in pools]
        constants = [f"{quote(text)}::{kind.name}" for text, kind in zip(texts, kinds, strict=True)]
        for at, kind in enumerate(kinds):
            yield next(calls(row, [*constants[:at], OPERAND, *constants[at + 1 :]]))[0], kind.name, texts[at]
    for name, pool in VALUES.items():
        for form in [*re.split(r"\s*[¦\n]\s*", FORMS.strip()), *[f"#::{target}" for target in VALUES]]:
            yield form.replace("#", OPERAND), name, pool[1]


def compile_with(text: str, oid: int, given: str) -> None:
    """Compile a statement as its description and its execution do."""
    with contextlib.suppress(Refused):
        parsed = parse(text)
        compiled = compile_select(parsed, ENVIRONMENT, {1: parameters.type_of(oid)} if oid else {})
        if kind := compiled.parameter_types.get(1):
            for data in (None, given.encode()):
                oid = postgres_type(kind.name).oid
                value = parameters.value_of(PostgresParameter(oid, data, False), oid, 1)
                compiled = compile_select(parsed, ENVIRONMENT, {1: value.type}, {1: value})
        encoded_values(compiled.columns, [False], "UTC")


def test_the_compiler_raises_only_refusals() -> None:
    failures, tried = [], set()
    for form, name, value in places():
        oid = postgres_type(name).oid
        for operand, kind in [("$1", oid), ("$1", 0), (f"NULL::{name}", 0), ("NULL", 0), ("blank", 0)]:
            if (text := f"SELECT {form.replace(OPERAND, operand)} FROM t", kind) not in tried:
                tried.add((text, kind))
                try:
                    compile_with(text, kind, value)
                except Exception as error:
                    failures.append(f"{text} of {name}: {error!r}")
    assert len(tried) > 5000
    assert not failures, "\n".join(failures)


def test_each_execution_has_the_answer_for_its_own_parameter(connection, reference) -> None:
    """For the signatures whose SQL can depend on a value, one value after another meets the cached plan."""

    def outcome(client: psycopg.Connection, text: str, value: str | None) -> object:
        result = client.pgconn.exec_params(text.encode(), [None if value is None else value.encode()])
        return result.error_field(ord("C")) or [result.get_value(at, 0) for at in range(result.ntuples)]

    failures = []
    reference.execute("SET TimeZone = 'UTC'")
    for row in {row.body: row for row in ROWS if is_compared(row) and callable(row.body)}.values():
        kinds = instances(row)[0]
        pools = [special_values(row.name, kinds, at) or VALUES[kind.name] for at, kind in enumerate(kinds)]
        constants = [f"{quote(pool[len(pool) > 2])}::{one.name}" for pool, one in zip(pools, kinds, strict=True)]
        for at, kind in enumerate(kinds):
            call = next(calls(row, [*constants[:at], f"$1::{kind.name}", *constants[at + 1 :]]))[0]
            text = f"SELECT {call} FROM (SELECT 1 AS k, 1 AS n) AS t"
            for value in [*pools[at][1:3], None]:
                ours, theirs = outcome(connection, text, value), outcome(reference, text, value)
                if ours not in (theirs, b"0A000") and not is_same_number(ours, theirs):
                    failures.append(f"{call} with {value}: {ours}, not {theirs}")
    assert not failures, "\n".join(failures)


@pytest.mark.parametrize("mark", ["%t", "%b"])
def test_an_interval_is_a_parameter_in_both_formats(connection, reference, mark) -> None:
    text = f"SELECT now() - (now() - {mark}::interval)"
    reference.execute("SET TimeZone = 'UTC'")
    for span in (timedelta(1), timedelta(-2, 5), None):
        assert connection.execute(text, [span]).fetchall() == reference.execute(text, [span]).fetchall()


def is_same_number(ours, theirs) -> bool:
    """A numeric can have other trailing digits."""
    try:
        return [float(one) for one in ours] == pytest.approx([float(one) for one in theirs], rel=1e-13)
    except (TypeError, ValueError):
        return False
