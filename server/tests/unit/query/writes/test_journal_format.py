"""Releases up to 0.8 stored the batches of a streamed query in its journal. Such a record still has its meaning."""

from __future__ import annotations

import msgspec
import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import Number, QueryError
from themis_server.query.store import Collection
from themis_server.query.writes.journal import result_of, without_document

A, B = b"a" * 16, b"b" * 16
COLLECTION = Collection(7, "c", "app", "document")
BATCH = [2, COLLECTION, [[A, "", None, [3], False], [B, "b", b"{}", [4], True]], [b"old a", b"old b"], True]


@pytest.mark.parametrize("rest", [[], [0, None, 0, None, "5ec2e7"]], ids=["0.5", "0.8"])
def test_a_record_with_batches_counts_as_interrupted(rest):
    store = MemoryStore()
    store.records["key"] = msgspec.msgpack.encode([1, 1, [BATCH], *rest])
    with pytest.raises(QueryError, match="was interrupted") as raised:
        run_query("INSERT {} INTO c", store, idempotency_key="key", in_batches=True)
    assert (raised.value.number, store.stored) == (Number.LOCKED, {})


def test_an_erasure_removes_the_batches_that_quote_its_document():
    erased = without_document(msgspec.msgpack.encode([1, 1, [BATCH]]), 0, {7}, A)
    assert (b"old a" in erased, result_of(erased).stats.writes_executed) == (False, 2)
