"""Each signature and each cast of the compiler, against a real PostgreSQL, on columns of edge values.

Only the last two tests need a node.
"""

from __future__ import annotations

import itertools
import math
import random
import re
from collections.abc import Callable, Iterator, Sequence

import psycopg
import pytest

from server.tests.integration.postgres.signature_comparison import Case, Engines, Row, Subject
from server.tests.integration.postgres.signature_values import ARGUMENTS, SPELLINGS, VALUES
from themis_server.sql.engine.postgres import values
from themis_server.sql.engine.postgres.values import TEXT, UNKNOWN, Expr, NotConstant, Refused, Type
from themis_server.sql.engine.postgres.values.literals import CASTS
from themis_server.sql.engine.postgres.values.signatures import Signature, resolve
from themis_server.sql.engine.postgres.values.table import ROWS

pytestmark = [pytest.mark.slow, pytest.mark.core]

CASES_MAX = 150
CONSTANTS_MAX = 40
SCALARS = [name for name in VALUES if not name.endswith("[]")]
EQUIVALENTS = {
    "strftime(timestamp '2026-01-31 13:45', '%Y-%m %H')": "to_char(timestamp '2026-01-31 13:45', 'YYYY-MM HH24')",
    "strftime(timestamptz '2026-01-31 13:45Z', '%d %H')": "to_char(timestamptz '2026-01-31 13:45Z', 'DD HH24')",
    "strptime('2026', '%Y')::date": "to_date('2026', 'YYYY')",
    "to_seconds(3600000000)": "3600000000 * interval '1 second'",
    "json_type('[1]'::json) || json_type('{}'::jsonb)": "upper(json_typeof('[1]') || jsonb_typeof('{}'))",
    "list_inner_product('{1,2}', '{3,4}')": "1::float8 * 3 + 2 * 4",
    "list_distance('{1,2}', '{4,6}')": "point(1, 2) <-> point(4, 6)",
    "list_cosine_similarity('{3,4}', '{1,0}')": "3 / sqrt(25::float8)",
    "(SELECT row_to_json(t) FROM (SELECT 1.50 AS a, NULL AS b, ARRAY['é'] AS c) AS t)": "",
    "now() = transaction_timestamp() AND statement_timestamp() - now() BETWEEN '-1 minute' AND '1 minute'": "",
    "(SELECT count(DISTINCT r) || ' ' || count(DISTINCT u) || ' ' || bool_and(r >= 0 AND r < 1) FROM"
    " (SELECT random() AS r, gen_random_uuid() AS u FROM generate_series(1, 50)) AS t)": "",
}
"""The signatures that columns cannot show, and for DuckDB's own functions what PostgreSQL has in their place."""
DUCKDBS = re.compile("str[fp]time|to_seconds|json_type|list_.*")
CHANGING = {"now()", "transaction_timestamp()", "statement_timestamp()", "random()", "gen_random_uuid()"}
IN_DOUBLES = re.compile(r"sqrt|cbrt|\|\|/|ln|log(10)?|exp|\^|pow(er)?|(stddev|var|covar|corr|regr_[^c]).*")
"""Their last digits depend on the library, or on the order of the additions."""


@pytest.fixture(scope="module")
def engines(reference: psycopg.Connection) -> Iterator[Engines]:
    with psycopg.connect(reference.info.dsn, autocommit=True, client_encoding="UTF8") as connection:
        yield Engines(connection)


def type_of(name: str) -> Type:
    return values.numeric(15, 3)._replace(name=name) if name.startswith("numeric") else Type(name)


def instances(row: Signature) -> list[list[Type]]:
    """Return the types of arguments to try a signature with."""
    wanted = row.wanted(len(row.arguments) + 1)
    if "T[]" in wanted or "T[]" in row.result:
        choices = ["int4", "text", "numeric"]
    elif row.name in ("=", "<", "min", "concat", "to_json", "||") or not {"T", "any", "scalar"} & {*wanted}:
        choices = [*SCALARS, "int4[]", "text[]"] if {"T", "any", "scalar"} & {*wanted} else [""]
    else:
        choices = ["int4", "text", "timestamptz"]
    names = [
        [one.replace("T", choice).replace("any", choice).replace("scalar", choice) for one in wanted]
        for choice in choices
    ]
    kinds = [[type_of(name) for name in listed] for listed in names]
    return [one for one in kinds if chosen(row.name, one) == row]


def chosen(name: str, kinds: Sequence[Type]) -> Signature | None:
    try:
        return resolve(name, [Expr("", kind) for kind in kinds])
    except Refused:
        return None


