"""Runs a function in a helper process, as `asyncio.to_thread` does in a thread.

It is for native code whose time depends on a client's input: such code holds the interpreter lock even in a thread, and
only the end of its process stops it. Each tenant has one call running at a time, so none can occupy all processes.
"""

from __future__ import annotations

import asyncio
import pickle
import signal
from collections.abc import Callable
from functools import lru_cache
from typing import Final, TypeVar, cast
from weakref import WeakValueDictionary

from themis_server.errors import not_ready
from themis_server.worker.processes import offload_process
from themis_server.worker.processes.launcher import ChildProcess
from themis_server.worker.processes.offload_process import LENGTH

T = TypeVar("T")

CPU_S_MAX: Final = 10
MEMORY_BYTES_MAX: Final = 1 << 30
"""This and the time are per call."""
PROCESSES_MAX: Final = 8
_IDLE_S: Final = 60.0
_OUT_OF_MEMORY: Final = (-signal.SIGABRT, -signal.SIGSEGV)
"""How native code ends without heap or stack."""


class OffloadLimitError(Exception):
    """A call needed too much time or memory; the message is the limit."""


async def offload(tenant: str, call: Callable[[], T]) -> T:
    """Return the result of a call that can be pickled and has no effects.

    Raises:
        Exception: what the call raises; `OffloadLimitError`; not_ready if no process could run it.
    """
    reply = await _pool(asyncio.get_running_loop()).exchange(tenant, pickle.dumps((call, CPU_S_MAX)))
    result, error = pickle.loads(reply)
    if error is not None:
        raise _out_of_memory() if isinstance(error, MemoryError) else error
    return cast(T, result)


def _out_of_memory() -> OffloadLimitError:
    return OffloadLimitError(f"{MEMORY_BYTES_MAX >> 20:,} MiB of memory")


class _Process:
    def __init__(self) -> None:
        self.child = ChildProcess(offload_process.__name__, MEMORY_BYTES_MAX, logs=False)  # a panic may quote data
        self._streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def exchange(self, request: bytes) -> bytes:
        if self._streams is None:
            self._streams = await self.child.open_streams()
        reader, writer = self._streams
        writer.write(LENGTH.pack(len(request)) + request)
        return await reader.readexactly(*LENGTH.unpack(await reader.readexactly(LENGTH.size)))


class _Pool:
    """Starts processes on demand, and ends the idle ones."""

    def __init__(self) -> None:
        self._slots = asyncio.Semaphore(PROCESSES_MAX)
        self._tenants: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        self._idle: dict[_Process, float] = {}
        """With the time of their last use."""
        self._reaper: asyncio.Task[None] | None = None

    async def exchange(self, tenant: str, request: bytes) -> bytes:
        async with self._tenants.setdefault(tenant, asyncio.Lock()), self._slots:
            process = await self._acquire()
            try:
                reply = await process.exchange(request)
            except (OSError, EOFError):
                status = await process.child.end()
                if status == -signal.SIGPROF:
                    raise OffloadLimitError(f"{CPU_S_MAX:g} s of CPU time") from None
                if status in _OUT_OF_MEMORY:
                    raise _out_of_memory() from None
                raise not_ready(f"a helper process of the node exited with status {status}; retry") from None
            except BaseException:
                await process.child.end()
                raise
            self._idle[process] = asyncio.get_running_loop().time()
            if self._reaper is None or self._reaper.done():
                self._reaper = asyncio.create_task(self._reap(), name="offload-reaper")
            return reply

    async def _acquire(self) -> _Process:
        while self._idle:
            process, _ = self._idle.popitem()
            if process.child.is_alive:
                return process
            await process.child.end()
        try:
            return _Process()
        except OSError as error:
            raise not_ready(f"the node cannot start a helper process ({error.strerror}); retry") from None

    async def _reap(self) -> None:
        """End each process that has been idle for long, and all when the event loop ends."""
        try:
            while self._idle:
                oldest, used_s = next(iter(self._idle.items()))
                await asyncio.sleep(used_s + _IDLE_S - asyncio.get_running_loop().time())
                if self._idle.get(oldest) == used_s:
                    del self._idle[oldest]
                    await oldest.child.end()
        finally:
            while self._idle:
                await self._idle.popitem()[0].child.end()


@lru_cache(maxsize=1)
def _pool(_loop: asyncio.AbstractEventLoop) -> _Pool:
    return _Pool()
