"""Checks of time series in SQL that a node and a cluster share."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from random import Random
from typing import Any

from server.tests.sql_tables import Ask, documents_read, rows_of, types_of
from themis import ThemisClient

START = datetime(2024, 10, 25, tzinfo=UTC)
"""The clocks of Europe change two days later."""
HOURS = 96
HOSTS = [f"h{n}" for n in range(8)]
POINTS = HOURS * len(HOSTS)
_HOUR_NS = 3600 * 10**9
_START_NS = int(START.timestamp()) * 10**9
_SHAPES = [
    "SELECT host, n FROM {t} a WHERE {c}",
    "SELECT dc, count(*), sum(n) FROM {t} a WHERE {c} GROUP BY dc",
    "SELECT (SELECT count(*) FROM {t} b), max(n) FROM {t} a WHERE {c}",
    "SELECT n FROM {t} a WHERE {c} UNION ALL SELECT -n FROM {t} a WHERE {d}",
    "WITH w AS (SELECT * FROM {t} b) SELECT n FROM w a WHERE {c} EXCEPT SELECT n FROM w a WHERE {d}",
    "SELECT a.n, b.n FROM {t} a JOIN {t} b ON a.time = b.time AND a.dc = b.dc WHERE {c}",
    "SELECT b.n, a.n FROM {t} b LEFT JOIN {t} a ON a.n = b.n + 1 AND {c}",
    "SELECT * FROM (SELECT b.*, lag(n) OVER (PARTITION BY host ORDER BY time) AS l FROM {t} b) a WHERE {c}",
    "SELECT n FROM (SELECT * FROM {t} b ORDER BY n LIMIT 300) a WHERE {c}",
    "SELECT n FROM {t} b WHERE NOT EXISTS (SELECT 1 FROM {t} a WHERE a.n = b.n + 1 AND {c})",
    "SELECT count(*) FILTER (WHERE {c}), count(*) FROM {t} a WHERE {d}",
]


def fill(db: ThemisClient, name: str, offsets_ns: Sequence[int] = (0,)) -> dict[int, tuple[int, str]]:
    """Write a point for each host and hour, each beside its hour by an offset; return their times and hosts by `n`."""
    written = {}
    for number, host in enumerate(HOSTS):
        ns = range(number * HOURS, (number + 1) * HOURS)
        times = [_START_NS + hour * _HOUR_NS + offsets_ns[(hour + number) % len(offsets_ns)] for hour in range(HOURS)]
        tags = {"host": host} | ({"dc": f"d{number % 3}"} if number else {})
        db.append_points(name, {"time": times, "n": list(ns)}, tags=tags, unit="ns")
        written |= {n: (time, host) for n, time in zip(ns, times, strict=True)}
    return written


def _time(random: Random) -> str:
    moment = START + timedelta(hours=random.randrange(-2, HOURS + 2), microseconds=random.choice([0, 0, 0, -1, 1]))
    plain = [f"'{moment.isoformat()}'", f"TIMESTAMPTZ '{moment}'", f"TIMESTAMP '{moment.replace(tzinfo=None)}'"]
    return random.choice([*plain, f"DATE '{moment.date()}'", f"TIMESTAMPTZ '{moment}' - INTERVAL '90 minutes'"])


def _condition(random: Random, depth: int = 2) -> str:
    time = random.choice(["a.time"] * 4 + [f"CAST(a.time AS {one})" for one in ("timestamptz", "timestamp", "date")])
    operator = random.choice(["<", "<=", "=", ">=", ">", "<>"])
    hosts = ", ".join([f"'{one}'" for one in random.sample([*HOSTS, "", "H1"], random.choice([1, 2, 7]))])
    leaves = [
        f"{time} {operator} {_time(random)}",
        f"{_time(random)} {operator} {time}",
        f"{time} {random.choice(['', '', 'NOT'])} BETWEEN {_time(random)} AND {_time(random)}",
        f"{time} IN ({', '.join([_time(random) for _ in range(random.choice([2, 12]))])})",
        f"a.host {random.choice(['', '', 'NOT'])} IN ({hosts}{random.choice(['', ', NULL'])})",
        f"a.dc {random.choice([operator, '=', 'IS NOT DISTINCT FROM'])} {random.choice(['NULL', *['$$d1$$'] * 3])}",
        random.choice(["upper(a.host) = 'H2'", "a.dc IS NULL", "a.n % 5 = 0", "a.n IN (1, 2, 3, 50, 99, 200, 700)"]),
    ]
    if not depth or random.random() < 0.3:
        return random.choice(leaves)
    if depth == 2 and random.random() < 0.5:
        bound = random.choice([f"{time} >= {_time(random)}", f"a.host IN ({hosts})"])
        return f"({bound} AND {_condition(random, 1)})"
    left, right = [_condition(random, depth - 1) for _ in range(2)]
    both = f"({left} {random.choice(['AND', 'AND', 'OR'])} {right})"
    return random.choice([both] * 5 + [f"NOT {both}", f"{both} IS NOT TRUE"])


def statements(seed: int, count: int, table: str) -> list[tuple[str, str]]:
    """Return pairs of equivalent statements, for both dialects. No filter of the second reaches its scans."""
    random, whole = Random(seed), f"(SELECT * FROM {table} LIMIT {POINTS})"
    parts = [(random.choice(_SHAPES), {"c": _condition(random), "d": _condition(random)}) for _ in range(count)]
    return [(shape.format(t=table, **conditions), shape.format(t=whole, **conditions)) for shape, conditions in parts]


def check_generated_statements(db: ThemisClient, nodes: Sequence[Ask], seed: int, count: int) -> None:
    """A statement has the same answer from the points that it selects as from all."""
    for table, offsets_ns in (("coarse", [0, 0, -1000, 1000]), ("fine", [0, -1, 1, 499, 500, -501, 999])):
        written = fill(db, table, offsets_ns)
        for ask in nodes:
            found = rows_of(ask(f"SELECT n, epoch_ns(time), host FROM {table}"))
            assert sorted(found) == [(n, *one) for n, one in written.items()]
        narrowed = 0
        for number, (pushed, unpushed) in enumerate(statements(seed, count + 50, table)):
            if number >= count and narrowed:  # a few random statements may all need every point
                break
            ask = nodes[number % len(nodes)]
            found, expected = ask(pushed), ask(unpushed)
            assert Counter(rows_of(found)) == Counter(rows_of(expected)), pushed
            assert list(types_of(found).values()) == list(types_of(expected).values())
            narrowed += documents_read(found) < POINTS
        assert narrowed


def check_points_read(db: ThemisClient, nodes: Sequence[Ask]) -> None:
    """A statement reads the points that it selects, one witness of their types, and new points once."""
    fill(db, "cpu")
    db.collection("owners").put("ann", {"host": "h1", "nothing": None, "share": 0.5, "teams": [{"name": "a"}]})
    team = {"type": "object", "properties": {"name": {"type": "string"}}}
    db.set_schema("owners", {"properties": {"teams": {"type": "array", "items": team}}})
    day = "time >= '2024-10-26T00:00:00Z' AND time < '2024-10-27T00:00:00Z'"
    late = f"now() - to_seconds({int((datetime.now(UTC) - START).total_seconds()) - (HOURS - 2) * 3600 + 1800})"
    cases: list[tuple[str, dict[str, Any], int]] = [
        (f"FROM cpu WHERE {day} AND host = 'h1'", {}, 24),
        ("FROM cpu WHERE time BETWEEN '2024-10-26T00:00:00Z' AND '2024-10-26T02:00:00Z'", {}, 3 * len(HOSTS)),
        (f"FROM cpu WHERE {day} AND host IN ('h1', 'h2', 'h3', 'h4', 'h5', 'h6', 'h9') AND dc = 'd1'", {}, 48),
        ("FROM cpu WHERE time > $t AND list_contains($h, host)", {"t": "2024-10-28T20:00:00Z", "h": ["h1", "h2"]}, 6),
        (f"FROM cpu WHERE time > {late} AND time < now() AND host = 'h1'", {}, 2),
        (f"WITH w AS (FROM cpu) FROM w JOIN owners o USING (host) WHERE {day} AND o.host = 'h1'", {}, 24),
        (f"FROM cpu WHERE {day} AND host = 'h1' UNION ALL FROM cpu WHERE time = '2024-10-25' AND host = 'h1'", {}, 25),
        (f"SELECT nothing + n, teams[1].name, share / 3 FROM cpu, owners WHERE {day} AND cpu.host = 'h2'", {}, 24),
        ("FROM cpu WHERE host = 'h1' AND host = 'h2'", {}, 0),
    ]
    for ask in nodes:
        ask("FROM cpu, owners LIMIT 0")
        for text, params, count in cases:
            response = ask(text, params=params)
            assert (len(response["results"]), documents_read(response)) == (count, count + 1), text
    db.append_points("cpu", {"time": [START + timedelta(hours=HOURS)], "n": [0]}, tags={"host": "h0"})
    for ask in nodes:
        assert [documents_read(ask(cases[0][0])) for _ in range(2)] == [24 + 2, 24 + 1]
    assert len(nodes[0](cases[0][0], consistency="snapshot")["results"]) == 24


def check_types(db: ThemisClient, nodes: Sequence[Ask]) -> None:
    """Columns follow from all points, whichever a statement selects, and whenever a node has last looked."""
    series = db.collection("mixed")
    db.append_points("mixed", {"time": [1000], "v": [2], "ok": [True]}, tags={"host": "a"})
    narrow = {"time": "TIMESTAMP WITH TIME ZONE", "ok": "BOOLEAN", "v": "BIGINT", "host": "VARCHAR"}
    steps: list[tuple[list[Any], dict[str, Any], dict[str, str], dict[str, str]]] = [
        ([86_400_000 * 9], {"v": [0.5], "note": ["x"]}, {"rack": "r"}, {"v": "DOUBLE", "note": "VARCHAR"}),
        ([0], {"v": ["high"]}, {}, {"v": "JSON"}),
        ([0, 86_400_000], {"v": [2**53 + 1, None], "w": [None, 1]}, {}, {"w": "BIGINT"}),
        (["1970-01-05T00:00:00.000000001Z"], {"ok": [False]}, {}, {"time": "TIMESTAMPTZ_NS"}),
    ]
    for times, fields, tags, changed in steps:
        db.append_points("mixed", {"time": times, **fields}, tags={"host": "b", **tags})
        for expected in (narrow | changed | dict.fromkeys(tags, "VARCHAR"), narrow):
            for ask in nodes:
                response = ask("FROM mixed WHERE time = '1970-01-01T00:00:01Z' AND host = 'a'")
                assert (types_of(response), response["results"][0]["v"]) == (expected, 2)
            for level in ["snapshot", *["eventual"] * (len(nodes) == 1)]:
                assert types_of(nodes[-1]("FROM mixed WHERE false", consistency=level)) == expected
            series.delete_where({"host": "b"})
