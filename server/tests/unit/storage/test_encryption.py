"""What only the encrypting binding must do. The other tests here run on both bindings."""

from __future__ import annotations

import os
import re
import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from server.tests.crash_images import crash_image
from server.tests.encryption import encrypting_binding, files_below, files_with
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES, data_key_number
from themis_server.storage.binding import PLAINTEXT, Binding
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role, options_for

MARKER = b"CONFIDENTIAL"
ALL = (b"\0", b"\xff")
SALT = slice(12, 44)


@pytest.fixture
def encrypted() -> Binding:
    return encrypting_binding()


@pytest.fixture
def engine(tmp_path: Path, encrypted: Binding) -> Iterator[RocksEngine]:
    with closing(RocksEngine(tmp_path / "data", Role.STATE, binding=encrypted)) as opened:
        yield opened


def put(engine: RocksEngine, key: bytes, value: bytes = b"value") -> None:
    overlay = Overlay(engine)
    overlay.put(key, value)
    engine.write(overlay)


def use_every_kind_of_file(path: Path, binding: Binding) -> dict[bytes, bytes]:
    """Leave tables, a log, a staged load, a checkpoint and info logs below `path`; return the checkpoint's pairs."""
    with closing(RocksEngine(path / "data", Role.STATE, binding=binding)) as engine:
        put(engine, b"a" + MARKER, MARKER + os.urandom(3 << 20))
        engine.flush()
        engine.compact(b"a" + MARKER, b"b")
        load = engine.bulk_load("load")
        load.add([(b"b" + MARKER, MARKER)])
        load.finish()
        list(engine.replace([(b"b", b"c")], "load", verify=True))
        put(engine, b"c", MARKER)
        assert ReadOnlyInstance(path / "data", path / "queries", binding=binding).catch_up(engine.sequence_number())
        engine.checkpoint(path / "checkpoint")
        put(engine, b"d", MARKER)
        shutil.copy(max((path / "data").glob("*.log")), path / "unflushed.log")
        return dict(engine.scan(b"a", b"d"))


@pytest.mark.medium
def test_no_file_shows_a_marker_that_plaintext_files_show(tmp_path: Path, encrypted: Binding) -> None:
    use_every_kind_of_file(tmp_path / "plain", PLAINTEXT)
    use_every_kind_of_file(tmp_path / "encrypted", encrypted)

    shown = {file.suffix or file.name.partition("-")[0] for file in files_with(MARKER, tmp_path / "plain")}
    assert shown == {".sst", ".log", "MANIFEST", "LOG"}
    assert files_with(MARKER, tmp_path / "encrypted") == []
    assert {data_key_number(file) for file in files_below(tmp_path / "encrypted")} == {1}
    (info_log,) = files_below(tmp_path / "encrypted" / "queries")
    assert b"RocksDB version" in encrypted.read(info_log)


@pytest.mark.medium
def test_rocksdict_reads_what_python_decrypts_and_the_reverse(tmp_path: Path, encrypted: Binding) -> None:
    for name, source, target in (("a", encrypted, PLAINTEXT), ("b", PLAINTEXT, encrypted)):
        pairs = use_every_kind_of_file(tmp_path / name, source)
        for file in files_below(tmp_path / name / "checkpoint"):
            target.write(file, source.read(file))
        with closing(RocksEngine(tmp_path / name / "checkpoint", Role.STATE, binding=target)) as converted:
            assert dict(converted.scan(*ALL)) == pairs


@pytest.mark.parametrize("role", Role)
def test_both_bindings_run_one_version_with_the_same_options(tmp_path: Path, encrypted: Binding, role: Role) -> None:
    def described(path: Path, binding: Binding) -> tuple[set[frozenset[bytes]], int | None]:
        with closing(RocksEngine(path, role, block_cache_bytes=3 << 20, binding=binding)) as engine:
            cache_bytes = engine.property("rocksdb.block-cache-capacity")
            text = binding.read(max(path.glob("OPTIONS-*")))
        # rocksdict's filter does not name its parameters, and the order within braces depends on the compiler.
        lines = text.replace(b"bloomfilter:10:false", b"bloomfilter").splitlines()
        return {frozenset(re.split(rb"[{;]", line)) for line in lines}, cache_bytes

    assert described(tmp_path / "encrypted", encrypted) == described(tmp_path / "plain", PLAINTEXT)


