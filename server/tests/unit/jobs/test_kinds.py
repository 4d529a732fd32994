"""What single kinds of job promise beyond the contract."""

import asyncio

import pytest

from server.tests.unit.gateway.references import CASCADE, foreign_key
from server.tests.unit.inprocess import refused
from server.tests.unit.jobs.local_scenarios import SearchIndex
from server.tests.unit.jobs.scenarios import (
    Cascade,
    Conversion,
    IndexUpgrade,
    LocalIndex,
    Rebalance,
    Scenario,
    SchemaValidation,
    UniqueIndex,
)
from server.tests.unit.jobs.test_contract import finish, steer
from server.tests.unit.jobs.world import simulate
from server.tests.unit.maintenance.test_constraint_recovery import marked, started
from themis_server.errors import ErrorCode
from themis_server.gateway import features
from themis_server.indexes.secondary.entries import expression_field
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.jobs.record import job_conflict
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import collection_changes, indexes
from themis_server.metadata.rebalance import job as rebalances
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import keys

CONFLICT = job_conflict("").code


@pytest.mark.parametrize("kind", [LocalIndex, SchemaValidation])
def test_work_in_the_shards_finishes_while_the_metadata_takes_no_write(kind):
    async def run(world):
        world.lost = lambda group: group == 0
        await world.until(lambda: world.job and world.job.state == "done")
        await world.scenario.check(world, is_done=True)

    simulate(kind(), run)


@pytest.mark.parametrize("kind", [LocalIndex, SchemaValidation])
def test_the_leader_of_a_shard_tells_the_controller_of_its_work(kind):
    async def run(world):
        world.controller = "another"
        await asyncio.sleep(5)
        assert (world.job.state, world.jobs.executions) == ("running", {})
        world.controller = world.me.node_id
        await finish(world)
        assert (world.job.done, world.job.total) == (16, 16)

    scenario = kind()
    scenario.thresholds = {**kind.thresholds, "jobs.registry.ANNOUNCE_AFTER_S": 0.1}
    simulate(scenario, run)


def test_a_duplicate_fails_the_job_of_a_unique_index():
    async def run(world):
        await world.db.put("users/twin", v=3)
        await world.settle()
        assert world.job.state == "failed"
        assert "twin" in world.job.error

    simulate(UniqueIndex(), run)


@pytest.mark.parametrize("change", ["drop", "truncate", "recovery"])
def test_a_successor_goes_with_its_legacy_index(change):
    async def run(world):
        await world.until(lambda: world.catalog.collection("app", "users").successor)
        await steer(world, "pause")
        await asyncio.sleep(3)
        users = world.catalog.collection("app", "users")
        (legacy,), hidden_ids = indexes.indexes_of(world.catalog, users), users.hidden_ids
        assert (legacy.is_legacy, len(hidden_ids), users.declared_indexes) == (True, 4, (legacy.index,))

        if change == "drop":
            await indexes.drop(world.catalog, users, "u", NO_EXTRAS)
        elif change == "truncate":
            await collection_changes.truncate(world.catalog, users, lambda _: NO_EXTRAS)
        else:
            await indexes.rebuild(world.catalog, users, legacy, "plan", lambda _: NO_EXTRAS)

        assert set(hidden_ids).isdisjoint(world.catalog.collection("app", "users").hidden_ids)
        if change == "recovery":
            await steer(world, "resume")
        await world.settle()
        world.scenario.check_storage(world)
        users = world.catalog.collection("app", "users")
        assert [index.is_legacy for index in users.indexes] == ([] if change == "drop" else [False])

    simulate(IndexUpgrade(), run)


class DateIndex(Scenario):
    """An index as release 0.8 has left it."""

    kind = "index_build"

    async def begin(self, world):
        await world.db.put("users/a", day="2026-02-31")
        fields = (expression_field("DATE_MONTH(day)"),)
        record = IndexRecord(0, "month", "persistent", fields, False, 0, inputs=("day",))
        await indexes.create(world.catalog, await world.db.collection("users"), record, lambda _: NO_EXTRAS)
        await world.db.build_indexes()
        assert self.entries(world) == [encode_sortable(3)]

    def entries(self, world):
        return [key[len(keys.index_prefix(0, 0, 0)) : -16] for key, _ in world.state.scan(b"A", b"B")]


def test_an_index_with_the_dates_of_release_0_8_is_rebuilt_after_the_upgrade(monkeypatch):
    async def run(world):
        await asyncio.sleep(10)
        assert (world.job, world.scenario.entries(world)) == (None, [encode_sortable(3)])
        monkeypatch.undo()
        await world.until(lambda: world.job)
        await world.settle()
        await world.db.build_indexes()
        (index,) = world.catalog.collection("app", "users").indexes
        assert (index.checks_days, world.scenario.entries(world)) == (True, [encode_sortable(None)])

    monkeypatch.setattr(features, "is_enabled", lambda feature, _: feature is not features.Feature.CHECKED_DAYS)
    simulate(DateIndex(), run)


