"""What a long-running node would otherwise accumulate."""

from __future__ import annotations

import subprocess
import sys
from contextlib import closing
from pathlib import Path
from unittest.mock import AsyncMock

import pytest

from server.tests.memory_engine import MemoryEngine
from themis_server.metadata.stores.embedded import EmbeddedStore
from themis_server.metadata.stores.protocol import Compacted
from themis_server.statemachine.meta import MetadataChange
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role

MIB = 1 << 20
THREADS_TAKE_TURNS = """
import sys
from concurrent.futures import ThreadPoolExecutor
from themis_server import portability

def task():
    blocks = [b"x" * size for _ in range((16 << 20) // size)]
    return max(blocks, key=id) if len(blocks) > 1 else None  # a live block above the free ones

portability.limit_retained_memory()
size, before = int(sys.argv[1]), portability.memory_of("self").anonymous
threads = [ThreadPoolExecutor(1) for _ in range(6)]
results = [thread.submit(task).result() for thread in threads]
print((portability.memory_of("self").anonymous - before) >> 20)
"""


@pytest.mark.medium
@pytest.mark.parametrize(("block_bytes", "retained_mib_max"), [(16 * MIB, 12), (8192, 48)])
def test_six_threads_that_each_used_16_mib_do_not_keep_them(block_bytes: int, retained_mib_max: int) -> None:
    output = subprocess.check_output([sys.executable, "-c", THREADS_TAKE_TURNS, str(block_bytes)])

    assert int(output) < retained_mib_max


def test_the_raft_log_has_no_large_cache_outside_the_budget(tmp_path: Path) -> None:
    with closing(RocksEngine(tmp_path / "raft", Role.LOG)) as log:
        assert log.property("rocksdb.block-cache-capacity") == MIB


async def test_the_history_of_the_metadata_is_limited_in_bytes_but_has_the_newest_change() -> None:
    store = EmbeddedStore(MemoryEngine(), AsyncMock())
    for revision in range(1, 11):
        store.publish([MetadataChange("/topology", bytes(MIB), revision)])

    assert (await anext(store.watch("/", 6))).revision == 7
    with pytest.raises(Compacted):
        await anext(store.watch("/", 5))

    store.publish([MetadataChange(key, bytes(5 * MIB), 11) for key in ("/a", "/b")])

    assert (await anext(store.watch("/", 10))).key == "/a"
