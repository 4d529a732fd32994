"""A column file merged with later writes equals a scan."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from io import BytesIO
from pathlib import Path
from random import Random
from typing import Any

import msgspec
import pytest

from themis_server.indexes.columnar.column_file import CardinalityExceeded, ColumnFile, ColumnFileBuilder
from themis_server.indexes.derived_files import PLAINTEXT_FILES
from themis_server.query.documents.decoding import FieldReader
from themis_server.query.store import Predicate
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.storage.read_only_instance import ReadOnlyInstance
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.tuning import Role
from themis_server.worker.reads.columns import MergedColumns
from themis_server.worker.reads.snapshot import Snapshot

SHARDS = (1, 2, 3)
VALUES: list[Any] = [None, True, 1, 1.0, "1", -0.0, 0, [1, {"a": 2}], [3, 4], {"b": []}, "Ä\0", 1 << 63, 5e-324]


class _Data:
    """Entities of a collection in three shards, the last of which stays empty."""

    def __init__(self, folder: Path, seed: int) -> None:
        self.random = Random(seed)
        self.engine = RocksEngine(folder / "data", Role.STATE)
        self.written: set[bytes] = set()
        self.change(300)
        self._reader = ReadOnlyInstance(folder / "data", folder / "notes")

    def change(self, count: int) -> list[bytes]:
        """Write and delete; return the keys."""
        overlay, changed = Overlay(self.engine), []
        for _ in range(count):
            last = bytes([self.random.randrange(256), self.random.randrange(2)])
            key = keys.entity_prefix(self.random.choice(SHARDS[:2]), 7) + bytes(14) + last
            if self.random.random() < 0.2:
                overlay.delete(key)
            else:
                document = {name: self.random.choice(VALUES) for name in "abc" if self.random.random() < 0.9}
                overlay.put(key, values.pack(1, msgspec.json.encode(document), self.random.choice(["", "x"])))
            changed.append(key)
        self.engine.write(overlay)
        return list(set(changed))

    def view(self) -> Snapshot:
        assert self._reader.catch_up(self.engine.sequence_number())
        return Snapshot(self._reader, frozenset(SHARDS))


@pytest.fixture(params=range(4))
def data(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[_Data]:
    made = _Data(tmp_path, request.param)
    yield made
    made.engine.close()


def _built(view: Snapshot, path: Path, names: Sequence[str]) -> ColumnFile:
    with PLAINTEXT_FILES.create(path) as file:
        builder = ColumnFileBuilder(file, names, 1000)
        for shard in SHARDS:
            builder.add_shard(shard, view.scan_with_keys(7, shard))
        size = builder.finish()
    assert size == path.stat().st_size
    return ColumnFile(PLAINTEXT_FILES.map(path))


def _scanned(view: Snapshot, names: Sequence[str]) -> list[tuple[Any, ...]]:
    return [row for shard in SHARDS for page in view.scan_values(7, shard) for row in FieldReader(names).of(page)]


def _read(
    columns: MergedColumns, names: Sequence[str], *tests: tuple[int, Predicate]
) -> tuple[int, list[tuple[Any, ...]]]:
    pieces = list(columns.batches(FieldReader(names).of, tests))
    rows = [row for piece in pieces for row in zip(*piece.columns, strict=True)]
    return sum([piece.scanned for piece in pieces]), rows


def _exactly(rows: list[tuple[Any, ...]]) -> str:
    return repr(rows)  # 1, 1.0 and True are equal


def test_merged_columns_equal_a_scan_after_any_writes(data: _Data, tmp_path: Path) -> None:
    view = data.view()
    columns = _built(view, tmp_path / "columns", ["c", "a", "b"])
    changed: list[bytes] = []
    for count in (0, 1, 20, 300):
        changed += data.change(count)
        view = data.view()
        for names in (["a", "b"], ["c"]):
            expected = _scanned(view, names)
            scanned, rows = _read(MergedColumns(columns, names, list(set(changed)), 7, view), names)
            assert (scanned, _exactly(rows)) == (len(expected), _exactly(expected))


def test_the_first_batch_is_short(data: _Data, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("themis_server.worker.reads.columns._FIRST_ROWS", 2)
    view = data.view()
    columns = MergedColumns(_built(view, tmp_path / "columns", ["a"]), ["a"], [], 7, view)
    assert next(columns.batches(FieldReader(["a"]).of, [])).scanned == 2
    assert _exactly(_read(columns, ["a"])[1]) == _exactly(_scanned(view, ["a"]))


def test_a_file_is_rebuilt_from_the_old_one_and_the_delta(data: _Data, tmp_path: Path) -> None:
    names = ["a", "b", "c"]
    columns = _built(data.view(), tmp_path / "0", names)
    for count in (0, 1, 40, 300):
        changed = data.change(count)
        view = data.view()
        path = tmp_path / f"{count}-changed"
        with PLAINTEXT_FILES.create(path) as file:
            builder = ColumnFileBuilder(file, names, 1000, columns)
            MergedColumns(columns, names, changed, 7, view).merge_into(builder)
            builder.finish()
        columns = ColumnFile(PLAINTEXT_FILES.map(path))
        _, rows = _read(MergedColumns(columns, names, [], 7, view), names)
        assert _exactly(rows) == _exactly(_scanned(view, names))


def test_predicates_drop_exactly_the_failing_rows(data: _Data, tmp_path: Path) -> None:
    columns = _built(data.view(), tmp_path / "columns", ["a", "b"])
    changed = data.change(30)
    view = data.view()
    current = MergedColumns(columns, ["a", "b"], changed, 7, view)
    scanned, rows = _read(current, ["a", "b"], (0, lambda a: a == 1), (1, lambda b: b is None))
    expected = _scanned(view, ["a", "b"])
    assert scanned == len(expected)
    assert len(rows) < len(expected)
    passing = [row for row in expected if row[0] == 1 and row[1] is None]
    assert _exactly([row for row in rows if row[0] == 1 and row[1] is None]) == _exactly(passing)


def test_a_high_cardinality_column_is_not_built(data: _Data) -> None:
    builder, view = ColumnFileBuilder(BytesIO(), ["a"], 3), data.view()
    with pytest.raises(CardinalityExceeded):
        builder.add_shard(1, view.scan(7, 1))
