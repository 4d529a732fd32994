"""The size of a deleted range is estimated from a bounded read."""

from __future__ import annotations

from contextlib import closing
from random import Random

import pytest

from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.garbage import GarbageLedger
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.rocks_view import RocksView
from themis_server.storage.tuning import Role

pytestmark = pytest.mark.medium

UUIDS = {
    "random": lambda random, number: random.randbytes(16),
    "sequential after an outlier": lambda random, number: (number and (1 << 100) + number).to_bytes(16),
}


@pytest.mark.parametrize("order", UUIDS)
@pytest.mark.parametrize(("count", "size"), [(1, 2 << 20), (100, 10), (4097, 0), (20_000, 0), (10_000, 1000)])
def test_the_estimate_is_close(order, count, size, tmp_path, monkeypatch):
    random, read, page = Random(1), [], RocksView.page
    monkeypatch.setattr(RocksView, "page", lambda *arguments: read.append(page(*arguments)) or read[-1])
    with closing(RocksEngine(tmp_path, Role.STATE)) as state:
        state.garbage, write = GarbageLedger(state), Overlay(state)
        write.pending |= {keys.entity_prefix(1, 1) + UUIDS[order](random, n): bytes(size) for n in range(count)}
        state.write(write)
        write.delete_range(*keys.entity_range(1, 1))
        state.write(write)
        (record,) = state.garbage.records().values()

    assert record.size_bytes == pytest.approx(count * (keys.ENTITY_KEY_BYTES + size), rel=0.15)
    assert sum(map(len, read)) <= min(4096, 1 + (1 << 20) // max(size, 1))
