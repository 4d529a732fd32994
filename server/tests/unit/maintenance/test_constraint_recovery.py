"""Constraints after a recovery in which some shards lost writes that others kept."""

import pytest

from server.tests.unit.gateway.references import Shop, address, foreign_key
from server.tests.unit.gateway.transactions.test_unique import (
    DELETE,
    PUT,
    VIOLATION,
    build,
    builder_of,
    check,
    commit,
    record,
    stored,
    unique,
    users,
    write,
)
from server.tests.unit.inprocess import InProcess, refused, uuid
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode
from themis_server.maintenance.constraint_recovery import ConstraintRecovery, ConstraintReport, mark_recovered
from themis_server.maintenance.routed_indexes import builder, targets
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import indexes
from themis_server.metadata.stores.local_cache import InMemoryCache
from themis_server.statemachine.commands.command import Write


async def lose(node, collection_id, uuids):
    """Delete entities behind the back of the constraints."""

    async def delete(transaction):
        transaction.catalog_revision = node.catalog.revision  # to pass the write fence
        for one in uuids:
            transaction.buffer(Write(DELETE, collection_id, one, b"", None, emit_event=False))

    await node.gateway.transaction_service.run_background(uuids[0], delete)


async def claims_of(node):
    await node.shards.await_intents()
    return list(stored(node, record(node).claims))


def marked(plan_id="plan"):
    local = InMemoryCache()
    mark_recovered(local, plan_id)
    return local


def started(node, local):
    return ConstraintRecovery(node.gateway, local, node.changes.remove_dropped)


async def test_surviving_values_stay_taken_at_every_step_and_lost_ones_become_free():
    async with InProcess() as node:
        old = await unique(node, "v", sparse=True)
        await commit(node, *[(PUT, number, {"v": number}) for number in range(1, 21)])
        await lose(node, old.claims, (await claims_of(node))[::2])
        await lose(node, users(node).id, [uuid_to_bytes(uuid(number)) for number in range(11, 21)])

        recovery = started(node, local := marked())
        building = builder_of(node)
        for step in (recovery.run_once, building.run_once, building.run_once):
            assert recovery.report.is_checking
            await refused(commit(node, (PUT, 111, {"v": 11}), key="again"), ErrorCode.NOT_READY)
            await write(node, 1, v=1, other=True)
            await step()
        await recovery.run_once()

        assert recovery.report == started(node, local).report == ConstraintReport()
        await commit(node, (PUT, 111, {"v": 11}), key="again")
        for value in range(1, 11):
            await refused(write(node, 100 + value, v=value), VIOLATION)
            await write(node, 110 + value, v=10 + value)
        assert sorted((await check(node)).values()) == list(range(1, 21))
        assert stored(node, old.claims) == {}


async def test_an_index_is_rebuilt_once_for_all_survivors_and_again_after_another_recovery():
    async with InProcess() as node:
        claims = [(await unique(node, "v")).claims]
        for plan_id in ("first", "first", "second"):
            await started(node, marked(plan_id)).run_once()
            claims.append((await build(node)).claims)

        assert claims[0] < claims[1] == claims[2] < claims[3]


@pytest.mark.medium
async def test_duplicates_are_reported_until_repaired_and_no_more_come_in(monkeypatch):
    monkeypatch.setattr(builder, "STEP_DOCUMENTS", 4)
    twins = range(1, targets.DUPLICATES_MAX + 3)
    async with InProcess() as node:
        index = await unique(node, "v", sparse=True)
        await write(node, 999, v=999)
        for first in (0, 100):
            await commit(node, *[(PUT, first + value, {"v": value}) for value in twins])
            await lose(node, index.claims, await claims_of(node))

        await started(node, local := marked()).run_once()
        index = await build(node)
        recovery = started(node, local)  # the report outlasts a restart
        await recovery.run_once()

        (violation,) = recovery.report.violations
        assert "unique index u of app/users" in violation
        assert index.violation.duplicates[0].keys == [uuid(1), uuid(101)]
        for value in (*twins, 999):
            await refused(write(node, 500, v=value), VIOLATION)

        await commit(node, *[(DELETE, value, None) for value in twins])
        await indexes.rebuild(node.catalog, users(node), record(node), index.recovery, lambda _: NO_EXTRAS)
        await build(node)
        await recovery.run_once()
        assert recovery.report == ConstraintReport()
        assert len(await check(node)) == len(twins) + 1


async def test_a_child_that_lost_its_parent_is_reported():
    async with InProcess() as node:
        shop = Shop(node)
        await shop.define("orders", foreign_key("buyer", "people"))
        for name in ("ada", "bob"):
            await shop.put(f"people/{name}")
            await shop.put(f"orders/{name}", buyer=name)
        await lose(node, (await shop.collection("people")).id, [uuid_to_bytes(address("people/bob")[1])])

        recovery = started(node, marked())
        await recovery.run_once()
        assert recovery.report == ConstraintReport(is_checking=True)
        await shop.validate()
        await recovery.run_once()

        (violation,) = recovery.report.violations
        assert "app/orders violate the foreign key buyer (1, such as bob)" in violation
