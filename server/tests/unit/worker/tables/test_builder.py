"""How many documents the table of a restricted caller costs, and what its files hold."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from pathlib import Path
from random import Random
from types import SimpleNamespace
from typing import Any

import msgspec
import pyarrow.parquet as pq
import pytest

from server.tests.unit.coordinator.database import ServedChannel
from themis_server.coordinator.workers.column_session import ColumnSession
from themis_server.derived import registry
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.query.store import Collection
from themis_server.security.restrictions import CollectionPolicies, Policy, Restrictions
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.storage.pages import STEP, Pair, paged
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.worker.protocol.column_messages import FindTableFile, ReportColumnsBuilt, WatchCollections
from themis_server.worker.protocol.messages import Reply, make_reply
from themis_server.worker.protocol.table_messages import CreateTableFile, NewTableFile, WantedTable
from themis_server.worker.reads.snapshot import Snapshot
from themis_server.worker.tables import chunks, table_file
from themis_server.worker.tables.builder import prepare_tables
from tools.matrices import seeds

COUNT = 1200
ITEMS = Collection(7, "items", "app", "document")
NESTED = (("lines", 'STRUCT("price" DECIMAL(9,2), "tags" VARCHAR[])[]'),)
POLICIES = (CollectionPolicies("app", "items", (Policy(("read",), "doc.tenant == @auth.tenant", hide=("secret",)),)),)


class _Node:
    """The collection is in shard 1."""

    def __init__(self, folder: Path) -> None:
        self.engine = RocksEngine(folder / "data", Role.STATE)
        self.registry = registry.DerivedFileRegistry(self.engine, PLAINTEXT_FILES, folder / "columns", 1 << 24)
        self.write({n: {"tenant": n % 2, "n": n, "secret": "zqx"} for n in range(0, 3 * COUNT, 3)})

    def write(self, documents: dict[int, Any]) -> None:
        overlay = Overlay(self.engine)
        overlay.put(keys.count(1, 7), COUNT.to_bytes(8))
        for n, document in documents.items():
            key = keys.entity_prefix(1, 7) + n.to_bytes(16, "little")
            if document is None:
                overlay.delete(key)
            else:
                overlay.put(key, values.pack(1, msgspec.json.encode(document), ""))
        self.engine.write(overlay)

    async def table(
        self, declared: Any = (), *, has_file: bool = True, **auth: object
    ) -> tuple[list[dict[str, Any]], int]:
        """Return the rows in the one file of a caller's table, or of an unrestricted one, and the documents read."""
        worker = _Worker(self, has_file)
        rules = Restrictions(POLICIES, msgspec.json.encode(auth)) if auth else None
        command = SimpleNamespace(tables=[WantedTable("items", declared)], restrictions=rules, memory_bytes_max=1 << 16)
        channel = ServedChannel(worker.serve)
        channel.notify = channel.call
        (table,), _ = await asyncio.to_thread(prepare_tables, command, worker, PLAINTEXT_FILES, channel)
        assert len(table.paths) == 1 or not auth
        rows = pq.read_table(table.paths[0]).drop_columns("name").to_pylist()
        names = ["key", *[f"{one.name} {one.type}" for one in table.columns if one.attribute]]
        return [dict(zip(names, row.values(), strict=True)) for row in rows], worker.read


