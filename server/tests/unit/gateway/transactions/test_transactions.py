"""Transactions through the gateway: atomicity, idempotency, locks, reads of intents, and recovery."""

import asyncio
import itertools
import random

import orjson
import pytest
from msgspec.structs import replace

from server.tests.unit.inprocess import InProcess, prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import InProcessCluster, document, get, put
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.entities.batch import WriteItem
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.transactions.coordinator import TransactionCoordinator
from themis_server.gateway.transactions.operations import TransactionItem
from themis_server.shard import replica
from themis_server.shard.consistency.read_guard import Consistency, Level, ReadRequirement
from themis_server.shard.proposals import lock_queue
from themis_server.statemachine.commands.command import StepStatus, Write, WriteOp, WriteSet
from themis_server.storage import keys, values

PUT, PATCH, DELETE, CHECK = WriteOp


def group_of(node, number):
    return node.topology.groups[node.router.shard_of(uuid(number))]


def spread(node, count):
    """Return ascending entity numbers in distinct shards. The first is in the home shard of a transaction on them."""
    found = {}
    for number in itertools.count(1):
        found.setdefault(group_of(node, number), number)
        if len(found) == count:
            return list(found.values())
    raise AssertionError


def op(kind, number, body=b"", expect=None):
    return TransactionItem(kind, urn(number), body, None if expect is None else (expect,))


async def execute(node, *operations, key=None):
    results, replayed, _ = await node.gateway.transactions.execute(BACKGROUND, operations, key)
    return [result.version for result in results], replayed


def open_intents(node):
    return [intent for one in node.replicas.by_shard.values() for intent in one.view.intents]


def records(node):
    return [key for group in range(1, 5) for key, _ in node.state.scan(*keys.transaction_records_range(group))]


async def abandoned(node, home, other, *, commit):
    """Play a coordinator that dies after it has prepared `other`, or after it has committed in the shard of `home`."""
    collection = await node.collection(prefix().text, Action.CREATE_OR_WRITE)
    driver = node.gateway.transaction_service.driver

    def write_set(number):
        return WriteSet((Write(PUT, collection.id, uuid_to_bytes(uuid(number)), b'{"tx":1}'),), 1000, 1000, 0, 0)

    transaction = driver.new_id()
    coordinator = TransactionCoordinator(transaction, transaction, group_of(node, home), 1000)
    await driver.run(coordinator.prepare({group_of(node, other): write_set(other)}))

    async def finish():
        return await driver.run(coordinator.commit(write_set(home), None))

    if commit:
        assert (await finish()).status == StepStatus.COMMITTED
    return finish


async def recover(node, after_s=0.0):
    await node.gateway.transaction_recovery.resolve_once()
    node.clock.advance(after_s)
    await node.gateway.transaction_recovery.resolve_once()


async def test_every_kind_of_operation_commits_together_and_reports_the_stored_versions():
    async with InProcess() as node:
        a, b, c, d = spread(node, 4)
        for number in (b, c, d):
            checked = await put(node, number, b'{"n":1}')
        versions, _ = await execute(
            node,
            op(PUT, a, b'{"n":2}', 0),
            op(PATCH, b, b'{"m":3}'),
            op(DELETE, c),
            op(CHECK, d, expect=checked.version),
            op(DELETE, 999),
        )
        found = [await get(node, number) for number in (a, b, c, d)]
        assert list(map(document, found)) == [b'{"n":2}', b'{"n":1,"m":3}', None, b'{"n":1}']
        assert [values.version_of(found[at].stored) for at in (0, 1, 3)] == [versions[0], versions[1], versions[3]]
        assert versions[4] == 0


@pytest.mark.parametrize("stale", range(3))
async def test_a_stale_version_in_any_shard_writes_nothing_and_leaves_no_lock(stale):
    async with InProcess() as node:
        numbers = spread(node, 3)
        current = await put(node, numbers[stale], b'{"old":1}')
        error = await refused(execute(node, *[op(PUT, n, b"{}", 0) for n in numbers]), ErrorCode.TRANSACTION_CONFLICT)
        assert error.fields == {"urn": urn(numbers[stale]), "version": current.version}
        assert not open_intents(node)
        assert [document(await get(node, number)) for number in numbers].count(None) == 2


