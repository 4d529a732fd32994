"""Queues the audit events of a node, and writes them in a thread. A request never waits for the disk."""

from __future__ import annotations

import asyncio
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Final

from themis_server.admin.audit.chain import Chain
from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.records import LOGS, LogName, Record, notice, time_of
from themis_server.clock import Clock
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.security.data_keys import DataKeys

QUEUED_MAX: Final = 10_000
"""Per log."""
REFUSALS_PER_S_MAX: Final = 500
ADDRESS_REFUSALS_PER_S_MAX: Final = 100
_PAUSE_S: Final = 0.02
_RETRY_S: Final = 1.0

_log = get_logger(__name__)


class Recorder:
    """The audit log of this node. Event loop only."""

    def __init__(
        self, directory: Path, bytes_max: int, clock: Clock, instruments: Instruments, keys: DataKeys | None = None
    ) -> None:
        self.chains = {name: Chain(AuditFiles(directory, name, keys), bytes_max, clock) for name in LOGS}
        self._clock = clock
        self._instruments = instruments
        self._thread = ThreadPoolExecutor(1, "audit")
        self._has_events = asyncio.Event()
        self._dropped = Counter[LogName]()
        """Since the last notice of it."""
        self._next_notice_s = 0.0
        self._second = 0
        self._refusals = Counter[str | None]()
        """In this second, by address, and under None in all."""
        self._is_failing = False

    def record(self, record: Record) -> None:
        """Queue an event, or count it as dropped."""
        name = _log_of(record)
        queue = self.chains[name].queue
        if len(queue) >= QUEUED_MAX or (name == "refusals" and not self._admits_refusal(record.address)):
            if not self._dropped:
                self._has_events.set()
            self._dropped[name] += 1
            self._instruments.audit_dropped.labels(name).inc()
            return
        queue.append(record)
        self._instruments.audit_events.labels(name).inc()
        self._has_events.set()

    def _admits_refusal(self, address: str) -> bool:
        if (second := int(self._clock.monotonic_s())) != self._second:
            self._second, self._refusals = second, Counter()
        if self._refusals[None] >= REFUSALS_PER_S_MAX or self._refusals[address] >= ADDRESS_REFUSALS_PER_S_MAX:
            return False
        self._refusals.update((None, address))
        return True

    def failures(self) -> dict[LogName, str]:
        """Return what is wrong with each log that cannot be written."""
        return {
            name: f"the {name} log cannot be written ({chain.failure}); new events wait in memory, "
            f"and {self._dropped[name]:,} were dropped"
            for name, chain in self.chains.items()
            if chain.failure
        }

    async def run(self) -> None:
        """Write events until canceled, and then the rest."""
        try:
            while True:
                self._has_events.clear()
                await self.flush(with_notices=self._clock.monotonic_s() >= self._next_notice_s)
                await asyncio.sleep(_RETRY_S if self._is_failing else _PAUSE_S)
                if not self._is_failing:
                    with suppress(TimeoutError):
                        async with asyncio.timeout(_RETRY_S if self._dropped else None):
                            await self._has_events.wait()
        finally:
            written = self._start_write()
            closed = asyncio.get_running_loop().run_in_executor(self._thread, self._close)
            await asyncio.shield(asyncio.gather(written, closed))

    async def flush(self, *, with_notices: bool = True) -> None:
        """Write what is queued, as far as the disk allows, and `with_notices` how many events were dropped."""
        await asyncio.shield(self._start_write(with_notices=with_notices))
        if self._is_failing and not self.failures():
            await asyncio.shield(self._start_write())  # the notices of what was dropped meanwhile
        failures = self.failures()
        if bool(failures) != self._is_failing:
            self._is_failing = bool(failures)
            self._instruments.audit_failing.set(len(failures) > 0)
            _log.warning("audit.failing" if failures else "audit.recovered", why="; ".join(failures.values()))

    def _start_write(self, *, with_notices: bool = True) -> asyncio.Future[None]:
        for name in [name for name in self._dropped if with_notices and not self.chains[name].failure]:
            self._next_notice_s = self._clock.monotonic_s() + _RETRY_S
            message = f"{self._dropped.pop(name):,} events were dropped: too many came, or the disk took none"
            self.chains[name].queue.append(notice(time_of(self._clock.unix_ms()), message))
        return asyncio.get_running_loop().run_in_executor(self._thread, self._write)

    def _write(self) -> None:
        for chain in self.chains.values():
            chain.write()

    def _close(self) -> None:
        for chain in self.chains.values():
            chain.close()


def _log_of(record: Record) -> LogName:
    """Return the chain of an event. Anybody can cause a rejected request, so it must not displace the others."""
    if record.kind == "administration" and record.status // 100 != 4 and record.status != 507:
        return "administration"
    return "logins" if record.kind == "login" else "data" if record.kind == "data" else "refusals"
