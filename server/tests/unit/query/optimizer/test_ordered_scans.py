"""A plan that stops early returns the rows of the unoptimized plan, and reads documents in proportion to them."""

from __future__ import annotations

from random import Random

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.optimizer import everyday_pages as pages
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.indexes.secondary import ordered
from themis_server.query.execution import index_scan, offset_seek, ordered_scan
from themis_server.query.optimizer import ordered_scans
from tools.matrices import sample

pytestmark = pytest.mark.medium


@pytest.fixture(scope="module")
def shop():
    store = ShardedStore()
    for name, documents in pages.documents().items():
        store.create(name, [{"_key": key, **document} for key, document in documents.items()])
    for index in pages.INDEXES:
        store.index(*index.split(), sparse=index in pages.SPARSE)
    return store.build()


def outcome(store, text, params=None, **options):
    """Return the rows with the full count, and the number of documents read."""
    output = run_query(text, store, params, **options)
    store.roll_back()
    stats = output.execution.stats
    return (output.rows, stats.full_count), stats.documents_scanned + stats.documents_looked_up


@pytest.mark.parametrize(("text", "read_max"), [case[:2] for case in pages.QUERIES])
def test_an_everyday_query_reads_few_documents(shop, text, read_max):
    expected, _ = outcome(shop, text, rules=pages.JOINS_ONLY)

    for options in ({}, {"scatters": True}, {"profile": True}):
        found, read = outcome(shop, text, **options)

        assert found == expected
        assert read <= read_max, options


@pytest.mark.parametrize("text", pages.FULL_COUNTS)
def test_the_full_count_comes_from_index_entries(shop, text):
    found, read = outcome(shop, text, full_count=True)

    assert found == outcome(shop, text, full_count=True, rules=["-all"])[0]
    assert read <= 20


@pytest.mark.parametrize(
    "text",
    [
        f"{pages.PAID} {pages.NEWEST} FOR t IN (o.n < 1900 ? 'no array' : o.tags) LIMIT 2, 5 RETURN o.n",
        f"RETURN ({pages.ALL} {pages.NEWEST} FOR t IN o.tags LIMIT 10 RETURN o.n)",
        f"RETURN MAX(({pages.ALL} RETURN o)[*].at)",
        f"RETURN ({pages.ALL} RETURN o)[* FILTER CURRENT.at == 7].n",
        f"LET at = 7 LET found = ({pages.ALL} RETURN {{t: o.at}}) RETURN found[* FILTER CURRENT.t == at]",
        f"RETURN ({pages.ALL} {pages.NEWEST} RETURN o)[* FILTER CURRENT.status == 'new' LIMIT 3].n",
        f"{pages.ALL} SEARCH o.at == 7 RETURN o.n",
    ],
)
def test_array_loops_and_expansions_hide_no_index(shop, text):
    test_an_everyday_query_reads_few_documents(shop, text, 60)


def test_a_cached_plan_follows_the_parameters_of_a_slice(shop):
    text = "RETURN SLICE(FOR o IN orders SORT o.at RETURN o.n, @page * @size, @size)"
    for page, size in [(0, 3), (4, 5), (-1, 4), (0, -1990), (1, 2.5), (0, None)]:
        params = {"page": page, "size": size}
        assert outcome(shop, text, params)[0] == outcome(shop, text, params, rules=["-all"])[0]
    assert outcome(shop, text, {"page": 1, "size": 6})[1] == 12


def test_a_subquery_with_an_effect_runs_to_its_end(shop):
    text = "RETURN FIRST(FOR o IN orders FILTER o.at < 2 UPDATE o WITH {} IN orders RETURN 1)"
    assert run_query(text, shop).execution.stats.writes_executed == 6
    shop.roll_back()