async def test_a_lease_does_not_confirm_a_session_that_is_ahead_of_a_replica_with_intents():
    async with InProcess() as node:
        await abandoned(node, *spread(node, 2), commit=False)
        (holder,) = [one for one in node.replicas.by_shard.values() if one.view.intents]
        reached, ahead = (
            holder.begin_barrier(ReadRequirement(Level.EVENTUAL, 0, holder.view.version + more, ())) for more in (0, 1)
        )
        assert (reached.done(), ahead.done()) == (True, False)
        await ahead


@pytest.mark.medium
async def test_a_conflict_is_reported_before_a_failure_that_the_stale_read_may_have_caused():
    async with InProcess() as node:
        a, b = spread(node, 2)
        current = await put(node, a)
        await refused(execute(node, op(PUT, a, b"{}", 0), op(PATCH, b, b"{}")), ErrorCode.TRANSACTION_CONFLICT)
        stale_patch = execute(node, op(PUT, a, b"{}", current.version), op(PATCH, b, b"{}"))
        assert (await refused(stale_patch, ErrorCode.ENTITY_NOT_FOUND)).fields["urn"] == urn(b)


@pytest.mark.parametrize("shards", [1, 3])
async def test_a_repeated_request_is_replayed_although_its_own_commit_broke_its_preconditions(shards):
    async with InProcess() as node:
        operations = [op(PUT, number, b"{}", 0) for number in spread(node, shards)]
        versions, replayed = await execute(node, *operations, key="k")
        assert not replayed
        assert await execute(node, *operations, key="k") == (versions, True)
        await refused(
            execute(node, replace(operations[0], document=b'{"a":1}'), key="k"), ErrorCode.IDEMPOTENCY_KEY_REUSED
        )


async def test_a_reported_failure_is_final_for_its_key():
    async with InProcess() as node:
        a, b = spread(node, 2)
        await put(node, b)
        operations = op(PUT, a, b"{}"), op(PUT, b, b"{}", 0)
        await refused(execute(node, *operations, key="k"), ErrorCode.TRANSACTION_CONFLICT)
        await execute(node, op(DELETE, b))
        assert (await refused(execute(node, *operations, key="k"), ErrorCode.TRANSACTION_CONFLICT)).replayed
        assert document(await get(node, a)) is None


@pytest.mark.medium
async def test_limits_and_repeated_entities_are_refused():
    async with InProcess() as node:
        for operations in (
            [op(DELETE, number) for number in range(1, 10_002)],
            [op(CHECK, number, expect=0) for number in range(1, 10_002)],
            [op(PUT, number, b'{"a":"%b"}' % (b"x" * 900)) for number in range(1, 200)],
        ):
            await refused(execute(node, *operations), ErrorCode.TRANSACTION_TOO_LARGE)
        await refused(execute(node, op(PUT, 1, b"{}"), op(DELETE, 1)), ErrorCode.INVALID_BODY)
        large = [WriteItem(urn(number), b'{"a":"%b"}' % (b"x" * 900)) for number in range(1, 900)]
        await node.batches.write(BACKGROUND, PUT, large, None)
        patches = [op(PATCH, number, b'{"b":1}') for number in range(1, 900)]
        await refused(execute(node, *patches), ErrorCode.TRANSACTION_TOO_LARGE)
        assert not open_intents(node)


async def test_every_kind_of_read_waits_for_a_committed_intent_and_other_reads_do_not():
    async with InProcess() as node:
        home, other = spread(node, 2)
        neighbor = next(n for n in itertools.count(100) if group_of(node, n) == group_of(node, other))
        for number in (other, neighbor):
            await put(node, number)
        await abandoned(node, home, other, commit=True)
        collection, shard_id = await node.collection(prefix().text), node.router.shard_of(uuid(other))
        session = Consistency(Level.EVENTUAL, session={shard_id: node.replicas.by_shard[shard_id].view.version})

        async def batch():
            return (await node.batches.read(BACKGROUND, [urn(other)]))[0][0][1]

        async def page():
            reads = node.gateway.read_session(Consistency())
            pairs, _ = await reads.scan_page(collection.id, group_of(node, other), None, 10, 1000)
            return dict(pairs)[uuid_to_bytes(uuid(other))]

        async def single(consistency):
            return (await get(node, other, consistency)).stored

        levels = Consistency(), Consistency(Level.BOUNDED, 5000), session
        reads = [asyncio.create_task(read) for read in (batch(), page(), *map(single, levels))]
        assert node.document(urn(other)) is None, "the fast path declines"
        assert document(await get(node, neighbor)) == b"{}"
        assert document(await get(node, other, Consistency(Level.EVENTUAL))) == b"{}"
        await recover(node)
        assert {values.document_of(stored) for stored in await asyncio.gather(*reads)} == {b'{"tx":1}'}


