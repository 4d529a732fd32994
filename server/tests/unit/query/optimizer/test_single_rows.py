"""A LET or a loop of one row before a scan costs it none of its shortcuts."""

from functools import cache

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.sharded_store import ShardedStore

COUNT = "FOR d IN c COLLECT WITH COUNT INTO n RETURN n"
PAGE = "FOR d IN c SORT d.n LIMIT 280, 2 RETURN d.n"
JOINED_PAGE = "FOR d IN c SORT d.n FOR e IN c FILTER e._key == d._key LIMIT 2 RETURN e.n"


@cache
def store():
    made = ShardedStore()
    made.create("c", [{"_key": f"k{n}", "n": n} for n in range(300)])
    made.index("c", "n")
    made.build()
    return made


@pytest.mark.parametrize("scatters", [False, True])
@pytest.mark.parametrize("before", ["LET x = 1", "FOR x IN [1]"])
@pytest.mark.parametrize(("text", "rows"), [(COUNT, [300]), (PAGE, [280, 281]), (JOINED_PAGE, [0, 1])])
def test_few_documents_are_read(text, rows, before, scatters):
    found = run_query(f"{before} {text}", store(), scatters=scatters)
    assert found.rows == rows
    assert found.execution.stats.documents_read < 100


@pytest.mark.parametrize(("before", "count"), [("FOR x IN []", 0), ("FOR x IN [1, 2]", 600), ("FILTER RAND() > 1", 0)])
def test_other_steps_change_the_count(before, count):
    assert run_query(f"{before} {COUNT}", store()).rows == [count]