def test_a_cancellation_drops_no_index_that_is_ready():
    async def run(world):
        await steer(world, "pause")
        await world.db.build_indexes()
        await refused(steer(world, "cancel"), CONFLICT)
        await world.scenario.check(world, is_done=True)

    simulate(LocalIndex(), run)


async def _invalidate_files(world):
    (index,) = world.scenario.files._indexes.values()
    index.is_intact = lambda: False


async def _restart_without_files(world):
    await world.restart()


@pytest.mark.parametrize("cause", [_invalidate_files, _restart_without_files])
def test_a_rebuild_cannot_be_canceled(cause):
    async def run(world):
        await finish(world)
        await cause(world)
        await world.until(lambda: world.job and world.job.state == "running")
        assert world.jobs.actions(world.job) == ["pause"]
        assert "rebuilds" in (await refused(steer(world, "cancel"), CONFLICT)).detail
        await finish(world)

    simulate(SearchIndex(), run)


@pytest.mark.parametrize("kind", [LocalIndex, UniqueIndex, SearchIndex])
def test_a_first_build_can_be_canceled_after_a_restart(kind):
    async def run(world):
        await steer(world, "pause")
        await world.restart()
        await steer(world, "cancel")
        await world.settle()
        await world.scenario.check(world, is_done=False)

    simulate(kind(), run)


@pytest.mark.parametrize(("kind", "blocks"), [(Conversion, True), (Cascade, True), (UniqueIndex, False)])
def test_a_job_that_blocks_writes_is_reported_while_it_is_paused(kind, blocks):
    async def run(world):
        await steer(world, "pause")
        assert [job.id for job in world.jobs.paused_blockers()] == [world.job.id] * blocks
        await steer(world, "resume")
        assert world.jobs.paused_blockers() == []

    simulate(kind(), run)


def test_a_cancellation_drops_no_index_that_a_foreign_key_needs():
    async def run(world):
        await steer(world, "pause")
        await world.db.define("users", foreign_key("v", "teams", CASCADE), build=False)
        assert [job.id for job in world.jobs.paused_blockers()] == [world.job.id]
        assert "foreign key" in (await refused(steer(world, "cancel"), CONFLICT)).detail

    simulate(LocalIndex(), run)


def test_a_rebuild_after_a_recovery_is_neither_paused_nor_canceled():
    async def run(world):
        await world.settle()
        users = await world.db.collection("users")
        await indexes.rebuild(world.catalog, users, users.unique[0], "plan", lambda _: NO_EXTRAS)
        await world.until(lambda: world.job.is_active)
        for action in ("pause", "cancel"):
            await refused(steer(world, action), CONFLICT)
        await finish(world)

    simulate(UniqueIndex(), run)


@pytest.mark.medium
def test_a_canceled_cascade_refuses_its_requests_and_their_retries_but_not_a_new_one():
    async def run(world):
        await steer(world, "pause")
        joined = asyncio.create_task(world.db.write(WriteOp.DELETE, "teams/a", key="key"))
        await asyncio.sleep(2)
        await steer(world, "cancel")
        for request in (joined, world.db.write(WriteOp.DELETE, "teams/a", key="key")):
            assert "canceled" in (await refused(request, ErrorCode.TRANSACTION_TOO_LARGE)).detail
        assert len(await world.db.rows("users")) == 10
        await world.db.delete("teams/a")
        await finish(world)

    simulate(Cascade(), run)


def test_a_cascade_cannot_be_canceled_after_its_decision():
    async def run(world):
        await world.until(lambda: world.job.phase == "deleting")
        assert world.jobs.actions(world.job) == ["pause"]
        assert "too late" in (await refused(steer(world, "cancel"), CONFLICT)).detail
        await finish(world)

    simulate(Cascade(), run)


def test_a_cascade_keeps_its_progress_out_of_the_catalog():
    async def run(world):
        revisions = set()
        while (teams := world.catalog.collection("app", "teams")).record.cascades:
            revisions.add(teams.revision)
            await asyncio.sleep(0.01)
        assert len(revisions) == 2  # its start and its decision

    simulate(Cascade(), run)


def test_the_command_for_conversions_cancels_a_paused_job():
    async def run(world):
        await steer(world, "pause")
        await asyncio.sleep(3)
        await world.db.records.cancel("app")
        await world.settle()
        assert world.job.state == "canceled"
        await world.scenario.check(world, is_done=False)

    simulate(Conversion(), run)


def test_a_recovery_resumes_a_paused_conversion():
    async def run(world):
        await steer(world, "pause")
        await started(world, marked()).run_once()
        await finish(world)

    simulate(Conversion(), run)


def test_the_job_of_a_rebalance_follows_the_commands_for_rebalances():
    async def run(world):
        await world.scenario.operations.steer(rebalances.pause)
        await world.until(lambda: world.job and world.job.state == "paused")
        await asyncio.sleep(1)
        await world.scenario.operations.steer(rebalances.resume)
        await world.until(lambda: world.job.state == "running")
        await finish(world)

    simulate(Rebalance(), run)
