"""Nodes of neighbouring releases resume each other's queries, so the batches in a journal keep their format."""

from __future__ import annotations

import msgspec

from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.commit.message import Atomicity, Commit
from themis_server.query.store import Collection
from themis_server.query.writes.journal import Batch, Journal
from themis_server.storage.writes import Write, WriteOp

A, B = b"a" * 16, b"b" * 16
COLLECTION = Collection(7, "c", "app", "document")
WRITES = [Write(WriteOp.DELETE, 7, A, b"", (3,)), Write(WriteOp.PUT, 7, B, b"{}", (4,), name="b")]
BATCH = Batch(2, Commit({7: COLLECTION}, WRITES, [1], atomicity=Atomicity.SHARD), [b"old a", b"old b"])
RELEASED = [2, COLLECTION, [[A, "", None, [3], False], [B, "b", b"{}", [4], True]], [b"old a", b"old b"], True]


def test_a_batch_of_release_0_5_is_resumed():
    store = MemoryStore()
    store.records["key"] = msgspec.msgpack.encode([1, 1, [RELEASED]])
    assert Journal(store, "key", b"", seed=2, now_ms=2).batches_from(2) == [BATCH]


def test_a_batch_begins_with_the_fields_of_release_0_5():
    store = MemoryStore()
    Journal(store, "key", b"", seed=1, now_ms=1).append(BATCH)
    (stored,) = msgspec.msgpack.decode(store.records["key"])[2]
    assert msgspec.msgpack.encode(stored[: len(RELEASED)]) == msgspec.msgpack.encode(RELEASED)
