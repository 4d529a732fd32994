"""A large database is scrubbed and copied by a bulk worker."""

from __future__ import annotations

from contextlib import closing
from random import Random
from unittest.mock import AsyncMock, Mock

import pytest

from server.tests.unit.repair.tables import EVERYTHING, ROWS, damage, key, largest_table, write
from themis_server.repair import ranges
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError
from themis_server.storage.replacement import Replacement
from themis_server.worker.bulk.pool import BulkPool

pytestmark = pytest.mark.medium

SECOND = {one: value for one, value in ROWS.items() if one >= key(2, 0)}


@pytest.fixture
def pool(state, monkeypatch):
    monkeypatch.setattr(ranges, "_LARGE_BYTES", 1)
    monkeypatch.setattr(ranges, "_LOAD_BYTES", 1)
    monkeypatch.setattr(state, "read_slice", Mock(wraps=state.read_slice))
    with closing(BulkPool(state)) as made:
        yield made


async def test_the_node_reads_only_what_the_worker_finds_damaged(state, pool):
    damage(state.path)
    pace = AsyncMock()
    await ranges.verify(list(keys.group_ranges(2)), state, pool, pace)
    assert sum(call.args[0] for call in pace.await_args_list) == len(SECOND) * (23 + 200 + 64)
    assert (state.read_slice.called, state.damage.cause) == (False, None)

    with pytest.raises(CorruptionError):
        await ranges.verify(unread := list(keys.group_ranges(1)), state, pool, pace)
    assert unread[0][0].startswith(b"E")
    assert "checksum" in state.damage.cause


async def test_a_scrub_continues_in_a_new_view_after_a_compaction(state, pool, monkeypatch):
    monkeypatch.setattr(ranges, "_VIEW_OPENINGS_MIN", 0)
    sizes = []

    async def pace(size_bytes):
        sizes.append(size_bytes)
        write(state, {}, [(key(2, 1), key(2, 3000))])
        state.compact(*EVERYTHING)

    await ranges.verify([keys.entity_range(shard, 1) for shard in (1, 2)], state, pool, pace)
    assert (sizes, state.read_slice.called) == ([3000 * sizes[1], 23 + 200 + 64], False)


async def test_writes_before_and_after_each_view_are_kept(state, pool, monkeypatch):
    model, random, run = dict(SECOND), Random(1), pool.run

    def change():
        pairs = {key(2, random.randrange(3100)): random.choice([None, random.randbytes(8)]) for _ in range(300)}
        write(state, pairs)
        model.update(pairs)

    async def run_between_writes(task):
        change()
        result = await run(task)
        change()
        return result

    monkeypatch.setattr(pool, "run", run_between_writes)
    damage(state.path)
    with closing(Replacement(state)) as replacement:
        await ranges.copy(list(keys.group_ranges(2)), replacement, pool, AsyncMock())
        assert replacement.swap(Overlay(state))

    assert dict(state.scan(*EVERYTHING)) == {one: value for one, value in model.items() if value is not None} != SECOND
    assert (state.read_slice.called, state.bulk_loads()) == (False, {})


async def test_the_node_rescues_a_deleted_table_that_no_worker_can_open(state, pool):
    largest_table(state.path).unlink()
    with closing(Replacement(state)) as replacement:
        await ranges.copy(list(keys.group_ranges(2)), replacement, pool, AsyncMock())
        assert dict(replacement.engine.scan(*EVERYTHING)) == SECOND
