"""Points round-trip through rows, blocks, and a mix of both."""

from __future__ import annotations

import json
from random import Random
from typing import Any

import msgspec
import numpy as np
import pytest

from themis_server.shard.protocol.wire import PointsResult
from themis_server.timeseries.blocks import decode_block
from themis_server.timeseries.compaction import compaction_steps
from themis_server.timeseries.json_input import parse_points, parse_samples
from themis_server.timeseries.points import Points
from themis_server.timeseries.reading import EVERYTHING, PointDecoder, read_bucket
from themis_server.timeseries.rows import DAY_NS, MULTI_SERIES, CorruptPoints, RowBuilder, check, filter_row

A, B, C = bytes([1] * 16), bytes([2] * 16), bytes([3] * 16)
Written = dict[bytes, dict[int, dict[str, Any]]]


def place(series: bytes, version: int) -> bytes:
    return series + version.to_bytes(8)


def as_rows(points: Points) -> dict[int, dict[str, Any]]:
    """Return points as rows."""
    found: dict[int, dict[str, Any]] = {time: {} for time in points.times.tolist()}
    for name, column in points.fields.items():
        for at, (time, value) in enumerate(zip(points.times.tolist(), column.values.tolist(), strict=True)):
            if column.present is None or column.present[at]:
                found[time][name] = value
    return found


def gather(series: bytes, times: list[int], values: dict[str, list[Any]], into: RowBuilder | None = None) -> RowBuilder:
    gathered = into or RowBuilder()
    points = parse_points([0] * len(times), "ms", values)
    gathered.add(series, points._replace(times=times))
    return gathered


class Bucket:
    """The rows of a bucket, as a shard has them, and what was written to it."""

    def __init__(self) -> None:
        self.rows: dict[bytes, bytes] = {}
        self.written: Written = {}
        self.deleted: dict[bytes, int] = {}
        self.version = 0

    def write(self, random: Random) -> None:
        gathered = RowBuilder()
        for series in random.sample([A, B, C], random.randint(1, 3)):
            times = [random.randrange(200) for _ in range(random.randint(1, 8))]
            names = random.sample(["f", "i", "b", "t"], random.randint(1, 4))
            values = {name: [_value(name, random) for _ in times] for name in names}
            gather(series, times, values, gathered)
            points = self.written.setdefault(series, {})
            for at, time in enumerate(times):
                new = {name: column[at] for name, column in values.items() if column[at] is not None}
                points.setdefault(time, {}).update(new)
        ((_, row),) = gathered.rows()
        check(row)
        self.version += 1
        self.rows[place(MULTI_SERIES, self.version)] = row

    def delete(self, series: bytes) -> None:
        self.version += 1
        self.deleted[series] = self.version
        self.written.pop(series, None)

    def compact(self, *, is_over: bool, until: int | None = None) -> None:
        for step in list(compaction_steps(sorted(self.rows.items()), self.deleted, is_over=is_over))[:until]:
            for series, version in step.replaced:
                del self.rows[place(series, version)]
            for series, version, block in step.blocks:
                assert place(series, version) not in self.rows, "it would take the place of other points"
                self.rows[place(series, version)] = block

    def read(self) -> Written:
        found = dict(read_bucket(sorted(self.rows.items()), self.deleted))
        return {series: as_rows(points) for series, points in found.items()}


def _value(name: str, random: Random) -> Any:
    if random.random() < 0.2:
        return None
    values = {"f": random.random(), "i": random.randint(-(1 << 63), (1 << 63) - 1), "b": random.random() < 0.5}
    return values.get(name, random.choice(["", "a", "ä\0b"]))


