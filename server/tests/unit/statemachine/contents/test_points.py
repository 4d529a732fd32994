"""Time-series points require their series, and are deleted with it."""

from __future__ import annotations

from server.tests.unit.statemachine.harness import DOCUMENT_BYTES_MAX, SHARD, MachineHarness, delete, put
from themis_server.shard.protocol.wire import PointsPart
from themis_server.shard.reads import points
from themis_server.statemachine.commands.command import (
    CompactPoints,
    DropCollection,
    ExpirePoints,
    Mutate,
    MutateResult,
    PointRow,
    SetOwnership,
    Status,
    Write,
)
from themis_server.storage import keys
from themis_server.storage.ownership import Ownership
from themis_server.timeseries.columns import Kind
from themis_server.timeseries.rows import RawPoints, RowBuilder

DAY = 200_000
ALL = PointsPart(SHARD, 0, 1, b"", 1, DAY + 1000, b"", 1 << 20)


def rows(*series: int, bucket: int = DAY) -> tuple[PointRow, ...]:
    gathered = RowBuilder()
    for one in series:
        gathered.add(one.to_bytes(16), RawPoints([5], (("f", Kind.FLOAT),), [[1.5]]))
    return tuple([PointRow(1, bucket, row) for _, row in gathered.rows()])


def append(fed: MachineHarness, *writes: Write, to: tuple[int, ...] = (1,), bucket: int = DAY) -> MutateResult:
    (result,) = fed.entry(Mutate(writes, DOCUMENT_BYTES_MAX, points=rows(*to, bucket=bucket)))
    assert isinstance(result, MutateResult)
    return result


def there(fed: MachineHarness) -> int:
    return len(points.read(fed.engine, ALL).rows)


def test_points_need_their_series() -> None:
    fed = MachineHarness()

    assert append(fed).outcomes == ((Status.SERIES_MISSING, 0),)
    assert append(fed, put(2, expect=(0,))).outcomes[-1].status == Status.SERIES_MISSING
    assert there(fed) == 0
    assert fed.one(delete(2))[0] == Status.NOT_FOUND, "nothing at all was written"

    assert [status for status, _ in append(fed, put(1, expect=(0,))).outcomes] == [Status.CREATED, Status.APPENDED]
    assert append(fed).outcomes[0].status == Status.APPENDED
    assert there(fed) == 2


def test_replicas_of_older_rules_take_no_points() -> None:
    fed = MachineHarness(by_rules=1)
    assert append(fed, put(1)).outcomes == ((Status.RULES_TOO_OLD, 0),) * 2


def test_a_deleted_series_is_noted_where_there_are_points() -> None:
    fed = MachineHarness()
    fed.mutate(put(1), put(2))
    fed.mutate(delete(2))
    assert points.read(fed.engine, ALL).deleted == []
    append(fed)

    _, version = fed.one(delete(1))

    assert points.read(fed.engine, ALL).deleted == [((1).to_bytes(16), version)]
    assert append(fed).outcomes[0].status == Status.SERIES_MISSING


def test_a_dropped_collection_has_no_points() -> None:
    fed = MachineHarness()
    append(fed, put(1))
    fed.entry(DropCollection(1))

    assert there(fed) == 0
    assert append(fed, put(1)).outcomes[-1].status == Status.COLLECTION_DROPPED
    assert not list(fed.engine.scan(*keys.points_range(SHARD, 1)))


def test_old_buckets_expire() -> None:
    fed = MachineHarness()
    append(fed, put(1))
    append(fed, bucket=DAY + 1)

    fed.entry(ExpirePoints(1, DAY + 1))

    assert [place[:4] for place, _ in points.read(fed.engine, ALL).rows] == [(DAY + 1).to_bytes(4)]


def test_rows_are_replaced_together_or_not_at_all() -> None:
    fed = MachineHarness()
    first = append(fed, put(1)).version
    second = append(fed).version
    many, series = bytes(16), (1).to_bytes(16)

    fed.entry(CompactPoints(1, DAY, ((many, first), (many, second + 1)), ((series, second, b"new"),)))
    assert there(fed) == 2

    fed.entry(CompactPoints(1, DAY, ((many, first), (many, second)), ((series, second, b"new"),)))
    assert points.read(fed.engine, ALL).rows == [(DAY.to_bytes(4) + series + second.to_bytes(8), b"new")]


def test_a_shard_takes_no_points_of_series_that_are_another_s() -> None:
    fed = MachineHarness()
    append(fed, put(1))
    fed.entry(SetOwnership(Ownership(1, 7, ((5, 5),))))
    assert type(fed.entry(Mutate((), DOCUMENT_BYTES_MAX, points=rows(1)))[0]).__name__ == "WrongShard"


def test_reads_resume_at_their_cursor_and_return_only_requested_series() -> None:
    fed = MachineHarness()
    append(fed, put(1), put(2), put(3), to=(1, 2, 3))
    for bucket in (DAY, DAY + 3):
        version = append(fed, to=(1, 2), bucket=bucket).version
        blocks = tuple([(one.to_bytes(16), version, b"%d" % one) for one in (1, 2, 3)])
        fed.entry(CompactPoints(1, bucket, ((bytes(16), version),), blocks))

    for wanted in ((), (1, 3), (2,)):
        series = b"".join([one.to_bytes(16) for one in wanted])
        whole = points.read(fed.engine, PointsPart(SHARD, 0, 1, series, 1, DAY + 5, b"", 1 << 20))
        assert len(whole.rows) == 1 + 2 * (len(wanted) or 3)
        assert not whole.more
        pieces, after = [], b""
        while True:
            found = points.read(fed.engine, PointsPart(SHARD, 0, 1, series, 1, DAY + 5, after, 1))
            pieces += found.rows
            if not found.more:
                break
            after = found.rows[-1][0]
        assert pieces == whole.rows
