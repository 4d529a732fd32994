"""Derived files across restarts: reused if they are valid, otherwise removed."""

from __future__ import annotations

import asyncio
import shutil
from collections.abc import AsyncIterator, Callable
from pathlib import Path

import pytest

from server.tests.crash_images import crash_image
from server.tests.memory_engine import MemoryEngine
from server.tests.unit.statemachine.harness import SHARD, MachineHarness, delete, put
from themis_server.derived import feed_position, manifest, recovery
from themis_server.derived.recovery import DerivedFileRecovery
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import DropCollection, TrimEvents
from themis_server.statemachine.commands.history import EraseHistory
from themis_server.statemachine.version import VERSION_MAX
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.watch import WriteWatch
from themis_server.worker.protocol.column_messages import DerivedFileInfo

MINE, OTHER = 1, 2


class _State(MemoryEngine):
    """Tells watches of writes."""

    def __init__(self, content: dict[bytes, bytes]) -> None:
        super().__init__()
        self.watches: list[WriteWatch] = []
        overlay = Overlay(self)
        overlay.pending.update(content)
        self.write(overlay)

    def watch(self, watch: WriteWatch) -> None:
        watch.join(0)
        self.watches.append(watch)

    def unwatch(self, watch: WriteWatch) -> None:
        self.watches.remove(watch)

    def write(self, overlay: Overlay) -> None:
        for watch in self.watches:
            watch.begin(overlay)
        super().write(overlay)
        for watch in self.watches:
            watch.end()


class _Node:
    """One shard, and a folder of files."""

    def __init__(self, files: DerivedFiles, folder: Path) -> None:
        self.files, self.folder = files, folder
        self.installs = {SHARD: 0}
        self.go_on_from({})

    def go_on_from(self, content: dict[bytes, bytes], by_rules: int = rules.NEWEST) -> None:
        self.state = _State(content)
        self.fed = MachineHarness(self.state, by_rules=by_rules)

    def start(self, bytes_max: int = 1 << 20, replay_s: float = 0, renew_s: float = 60) -> None:
        self.state.watches.clear()
        self.kept = DerivedFileRegistry(self.state, self.files, self.folder, bytes_max)
        self.lasting = DerivedFileRecovery(
            self.kept, self.state, lambda: self.installs, replay_s=replay_s, renew_s=renew_s
        )

    async def kill(self) -> None:
        """End the run, and leave the folder as it is now."""
        copy = crash_image(self.folder, self.folder.with_name("copy"))
        await self.lasting.close()
        shutil.rmtree(self.folder)
        copy.rename(self.folder)

    def write(self, *numbers: int, collection: int = MINE) -> None:
        self.fed.mutate(*[put(number, collection=collection) for number in numbers])

    async def ask(self, collection: int = MINE) -> DerivedFileInfo:
        """Ask as a search does, and make the file if it is told to."""
        shards = tuple(self.installs.items())
        self.kept.record_scan(collection, ["a"], shards)
        marks = self.kept.marks()
        await self.kept.wait_for_recovery(collection, shards)
        found = self.kept.find(collection, ["a"], shards, marks)
        assert found is not None
        if found.build_attributes:
            with self.files.create(Path(found.path)) as file:
                size = file.write(b"vectors")
            self.kept.finish_build(found.path, found.build_attributes, marks, 3, size)
        return found

    async def make(self, collection: int = MINE) -> Path:
        path = Path((await self.ask(collection)).path)
        await _until(lambda: manifest.read(self.files, path) is not None)
        return path

    async def lacks(self, path: Path) -> set[int]:
        """Return the entities that a search is told to read beside a file."""
        found = await self.ask()
        assert (found.path, found.build_attributes) == (str(path), ())
        assert all(key.startswith(keys.entity_prefix(SHARD, MINE)) for key in found.changed)
        return {int.from_bytes(key[-16:]) for key in found.changed}

    async def makes_anew(self, path: Path) -> bool:
        found = await self.ask()
        return bool(found.build_attributes) and not found.base_path and not list(self.folder.glob(f"{path.name}*"))


async def _until(holds: Callable[[], bool]) -> None:
    async with asyncio.timeout(10):
        while not holds():
            await asyncio.sleep(0.001)


