"""DuckDB's dialect gives exact answers. Money is compared with Python's fractions."""

import json
import random
import statistics
from decimal import Decimal
from fractions import Fraction
from types import SimpleNamespace

import pyarrow as pa
import pytest

from themis_server.sql.engine import main_loop
from themis_server.sql.engine.exact.rewriter import Rewriter
from themis_server.sql.engine.failures import failure_of
from themis_server.sql.engine.prepared import PreparedStatements
from themis_server.sql.engine.queries import Queries
from themis_server.sql.messages import ColumnDescription, Execute, JsonParameters, Table, TableDescription
from tools.matrices import seeds

pytestmark = pytest.mark.medium
INSTANT = "TIMESTAMP WITH TIME ZONE"
LINES = f'STRUCT("sku" VARCHAR, "price" DECIMAL(38,2), "sent" {INSTANT}, "n" BIGINT)[]'
TABLES = {
    "t": (
        {"x": "DECIMAL(18,2)", "n": "BIGINT", "d": "DOUBLE", "g": "VARCHAR"},
        "(1.55, 1, 0.5, 'a'), (1.56, 2, 1.5, 'a'), (7.00, 4, 2.5, 'b')",
    ),
    "fine": (
        {"at_ns": "TIMESTAMPTZ_NS", "local_ns": "TIMESTAMP_NS", "until": INSTANT},
        "('2026-12-31 23:59:59.999999999Z', '2026-12-31 23:59:59.999999999', '9999-12-31')",
    ),
    "days": ({"day": "DATE", "local": "TIMESTAMP", "zone": "VARCHAR"}, "('2026-03-01', '2026-03-01 12:00', 'bst')"),
    "carts": (
        {"lines": LINES},
        "([('a', 12345678901234567.89, '2026-01-01 10:00:00Z', 2), (NULL, 30.00, NULL, NULL)])",
    ),
    "unset": ({"n": "BIGINT", "paid": '"NULL"', "fee": '"NULL"'}, "(1, NULL, NULL)"),
    "empty": ({"_key": "VARCHAR"}, ""),
    "vacant": ({"_key": "VARCHAR"}, ""),
}


class Engine:
    def __init__(self):
        self.database, self.tables = main_loop.prepare(), {}
        connection = self.database.connection
        loader = SimpleNamespace(load=lambda _: list(self.tables.values()), lacks_points=False)
        self.queries = Queries(self.database, PreparedStatements(connection), Rewriter(connection), loader)

    def add(self, name, columns, rows):
        typed = ", ".join([f'CAST(#{at} AS {kind}) AS "{one}"' for at, (one, kind) in enumerate(columns.items(), 1)])
        source = f"(VALUES {rows})" if rows else "(SELECT NULL WHERE false)"
        self.database.connection.execute(f"CREATE OR REPLACE VIEW {name} AS SELECT {typed} FROM {source}")
        described = [ColumnDescription(one, kind, True, "DOUBLE" * (one == "x")) for one, kind in columns.items()]
        self.tables[name] = Table(name, "", TableDescription(name, "document", tuple(described), has_rows=bool(rows)))

    def batch(self, text, params="[]", types="{}", format="json"):
        statement = Execute(text, JsonParameters(params.encode(), types.encode()), format)
        return self.queries.start(statement).take(1 << 20, 1 << 30)

    def rows(self, text, *params):
        return [list(row.values()) for row in json.loads(b"[%b]" % self.batch(text, *params).data, parse_float=Decimal)]

    def failure(self, text, *params):
        with pytest.raises(Exception, match=r".") as raised:
            self.batch(text, *params)
        return failure_of(raised.value)


@pytest.fixture(scope="module")
def engine():
    made = Engine()
    for name, table in TABLES.items():
        made.add(name, *table)
    yield made
    made.database.connection.close()


def deciles(values):
    return statistics.quantiles(values, n=10, method="inclusive")


