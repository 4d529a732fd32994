"""A reordered join returns the documents of a key lookup in the order of their keys, as the written one does."""

from random import Random

import pytest

from server.tests.unit.query.helpers import NOW_MS, run_query
from server.tests.unit.query.memory_statistics import MemoryStatistics
from server.tests.unit.query.sharded_store import ShardedStore
from themis_server.query.engine import Statement, explain

pytestmark = pytest.mark.medium

KEYS = [f"u{n % 70}" for n in Random(1).sample(range(140), 140)]
TASKS = "FOR t IN tasks FILTER t.owner == u._key && t.at == 2"


@pytest.fixture(scope="module")
def store():
    store = ShardedStore()
    store.statistics = MemoryStatistics(store)
    store.create("users", [{"_key": f"u{n}", "team": n // 4} for n in range(200)])
    store.create("tasks", [{"_key": f"t{n}", "owner": f"u{n % 30}", "at": n // 4} for n in range(900)])
    groups = [{"_key": f"g{n}", "members": [f"u{(n - at) % 200}" for at in (2, 0, 3, 1, 2)]} for n in range(300)]
    store.create("groups", groups)
    for index in ("tasks at", "users team", "groups members[*]"):
        store.index(*index.split())
    return store.build()


@pytest.mark.parametrize("ending", ["", "LIMIT 1, 2", "SORT u.team LIMIT 3"])
@pytest.mark.parametrize(
    "query",
    [
        f"FOR u IN users FILTER u._key IN @keys {TASKS} {{}}",
        f"FOR u IN users FILTER u._id IN @keys[* RETURN CONCAT('users/', CURRENT)] {TASKS} {{}}",
        f"FOR u IN users FILTER u._key IN (FOR k IN @keys SORT k DESC RETURN k) {TASKS} {{}}",
        f"FOR keys IN [@keys, REVERSE(@keys)] FOR u IN users FILTER u._key IN keys {TASKS} {{}}",
        f"FOR keys IN [@keys, REVERSE(@keys)] RETURN (FOR u IN users FILTER u._key IN keys {TASKS} {{}})",
        "FOR t IN groups FOR u IN users FILTER u._key IN t.members && u.team == 2 {}",
    ],
)
def test_statistics_do_not_change_the_order(store, query, ending):
    text, params = query.format(f"{ending} RETURN [u._key, t._key]"), {"keys": KEYS} if "@" in query else {}
    expected = run_query(text, store, params, rules=["-choose-by-cost"]).rows

    assert len(expected) > 1
    assert run_query(text, store, params).rows == expected
    assert run_query(text, store, params, scatters=True).rows == expected
    if not ending:
        assert "LOOKUP_POSITION(u)" in explain(Statement(text, params), store, now_ms=NOW_MS, random=Random(0)).text
