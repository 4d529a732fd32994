"""The k-way merge and the external merge sort. Both work on whole batches, and are stable."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack
from typing import Final, Self, TypeAlias

from themis_server.storage.pages import Row
from themis_server.storage.runs.files import temporary_name
from themis_server.storage.runs.pages import Paginator, ascends, key_of, size_of
from themis_server.storage.runs.store import PAGE_BYTES, ROW_BYTES, RunStore

OnDuplicate: TypeAlias = Callable[[bytes, bytes | None, bytes | None], bytes | None]
"""Takes a key, its earlier value and its later one, and returns the value to keep. It must be associative."""

FAN_IN_MAX: Final = 64
"""The runs that are merged at once. Each holds a file descriptor and a page."""


def keep_last(key: bytes, earlier: bytes | None, later: bytes | None) -> bytes | None:
    """Resolve a duplicate key as a second write would."""
    return later


def merge(sources: Iterable[Iterable[list[Row]]], on_duplicate: OnDuplicate = keep_last) -> Iterator[list[Row]]:
    """Merge sources whose keys ascend, holding one batch of each."""
    readers = [filter(None, source) for source in sources]
    heads = {reader: rows for reader in readers if (rows := next(reader, None))}
    while len(heads) > 1:
        bound = min([rows[-1][0] for rows in heads.values()])
        batch: list[Row] = []
        for reader, rows in list(heads.items()):
            if end := bisect_right(rows, bound, key=key_of):
                batch += rows[:end]
                if rest := rows[end:] or next(reader, []):
                    heads[reader] = rest
                else:
                    del heads[reader]
        yield _sorted(batch, on_duplicate)
    for reader, rows in heads.items():
        yield rows
        yield from reader


def merge_runs(runs: RunStore, names: Sequence[str], on_duplicate: OnDuplicate = keep_last) -> Iterator[list[Row]]:
    """Merge any number of runs, in several passes if there are many."""
    if len(names) <= FAN_IN_MAX:
        yield from merge(map(runs.read, names), on_duplicate)
        return
    with ExitStack() as cleanup:
        merged, rest = list[str](), names
        while len(rest) > 1 and len(merged) + len(rest) > FAN_IN_MAX:
            merged.append(temporary_name())
            cleanup.callback(runs.remove, merged[-1])
            runs.write(merged[-1], merge_runs(runs, rest[:FAN_IN_MAX], on_duplicate))
            rest = rest[FAN_IN_MAX:]
        yield from merge_runs(runs, [*merged, *rest], on_duplicate)


class ExternalSort:
    """Sorts rows in bounded memory by spilling runs, which the end of its `with` block removes."""

    def __init__(self, runs: RunStore, memory_bytes: int = 32 << 20, on_duplicate: OnDuplicate = keep_last) -> None:
        self._runs = runs
        self._memory_bytes = memory_bytes
        self._on_duplicate = on_duplicate
        self._rows: list[Row] = []
        self._size_bytes = 0
        self._spills: list[str] = []

    def add(self, rows: Iterable[Row]) -> None:
        """Add a batch of rows in any order."""
        batch = list(rows)
        self._rows += batch
        self._size_bytes += size_of(batch) + ROW_BYTES * len(batch)
        if self._size_bytes >= self._memory_bytes:
            self._spill()

    def _take(self) -> list[Row]:
        rows, self._rows, self._size_bytes = self._rows, [], 0
        return _sorted(rows, self._on_duplicate)

    def _spill(self) -> None:
        self._spills.append(temporary_name())
        self._runs.write(self._spills[-1], [self._take()])

    def sorted(self) -> Iterator[list[Row]]:
        """Yield all rows in key order, once."""
        paginator = Paginator(PAGE_BYTES, ROW_BYTES)
        unspilled = [*paginator.add(self._take()), *paginator.flush()]
        return merge([merge_runs(self._runs, self._spills, self._on_duplicate), unspilled], self._on_duplicate)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for name in self._spills:
            self._runs.remove(name)


def _sorted(rows: list[Row], on_duplicate: OnDuplicate) -> list[Row]:
    rows.sort(key=key_of)
    if ascends(rows):
        return rows
    unique: dict[bytes, bytes | None] = {}
    for key, value in rows:
        unique[key] = on_duplicate(key, unique[key], value) if key in unique else value
    return list(unique.items())