def cents(exact):
    return Decimal(int(abs(exact) * 100 + Fraction(1, 2)) * (1 if exact > 0 else -1)).scaleb(-2)


@pytest.mark.parametrize("seed", seeds(1))
def test_money_is_right_to_the_cent(engine, seed):
    rng = random.Random(seed)
    amounts = [Decimal(rng.randrange(-(10**4), 10 ** rng.randint(2, 13)) * 5).scaleb(-2) for _ in range(600)]
    written = [(n, total, rng.randint(1, 12)) for n, total in enumerate(amounts)]
    columns = {"id": "BIGINT", "total": "DECIMAL(18,2)", "months": "BIGINT"}
    engine.add("orders", columns, ", ".join([f"({n}, {total}, {months})" for n, total, months in written]))
    orders = [(Fraction(total), months) for _, total, months in written]
    by_row = {
        "total * 19 / 100": lambda total, _: total * 19 / 100,
        "total * $1": lambda total, _: total * Fraction("0.19"),
        "total / 1.19": lambda total, _: total / Fraction("1.19"),
        "total / months": lambda total, months: total / months,
        "months * 7 / 40": lambda _, months: Fraction(months * 7, 40),
        "(total / 8 + 1) * 1.5 / (months / 4)": lambda total, months: (total / 8 + 1) * 6 / months,
        "total * 1.15 ^ 2": lambda total, _: total * Fraction("1.15") ** 2,
        "pow(1 + months / 100, 3) * total / 10 ** 1": lambda total, months: (
            Fraction(100 + months, 100) ** 3 * total / 10
        ),
        "fmod(total, -0.15)": lambda total, _: total % Fraction("-0.15"),
        "fdiv(total, 0.15)": lambda total, _: total // Fraction("0.15"),
        "format('{:.2f}', total / 10)::DECIMAL(38, 9)": lambda total, _: total / 10,
        "printf('%.2f', total * 0.19)::DECIMAL(38, 9)": lambda total, _: total * Fraction("0.19"),
        "total * total * 0.5": lambda total, _: total * total / 2,
    }
    found = engine.rows(f"SELECT {', '.join([f'round({one}, 2)' for one in by_row])} FROM orders ORDER BY id", "[0.19]")
    for at, (text, right) in enumerate(by_row.items()):
        assert [row[at] for row in found] == [cents(right(*one)) for one in orders], text
    by_group = {
        "avg(total)": statistics.mean,
        "sum(total) / count(*)": statistics.mean,
        "wavg(total, 0.5)": statistics.mean,
        "favg(total)": statistics.mean,
        "fsum(total) / 4": statistics.mean,
        "list_avg(list(total))": statistics.mean,
        "coalesce(avg(total), sum(total))": statistics.mean,
        "median(total)": statistics.median,
        "quantile_cont(total, 0.9)": lambda all_: deciles(all_)[-1],
        "percentile_cont(0.3) WITHIN GROUP (ORDER BY total)": lambda all_: deciles(all_)[2],
    }
    rounded = ", ".join([f"round({one}, 2)" for one in by_group])
    found = engine.rows(f"SELECT {rounded} FROM orders GROUP BY id // 4 ORDER BY id // 4")
    groups = [[total for total, _ in orders[start : start + 4]] for start in range(0, len(orders), 4)]
    for at, (text, right) in enumerate(by_group.items()):
        assert [row[at] for row in found] == [cents(right(one)) for one in groups], text
    moving = engine.rows("SELECT round(avg(total) OVER (ORDER BY id ROWS 3 PRECEDING), 2) FROM orders ORDER BY id")
    assert moving[3::4] == [[cents(statistics.mean(one))] for one in groups]