def special_values(name: str, kinds: Sequence[Type], at: int) -> list[str] | None:
    names = {name, f"{name}({kinds[0].name}"}
    pools = [pools for listed, pools in ARGUMENTS.items() if names & {*listed.split()}]
    return next((one[key] for key in (f"{at} {kinds[at].name}", kinds[at].name) for one in pools if key in one), None)


def combinations(pools: Sequence[Sequence[str | None]], count: int, seed: str) -> list[Row]:
    if math.prod(map(len, pools)) <= count:
        return list(itertools.product(*pools))
    chance = random.Random(seed)
    columns = [chance.sample(list(pool) * math.ceil(count / len(pool)), count) for pool in pools]
    return list(dict.fromkeys(zip(*columns, strict=True)))


def groups(row: Signature, pools: Sequence[Sequence[str | None]]) -> list[Case]:
    chance = random.Random(row.name)
    if IN_DOUBLES.fullmatch(row.name) or row.name in ("sum", "avg"):  # no values that cancel all digits of the others
        pools = [
            [one for one in pool if one is None or (len(one) < 10 and "e" not in one[1:2] + one[3:4])] for pool in pools
        ]
    sizes = [1, 1, 2, 2, 2, 3, 3, 4, 5, 8] * 3
    cases = [tuple(tuple(chance.choice(pool) for pool in pools) for _ in range(size)) for size in sizes]
    return list(dict.fromkeys([*cases, (tuple(pool[-1] for pool in pools),), (tuple(pool[0] for pool in pools),) * 2]))


def attempt(build: Callable[..., Expr], *args: object) -> Expr | Refused:
    try:
        return build(*args)
    except Refused as error:
        return error


def subjects(row: Signature, kinds: Sequence[Type], constants: dict[int, str]) -> Iterator[Subject]:
    args = [Expr(f"t.c{at}", kind) for at, kind in enumerate(kinds)]
    texts = [one.sql for one in args]
    for at, text in constants.items():
        args[at], texts[at] = values.literal(text, kinds[at]), f"{values.quote(text)}::{kinds[at].name}"
    tolerance = 1e-12 if IN_DOUBLES.fullmatch(row.name) or (row.name in ("sum", "avg") and "float" in row.result) else 0
    if row.name in ("/", "avg") and row.result == "numeric":
        tolerance = 1e-30
    for theirs, distinct, suffix in calls(row, texts):
        if not row.name.isidentifier() and len(args) == 2:
            ours = attempt(values.operator, row.name, *args)
        else:
            ours = attempt(values.call, row.name, args, distinct, suffix)
        is_record = isinstance(ours, Expr) and ours.type == values.RECORD
        for text, one in (
            [(f"({theirs}).{key}", one) for key, one in values.fields(ours)] if is_record else [(theirs, ours)]
        ):
            yield Subject(text, one, kinds, row.kind in ("aggregate", "ordered") and "OVER" not in suffix, tolerance)


def calls(row: Signature, texts: Sequence[str]) -> Iterator[tuple[str, str, str]]:
    """Yield PostgreSQL's text of a call, and its DISTINCT and its suffix for ours."""
    listed = ", ".join(texts) or ("*" if row.name == "count" else "")
    if not row.name.isidentifier():
        yield f"{' '.join(texts[:-1])} {row.name} {texts[-1]}", "", ")"
    elif row.kind == "ordered":
        yield f"{row.name}({', '.join(texts[:-1])}) WITHIN GROUP (ORDER BY {texts[-1]})", "", ")"
    elif row.kind in ("aggregate", "window"):
        forms = [("", ") OVER (PARTITION BY t.k ORDER BY t.n)")]
        if row.kind == "aggregate":
            order = " ORDER BY t.n DESC" if row.name.endswith("_agg") else ""
            forms = [("", f"{order}) FILTER (WHERE t.n <> 2)")]
            if row.name in ("count", "sum", "avg", "array_agg", "string_agg", "json_agg"):
                forms += [
                    ("", ") OVER (PARTITION BY t.k ORDER BY t.n ROWS 1 PRECEDING)"),
                    ("DISTINCT " * bool(texts), ")"),
                ]
        for distinct, suffix in forms:
            yield f"{row.name}({distinct}{listed}{suffix}", distinct, suffix
    else:
        yield f'"{row.name}"({listed})', "", ")"


