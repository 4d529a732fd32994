"""What a schema change promises beyond the contract of jobs."""

import asyncio
import dataclasses
from functools import partial

import pytest

from server.tests.unit.gateway.references import foreign_key
from server.tests.unit.inprocess import refused
from server.tests.unit.jobs.scenarios import Cascade
from server.tests.unit.jobs.schema_change_scenarios import Redefinition, Replacement, SchemaChanging, index, wanted
from server.tests.unit.jobs.test_contract import finish, steer
from server.tests.unit.jobs.world import simulate
from server.tests.unit.maintenance.test_constraint_recovery import marked, started
from themis_server.backup.restore import Restorer
from themis_server.config import Backup
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.maintenance.routed_indexes import range_scan
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.schemas import SchemaRecord
from tools.matrices import sample


def at_each_step(kind, act):
    """Run `act(world)` after each log entry of a change, in a world of its own."""

    async def run(entry, world):
        while world.entries < entry and world.catalog.schema_changes.active:
            await asyncio.sleep(0.01)
        await act(world)

    for entry in sample(range(simulate(kind(), finish))):
        simulate(kind(), partial(run, entry))


async def error_of(call):
    try:
        await call
    except ThemisServerError as error:
        return error.code
    return None


@pytest.mark.parametrize("kind", [Redefinition, Replacement])
@pytest.mark.medium
def test_a_cancellation_at_any_step_undoes_all_or_comes_too_late(kind):
    async def cancel(world):
        error = await error_of(world.jobs.steer(world.scenario.change(world).name, "cancel"))
        await world.settle()
        assert (error, world.scenario.change(world).record.state) in [(None, "canceled"), ("job_conflict", "done")]
        await world.scenario.check(world, is_done=error is not None)

    at_each_step(kind, cancel)


VIOLATIONS = {
    "schema": lambda db: db.put("users/new"),
    "patch": lambda db: db.transact({"teams/100": {}, "users/u1": {"v": 100}}),
    "unique": lambda db: db.transact({"users/u1": {"v": 1, "w": 1}, "users/u2": {"v": 2, "w": 1}}),
    "orphan": lambda db: db.patch("users/u1", v=50),
    "parent": lambda db: db.delete("teams/1"),
}


@pytest.mark.slow
@pytest.mark.parametrize("violation", VIOLATIONS)
def test_a_violating_write_at_any_step_is_refused_or_fails_the_change(violation):
    async def write(world):
        error = await error_of(VIOLATIONS[violation](world.db))
        await world.settle()
        assert error is None or error.endswith("_violation")
        assert world.scenario.change(world).record.state == ("done" if error else "failed")
        await world.scenario.check_definitions(world, is_published=error is not None)

    at_each_step(Redefinition, write)


@pytest.mark.parametrize("is_canceled", [False, True])
@pytest.mark.medium
def test_an_old_unique_index_holds_until_its_successor_does(is_canceled):
    async def run(world):
        states = set()
        while (state := world.scenario.change(world).record.state) not in ("done", "canceled"):
            states.add(state)
            await refused(world.db.put("users/twin", v=3), ErrorCode.UNIQUE_VIOLATION)
            if is_canceled and state == "building" and world.entries > 50:
                await steer(world, "cancel")
            await asyncio.sleep(0.01)
        assert {"building", "discarding" if is_canceled else "validating"} <= states
        await world.settle()
        await world.scenario.check(world, is_done=not is_canceled)

    simulate(Redefinition(), run)


@pytest.mark.medium
def test_a_recovery_fails_an_unpublished_change():
    async def run(world):
        Restorer(world.gateway, world.changes, world.store, world.clock, Backup())  # it drops staging collections too
        await steer(world, "pause")
        await started(world, marked()).run_once()
        await world.settle()
        assert "recovered" in world.scenario.change(world).record.error
        await world.scenario.check(world, is_done=False)

    simulate(Replacement(), run)