ANSWERS = """
SELECT coalesce(avg(x), sum(x)), CASE WHEN true THEN avg(x) ELSE sum(x) END, least(avg(x), sum(x)), if(true, avg(x), sum(x)) FROM t WHERE n < 3 => [[1.555, 1.555, 1.555, 1.555]]
SELECT [avg(x), sum(x)], ARRAY[avg(x), sum(x)], list_append([sum(x)], avg(x)) FROM t WHERE n < 3 => [[[1.555, 3.11], [1.555, 3.11], [3.11, 1.555]]]
SELECT avg(x) FROM t WHERE n < 3 UNION ALL SELECT sum(x) FROM t UNION ALL SELECT 1 ORDER BY 1 => [[1], [1.555], [10.11]]
SELECT avg(x) IN (SELECT sum(x) FROM t WHERE n = 2), avg(x) = ANY([sum(x) - 1.55]), avg(x) IN (sum(x) - 1.55), avg(x) >= sum(x) - 1.55 FROM t WHERE n < 3 => [[false, false, false, false]]
SELECT round(139.50 * 19 / 100, 2), 139.50 AS p, round(p * (1 - 0.81), 2), abs((1 + 0.5) / 8), list_transform([1.55], lambda v: v / 10) => [[26.51, 139.50, 26.51, 0.1875, [0.155]]]
SELECT round(x / 10, (1 + 1) * 2), quantile_disc(x, 50 / 100) FROM t, range(1 * 1 * 1) WHERE n = 1 GROUP BY x => [[0.155, 1.55]]
SELECT avg((SELECT avg((SELECT avg(x) FROM t WHERE n < 3)))) => [[1.555]]
SELECT round(x * 1.000001 * 1.000001 * 1.000001 * 1.000001 * 1.000001 * 1.000001 * 1.000001, 12) FROM t WHERE n = 4 => [[7.000049000147]]
SELECT x / 4 AS x FROM t GROUP BY x / 4 HAVING x / 4 > 0.4 => [[1.75]]
SELECT lag(s, 1, 0.125) OVER () FROM (SELECT sum(x) AS s FROM t) => [[0.125]]
FROM (VALUES (1 / 8), (5::DECIMAL(38, 0))) => [[0.125], [5]]
SELECT median(x), mad(x), list_median(list(x)), list_aggregate(list(x), 'median'), quantile_cont(x, [0.1, 0.5]) FROM t WHERE n < 3 => [[1.555, 0.005, 1.555, 1.555, [1.551, 1.555]]]
SELECT t.x / 2, count(*) FROM t GROUP BY x / 2 ORDER BY x / 2 LIMIT 1 => [[0.775, 1]]
SELECT a.x * 2, b.x * 2 FROM t a, (SELECT d AS x FROM t) b GROUP BY a.x * 2, b.x * 2 ORDER BY ALL LIMIT 1 => [[3.1, 1.0]]
SELECT x / 4 AS part, part / 2 FROM t WHERE part < 0.39 => [[0.3875, 0.19375]]
WITH q AS (SELECT n / 8 AS q FROM t WHERE n = 1) SELECT q * q * q * q, typeof(n * 2), typeof(d / 2) FROM q, t LIMIT 1 => [[0.000244140625, "BIGINT", "DOUBLE"]]
SELECT list_transform([x], lambda v: v / 4), unnest([x]) / 4, x // 4, n // 4, x.multiply(0.1) FROM t WHERE n = 1 => [[[0.3875], 0.3875, 0.3875, 0, 0.155]]
SELECT x.avg(), sum(x) % 0.003, avg(DISTINCT n // 4) FILTER (n > 0), avg(x) FILTER (false) FROM t => [[3.37, 0, 0.5, null]]
SELECT wavg(x, n), weighted_avg(nullif(x, 7), 4 - n), wavg(x, 0), typeof(wavg(d, n)), x.wavg(n) = wavg(x, n) FROM t WHERE n <> 2 => [[5.91, 1.55, null, "DOUBLE", true]]
SELECT round(10 * 1.15^2, 2), 1.5^0, 1.5^1, (-1.5)^3, 1.05^10, nullif(x, x)^0, typeof(1.05^12), typeof(2^0.5), typeof(n^3) FROM t LIMIT 1 => [[13.23, 1, 1.5, -3.375, 1.62889462677744140625, null, "DOUBLE", "DOUBLE", "DOUBLE"]]
SELECT format('{{}} {} {:,.2f} {}', g, 1026.505, x), format('{1:.1f} {0:f}', 0.0000005, -0.25), printf('%d%% %07.2f', n, 26.505), printf('%2$.0f %1$s', g, 2.5), format('{:.2f}', nullif(x, x)) FROM t WHERE n = 1 => [["{} a 1,026.51 1.55", "-0.3 0.000001", "1% 0026.51", "3 a", null]]
SELECT format('{:.2f}', avg(x)), format('{:.1f}', x / 10) FROM t GROUP BY format('{:.1f}', x / 10) ORDER BY 1 => [["1.56", "0.2"], ["7.00", "0.7"]]
SELECT avg(COLUMNS('^[xn]$')) FROM t WHERE n < 3 => [[1.555, 1.5]]
PIVOT (SELECT g, x / 10 AS x FROM t) ON g IN ('a', 'b') USING avg(x) => [[0.1555, 0.7]]
SELECT column_type FROM (DESCRIBE SELECT x FROM t) => [["DECIMAL(18,2)"]]
DESCRIBE SELECT avg(x) AS a FROM t => [["a", "DECIMAL(38,18)", "YES", null, null, null]]
SELECT 1013.250::DECIMAL(18, 3) * x * 1013.250 * 1013.250 * 1000 FROM t WHERE n = 4 => [[7281953095921.875]]
SELECT at_ns, local_ns, [at_ns] FROM fine => [["2026-12-31T23:59:59.999999999Z", "2026-12-31T23:59:59.999999999", ["2026-12-31T23:59:59.999999999Z"]]]
SELECT at_ns::TIMESTAMPTZ, at_ns::TIMESTAMP, local_ns::TIMESTAMP, local_ns::DATE FROM fine => [["2026-12-31T23:59:59.999999Z", "2026-12-31T23:59:59.999999", "2026-12-31T23:59:59.999999", "2026-12-31"]]
SELECT year(local_ns), extract(year FROM at_ns AT TIME ZONE 'UTC'), date_trunc('day', local_ns), epoch_us(at_ns), epoch_ns(at_ns + INTERVAL 1 SECOND) FROM fine => [[2026, 2026, "2026-12-31T00:00:00", 1798761599999999, 1798761600999999999]]
SELECT max(at_ns) - min(at_ns - INTERVAL 1 HOUR), max(at_ns - TIMESTAMPTZ '2026-12-31'), max(age(at_ns, at_ns)) FROM fine => [["01:00:00", "23:59:59.999999", "00:00:00"]]
SELECT at_ns < '9999-01-01', at_ns < until, at_ns BETWEEN DATE '0001-01-01' AND until, local_ns < until, at_ns = local_ns FROM fine => [[true, true, true, true, true]]
SELECT at_ns > '2026-12-31T23:59:59.999999998Z', at_ns >= TIMESTAMPTZ '2027-01-01', local_ns > '2027-01-01 00:30+01:00' FROM fine => [[true, false, true]]
SELECT day >= '2026-03-01T12:00:00Z', day = '2026-03-01', local = '2026-03-01T13:00:00+01:00', day < '2026-03-01 00:00:01' FROM days => [[false, true, true, true]]
SELECT TIMESTAMPTZ '2026-07-01 12:00:00Z' AT TIME ZONE 'Australia/ACT', TRY_CAST('2026-07-01 12:00:00 ' || zone AS TIMESTAMPTZ) FROM days => [["2026-07-01T22:00:00", null]]
SELECT sum(line.price * line.n), sum(line.price) FROM (SELECT unnest(lines) AS line FROM carts) => [[24691357802469135.78, 12345678901234597.89]]
SELECT lines->0->>'price', lines->>'$[1].price', lines[1]->>'sent', lines->0->>'sku', (lines->1->'sku') IS NULL, lines->0->>'other', json_array_length(lines) FROM carts => [["12345678901234567.89", "30", "2026-01-01T10:00:00Z", "a", true, null, 2]]
SELECT sum(fee), avg(fee * 2), max(fee) > 0, max(fee) = 'a', count(*) FILTER (fee > 0) FROM unset => [[null, null, null, null, 0]]
SELECT date_trunc('month', paid), extract(year FROM paid), paid + INTERVAL 1 DAY, now() - paid > INTERVAL 1 DAY, fee / 2 FROM unset => [[null, null, null, null, null]]
SELECT status, date_trunc('day', placed), sum(total) AS total FROM empty WHERE total > 0 GROUP BY ALL HAVING max(age) > 1 ORDER BY status => []
SELECT count(*), avg(e.total), max(address.city), max(address->>'zip'), max(v.name) FROM empty e JOIN vacant v USING (id) => [[0, null, null, null, null]]
SELECT count(*) FROM empty WHERE day + 30 < current_date AND due + 30 < current_date AND current_date - paid > 30 AND day + term < current_date => [[0]]
SELECT list_transform(paid, lambda l: l.price), list_filter(fee, lambda l: l.price > 1), (SELECT count(list_transform(a, lambda l: l.price)) FROM empty) FROM unset => [[null, null, 0]]
WITH q AS (SELECT max(paid) + 30 AS due FROM unset) SELECT due < current_date FROM q => [[null]]
SELECT n, total, empty.x FROM t LEFT JOIN empty ON customer = g WHERE n = 1 => [[1, null, null]]
SELECT (SELECT max(a) FROM empty), (SELECT max(b) FROM vacant), (SELECT count(*) FROM empty, unnest(lines) AS u(l) WHERE l.price > 1) => [[null, null, 0]]
"""  # noqa: E501


