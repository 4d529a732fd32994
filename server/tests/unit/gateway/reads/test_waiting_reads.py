"""Reads of several shards that wait for one of them: what the others have answered gets older meanwhile."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine
from typing import Final

import msgspec
import pytest

from server.tests.unit.inprocess import InProcess, prefix, urn
from server.tests.unit.inprocess_cluster import NUMBERS, InProcessCluster, get, leads_all, put
from themis_server._generated.urn import split_urn
from themis_server.gateway.request.context import BACKGROUND, RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.peer.identity import Identity
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.shard.protocol.wire import CountPart, CountResult, Failure, ShardRequest, ShardResponse, encode
from themis_server.shard.replica import BARRIER_WAIT_S
from themis_server.statemachine.commands.command import WriteOp
from themis_server.statemachine.version import VERSION_MAX

pytestmark = pytest.mark.medium

WAITS_S: Final = 0.25

Reading = Callable[[InProcess, Consistency], Coroutine[None, None, tuple[int, Provenance]]]


async def count(node: InProcess, consistency: Consistency) -> tuple[int, Provenance]:
    counts, sources = await node.scanner.count(node.handle(await node.collection(prefix().text), consistency))
    return sum(counts.values()), sources


async def page(node: InProcess, consistency: Consistency) -> tuple[int, Provenance]:
    found = await node.scanner.page(node.handle(await node.collection(prefix().text), consistency), None, 100)
    return len(found.entities), found.provenance


async def batch(node: InProcess, consistency: Consistency) -> tuple[int, Provenance]:
    results, sources = await node.batches.read(RequestContext(consistency), [urn(number) for number in NUMBERS])
    return sum(stored is not None for _, stored, _ in results), sources


@pytest.fixture
async def cluster() -> AsyncIterator[InProcessCluster]:
    """node-2 has the first shard alone, node-3 has the others."""

    def hosted(node_id: str, group: int) -> bool:
        return group == 0 or node_id == ("node-2" if group == 1 else "node-3")

    async with InProcessCluster(hosted=hosted) as started:
        for group in range(1, 5):
            await started.move(group, started.nodes["node-2" if group == 1 else "node-3"])
        yield started


@pytest.mark.parametrize("read", [count, page, batch])
@pytest.mark.parametrize("origin", ["node-1", "node-3"])
async def test_what_got_too_old_while_a_shard_was_slow_is_read_again(
    cluster: InProcessCluster, read: Reading, origin: str
) -> None:
    node = cluster.nodes[origin]
    number = next(number for number in NUMBERS if cluster.group_of(number) != 1)
    await put(node, number)
    await get(cluster.nodes["node-3"], number)  # so that it is fresh
    cluster.silent = lambda node_id, method: node_id == "node-2"
    reading = asyncio.create_task(read(node, Consistency(Level.BOUNDED, 100)))
    await asyncio.sleep(0.05)
    await cluster.nodes["node-3"].entities.write(BACKGROUND, WriteOp.DELETE, *split_urn(urn(number)), b"", None, None)
    await asyncio.sleep(WAITS_S)
    cluster.silent = lambda node_id, method: False

    found, _ = await reading

    assert found == 0


@pytest.mark.parametrize("read", [count, page, batch])
@pytest.mark.parametrize("origin", ["node-1", "node-3"])
async def test_what_got_older_while_a_shard_was_slow_says_so(
    cluster: InProcessCluster, read: Reading, origin: str
) -> None:
    node = cluster.nodes[origin]
    await put(node, next(number for number in NUMBERS if cluster.group_of(number) != 1))
    cluster.silent = lambda node_id, method: node_id == "node-2"
    reading = asyncio.create_task(read(node, Consistency(Level.BOUNDED, 60_000)))
    await asyncio.sleep(WAITS_S)
    cluster.silent = lambda node_id, method: False

    _, sources = await reading

    assert sources.lag_ms is not None
    assert sources.lag_ms >= WAITS_S * 1000 / 2, "what was read at once may have been read late on a busy machine"


async def test_what_a_node_has_read_gets_older_while_it_waits_for_a_proof_of_another_shard() -> None:
    async with InProcessCluster() as cluster:
        await leads_all(cluster)
        follower = cluster.nodes["node-2"]
        for number in NUMBERS:
            await get(follower, number, Consistency(Level.BOUNDED, 60_000))
        follower.unproven = True
        parts = (CountPart(1, 0, ()), CountPart(2, VERSION_MAX, ()))
        peer = Identity("themis", "node-3", 3, "0" * 32, 1, "test")

        answer = await follower.handlers["shard.count"](
            peer, encode(ShardRequest(5, 1000, parts, Level.BOUNDED, 60_000))
        )

        old, unseen = msgspec.msgpack.decode(answer, type=ShardResponse[CountResult | Failure]).parts
        assert isinstance(unseen, Failure)
        assert isinstance(old, CountResult)
        assert old.lag_ms is not None
        assert old.lag_ms >= BARRIER_WAIT_S * 1000
