"""The scenarios of the kinds that work with the files or the processes of one node."""

import asyncio
import signal
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import ClassVar

from server.tests.unit.coordinator.database import data_services
from server.tests.unit.coordinator.query_cluster import _LIMITS
from server.tests.unit.jobs.scenarios import USERS, Scenario
from server.tests.unit.jobs.stand_ins import ImportChild, LockstepWorker
from themis_server import config
from themis_server._generated import models
from themis_server.admin.encryption.rewriting import FileOwners
from themis_server.admin.encryption.rotation import DataKeyRotations, KeyRotator
from themis_server.admission.fair_share import FairSemaphore
from themis_server.backup.repository import open_repository
from themis_server.backup.schedule import BackupSchedule
from themis_server.backup.verification import verify_backups
from themis_server.coordinator.detached.service import DetachedQueries
from themis_server.coordinator.endpoints.search_index_status import DeclaredIndexes, SearchIndexStatus
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryRequest
from themis_server.derived.manifest import SegmentFile
from themis_server.derived.search_index import Schedule
from themis_server.derived.search_indexes import KindSettings, SearchIndexes
from themis_server.files.import_job import ImportResources
from themis_server.files.imports import Imports, StartImport
from themis_server.files.piece_ingestion import PieceIngestion
from themis_server.files.spool import Spool
from themis_server.files.staging import ImportJobs
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl import indexes
from themis_server.observability.instruments import Instruments
from themis_server.repair.job import MeteredThrottle, RepairJobs
from themis_server.security.encrypted_files import EncryptedReader, EncryptedWriter
from themis_server.security.keyring import KEYRING, Keyring
from themis_server.security.rights import SYSTEM

_METRICS = Instruments("test")


class ScheduledBackup(Scenario):
    kind, after_drop = "backup", "done"
    fails_with_its_node = works_in_threads = True
    writes_while_paused = True  # it renews the lock that release 0.5 knows

    def wire(self, world):
        settings = config.Backup(destination=str(self.directory), interval_s=3600)
        self.schedule = BackupSchedule(world.me.node_id, settings, world.gateway, world.store, world.clock, _METRICS)
        return [self.schedule.run]

    async def check(self, world, *, is_done):
        repository = open_repository(str(self.directory))
        backups = repository.finished()
        assert len(backups) == is_done or (world.restarts and not is_done)
        assert all(repository.manifest(one).collections[0].entities == len(USERS) for one in backups)
        assert not any(verify_backups(repository, backups).values())


class Import(Scenario):
    kind, fails_with_its_node = "import", True
    after_drop, after_rename, name_after_rename = "failed", "failed", "users"
    options = models.ImportSettings()
    rows: ClassVar = {f"new{n}": {"v": n} for n in range(8)}

    def wire(self, world):
        spool, child = Spool(self.directory / "spool", 0), ImportChild(world, self.rows)
        loads = ImportJobs(world.gateway, world.changes, world.store, PieceIngestion(world.gateway, len))
        resources = ImportResources(spool, child, FairSemaphore(1), 1024, 60, loads)
        self.imports = Imports(world.me.node_id, world.topology, None, resources, config.Files(), world.gateway.access)
        return [self.imports.follow_namespaces]

    async def begin(self, world):
        await super().begin(world)
        upload = await self.imports.create(models.ImportToCreate(file_name="users.csv", size=0), SYSTEM)
        await self.imports.execute(upload.import_id, StartImport(self.options, "app", self.name_after_rename), SYSTEM)

    async def check(self, world, *, is_done):
        rows, whole = await world.db.rows("users"), USERS | self.rows
        assert rows == whole if is_done else USERS.items() <= rows.items() <= whole.items()
        assert world.job is None or world.job.done <= len(rows) - len(USERS)


class StagedImport(Import):
    after_rename, name_after_rename = "done", "new"
    options = models.ImportSettings(staged=True)
    thresholds: ClassVar = {"gateway.loading.run_loader.RUN_BYTES_MIN": 0}

    async def check(self, world, *, is_done):
        await Scenario.check(self, world, is_done=is_done)
        assert world.catalog.collections["app"].keys() == {"users", "new" if is_done else "users"}
        assert not is_done or await world.db.rows("new") == self.rows