@pytest.mark.parametrize("case", ANSWERS.strip().splitlines(), ids=lambda case: case[:60])
def test_a_statement_has_its_exact_answer(engine, case):
    text, answer = case.split(" => ")
    assert engine.rows(text) == json.loads(answer, parse_float=Decimal)


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("FROM (SELECT avg(x) FROM t) UNION FROM (SELECT sum(x) FROM t)", "rounded to 2 decimals"),
        ("SELECT coalesce({a: avg(x)}, {a: sum(x)}) FROM t", "rounded to 2 decimals"),
        ("WITH RECURSIVE r(v) AS (SELECT x FROM t UNION SELECT v * 1.05 FROM r WHERE v < 9) FROM r", "recursion"),
        ("SELECT avg(COLUMNS('^[xd]$')) FROM t", "name the columns"),
        ("SELECT now() AT TIME ZONE 'BST'", "Europe/London"),
        ("SELECT timezone(zone, now()) FROM days", "Europe/London"),
        ("SELECT now() > '2026-07-01 12:00:00 IST'", "Europe/London"),
        ("SELECT hour(TIMESTAMPTZ '2026-07-01 12:00:00 CET')", "Europe/London"),
        ("SELECT ('2026-07-01 12:00:00 ' || zone)::TIMESTAMPTZ FROM days", "Europe/London"),
        ("SELECT strptime('2026 BST', '%Y %Z')", "Europe/London"),
        ("SELECT time_bucket(INTERVAL 1 DAY, now(), 'CST')", "Europe/London"),
        (f"SELECT abs({'4790' + '9' * 53})", "over 38 digits"),
        ("SELECT format('{:.2f}', 12345678901234567.89)", "keeps 15 digits"),
        ("SELECT printf('%.*f', 2, 1.005)", "constant precision"),
        ("SELECT format('{0:.1f} {0:.2f}', 1.005)", "constant precision"),
        ("SELECT format(g, x) FROM t", "constant precision"),
        ("SELECT a + 30 < current_date, b, c, d, e, f, g, year(h), lower(1) FROM empty", "lower(INTEGER"),
        ("SELECT nothing FROM unset", '"nothing" not found'),
        (f"SELECT {'at_ns < CASE WHEN ' * 12}true{' THEN until END' * 12} FROM fine", "too complex"),
        (f"SELECT {'abs(' * 40}x{' / 2)' * 40} FROM t", "too complex"),
    ],
    ids=lambda text: text[:60],
)
def test_what_cannot_be_exact_is_refused(engine, text, told):
    assert told in engine.failure(text).message


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("SELECT list_transform(lines, x -> x.price) FROM carts", "lambda x: "),
        ("SELECT (SELECT n FROM t)", "More than one row"),
        ("SELECT n FROM t ORDER BY 'n'", "non-integer literal"),
        ("SELECT n // 0 FROM t", "Division by zero"),
        ("PIVOT t ON " + ", ".join([f"{one} IN {tuple(range(50))}" for one in "xnd"]) + " USING count(*)", "limit of"),
    ],
    ids=lambda text: text[:60],
)
def test_no_error_advises_a_setting(engine, text, told):
    message = engine.failure(text).message
    assert told in message
    assert "SET" not in message


