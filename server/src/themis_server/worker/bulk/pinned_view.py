"""A view that the node pins at an exact log position, and that a bulk worker then reads (see `storage.rewinding`)."""

from __future__ import annotations

import threading
from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING, Any, Final, TypeAlias, TypeVar

from themis_server.observability.log import get_logger
from themis_server.storage.engine import RangeReader, ReadView
from themis_server.storage.errors import EngineError
from themis_server.storage.rewinding import ChangeLog, TooManyChanges
from themis_server.storage.runs.pages import size_of
from themis_server.worker.bulk.tasks import SMALL_BYTES, BulkTasks, LocalSession, Session, WorkerLost
from themis_server.worker.bulk.view_host import ViewHost

if TYPE_CHECKING:
    from themis_server.storage.rocks import RocksEngine

R = TypeVar("R")

_SMALL_ROWS: Final = 10_000
_BEYOND_ALL_KEYS: Final = b"\xff"
_log = get_logger(__name__).limited()


class PinnedView:
    """A view whose long reads are functions, so that they can run elsewhere. This class runs them here. Any thread."""

    def __init__(self, view: ReadView) -> None:
        self._view = view
        self._host: Session[ViewHost] = LocalSession(ViewHost(view))
        self.get = view.get
        self.scan = view.scan

    def prepare(self) -> None:
        """Decide where functions run. Blocks; call it soon, because the cost grows with the writes since the pin."""

    def read(self, function: Callable[[RangeReader], R]) -> R:
        """Return a function of the view. Blocks; raises the errors of a `ReadView`."""
        return self._call(partial(ViewHost.read, function=function))

    def keep(self, create: Callable[[RangeReader], object]) -> None:
        """Create the object that `step` works on, beside the view. Both may also raise `WorkerLost`."""
        self._call(partial(ViewHost.keep, create=create))

    def step(self, method: Callable[[Any], R]) -> R:
        """Return a function of that object."""
        return self._call(partial(ViewHost.step, method=method))

    def _call(self, method: Callable[[ViewHost], R]) -> R:
        return self._host.call(method)

    def release(self) -> None:
        """Release the view without waiting for a worker. Idempotent."""
        self._view.release()
        self._host.close()


class WorkerView(PinnedView):
    """Runs the functions in a worker, unless the ranges are small or no worker can reproduce them."""

    def __init__(self, state: RocksEngine, ranges: Sequence[tuple[bytes, bytes]], bulk: BulkTasks, lane: str) -> None:
        self._watches = state.watches
        self._ranges = ranges
        self._open = partial(bulk.open, lane, ViewHost.open)
        self._preparing = threading.Lock()
        self._changes: ChangeLog | None = ChangeLog(ranges)
        self._watches.add_log(self._changes)
        try:
            super().__init__(state.snapshot())
        except BaseException:
            self._stop_logging()
            raise

    def _stop_logging(self) -> None:
        changes, self._changes = self._changes, None
        if changes is not None:
            self._watches.remove_log(changes)

    def prepare(self) -> None:
        """Hand the view to a worker, once."""
        with self._preparing:
            try:
                if (changes := self._changes) is not None and not self._is_small():
                    self._hand_over(changes)
            except (EngineError, TooManyChanges) as error:
                self._continue_here(error)
            finally:
                self._stop_logging()

    def _is_small(self) -> bool:
        rows_left, bytes_left = _SMALL_ROWS, SMALL_BYTES
        for start, end in self._ranges:
            rows = self._view.page(start, end, rows_left, bytes_left)
            rows_left, bytes_left = rows_left - len(rows), bytes_left - size_of(rows)
            if min(rows_left, bytes_left) <= 0:
                return False
        return True

    def _hand_over(self, changes: ChangeLog) -> None:
        session = self._open()
        try:
            self._stop_logging()
            session.call(partial(ViewHost.rewind, undo=changes.undo(self._view)))
            self._host = session
            self._check_held()  # after that assignment, so that a concurrent release cannot miss the session
        except BaseException:
            session.close()
            raise

    def _check_held(self) -> None:
        """Raise `ViewLost` if the view was released, or the database was reopened or swapped."""
        self._view.get(_BEYOND_ALL_KEYS)

    def _continue_here(self, error: Exception) -> None:
        lost, self._host = self._host, LocalSession(ViewHost(self._view))
        lost.close()
        self._check_held()
        _log.warning("bulk.in_process", why=str(error))

    def read(self, function: Callable[[RangeReader], R]) -> R:
        """Return a function of the view, even if the worker dies."""
        try:
            return super().read(function)
        except WorkerLost as error:
            self._continue_here(error)
            return super().read(function)

    def _call(self, method: Callable[[ViewHost], R]) -> R:
        self.prepare()
        self._check_held()
        return super()._call(method)

    def release(self) -> None:
        """Release the view here and in the worker."""
        super().release()
        self._stop_logging()


PinRanges: TypeAlias = Callable[[Sequence[tuple[bytes, bytes]]], PinnedView]
"""Pins some sorted ranges of the state."""