_BIG, _LONG = 1 << 53, "x" * 1030
VALUES = [
    None, False, True, -1, 0, 1, 1.0, 1.5, _BIG, _BIG + 1, "", "a", "a\0", "ab", _LONG + "a", _LONG + "b",
    [], [None], [1], [1, None], [_BIG, 2], [_BIG + 1, 1], {}, {"x": None}, {"x": 1},
]  # fmt: skip
_INDEXES = ["a", "b", "c", "a b", "b a", "c b", "a b c", "tags[*]", "tags[*] b", "a tags[*]", "b _key"]
_FILTERS = [
    "true", "true", "d.a == @x", "d.a IN [@x, @y]", "d.a > @x", "d.b <= @y", "d.b != null", "d.a != @x",
    "d.a == @x && d.b >= @y", "d.a == @x || d.c == @y", "d.a == @x && d.c == @y", "d.b == @y", "@x IN d.tags",
    "d.tags ANY IN [@x, @y]", "d.a > @x || d.a == @x && d.b > @y", "[d.a, d.b] < [@x, @y]", "d.n % 7 == 0",
    "d.a == @x && d.n % 3 == 0", "d.a < @x || d.a >= @y", "d.tags ANY > @x", "d.a == @x && @y IN d.tags",
]  # fmt: skip
_SHAPES = [
    *["$scan $sort $limit RETURN d.n"] * 5,
    "$scan $limit RETURN d.n",
    "$scan $sort FOR t IN TO_ARRAY(d.tags) FILTER t > @x $limit RETURN [d.n, t]",
    "FOR v IN [1, 2] RETURN ($scan LET m = d.n % 9 $sort FOR i IN 0..m FILTER i > 6 $limit RETURN [d.n, i, v])",
    "RETURN ($scan $sort RETURN d)[* FILTER CURRENT.a != @x $limit RETURN [CURRENT.n]][0]",
    "LET r = ($scan $sort $limit RETURN d) FOR v IN [1, 2] RETURN r[* FILTER CURRENT.b > @x].n",
    "$scan FOR e IN things FILTER e._key == d.next && e.n % 3 > 0 $sort $limit RETURN [d.n, e.n]",
    "$scan $sort LET e = DOCUMENT('things', d.next) FILTER e.n % 2 $limit RETURN [d.n, e.n]",
    "FOR v IN [@x, @y, @x] $scan FILTER d.c == v FILTER DOCUMENT('things', d.next).n % 3 $sort $limit RETURN [v, d.n]",
    "FOR v IN [@x, @y] RETURN ($scan FILTER d.a == v $sort RETURN d.n)[1]",
    "LET rows = ($scan $sort RETURN d.n) RETURN [SLICE(rows, 1, 3), LENGTH(rows), rows[5]]",
    "$scan COLLECT AGGREGATE low = MIN(d.$f), high = MAX(d.b), n = COUNT(d) RETURN [low, high, n]",
    "RETURN [MIN($scan RETURN d.$f), MAX($scan $sort RETURN d.$f), MAX($scan $sort $limit RETURN d.a)]",
    "RETURN [LENGTH($scan RETURN d) > 4, ($scan RETURN d.$f) == [], !LENGTH($scan $limit RETURN 1)]",
    "RETURN [LENGTH($scan RETURN DISTINCT d.$f) == 2, LENGTH($scan $sort $limit RETURN d)]",
    "$scan $sort LIMIT 17, 4 RETURN d.n",
    "FOR v IN [@x, @y] RETURN (FOR d IN things FILTER d.a == v $sort LIMIT 5, 3 RETURN d.n)",
    "$scan COLLECT v = d.a AGGREGATE low = MIN(d.b), high = MAX(d.b) RETURN [v, low, high]",
    "$scan COLLECT v = d.b AGGREGATE high = MAX(d.a) $limit RETURN [v, high]",
    "LET r = ($scan RETURN d) LET n = LENGTH(r) FOR d IN r FILTER d.n % 2 $sort $limit RETURN [n, d.n]",
    "RETURN LAST($scan $sort RETURN d.n)",
    "$scan RETURN DISTINCT d.$f",
    "$scan SORT d.a DESC RETURN DISTINCT [d.b, LENGTH(d.a)]",
    "RETURN SLICE($scan SORT d.$f DESC RETURN DISTINCT d.$f, 1, 2)",
    "$scan COLLECT v = d.$f WITH COUNT INTO n RETURN [v, n]",
    "$scan COLLECT v = d.$f WITH COUNT INTO n $limit RETURN [v, n]",
    "$scan COLLECT v = d.a, w = d.b SORT v DESC, w $limit RETURN [v, w]",
    "$scan COLLECT v = d.$f INTO rows = d.n $limit RETURN [v, rows]",
    "FOR n IN 1..4 RETURN [($scan $sort $limit RETURN d.n), (INSERT {n: -n, a: @x, b: @y, tags: [@x]} IN things)]",
    "FOR n IN 1..3 RETURN ($scan $limit REMOVE d IN things RETURN OLD.n)",
    "FOR n IN 1..3 RETURN ($scan $sort $limit UPDATE d WITH {n: d.n + 1000} IN things RETURN NEW.n)",
    "FOR n IN 1..3 RETURN ($scan $sort, d.n $limit UPDATE d WITH {$f: @y} IN things RETURN NEW.n)",
]


