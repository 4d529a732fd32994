"""A real state database whose rows are in one SST file."""

from __future__ import annotations

from contextlib import suppress

import pytest

from server.tests.encryption import encrypting_binding
from server.tests.unit.repair.tables import ROWS, open_state, write
from themis_server.storage.binding import PLAINTEXT
from themis_server.storage.errors import EngineError


@pytest.fixture(params=["plaintext", "encrypted"])
def state(request, tmp_path):
    engine = open_state(tmp_path / "data", PLAINTEXT if request.param == "plaintext" else encrypting_binding())
    write(engine, ROWS)
    engine.flush()
    yield engine
    with suppress(EngineError):  # a failed compaction makes the last flush fail
        engine.close()
