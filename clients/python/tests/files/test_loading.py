"""The import loop: checkpoints, resuming and stable generated keys."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, cast

import pytest

from themis_cli.files.batch_writer import BatchOutcome, BatchWriter
from themis_cli.files.checkpoint import Checkpoint
from themis_cli.files.constraints import Constraints
from themis_cli.files.keys import KeyExtractor
from themis_cli.files.loading import ImportCounts, build_batch, load
from themis_cli.files.reader import RejectedRow, RowChunk
from themis_cli.files.records import TypedTableReader
from themis_cli.files.timestamps import TimestampEncoder


class FakeWriter:
    """An in-memory batch writer that fails from the batch with a given key onward."""

    constraints = Constraints()

    def __init__(self, fails_at: str | None = None) -> None:
        self.documents: dict[str, dict[str, Any]] = {}
        self._fails_at = fails_at

    def put(self, items: Sequence[tuple[str, dict[str, Any]]]) -> BatchOutcome:
        if self._fails_at in dict(items):
            raise ConnectionError
        self.documents.update(items)
        return BatchOutcome(len(items), 0, 0, [])

    def stop(self) -> None:
        self._fails_at = None


def chunks() -> Iterator[RowChunk]:
    for first in range(0, 100, 10):
        rows = list(range(first + 2, first + 12))
        yield RowChunk(rows, [{"_key": str(row), "n": row} for row in rows], [RejectedRow(first + 2, "odd", {})])


def run(memory: FakeWriter, identity: str) -> tuple[ImportCounts, list[RejectedRow]]:
    rejects: list[RejectedRow] = []
    checkpoint = Checkpoint(identity)
    keys, timestamps = KeyExtractor([], 100), TimestampEncoder(TypedTableReader("", lambda: iter(()), ()))
    batches = (build_batch(chunk, keys, None, timestamps) for chunk in chunks())
    counts = load(batches, cast(BatchWriter, memory), checkpoint, rejects.append, lambda _: None)
    checkpoint.delete()
    return counts, rejects


def test_an_import_that_was_interrupted_resumes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    with pytest.raises(ConnectionError):
        run(FakeWriter(fails_at="55"), "a")
    again = FakeWriter()
    counts, rejects = run(again, "a")
    assert sorted(map(int, again.documents)) == list(range(52, 102))
    assert counts == ImportCounts(written=100, rejected=10)
    assert [reject.row for reject in rejects] == [52, 62, 72, 82, 92]
    other = FakeWriter()
    run(other, "another file")
    assert len(other.documents) == 100


def test_equal_rows_have_keys_of_their_own_and_the_same_each_time() -> None:
    def keys() -> list[str]:
        naming = KeyExtractor([], 10)
        return [naming.extract({"a": number % 3}) for number in range(9)]

    assert len(set(keys())) == 9
    assert keys() == keys()
    assert KeyExtractor([], 10).extract({"a": 1, "b": 2}) == KeyExtractor([], 10).extract({"b": 2, "a": 1})