@pytest.fixture
async def node(tmp_path: Path, derived_files: DerivedFiles) -> AsyncIterator[_Node]:
    node = _Node(derived_files, tmp_path / "columns")
    node.write(1, 2, 3)
    node.start()
    yield node
    await node.lasting.close()


@pytest.fixture
async def left(node: _Node) -> Path:
    """A file of a run that was killed."""
    path = await node.make()
    await node.kill()
    return path


async def test_all_changed_keys_are_reported_across_any_restarts(node: _Node) -> None:
    path = await node.make()
    node.write(4)
    await node.lasting.close()
    node.start()
    assert await node.lacks(path) == {4}
    node.fed.mutate(delete(1), put(2, b'{"a":1}'), put(9, collection=OTHER))
    await node.kill()
    node.write(*range(100, 700))
    node.start()
    node.write(5)
    assert await node.lacks(path) == {1, 2, 4, 5, *range(100, 700)}


async def test_a_file_is_not_handed_out_before_it_is_checked(node: _Node, left: Path) -> None:
    node.write(4)
    node.start()
    assert node.kept.find(MINE, ["a"], ((SHARD, 0),), node.kept.marks()) is None
    assert await node.lacks(left) == {4}


async def test_a_collection_that_is_unchanged_needs_no_events(node: _Node, left: Path) -> None:
    node.write(1, 2, collection=OTHER)
    node.fed.entry(TrimEvents(VERSION_MAX))
    node.start()
    assert await node.lacks(left) == set()


async def test_a_file_may_be_older_than_all_events(node: _Node, left: Path) -> None:
    node.start(renew_s=0.001)
    await node.lacks(left)
    node.write(4)
    node.fed.entry(TrimEvents(VERSION_MAX))
    await _until(lambda: (note := manifest.read(node.files, left)) is not None and note.positions[0].horizon > 0)
    await node.kill()
    node.write(5)
    node.start()
    assert await node.lacks(left) == {4, 5}


@pytest.mark.parametrize("was_trimmed", [False, True])
async def test_events_that_were_trimmed_since_are_missed(node: _Node, was_trimmed: bool) -> None:
    if was_trimmed:
        node.fed.entry(TrimEvents(VERSION_MAX))
    path = await node.make()
    await node.kill()
    node.write(4)
    node.fed.entry(TrimEvents(VERSION_MAX))
    node.start()
    assert await node.makes_anew(path)


async def test_no_file_is_recovered_under_rules_version_1(node: _Node) -> None:
    await node.lasting.close()
    node.go_on_from({}, rules.FIRST)
    node.write(1)
    node.start()
    path = Path((await node.ask()).path)
    await node.lasting.close()
    node.write(1)
    node.start()
    assert await node.makes_anew(path)


@pytest.mark.parametrize("collection", [MINE, OTHER])
async def test_a_file_is_discarded_after_too_many_writes(
    node: _Node, left: Path, monkeypatch: pytest.MonkeyPatch, collection: int
) -> None:
    monkeypatch.setattr(recovery, "KEYS_MAX", 100)
    monkeypatch.setattr(feed_position, "_EVENTS_MAX", 512)
    node.write(*range(101 if collection == MINE else 600), collection=collection)
    node.write(4)
    node.start()
    assert await node.makes_anew(left)


async def test_the_file_of_a_dropped_collection_is_removed_at_start(node: _Node, left: Path) -> None:
    node.fed.entry(DropCollection(MINE))
    node.start()
    await _until(lambda: not list(node.folder.iterdir()))


async def test_the_file_of_a_dropped_collection_is_removed_while_running(node: _Node, left: Path) -> None:
    node.start(renew_s=0.001)
    await node.lacks(left)
    node.fed.entry(DropCollection(MINE))
    await _until(lambda: not list(node.folder.iterdir()))


@pytest.mark.parametrize("instead", [(), (7,), (7, 8), (1, 7), (7, 8, 9)])
async def test_a_rolled_back_state_discards_the_file(node: _Node, instead: tuple[int, ...]) -> None:
    before = node.fed.content()
    node.write(4, 1)
    path = await node.make()
    await node.kill()
    node.go_on_from(before)
    node.write(*instead)  # under the same versions
    node.start()
    assert await node.makes_anew(path)


