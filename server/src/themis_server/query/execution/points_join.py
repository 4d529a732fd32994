"""`POINTS()` in a loop: reads the points for many rows at once."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Any, Final

import msgspec

from themis_server.query.buffers.rows import Row
from themis_server.query.execution.row_batches import Batch, RowBatches
from themis_server.query.functions.series import evaluate_points, points_query, points_result
from themis_server.query.run import Run
from themis_server.query.store import SeriesPoints

_CALLS_MAX: Final = 256
_SHRINKAGE: Final = 4


class PointsJoin:
    """Evaluates one call of `POINTS` for each row.

    A call that a batch does not answer, because it is invalid or has many points, is made by itself when its row is
    needed. A row beyond a LIMIT therefore causes no warning or error.
    """

    def __init__(self, run: Run, batches: RowBatches) -> None:
        self._run = run
        self._batches = batches
        self._calls_max = _CALLS_MAX
        """Shrinks whenever a batch is too large, so that few reads are in vain."""

    def __call__(self, rows: Iterator[tuple[Any, Row]]) -> Iterator[tuple[Any, Row]]:
        """Map each ((loop hints, arguments), row) to (result, row)."""
        return chain.from_iterable(map(self._join, self._batches.of(rows)))

    def _join(self, batch: Batch) -> Iterator[tuple[Any, Row]]:
        self._batches.record(len(batch), 0)
        done = 0
        while done < len(batch):
            pages = self._read(batch[done : done + self._calls_max])
            for page, ((hints, _), row) in zip(pages, batch[done : done + len(pages)], strict=True):
                yield points_result(self._run, hints, [page]), row
            if not pages:
                (hints, arguments), row = batch[done]
                yield evaluate_points(self._run, hints, *arguments), row
            done += len(pages) or 1

    def _read(self, batch: Batch) -> Sequence[Sequence[SeriesPoints]]:
        """Return the results of the first rows, possibly of none."""
        if len(batch) < 2:
            return ()
        run, name, queries = self._run, batch[0][0][1][0], []
        if name.__class__ is not str or (collection := run.store.collection(name)) is None:
            return ()
        for (hints, (other, *arguments)), _ in batch:
            if other != name or isinstance(query := points_query(run, hints, *arguments), str):
                break
            queries.append(msgspec.structs.replace(query, may_end_early=False) if query.may_end_early else query)
        if len(queries) < 2:
            return ()
        pages = run.store.points_batch(collection, queries)
        if len(pages) < len(queries):
            self._calls_max = max(len(pages), len(queries) // _SHRINKAGE)
        return pages
