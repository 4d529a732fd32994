"""The driver's writes to the log and state databases, retried while the disk is full."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator

from themis_server.clock import Clock
from themis_server.replication.log import Log
from themis_server.replication.ports import Observer
from themis_server.storage.engine import Engine, Overlay
from themis_server.storage.errors import DiskFull

_END = object()
_LARGE_BYTES = 256 << 10


class Task:
    """Work in short steps. After a full disk it restarts with the steps that `begin` returns."""

    def __init__(self, begin: Callable[[], Iterator[None]], steps: Iterator[None] | None = None) -> None:
        self._begin = begin
        self.steps = steps or begin()
        self.ended = False

    def step(self) -> None:
        """Run the next step."""
        try:
            self.ended = next(self.steps, _END) is _END
        except DiskFull:
            self.steps = self._begin()
            raise

    def close(self) -> None:
        """Abandon the remaining steps; what they run in the background has ended on return."""
        if isinstance(self.steps, Generator):
            self.steps.close()


class Disk:
    """Writes log batches and applied entries, and reports syncs and stalls to the observer."""

    def __init__(
        self,
        log: Log,
        state: Engine,
        clock: Clock,
        observer: Observer,
        wait_for_space: Callable[[], None] | None,
        *,
        sync: bool,
        has_room: Callable[[int], bool],
    ) -> None:
        self._has_room = has_room
        self._log = log
        self._state = state
        self._clock = clock
        self._observer = observer
        self._wait_for_space = wait_for_space
        self._sync = sync

    def log(self, write: Overlay, entries: int, size_bytes: int, *, must_sync: bool) -> None:
        """Write a batch of `entries` entries and `size_bytes` bytes to the log; sync it if `must_sync`."""
        if size_bytes >= _LARGE_BYTES:
            self._await_room(2 * size_bytes)  # the state follows
        self.retry_while_full(lambda: self._log.commit(write, sync=False), self._log.reopen)
        sync_s = 0.0
        if must_sync and self._sync:
            started_s = self._clock.monotonic_s()
            self._log.sync()
            sync_s = self._clock.monotonic_s() - started_s
        if entries:
            self._observer.logged(entries, size_bytes, sync_s)

    def apply(self, overlay: Overlay) -> None:
        """Make the effects of committed entries visible."""
        if overlay.replaced_bytes >= _LARGE_BYTES:
            self._await_room(sum(map(len, filter(None, overlay.pending.values()))))
        self.retry_while_full(lambda: self._state.write(overlay), self._state.reopen)

    def _await_room(self, size_bytes: int) -> None:
        """Stall before a large write fills the disk, while compactions can still free something."""
        if self._wait_for_space is None or size_bytes < _LARGE_BYTES or self._has_room(size_bytes):
            return
        self._observer.stalled(True)
        while not self._has_room(size_bytes):
            self._wait_for_space()
        self._observer.stalled(False)

    def run_step(self, step: Callable[[], None]) -> None:
        """Run one repeatable step of a replica task, which may write to both databases."""

        def reopen() -> None:
            self._log.reopen()
            self._state.reopen()

        self.retry_while_full(step, reopen)

    def retry_while_full(self, write: Callable[[], None], reopen: Callable[[], None]) -> None:
        """Run `write`, and repeat it unchanged for as long as the disk is full.

        Raft already counts on these entries. A failed attempt leaves in the write-ahead log either an incomplete
        record, which reopening truncates, or the same batch, which is safe to write twice.
        """
        try:
            write()
            return
        except DiskFull:
            if self._wait_for_space is None:
                raise
        self._observer.stalled(True)
        while True:
            self._wait_for_space()
            try:
                reopen()
                write()
            except DiskFull:
                continue
            self._observer.stalled(False)
            return