class Statement(Scenario):
    kind, fails_with_its_node, after_drop = "query", True, "failed"
    writes_while_paused = True  # it keeps its status from expiring
    thresholds: ClassVar = {"query.execution.writer.BATCH_MAX": 1}
    text = "FOR u IN users UPDATE u WITH {n: u.n + 1} IN users RETURN 1"

    def wire(self, world):
        self.resources.callback(signal.signal, signal.SIGALRM, signal.getsignal(signal.SIGALRM))
        data, limits = data_services(world, world.gateway), replace(_LIMITS, slow_s=3600)
        manager = QueryManager(world.me.node_id, LockstepWorker(2), data, limits, world.clock, Instruments("test"))
        self.queries = DetachedQueries(manager, data, NodeCalls(None, world.clock), world.clock)
        return []

    async def begin(self, world):
        await super().begin(world)
        limits = {"rows_max": 100, "runtime_s": 60, "memory_bytes_max": 1 << 29, "idle_ttl_s": 1}
        await self.queries.start(QueryRequest(text=self.text, params=b"{}", namespace="app", **limits), None)

    async def check(self, world, *, is_done):
        updates = [row.get("n", 0) for row in (await world.db.rows("users")).values()]
        assert set(updates) <= {1, int(is_done)}
        assert world.job.done <= sum(updates)
        assert ((await self.queries.status(world.job.id, SYSTEM)).state == "succeeded") == is_done


class KeyRotation(Scenario):
    kind, can_cancel, after_drop, works_in_threads = "key_rotation", False, "done", True
    master_key, names = bytes(32), ("columns/a", "columns/b")

    def wire(self, world):
        if not (path := self.directory / KEYRING).exists():
            Keyring.create(path, self.master_key, None, 0)
        self.keyring = Keyring.unlock(path, self.master_key)
        node, storage = config.Node(data_dir=str(self.directory)), config.Storage(disk_reserve_bytes=0)
        owners = FileOwners(databases={}, audit_chains=[], replace_workers=lambda: asyncio.sleep(0))
        self.rotator = KeyRotator(
            config.Config(node=node, storage=storage), self.keyring, owners, world.clock, _METRICS
        )
        world.jobs.register(DataKeyRotations(self.rotator))
        return []

    async def begin(self, world):
        await super().begin(world)
        (self.directory / "columns").mkdir()
        for name in self.names:
            with closing(EncryptedWriter(self.directory / name, self.keyring.keys)) as file:
                file.write(name.encode())
        await self.rotator.rotate("data")

    async def check(self, world, *, is_done):
        keyring = Keyring.unlock(self.directory / KEYRING, self.master_key)
        assert list(keyring.created_ms) == [2]
        assert len(list(self.directory.glob("columns/*"))) == len(self.names)
        for name in self.names:
            with closing(EncryptedReader(self.directory / name, keyring.keys)) as file:
                assert file.read(100) == name.encode()


class Repair(Scenario):
    """It stands in for the `RepairService`, which needs RocksDB and peers (see `cluster/test_local_jobs.py`)."""

    kind, can_cancel, after_drop = "repair", False, "done"
    damaged_groups = frozenset([1])

    def wire(self, world):
        self.world, self.throttle = world, MeteredThrottle(1000, world.clock)
        jobs = RepairJobs(world.me.node_id, self, self.throttle, world.routing.pacer("repair"), world.clock)
        jobs.attach(world.jobs)

        async def watch():
            if self.damaged_groups:
                await jobs.run()
            self.has_returned_early = bool(self.damaged_groups)
            await asyncio.Event().wait()

        return [watch]

    async def repair(self):
        for _ in range(4 if self.damaged_groups else 0):
            self.world.count_step()
            await self.throttle.wait(500)
        self.damaged_groups = frozenset()

    async def check(self, world, *, is_done):
        assert not self.damaged_groups
        assert not self.has_returned_early


class SearchIndex(Scenario):
    """It stands in for the worker that writes the segment."""

    kind = "index_build"

    def search_builds(self, world):
        self.world, self.is_written = world, False
        state = SimpleNamespace(get=lambda _: None, watch=lambda watch: watch.join(0), unwatch=lambda _: None)
        local, declared = (
            SimpleNamespace(generations=lambda _: {1: 0}),
            DeclaredIndexes(world.catalog).current,
        )
        kinds, schedule = {"vectors": KindSettings(1 << 20)}, Schedule(poll_s=0.2)
        files = SearchIndexes(state, local, self, PLAINTEXT_FILES, self.directory, kinds, declared, schedule)
        self.files, health = files, SimpleNamespace(topology=world.topology.current)
        return SearchIndexStatus(world.me.node_id, files, world.catalog, health, NodeCalls(None, world.clock))

    async def run(self, command, _shards, _on_progress):
        for _ in range(4):
            self.world.count_step()
            await asyncio.sleep(0.5)
        self.is_written = True
        return SegmentFile(Path(command.path).name, len(USERS), 0, 0, 0)

    async def begin(self, world):
        await super().begin(world)
        record = IndexRecord(0, "v", "vector", ("v",), True, world.clock.unix_ms(), dimensions=1)
        await indexes.create(world.catalog, await world.db.collection("users"), record, lambda _: NO_EXTRAS)

    async def check(self, world, *, is_done):
        assert len(indexes.indexes_of(world.catalog, await world.db.collection("users"))) == self.is_written == is_done


LOCAL_SCENARIOS = [ScheduledBackup, Import, StagedImport, Statement, KeyRotation, Repair, SearchIndex]
