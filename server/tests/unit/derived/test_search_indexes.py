"""Search indexes under writes, flushes, merges and restarts, compared with the stored documents."""

from __future__ import annotations

import asyncio
import shutil
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from itertools import pairwise
from pathlib import Path
from random import Random
from string import digits
from typing import Any, cast

import pytest

from server.tests.crash_images import crash_image
from server.tests.unit.derived.test_recovery import _State, _until
from server.tests.unit.statemachine.harness import SHARD, MachineHarness, delete, put
from themis_server.derived import manifest, search_index, search_indexes
from themis_server.derived.manifest import SegmentFile
from themis_server.derived.search_index import IndexKey, Schedule
from themis_server.derived.search_indexes import IndexMarks, KindSettings, SearchIndexes
from themis_server.derived.segment_jobs import JobError
from themis_server.indexes import segments
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.indexes.fulltext.inverted_index import Field, TextFormat, TextSegment
from themis_server.indexes.fulltext.terms import TermDictionary
from themis_server.indexes.segments import Part
from themis_server.statemachine.commands.command import DropCollection
from themis_server.statemachine.commands.history import EraseHistory
from themis_server.storage import keys, values
from themis_server.worker.protocol.messages import FindSearchIndex, SnapshotInfo, WriteSegment
from themis_server.worker.search.segment_reader import SegmentReader
from themis_server.worker.search.segment_writer import write_segment

COLLECTION, NAMES = 1, ("text_en:a",)
KEY = IndexKey("words", COLLECTION, NAMES)


class _Snapshot:
    """The documents at one moment."""

    shards = frozenset([SHARD])

    def __init__(self, state: _State) -> None:
        self.stored = dict(state.scan(*keys.entity_range(SHARD, COLLECTION)))
        self.reads = 0

    def multi_get(self, wanted: list[bytes]) -> list[bytes | None]:
        self.reads += len(wanted)
        return [self.stored.get(key) for key in wanted]

    def scan(self, collection: int, shard: int) -> Iterator[list[tuple[bytes, bytes]]]:
        yield [(key[-16:], stored) for key, stored in self.stored.items()]

    def words(self) -> list[tuple[bytes, str]]:
        return [(key, values.document_of(one)[6:-2].decode()) for key, one in self.stored.items()]


def listed(terms: TermDictionary, prefix: str = "w") -> list[str]:
    """Return the terms, which are a w and digits, in order."""
    first, end = terms.prefix_range(prefix)
    own = [prefix] * (terms.find(prefix) is not None)
    return own if end - first == len(own) else own + [one for digit in digits for one in listed(terms, prefix + digit)]


def words_in(parts: list[Part[TextSegment]]) -> list[tuple[bytes, str]]:
    found = []
    for part in parts:
        field, live = part.segment.content[Field("a", "text_en")], set(part.live_rows().tolist())
        for word, (start, end) in zip(listed(field.terms), pairwise(field.starts), strict=True):
            rows = [row for row in field.postings[start:end, 0].tolist() if row in live]
            found += [(key, word) for key in segments.key_list(part.segment.keys_at(cast(Any, rows)))]
    return sorted(found)