async def test_what_a_power_failure_took_from_the_state_is_waited_for(node: _Node) -> None:
    before = node.fed.content()
    node.write(4)
    path = await node.make()
    await node.kill()
    node.go_on_from(before)
    node.start(replay_s=10)
    asking = asyncio.create_task(node.lacks(path))
    assert not (await asyncio.wait([asking], timeout=0.05))[0]
    node.write(4)
    assert await asking == {4}, "the search may have looked before the log had brought it back"


async def test_a_shard_that_has_left_takes_the_file_with_it(node: _Node, left: Path) -> None:
    node.installs = {SHARD + 1: 0}
    node.start()
    assert not list(node.folder.iterdir())


async def test_a_snapshot_that_comes_while_the_file_is_checked_ends_it(node: _Node, left: Path) -> None:
    node.start()
    node.state.watches[0].invalidate()
    node.installs = {SHARD: 2}
    assert await node.makes_anew(left)


async def test_no_manifest_is_written_during_a_snapshot_install(node: _Node) -> None:
    path = await node.make()
    noted = manifest.read(node.files, path)
    node.installs = {}
    node.write(4)
    await node.lasting.close()
    assert manifest.read(node.files, path) == noted


def _flip(path: Path) -> None:
    stored = path.read_bytes()
    path.write_bytes(stored[:-1] + bytes([stored[-1] ^ 1]))


def _cut(path: Path) -> None:
    path.write_bytes(path.read_bytes()[:-1])


@pytest.mark.parametrize("suffix", ["", ".note"])
@pytest.mark.parametrize("harm", [_flip, _cut, Path.unlink])
async def test_a_corrupt_file_is_rebuilt(node: _Node, left: Path, suffix: str, harm: Callable[[Path], None]) -> None:
    harm(left.with_suffix(suffix))
    node.start()
    assert await node.makes_anew(left)


async def test_a_file_of_another_format_is_rebuilt(node: _Node, left: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recovery, "FORMAT", 0)
    node.start()
    assert await node.makes_anew(left)


async def test_a_partial_file_is_removed(node: _Node, left: Path) -> None:
    for name in ("1-2", "1-2.matrix", f"{left.name}.partial"):
        (node.folder / name).write_text("half")
    node.start()
    assert sorted(node.folder.iterdir()) == [left, left.with_suffix(".note")]


@pytest.mark.parametrize(("bytes_max", "count"), [(14, 2), (13, 1), (0, 0)])
async def test_the_size_limit_applies_to_recovered_files(node: _Node, bytes_max: int, count: int) -> None:
    await node.make(MINE)
    await node.make(OTHER)
    await node.kill()
    node.start(bytes_max)
    assert len(list(node.folder.iterdir())) == 2 * count


@pytest.mark.medium
async def test_a_stop_leaves_the_file_whose_successor_is_not_ready(node: _Node) -> None:
    path = await node.make()
    node.write(*range(1001))
    wanted = node.kept.find(MINE, ["a"], ((SHARD, 0),), node.kept.marks())
    assert wanted is not None
    await node.lasting.close()
    node.kept.abort_build(wanted.path)
    node.start()
    found = await node.ask()
    assert (found.base_path, len(found.changed)) == (str(path), 1001)
    assert (await node.ask()).changed == []


async def test_a_stop_right_after_a_start_loses_nothing(node: _Node, left: Path) -> None:
    node.write(4)
    node.start()
    await node.lasting.close()
    node.start()
    assert await node.lacks(left) == {4}


@pytest.mark.parametrize("is_down", [False, True])
async def test_an_erasure_deletes_the_earlier_files_of_its_collection(node: _Node, is_down: bool) -> None:
    own, other = await node.make(), await node.make(OTHER)
    if is_down:
        await node.kill()
    node.fed.entry(EraseHistory(MINE, put(1).uuid, b"first"))
    node.start() if is_down else node.lasting.remove_obsolete()
    await _until(lambda: not own.exists())
    later = await node.make()
    await node.kill()
    node.start()
    assert (await node.lacks(later), other.exists()) == (set(), True)
