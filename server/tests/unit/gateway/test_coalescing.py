"""Coalesced reads share requests, and none is answered by a request that started before it."""

from __future__ import annotations

import asyncio

import pytest

from server.tests.unit.inprocess_cluster import InProcessCluster, Wire, document, get, leads_all, put
from themis_server.clock import SystemClock
from themis_server.gateway import coalescing
from themis_server.gateway.coalescing import Coalescer


class Remote:
    """Reads its value when a request starts, and answers when the test says so."""

    def __init__(self):
        self.value = 0
        self.requests = []

    async def read(self):
        value, answered = self.value, asyncio.get_running_loop().create_future()
        self.requests.append(answered)
        await answered
        return value

    async def request(self, number):
        while len(self.requests) <= number:
            await asyncio.sleep(0)
        return self.requests[number]


async def begin(coalescer, remote, key="k"):
    task = asyncio.create_task(coalescer.run(key, remote.read))
    await asyncio.sleep(0)
    return task


@pytest.fixture
def patient(monkeypatch):
    monkeypatch.setattr(coalescing, "_WAIT_MAX_S", 60)


@pytest.mark.usefixtures("patient")
async def test_readers_that_arrive_during_a_request_share_the_next_one():
    coalescer, remote = Coalescer(SystemClock()), Remote()
    first = await begin(coalescer, remote)
    remote.value = 1
    later = [await begin(coalescer, remote) for _ in range(10)]

    for number in range(2):
        (await remote.request(number)).set_result(None)

    assert await asyncio.gather(first, *later) == [0] + [1] * 10
    assert (len(remote.requests), coalescer.coalesced, coalescer._flights) == (2, 9, {})


@pytest.mark.usefixtures("patient")
async def test_other_keys_do_not_wait():
    coalescer, remote = Coalescer(SystemClock()), Remote()
    readers = [await begin(coalescer, remote, key) for key in "ab"]

    assert len(remote.requests) == 2
    for request in remote.requests:
        request.set_result(None)
    await asyncio.gather(*readers)


async def test_a_stalled_request_does_not_hold_up_later_readers():
    coalescer, remote = Coalescer(SystemClock()), Remote()
    stalled, later = await begin(coalescer, remote), await begin(coalescer, remote)

    (await remote.request(1)).set_result(None)

    assert await later == 0
    remote.requests[0].set_result(None)
    await stalled
    assert coalescer._flights == {}


@pytest.mark.usefixtures("patient")
@pytest.mark.parametrize("leaving", [0, 1])
async def test_a_reader_that_leaves_cancels_nobody_else(leaving):
    coalescer, remote = Coalescer(SystemClock()), Remote()
    readers = [await begin(coalescer, remote) for _ in range(3)]

    readers[leaving].cancel()
    if leaving:
        remote.requests[0].set_result(None)
    (await remote.request(1)).set_result(None)

    assert await readers[2] == 0


@pytest.mark.usefixtures("patient")
async def test_an_error_reaches_only_the_readers_of_its_request():
    coalescer, remote = Coalescer(SystemClock()), Remote()
    readers = [await begin(coalescer, remote) for _ in range(3)]
    errors = OSError("first"), OSError("second")

    for number, error in enumerate(errors):
        (await remote.request(number)).set_exception(error)

    assert await asyncio.gather(*readers, return_exceptions=True) == [errors[0], errors[1], errors[1]]
    assert coalescer._flights == {}


async def test_a_strong_read_sees_a_write_made_while_an_earlier_response_is_on_its_way(monkeypatch):
    async with InProcessCluster() as cluster:
        leader = await leads_all(cluster)
        follower = cluster.others(leader)[0]
        call, read, released = Wire.call, asyncio.Event(), asyncio.Event()

        async def delayed(self, to, method, payload, *, timeout_s):
            answer = await call(self, to, method, payload, timeout_s=timeout_s)
            if method == "shard.read":
                read.set()
                await released.wait()
            return answer

        monkeypatch.setattr(Wire, "call", delayed)
        early = asyncio.create_task(get(follower, 1))
        await read.wait()
        await put(leader, 1, b'{"new":1}')
        late = asyncio.gather(*[get(follower, 1) for _ in range(20)])
        await cluster.until(lambda: follower.shards.coalescer.coalesced == 19)
        released.set()

        assert document(await early) == b"{}"
        assert {document(found) for found in await late} == {b'{"new":1}'}
