from __future__ import annotations

import os
import shutil
import threading
import time
from collections.abc import Callable, Iterator
from itertools import pairwise
from pathlib import Path

import pytest

from themis_server.storage.binding import Binding
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError, DirectoryLocked, DiskFull, EngineError
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.tuning import Role

pytestmark = pytest.mark.usefixtures("binding")


def opened(path: Path, role: Role = Role.STATE) -> RocksEngine:
    return RocksEngine(path, role, block_cache_bytes=1 << 20, write_buffer_bytes=1 << 20)


def put(engine: RocksEngine, pairs: dict[bytes, bytes]) -> None:
    overlay = Overlay(engine)
    for key, value in pairs.items():
        overlay.put(key, value)
    engine.write(overlay)


@pytest.mark.parametrize("role", Role)
def test_writes_survive_a_restart(tmp_path: Path, role: Role) -> None:
    engine = opened(tmp_path, role)
    put(engine, {b"a": b"1"})
    engine.sync()
    engine.close()

    reopened = opened(tmp_path, role)

    assert reopened.get(b"a") == b"1"
    reopened.close()


def test_an_existing_database_gets_the_configured_block_cache(tmp_path: Path) -> None:
    opened(tmp_path).close()

    engine = RocksEngine(tmp_path, Role.STATE, block_cache_bytes=50 << 20)

    assert engine.property("rocksdb.block-cache-capacity") == 50 << 20
    engine.close()


def test_a_database_is_opened_once_at_a_time(tmp_path: Path) -> None:
    engine = opened(tmp_path)

    with pytest.raises(DirectoryLocked, match="cannot open"):
        opened(tmp_path)
    engine.close()


@pytest.mark.medium
def test_reads_of_another_thread_wait_while_it_is_opened_again(tmp_path: Path) -> None:
    engine = opened(tmp_path)
    put(engine, {b"a": b"1"})
    reopened = 0
    read, ended = threading.Event(), threading.Event()

    def reopen() -> None:
        nonlocal reopened
        try:
            for _ in range(5):
                engine.reopen()
                read.clear()
                reopened += read.wait(10)
        finally:
            ended.set()

    thread = threading.Thread(target=reopen)
    thread.start()
    while not ended.is_set():
        assert engine.get(b"a") == b"1"
        assert engine.multi_get([b"a", b"b"]) == [b"1", None]
        assert list(engine.scan(b"a", b"b")) == [(b"a", b"1")]
        read.set()
        time.sleep(0.001)
    thread.join()
    engine.close()
    assert reopened == 5, "each time somebody has read it since"


@pytest.mark.parametrize("role", Role)
def test_a_flipped_byte_in_a_table_file_is_never_served(tmp_path: Path, role: Role, binding: Binding) -> None:
    engine = opened(tmp_path, role)
    put(engine, {b"key%03d" % number: b"v" * 100 for number in range(100)})
    engine.close()
    (table,) = tmp_path.glob("*.sst")
    damaged = bytearray(table.read_bytes())
    damaged[binding.header_bytes + 100] ^= 0xFF
    table.write_bytes(damaged)

    with pytest.raises(CorruptionError):
        opened(tmp_path, role).get(b"key000")


PAGE = 4096
LARGE = b"v" * 200_000


def log_after_a_power_failure(tmp_path: Path, *last: dict[bytes, bytes]) -> Path:
    """Write a synced log, then `last`, one record each; return the log's file in a copy of the database."""
    copy = tmp_path / "copy"
    copy.mkdir()
    engine = opened(tmp_path / "db", Role.LOG)
    for number in range(50):
        put(engine, {b"entry%02d" % number: b"v" * 1000})
    engine.sync()
    for record in last:
        put(engine, record)
    engine.sync()
    for file in (tmp_path / "db").iterdir():
        if file.name != "LOCK":
            (copy / file.name).write_bytes(file.read_bytes())
    engine.close()
    (wal,) = [file for file in copy.glob("*.log") if file.stat().st_size > 10_000]
    return wal


