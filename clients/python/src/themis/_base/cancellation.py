"""Interrupts a wait from another thread, task or signal handler."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable, Generator
from contextlib import contextmanager

__all__ = ["CancellationToken", "WaitCanceled"]


class WaitCanceled(Exception):
    """A wait was interrupted on purpose. Unlike a transport failure, this does not count against the node."""


class CancellationToken:
    """A cancellation token for one wait at a time. Once canceled, it stays canceled."""

    def __init__(self) -> None:
        self.is_canceled = False
        self._interrupts: dict[int, Callable[[], object]] = {}
        """By process ID, because a forked child must not shut down its parent's socket."""

    def cancel(self) -> None:
        """Interrupt the current wait and all later ones."""
        self.is_canceled = True
        if (interrupt := self._interrupts.pop(os.getpid(), None)) is not None:
            interrupt()

    @contextmanager
    def interrupting(self, interrupt: Callable[[], object]) -> Generator[None]:
        """Call `interrupt` if the token is canceled before or during the block."""
        self._interrupts[os.getpid()] = interrupt
        try:
            if self.is_canceled:
                self.cancel()
            yield
        finally:
            self._interrupts.clear()

    def raise_if_canceled(self) -> None:
        """Raise WaitCanceled if the token is canceled."""
        if self.is_canceled:
            raise WaitCanceled

    def sleep(self, seconds: float) -> None:
        """Block the thread. Raises WaitCanceled."""
        # Unlike an Event, a bare lock can be released by a signal handler in the waiting thread.
        lock = threading.Lock()
        lock.acquire()
        with self.interrupting(lock.release):
            lock.acquire(timeout=seconds)
        self.raise_if_canceled()
