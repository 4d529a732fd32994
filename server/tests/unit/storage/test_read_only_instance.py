from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from random import Random

import pytest

from themis_server.storage.engine import Overlay
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role

pytestmark = pytest.mark.usefixtures("binding")


@pytest.fixture
def writer(tmp_path: Path) -> Iterator[RocksEngine]:
    engine = RocksEngine(tmp_path / "data", Role.STATE, write_buffer_bytes=1 << 20)
    yield engine
    engine.close()


@pytest.fixture
def reader(writer: RocksEngine, tmp_path: Path) -> ReadOnlyInstance:
    _put(writer, range(3))
    return ReadOnlyInstance(tmp_path / "data", tmp_path / "notes")


def _put(engine: RocksEngine, numbers: range, value: bytes = b"") -> None:
    overlay = Overlay(engine)
    for number in numbers:
        overlay.put(b"k%06d" % number, value or b"%d" % number)
    engine.write(overlay)


def _numbers(reader: ReadOnlyInstance) -> list[int]:
    return [int(key[1:]) for page in reader.scan(b"k", b"l") for key, _ in page]


def test_it_sees_what_was_written_before_it_caught_up(writer: RocksEngine, reader: ReadOnlyInstance) -> None:
    assert _numbers(reader) == [0, 1, 2]
    _put(writer, range(3, 2000))
    assert _numbers(reader) == [0, 1, 2]
    assert reader.catch_up(writer.sequence_number())
    assert _numbers(reader) == list(range(2000))
    assert reader.multi_get([b"k000007", b"k999999"]) == [b"7", None]


def test_keys_are_read_in_both_directions_and_no_others(writer: RocksEngine, reader: ReadOnlyInstance) -> None:
    _put(writer, range(2000))
    assert reader.catch_up(writer.sequence_number())

    for first, end in ((0, 2000), (700, 1900), (5, 6), (5, 5), (1999, 5000), (3000, 4000)):
        start, stop = b"k%06d" % first, b"k%06d" % end
        wanted = [b"k%06d" % number for number in range(first, min(end, 2000))]
        assert [key for page in reader.scan_keys(start, stop) for key in page] == wanted
        assert [key for page in reader.scan_keys(start, stop, descends=True) for key in page] == wanted[::-1]


@pytest.mark.medium
def test_a_state_stays_as_it_is_whatever_becomes_of_its_files(writer: RocksEngine, reader: ReadOnlyInstance) -> None:
    _put(writer, range(5000), b"x" * 500)
    writer.flush()
    assert reader.catch_up(writer.sequence_number())
    pages = reader.scan(b"k", b"l")
    seen = [key for key, _ in next(pages)]
    emptied = Overlay(writer)
    emptied.delete_range(b"k", b"l")
    writer.write(emptied)
    writer.flush()
    writer.compact(b"k", b"l")
    assert len(_numbers(reader)) == 5000
    assert reader.catch_up(writer.sequence_number())
    assert _numbers(reader) == []
    assert len(seen) + sum(len(page) for page in pages) == 5000, "also what was begun before it caught up"


def test_what_a_store_has_taken_over_is_seen_at_once(writer: RocksEngine, reader: ReadOnlyInstance) -> None:
    load = writer.bulk_load("load")
    load.add([(b"k%06d" % number, b"") for number in range(10, 20)])
    load.finish()
    for _ in writer.replace([(b"k", b"l")], "load"):
        pass
    assert reader.catch_up(writer.sequence_number())
    assert _numbers(reader) == list(range(10, 20))


def test_it_follows_a_writer_that_has_reopened(writer: RocksEngine, reader: ReadOnlyInstance) -> None:
    assert reader.catch_up(writer.sequence_number())
    changes = Overlay(writer)
    changes.put(b"k000000", b"new")
    changes.delete(b"k000001")
    for _ in range(2):
        writer.write(changes)
        writer.reopen()
        assert reader.catch_up(writer.sequence_number())
        assert reader.multi_get([b"k000000", b"k000001", b"k000002"]) == [b"new", None, b"2"]
        assert _numbers(reader) == [0, 2]


def test_processes_do_not_share_an_info_log_and_leave_none_behind(writer: RocksEngine, tmp_path: Path) -> None:
    with subprocess.Popen(["true"]) as ended:
        pass
    logs = tmp_path / "notes"
    for pid in (ended.pid, os.getppid()):
        (logs / str(pid)).mkdir(parents=True)
        (logs / str(pid) / "LOG").touch()
    (logs / "LOG.old.1").touch()

    ReadOnlyInstance(tmp_path / "data", logs)

    assert {path.name for path in logs.iterdir()} == {str(os.getpid()), str(os.getppid())}
    assert (logs / str(os.getpid()) / "LOG").exists()


