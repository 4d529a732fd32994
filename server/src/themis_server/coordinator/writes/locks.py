"""Cluster-wide collection locks, for the query option `exclusive`.

A lock is a lease: a record that its holder rewrites every 2 s. A waiter that sees it unchanged for 10 s takes it over,
so clocks are never compared. A holder that has not renewed recently does so before it writes, and fails if it has lost
the lock.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AsyncExitStack
from typing import Final, TypeAlias
from weakref import WeakValueDictionary

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.observability.log import get_logger
from themis_server.query.errors import Number

Swap: TypeAlias = Callable[[str, bytes, bytes | None, bytes], Awaitable[bytes]]
"""Compare-and-swap of a replicated record: name, fingerprint, expected value, new value; returns the value afterwards.
"""

LEASE_S: Final = 10.0
_RENEWALS: Final = 5
"""Renewals per lease period."""
_POLL_S: Final = 0.02
_TOKEN_BYTES: Final = 16
_log = get_logger(__name__).limited()


class _Lease:
    def __init__(self, name: str, swap: Swap, lease_s: float) -> None:
        self._name = name
        self._swap = swap
        self._lease_s = lease_s
        self._now_s = asyncio.get_running_loop().time
        self._holder = secrets.token_bytes(_TOKEN_BYTES)
        self._value = b""
        self._renewed_s = 0.0
        self._renewing = asyncio.Lock()

    async def _replace(self, expected: bytes) -> bytes:
        """Try to replace `expected` with a new value of this holder; return the value afterwards."""
        began_s, wanted = self._now_s(), self._holder + secrets.token_bytes(_TOKEN_BYTES)
        self._value = self._value or wanted  # so that it is released even if the response is lost
        found = await self._swap(self._name, b"", expected, wanted)
        self._value = found if found.startswith(self._holder) else b""
        if found == wanted:
            self._renewed_s = began_s
        return found

    async def acquire(self, observed: dict[str, tuple[bytes, float]]) -> None:
        while True:
            seen, since_s = observed.get(self._name, (b"", self._now_s()))
            found = await self._replace(seen if self._now_s() - since_s > self._lease_s else b"")
            if self._value:
                observed.pop(self._name, None)
                return
            if found != seen:
                observed[self._name] = found, self._now_s()
            await asyncio.sleep(_POLL_S)

    async def renew(self) -> None:
        async with self._renewing:
            while self._value and self._now_s() - self._renewed_s >= self._lease_s / _RENEWALS:
                await self._replace(self._value)
        if not self._value:
            raise ThemisServerError(
                ErrorCode.QUERY_CONFLICT,
                f"the query lost its exclusive lock: its node could not renew it for {self._lease_s:g} s",
                error_num=int(Number.CONFLICT),
            )

    async def release(self) -> None:
        try:
            while self._value.startswith(self._holder):
                self._value = await self._swap(self._name, b"", self._value, b"")
        except ThemisServerError as error:  # the next query takes it over
            _log.warning("query.lock.kept", code=error.code)


class LockManager:
    """The locks that this node's queries hold or wait for. Event loop only."""

    def __init__(self, swap: Swap, lease_s: float = LEASE_S) -> None:
        self.swap = swap
        self.lease_s = lease_s
        self.holders: set[asyncio.Task[None]] = set()
        self.observed: dict[str, tuple[bytes, float]] = {}
        """The value of each foreign lock and when it was first seen; shared, so that short queries can outwait a lease.
        """
        self._queues: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()

    def queue(self, name: str) -> asyncio.Lock:
        """Return the local queue of a lock, so that only its first waiter polls the shard."""
        return self._queues.setdefault(name, asyncio.Lock())


class HeldLocks:
    """The locks of one query. A separate task holds them, so they are released however the query ends."""

    def __init__(self, locks: LockManager, namespace: str, collections: Sequence[str]) -> None:
        self._locks = locks
        self._leases: list[_Lease] = []
        self._acquired = asyncio.get_running_loop().create_future()
        names = sorted([f"lock\n{namespace}\n{collection}" for collection in collections])
        self._task = asyncio.create_task(self._hold(names), name="query-lock")
        self._is_released = False
        locks.holders.add(self._task)
        self._task.add_done_callback(locks.holders.discard)

    async def acquired(self) -> None:
        """Wait until all locks are held; raises `ThemisServerError`."""
        await asyncio.wait([self._acquired, self._task], return_when=asyncio.FIRST_COMPLETED)
        if not self._acquired.done():
            raise ThemisServerError(ErrorCode.QUERY_STOPPED, "the query ended while it waited for an exclusive lock")
        if (error := self._acquired.result()) is not None:
            raise error

    async def confirm(self) -> None:
        """Ensure that all locks remain held for several more seconds; raises `ThemisServerError`."""
        for lease in self._leases:
            await lease.renew()

    def release(self) -> None:
        """Release the locks, or stop waiting for them."""
        if not self._is_released:
            self._is_released = True
            self._task.cancel()

    async def _hold(self, names: Sequence[str]) -> None:
        locks = self._locks
        async with AsyncExitStack() as stack:
            try:
                for name in names:
                    await stack.enter_async_context(locks.queue(name))
                    lease = _Lease(name, locks.swap, locks.lease_s)
                    stack.push_async_callback(lease.release)
                    await lease.acquire(locks.observed)
                    self._leases.append(lease)
                    stack.callback(asyncio.create_task(self._renew(lease), name="query-lock-renewal").cancel)
            except ThemisServerError as error:
                self._acquired.set_result(error)
                return
            self._acquired.set_result(None)
            await asyncio.Event().wait()

    async def _renew(self, lease: _Lease) -> None:
        while True:
            await asyncio.sleep(self._locks.lease_s / _RENEWALS)
            try:
                await lease.renew()
            except ThemisServerError as error:  # `confirm` fails before the query's next write
                _log.warning("query.lock.unrenewed", code=error.code)