@pytest.mark.medium
def test_a_load_whose_client_is_lost_is_discarded_and_takes_no_more_writes():
    async def run(world):
        await world.scenario.start(wanted("notes", is_loaded=True))
        (staging,) = world.scenario.change(world).record.collections
        for number in range(4):
            await world.db.put(f"{staging.staging_name}/{number}")
            await asyncio.sleep(2)
        assert world.scenario.change(world).record.state == "loading"
        await world.settle()
        assert (world.job.state, "written nothing" in world.job.error) == ("failed", True)
        assert "has ended" in (await refused(world.db.put(f"{staging.staging_name}/5"), "collection_not_found")).detail
        assert list(world.catalog.collections["app"]) == ["users"]
        await world.scenario.check(world, is_done=False)

    scenario = SchemaChanging()
    scenario.thresholds = {f"schema_changes.steps.{name}": 3 for name in ("IDLE_MAX_S", "_IDLE_CHECK_S")}
    simulate(scenario, run)


@pytest.mark.medium
def test_a_large_delete_excludes_a_change_of_its_collections():
    async def run(world):
        (changing := SchemaChanging()).wire(world)
        error = await refused(changing.start(wanted("users")), ErrorCode.SCHEMA_CHANGE_CONFLICT)
        assert "is being deleted" in error.detail
        await finish(world)

    simulate(Cascade(), run)


@pytest.mark.medium
def test_a_name_that_is_taken_meanwhile_fails_the_change():
    async def run(world):
        await world.db.put("notes/mine")
        await world.settle()
        assert "'notes' has been created meanwhile" in world.job.error
        assert await world.db.rows("notes") == {"mine": {}}
        await world.changes.drop_collection("app", "notes", NO_EXTRAS)
        await world.scenario.check(world, is_done=False)

    simulate(Redefinition(), run)


def _table(number):
    keys = (foreign_key("parent", f"t{number - 1}"),) if number else ()
    checks = {"positive": "NEW.n > 0"}
    schema = SchemaRecord({"required": ["id"]}, ("id",), checks, foreign_keys=keys, primary_key_index=False)
    return wanted(f"t{number}", index("code", "code", unique=True), index("n", "n"), schema=schema, is_loaded=True)


@pytest.mark.parametrize(
    "count", [pytest.param(10, marks=pytest.mark.medium), pytest.param(150, marks=pytest.mark.slow)]
)
def test_many_small_tables_take_seven_catalog_changes_and_share_their_commits(count):
    async def run(world):
        commands = world.gateway.writes.commands
        commands.limits = dataclasses.replace(commands.limits, atomic_bytes_max=1 << 20)
        commit, commits = world.catalog.commit, []
        world.catalog.commit = lambda *arguments, **more: commits.append(1) or commit(*arguments, **more)
        rows = {str(n): {"id": n, "code": n, "n": 1, "parent": n} for n in range(3)}
        tables = list(map(_table, range(count)))
        await world.scenario.load(world, {one.name: rows for one in tables}, *tables)
        began_s, world.entries = world.clock.monotonic_s(), 0
        await world.until(lambda: not world.catalog.schema_changes.active)
        assert world.scenario.change(world).record.state == "done"
        assert len(commits) == 7
        assert world.entries <= 20 + 20 * count
        assert world.clock.monotonic_s() - began_s < 1 + 0.02 * count, "simulated time, in which a commit takes 0.05 s"

    simulate(SchemaChanging(), run)


def test_a_validation_looks_up_each_parent_once(monkeypatch):
    async def run(world):
        references, pages, lookups = world.gateway.references, [], []
        violations, matches = references.violations, ForeignKey.matches

        async def after_an_idle_background_scan(*arguments):
            pages.append(await references.run_once())
            return await violations(*arguments)

        monkeypatch.setattr(references, "violations", after_an_idle_background_scan)
        monkeypatch.setattr(ForeignKey, "matches", lambda *arguments: lookups.append(1) or matches(*arguments))
        schema = SchemaRecord({}, foreign_keys=(foreign_key("up", "nodes"),))
        rows = {str(n): {"up": n % 2} for n in range(60)}
        await world.scenario.load(world, {"nodes": rows}, wanted("nodes", schema=schema, is_loaded=True))
        await world.until(lambda: not world.catalog.schema_changes.active)
        assert (world.scenario.change(world).record.state, len(lookups)) == ("done", 2)
        assert len(pages) > 2

    monkeypatch.setattr(range_scan, "PAGE_ROWS", 3)
    simulate(SchemaChanging(), run)
