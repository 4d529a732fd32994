"""Whatever the statistics claim, a join returns the rows of its unoptimized plan, in their order."""

from __future__ import annotations

from random import Random

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.statistics import RangeEstimate
from tools.matrices import sample

VALUES = [None, False, 0, 1, 1, 2, "k0", "k1", "k1", "k2", "c0/k1", "c1/k1", [1], {"a": 1}]
JOINS = ["{a}.x == {b}._key", "{a}.x == {b}.y", "{a}.y == {b}._id", "{a}.x IN {b}.l", "{a}.n < {b}.n", "{a}.n == {b}.n"]
FILTERS = ["{a}.n == 1", "{a}.n > @p", "{a}.x IN [1, 'k1', null]", "{a}._key == 'k1'", "{a}.n == r", "1 IN {a}.l"]
MATCHES = "(FOR s IN c1 FILTER s.n == @p && s.y == {a}.{field} RETURN s.x)"
BETWEEN = [
    "SORT {a}.{field} DESC",
    "FOR {a}e IN {a}.l FOR {a}s IN c2 FILTER {a}s.{field} == {a}e && {a}s.n == @p",
    *[f"FILTER LENGTH({MATCHES}) {test}" for test in ("> 0", "== 0", ">= @p - 1", "== 1")],
    f"FILTER FIRST({MATCHES}) != null",
]
ENDS = [
    "RETURN {row}",
    "LIMIT 1, 3 RETURN {row}",
    "SORT {a}.n DESC LIMIT 3 RETURN {row}",
    "SORT {a}.x, {b}.n RETURN {row}",
    "RETURN DISTINCT {a}.x",
    "FOR e IN {a}.l SORT {b}.n LIMIT 4 RETURN [e, {row}]",
    "COLLECT g = {a}.n INTO found = {row} LIMIT 2 RETURN found",
    "COLLECT g = {a}.n AGGREGATE s = SUM({b}.n) RETURN [g, s]",
    "COLLECT AGGREGATE m = MAX({a}.n) RETURN m",
    "WINDOW {{preceding: 1}} AGGREGATE s = SUM({a}.n) RETURN s",
]
FRAMES = ["LET r = @p {}", "LET r = @p {}", "FOR r IN [2, @p, 2] {}", "FOR r IN [@p, 2] RETURN ({})"]


class ArbitraryStatistics(MemoryStatistics):
    def __init__(self, store, random):
        super().__init__(store)
        self._random = random

    def documents(self, collection):
        return 10 ** self._random.uniform(0, 7)

    def index_entries(self, collection, ranges):
        return RangeEstimate(10 ** self._random.uniform(0, 4))


def random_join(random):
    names = [f"v{n}" for n in range(random.randint(1, 4))]
    clauses = []
    for at, name in enumerate(names):
        clauses.append(f"FOR {name} IN c{random.randrange(3)}")
        if at:
            a, b = random.sample([name, random.choice(names[:at])], 2)
            clauses.append("FILTER " + random.choice(JOINS).format(a=a, b=b))
        clauses += ["FILTER " + one.format(a=name) for one in random.sample(FILTERS, random.choice([0, 0, 1]))]
        clauses.append(f"LET {name}k = {name}._key")
        if random.random() < 1 / len(names) ** 2:
            clauses.append(random.choice(BETWEEN).format(a=name, field=random.choice(["x", "_key", "n"])))
    a, b = random.choices(names, k=2)
    end = random.choice(ENDS).format(a=a, b=b, row=f"[r, {'k, '.join(names)}k]")
    return random.choice(FRAMES).format(" ".join([*clauses, end]))


@pytest.mark.slow
@pytest.mark.parametrize("seed", sample(range(8)))
def test_no_choice_changes_the_rows_or_their_order(seed):
    random, store, reordered = Random(seed), ShardedStore(), 0
    for name in ("c0", "c1", "c2"):
        documents = [{"_key": f"k{n}", "n": random.randrange(4), "l": random.sample(VALUES, 3)} for n in range(12)]
        store.create(
            name, [one | {field: random.choice(VALUES) for field in "xy" if random.random() < 0.9} for one in documents]
        )
        for fields in random.sample(["x", "y", "n", "x n", "l[*]"], 4):
            store.index(name, *fields.split(), sparse=random.random() < 0.2)
    store.build().statistics = ArbitraryStatistics(store, random)
    for _ in range(20):
        text, options = random_join(random), {"full_count": random.random() < 0.2}
        expected = run_query(text, store, {"p": 1}, rules=["-all"], **options)
        for more in ({"scatters": True}, {}, {"profile": True}):
            found = run_query(text, store, {"p": 1}, **options, **more)
            assert found.rows == expected.rows, text
            assert found.execution.stats.full_count == expected.execution.stats.full_count, text
        reordered += "SCAN_POSITION" in found.execution.explain().text
    assert reordered
