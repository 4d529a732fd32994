"""A query worker does not take a database that lacks an SST file for a smaller one."""

from __future__ import annotations

from unittest.mock import MagicMock, Mock

import msgspec
import pytest

from server.tests.unit.repair.tables import EVERYTHING, key, largest_table, write
from themis_server.worker.protocol.messages import SnapshotInfo
from themis_server.worker.reads.snapshot import SnapshotSource

pytestmark = pytest.mark.medium


@pytest.fixture
def count_rows(state):
    """Counts the rows of a shard in a new snapshot of one worker; None if they must be read through the node."""
    source = SnapshotSource(state.path.parent)
    if state.binding.keys is not None:
        source.use_keys(state.binding.keys)

    def answer(_request):
        return msgspec.msgpack.encode(SnapshotInfo(state.sequence_number(), {1: 0}, table_bytes=state.table_bytes()))

    def count():
        snapshot = source.snapshot(Mock(call=answer), MagicMock())
        return snapshot and sum(map(len, snapshot.scan(1, 1)))

    return count


def test_it_follows_a_compaction(state, count_rows):
    write(state, {key(1, 0): None})
    assert count_rows() == 2999
    state.compact(*EVERYTHING)
    assert count_rows() == 2999


def test_it_has_no_snapshot_if_a_table_was_deleted(state, count_rows):
    largest_table(state.path).unlink()
    assert count_rows() is None