def test_ingestion_leaves_a_file_as_it_is_and_its_checkpoint_opens(tmp_path: Path, engine: RocksEngine) -> None:
    load = engine.bulk_load("load")
    load.add([(b"a", b"loaded")])
    load.finish()
    (staged,) = (tmp_path / "snapshots").rglob("*.sst")
    before = staged.read_bytes()

    list(engine.replace([(b"a", b"b")], "load"))
    engine.checkpoint(tmp_path / "checkpoint")

    assert staged.read_bytes() == before
    with closing(RocksEngine(tmp_path / "checkpoint", Role.STATE, binding=engine.binding)) as checkpoint:
        assert checkpoint.get(b"a") == b"loaded"


@pytest.mark.parametrize("role", Role)
@pytest.mark.parametrize("header", [b"THEM", bytes(HEADER_BYTES), b"\xff" * (HEADER_BYTES - 1)], ids=len)
def test_a_log_with_an_incomplete_header_is_empty(
    tmp_path: Path, encrypted: Binding, role: Role, header: bytes
) -> None:
    with closing(RocksEngine(tmp_path, role, binding=encrypted)) as engine:
        put(engine, b"a")
    max(tmp_path.glob("*.log")).write_bytes(header)

    with closing(RocksEngine(tmp_path, role, binding=encrypted)) as engine:
        assert dict(engine.scan(*ALL)) == {b"a": b"value"}


def test_a_log_of_only_a_header_does_not_count_as_begun(tmp_path: Path, engine: RocksEngine) -> None:
    put(engine, b"a")
    engine.flush()
    reader = ReadOnlyInstance(tmp_path / "data", tmp_path / "queries", binding=engine.binding)
    max((tmp_path / "data").glob("*.log")).write_bytes(bytes(HEADER_BYTES))

    assert not reader.catch_up(1)


def test_a_reader_follows_a_log_that_it_opened_before_its_header(tmp_path: Path, engine: RocksEngine) -> None:
    reader = ReadOnlyInstance(tmp_path / "data", tmp_path / "queries", binding=engine.binding)
    opened = reader._db
    put(engine, b"a")

    assert reader.catch_up(engine.sequence_number())
    assert (reader.multi_get([b"a"]), reader._db) == ([b"value"], opened)


@pytest.mark.parametrize("role", Role)
@pytest.mark.parametrize("at", [0, 11, 20, 50])
def test_content_behind_a_damaged_header_is_not_dropped(
    tmp_path: Path, encrypted: Binding, role: Role, at: int
) -> None:
    with closing(RocksEngine(tmp_path / "db", role, binding=encrypted)) as engine:
        put(engine, b"a")
        crash_image(tmp_path / "db", tmp_path / "copy")
    log = max((tmp_path / "copy").glob("*.log"))
    damaged = bytearray(log.read_bytes())
    damaged[at] ^= 2
    log.write_bytes(damaged)

    with pytest.raises(EngineError, match=r"header is damaged|not in the keyring"):
        RocksEngine(tmp_path / "copy", role, binding=encrypted)