def random_store(random, values):
    documents = [
        {"_key": f"k{n}", "n": n, "next": f"k{random.randrange(130)}", "tags": random.sample(values, n % 3)}
        | {name: random.choice(values) for name in "abc" if random.random() < 0.9}
        for n in range(120)
    ]
    if random.random() < 0.2:
        documents[0]["tags"] = [*values, *range(1001)]
    store = ShardedStore()
    store.create("things", documents)
    for fields in random.sample(_INDEXES, 5):
        store.index("things", *fields.split(), sparse=random.random() < 0.15)
    return store.build()


def random_query(random):
    keys = random.choice(["a", "b", "b", "a b", "a b", "b a", "a c", "a b c", "b _key", "b n"]).split()
    return (
        random.choice(_SHAPES)
        .replace("$scan", f"FOR d IN things FILTER {random.choice(_FILTERS)}")
        .replace("$sort", "SORT " + ", ".join(f"d.{key} {random.choice(['ASC', 'DESC'])}" for key in keys))
        .replace("$limit", f"LIMIT {random.choice([0, 0, 2, 25])}, {random.choice([0, 1, 3, 3, 10, 40])}")
        .replace("$f", random.choice("ab"))
    )


@pytest.mark.parametrize("seed", sample(range(24)))
def test_random_queries_return_the_rows_of_the_unoptimized_plan(seed, monkeypatch):
    random = Random(seed)
    for module, name, small in [
        (ordered, "_SHORT_TIE", 1), (ordered, "_TIES_MAX", 9), (ordered, "_BATCH_MAX", 8),
        (ordered, "MATCHES_ALWAYS_ALLOWED", 4), (index_scan, "_PROBES_MIN", 1),
        (ordered_scan, "_FIRST_BOUND", 2), (ordered_scan, "_HEAD_START", 1), (ordered_scan, "_DISTINCT_VALUES_MAX", 5),
    ]:  # fmt: skip
        if random.random() < 0.4:
            monkeypatch.setattr(module, name, small)
    for module in (offset_seek, ordered_scans):
        monkeypatch.setattr(module, "OFFSET_MIN", 2)
    values = random.sample(VALUES, random.choice([3, 6, len(VALUES)]))
    store = random_store(random, values)
    for _ in range(30):
        text, counts = random_query(random), random.random() < 0.2
        params = {name: random.choice(values) for name in "xy" if f"@{name}" in text}
        expected, _ = outcome(store, text, params, full_count=counts, rules=["-all", "+look-up-by-key"])

        for scatters in (False, True):
            assert outcome(store, text, params, full_count=counts, scatters=scatters)[0] == expected, (text, scatters)
