"""The asyncio driver behind `AsyncThemisClient`: executes the effects that flows yield (see `themis._core.flow`)."""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Sequence
from contextlib import AbstractContextManager
from typing import Any, Final, TypeVar

from themis._core.core import Core
from themis._core.endpoint_verification import verify_endpoints
from themis._core.flow import Effect, FetchToken, Flow, Gather, LoadTopology, Send, Sleep
from themis._core.options import check_token
from themis._core.refresh import load_topology
from themis._core.work import POLL_S, StartedWork
from themis.errors import ClientClosed, ConfigurationError
from themis.hooks import logger
from themis.transport.liveness import ProbeHistory, asend_watched
from themis.transport.message import AsyncTransport

__all__ = ["AsyncDriver"]

_REFRESH_TIMEOUT_S: Final = 5.0
_REFRESH_PAUSE_S: Final = 1.0

_T = TypeVar("_T")


def _retrieve_exception(task: asyncio.Task[str]) -> None:
    # Waiters get the exception themselves; this keeps asyncio from logging it when there are none left.
    if not task.cancelled():
        task.exception()


class AsyncDriver:
    """Runs flows in the calling task. Tasks of one event loop share a driver."""

    def __init__(self, core: Core, transport: AsyncTransport) -> None:
        self.core = core
        self._transport = transport
        self._loop: asyncio.AbstractEventLoop | None = None
        self._loading: asyncio.Task[None] | None = None
        self._fetching: asyncio.Task[str] | None = None
        self._token_fetches: set[asyncio.Task[str]] = set()
        self._fetch_deadline = 0.0
        self._refreshing: asyncio.Task[None] | None = None
        self._verifying: asyncio.Task[None] | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._refreshed_at = -_REFRESH_PAUSE_S
        self._closed = False
        self._work = StartedWork()
        self._probes: dict[str, ProbeHistory] = {}
        core.refresh_wanted = self._refresh_soon

    async def run(self, flow: Flow[_T], *, is_subflow: bool = False) -> _T:
        """Run a flow to completion and return its value.

        `aclose` neither refuses a subflow nor waits for it. Afterwards ClientClosed is thrown into it, so that it can
        record its outcome.
        """
        try:
            if not is_subflow:
                self._work.begin(flow, asyncio.current_task())
            effect = next(flow)
            while True:
                failure: Exception | None = None
                result: Any = None
                try:
                    # Fast path: Send is the only effect of most calls, so skip the extra coroutine.
                    if isinstance(effect, Send) and not self._closed and not effect.request.is_watched:
                        result = await self._transport.asend(effect.request, effect.timeout_s)
                    else:
                        result = await self._execute(effect)
                except Exception as error:
                    failure = error
                # Outside of the except clause, so that what the flow raises has its own context and not this one.
                effect = flow.send(result) if failure is None else flow.throw(failure)
        except StopIteration as stop:
            value: _T = stop.value
            return value
        finally:
            self._work.running.pop(flow, None)
            # Lets a cancelled flow report its end to the hooks.
            flow.close()

    def span(self) -> AbstractContextManager[None]:
        """Make `aclose` wait for a block of several calls. Raises ClientClosed."""
        return self._work.span(asyncio.current_task())

    async def aclose(self) -> None:
        """Refuse new calls, end waiting change feeds, wait for started work, log out, and close the connections."""
        loop = asyncio.get_running_loop()
        try:
            await asyncio.sleep(0)  # lets the tasks begin that were just created
            self._work.is_closing = True
            self.core.feeds.cancel_all()
            # The tasks of an earlier event loop never end.
            while any(task.get_loop() is loop for task in self._work.awaited_by(asyncio.current_task())):
                await asyncio.sleep(POLL_S)
            if self.core.login is not None and not self._closed:
                await self.run(self.core.login.log_out(self.core), is_subflow=True)
        finally:
            await self._shut_down()

    async def _shut_down(self) -> None:
        self._closed = self._work.is_closing = True
        self.core.feeds.cancel_all()
        if self._timer is not None:
            self._timer.cancel()
        if self._loop is asyncio.get_running_loop():
            tasks: list[asyncio.Task[Any]] = [
                task
                for task in (self._loading, *self._token_fetches, self._refreshing, self._verifying)
                if task is not None
            ]
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)
        await self._transport.aclose()

    async def _execute(self, effect: Effect) -> Any:
        if self._closed:
            raise ClientClosed("the client was closed during the call")
        self._check_loop()
        if isinstance(effect, Sleep):
            return await asyncio.sleep(effect.seconds)
        if isinstance(effect, LoadTopology):
            return await self._load_topology(effect.timeout_s)
        if isinstance(effect, FetchToken):
            return await self._fetch_token(effect.stale, effect.timeout_s)
        if isinstance(effect, Gather):
            return await self._gather(effect)
        history = self._probes.setdefault(effect.request.endpoint.url, ProbeHistory())
        return await asend_watched(self._transport, effect.request, effect.timeout_s, history)

    def _check_loop(self) -> None:
        """Drop the tasks and timers of a previous event loop."""
        loop = asyncio.get_running_loop()
        if loop is not self._loop:
            self._loop = loop
            self._loading = self._fetching = self._refreshing = self._verifying = None
            self._token_fetches.clear()
            self._timer = None

    async def _load_topology(self, timeout_s: float) -> None:
        """Load the topology in one shared task. A caller that times out does not cancel it."""
        if timeout_s <= 0:
            return  # the caller is out of time; a doomed load would only delay the other callers' load
        if self._loading is None or self._loading.done():
            self._loading = asyncio.ensure_future(self._load(timeout_s))
        await asyncio.wait({self._loading}, timeout=timeout_s)

    async def _load(self, timeout_s: float) -> None:
        try:
            await self.run(load_topology(self.core, timeout_s), is_subflow=True)
        except ClientClosed:
            # The request itself raises ClientClosed.
            return
        except Exception:
            # A failure in a custom transport; the request itself will hit it and raise it.
            self.core.router.load_failed()
            logger.warning("the topology could not be loaded", exc_info=True)
        self._schedule_refresh()
        self._start_verification()

    async def _fetch_token(self, stale: str | None, timeout_s: float) -> str | None:
        """Fetch the token in one shared task. A caller that times out does not cancel it."""
        core = self.core
        deadline = core.clock() + timeout_s
        while True:
            current = core.token
            if current is not None and current != stale:
                # Another task has fetched a new one meanwhile.
                return current
            now, fetching = core.clock(), self._fetching
            # Abandon a fetch that has hung for longer than the call timeout; a new one may succeed.
            if fetching is None or fetching.done() or now >= self._fetch_deadline:
                self._fetch_deadline = now + core.options.timeout_s
                fetching = self._fetching = asyncio.ensure_future(self._call_token_callback())
                self._token_fetches.add(fetching)
                fetching.add_done_callback(self._token_fetches.discard)
                fetching.add_done_callback(_retrieve_exception)
            await asyncio.wait({fetching}, timeout=max(min(deadline, self._fetch_deadline) - now, 0.0))
            if self._closed:
                # Closing cancelled the fetch, but this call was not cancelled.
                raise ClientClosed("the client was closed during the call")
            if fetching.done():
                return fetching.result()
            if core.clock() >= deadline:
                return None

    async def _call_token_callback(self) -> str:
        core, fetch = self.core, self.core.options.token
        token: object
        if core.login is not None:
            token = self.run(core.login.log_in(core, core.options.timeout_s), is_subflow=True)
        else:
            token = fetch() if callable(fetch) else fetch
        if inspect.isawaitable(token):
            token = await token
        if not isinstance(token, str):
            raise ConfigurationError("the token callback did not return a string")
        # Set here, so that tasks that run before the waiters resume already see it.
        self.core.token = check_token(token)
        return token

    async def _gather(self, effect: Gather) -> Sequence[Any]:
        slots = asyncio.Semaphore(effect.parallel)

        async def value_or_error(flow: Flow[Any]) -> Any:
            async with slots:
                try:
                    return await self.run(flow, is_subflow=True)
                except Exception as error:
                    return error

        return await asyncio.gather(*(value_or_error(flow) for flow in effect.flows))

    # Background refresh: a timer that starts a short-lived task.

    def _schedule_refresh(self) -> None:
        if self._closed or self._loop is None or self.core.router.view is None:
            return
        if self._timer is not None:
            self._timer.cancel()
        # Jittered, so that clients that started together do not refresh together.
        delay_s = self.core.options.refresh_interval_s * (0.75 + self.core.uniform() / 2)
        self._timer = self._loop.call_later(delay_s, self._refresh_now)

    def _refresh_soon(self) -> None:
        if self._closed or self.core.router.view is None:
            return
        self._check_loop()
        assert self._loop is not None
        if self._refreshing is not None and not self._refreshing.done():
            return
        due = self._refreshed_at + _REFRESH_PAUSE_S * (0.5 + self.core.uniform() / 2)
        if self.core.clock() >= due:
            self._refresh_now()
        else:
            if self._timer is not None:
                self._timer.cancel()
            self._timer = self._loop.call_later(due - self.core.clock(), self._refresh_now)

    def _refresh_now(self) -> None:
        if self._closed or (self._refreshing is not None and not self._refreshing.done()):
            return
        self._refreshing = asyncio.ensure_future(self._refresh())

    async def _refresh(self) -> None:
        self._refreshed_at = self.core.clock()
        try:
            await self.run(load_topology(self.core, _REFRESH_TIMEOUT_S), is_subflow=True)
        except ClientClosed:
            return
        except Exception:
            # A failure in a custom transport; the next call will hit it and raise it.
            logger.warning("the topology could not be refreshed", exc_info=True)
        self._schedule_refresh()
        self._start_verification()

    def _start_verification(self) -> None:
        # A separate task: unreachable endpoints are slow, and must not delay a refresh.
        if (
            not self._closed
            and (self._verifying is None or self._verifying.done())
            and self.core.router.unverified_endpoints()
        ):
            self._verifying = asyncio.ensure_future(self._verify())

    async def _verify(self) -> None:
        try:
            await self.run(verify_endpoints(self.core), is_subflow=True)
        except ClientClosed:
            return
        except Exception:
            logger.warning("the advertised endpoints could not be verified", exc_info=True)