def differences(engines: Engines, row: Signature) -> list[str]:
    found, equal = [], engines.equal
    for kinds in instances(row):
        special = {at: pool for at in range(len(kinds)) if (pool := special_values(row.name, kinds, at))}
        pools = [[*special.get(at, VALUES[kind.name]), None] for at, kind in enumerate(kinds)]
        if row.kind == "ordered" and len(kinds) > 1:
            variants = [{0: text} for text in pools[0][:-1]]
        else:  # a constant can be compiled in another way
            rows = combinations([*special.values()], CONSTANTS_MAX, row.name) if special and callable(row.body) else []
            variants = [{}, *[dict(zip(special, one, strict=True)) for one in rows]]
        for constants in variants:
            left = [[None] if at in constants else pool for at, pool in enumerate(pools)]
            is_scalar = row.kind in ("", "setof")
            count = CASES_MAX // 2 if special else CASES_MAX  # each refusal among them costs several statements
            cases = [(one,) for one in combinations(left, count, row.name)] if is_scalar else groups(row, left)
            for subject in subjects(row, kinds, constants):
                if not isinstance(subject.ours, NotConstant):
                    found += engines.differences(subject, cases)
    return found if engines.equal > equal else [*found, f"{row.name}{row.arguments} has no answer that was compared"]


def is_compared(row: Signature) -> bool:
    is_own = DUCKDBS.fullmatch(row.name) or row.arguments == ("record",)
    return not is_own and f"{row.name}({', '.join(row.arguments)})" not in CHANGING


@pytest.mark.parametrize("name", sorted({row.name for row in ROWS if is_compared(row)}))
def test_a_function_gives_the_answers_and_the_errors_of_postgresql(engines, name):
    assert [line for row in ROWS if row.name == name and is_compared(row) for line in differences(engines, row)] == []