class _Node:
    """One shard, whose jobs run on the event loop when the test lets them."""

    def __init__(self, derived: DerivedFiles, data: Path) -> None:
        self.derived, self.data, self.state = derived, data, _State({})
        self.fed = MachineHarness(self.state)
        self.shards = {SHARD: 0}
        self.declared: set[IndexKey] = set()
        self.jobs: list[str] = []
        self.held: set[str] = set()
        self.is_disk_full = False
        self._words = 0

    def start(self, bytes_max: int = 1 << 30, made_by: str = "") -> None:
        kinds = {KEY.kind: KindSettings(bytes_max, made_by, combines_fields=True)}
        schedule = Schedule(flush_keys=10, flush_s=3600, poll_s=0.001, replay_s=0)
        self.indexes = SearchIndexes(
            self.state, self, self, self.derived, self.data, kinds, lambda: self.declared, schedule
        )
        self.readers: dict[str, SegmentReader[TextSegment]] = {}

    async def kill(self) -> None:
        """End the run, and leave the files as they were at one moment."""
        await self.settle()
        copy = crash_image(self.data, self.data.with_name("copy"))
        await self.indexes.close()
        shutil.rmtree(self.data)
        copy.rename(self.data)

    async def settle(self) -> None:
        """Wait until no job is due, and the manifest names exactly the files."""
        index = self.indexes._indexes[KEY]

        def is_settled() -> bool:
            sizes = [(file.rows, file.deleted) for file in index.segments]
            is_flushed = len(index.watch.between(index._flushed, None) or ()) < 10
            is_saved = index._checkpointed[0] == index._version and len(self.files()) == len(sizes) + 1
            return is_flushed and is_saved and segments.merge_start(sizes) is None

        await _until(is_settled)

    def files(self) -> list[Path]:
        return sorted(self.data.glob("words/*"))

    def generations(self, collection: int | None = None) -> Mapping[int, int]:
        return dict(self.shards)

    def carry_over(self, collection: int, generations: Mapping[int, int]) -> Mapping[int, int]:
        return generations

    def snapshot_info(self, generations: Mapping[int, int]) -> SnapshotInfo:
        raise AssertionError("only workers ask")

    async def run(self, command: WriteSegment, shards: Mapping[int, int], _: Callable[[int], None]) -> SegmentFile:
        name, path = type(command.job).__name__, Path(command.path)
        if self.is_disk_full:
            raise JobError("the disk is full")
        written = write_segment(command, self.derived, cast(Any, None), lambda: cast(Any, _Snapshot(self.state)))
        assert written is not None
        self.jobs.append(name)
        await _until(lambda: name not in self.held)
        return SegmentFile(
            path.name, written.rows, written.deleted, written.size, manifest.checksum_of(self.derived, path)
        )

    def write(self, *numbers: int) -> None:
        self.fed.mutate(*[put(number, b'{"a":"w%d"}' % (self._words + at)) for at, number in enumerate(numbers)])
        self._words += len(numbers)

    async def begin(self, names: tuple[str, ...] = NAMES) -> tuple[IndexMarks, _Snapshot]:
        await self.indexes.watch("words", COLLECTION, names)
        return self.indexes.marks(), _Snapshot(self.state)

    async def search(self, marks: IndexMarks, snapshot: _Snapshot) -> list[Part[TextSegment]] | None:
        """Read the index as a worker does."""
        cursors = [reader.cursor for reader in self.readers.values() if reader.cursor]
        request = FindSearchIndex(0, "words", COLLECTION, NAMES, cursors)
        state = await self.indexes.find(request, tuple(self.shards.items()), marks)
        if state is None:
            return None
        reader = self.readers.setdefault(
            state.index_id, SegmentReader(TextFormat(state.names), COLLECTION, [SHARD], self.derived)
        )
        return list(reader.update(state, snapshot))

    async def check(self) -> _Snapshot:
        marks, snapshot = await self.begin()
        parts = await self.search(marks, snapshot)
        assert parts is not None
        assert words_in(parts) == snapshot.words()
        return snapshot


@pytest.fixture
async def node(tmp_path: Path, derived_files: DerivedFiles) -> AsyncIterator[_Node]:
    node = _Node(derived_files, tmp_path / "data")
    node.write(*range(200))
    node.start()
    yield node
    await node.indexes.close()


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
async def test_every_search_sees_exactly_its_snapshot(node: _Node, seed: int) -> None:
    random = Random(seed)
    await node.check()

    async def change() -> None:
        node.write(*random.sample(range(600), random.choice([1, 1, 4, 30])))
        node.fed.mutate(*[delete(number) for number in random.sample(range(600), random.choice([1, 8]))])
        node.held = {job for job in ("FlushKeys", "MergeSegments") if random.random() < 0.3}
        await asyncio.sleep(0) if node.held else await node.settle()

    for _ in range(40):
        await change()
        marks, snapshot = await node.begin()
        if random.random() < 0.5:
            await change()  # the segments may overtake the snapshot
        assert words_in(await node.search(marks, snapshot) or []) == snapshot.words()
        now = _Snapshot(node.state)
        while (parts := node.indexes.read_now("words", COLLECTION, NAMES, ((SHARD, 0),), now)) is None:
            pass
        assert words_in(list(parts)) == now.words()
    node.held.clear()
    await node.settle()
    assert node.jobs.count("BuildSegment") == 1
    assert node.jobs.count("MergeSegments") > 1
    assert len(node.files()) < 9


