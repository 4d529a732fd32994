"""Databases open with all their durable writes or not at all, and a dry run changes none of their files."""

from __future__ import annotations

import errno
import os
import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from random import Random

import pytest

from server.tests.crash_images import crash_image
from server.tests.encryption import contents
from themis_server.storage import watermark
from themis_server.storage.binding import Binding
from themis_server.storage.bulk_loads import LoadDirectory
from themis_server.storage.databases import Databases, dry_run, open_databases
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError
from themis_server.storage.log_gaps import write_ahead_logs
from themis_server.storage.rocks import RocksEngine
from tools.matrices import sample

pytestmark = pytest.mark.usefixtures("no_hang")
both_databases = pytest.mark.parametrize("name", ["raft", "data"])


class RunningDatabases:
    """A data directory in use."""

    def __init__(self, path: Path, binding: Binding) -> None:
        (path / "snapshots").mkdir(parents=True)
        self.path, self.binding = path, binding
        self.databases = open_databases(path, binding)

    def put(self, name: str, *keys: bytes, size: int = 100) -> RocksEngine:
        engine = named(self.databases, name)
        for key in keys:
            overlay = Overlay(engine)
            overlay.put(key, b"v" * size)
            engine.write(overlay)
        return engine

    def crash(self, label: str = "crashed") -> Path:
        return crash_image(self.path, self.path.with_name(label))

    def keys_in(self, path: Path, name: str) -> list[bytes]:
        """Return what a dry run finds in a crash image."""
        before = contents(path)
        try:
            with dry_run(path, self.binding) as databases:
                return [key for key, _ in named(databases, name).scan(b"a", b"z")]
        finally:
            assert contents(path) == before

    def refusal(self, path: Path) -> str:
        with pytest.raises(CorruptionError) as raised:
            self.keys_in(path, "raft")
        assert "dry-run" not in str(raised.value)
        return str(raised.value)

    def crash_during_a_flush(self, name: str, *, sync: bool) -> tuple[Path, Path, int]:
        """Return an image with a and b in one log and c in the next, the first log, and where a ends in it."""
        self.put(name, b"a").sync()
        synced_bytes = write_ahead_logs(self.path / name)[-1].stat().st_size
        engine = self.put(name, b"b")
        image = self.crash()
        engine.flush()
        self.put(name, b"c").sync()
        shutil.copy(write_ahead_logs(self.path / name)[-1], image / name)
        if sync:
            shutil.copy(watermark.path_of(self.path / name), image)
        return image, write_ahead_logs(image / name)[0], synced_bytes


def named(databases: Databases, name: str) -> RocksEngine:
    return databases.log if name == "raft" else databases.state


@pytest.fixture
def running(tmp_path: Path, binding: Binding) -> Iterator[RunningDatabases]:
    made = RunningDatabases(tmp_path / "running", binding)
    with closing(made.databases):
        yield made


@pytest.mark.medium
@both_databases
def test_a_log_may_lose_its_unsynced_end_but_no_byte_more(running: RunningDatabases, name: str) -> None:
    running.put(name, b"a", b"b").sync()
    synced_bytes = write_ahead_logs(running.path / name)[-1].stat().st_size
    running.put(name, b"c")
    image = running.crash()
    log = write_ahead_logs(image / name)[-1]

    os.truncate(log, synced_bytes + 20)
    assert running.keys_in(image, name) == [b"a", b"b"]
    os.truncate(log, synced_bytes - 1)
    assert f"{image / name} has lost writes: its log ends at sequence number 1, but 2 was" in running.refusal(image)


@pytest.mark.medium
@both_databases
def test_the_end_of_an_earlier_log_may_be_lost_only_if_it_was_not_synced(running: RunningDatabases, name: str) -> None:
    image, earlier, synced_bytes = running.crash_during_a_flush(name, sync=False)
    assert running.keys_in(image, name) == [b"a", b"b", b"c"]

    os.truncate(earlier, synced_bytes)
    assert running.keys_in(image, name) == [b"a"]

    shutil.copy(watermark.path_of(running.path / name), image)
    assert "has lost writes" in running.refusal(image)


@both_databases
def test_a_missing_earlier_log_is_refused(running: RunningDatabases, name: str) -> None:
    image, earlier, _ = running.crash_during_a_flush(name, sync=True)
    earlier.unlink()
    assert "has lost writes" in running.refusal(image)


@pytest.mark.parametrize(("name", "is_ingested"), [("raft", False), ("data", False), ("data", True)])
def test_a_manifest_that_lacks_a_table_is_refused(running: RunningDatabases, name: str, is_ingested: bool) -> None:
    manifest = max((running.path / name).glob("MANIFEST-*"))
    older, engine = manifest.read_bytes(), named(running.databases, name)
    if is_ingested:
        load = engine.bulk_load("load")
        load.add([(b"a", b"v")])
        load.finish()
        list(engine.replace([(b"a", b"b")], "load"))
    else:
        running.put(name, b"a").flush()
    running.put(name, b"b").sync()
    image = running.crash()
    (image / name / manifest.name).write_bytes(older)
    assert "has lost writes" in running.refusal(image)


