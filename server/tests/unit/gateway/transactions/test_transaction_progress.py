"""Transactions finish in spite of contention, aborts and lost answers, and block others no longer than they must."""

import asyncio
import itertools
from types import SimpleNamespace

import orjson
import pytest

from server.tests.unit.gateway.transactions.test_transactions import (
    PATCH,
    PUT,
    execute,
    group_of,
    op,
    open_intents,
    spread,
)
from server.tests.unit.inprocess import InProcess, refused, urn
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, put
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.transactions import attempts
from themis_server.gateway.transactions.transaction import WRITES_MAX
from themis_server.statemachine.commands.command import Commit, Prepare, Push
from themis_server.storage import values

BYTES_MAX = 8 << 20


@pytest.mark.medium
async def test_a_transaction_of_the_maximum_size_commits_among_readers_and_small_writers():
    async with InProcess(proposal_bytes_max=64 << 20) as node:
        gateway, numbers = node.new_gateway(atomic_bytes_max=BYTES_MAX), range(1, WRITES_MAX + 1)
        hot, is_done, patches = spread(node, 4), False, []
        await execute(node, *[op(PUT, number, b"{}") for number in hot])

        async def write(pair):
            for count in itertools.takewhile(lambda _: not is_done, itertools.count()):
                patch = b'{"small":%d}' % count
                patches.append(await execute(node, *[op(PATCH, number, patch) for number in pair]))

        async def read(order):
            has_seen = False
            while not is_done:
                for number in order:
                    sees = "large" in orjson.loads(document(await get(node, number)))
                    assert sees or not has_seen, "a reader saw the transaction in one shard, then missed it in another"
                    has_seen = sees
                await asyncio.sleep(0)

        others = asyncio.gather(*map(write, itertools.combinations(hot, 2)), read(hot), read(hot[::-1]))
        body = b'{"large":"%b"}' % (b"x" * (BYTES_MAX // WRITES_MAX - len(b'{"large":""}')))
        await gateway.transactions.execute(BACKGROUND, [op(PUT, number, body) for number in numbers], "k")
        assert patches, "the small writers ran meanwhile"
        is_done = True
        await others

        for start in range(0, WRITES_MAX, 1000):
            found, _ = await node.batches.read(BACKGROUND, list(map(urn, numbers[start : start + 1000])))
            assert all(values.document_of(stored).startswith(body[:-1]) for _, stored, _ in found)
        assert not open_intents(node)


@pytest.mark.parametrize(("duration_s", "leases"), [(0.1, [1000, 1000]), (1.5, [1000, 2000])])
async def test_the_lease_is_doubled_only_after_an_attempt_that_outlasted_it(duration_s, leases, monkeypatch):
    async with InProcess() as node:
        transact, prepared = node.shards.transact, []

        async def abort_first_attempt(commands, timeout_s):
            ((group, command),) = commands
            if isinstance(command, Prepare):
                prepared.append(command.lease_ms)
            elif isinstance(command, Commit) and len(prepared) == 1:
                node.clock.advance(duration_s)
                await transact([(group, Push(command.transaction, abort=True))])
            return await transact(commands, timeout_s)

        monkeypatch.setattr(node.shards, "transact", abort_first_attempt)
        await execute(node, *[op(PUT, number, b"{}") for number in spread(node, 2)])
        assert prepared == leases


async def test_a_commit_that_may_still_arrive_is_never_reported_as_having_had_no_effect(monkeypatch):
    async with InProcessCluster() as cluster:
        leader, caller, _ = cluster.nodes.values()
        await put(caller, 1000)
        await cluster.move(group_of(caller, 1), leader)
        serve, held = leader.handlers["shard.transact"], []

        async def hold_first_and_refuse_third(peer, payload):
            held.append((peer, payload))
            if len(held) == 1:
                raise TimeoutError
            leader.pending.write_rejection = lambda: overloaded if len(held) == 3 else None
            return await serve(peer, payload)

        overloaded = ThemisServerError(ErrorCode.TOO_MANY_REQUESTS, "overloaded")
        monkeypatch.setitem(leader.handlers, "shard.transact", hold_first_and_refuse_third)
        # The repeated commit finds no entity, and that failure cannot be recorded.
        await refused(execute(caller, op(PATCH, 1, b'{"late":1}'), key="k"), ErrorCode.OUTCOME_UNKNOWN)
        leader.pending.write_rejection = lambda: None
        await put(caller, 1)
        await serve(*held[0])
        assert document(await get(caller, 1)) == b'{"late":1}'


@pytest.mark.parametrize(("locks_ranges", "windows_ms"), [(False, [1, 2, 4, 8, 16]), (True, [1, 300, 600, 1200, 2000])])
async def test_with_range_locks_the_backoff_leaves_room_for_a_whole_attempt(locks_ranges, windows_ms, monkeypatch):
    async with InProcess() as node:
        service, slept_ms = node.gateway.transaction_service, []

        async def sleep(seconds):
            slept_ms.append(round(seconds * 1000))

        async def attempt(_):
            node.clock.advance(0.3)
            if len(slept_ms) < len(windows_ms):
                raise ThemisServerError(ErrorCode.LOCK_TIMEOUT, "locked")

        monkeypatch.setattr(attempts, "asyncio", SimpleNamespace(sleep=sleep))
        monkeypatch.setattr(service.driver.random, "random", lambda: 1)
        first = service.begin(BACKGROUND, bytes(16))
        loop = attempts.Attempts(first, service.driver, node.clock.monotonic_s, 10, locks_ranges=locks_ranges)
        await loop.run(attempt, lambda _: asyncio.sleep(0))
        assert slept_ms == windows_ms