@pytest.mark.parametrize("name", ["<", "-", "IS DISTINCT FROM"])
def test_an_operator_takes_two_types_as_postgresql_does(engines, name):
    pairs = [*itertools.permutations(values.NUMBERS, 2), *itertools.permutations(values.MOMENTS, 2)]
    found = []
    for names in [*pairs, ("jsonb", "jsonb"), ("text[]", "text[]")] if name[0] == "I" else pairs:
        kinds = [type_of(one) for one in names]
        ours = attempt(values.operator, name, Expr("t.c0", kinds[0]), Expr("t.c1", kinds[1]))
        rows = combinations([[*VALUES[one], None] for one in names], CASES_MAX // 2, name)
        found += engines.differences(Subject(f"t.c0 {name} t.c1", ours, kinds), [(row,) for row in rows])
    assert not found, "\n".join(found)


def spellings(name: str) -> list[str]:
    family = (
        "array" if "[" in name else "int" if name in values.DIGITS else "number" if name in values.NUMBERS else name
    )
    return [*VALUES[name], *SPELLINGS.get("moment" if name in values.MOMENTS else family.removesuffix("b"), [])]


def cast_differences(engines: Engines, source: str, target: str) -> list[str]:
    name, _, modifiers = target.removesuffix("[]").rstrip(")").partition("(")
    sizes = [int(one) for one in modifiers.split(",") if one]
    ours = attempt(values.cast, Expr("t.c0", type_of(source)), name, sizes, target.endswith("[]"))
    texts = spellings(target) if source == "text" and target in VALUES else VALUES[source]
    tolerance = 1e-30 if target == "numeric" else 0
    subject = Subject(f"t.c0::{target}", ours, [type_of(source)], tolerance=tolerance)
    return engines.differences(subject, [((text,),) for text in dict.fromkeys([*texts, None])])


@pytest.mark.parametrize("source", VALUES)
def test_a_cast_gives_the_answers_and_the_errors_of_postgresql(engines, source):
    targets = {target for target in VALUES if (source, target) in CASTS} | {"text", "varchar(2)"}
    if source in (*values.NUMBERS, "text"):
        targets |= {"float8", "numeric(5,2)", "numeric(4)"}
    if source in values.MOMENTS:
        targets |= {"timestamp(0)", "timestamptz(3)"}
    if source == "text" or source.endswith("[]"):
        targets |= {"int4[]", "text[]", "numeric(3,1)[]"}
    assert [line for target in sorted(targets) for line in cast_differences(engines, source, target)] == []


def test_a_cast_is_said_not_to_exist_only_if_postgresql_lacks_it(engines):
    missing = []
    for source, target in itertools.product(VALUES, VALUES):
        ours = attempt(values.cast, Expr("NULL", type_of(source)), target.removesuffix("[]"), [], "[" in target)
        theirs = engines.theirs.pgconn.prepare(b"", f"SELECT NULL::{source}::{target}".encode()).error_message
        if isinstance(ours, Refused) != bool(theirs):
            missing.append((source, target))
    assert missing == []


@pytest.mark.parametrize("name", VALUES)
def test_a_constant_is_read_as_postgresql_reads_it(engines, name):
    found = []
    for text in spellings(name):
        ours = attempt(values.literal, text, values.named(name))
        found += engines.differences(Subject(f"t.c0::{name}", ours, [TEXT]), [((text,),)])
    assert not found, "\n".join(found)


OVERLOADS = """
    SELECT proname::text, ARRAY(SELECT typname::text FROM unnest(proargtypes) WITH ORDINALITY AS a(oid, n)
        JOIN pg_type USING (oid) ORDER BY n) FROM pg_proc WHERE proname = ANY(%(names)s)
    UNION ALL SELECT oprname, array_remove(ARRAY[l.typname::text, r.typname::text], NULL) FROM pg_operator
        LEFT JOIN pg_type l ON l.oid = oprleft JOIN pg_type r ON r.oid = oprright WHERE oprname = ANY(%(names)s)
"""


def test_no_argument_slides_past_an_overload_that_postgresql_has(engines):
    """PostgreSQL also has operators for two sizes of integers or of times, which widen the smaller."""
    slid, count = [], 0
    for name, listed in engines.theirs.execute(OVERLOADS, {"names": [row.name for row in ROWS]}):
        names = [f"{one[1:]}[]" if one[0] == "_" else one for one in listed]
        if {*names} <= {*VALUES} and (row := chosen(name, [type_of(one) for one in names])) and row.body != "refuse":
            count += 1
            taken = {
                kind for one, kind in zip(names, row.wanted(len(names)), strict=True) if kind in VALUES and kind != one
            }
            if taken and (name.isidentifier() or not taken <= {*names}):
                slid.append(f"{name}{names} is taken for {row.arguments}")
    assert count > 500
    assert slid == []


def result_type(name: str, args: Sequence[Expr]) -> str | None:
    is_infix = not name.isidentifier() and len(args) == 2
    ours = attempt(values.operator, name, *args) if is_infix else attempt(values.call, name, args)
    return None if isinstance(ours, Refused) else ours.type.name


def test_postgresql_admits_each_call_that_is_admitted_and_gives_it_the_same_type(engines):
    """Each argument of each signature is replaced by one of each other type, and by a parameter without a type."""
    names = dict(
        engines.theirs.execute("SELECT oid, regexp_replace(typname, '^_(.*)', '\\1[]') FROM pg_type").fetchall()
    )
    tried = {
        (row.name, (*kinds[:at], other, *kinds[at + 1 :])): row
        for row in ROWS
        if is_compared(row)
        for kinds in instances(row)[:1]
        for at in range(min(len(kinds), 3))
        for other in [UNKNOWN, *map(type_of, SCALARS)]
    }
    found, connection = [], engines.theirs.pgconn
    for (name, kinds), row in tried.items():
        args = [Expr("$1", one, lambda _: None) if one == UNKNOWN else Expr("NULL", one) for one in kinds]
        if name in ("extract", "date_part", "date_trunc") and kinds[0] == TEXT:
            args[0] = values.literal("day", TEXT)
        if (ours := result_type(name, args)) is None or "any" in row.wanted(2):
            continue
        text = next(calls(row, ["$1" if one == UNKNOWN else f"NULL::{one.name}" for one in kinds]))[0]
        error = connection.prepare(b"", f"SELECT {text} FROM (SELECT 1 AS k, 1 AS n) AS t".encode()).error_message
        theirs = error.decode().splitlines()[0] if error else names[connection.describe_prepared(b"").ftype(0)]
        is_undecided = UNKNOWN in kinds and ("not unique" in theirs or "could not determine" in theirs)
        if ours != theirs and not is_undecided:
            found.append(f"{text}: {ours}, not {theirs}")
    assert not found, "\n".join(found)


def test_the_comparison_notices_a_wrong_template_and_a_missing_error(engines, monkeypatch):
    for name, template in (("round", "round({0})"), ("*", "{0} * {1}")):  # DuckDB's own
        row = next(
            one for one in ROWS if one.name == name and one.result == "float8" and "interval" not in one.arguments
        )
        monkeypatch.setitem(values.SIGNATURES, name, [planted := row._replace(body=template)])
        assert any(", not " in line for line in differences(engines, planted))


def test_an_argument_is_evaluated_once(engines):
    """Also after DuckDB has expanded the macros. Otherwise nested calls would grow exponentially."""
    functions = [(row, row.name, kinds) for row in filter(is_compared, ROWS) for kinds in instances(row)]
    casts = [(None, target, [type_of(source)]) for source in VALUES for target in VALUES]
    repeated = []
    for row, name, kinds in functions + casts:
        args = [values.typed(f"CASE WHEN random() = {987650 + at} THEN NULL END", one) for at, one in enumerate(kinds)]
        if kinds[:1] == [TEXT] and name in ("extract", "date_part", "date_trunc"):
            args[0] = values.literal("century", TEXT)
        if name == "to_char":
            args[1] = values.literal("YYYY Mon DDth", TEXT)
        if row:
            made = attempt(values.call, name, args, "", ") OVER ()" if row.kind == "window" else ")")
        else:
            made = attempt(lambda: values.coerce(args[0], type_of(name), explicit=True))  # noqa: B023
        if isinstance(made, Expr) and made.sql:
            (plan,) = engines.ours.execute("SELECT json_serialize_plan($1)", [f"SELECT {made.sql}"]).fetchone()
            assert '"value":98765' in plan or not args, plan
            repeated += [
                f"{name}{[one.name for one in kinds]}"
                for at in range(len(kinds))
                if plan.count(f'"value":{987650 + at}') > 1
            ]
    assert not repeated, "\n".join(repeated)


@pytest.mark.parametrize("path", ["->> 'a'", "-> 'a'", "-> 'a' ->> 'a'", "-> 'a' -> 'b'", "->> 'b'", "-> 'b' ->> '1'"])
def test_a_member_of_a_stored_document_is_that_of_its_jsonb(engines, path):
    ours, steps = values.stored_jsonb("t.c0"), path.replace("'", "").split()
    for name, key in zip(steps[::2], steps[1::2], strict=True):
        ours = values.operator(name, ours, values.literal(key, UNKNOWN))
    documents = [one for one in VALUES["json"] if one.count('"a": 2') == 0]  # a document has each key once
    documents += ['{"a": 123456789012345678901, "b": 18446744073709551615}', '{"a": true, "b": 1e2}', None]
    subject = Subject(f"t.c0::jsonb {path}", ours, [values.JSON])
    assert engines.differences(subject, [((one,),) for one in documents]) == []


def test_quote_ident_knows_the_keywords_of_postgresql(engines):
    words = [word for (word,) in engines.theirs.execute("SELECT word FROM pg_get_keywords()")]
    subject = Subject("quote_ident(t.c0)", values.call("quote_ident", [Expr("t.c0", TEXT)]), [TEXT])
    assert engines.differences(subject, [((word,),) for word in [*words, "json", "json_table", "system_user"]]) == []


def answer(client: psycopg.Connection, text: str) -> list[bytes | None] | str:
    try:
        result = client.execute(text).pgresult
    except psycopg.DatabaseError as error:
        return f"{error.sqlstate} {error}"
    return [result.get_value(at, 0) for at in range(result.ntuples)]


def test_the_other_signatures_equal_their_equivalents(engines, connection):
    connection.execute("SET TimeZone = 'Europe/Berlin'")
    assert all(any(f"{row.name}(" in text for text in EQUIVALENTS) for row in ROWS if not is_compared(row))
    for ours, theirs in EQUIVALENTS.items():
        assert answer(connection, f"SELECT {ours}") == answer(engines.theirs, f"SELECT {theirs or ours}"), ours


def test_each_signature_runs_in_the_confined_process(engines, connection):
    """There, a Python function can import nothing and open no file."""
    failures = []
    for row in filter(is_compared, ROWS):
        kinds = instances(row)[0]
        pools = [special_values(row.name, kinds, at) or VALUES[kind.name] for at, kind in enumerate(kinds)]
        constants = [f"{values.quote(pool[len(pool) > 2])}::{one.name}" for pool, one in zip(pools, kinds, strict=True)]
        text = f"SELECT {next(calls(row, constants))[0]} FROM (SELECT 1 AS k, 1 AS n) AS t"
        is_failure = isinstance(ours := answer(connection, text), str) and not ours.startswith("0A000")
        if is_failure and ours[:2] != answer(engines.theirs, text)[:2]:
            failures.append(f"{text}: {ours}")
    assert not failures, "\n".join(failures)
