from __future__ import annotations

import faulthandler
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from server.tests.encryption import encrypting_binding
from server.tests.memory_engine import MemoryEngine
from themis_server.storage.binding import PLAINTEXT, Binding
from themis_server.storage.engine import Engine
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role


@pytest.fixture
def no_hang() -> Iterator[None]:
    """Ends the process if RocksDB loops: it holds the GIL, so the usual time limit would not."""
    assert sys.__stderr__ is not None
    faulthandler.dump_traceback_later(120, exit=True, file=sys.__stderr__)
    yield
    faulthandler.cancel_dump_traceback_later()


@pytest.fixture(params=["plaintext", "encrypted"])
def binding(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Binding:
    """Make each binding in turn the default of the databases that a test opens."""
    made = PLAINTEXT if request.param == "plaintext" else encrypting_binding()
    for opener in (RocksEngine, ReadOnlyInstance):
        monkeypatch.setitem(opener.__init__.__kwdefaults__, "binding", made)
    return made


@pytest.fixture(params=["memory", "rocks-state", "rocks-log"])
def engine(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Engine]:
    """Give each engine in turn: what holds for one holds for all."""
    made: Engine
    if request.param == "memory":
        made = MemoryEngine()
    else:
        role = Role.STATE if request.param == "rocks-state" else Role.LOG
        made = RocksEngine(tmp_path / "db", role, block_cache_bytes=1 << 20, write_buffer_bytes=1 << 20)
    yield made
    made.close()
