"""When a join by key stops looking up documents, and loads their collection."""

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore


@pytest.mark.parametrize(("keys", "scanned"), [(200, 0), (1000, 0), (1001, 3500), (3000, 3500)])
def test_only_a_long_join_loads_a_larger_collection(keys, scanned):
    store = MemoryStore()
    store.create("stock", [{"_key": f"k{n}", "n": n} for n in range(3500)])
    output = run_query(f"FOR i IN 1..{keys} FOR d IN stock FILTER d._key == CONCAT('k', i) RETURN d.n", store)
    assert output.rows == list(range(1, keys + 1))
    assert output.execution.stats.documents_scanned == scanned