class _Worker:
    """The store of one query, and the state below its snapshot."""

    namespace, has_all_data, fragment_count = "app", True, 1

    def __init__(self, node: _Node, has_file: bool) -> None:
        self._node, self._has_file, self.read = node, has_file, 0
        self._session = ColumnSession(node.registry, lambda: ((1, 0),), may_build=False)
        self._stored = dict(node.engine.scan(*keys.entity_range(1, 7)))
        self._snapshot = Snapshot(SimpleNamespace(scan=self._scan, multi_get=self._get), frozenset([1]))
        self.view = SimpleNamespace(open=lambda: self._snapshot)

    def collection(self, *_: str) -> Collection:
        return ITEMS

    def scan(self, _: Collection) -> Iterator[list[Pair]]:
        return self._snapshot.scan(7, 1)

    def scan_with_keys(self, _: Collection, local: Any) -> Iterator[list[Pair]]:
        return local(keys.entity_prefix(1, 7))

    def _scan(self, *_: bytes) -> Iterator[list[Pair]]:
        for page in paged(self._stored.items(), STEP // 8):
            self.read += len(page)
            yield page

    def _get(self, wanted: list[bytes]) -> list[bytes | None]:
        self.read += len(wanted)
        return list(map(self._stored.get, wanted))

    async def serve(self, request: Any) -> Reply:
        answer: object = True
        if isinstance(request, WatchCollections):
            await self._session.watch(request)
            await self._session.prepare_snapshot()
        elif isinstance(request, FindTableFile):
            answer = await self._session.find_table(request) if self._has_file else None
        elif isinstance(request, ReportColumnsBuilt):
            await self._session.finish_build(request)
        elif isinstance(request, CreateTableFile):
            answer = NewTableFile(str(self._node.registry.new_path(7)), 0)
        return make_reply(request.number, answer)


@pytest.fixture
def stage(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[_Node]:
    monkeypatch.setattr(chunks, "_CHUNK_ROWS", 100)
    monkeypatch.setattr(table_file, "_BATCH_ROWS", 7)
    node = _Node(tmp_path)
    yield node
    node.engine.close()


async def test_after_a_write_only_that_document_is_read_for_any_end_user_of_a_tenant(stage: _Node) -> None:
    rows, read = await stage.table(tenant=1, user="ann")
    assert (len(rows), read) == (COUNT // 2, COUNT)
    stage.write({1: {"tenant": 1, "n": -1}})
    rows, read = await stage.table(tenant=1, user="bob")
    assert (len(rows), read) == (COUNT // 2 + 1, 1)
    (file,) = stage.registry.files()
    stored = pq.read_table(file.path)
    assert (stored.num_rows, stored.num_columns) == (COUNT // 2, 4)
    assert b"secret" not in file.path.read_bytes()
    assert [(await stage.table(tenant=0))[1] for _ in range(2)] == [COUNT + 1, 0]


async def test_the_file_is_what_the_visible_documents_alone_give(stage: _Node) -> None:
    random, reused = Random(seeds(1)[0]), 0
    for _ in range(25):
        found, read = await stage.table(NESTED, tenant=1)
        expected, _ = await stage.table(NESTED, has_file=False, tenant=1)
        assert [row | {"key": row["key"][-16:]} for row in found] == [
            row | {"key": row["key"][-16:]} for row in expected
        ]
        reused += read < COUNT
        typed = {"lines": [{"price": 1.25, "tags": ["a"]}], "at": "2024-02-29T10:00:00.000000001Z", "nothing": None}
        usual = [{"tenant": random.randrange(2), "n": 0, "secret": random.random()} | typed, None]
        odd = [{"tenant": 1, "n": 0.5}, {"tenant": 1, "late": "x"}, {"tenant": 0, "n": "text", "other": 1}]
        stage.write({random.randrange(3 * COUNT): random.choice(usual) for _ in range(8)})
        stage.write({random.randrange(3): random.choice([*usual * 3, *odd])})
    assert reused > 10


async def test_restrictions_displace_only_each_other(stage: _Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(registry, "_COLLECTIONS_MAX", 2)
    monkeypatch.setattr(registry, "_RESTRICTED_MAX", 2)
    await stage.table()
    for tenant in range(4):
        await stage.table(tenant=tenant)
    assert len(stage.registry.files()) == 3
    assert [(await stage.table(**auth))[1] for auth in ({}, {"tenant": 3}, {"tenant": 0})] == [0, 0, COUNT]
    stage.registry.set_aside(stage.registry.bytes_max)
    assert stage.registry.files() == []
