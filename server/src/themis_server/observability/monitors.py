"""Starts and stops a node's background monitors together."""

from __future__ import annotations

import asyncio
from threading import Lock
from typing import Final, Protocol

import msgspec

from themis_server.clock import Clock
from themis_server.observability.history import INTERVAL_MS, MetricsHistory
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.observability.looplag import LoopLagMonitor, PeriodicTask
from themis_server.observability.sampling import Sampler

__all__ = ["HistoryStore", "Monitors"]

_SAVED_EVERY_S: Final = 60.0
_log = get_logger(__name__).limited()


class HistoryStore(Protocol):
    """Keeps the metrics history across restarts. Calls block, and raise `OSError`."""

    def read(self) -> bytes:
        """Return what was stored last; raises `FileNotFoundError` if nothing was."""

    def replace(self, content: bytes) -> None:
        """Store `content` instead."""


class Monitors:
    """The event loop lag monitor, the garbage collection monitor and the metrics history."""

    def __init__(self, instruments: Instruments, clock: Clock) -> None:
        self.history = MetricsHistory()
        self._store: HistoryStore | None = None
        self._save_lock = Lock()
        self._instruments = instruments
        self._clock = clock
        self._loop_lag = LoopLagMonitor(instruments.event_loop_lag_seconds)
        self._gc = instruments.gc
        self._periodic: list[PeriodicTask] = []

    def start(self, store: HistoryStore) -> None:
        """Start on the running loop."""
        self._store = store
        try:
            self.history.load(store.read())
        except FileNotFoundError:
            pass
        except (OSError, msgspec.MsgspecError) as error:
            _log.warning("history.unread", why=str(error))
        sampler = Sampler(self._instruments, self._clock, self.history)
        self._periodic = [
            PeriodicTask("history", INTERVAL_MS / 1000, sampler.sample),
            PeriodicTask("history-saving", _SAVED_EVERY_S, self._save_soon),
        ]
        for periodic in self._periodic:
            periodic.start()
        self._loop_lag.start()
        self._gc.start()

    def _save_soon(self) -> None:
        asyncio.get_running_loop().run_in_executor(None, self._save, self.history.encode())

    def _save(self, stored: bytes) -> None:
        """Write the history file. It is not essential, so an error such as a full disk is only logged."""
        assert self._store is not None
        with self._save_lock:  # the final save may overlap a periodic one
            try:
                self._store.replace(stored)
            except OSError as error:
                _log.warning("history.unsaved", why=str(error))

    async def stop(self) -> None:
        """Stop the monitors and save the history."""
        self._gc.stop()
        await self._loop_lag.stop()
        for periodic in self._periodic:
            await periodic.stop()
        if self._periodic:  # if never started, nothing was loaded: keep the file
            await asyncio.to_thread(self._save, self.history.encode())
