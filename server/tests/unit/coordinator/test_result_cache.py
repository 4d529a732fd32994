"""A cached result is served only while its collections are in the catalog."""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest

from server.tests.unit.coordinator.workers.test_data_service import _Worker, put
from server.tests.unit.inprocess import InProcess
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.result_cache import ResultCache
from themis_server.gateway.request.provenance import Provenance
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import collection_changes
from themis_server.worker.protocol.messages import Rows

_ASKED = QueryRequest(
    text="q", params=b"{}", namespace="app", rows_max=1, runtime_s=1, memory_bytes_max=1, idle_ttl_s=1, use_cache=True
)


@pytest.fixture
async def node() -> AsyncIterator[InProcess]:
    async with InProcess() as started:
        yield started


async def _is_hit(cache: ResultCache, collection: int) -> bool:
    """Ask as a node does: after a miss the query runs, and reads a collection."""
    known = await cache.look_up(_ASKED, Provenance("node-1"))
    if known.rows is None:
        cache.store(_ASKED, known, Rows(b"1", 1, False, b'{"warnings":[],"stats":{}}', reads=(collection,)), 1.0)
    return known.rows is not None


async def _users(node: InProcess) -> int:
    worker = _Worker(node)
    await worker.write(put(1))
    return (await worker.find()).id


async def test_a_result_goes_with_the_name_although_the_shards_keep_the_documents(node: InProcess) -> None:
    cache, old = ResultCache(node.gateway, 1 << 20), await _users(node)
    assert [await _is_hit(cache, old) for _ in range(3)] == [False, False, True]

    await node.catalog.begin_drop_collection("app", "users")
    new = await _users(node)

    assert [await _is_hit(cache, new) for _ in range(3)] == [False, False, True]


async def test_nothing_is_cached_of_a_collection_that_only_the_shards_know_to_be_dropped(node: InProcess) -> None:
    cache, users = ResultCache(node.gateway, 1 << 20), await _users(node)
    assert [await _is_hit(cache, users) for _ in range(3)] == [False, False, True]

    await node.shards.drop_collections([users])

    assert [await _is_hit(cache, users) for _ in range(3)] == [False] * 3


async def test_a_result_does_not_outlive_a_rename(node: InProcess) -> None:
    cache, users = ResultCache(node.gateway, 1 << 20), await _users(node)
    assert [await _is_hit(cache, users) for _ in range(3)] == [False, False, True]

    await collection_changes.rename(node.catalog, node.catalog.by_id[users], "people", NO_EXTRAS)

    assert not await _is_hit(cache, users)
