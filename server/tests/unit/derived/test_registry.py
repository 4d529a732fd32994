"""When derived files are built, used and evicted."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from themis_server.derived.registry import DerivedFileRegistry
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.watch import WriteWatch
from themis_server.worker.protocol.column_messages import NOT_WRITTEN

HERE = ((1, 0), (2, 0))


class _State:
    """Tells watches of writes, and keeps nothing."""

    def __init__(self) -> None:
        self.watches: list[WriteWatch] = []

    def watch(self, watch: WriteWatch) -> None:
        watch.join(0)
        self.watches.append(watch)

    def unwatch(self, watch: WriteWatch) -> None:
        self.watches.remove(watch)

    def write(self, *numbers: int) -> None:
        overlay = Overlay(self)
        for number in numbers:
            overlay.put(keys.entity_prefix(1, 7) + number.to_bytes(16), b"x")
        for watch in self.watches:
            watch.begin(overlay)
            watch.end()

    def get(self, key: bytes) -> bytes | None:
        return None

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        return iter(())


@pytest.fixture
def state() -> _State:
    return _State()


@pytest.fixture
def kept(state: _State, tmp_path: Path) -> DerivedFileRegistry:
    return DerivedFileRegistry(state, PLAINTEXT_FILES, tmp_path / "columns", 1000)


def _make(kept: DerivedFileRegistry, *names: str, rows: int = 10, size: int = 100) -> str:
    kept.record_scan(7, names, HERE)
    marks = kept.marks()
    wanted = kept.find(7, names, HERE, marks)
    assert wanted is not None
    assert set(wanted.build_attributes) >= set(names)
    Path(wanted.path).write_text("made")
    kept.finish_build(wanted.path, wanted.build_attributes, marks, rows, size)
    return wanted.path


def test_the_second_scan_builds_a_file_and_later_writes_are_reported(kept: DerivedFileRegistry, state: _State) -> None:
    state.write(1)
    assert kept.find(7, ["a"], HERE, kept.marks()) is None
    path = _make(kept, "a", "b")
    state.write(2)
    found = kept.find(7, ["b"], HERE, kept.marks())
    assert found is not None
    assert (found.path, found.changed, found.build_attributes) == (
        path,
        [keys.entity_prefix(1, 7) + (2).to_bytes(16)],
        (),
    )


def test_other_attributes_are_scanned_once_before_a_new_file_has_them_too(kept: DerivedFileRegistry) -> None:
    old = _make(kept, "a")
    assert kept.find(7, ["b"], HERE, kept.marks()) is None
    new = _make(kept, "b")
    found = kept.find(7, ["a", "b"], HERE, kept.marks())
    assert found is not None
    assert (found.path, Path(old).exists()) == (new, False)


def test_many_writes_trigger_a_rebuild_while_the_old_file_serves(kept: DerivedFileRegistry, state: _State) -> None:
    old = _make(kept, "a")
    state.write(*range(1001))
    marks = kept.marks()
    wanted, meanwhile = kept.find(7, ["a"], HERE, marks), kept.find(7, ["a"], HERE, marks)
    assert wanted is not None
    assert (wanted.build_attributes, wanted.base_path, len(wanted.changed)) == (("a",), old, 1001)
    assert meanwhile is not None
    assert (meanwhile.path, len(meanwhile.changed)) == (old, 1001)


def test_another_state_of_a_shard_needs_other_columns(kept: DerivedFileRegistry, state: _State) -> None:
    path = _make(kept, "a")
    assert kept.find(7, ["a"], ((1, 2), (2, 0)), kept.marks()) is None
    assert (Path(path).exists(), state.watches) == (False, [])


def test_an_unsuitable_collection_is_not_tried_again(kept: DerivedFileRegistry, state: _State) -> None:
    _make(kept, "a", size=0)
    kept.record_scan(7, ["a"], HERE)
    assert kept.find(7, ["a"], HERE, kept.marks()) is None
    assert state.watches == []


def test_an_aborted_build_is_removed(kept: DerivedFileRegistry, state: _State) -> None:
    kept.record_scan(7, ["a"], HERE)
    wanted = kept.find(7, ["a"], HERE, kept.marks())
    assert wanted is not None
    kept.abort_build(wanted.path)
    assert state.watches == []
    _make(kept, "a")


def test_no_file_is_built_from_a_snapshot_older_than_the_watch(kept: DerivedFileRegistry) -> None:
    kept.record_scan(7, ["a"], HERE)
    marks = kept.marks()
    wanted = kept.find(7, ["a"], HERE, marks)
    assert wanted is not None
    kept.abort_build(wanted.path)
    kept.record_scan(7, ["a"], HERE)
    assert kept.find(7, ["a"], HERE, marks) is None


def test_no_file_is_built_from_a_snapshot_older_than_the_last_file(kept: DerivedFileRegistry, state: _State) -> None:
    kept.record_scan(7, ["a", "b"], HERE)
    marks = kept.marks()
    state.write(1)
    _make(kept, "a")
    kept.record_scan(7, ["c"], HERE)
    assert kept.find(7, ["c"], HERE, marks) is None


def test_files_are_evicted_at_the_size_limit(kept: DerivedFileRegistry, state: _State) -> None:
    path = _make(kept, "a", size=1001)
    assert (Path(path).exists(), state.watches) == (False, [])


def test_a_file_that_the_disk_did_not_take_is_removed_and_made_later(kept: DerivedFileRegistry) -> None:
    partial = _make(kept, "a", size=NOT_WRITTEN)
    assert not Path(partial).exists()

    whole = _make(kept, "a")

    assert [str(file.path) for file in kept.files()] == [whole]


def test_collections_are_scanned_while_the_folder_cannot_be_made(kept: DerivedFileRegistry) -> None:
    kept.folder.touch()
    kept.record_scan(7, ["a"], HERE)
    assert kept.find(7, ["a"], HERE, kept.marks()) is None


def test_the_least_recently_used_collection_loses_its_file_and_its_watch(
    kept: DerivedFileRegistry, state: _State, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("themis_server.derived.registry._COLLECTIONS_MAX", 2)
    path = Path(_make(kept, "a"))
    kept.record_scan(8, ["a"], HERE)
    kept.find(7, ["a"], HERE, kept.marks())

    kept.record_scan(9, ["a"], HERE)
    assert ([collection for collection, *_ in kept.marks()], path.exists()) == ([7, 9], True)
    kept.record_scan(10, ["a"], HERE)
    assert (len(state.watches), path.exists()) == (2, False)