@pytest.mark.medium
@pytest.mark.usefixtures("no_hang")
@pytest.mark.parametrize("role", Role)
@pytest.mark.parametrize("awkward", ["the noise is a recyclable record", "the ciphertext ends in a zero"])
def test_unwritten_zeros_are_told_from_ciphertext(
    tmp_path: Path, encrypted: Binding, monkeypatch: pytest.MonkeyPatch, role: Role, awkward: str
) -> None:
    with closing(RocksEngine(tmp_path / "db", role, binding=encrypted)) as engine:
        put(engine, b"a")
        crash_image(tmp_path / "db", tmp_path / "copy")
    log = max((tmp_path / "copy").glob("*.log"))
    content = encrypted.read(log)
    monkeypatch.setattr(os, "fsync", lambda _: None)  # for speed
    while True:  # one salt in 256 does it
        encrypted.write(log, content)
        stored = log.read_bytes()
        log.write_bytes(stored + bytes(100))
        if encrypted.read(log)[len(content) + 6] == 5 if "noise" in awkward else stored[-1] == 0:
            break

    with closing(RocksEngine(tmp_path / "copy", role, binding=encrypted)) as engine:
        assert engine.get(b"a") == b"value"


@pytest.mark.medium
def test_no_key_and_offset_is_used_twice(tmp_path: Path, encrypted: Binding) -> None:
    """A salt determines a file's key, so whatever is ever seen under one salt must be a prefix of one byte string."""
    seen: dict[bytes, bytes] = {}

    def observe(path: Path) -> None:
        for file in path.iterdir():
            try:
                stored = file.read_bytes()
            except FileNotFoundError:  # RocksDB has removed it
                continue
            if len(stored) > HEADER_BYTES:
                shorter, longer = sorted((stored, seen.get(stored[SALT], b"")), key=len)
                assert longer.startswith(shorter), file
                seen[stored[SALT]] = longer

    path = tmp_path / "0"
    for crash in range(1, 5):
        with closing(RocksEngine(path, Role.LOG, binding=encrypted)) as engine:
            assert engine.truncated_bytes or crash == 1
            for step in (engine.sync, engine.flush, engine.reopen, engine.sync):
                put(engine, b"a", os.urandom(100_000))
                observe(path)
                step()
                observe(path)
            path = crash_image(path, tmp_path / str(crash))
        torn = max(path.glob("*.log"))
        with torn.open("r+b") as log:
            log.seek(10 * 4096)
            log.write(bytes(4096))
        seen[torn.read_bytes()[SALT]] = torn.read_bytes()

    assert len(seen) > 30


def test_a_log_is_never_recycled(tmp_path: Path, encrypted: Binding) -> None:
    options = options_for(encrypted, Role.STATE, 1 << 20, 1 << 20, 64)
    options._values["recycle_log_file_num"] = 2
    database = encrypted.api.Rdict(str(tmp_path), options)

    def switch_logs() -> None:
        for _ in range(4):
            batch = encrypted.api.WriteBatch(raw_mode=True)
            batch.put(b"a", b"1")
            database.write(batch)
            database.flush(True)

    with pytest.raises(Exception, match="written only once"):
        switch_logs()


def test_a_key_added_while_open_encrypts_new_files(tmp_path: Path, engine: RocksEngine) -> None:
    keys = engine.binding.keys
    assert keys is not None
    put(engine, b"a")
    engine.flush()
    outdated = ReadOnlyInstance(tmp_path / "data", tmp_path / "queries", binding=Binding(DataKeys(keys.by_number)))

    keys.add(2, os.urandom(32))
    put(engine, b"b")
    engine.flush()

    assert [data_key_number(file) for file in sorted((tmp_path / "data").glob("*.sst"))] == [1, 2]
    assert list(dict(engine.scan(*ALL))) == [b"a", b"b"]
    with pytest.raises(EngineError, match="data key 2 is not in the keyring"):
        outdated.catch_up(engine.sequence_number())


def test_another_keyring_opens_nothing(tmp_path: Path, engine: RocksEngine) -> None:
    engine.close()

    with pytest.raises(CorruptionError, match="encrypted with another keyring"):
        RocksEngine(tmp_path / "data", Role.STATE, binding=encrypting_binding())


def test_nothing_opens_without_an_encrypting_environment(tmp_path: Path, encrypted: Binding) -> None:
    with pytest.raises(TypeError, match="EncryptedEnv"):
        encrypted.api.Rdict(str(tmp_path), encrypted.api.Options(raw_mode=True))
