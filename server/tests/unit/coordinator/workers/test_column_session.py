"""How many documents a query reads from storage, while column files are built and writes go on."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import msgspec
import pytest

from server.tests.unit.coordinator.database import ServedChannel
from themis_server.coordinator.workers.column_session import ColumnSession
from themis_server.derived import registry
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.query.documents.decoding import FieldReader
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.storage.pages import STEP, Pair, paged
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.worker.protocol.column_messages import FindColumns, WatchCollections
from themis_server.worker.protocol.messages import Reply, make_reply
from themis_server.worker.reads.columns import ColumnProvider
from themis_server.worker.reads.open_files import OpenColumnFiles
from themis_server.worker.reads.snapshot import Snapshot

COUNT = 2000
KINDS = dict.fromkeys(range(4), COUNT // 4)


class _Node:
    """Collection 7 in shard 1."""

    def __init__(self, folder: Path) -> None:
        self.engine = RocksEngine(folder / "data", Role.STATE)
        self.registry = registry.DerivedFileRegistry(self.engine, PLAINTEXT_FILES, folder / "columns", 1 << 20)
        self.write({n: {"kind": n % 4, "n": n, "body": "x" * 6000 * (n == 0)} for n in range(COUNT)})

    def write(self, documents: dict[int, Any]) -> None:
        overlay = Overlay(self.engine)
        overlay.put(keys.count(1, 7), COUNT.to_bytes(8))
        for n, document in documents.items():
            overlay.put(keys.entity_prefix(1, 7) + n.to_bytes(16), values.pack(1, msgspec.json.encode(document), ""))
        self.engine.write(overlay)

    async def open(self) -> _Query:
        session = ColumnSession(self.registry, lambda: ((1, 0),), may_build=False)
        await session.watch(WatchCollections(0, [7]))
        await session.prepare_snapshot()
        return _Query(session, dict(self.engine.scan(*keys.entity_range(1, 7))))

    async def group(self, name: str = "kind", *, reads_all: bool = True) -> tuple[Counter[Any] | None, int]:
        return await (await self.open()).group(name, reads_all=reads_all)

    async def build_until_reported(self) -> tuple[_Query, asyncio.Task[Any]]:
        query = await self.open()
        query.may_report.clear()
        task = asyncio.create_task(query.group())
        await query.has_built.wait()
        return query, task


class _Query:
    """A worker and its snapshot."""

    def __init__(self, session: ColumnSession, stored: dict[bytes, bytes]) -> None:
        self.session, self._stored, self._read = session, stored, 0
        self.has_built, self.may_report = asyncio.Event(), asyncio.Event()
        self.may_report.set()

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        for page in paged(self._stored.items(), STEP):
            self._read += len(page)
            yield page

    def multi_get(self, wanted: list[bytes]) -> list[bytes | None]:
        self._read += len(wanted)
        return list(map(self._stored.get, wanted))

    async def _serve(self, request: Any) -> Reply:
        if isinstance(request, FindColumns):
            return make_reply(request.number, await self.session.find(request))
        self.has_built.set()
        await self.may_report.wait()
        await self.session.finish_build(request)
        return make_reply(request.number, None)

    async def group(self, name: str = "kind", *, reads_all: bool = True) -> tuple[Counter[Any] | None, int]:
        """Return the groups, or None if it would have to scan; and the documents read."""
        provider = ColumnProvider(
            OpenColumnFiles(PLAINTEXT_FILES), ServedChannel(self._serve), SimpleNamespace(lifted=nullcontext)
        )
        columns = await asyncio.to_thread(
            provider.find, 7, [name], Snapshot(self, frozenset([1]), [7]), reads_all=reads_all
        )
        if columns is None:
            return None, self._read
        batches = columns.batches(FieldReader([name]).of, [])
        return Counter([value for batch in batches for value in batch.columns[0]]), self._read


@pytest.fixture
def stage(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[_Node]:
    monkeypatch.setattr(registry, "_EAGER_ROWS_MIN", COUNT)
    node = _Node(tmp_path)
    yield node
    node.engine.close()


async def test_the_first_query_reads_each_document_once_and_the_next_only_changed_ones(stage: _Node) -> None:
    first = await stage.open()
    stage.write({0: {"kind": 9}})
    assert await first.group() == (KINDS, COUNT)
    assert await stage.group() == (KINDS | {0: 499, 9: 1}, 1)


async def test_a_query_that_may_end_early_builds_nothing(stage: _Node) -> None:
    assert await stage.group(reads_all=False) == (None, 0)


@pytest.mark.parametrize("name", ["n", "body"])
async def test_a_large_dictionary_is_given_up_early_and_once_without_harm_to_others(stage: _Node, name: str) -> None:
    groups, read = await stage.group(name)
    assert groups is None
    assert read < COUNT // 10
    assert await stage.group(name) == (None, 0)
    assert [await stage.group(), await stage.group()] == [(KINDS, COUNT), (KINDS, 0)]


async def test_a_file_that_is_newer_than_a_snapshot_shows_it_no_later_write(stage: _Node) -> None:
    older = await stage.open()
    stage.write({0: {"kind": 9}, COUNT: {"kind": 9}})
    await stage.group()
    assert await older.group() == (KINDS, 2)


async def test_a_retry_waits_for_the_build_of_a_query_that_timed_out(stage: _Node) -> None:
    (first, building), exited = await stage.build_until_reported(), asyncio.Future[None]()
    assert first.session.detach_build(lambda: exited.set_result(None), exited)
    first.session.close()
    retry = await stage.open()
    retrying = asyncio.create_task(retry.group())
    while not (retry.session.is_building or retrying.done()):
        await asyncio.sleep(0)
    first.may_report.set()
    assert await retrying == (KINDS, 0)
    await building
    assert exited.done()


async def test_the_exit_of_a_detached_worker_lets_another_query_build(stage: _Node) -> None:
    first, exited = await stage.open(), asyncio.Future[None]()
    await first.session.find(FindColumns(0, 7, ("kind",), reads_all=True))
    assert first.session.detach_build(lambda: None, exited)
    exited.set_result(None)
    await asyncio.sleep(0)
    assert await stage.group() == (KINDS, COUNT)


async def test_a_file_whose_collection_is_truncated_meanwhile_serves_only_its_own_query(stage: _Node) -> None:
    first, building = await stage.build_until_reported()
    overlay = Overlay(stage.engine)
    overlay.delete_range(*keys.entity_range(1, 7))
    stage.engine.write(overlay)
    stage.write({0: {"kind": 9}})
    later = await stage.open()
    first.may_report.set()
    assert await building == (KINDS, COUNT)
    assert not list(stage.registry.folder.iterdir())
    assert await later.group() == ({9: 1}, 1)


async def test_writes_to_one_key_are_merged_before_the_watch_overflows(
    stage: _Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(registry, "_LOGGED_MAX", 3)
    await stage.group()
    for _ in range(4):
        stage.write({0: {"kind": 0}})
    assert [await stage.group(), await stage.group()] == [(KINDS, 1), (KINDS, 0)]


async def test_a_merge_widens_the_codes(stage: _Node) -> None:
    await stage.group()
    stage.write({n: {"kind": -n} for n in range(COUNT)})
    expected = {-n: 1 for n in range(COUNT)}
    assert [await stage.group(), await stage.group()] == [(expected, COUNT), (expected, 0)]


@pytest.mark.parametrize("limits", [(17 * COUNT - 1, 0), (1 << 20, 1 << 60)])
async def test_no_file_is_begun_beyond_the_cache_or_the_disk(stage: _Node, limits: tuple[int, int]) -> None:
    stage.registry = registry.DerivedFileRegistry(stage.engine, PLAINTEXT_FILES, stage.registry.folder, *limits)
    assert await stage.group() == (None, 0)