class _Removing:
    """A database whose logs are removed while it catches up: the first `times`."""

    def __init__(self, directory: Path, times: int) -> None:
        self.directory = directory
        self.left = times
        self.caught_up = 0

    def try_catch_up_with_primary(self) -> None:
        """Do as RocksDB does when its writer is fast."""
        self.caught_up += 1
        if self.left:
            self.left -= 1
            (log,) = self.directory.glob("*.log")
            log.rename(self.directory / f"{int(log.stem) + 1:06}.log")

    def latest_sequence_number(self) -> int:
        """Return a number that a writer may have got to."""
        return 7


def test_a_state_that_may_have_a_hole_is_read_again(tmp_path: Path, reader: ReadOnlyInstance) -> None:
    (tmp_path / "000001.log").write_bytes(b"something" * 1000)
    (tmp_path / "CURRENT").hardlink_to(tmp_path / "data" / "CURRENT")
    reader._path, removing = tmp_path, _Removing(tmp_path, times=2)
    reader._db = removing  # type: ignore[assignment]
    reader._open = lambda: None  # type: ignore[method-assign]
    assert reader.catch_up(7)
    assert removing.caught_up == 3
    removing.left = 1000
    assert not reader.catch_up(8)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(10))
def test_whatever_was_written_flushed_and_compacted_it_sees_the_same(tmp_path: Path, seed: int) -> None:
    random = Random(seed)
    writer = RocksEngine(tmp_path / "data", Role.STATE, write_buffer_bytes=1 << 20)
    reader: ReadOnlyInstance | None = None
    keys = [b"k%06d" % number for number in range(200)]

    def change(overlay: Overlay) -> None:
        first = random.randrange(200)
        if random.random() < 0.2:
            overlay.delete_range(keys[first], b"k%06d" % (first + random.randrange(100)))
        for key in random.sample(keys, 20):
            if random.random() < 0.7:
                overlay.put(key, b"%d" % random.randrange(1000) + bytes(random.choice((0, 40_000))))
            else:
                overlay.delete(key)

    for _ in range(60):
        step = random.choice(("change", "change", "flush", "compact", "reopen", "look", "look"))
        if step == "change":
            overlay = Overlay(writer)
            change(overlay)
            writer.write(overlay)
        elif step == "flush":
            writer.flush()
        elif step == "reopen":
            writer.reopen()
        elif step == "compact":
            writer.flush()
            writer.compact(b"k", b"l")
        else:
            landmark = writer.sequence_number()
            reader = reader or ReadOnlyInstance(tmp_path / "data", tmp_path / "notes")
            assert reader.catch_up(landmark)
            stored = dict(writer.scan(b"k", b"l"))
            assert dict(pair for page in reader.scan(b"k", b"l") for pair in page) == stored
            assert reader.multi_get(keys) == [stored.get(key) for key in keys]
    writer.close()


def test_it_reopens_only_once_a_log_that_it_has_read_is_gone(writer: RocksEngine, reader: ReadOnlyInstance) -> None:
    opened = reader._db
    _put(writer, range(3))
    assert reader.catch_up(writer.sequence_number())
    assert reader._db is opened

    writer.flush()
    _put(writer, range(3, 5))
    assert reader.catch_up(writer.sequence_number())
    assert reader._db is not opened
    assert _numbers(reader) == list(range(5))


@pytest.mark.medium
def test_the_manifest_that_it_replays_stays_short(tmp_path: Path, writer: RocksEngine) -> None:
    data, keys, manifests = tmp_path / "data", [], {}
    reader = ReadOnlyInstance(data, tmp_path / "notes")
    for number in range(30):
        keys.append(b"k%06d" % number + bytes(2000))  # an edit has the first and the last key of its file
        overlay = Overlay(writer)
        overlay.put(keys[-1], b"")
        writer.write(overlay)
        writer.flush()
        writer.compact(b"k", b"l")
        current = data / writer.binding.read(data / "CURRENT").decode().strip()
        manifests[current.name] = writer.binding.size(current)

        assert reader.catch_up(writer.sequence_number(), writer.table_bytes())
        assert [key for page in reader.scan_keys(b"k", b"l") for key in page] == keys
    assert len(manifests) > 2
    assert max(manifests.values()) < 140 << 10

    writer.reopen()  # which looks for gaps between the manifest and the logs
    assert [key for key, _ in writer.scan(b"k", b"l")] == keys
