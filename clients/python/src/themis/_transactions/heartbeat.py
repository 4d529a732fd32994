"""Renews the reservation of an attempt in the background, so that it ends soon after its client does."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Awaitable, Callable, Generator
from contextlib import contextmanager, suppress

from themis._core.core import Core
from themis._core.flow import Flow, Sleep
from themis._generated.models import TransactionHandle
from themis._transactions.requests import renew
from themis.errors import ClientClosed

__all__ = ["ReservationHeartbeat"]


class ReservationHeartbeat:
    """The renewals for one attempt. There are none without a reservation, or if its first lease is enough.

    Attributes:
        gap_s: The longest time without a renewal while they were due.
    """

    def __init__(self, core: Core, reservation: TransactionHandle) -> None:
        self.gap_s = 0.0
        self._core = core
        self._token = reservation.token if reservation.renew_every_ms else None
        self._every_s = (reservation.renew_every_ms or 0) / 1000
        self._renewed = core.clock()
        self._until = self._renewed + (reservation.renew_for_ms or 0) / 1000

    @contextmanager
    def in_thread(self, run: Callable[[Flow[None]], None]) -> Generator[None]:
        """Renew while the block runs."""

        def beat(token: str) -> None:
            with suppress(ClientClosed):  # the attempt reports it
                run(self._renewals(token))

        if self._token is not None:
            threading.Thread(target=beat, args=[self._token], name="themis-heartbeat", daemon=True).start()
        try:
            yield
        finally:
            self._stop()

    @contextmanager
    def in_task(self, run: Callable[[Flow[None]], Awaitable[None]]) -> Generator[None]:
        """Renew while the block runs."""

        async def beat(token: str) -> None:
            with suppress(ClientClosed):  # the attempt reports it
                await run(self._renewals(token))

        task = None if self._token is None else asyncio.create_task(beat(self._token), name="themis-heartbeat")
        try:
            yield
        finally:
            self._stop()
            if task is not None:
                task.cancel()

    def _renewals(self, token: str) -> Flow[None]:
        yield Sleep(self._every_s)
        while (began := self._core.clock()) < self._until:
            if (yield from renew(self._core, token)):
                self._record_gap()
            yield Sleep(max(began + self._every_s - self._core.clock(), 0))

    def _record_gap(self) -> None:
        now = min(self._core.clock(), self._until)
        self.gap_s, self._renewed = max(self.gap_s, now - self._renewed), now

    def _stop(self) -> None:
        self._record_gap()
        self._until = self._renewed