def test_damage_before_the_tail_of_the_log_refuses_to_open(tmp_path: Path, binding: Binding) -> None:
    wal = log_after_a_power_failure(tmp_path)
    damaged = bytearray(wal.read_bytes())
    damaged[binding.header_bytes + 5_000] ^= 0xFF
    wal.write_bytes(damaged)

    with pytest.raises(CorruptionError):
        opened(wal.parent, Role.LOG)


def test_a_torn_record_at_the_tail_of_the_log_is_cut(tmp_path: Path) -> None:
    wal = log_after_a_power_failure(tmp_path, {b"torn": b"v" * 1000})
    wal.write_bytes(wal.read_bytes()[:-10])

    recovered = opened(wal.parent, Role.LOG)

    assert (recovered.get(b"entry49"), recovered.get(b"torn")) == (b"v" * 1000, None)
    recovered.close()


def blank(wal: Path, binding: Binding, *pages: int, of: bytes = bytes(PAGE)) -> None:
    """Let pages of a file read as if they had never been written."""
    data = bytearray(wal.read_bytes())
    for page in pages:
        at = binding.header_bytes + page * PAGE
        data[at : at + PAGE] = of[: len(data) - at]
    wal.write_bytes(data)


@pytest.mark.medium
@pytest.mark.parametrize("pages", [(13,), (16,), (20,), (24, 25, 26, 31, 40), (61,), tuple(range(14, 62))])
def test_a_record_at_the_tail_whose_pages_were_not_all_written_is_cut(
    tmp_path: Path, pages: tuple[int, ...], binding: Binding
) -> None:
    wal = log_after_a_power_failure(tmp_path, {b"torn": LARGE})
    blank(wal, binding, *pages)

    recovered = opened(wal.parent, Role.LOG)

    assert (recovered.get(b"entry49"), recovered.get(b"torn")) == (b"v" * 1000, None)
    put(recovered, {b"next": b"1"})
    recovered.close()
    assert opened(wal.parent, Role.LOG).get(b"next") == b"1"


@pytest.mark.parametrize(
    ("last", "page", "of"),
    [
        ([{b"synced": LARGE}, {b"later": b"1"}], 20, bytes(PAGE)),
        ([{b"synced": LARGE}, {b"later": LARGE}], 20, bytes(PAGE)),
        ([{b"synced": LARGE}], 20, b"\xff" * PAGE),
        ([{b"synced": LARGE}], 3, bytes(PAGE)),
    ],
    ids=["a small record follows", "a large one follows", "other bytes than zeros", "an earlier record"],
)
def test_what_was_synced_and_is_damaged_is_not_cut(
    tmp_path: Path, last: list[dict[bytes, bytes]], page: int, of: bytes, binding: Binding
) -> None:
    wal = log_after_a_power_failure(tmp_path, *last)
    blank(wal, binding, page, of=of)
    size = wal.stat().st_size

    with pytest.raises(CorruptionError):
        opened(wal.parent, Role.LOG)

    assert wal.stat().st_size == size


@pytest.mark.parametrize("size", [20, 1000, 5000, 70_000])
@pytest.mark.parametrize("pattern", ["*.log", "MANIFEST-*"])
def test_a_file_that_grew_without_its_new_bytes_loses_nothing(tmp_path: Path, pattern: str, size: int) -> None:
    directory = log_after_a_power_failure(tmp_path).parent
    with max(directory.glob(pattern)).open("ab") as file:
        file.write(bytes(size))

    recovered = opened(directory, Role.LOG)

    assert len(list(recovered.scan(b"a", b"z"))) == 50
    recovered.close()


def test_a_record_whose_first_page_kept_its_older_version_is_cut(tmp_path: Path, binding: Binding) -> None:
    for name in ("before", "after"):
        (tmp_path / name).mkdir()
    synced = log_after_a_power_failure(tmp_path / "before").stat().st_size
    wal = log_after_a_power_failure(tmp_path / "after", {b"torn": LARGE})
    data = bytearray(wal.read_bytes())
    data[synced : synced + -synced % PAGE] = bytes(-synced % PAGE)
    wal.write_bytes(data)

    recovered = opened(wal.parent, Role.LOG)

    assert (recovered.get(b"entry49"), recovered.get(b"torn")) == (b"v" * 1000, None)
    recovered.close()


