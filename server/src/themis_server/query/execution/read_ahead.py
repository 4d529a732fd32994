"""Batches the probes of a loop: a step first runs speculatively for many rows, which caches what it will read."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Any

from themis_server.query.buffers.rows import Row
from themis_server.query.execution.row_batches import Batch, RowBatches
from themis_server.query.run import Run
from themis_server.query.scatter.store import Source

StepCopy = Callable[[Run, Batch], Iterable[Any]]
"""The code of the step with operators of its own, whose caches may fill with guesses."""


class ReadAhead:
    """The operator before one step. It passes its rows on unchanged."""

    def __init__(self, run: Run, batches: RowBatches) -> None:
        assert run.scatter is not None
        self._run = run
        self._store = run.scatter
        self._batches = batches
        self._sources: set[Source] = set()
        self._unused: set[Source] = set()
        """Those that the last batch did not read after all, as when a join has changed to a hash table."""

    def __call__(self, step: StepCopy, rows: Iterator[tuple[Any, Row]]) -> Iterator[tuple[Any, Row]]:
        """Yield the rows."""
        store = self._store
        for batch in filter(None, self._batches.of(rows)):
            loaded_bytes = store.loaded_bytes
            if not self._sources or self._unused != self._sources:
                self._sources |= store.speculate(partial(self._execute, step, batch), self._unused)
            self._batches.record(len(batch), store.loaded_bytes - loaded_bytes)
            before = {source: store.reads[source] for source in self._sources}
            yield from batch
            self._unused = {source for source, reads in before.items() if store.reads[source] == reads}

    def _execute(self, step: StepCopy, batch: Batch) -> None:
        deque(step(self._run.speculative(), batch), maxlen=0)
