"""For each kind of job: some work on `app/users`, and what must hold when it is done or canceled."""

import asyncio
import shutil
import weakref
from contextlib import ExitStack
from functools import cached_property
from pathlib import Path
from tempfile import TemporaryDirectory, mkdtemp
from types import SimpleNamespace
from typing import ClassVar

import pytest
from msgspec.structs import replace

from server.tests.unit.backup.transfer import EVERYTHING, back_up
from server.tests.unit.downsampling_rules import DAY_MS, append, declare, run_services, stored
from server.tests.unit.gateway.index_steps import GlobalSteps, UniqueSteps
from server.tests.unit.gateway.references import CASCADE, foreign_key
from server.tests.unit.gateway.transactions import test_global_indexes, test_unique
from server.tests.unit.sorted_runs import INDEX_LOADS
from themis_server.admin.rebalance.operations import RebalanceOperations
from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.admin.rebalance.resumer import RebalanceResumer
from themis_server.admin.rebalance.status import ProgressReader
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import open_repository
from themis_server.backup.restore import Restorer
from themis_server.config import Backup
from themis_server.conversion.resumer import ConversionResumer
from themis_server.errors import ErrorCode
from themis_server.maintenance.downsampling.resumer import DownsamplingResumer
from themis_server.maintenance.moves.service import MoveService
from themis_server.maintenance.moves.workers import MoveWorkers
from themis_server.metadata.catalog.catalog import stored_ids
from themis_server.metadata.ddl import indexes
from themis_server.metadata.rebalance import job as rebalances
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import shard_id
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.storage.placement import slot_of

USERS = {f"u{n}": {"v": n} for n in range(16)}


class Scenario:
    """The outcomes are the final state of the job, or the error that refuses the request."""

    kind = ""
    thresholds: ClassVar = {}
    outcome, can_cancel = "done", True
    writes_while_paused = False
    after_drop, after_rename = "canceled", "done"
    name_after_rename = "people"
    fails_with_its_node = works_in_threads = False

    @cached_property
    def resources(self):
        return ExitStack()

    @cached_property
    def directory(self):
        return Path(self.resources.enter_context(TemporaryDirectory()))

    def search_builds(self, world):
        return SimpleNamespace(unfinished=list, obey=lambda _: None)

    def wire(self, world):
        """Register the kind, unless the world has it; return further background loops."""
        return []

    def collection(self, world):
        """Return the name of the collection that the job works on."""
        return "users"

    async def begin(self, world):
        assert not await world.db.batch({f"users/{key}": row for key, row in USERS.items()})

    async def check(self, world, *, is_done):
        assert await world.db.rows("users") == USERS
        self.check_storage(world)

    def check_storage(self, world):
        found = {int.from_bytes(key[3:7]) for key, _ in world.state.scan(b"E", b"F")}
        known = {*stored_ids(world.catalog.by_prefix.values()), *world.catalog.drops.by_stored_id}
        assert found <= known, "it has left rows behind"


class LocalIndex(Scenario):
    kind = "index_build"
    thresholds: ClassVar = {"shard.background.step_sizes._INITIAL_SIZE": 1}

    async def begin(self, world):
        await super().begin(world)
        await self.declare(world)

    async def declare(self, world):
        await test_global_indexes.declare(world, "v", is_global=False)

    async def check(self, world, *, is_done):
        await super().check(world, is_done=is_done)
        users = await world.db.collection("users")
        assert [index.is_built for index in indexes.indexes_of(world.catalog, users)] == [True] * is_done
        if is_done:
            assert await world.scanner.index_progress(world.handle(users)) == {1: 1}
            await self.check_index(world)

    async def check_index(self, world):
        pass


class UniqueIndex(LocalIndex):
    thresholds: ClassVar = {"maintenance.routed_indexes.builder.STEP_DOCUMENTS": 6}

    async def declare(self, world):
        await test_unique.declare(world, "v", sparse=True)

    async def check_index(self, world):
        assert len(await test_unique.check(world)) == len(USERS)


class GlobalIndex(LocalIndex):
    thresholds: ClassVar = {"maintenance.routed_indexes.builder.STEP_DOCUMENTS": 6}

    async def declare(self, world):
        await test_global_indexes.declare(world, "v")

    async def check_index(self, world):
        assert await test_global_indexes.check(world) == len(USERS)


