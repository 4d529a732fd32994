"""The incomplete write with which a disk has filled up is cut from a write-ahead log, and nothing else is."""

import os
import shutil

import pytest

from themis_server.storage import log_gaps
from themis_server.storage.binding import PLAINTEXT
from themis_server.storage.engine import Overlay
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role


@pytest.mark.parametrize("lacking_bytes", [0, 1, 100_000])
def test_only_an_incomplete_last_record_is_freed(tmp_path, lacking_bytes):
    engine, sizes = RocksEngine(tmp_path / "live", Role.STATE), []
    (log,) = log_gaps.write_ahead_logs(engine.path)
    for key in (b"first", b"last"):
        overlay = Overlay(engine)
        overlay.put(key, bytes(300_000))
        engine.write(overlay)
        engine.sync()
        sizes.append(log.stat().st_size)
    log = shutil.copytree(engine.path, tmp_path / "killed") / log.name
    engine.close()
    os.truncate(log, sizes[1] - lacking_bytes)

    log_gaps.trim(log, PLAINTEXT)

    assert log.stat().st_size == sizes[0 if lacking_bytes else 1]
    engine = RocksEngine(log.parent, Role.STATE)
    assert (engine.get(b"first"), engine.get(b"last")) == (bytes(300_000), None if lacking_bytes else bytes(300_000))
    engine.close()
