"""Streams large query results: a server-side cursor behind a sync or async iterator.

The server expires idle cursors. While a stream is open, a keep-alive thread or task renews the cursor while the
application is busy, and closes it if the stream is abandoned. The keep-alive holds no reference to the stream, so that
the stream can be garbage-collected.
"""

from __future__ import annotations

import asyncio
import threading
import weakref
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import suppress
from typing import Any, Final, Self, TypeAlias

from themis._base.document_type import RowT
from themis._core.core import Core
from themis._core.flow import Flow
from themis._flows.queries import CursorReader
from themis._flows.query_result import QueryWarning, emit_warnings, note_write, warnings_of
from themis._generated.models import QueryExtra, QueryStats
from themis.errors import ClientClosed, EncodingError, ThemisError
from themis.hooks import logger

__all__ = ["AsyncRowStream", "RowStream"]

_IDLE_TTL_S: Final = 60
"""The server's default idle timeout for cursors."""
_RENEWALS_PER_TTL: Final = 3

_Decode: TypeAlias = Callable[[Any], Any] | None
_Run: TypeAlias = Callable[[Flow[Any]], Any]
_AsyncRun: TypeAlias = Callable[[Flow[Any]], Awaitable[Any]]


class _Stream:
    """The state shared by the sync and async streams."""

    def __init__(self, core: Core, reader: CursorReader, decode: _Decode = None) -> None:
        options = core.options.query.options
        ttl_s = options.idle_ttl_s if options is not None and options.idle_ttl_s is not None else _IDLE_TTL_S
        self._renew_after_s = ttl_s / _RENEWALS_PER_TTL
        self._reader = reader
        self._decode = decode
        self._warnings: list[QueryWarning] = []
        self._stats: QueryStats | None = None

    @property
    def warnings(self) -> list[QueryWarning]:
        """The warnings for the rows fetched so far. Each is also issued as a Python warning."""
        return self._warnings

    @property
    def stats(self) -> QueryStats | None:
        """The query's statistics so far; None before the first row."""
        return self._stats

    def _decoded(self, decode: Callable[[Any], Any]) -> Any:
        try:
            return decode(self._reader.rows.popleft())
        except EncodingError as error:
            note_write(error, self._stats)
            raise

    def _note(self, extra: QueryExtra) -> list[QueryWarning]:
        """Record a response's statistics and return its new warnings. Each response repeats the earlier ones."""
        new_warnings = warnings_of(extra)[len(self._warnings) :]
        self._warnings += new_warnings
        self._stats = extra.stats
        return new_warnings