class LoadedIndex(UniqueIndex):
    thresholds: ClassVar = INDEX_LOADS


class IndexUpgrade(Scenario):
    """It has claims and copies, so that every part of an index is replaced."""

    kind, can_cancel = "index_build", False
    thresholds: ClassVar = UniqueIndex.thresholds

    async def begin(self, world):
        await super().begin(world)
        with_ids = indexes._with_ids

        def as_legacy(catalog, collection, new):
            return with_ids(catalog, collection, [replace(one, is_legacy=True) for one in new])

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(indexes, "_with_ids", as_legacy)
            await test_global_indexes.declare(world, "v", name="u", unique=True, sparse=True)
        local, claims, copies = (
            IndexBuilder(world.replicas, world.catalog, StepSizes()),
            UniqueSteps(world),
            GlobalSteps(world),
        )
        while [group async for group in local.steps()] or await claims.run_once() or await copies.run_once():
            pass

    async def check(self, world, *, is_done):
        await super().check(world, is_done=is_done)
        users = await world.db.collection("users")
        (index,) = indexes.record_of(world.catalog, users.id).maintained
        assert (index.name, index.is_legacy, index.predecessor, len(index.routes)) == ("u", False, 1, 2)
        assert await world.scanner.index_progress(world.handle(users)) == {2: 1}
        assert len(await test_unique.check(world)) == await test_global_indexes.check(world, users, index) == len(USERS)


class SchemaValidation(Scenario):
    kind, can_cancel = "validation", False
    thresholds: ClassVar = {
        "shard.background.schema_validation._ENTITIES": 1,
        "node.wiring.shard_jobs._SCAN_PAUSE_MIN_S": 0.3,
    }

    async def begin(self, world):
        await super().begin(world)
        await world.db.define("users", schema={"required": ["v"]})

    async def check(self, world, *, is_done):
        status = await world.gateway.schemas.status(await world.db.collection("users"))
        assert (status.is_checked, status.violations) == (True, 0)


class ReferenceValidation(Scenario):
    kind, can_cancel = "validation", False
    outcome = after_rename = "failed"
    thresholds: ClassVar = {
        "gateway.transactions.foreign_keys.validation._ENTITIES": 1,
        "node.wiring.shard_jobs._SCAN_PAUSE_MIN_S": 0.3,
    }

    async def begin(self, world):
        await super().begin(world)
        await world.db.put("teams/3")
        await world.db.define("users", foreign_key("v", "teams", CASCADE))

    async def check(self, world, *, is_done):
        assert (await world.db.status("users")).violations == 15
        assert "15 violations" in world.job.error


class Cascade(Scenario):
    kind, after_rename = "cascade", ErrorCode.REQUIRED_BY_CONSTRAINT
    thresholds: ClassVar = {
        "gateway.transactions.transaction.WRITES_MAX": 8,
        "gateway.transactions.service._CHUNK_ITEMS": 8,
        "gateway.transactions.large.transaction.LARGE_WRITES_MAX": 1,
    }
    rows: ClassVar = {key: {"team": "a"} for key in list(USERS)[:10]}

    async def begin(self, world):
        await world.db.put("teams/a")
        assert not await world.db.batch({f"users/{key}": row for key, row in self.rows.items()})
        await world.db.define("users", foreign_key("team", "teams", CASCADE))
        await world.db.validate()
        self.request = asyncio.gather(world.db.delete("teams/a"), return_exceptions=True)
        await world.until(lambda: world.job)

    async def check(self, world, *, is_done):
        found = [await world.db.rows(name) for name in ("teams", "users")]
        assert found == ([{}, {}] if is_done else [{"a": {}}, self.rows])
        await world.db.put("teams/a")


class Conversion(Scenario):
    kind = "conversion"
    thresholds: ClassVar = {"conversion.copier.PAGE_ENTITIES": 6}
    after_drop = after_rename = ErrorCode.NAMESPACE_CONVERTING

    def wire(self, world):
        world.jobs.register(ConversionResumer(world.catalog, world.db.converter, world.db.records))
        return []

    async def begin(self, world):
        await super().begin(world)
        await world.db.records.start("app", "colocated")

    async def check(self, world, *, is_done):
        await super().check(world, is_done=is_done)
        assert (slot_of((await world.db.collection("users")).id) is not None) == is_done
        assert world.job is None or world.job.done == len(USERS) or not is_done
        await world.db.put("users/new")