REPORTS = {
    "DATE": "@ + 30 < current_date; current_date - @ > 30; @ - 7 >= DATE '2026-01-01'; year(@ + 1); @ - @ > 1;"
    " date_trunc('month', @); strftime(@, '%Y'); date_diff('day', @, current_date) > 3; last_day(@) - @; dayname(@);"
    " coalesce(@, current_date) + 1; @ + INTERVAL 1 MONTH > now(); @ BETWEEN current_date - 7 AND current_date",
    INSTANT: "now() - @ > INTERVAL 1 HOUR; epoch(now() - @) / 60; @::DATE + 1; @ AT TIME ZONE 'UTC'; age(@);"
    " time_bucket(INTERVAL 1 HOUR, @); extract(hour FROM @); @ - INTERVAL 1 DAY < now()",
    "TIME": "@ + INTERVAL 1 HOUR > TIME '12:00'; hour(@); current_date + @ < now(); @ < TIME '09:00'",
    "BIGINT": "current_date + @::INTEGER; @ * INTERVAL 1 DAY; now() - to_days(@) < now(); @ % 2 = 0; @ // 10; -@",
    "DECIMAL(18,2)": "round(@ * 1.19, 2); @ / 3 > 1; abs(@); format('{:.2f}', @); @ ^ 2; greatest(@, 0); floor(@)",
    "VARCHAR": "lower(@) LIKE 'a%'; length(@) > 1; @ || 'x'; split_part(@, '-', 1); @[1:2]; contains(@, 'a');"
    " strptime(@, '%Y'); @ IN ('a', 'b'); trim(@) <> ''",
    "VARCHAR[]": "len(@); 'a' = ANY(@); list_contains(@, 'a'); @[1] = 'a'; array_to_string(@, ','); list_sort(@)",
    "STRUCT(price DECIMAL(18,2))[]": "list_sum(list_transform(@, lambda l: l.price)); @[1].price * 2;"
    " len(list_filter(@, lambda l: l.price > 1))",
    "STRUCT(city VARCHAR, since DATE)": "upper(@.city); @->>'city'; year(@.since); @.since + 30 < current_date;"
    " current_date - @.since > 30",
}
SHAPES = (
    "SELECT {items} FROM {table}",
    "SELECT {items}, count(*) FROM {table} GROUP BY ALL ORDER BY 1",
    "WITH q AS (SELECT {items} FROM {table}) FROM q",
)