async def test_an_undecided_transaction_survives_a_crash_and_is_aborted_when_its_lease_ends():
    async with InProcess() as node:
        home, other = spread(node, 2)
        await abandoned(node, home, other, commit=False)
        await node.crash()
        await recover(node, 0.9)
        assert len(open_intents(node)) == 1
        await recover(node, 0.2)
        assert not open_intents(node)
        assert document(await get(node, other)) is None


async def test_a_coordinator_that_wakes_up_after_its_abort_cannot_commit_even_once_the_record_is_deleted():
    async with InProcess() as node:
        home, other = spread(node, 2)
        soon, late = [await abandoned(node, home, number, commit=False) for number in (other, spread(node, 3)[2])]
        await recover(node, 2)
        assert (await soon()).status == StepStatus.ABORTED
        for _ in range(3):
            await node.gateway.transaction_recovery.expire_once()
        assert not records(node)
        assert (await late()).status == StepStatus.EXPIRED
        assert document(await get(node, home)) is None


async def test_a_commit_record_is_not_deleted_while_an_intent_needs_it(monkeypatch):
    monkeypatch.setattr(replica, "INTENT_WAIT_S", 0.01)
    async with InProcess() as node:
        home, other = spread(node, 2)
        await abandoned(node, home, other, commit=True)
        for _ in range(3):
            await refused(node.gateway.transaction_recovery.expire_once(), ErrorCode.LOCK_TIMEOUT)
        await recover(node)
        assert document(await get(node, other)) == b'{"tx":1}'


async def test_an_intent_waits_while_its_home_is_unknown_and_is_aborted_once_its_home_is_deleted():
    async with InProcess() as node:
        collection = await node.collection(prefix().text, Action.CREATE_OR_WRITE)
        driver, group = node.gateway.transaction_service.driver, group_of(node, 1)
        writes = WriteSet((Write(PUT, collection.id, uuid_to_bytes(uuid(1)), b"{}"),), 1000, 1000, 0, 0)
        transaction = driver.new_id()
        await driver.run(TransactionCoordinator(transaction, transaction, 99, 1000).prepare({group: writes}))
        await recover(node, 2)
        assert node.replicas.by_group[group].view.intents
        known = node.topology.current
        node.topology.update(replace(known, epoch=known.epoch + 1, deleted_shards=(99,)))
        await recover(node)
        assert not node.replicas.by_group[group].view.intents
        assert document(await get(node, 1)) is None


async def test_a_gateway_whose_clock_is_behind_the_horizon_catches_up():
    async with InProcess() as node:
        operations = [op(PUT, number, b"{}") for number in spread(node, 2)]
        await execute(node, *operations)
        for _ in range(3):
            await node.gateway.transaction_recovery.expire_once()
        node.clock.set_unix_ms(node.clock.unix_ms() - 3_600_000)
        behind = node.new_gateway()
        await behind.transactions.execute(BACKGROUND, operations, None)
        assert behind.transaction_service.attempts == {"retried": 1, "committed": 1}


async def test_a_plain_write_waits_for_a_lock_and_lands_after_the_transaction(monkeypatch):
    async with InProcess() as node:
        home, other = spread(node, 2)
        await abandoned(node, home, other, commit=True)
        with monkeypatch.context() as patched:
            patched.setattr(lock_queue, "_WAIT_WITHOUT_LOCKS_S", 0.001)
            await refused(put(node, other, key="k"), ErrorCode.LOCK_TIMEOUT)
        waiting = asyncio.create_task(put(node, other, b'{"plain":1}', key="k"))
        await recover(node)
        assert not (await waiting).created
        assert document(await get(node, other)) == b'{"plain":1}'


