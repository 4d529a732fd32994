"""What a bulk task may use of a node's storage. The same task runs in a worker, on a thread or in the simulator."""

from __future__ import annotations

import weakref
from collections.abc import Iterable, Sequence
from typing import Protocol

from themis_server.storage.engine import BulkLoad, Engine, RangeReader, ReadView
from themis_server.storage.pages import PagedReader, Row
from themis_server.storage.runs.store import RunStore
from themis_server.storage.view_pages import ViewPages


class Workspace(Protocol):
    """The runs and bulk loads of a node, and its state for reading. Methods raise `EngineError`."""

    runs: RunStore

    def state(self) -> PagedReader:
        """Return a new point-in-time view with every earlier write. It is released with its last reference.

        A replica that is being installed or destroyed shows in part, so the caller must rule that out.
        """
        ...

    def view(self) -> RangeReader:
        """Like `state`, for a reader that chooses the size of each page."""
        ...

    def recent_state(self, since_s: float) -> PagedReader:
        """Like `state`, but it may reuse a view that was opened after a reading of `time.monotonic`."""
        return self.state()

    def bulk_load(self, name: str) -> BulkLoad:
        """Start a bulk load, discarding any previous one of that name."""
        ...

    def build_load(self, name: str, batches: Iterable[Sequence[Row]]) -> int:
        """Write and finish a whole bulk load, or leave none; return the bytes of its keys and values."""
        load = self.bulk_load(name)
        try:
            for rows in batches:
                load.add(rows)
            load.finish()
        except Exception:
            load.discard()
            raise
        return load.size_bytes


class LocalWorkspace(Workspace):
    """The workspace of a task that runs in the process of the engine."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self.runs = engine.runs

    def state(self) -> PagedReader:
        """Return a new point-in-time view."""
        view = self._engine.snapshot()
        weakref.finalize(pages := ViewPages(view), view.release)
        return pages

    def view(self) -> RangeReader:
        """Return a new point-in-time view."""
        return _OwnedView(self._engine.snapshot())

    def bulk_load(self, name: str) -> BulkLoad:
        """Start a bulk load."""
        return self._engine.bulk_load(name)


class _OwnedView:
    def __init__(self, view: ReadView) -> None:
        self.get, self.scan, self.page = view.get, view.scan, view.page
        weakref.finalize(self, view.release)
