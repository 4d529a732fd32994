"""Rotating the master key and the data key of open stores, with a kill or a disk error at any step."""

from __future__ import annotations

import asyncio
import errno
import itertools
import os
import shutil
import threading
from collections.abc import Awaitable, Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest

from server.tests.crash_images import crash_image
from server.tests.encryption import contents, files_below, need_extension
from server.tests.unit.node.storage.test_encryption import new_key, started
from themis_server import cli
from themis_server.admin.audit.chain import Chain
from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.records import Record, time_of
from themis_server.admin.encryption.rewriting import FileOwners
from themis_server.admin.encryption.rotation import DataKeyRotations, KeyRotator
from themis_server.admission.controller import AdmissionController
from themis_server.clock import SystemClock
from themis_server.config import Config, Encryption, Node, Storage
from themis_server.jobs.execution import Execution
from themis_server.jobs.record import Job
from themis_server.node.monitors.history_file import HistoryFile
from themis_server.node.storage import rollback_checkpoint
from themis_server.node.storage.stores import Stores
from themis_server.observability.instruments import Instruments
from themis_server.security.encrypted_files import EncryptedWriter, data_key_number
from themis_server.security.keyring import KEYRING, Keyring, public_key_of
from themis_server.security.master_keys import EncryptionKeyError, create_key_file, read_key_file
from themis_server.security.reencryption import COPY_NAME, reencrypt
from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.threads import finish_in_thread
from tools.matrices import sample

pytestmark = pytest.mark.medium

CHECKPOINT = "before-0.4"
COLUMN = Path("columns/7/1.col")
VALUES = {b"z1": b"flushed" * 1000, b"z2": b"only in the log"}
ROUNDS_MAX = 4


@dataclass
class Serving:
    stores: Stores
    rotator: KeyRotator
    instruments: Instruments

    @property
    def keys(self) -> list[int]:
        assert self.stores.keyring is not None
        return list(self.stores.keyring.created_ms)

    async def advance(self) -> None:
        kind, clock = DataKeyRotations(self.rotator), SystemClock()
        pacer = AdmissionController(clock).pacer(kind.paced_as, tuple)
        await self.rotator.advance(Execution(Job("rotation", kind.kind), kind, pacer, clock))

    async def finish(self) -> None:
        for _ in range(ROUNDS_MAX):
            await self.advance()

    async def progress(self) -> str:
        keys = (await self.rotator.status()).keys
        assert keys is not None
        assert keys.rotation is not None
        return keys.rotation.failure or keys.rotation.activity


async def no_workers() -> None:
    pass


@contextmanager
def serving(
    path: Path, key: Encryption, *, reserve_bytes: int = 0, workers: Callable[[], Awaitable[None]] = no_workers
) -> Iterator[Serving]:
    config = Config(node=Node(data_dir=str(path)), encryption=key, storage=Storage(disk_reserve_bytes=reserve_bytes))
    with started(path, key) as stores:
        assert stores.keyring is not None
        instruments = Instruments("0")
        with closing(Chain(AuditFiles(path / "audit", "logins", stores.keys), 1 << 20, SystemClock())) as chain:
            databases = {"raft": stores.log, "data": stores.state}
            owners = FileOwners(databases=databases, audit_chains=[chain], replace_workers=workers)
            yield Serving(stores, KeyRotator(config, stores.keyring, owners, SystemClock(), instruments), instruments)


def put(engine: RocksEngine, key: bytes, value: bytes) -> None:
    overlay = Overlay(engine)
    overlay.put(key, value)
    engine.write(overlay)


def store(stores: Stores, name: Path | str, content: bytes = b"content") -> Path:
    path = stores.directory.path / name
    path.parent.mkdir(parents=True, exist_ok=True)
    stores.state.binding.write(path, content)
    return path