class Rebalance(Scenario):
    kind, after_drop = "rebalance", "done"
    writes_while_paused = True  # a paused move asks its shards for their state through their logs

    def wire(self, world):
        class Health(SimpleNamespace):
            topology = property(lambda _: world.topology.current)

        manager = TopologyManager(world.store, world.topology, Fence(), lambda: world.me)
        workers = MoveWorkers(world.ingestion, world.clock)
        moves = MoveService(world.shards, manager.change, world.state.snapshot, world.clock, workers)
        self.records, health = RebalanceRecords(world.store, manager), Health(is_ready=lambda _: True)
        self.operations = RebalanceOperations(self.records, None, health, world.clock)
        progress = ProgressReader(health, moves.progress, world.clock)
        world.jobs.register(RebalanceResumer(self.operations, self.records, progress, world.topology, lambda _: None))
        return [moves.run, self.records.follow]

    async def begin(self, world):
        await super().begin(world)
        plan = rebalances.Job("rebalance", (rebalances.Step(1, 2, world.topology.shard_map.ranges(shard_id(1)).pairs),))
        await self.records.change(
            lambda topology, last: (topology, rebalances.start(last, plan, world.clock.unix_ms(), 1))
        )

    async def check(self, world, *, is_done):
        await super().check(world, is_done=is_done)
        assert (shard_id(1) not in world.topology.current.owners) == is_done
        assert not world.job.error
        assert not any(move.is_active for move in world.topology.current.moves)


class Restore(Scenario):
    """Its command died after the first request, and it was resumed. It overwrites `users`, and merges a sequence."""

    kind, after_drop, after_rename = "restore", "failed", ErrorCode.RESTORE_CONFLICT
    thresholds: ClassVar = {"backup.restore_job.SILENCE_S": 1}

    def __init__(self):
        self.folder = self.destination = mkdtemp()
        weakref.finalize(self, shutil.rmtree, self.folder)

    def wire(self, world):
        config = Backup(destination=self.destination)
        self.restorer = Restorer(world.gateway, world.changes, world.store, world.clock, config)
        return []

    def collection(self, world):
        return next(one.name for one in world.catalog.by_id.values() if one.record.staged_for == "users")

    async def begin(self, world):
        await super().begin(world)
        await test_global_indexes.declare(world, "v", is_global=False)
        await world.db.put("_sequences/n", value=7)
        self.repository = open_repository(self.folder)
        manifest = await back_up(world, self.repository)
        assert not await world.db.batch({"users/later": {}, "_sequences/n": {"value": 1}})
        self.plan, self.chunks, _ = plan_restore(self.repository, manifest.backup_id, EVERYTHING)
        await self.begin_and_consent(world)

    async def begin_and_consent(self, world):
        status = await self.restorer.advance(self.plan, overwrite=True, is_first=True)
        for action in ("pause", "resume"):
            await world.jobs.steer(status.job_id, action)

    async def check(self, world, *, is_done):
        assert await world.db.rows("_sequences") == {"n": {"value": 7 if is_done else 1}}
        assert world.catalog.collections["app"].keys() == {"users", "_sequences"}
        assert not [key for root in ("/restores/", "/restore-inputs/") for key in (await world.store.list(root)).values]
        if not is_done:
            assert "later" in await world.db.rows("users")
            await world.db.delete("users/later")
        await super().check(world, is_done=is_done)


class Downsampling(Scenario):
    """`users` is the target. Each point is a step."""

    kind, times = "downsampling", range(0, 40 * DAY_MS, 10 * DAY_MS)

    def wire(self, world):
        world.jobs.register(DownsamplingResumer(run_services(world)))
        return []

    async def begin(self, world):
        await append(world, "cpu", {"host": "a"}, [time + 1 for time in self.times], n=[1, 2, 3, 4])
        await declare(world, "cpu", "users")

    async def check(self, world, *, is_done):
        expected, found = (
            {("a", time, "n_sum"): n + 1 for n, time in enumerate(self.times)},
            await stored(world, "users"),
        )
        assert found == expected if is_done else found.items() < expected.items()


SCENARIOS = [
    LocalIndex,
    UniqueIndex,
    GlobalIndex,
    LoadedIndex,
    IndexUpgrade,
    SchemaValidation,
    ReferenceValidation,
    Cascade,
    Conversion,
    Rebalance,
    Restore,
    Downsampling,
]