@pytest.mark.medium
def test_a_full_disk_is_reported_and_loses_nothing_that_was_synced(small_disk: Path) -> None:
    engine = opened(small_disk / "db", Role.LOG)
    ballast = small_disk / "ballast"
    with ballast.open("wb") as stream:
        os.posix_fallocate(stream.fileno(), 0, shutil.disk_usage(small_disk).free - 500_000)
    synced: dict[bytes, bytes] = {}

    def fill() -> None:
        for number in range(100):
            pair = {b"a%02d" % number: os.urandom(30_000)}
            put(engine, pair)
            engine.sync()
            synced.update(pair)

    with pytest.raises(DiskFull):
        fill()
    assert dict(engine.scan(b"a", b"b")) == synced != {}
    ballast.unlink()
    engine.reopen()
    put(engine, {b"b": b"1"})
    engine.reopen()

    assert dict(engine.scan(b"a", b"c")) == {**synced, b"b": b"1"}
    engine.close()


class Slow(RocksEngine):
    """Its disk is done when the test says so."""

    let_go = threading.Event()

    def flush(self) -> None:
        assert self.let_go.wait(10)
        super().flush()

    def sync(self) -> None:
        assert self.let_go.wait(10)
        super().sync()


@pytest.mark.parametrize("work", [Slow.sync_in_slices, lambda engine: engine.replace([(b"a", b"b")], "load")])
def test_a_slow_disk_does_not_block_a_sliced_operation(
    tmp_path: Path, work: Callable[[RocksEngine], Iterator[None]]
) -> None:
    engine = Slow(tmp_path / "data", Role.STATE)
    load = engine.bulk_load("load")
    load.add([(b"a1", b"new")])
    load.finish()
    put(engine, {b"a1": b"old", b"b1": b"other"})
    engine.let_go.clear()

    slices = work(engine)
    for _ in range(300):
        next(slices)
    engine.let_go.set()
    for _ in slices:
        pass

    assert engine.get(b"b1") == b"other"
    engine.close()


@pytest.mark.medium
def test_a_load_is_synced_while_it_grows(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """What is left for the end of a file is synced by RocksDB with the GIL held: the whole node stands still."""
    synced = [0]
    sync = os.fdatasync

    def noted(file: int) -> None:
        sync(file)
        synced.append(os.fstat(file).st_size)

    monkeypatch.setattr(os, "fdatasync", noted)
    engine = opened(tmp_path / "data")
    load = engine.bulk_load("load")
    for number in range(20):
        load.add([(b"a%02d" % number, os.urandom(1 << 20))])
    load.finish()
    engine.close()

    (file,) = (tmp_path / "snapshots").rglob("*.sst")
    synced.append(file.stat().st_size)
    assert synced[-1] > 20 << 20
    assert max(after - before for before, after in pairwise(synced)) < 6 << 20


def test_properties_are_numbers_or_absent(tmp_path: Path) -> None:
    engine = opened(tmp_path)
    put(engine, {b"a": b"1"})

    assert engine.property("rocksdb.num-entries-active-mem-table") == 1
    assert engine.property("rocksdb.no-such-thing") is None
    engine.close()


@pytest.mark.parametrize(
    ("text", "kind"),
    [
        ("IO error: No space left on device: While appending to file: /d/000004.log", DiskFull),
        ("Space limit reached", DiskFull),
        ("IO error: While lock file: /d/LOCK: Resource temporarily unavailable", DirectoryLocked),
        ("IO error: lock hold by current process, acquire time 1: /d/LOCK: No locks available", DirectoryLocked),
        ("Corruption: block checksum mismatch", CorruptionError),
        ("IO error: Input/output error", EngineError),
    ],
)
def test_errors_are_classified_by_their_remedy(text: str, kind: type[EngineError]) -> None:
    assert type(translate_error(Exception(text), "a write failed")) is kind