@both_databases
def test_an_older_log_under_a_newer_name_is_not_replayed(running: RunningDatabases, name: str) -> None:
    engine = running.put(name, b"a")
    older = write_ahead_logs(running.path / name)[-1].read_bytes()
    overlay = Overlay(engine)
    overlay.delete(b"a")
    engine.write(overlay)
    running.databases.close()
    write_ahead_logs(running.path / name)[-1].write_bytes(older)

    if name == "raft":
        assert "continues at sequence number 1 instead of 3" in running.refusal(running.path)
    else:
        with dry_run(running.path, running.binding) as databases:
            assert databases.state.get(b"a") is None


def test_a_kill_during_an_ingestion_keeps_the_writes_beside_it(
    running: RunningDatabases, monkeypatch: pytest.MonkeyPatch
) -> None:
    state, link, images = running.put("data", b"a"), LoadDirectory.link, []
    load = state.bulk_load("load")
    load.add([(b"a", b"v")])
    load.finish()
    monkeypatch.setattr(LoadDirectory, "link", lambda *arguments: running.put("data", b"y") and link(*arguments))
    monkeypatch.setattr(state, "_write_noop", lambda: images.append(running.crash()))
    list(state.replace([(b"a", b"b")], "load"))
    assert running.keys_in(images[0], "data") == [b"a", b"y"]


@pytest.mark.medium
def test_a_missing_table_is_refused_also_among_more_than_are_opened_at_once(running: RunningDatabases) -> None:
    load = running.databases.state.bulk_load("load")
    load.add([(bytes([kind]), b"v") for kind in range(ord("a"), ord("z"))])
    load.finish()
    list(running.databases.state.replace([(b"a", b"z")], "load"))
    running.databases.close()
    table = sorted((running.path / "data").glob("*.sst"))[-2]
    table.unlink()
    assert table.name in running.refusal(running.path)


def test_without_a_watermark_a_log_may_be_missing_only_after_a_clean_shutdown(running: RunningDatabases) -> None:
    running.put("raft", b"a").sync()
    crashed = running.crash()
    running.databases.close()
    for path in (crashed, running.path):
        for file in (*path.glob("*/*.log"), *path.glob("*.watermark.json")):
            file.unlink()

    assert running.keys_in(running.path, "raft") == [b"a"]
    assert "has no *.log file" in running.refusal(crashed)


def test_no_flipped_bit_changes_the_value_of_a_watermark(tmp_path: Path) -> None:
    with closing(watermark.Watermark(tmp_path / "db")) as mark:
        mark.advance(12345)
        mark.advance(7)
    file = watermark.path_of(tmp_path / "db")
    stored = file.read_bytes()
    assert watermark.read(tmp_path / "db") == 12345
    for bit in range(8 * len(stored)):
        with file.open("r+b") as stream:
            stream.write((int.from_bytes(stored) ^ 1 << bit).to_bytes(len(stored)))
        assert watermark.read(tmp_path / "db") is None


@pytest.mark.parametrize("unsupported", [["link"], ["link", "symlink"]])
def test_a_dry_run_needs_no_links(
    running: RunningDatabases, monkeypatch: pytest.MonkeyPatch, unsupported: list[str]
) -> None:
    def refuse(*_: object) -> None:
        raise OSError(errno.EXDEV, "Invalid cross-device link")

    running.put("data", b"a").flush()
    for call in unsupported:
        monkeypatch.setattr(os, call, refuse)
    assert running.keys_in(running.crash(), "data") == [b"a"]


@pytest.mark.slow
@both_databases
@pytest.mark.parametrize("seed", sample(range(3)))
def test_a_kill_after_any_operation_is_never_taken_for_damage(running: RunningDatabases, name: str, seed: int) -> None:
    random, engine, model = Random(seed), named(running.databases, name), set[bytes]()
    for step in range(40):
        key, kind = bytes([random.choice(b"abcd")]), random.randrange(6)
        if kind < 2:
            running.put(name, key, size=random.choice([0, 100, 32_735, 70_000]))
            model.add(key)
        elif kind == 2:
            overlay = Overlay(engine)
            overlay.delete_range(key, b"z")
            engine.write(overlay)
            model = {other for other in model if other < key}
        elif kind == 3:
            load = engine.bulk_load("load")
            load.add([(key, b"v")])
            load.finish()
            list(engine.replace([(key, key + b"\0")], "load"))
            engine.discard_load("load")
            model.add(key)
        else:
            engine.write(Overlay(engine))
        random.choice([engine.sync, engine.sync, engine.flush, engine.reopen, lambda: engine.compact(b"", b"z")])()
        assert running.keys_in(running.crash(str(step)), name) == sorted(model)
