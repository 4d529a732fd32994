"""Points in a range move: rows that mix series of both shards, and rows of two shards that share a key."""

import random

import pytest

from server.tests.memory_engine import MemoryEngine
from themis_server.statemachine.commands.command import (
    ActivateRules,
    CompactPoints,
    Mutate,
    PointRow,
    SetOwnership,
    Write,
    WriteOp,
    encode_command,
    encode_entry,
)
from themis_server.statemachine.commands.moves import AbortMove, BeginMove, ChecksumKeys, ImportRows, PurgeRows
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.moves import move_rows
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.ownership import Ownership
from themis_server.timeseries.columns import Kind
from themis_server.timeseries.rows import MULTI_SERIES, RawPoints, RowBuilder, decode_rows

LOW = HashRanges([(0, 1 << 63)])
UUIDS = [random.Random(seed).randbytes(16) for seed in range(12)]
OWN, MOVING = [uuid for uuid in UUIDS if uuid in LOW], [uuid for uuid in UUIDS if uuid not in LOW]


def row_of(series):
    builder = RowBuilder()
    for number, uuid in enumerate(series):
        fields = (("value", Kind.FLOAT), ("note", Kind.TEXT)) if number % 2 else (("count", Kind.INTEGER),)
        values = [[uuid[0] / 2, 0.0], ["a", ""]] if number % 2 else [[uuid[0], 7]]
        builder.add(uuid, RawPoints([1, 2], fields, values, {0: [True, False]} if number % 2 else {}))
    ((bucket, row),) = builder.rows()
    return bucket, row


def decoded(row):
    return {
        series: {name: column.values.tolist() for name, column in points.fields.items()}
        for series, points in decode_rows([(1, row)], {}).items()
    }


class Target:
    """A shard with one row of its own, which imports another one under the same key."""

    def __init__(self):
        self.engine, (self.bucket, self.own) = MemoryEngine(), row_of(OWN)
        self.machine = DataMachine(1, self.engine)
        series = tuple(Write(WriteOp.PUT, 5, uuid, b"{}") for uuid in OWN)
        self.apply(ActivateRules(3), SetOwnership(Ownership(1, 1, LOW.pairs)))
        self.apply(Mutate(series, 100, points=(PointRow(5, self.bucket, self.own),)))
        ((self.key, _),) = self.engine.scan(*keys.points_range(1, 5))
        self.moving = row_of(MOVING)[1]
        key = keys.without_shard(self.key)
        self.rows = tuple(move_rows.select(~LOW, [(key, self.moving)]))
        self.apply(BeginMove(2, (~LOW).pairs, False), ImportRows(2, 0, self.rows, None, 0, 0, 0))

    def apply(self, *commands):
        overlay = Overlay(self.engine)
        results = self.machine.apply(1, 1, encode_entry(1, list(map(encode_command, commands))), overlay)
        self.engine.write(overlay)
        return results[-1]


@pytest.fixture
def target():
    return Target()


def test_rows_of_two_shards_with_one_key_are_joined_and_keep_their_checksum(target):
    expected = {}
    move_rows.count(expected, target.rows)
    again = target.apply(ImportRows(2, 1, target.rows, None, 0, 0, 0, reports_tallies=True))

    assert decoded(target.engine.get(target.key)) == decoded(target.own) | decoded(target.moving)
    assert again.tallies == target.apply(ChecksumKeys(2, (target.rows[0][0],))).tallies == expected


def test_a_purge_leaves_the_own_points_of_a_joined_row(target):
    target.apply(AbortMove(2), PurgeRows(2, 100))

    assert decoded(target.engine.get(target.key)) == decoded(target.own)
    assert not target.machine.ownership.has_foreign_rows


def test_a_compaction_that_was_planned_before_a_move_is_ignored(target):
    replaced = ((MULTI_SERIES, int.from_bytes(target.key[-8:])),)
    target.apply(CompactPoints(5, target.bucket, replaced, (), 2), AbortMove(2), PurgeRows(2, 100))
    target.apply(CompactPoints(5, target.bucket, replaced, (), 0))
    assert target.engine.get(target.key) is not None

    target.apply(CompactPoints(5, target.bucket, replaced, (), 2))
    assert target.engine.get(target.key) is None
