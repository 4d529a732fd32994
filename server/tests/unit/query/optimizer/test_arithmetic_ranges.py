"""A range for arithmetic on a field loses no row to rounding, overflow or casts."""

from random import Random

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.sharded_store import ShardedStore

pytestmark = pytest.mark.medium

_NUMBERS = [0, 1, -1, 3, 0.1, 0.2, -0.3, 1e-20, 5e-324, 2**53, 2**53 + 1, 2**63 - 1, 1e29, -1e29, 1e308, -1e308]
_VALUES = [*_NUMBERS, None, False, True, "", "3", [3], {}]
_FUNCTIONS = ["d.x + @a - @b", "@a - d.x * @b", "(d.x - @a) / @b", "@a * -d.x + @b", "d.x / @a * @b"]


def test_bounds_at_the_value_of_a_document():
    store, random, narrowed = ShardedStore(), Random(1), 0
    store.create("things", [{"_key": f"k{n}", "x": x} for n, x in enumerate(_VALUES)])
    store.index("things", "x")
    store.build()
    for _ in range(400):
        function, operator = random.choice(_FUNCTIONS), random.choice(["<=", "==", ">"])
        params = {name: random.choice(_NUMBERS) for name in "ab"}
        results = run_query(f"FOR d IN things RETURN {function}", store, params).rows
        params["c"] = random.choice(results)
        text = f"FOR d IN things FILTER {function} {operator} @c RETURN d._key"
        found = run_query(text, store, params)
        assert found.rows == run_query(text, store, params, rules=["-all"]).rows, (text, params)
        narrowed += 0 < found.execution.stats.documents_looked_up < len(_VALUES)
    assert narrowed > 100