async def test_a_write_fence_sends_a_gateway_back_to_the_catalog():
    async with InProcess() as node:
        await put(node, 1)
        handle = await node.gateway.resolve(prefix().text, Action.WRITE)
        await node.collection(prefix("later").text, Action.CREATE_OR_WRITE)
        await node.gateway.transaction_service.fence(handle.collection, node.catalog.revision)
        stale = node.gateway.writes.commands.command(
            (Write(DELETE, handle.collection.id, uuid_to_bytes(uuid(1)), b""),),
            None,
            catalog_revision=handle.catalog_revision,
        )
        await refused(node.shards.mutate(node.router.shard_of(uuid(1)), stale), ErrorCode.SCHEMA_CHANGED)
        assert not (await put(node, 1)).created


class NoOddNumbers:
    """A constraint that needs the merged document."""

    def covers(self, collection):
        return True

    async def enforce(self, transaction):
        for change in transaction.changes.values():
            if change.after is not None and orjson.loads(change.after).get("n", 0) % 2:
                transaction.reject(change.origin, ThemisServerError(ErrorCode.SCHEMA_VIOLATION, "odd"))


async def test_a_batch_under_a_constraint_commits_the_valid_items_in_order_and_replays_the_same_results():
    async with InProcess() as node:
        node.gateway.transaction_service.constraints.append(NoOddNumbers())
        items = [WriteItem(urn(number % 7 + 1), b'{"n":%d}' % number) for number in range(10)]
        items.append(WriteItem(urn(1), b"{}", (0,)))
        for is_retry in (False, True):
            results, _, _ = await node.batches.write(BACKGROUND, PUT, items, "k")
            assert [result.error and result.error.code for result in results] == [
                *[None, ErrorCode.SCHEMA_VIOLATION] * 5,
                ErrorCode.PRECONDITION_FAILED,
            ]
            assert node.gateway.transaction_service.attempts["replayed"] == 3 * is_retry
        assert [document(await get(node, number)) for number in (1, 2, 4)] == [b'{"n":0}', b'{"n":8}', None]


async def test_concurrent_patches_under_a_constraint_all_get_through():
    async with InProcess() as node:
        node.gateway.transaction_service.constraints.append(NoOddNumbers())
        await put(node, 1)
        await asyncio.gather(*[execute(node, op(PATCH, 1, b'{"f%d":1}' % n)) for n in range(20)])
        assert len(orjson.loads(document(await get(node, 1)))) == 20


@pytest.mark.medium
async def test_transfers_from_all_nodes_keep_the_total_while_answers_are_lost_and_leaders_move():
    async with InProcessCluster() as cluster:
        nodes, chance = list(cluster.nodes.values()), random.Random(1)
        accounts = range(1, 7)
        await execute(nodes[0], *[op(PUT, number, b'{"balance":0}') for number in accounts])
        expected = dict.fromkeys(accounts, 0)
        cluster.loses_answers = lambda node_id, method: method == "shard.transact" and chance.random() < 0.1
        recovery = [asyncio.create_task(node.gateway.transaction_recovery.resolve_intents()) for node in nodes]

        async def transfer(node, key):
            pair = chance.sample(accounts, 2)
            for attempt in itertools.count():
                operations = []
                for number, amount in zip(pair, (-1, 1), strict=True):
                    stored = (await get(node, number)).stored
                    balance = orjson.loads(values.document_of(stored))["balance"] + amount
                    operations.append(op(PUT, number, b'{"balance":%d}' % balance, values.version_of(stored)))
                try:
                    await execute(node, *operations, key=f"{key}-{attempt}")
                except ThemisServerError as error:
                    if error.code != ErrorCode.TRANSACTION_CONFLICT:
                        raise
                else:
                    expected[pair[0]] -= 1
                    expected[pair[1]] += 1
                    return

        async def client(number):
            for count in range(12):
                await transfer(nodes[number % 3], f"{number}-{count}")

        async def move_leaders():
            for group in range(1, 5):
                await cluster.move(group, nodes[group % 3])

        await asyncio.gather(move_leaders(), *map(client, range(6)))
        assert {n: orjson.loads(document(await get(nodes[1], n)))["balance"] for n in accounts} == expected
        await cluster.until(lambda: not any(map(open_intents, nodes)))
        for task in recovery:
            task.cancel()