@pytest.mark.medium
@pytest.mark.parametrize("seed", range(60))
def test_compaction_preserves_the_points(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("themis_server.timeseries.compaction._STEP_BYTES", 1)  # a step for each block
    random, bucket = Random(seed), Bucket()
    for _ in range(40):
        event = random.random()
        if event < 0.7:
            bucket.write(random)
        elif event < 0.75:
            bucket.delete(random.choice([A, B, C]))
        else:
            bucket.compact(is_over=random.random() < 0.3, until=random.choice([1, 2, None]))
        assert bucket.read() == bucket.written
    bucket.compact(is_over=True)
    assert len(bucket.rows) == len(bucket.written), "each series is one block"
    assert bucket.read() == bucket.written


@pytest.mark.parametrize("seed", range(10))
def test_rows_of_the_same_series_and_fields_are_read_as_they_were_written(seed: int) -> None:
    random, bucket = Random(seed), Bucket()
    for turn in range(30):
        gathered = RowBuilder()
        for series in (A, B):
            time, value = turn if random.random() < 0.95 else random.randrange(30), random.random()
            gather(series, [time], {"f": [value], "i": [turn]}, gathered)
            bucket.written.setdefault(series, {})[time] = {"f": value, "i": turn}
        bucket.version += 1
        bucket.rows[place(MULTI_SERIES, bucket.version)] = gathered.rows()[0][1]
        if random.random() < 0.1:
            bucket.delete(random.choice([A, B]))
        found = bucket.read()
        assert found == bucket.written
        assert all(list(points) == sorted(points) for points in found.values())


@pytest.mark.parametrize("seed", range(20))
def test_a_point_of_each_of_many_series_is_written_as_if_they_came_alone(seed: int) -> None:
    random = Random(seed)
    series = random.choices([A, B, C, bytes([4] * 16)], k=9)
    times = [[random.randrange(-5, 5)] for _ in series]
    columns: list[dict[str, list[Any]]] = [
        {"i": [random.randrange(9)], "t": [random.choice("a]é")], "f": [random.random()], "b": [random.random() < 0.5]}
        for _ in series
    ]
    alone = RowBuilder()
    for uuid, time, values in zip(series, times, columns, strict=True):
        alone.add(uuid, parse_points(time, "s", values))
    tags = [{"host": f'"}}]{at}'} for at in range(len(series))]
    sent = [
        {"values": dict(random.sample(list(values.items()), 4)) if at else values, "time": times[at], "tags": tags[at]}
        for at, values in enumerate(columns)
    ]

    found = parse_samples(json.dumps(sent, indent=seed % 2 or None, ensure_ascii=False).encode(), "s", len(series))

    assert found is not None
    known = list(dict.fromkeys(series))
    owners = np.array([known.index(uuid) for uuid in series])
    assert found[1].rows(known, owners, np.arange(len(series))) == alone.rows()
    assert list(map(json.loads, found[0])) == tags


@pytest.mark.parametrize(
    ("times", "columns"),
    [
        ([[1], [1, 2]], [{"a": [1]}, {"a": [1, 2]}]),
        ([[1], ["2026-01-01"]], [{"a": [1]}, {"a": [1]}]),
        ([[1], [1 << 62]], [{"a": [1]}, {"a": [1]}]),
        ([[1], [2]], [{"a": [1]}, {"b": [1]}]),
        ([[1], [2]], [{"a": [1]}, {"a": [1], "b": [1]}]),
        ([[1], [2]], [{"a": [1]}, {"a": [1.5]}]),
        ([[1], [2]], [{"a": [1]}, {"a": [None]}]),
        ([[1], [2]], [{"a": [1]}, {"a": []}]),
        ([[1], [2]], [{"": [1]}, {"": [1]}]),
    ],
)
def test_series_with_different_fields_skip_the_fast_path(times: list[list[Any]], columns: list[dict[str, Any]]) -> None:
    sent = [{"time": time, "values": values} for time, values in zip(times, columns, strict=True)]
    assert parse_samples(json.dumps(sent).encode(), "ms", 9) is None


_SAMPLE = b'{"time":[1],"values":{"a":[1],"b":[2]}}'


@pytest.mark.parametrize(
    "odd",
    [
        b"1",
        b"[]",
        b'{"time":[1]}',
        b'{"values":{"a":[1],"b":[2]}}',
        _SAMPLE.replace(b'"time":[1]', b'"time":1'),
        _SAMPLE.replace(b'"time"', b'"time":[2],"time"'),
        _SAMPLE.replace(b'"time"', b'"more":1,"time"'),
        _SAMPLE.replace(b"[2]", b"2"),
        _SAMPLE.replace(b"[2]", b'["x","y"]'),
        _SAMPLE.replace(b"[2]", b'["\xff"]'),
        _SAMPLE.replace(b'"b"', b'"a"'),
        b'{"time":[1],"values":[1]}',
    ],
)
def test_what_is_odd_is_left_to_the_decoder(odd: bytes) -> None:
    for pair in ((_SAMPLE, odd), (odd, _SAMPLE), (odd, odd)):
        assert parse_samples(b"[%b,%b]" % pair, "ms", 2) is None


@pytest.mark.parametrize(("count", "are_read"), [(0, False), (1, False), (2, True), (3, True), (4, False)])
def test_a_few_samples_use_the_fast_path(count: int, are_read: bool) -> None:
    assert (parse_samples(b"[%b]" % b",".join([_SAMPLE] * count), "ms", 3) is not None) is are_read


def test_regular_readings_compress_well() -> None:
    random, times = Random(1), [minute * 60 * 10**9 for minute in range(1440)]
    gathered = gather(A, times, {"celsius": [round(random.gauss(21, 0.5), 1) for _ in times]})
    ((_, row),) = gathered.rows()

    (step,) = compaction_steps([(place(MULTI_SERIES, 1), row)], {}, is_over=True)

    ((_, _, block),) = step.blocks
    assert len(block) < 2.6 * len(times)


def test_points_of_several_days_are_a_row_each() -> None:
    gathered = gather(A, [5, DAY_NS + 1, 7, -1], {"f": [1.0, 2.0, None, 4.0], "t": ["a", "b", "c", "d"]})
    gather(B, [DAY_NS], {"f": [9.0], "t": ["e"]}, gathered)

    rows = gathered.rows()

    assert len(rows) == 3
    stored = [(bucket.to_bytes(4) + place(MULTI_SERIES, 1), row) for bucket, row in sorted(rows)]

    decoder = PointDecoder(1, {A: 0, B: 1}, (-10, DAY_NS + 1), EVERYTHING)
    decoder.feed(0, PointsResult("leader", 0, 1, stored, more=False, deleted=[]))
    found = decoder.decode()
    assert as_rows(found[0]) == {-1: {"f": 4.0, "t": "d"}, 5: {"f": 1.0, "t": "a"}, 7: {"t": "c"}}
    assert as_rows(found[1]) == {DAY_NS: {"f": 9.0, "t": "e"}}


def test_a_row_that_was_read_before_its_compaction_does_not_undo_a_later_write() -> None:
    rows = [
        (place(MULTI_SERIES, version), gather(A, times, {"f": [float(version)] * len(times)}).rows()[0][1])
        for version, times in ((1, [1, 2, 3]), (2, [2, 3]), (3, [3]))
    ]
    ((_, ((_, version, block),)),) = compaction_steps(rows[:2], {}, is_over=False)

    found = dict(read_bucket([rows[0], rows[2], (place(A, version), block)], {}))

    assert as_rows(found[A]) == {1: {"f": 1.0}, 2: {"f": 2.0}, 3: {"f": 3.0}}


def test_a_series_is_not_found_across_two_others_in_a_header() -> None:
    gathered = gather(A, [1], {"f": [1.0]})
    gather(B, [2], {"f": [2.0]}, gathered)
    assert filter_row(gathered.rows()[0][1], frozenset([A[:8] + B[:8]])) == b""


def test_others_are_left_out_of_a_row() -> None:
    gathered = gather(A, [3, 1], {"f": [1.0, None]})
    gather(B, [2], {"f": [5.0]}, gathered)
    gather(C, [2, 4], {"i": [5, 6], "t": ["x", None]}, gathered)
    ((_, row),) = gathered.rows()

    few = filter_row(row, frozenset([A, C]))

    check(few)
    found = dict(read_bucket([(place(MULTI_SERIES, 1), few)], {}))
    assert {series: as_rows(points) for series, points in found.items()} == {
        A: {1: {}, 3: {"f": 1.0}},
        C: {2: {"i": 5, "t": "x"}, 4: {"i": 6}},
    }
    assert filter_row(row, frozenset([bytes(15) + b"\7"])) == b""


def test_a_field_of_several_types_is_one_column() -> None:
    rows = []
    for version, value in enumerate([1, 2.5, True, "x"], 1):
        ((_, row),) = gather(A, [version], {"v": [value]}).rows()
        rows.append((place(MULTI_SERIES, version), row))

    assert as_rows(dict(read_bucket(rows[:2], {}))[A]) == {1: {"v": 1.0}, 2: {"v": 2.5}}
    assert [point["v"] for point in as_rows(dict(read_bucket(rows, {}))[A]).values()] == [1, 2.5, True, "x"]


def test_a_block_of_several_types_is_one_of_strings_for_the_release_before() -> None:
    rows = [
        (place(MULTI_SERIES, time), gather(A, [time], {"v": [value]}).rows()[0][1])
        for time, value in enumerate([2.5, True, "x"], 1)
    ]
    (step,) = compaction_steps(rows, {}, is_over=True)
    ((_, _, block),) = step.blocks

    released = msgspec.defstruct("Block", ["count", "times", "columns"], array_like=True)
    as_released = block[:1] + msgspec.msgpack.encode(msgspec.msgpack.decode(block[1:], type=released))

    assert decode_block(as_released).fields["v"].values.tolist() == ["2.5", "true", "x"]
    assert decode_block(block).fields["v"].values.tolist() == [2.5, True, "x"]


def test_an_invalid_row_is_rejected() -> None:
    ((_, row),) = gather(A, [1], {"f": [1.0]}).rows()
    for wrong in (b"", b"\2" + row[1:], row[:-3], row[:5] + row[21:]):
        with pytest.raises((CorruptPoints, ValueError)):
            check(wrong)