@pytest.mark.parametrize("kind", REPORTS)
@pytest.mark.parametrize("seed", seeds(1))
def test_a_report_needs_no_values(engine, seed, kind):
    """Each expression alone, and some beside others, gives what it gives on columns that have their types."""
    rng, columns = random.Random(seed), {f"c{at}": one for at, one in enumerate([*REPORTS, kind])}
    engine.add("typed", columns, f"({', '.join(['NULL'] * len(columns))})")
    engine.add("untyped", dict.fromkeys(columns, '"NULL"'), f"({', '.join(['NULL'] * len(columns))})")
    usable = {name: REPORTS[one].replace("@", name).split("; ") for name, one in columns.items()}
    own = list(usable.values())[-1]
    mixed = [*rng.sample(own, 3), *map(rng.choice, rng.sample(list(usable.values()), 3))]
    for items in [*own, ", ".join(mixed)]:
        shape = rng.choice(SHAPES)
        typed, untyped, empty = [shape.format(items=items, table=one) for one in ("typed", "untyped", "empty")]
        assert engine.rows(untyped) == engine.rows(typed), untyped
        assert engine.rows(empty) == [], empty


def test_a_quotient_is_written_without_trailing_zeros(engine):
    found = engine.batch("SELECT 7 / 2 AS a, 300 / 3 AS b, -1 / 3 AS c, 101 / 200 AS d, 1.50 AS e").data
    assert found == b'{"a":3.5,"b":100.0,"c":-0.333333333333333333,"d":0.505,"e":1.50}'


