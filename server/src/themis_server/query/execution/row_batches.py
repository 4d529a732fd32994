"""Groups the outer rows of a loop into batches, whose documents are then looked up together."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import islice
from typing import Any, Final

from themis_server.query.buffers.rows import Row
from themis_server.query.documents.scan import KEYS_FIRST
from themis_server.query.errors import QueryError
from themis_server.query.run import Run
from themis_server.query.spill.space import MemoryWatch
from themis_server.storage.pages import page_capacity

_BATCH_MAX: Final = 2000
_REMOTE_ROWS: Final = 128
_SINGLE_ROWS: Final = 64
"""If a LIMIT may end the loop, so many rows come one by one, and a batch is at most a quarter of those before."""

Batch = list[tuple[Any, Row]]


class RowBatches:
    """Sizes batches by the memory that their rows take, and by the documents that the last one needed."""

    def __init__(self, run: Run, *, may_end_early: bool, wanted: int = 0) -> None:
        """`wanted`: how many rows an ordered scan reads at first, if they come from one."""
        self.may_end_early = may_end_early
        self._starts_singly = may_end_early and run.scatter is None
        self._batch_rows = KEYS_FIRST
        if run.scatter is not None:  # a round costs more than many documents that turn out not to be needed
            self._batch_rows = min(wanted or KEYS_FIRST, _REMOTE_ROWS) if may_end_early else _REMOTE_ROWS
        self._rows = 0
        self._watch = MemoryWatch(run.spill)

    def of(self, rows: Iterator[tuple[Any, Row]], is_done: Callable[[], bool] = lambda: False) -> Iterator[Batch]:
        """Yield batches until the rows end or the caller `is_done`; no row beyond them is consumed."""
        while not is_done():
            batch: Batch = []
            try:
                has_more = self._fill(batch, rows)
            except QueryError:
                yield batch  # a LIMIT may end the query before the row that failed
                raise
            yield batch
            if not has_more:
                return

    def _fill(self, batch: Batch, rows: Iterator[tuple[Any, Row]]) -> bool:
        """Collect the next batch; return False if it is the last."""
        size, watch = self._batch_rows, self._watch
        if self._starts_singly:
            size = 1 if self._rows < _SINGLE_ROWS else min(size, self._rows // 4)
        watch.restart()
        while True:
            wanted = min(size, watch.check_at)
            batch.extend(islice(rows, wanted - len(batch)))
            if len(batch) < wanted:
                return False
            if wanted == size or watch.is_full(wanted):
                return True

    def record(self, rows: int, size: int) -> None:
        """Record that a batch of so many rows needed documents of `size` bytes."""
        self._rows += rows
        self._batch_rows = min(page_capacity(rows, size), 2 * self._batch_rows, _BATCH_MAX)