class RowStream(_Stream, Iterator[RowT]):
    """The rows of a query, fetched as they are taken. Also a context manager, which closes it."""

    def __init__(self, core: Core, run: _Run, reader: CursorReader, decode: _Decode = None) -> None:
        super().__init__(core, reader, decode)
        self._run = run
        self._keep_alive: _KeepAlive | None = None

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> RowT:
        reader = self._reader
        while not reader.rows:
            if reader.is_exhausted:
                raise StopIteration
            emit_warnings(self._note(self._fetch()))
        row: RowT = reader.rows.popleft() if self._decode is None else self._decoded(self._decode)
        return row

    def _fetch(self) -> QueryExtra:
        if self._keep_alive is not None:
            return self._keep_alive.fetch()
        extra: QueryExtra = self._run(self._reader.fetch())
        if self._reader.is_open:
            self._keep_alive = _KeepAlive(self._run, self._reader, self._renew_after_s)
            weakref.finalize(self, self._keep_alive.stop).atexit = False
        return extra

    def close(self) -> None:
        """End the query; the stream is at its end."""
        if self._keep_alive is not None:
            self._keep_alive.close()
        else:
            self._run(self._reader.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class _KeepAlive:
    """A thread that keeps a cursor alive until it is closed or abandoned."""

    def __init__(self, run: _Run, reader: CursorReader, renew_after_s: float) -> None:
        self._run = run
        self._reader = reader
        self._renew_after_s = renew_after_s
        self._lock = threading.Lock()
        self._is_fresh = False
        self._stopping = threading.Event()
        threading.Thread(target=self._maintain, name="themis-rows", daemon=True).start()

    def fetch(self) -> QueryExtra:
        """Fetch rows, serialized with renewals."""
        with self._lock:
            self._is_fresh = True
            extra: QueryExtra = self._run(self._reader.fetch())
        if not self._reader.is_open:
            self.stop()
        return extra

    def close(self) -> None:
        """Close the cursor."""
        with self._lock:
            self._run(self._reader.close())
        self.stop()

    def stop(self) -> None:
        """Stop the thread, which closes the cursor if it is still open."""
        self._stopping.set()

    def _maintain(self) -> None:
        with suppress(ClientClosed):
            while not self._stopping.wait(self._renew_after_s):
                with self._lock:
                    if not self._is_fresh:
                        self._try(self._reader.renew())
                    self._is_fresh = False
            with self._lock:
                self._try(self._reader.release())

    def _try(self, flow: Flow[None]) -> None:
        try:
            self._run(flow)
        except ClientClosed:
            raise
        except ThemisError as error:
            _log_keep_alive_failure(error)


class AsyncRowStream(_Stream, AsyncIterator[RowT]):
    """The rows of a query, fetched as they are taken. Also an async context manager, which closes it."""

    def __init__(self, core: Core, run: _AsyncRun, reader: CursorReader, decode: _Decode = None) -> None:
        super().__init__(core, reader, decode)
        self._run = run
        self._keep_alive: _AsyncKeepAlive | None = None

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> RowT:
        reader = self._reader
        while not reader.rows:
            if reader.is_exhausted:
                raise StopAsyncIteration
            emit_warnings(self._note(await self._fetch()))
        row: RowT = reader.rows.popleft() if self._decode is None else self._decoded(self._decode)
        return row

    async def _fetch(self) -> QueryExtra:
        if self._keep_alive is not None:
            return await self._keep_alive.fetch()
        extra: QueryExtra = await self._run(self._reader.fetch())
        if self._reader.is_open:
            self._keep_alive = _AsyncKeepAlive(self._run, self._reader, self._renew_after_s)
            weakref.finalize(self, self._keep_alive.stop).atexit = False
        return extra

    async def aclose(self) -> None:
        """End the query; the stream is at its end."""
        if self._keep_alive is not None:
            await self._keep_alive.close()
        else:
            await self._run(self._reader.close())

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()


class _AsyncKeepAlive:
    """A task that keeps a cursor alive until it is closed or abandoned."""

    def __init__(self, run: _AsyncRun, reader: CursorReader, renew_after_s: float) -> None:
        self._run = run
        self._reader = reader
        self._renew_after_s = renew_after_s
        self._lock = asyncio.Lock()
        self._is_fresh = False
        self._stopping = asyncio.Event()
        self._loop = asyncio.get_running_loop()
        self._task = self._loop.create_task(self._maintain(), name="themis-rows")

    async def fetch(self) -> QueryExtra:
        """Fetch rows, serialized with renewals."""
        async with self._lock:
            self._is_fresh = True
            extra: QueryExtra = await self._run(self._reader.fetch())
        if not self._reader.is_open:
            await self._end()
        return extra

    async def close(self) -> None:
        """Close the cursor."""
        async with self._lock:
            await self._run(self._reader.close())
        await self._end()

    async def _end(self) -> None:
        self._stopping.set()
        await asyncio.wait({self._task})

    def stop(self) -> None:
        """Stop the task, which closes the cursor if it is open. Thread-safe, since the garbage collector calls it."""
        # The event loop, and the task with it, may be gone.
        with suppress(RuntimeError):
            self._loop.call_soon_threadsafe(self._stopping.set)

    async def _maintain(self) -> None:
        with suppress(ClientClosed):
            while not await self._wait_for_stop():
                async with self._lock:
                    if not self._is_fresh:
                        await self._try(self._reader.renew())
                    self._is_fresh = False
            async with self._lock:
                await self._try(self._reader.release())

    async def _wait_for_stop(self) -> bool:
        with suppress(TimeoutError):
            return await asyncio.wait_for(self._stopping.wait(), self._renew_after_s)
        return False

    async def _try(self, flow: Flow[None]) -> None:
        try:
            await self._run(flow)
        except ClientClosed:
            raise
        except ThemisError as error:
            _log_keep_alive_failure(error)


def _log_keep_alive_failure(error: ThemisError) -> None:
    # The next fetch, if there is one, raises the error or opens another cursor.
    logger.debug("could not renew or close a query cursor: %s", error)