@pytest.fixture
def key(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Encryption:
    need_extension()
    monkeypatch.setattr(os, "fsync", lambda _: None)  # for speed
    return new_key(tmp_path / "master.key")


@pytest.fixture
def path(tmp_path: Path, key: Encryption) -> Path:
    """A directory with a file of every kind, and a checkpoint that shares its tables."""
    path = tmp_path / "node"
    with started(path, key) as stores:
        for engine, (name, value) in itertools.product((stores.log, stores.state), VALUES.items()):
            put(engine, name, value)
        rollback_checkpoint._write_checkpoint(stores, path, path / CHECKPOINT)
        with closing(Chain(AuditFiles(path / "audit", "logins", stores.keys), 1 << 20, SystemClock())) as chain:
            chain.queue.append(Record(time_of(0), "login", user="alice"))
            chain.write()
        HistoryFile(path, stores.keys).replace(b"history")
        for name in (COLUMN, "tls/ca-key.pem", "first-login", "vectors/abandoned.partial", "queries/1/LOG"):
            store(stores, name)
    assert any(table.stat().st_nlink == 2 for table in (path / "data").glob("*.sst"))
    return path


def check_databases(path: Path, key: Encryption) -> Stores:
    with started(path, key) as stores:
        for engine in (stores.log, stores.state):
            assert dict(engine.scan(b"z", b"{")) == VALUES
    return stores


def check_whole(path: Path, key: Encryption) -> None:
    check_databases(path / CHECKPOINT, key)
    stores = check_databases(path, key)
    assert stores.state.binding.read(path / COLUMN) == b"content"
    assert HistoryFile(path, stores.keys).read() == b"history"
    assert b"alice" in AuditFiles(path / "audit", "logins", stores.keys).read(1)


def keys_in_headers(path: Path) -> set[int | None]:
    return {data_key_number(file) for file in files_below(path) if ".json" not in file.suffixes}


def append_key(key: Encryption, file: Path) -> Encryption:
    new = new_key(file)
    with Path(key.key_file).open("a") as stream:
        stream.write(file.read_text())
    return new


@contextmanager
def before_each_step(action: Callable[[], object], *calls: str) -> Iterator[None]:
    def step(call: Callable[..., object], *arguments: object, **options: object) -> object:
        action()
        return call(*arguments, **options)

    with pytest.MonkeyPatch.context() as patch:
        for name in calls:
            patch.setattr(os, name, partial(step, getattr(os, name)))
        for name in ("rewrite_table", "start_new_logs"):
            call = getattr(RocksEngine, name)
            patch.setattr(RocksEngine, name, lambda *arguments, call=call: step(call, *arguments))
        yield


@contextmanager
def copied_at_each_step(path: Path) -> Iterator[list[Path]]:
    """Collect what a kill would leave."""
    copies: list[Path] = []

    def copy() -> None:
        copies.append(crash_image(path, path.with_name(f"killed-{len(copies)}")))

    with before_each_step(copy, "replace"):
        yield copies


# The master key


async def test_a_kill_at_any_step_of_a_master_key_rotation_loses_nothing_and_ends_the_old_key(
    path: Path, key: Encryption, tmp_path: Path
) -> None:
    old, new = read_key_file(Path(key.key_file)), append_key(key, tmp_path / "new.key")
    with serving(path, key) as node, copied_at_each_step(path) as copies:
        assert (await node.rotator.rotate("master")).outcome == "rotated"
    outcomes = set()

    for copy in copies:
        check_databases(shutil.copytree(copy / CHECKPOINT, copy.with_suffix(".rolled-back")), key)
        with serving(copy, key) as node:
            outcomes.add((await node.rotator.rotate("master")).outcome)

    assert outcomes == {"rotated", "failed"}, "kills before and after the switch"
    for directory in (path, *copies):
        for keyring in directory.rglob(f"{KEYRING}*"):
            with pytest.raises(EncryptionKeyError, match="wrong key"):
                Keyring.unlock(keyring, old)
        check_whole(directory, new)


@pytest.mark.parametrize(
    ("lines", "problem"),
    [
        ("{old}", "already the master key; append a new one"),
        ("{new}\n{old}", "already the master key; append a new one"),
        ("{old}\n{recovery}", "is the recovery key"),
        ("{old}\n{new}x", "is not a key of 32 bytes"),
        ("", "is empty"),
    ],
)
async def test_a_mistake_in_the_key_file_is_named_and_changes_nothing(
    path: Path, key: Encryption, lines: str, problem: str
) -> None:
    file, recovery = Path(key.key_file), b"r" * 32
    texts = {"old": file.read_text().strip(), "new": "ab" * 32, "recovery": recovery.hex()}
    with serving(path, Encryption(key_file=key.key_file, recovery_public_key=public_key_of(recovery).hex())) as node:
        before = (path / KEYRING).read_bytes()
        file.write_text(lines.format_map(texts))

        result = await node.rotator.rotate("master")

    assert (result.outcome, (path / KEYRING).read_bytes()) == ("failed", before)
    assert problem in result.detail
    assert not any(text in result.detail for text in texts.values())


async def test_a_key_command_and_a_missing_line_break_work_too(
    path: Path, key: Encryption, capsys: pytest.CaptureFixture[str]
) -> None:
    file, command = Path(key.key_file), Encryption(key_command=f"cat {key.key_file}")
    check = ["keys", "check", "--data", str(path), "--encryption-key-file", key.key_file]
    with serving(path, command) as node:
        file.write_text(file.read_text().strip() + "ab" * 32)
        assert (cli.main(check), "NOT the last of 2 keys" in capsys.readouterr().out) == (0, True)
        assert (await node.rotator.rotate("master")).outcome == "rotated"
        assert (cli.main(check), "the others can be removed" in capsys.readouterr().out) == (0, True)
    check_whole(path, Encryption(key_command=f"echo {'ab' * 32}"))


async def test_the_recovery_key_replaces_a_lost_master_key(path: Path, key: Encryption, tmp_path: Path) -> None:
    recovery = Encryption(key_file=str(tmp_path / "recovery.key"))
    public_key = public_key_of(create_key_file(Path(recovery.key_file))).hex()
    with serving(path, Encryption(key_file=key.key_file, recovery_public_key=public_key)) as node:
        await node.advance()
    spare = Encryption(key_file=shutil.copy(recovery.key_file, str(tmp_path / "spare.key")))
    new = append_key(recovery, tmp_path / "new.key")

    with serving(path, recovery) as node:
        assert "new master key first" in (await node.rotator.rotate("data")).detail
        assert (await node.rotator.rotate("master")).outcome == "rotated"
        assert (await node.rotator.rotate("data")).outcome == "rotated"
        await node.finish()
        assert node.keys == [2]

    check_whole(path, new)
    check_whole(path, spare)


async def test_the_keyring_of_a_foreign_checkpoint_is_not_replaced(path: Path, key: Encryption, tmp_path: Path) -> None:
    with started(path / "before-0.9", key):
        pass
    before = contents(path / "before-0.9")
    append_key(key, tmp_path / "new.key")
    with serving(path, key) as node:
        for kind in ("master", "data"):
            assert "move before-0.9 out" in (await node.rotator.rotate(kind)).detail
    assert contents(path / "before-0.9") == before


# The data key


async def test_a_kill_at_any_step_of_a_data_key_rotation_loses_nothing_and_it_resumes(
    path: Path, key: Encryption
) -> None:
    with serving(path, key) as node, copied_at_each_step(path) as copies:
        await node.rotator.rotate("data")
        await node.finish()
    assert keys_in_headers(path) == {2}
    found = set()

    for copy in {*copies[:2], *sample(copies), copies[-1]}:
        check_databases(shutil.copytree(copy / CHECKPOINT, copy.with_suffix(".rolled-back")), key)
        with serving(copy, key) as node:
            found.add(tuple(node.keys))
            await node.finish()
        assert keys_in_headers(copy) == set(node.keys)
        assert len(node.keys) == 1
        assert (copy / CHECKPOINT / KEYRING).read_bytes() == (copy / KEYRING).read_bytes()
        assert not list(copy.rglob(COPY_NAME))
        check_whole(copy, key)

    assert found == {(1,), (1, 2), (2,)}


async def test_a_rotation_reports_a_disk_error_at_any_step_and_continues(path: Path, key: Encryption) -> None:
    steps, failing, failures = itertools.count(), 0, set()

    def fail() -> None:
        if next(steps) == failing:
            raise OSError(errno.EIO, "Input/output error")

    with serving(path, key) as node:
        await node.rotator.rotate("data")
        for failing in range(100):  # each attempt gets one step further  # noqa: B007
            steps = itertools.count()
            with before_each_step(fail, "fsync", "replace"):
                await node.advance()
            if node.keys == [2]:
                break
            failures.add(await node.progress())

    assert node.keys == [2]
    assert any("Input/output error" in failure for failure in failures)
    check_whole(path, key)


def hold_view(stores: Stores) -> Callable[[], object]:
    return stores.state.snapshot().release


def stage_load(stores: Stores) -> Callable[[], object]:
    load = stores.state.bulk_load("load")
    load.add([(b"y", b"staged")])
    load.finish()

    def install() -> None:
        list(stores.state.replace([(b"y", b"z")], "load", verify=True))
        load.discard()

    return install


def leave_copy(stores: Stores) -> Callable[[], object]:
    return store(stores, "my-copy/000001.sst").unlink


def link_elsewhere(stores: Stores) -> Callable[[], object]:
    link = stores.directory.path / "columns" / "link"
    link.symlink_to(stores.directory.path.parent)
    return link.unlink


@pytest.mark.parametrize(
    ("hold", "reason"),
    [
        (hold_view, "to release data/"),
        (stage_load, "snapshot to release snapshots/load"),
        (leave_copy, "my-copy/000001.sst, which is not one of the node's files"),
        (link_elsewhere, "columns/link may need the old key"),
    ],
)
async def test_the_old_key_stays_while_a_file_may_use_it(
    path: Path, key: Encryption, hold: Callable[[Stores], Callable[[], object]], reason: str
) -> None:
    with serving(path, key) as node:
        release = hold(node.stores)
        await node.rotator.rotate("data")
        await node.finish()
        assert node.keys == [1, 2]
        assert reason in await node.progress()
        assert "still under way" in (await node.rotator.rotate("data")).detail

        release()
        await node.finish()

        assert (node.keys, keys_in_headers(path)) == ([2], {2})
    check_whole(path, key)


async def test_a_file_that_a_worker_writes_with_the_old_key_at_the_last_moment_is_rewritten(
    path: Path, key: Encryption
) -> None:
    late, aside = path / "columns" / "late", path.with_name("aside")
    shutil.copy(path / COLUMN, aside)

    async def end_workers() -> None:
        if aside.exists():
            aside.rename(late)

    with serving(path, key, workers=end_workers) as node:
        await node.rotator.rotate("data")
        await node.finish()
        assert (node.keys, node.stores.state.binding.read(late)) == ([2], b"content")


async def test_a_file_that_is_open_but_empty_throughout_gets_the_new_key(path: Path, key: Encryption) -> None:
    with serving(path, key) as node:
        assert node.stores.keys is not None
        with EncryptedWriter(path / "columns" / "slow", node.stores.keys) as writer:
            await node.rotator.rotate("data")
            await node.finish()
            writer.write(b"late")
        assert (node.keys, keys_in_headers(path)) == ([2], {2})


async def test_a_rotation_leaves_the_disk_reserve_alone(path: Path, key: Encryption) -> None:
    with serving(path, key, reserve_bytes=shutil.disk_usage(path).total) as node:
        await node.rotator.rotate("data")
        await node.finish()
        assert "storage.disk_reserve_bytes" in await node.progress()
        assert data_key_number(path / COLUMN) == 1


async def test_a_rotation_pauses_for_what_it_has_written(
    path: Path, key: Encryption, monkeypatch: pytest.MonkeyPatch
) -> None:
    pauses: list[float] = []

    async def pause(seconds: float) -> None:
        pauses.append(seconds)

    with serving(path, Encryption(key_file=key.key_file, rotation_bytes_per_s=1 << 20)) as node:
        store(node.stores, "words/large", bytes(3 << 20))
        put(node.stores.state, b"large", os.urandom(2 << 20))
        node.stores.state.flush()
        monkeypatch.setattr(asyncio, "sleep", pause)
        await node.rotator.rotate("data")
        await node.finish()
    assert 5 <= sum(pauses) < 6


def test_a_copy_does_not_replace_a_newer_file(path: Path, key: Encryption) -> None:
    with started(path, key) as stores:
        assert stores.keys is not None
        pieces, history = reencrypt(path / "history", stores.keys), HistoryFile(path, stores.keys)
        next(pieces)
        history.replace(b"newer")
        list(pieces)
        assert history.read() == b"newer"


async def test_a_cancellation_waits_for_the_thread() -> None:
    may_end = threading.Event()
    task = asyncio.create_task(finish_in_thread(may_end.wait))
    for _ in range(5):
        await asyncio.sleep(0)
        task.cancel()
    was_done = task.done()
    may_end.set()
    await asyncio.wait([task])
    assert (was_done, task.cancelled()) == (False, True)


# Status


async def test_status_counts_every_byte_once_and_unknown_files_as_plaintext(path: Path, key: Encryption) -> None:
    with serving(path, key) as node:
        assert (await node.rotator.status()).state == "encrypted"
        await node.rotator.rotate("data")
        added = store(node.stores, "words/new")
        files = {file.stat().st_ino: file for file in files_below(path) if ".json" not in file.suffixes}
        encrypted = sum(file.stat().st_size for file in files.values())
        (path / "notes.txt").write_bytes(b"x")
        (path / "data" / "forged").write_bytes(b"THEMISE1\0\0\0\1" + bytes(5000))

        status = await node.rotator.status()

        assert status.coverage is not None
        assert status.keys is not None
        assert (status.state, status.coverage.percent < 100) == ("partial", True)
        assert [file.path for file in status.coverage.plaintext_files] == ["data/forged", "notes.txt"]
        assert (status.coverage.encrypted_bytes, status.coverage.total_bytes) == (encrypted, encrypted + 5013)
        sizes = {"older": encrypted - added.stat().st_size, "newest": added.stat().st_size, "none": 5013}
        assert [usage.size_bytes for usage in status.keys.data_keys] == [sizes["older"], sizes["newest"]]
        assert {one.labels["key"]: one.value for one in node.instruments.encryption_bytes.collect()[0].samples} == sizes