def test_names_and_positions_are_those_of_the_original(engine):
    text = "SELECT x / 2, avg(x) OVER (), (SELECT max(x * 1.5) FROM t), * FROM (SELECT x, n / 2 FROM t)"
    assert [one.name for one in engine.batch(text).columns] == engine.database.connection.sql(text).columns
    for text in ("SELECT x / 2, nothing FROM t", "SELECT avg(x), n FROM t", "SELECT x / $1, nothing FROM t"):
        assert engine.failure(text, "[0.5]" if "$" in text else "[]").position == text.index(", n") + 2


def test_a_parameter_is_a_decimal_if_it_is_short_and_may_have_nanoseconds(engine):
    params = json.dumps([0.1, 0.2, 0.1 + 0.2, 1e300, [0.5] * 40 + [1000.125]])
    found = engine.rows("SELECT $1 + $2, typeof($3), typeof($4), list_sum($5) / 2", params)
    assert found == [[Decimal("0.3"), "DOUBLE", "DOUBLE", Decimal("510.0625")]]
    times = '["2027-01-01T00:59:59.999999999+01:00", "9999-01-01T00:00:00Z"]', '{"1": "timestamp", "2": "timestamp"}'
    assert engine.rows("SELECT at_ns = $1, $1 - at_ns, at_ns < $2 FROM fine", *times) == [[True, "00:00:00", True]]
    assert "Europe/London" in engine.failure("SELECT now() AT TIME ZONE $1", '["BST"]').message


@pytest.mark.parametrize(("term", "count", "total"), [("n", 400, 400), ("x / 10", 100, 15.5)])
def test_a_long_sum_has_its_result(engine, term, count, total):
    assert engine.rows(f"SELECT {' + '.join([term] * count)} FROM t WHERE n = 1") == [[total]]


def test_arrow_marks_the_decimals_that_nobody_declared(engine):
    text = "SELECT sum(x), avg(n), sum(n * $1), sum(x::DECIMAL(12, 2)), sum(n), max(d) FROM t"
    schema = pa.ipc.open_stream(engine.batch(text, "[0.5]", format="arrow").data).schema
    assert [bool(one.metadata) for one in schema if pa.types.is_decimal(one.type)] == [True, True, True, False, False]


def test_constants_that_are_not_finite_stand_beside_exact_arithmetic(engine):
    text = "SELECT 1.5 / 2, 'nan'::double + 1, 'inf'::double * 2, '-inf'::float, to_json('nan'::double)::text"
    assert engine.rows(text) == [[Decimal("0.75"), "NaN", "Infinity", "-Infinity", "NaN"]]