async def test_a_flush_deletes_rows_from_a_merge_that_ends_after_it(node: _Node) -> None:
    await node.check()
    index = node.indexes._indexes[KEY]
    node.held.add("MergeSegments")
    node.write(*range(60))
    await _until(lambda: "MergeSegments" in node.jobs)
    node.write(*range(55, 65))
    await _until(lambda: len(index.segments) == 3)
    await node.check()
    node.held.clear()
    await _until(lambda: len(index.segments) == 2)
    await node.check()


@pytest.mark.medium
async def test_a_changed_document_is_read_once(node: _Node) -> None:
    await node.check()
    node.held.add("FlushKeys")
    for number in range(150, 250):
        node.write(number)
        assert (await node.check()).reads == 1
    assert (await node.check()).reads == 0
    assert len(await node.search(*await node.begin()) or ()) < 10


async def test_large_changes_are_not_read_on_the_event_loop(node: _Node, monkeypatch: pytest.MonkeyPatch) -> None:
    await node.check()
    node.write(*range(5))
    now = _Snapshot(node.state)
    with monkeypatch.context() as patch:
        patch.setattr(search_index, "_INLINE_BYTES_MAX", min(map(len, now.stored.values())))
        assert node.indexes.read_now("words", COLLECTION, NAMES, ((SHARD, 0),), now) is None
    assert now.reads <= 2
    parts = node.indexes.read_now("words", COLLECTION, NAMES, ((SHARD, 0),), now)
    assert words_in(list(parts or ())) == now.words()


async def test_a_write_to_another_attribute_changes_no_row(node: _Node) -> None:
    await node.check()
    node.held.add("FlushKeys")
    node.fed.mutate(*[put(number, b'{"b":1,"a":"w%d"}' % number) for number in range(50)])
    (absorbed,) = await node.search(*await node.begin()) or []
    node.held.clear()
    await node.settle()
    assert absorbed.live is None
    assert [(file.rows, file.deleted) for file in node.indexes._indexes[KEY].segments] == [(200, 0), (0, 0)]


async def test_a_document_that_returns_to_an_earlier_text_is_indexed_again(node: _Node) -> None:
    await node.check()
    for is_flushed in (False, True):
        node.held = set() if is_flushed else {"FlushKeys"}
        for text in (None, b"w0", b"w1", b"w0"):
            node.fed.mutate(delete(0) if text is None else put(0, b'{"a":"%b"}' % text))
            if is_flushed:
                node.write(*range(500, 510))
                await node.settle()
            await node.check()


async def test_a_search_waits_for_the_flush_of_a_large_backlog(node: _Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search_index, "_BACKLOG_MAX", 20)
    monkeypatch.setattr(search_index, "_FLUSH_KEYS_MAX", 100)
    await node.check()
    node.write(*range(100, 400))
    assert (await node.check()).reads == 0
    assert node.jobs.count("FlushKeys") == 3


async def test_a_snapshot_older_than_the_log_is_scanned(node: _Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search_index, "_RETAINED_KEYS", 0)
    await node.check()
    old = await node.begin()
    for _ in range(2):
        node.write(*range(10))
        await node.settle()
    assert await node.search(*old) is None


@pytest.mark.parametrize("is_down", [False, True])
async def test_an_erasure_removes_a_deleted_row_from_the_files_without_a_rebuild(node: _Node, is_down: bool) -> None:
    def words_on_disk() -> list[str]:
        paths = node.indexes._indexes[KEY]._paths(node.indexes._indexes[KEY].segments)
        found = [segments.open_file(TextFormat(NAMES), node.derived, Path(path)) for path in paths]
        return [word for segment in found for word in listed(segment.content[Field("a", "text_en")].terms)]

    await node.check()
    await node.settle()
    assert "w7" in words_on_disk()
    if is_down:
        await node.kill()
    node.fed.mutate(delete(7))
    node.fed.entry(EraseHistory(COLLECTION, delete(7).uuid, b"first"))
    if is_down:
        node.start()
    await node.check()
    await _until(lambda: "w7" not in words_on_disk())
    await node.settle()
    await node.kill()
    node.start()
    await node.check()
    assert node.jobs == ["BuildSegment", "FlushKeys", "MergeSegments"]


