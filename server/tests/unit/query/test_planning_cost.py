"""The work of planning grows no faster than the statement."""

import cProfile
import pstats

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore

pytestmark = pytest.mark.medium


def calls(filters):
    store = MemoryStore()
    store.create("items", [])
    conditions = " ".join(f"FILTER d.a{n} > {n}" for n in range(filters))
    with cProfile.Profile() as profile:
        run_query(f"FOR d IN items {conditions} REMOVE d IN items", store)
    return pstats.Stats(profile).total_calls


def test_a_write_with_many_filters():
    calls(1)  # lazy imports
    assert calls(160) < 4.4 * calls(40)