@pytest.mark.parametrize("is_killed", [False, True])
async def test_a_restart_reuses_the_segments(node: _Node, is_killed: bool) -> None:
    await node.check()
    for turn in range(3):
        node.write(*range(20 * turn, 20 * turn + 12))
        await node.settle()
        node.write(300 + turn)
        await (node.kill() if is_killed else node.indexes.close())
        node.fed.mutate(delete(100 + turn))
        node.start()
        node.write(400 + turn)
        await node.check()
    assert node.jobs.count("BuildSegment") == 1


@pytest.mark.parametrize("harm", ["segment", "manifest", "missing", "format"])
async def test_files_in_doubt_are_rebuilt(node: _Node, harm: str) -> None:
    await node.check()
    await node.kill()
    segment, note = node.files()
    if harm == "missing":
        segment.unlink()
    elif harm != "format":
        damaged = segment if harm == "segment" else note
        damaged.write_bytes(b"\xff" + damaged.read_bytes()[2:] + b"\0")
    node.start(made_by="another stemmer" if harm == "format" else "")
    await node.check()
    assert node.jobs == ["BuildSegment"] * 2
    assert not segment.exists()


async def test_a_replaced_shard_causes_a_rebuild(node: _Node) -> None:
    await node.check()
    node.shards[SHARD] = 2
    await node.check()
    assert node.jobs == ["BuildSegment"] * 2


async def test_the_files_of_a_dropped_collection_are_deleted(node: _Node) -> None:
    await node.check()
    node.fed.entry(DropCollection(COLLECTION))
    await _until(lambda: not node.files())


async def test_searches_go_on_while_the_disk_is_full(node: _Node) -> None:
    node.is_disk_full = True
    node.declared.add(KEY)
    assert await node.search(*await node.begin()) is None
    assert node.indexes.status(KEY) == (0, "the disk is full")
    node.is_disk_full = False
    await _until(lambda: node.indexes.status(KEY) == (1, ""))
    node.is_disk_full = True
    node.write(*range(150, 250))
    await node.check()


async def test_a_declared_index_is_built_without_a_search_and_deleted_when_dropped(node: _Node) -> None:
    node.held.add("BuildSegment")
    node.declared.add(KEY)
    await _until(lambda: bool(node.jobs))
    assert node.indexes.status(KEY).progress < 1
    node.held.clear()
    await _until(lambda: node.indexes.status(KEY).progress == 1)
    node.declared.clear()
    await _until(lambda: not node.files())


async def test_an_index_above_the_size_limit_is_kept_while_it_is_the_last_used(
    node: _Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(search_indexes, "_IDLE_S", 0)
    await node.indexes.close()
    node.start(bytes_max=1)
    for _ in range(2):
        await node.check()
        node.indexes.status(KEY)  # applies the limits
    assert node.jobs == ["BuildSegment"]
    await node.indexes.watch("words", COLLECTION + 1, NAMES)
    await _until(lambda: not list(node.data.glob(f"words/{COLLECTION}-*")))


async def test_a_wider_implicit_index_replaces_a_narrower_one(node: _Node) -> None:
    await node.check()
    await node.begin(("text_en:b",))
    await _until(lambda: [key.names for key in node.indexes._indexes] == [(*NAMES, "text_en:b")])
    await node.check()


async def test_a_reader_sees_only_its_shards(node: _Node) -> None:
    await node.check()
    node.write(1)
    marks, snapshot = await node.begin()
    state = await node.indexes.find(FindSearchIndex(0, "words", COLLECTION, NAMES, []), (), marks)
    assert state is not None
    for other in (SHARD - 1, SHARD + 1):
        assert (
            words_in(list(SegmentReader(TextFormat(NAMES), COLLECTION, [other], node.derived).update(state, snapshot)))
            == []
        )


def test_merges_keep_segments_few_and_rewrite_a_row_a_few_times() -> None:
    sizes, rewritten = list[int](), 0
    for _ in range(3**7):
        sizes.append(1000)
        while (start := segments.merge_start([(size, 0) for size in sizes])) is not None:
            sizes[start:] = [sum(sizes[start:])]
            rewritten += sizes[-1]
        assert len(sizes) <= 2 * 7
    assert rewritten <= 7 * sum(sizes)
