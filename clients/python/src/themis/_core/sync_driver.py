"""The blocking driver behind `ThemisClient`: executes the effects that flows yield (see `themis._core.flow`)."""

from __future__ import annotations

import inspect
import os
import threading
import time
import weakref
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import AbstractContextManager
from contextvars import copy_context
from typing import Any, Final, TypeVar

from themis._core.core import Core
from themis._core.endpoint_verification import verify_endpoints
from themis._core.flow import Effect, FetchToken, Flow, Gather, LoadTopology, Send, Sleep
from themis._core.options import check_token
from themis._core.refresh import load_topology
from themis._core.work import POLL_S, StartedWork
from themis.errors import ClientClosed, ConfigurationError
from themis.hooks import logger
from themis.transport.message import Transport

__all__ = ["SyncDriver"]

_REFRESH_TIMEOUT_S: Final = 5.0
_REFRESH_PAUSE_S: Final = 1.0

_T = TypeVar("_T")


class _TokenFetch:
    """A call of the token callback in progress, and the deadline until which other threads wait for it."""

    __slots__ = ("deadline", "done")

    def __init__(self, deadline: float) -> None:
        self.done = threading.Event()
        self.deadline = deadline


class SyncDriver:
    """Runs flows in the calling thread. Threads share one driver."""

    def __init__(self, core: Core, transport: Transport) -> None:
        self.core = core
        self._transport = transport
        self._closed = False
        self._work = StartedWork()
        self._init_threading()
        core.refresh_wanted = self._wake_refresher

    def _init_threading(self) -> None:
        """Create the threading state, which is per process."""
        self._loading = threading.Lock()
        self._token_lock = threading.Lock()
        # Reentrant: a signal handler may close the client in the thread that holds it.
        self._start_lock = threading.RLock()
        self._token_fetch: _TokenFetch | None = None
        self._workers: ThreadPoolExecutor | None = None
        self._refresher: _Refresher | None = None
        # Set last: a thread that sees the current PID uses the state above.
        self._pid = os.getpid()

    def _check_fork(self) -> None:
        """Reset the state in a forked child, which lacks the parent's threads and could never release their locks."""
        if self._pid != os.getpid():
            self._init_threading()
            self._work.running = {work: one for work, one in self._work.running.items() if one == threading.get_ident()}

    def run(self, flow: Flow[_T], *, is_subflow: bool = False) -> _T:
        """Run a flow to completion and return its value.

        `close` neither refuses a subflow nor waits for it. Afterwards ClientClosed is thrown into it, so that it can
        record its outcome.
        """
        try:
            if not is_subflow:
                self._work.begin(flow, threading.get_ident())
            effect = next(flow)
            while True:
                failure: Exception | None = None
                result = None
                try:
                    result = self._execute(effect)
                except Exception as error:
                    failure = error
                # Outside of the except clause, so that what the flow raises has its own context and not this one.
                effect = flow.send(result) if failure is None else flow.throw(failure)
        except StopIteration as stop:
            value: _T = stop.value
            return value
        finally:
            self._work.running.pop(flow, None)
            # Lets an interrupted flow report its end to the hooks.
            flow.close()

    def span(self) -> AbstractContextManager[None]:
        """Make `close` wait for a block of several calls. Raises ClientClosed."""
        return self._work.span(threading.get_ident())

    def close(self) -> None:
        """Refuse new calls, end waiting change feeds, wait for started work, log out, and close the connections."""
        self._work.is_closing = True
        try:
            self.core.feeds.cancel_all()
            self._check_fork()
            while self._work.awaited_by(threading.get_ident()):
                time.sleep(POLL_S)
            if self.core.login is not None and not self._closed:
                self.run(self.core.login.log_out(self.core), is_subflow=True)
        finally:
            self._shut_down()

    def _shut_down(self) -> None:
        self._closed = True
        with self._start_lock:
            if self._refresher is not None:
                self._refresher.stop()
            # Dropping the pool ends its threads. `shutdown` takes a lock that this thread may hold in a signal handler.
            self._workers = None
        self._transport.close()

    def _execute(self, effect: Effect) -> Any:
        if self._closed:
            raise ClientClosed("the client was closed during the call")
        if isinstance(effect, Send):
            return self._transport.send(effect.request, effect.timeout_s)
        self._check_fork()
        if isinstance(effect, Sleep):
            sleep = time.sleep if effect.cancellation is None else effect.cancellation.sleep
            return sleep(effect.seconds)
        if isinstance(effect, LoadTopology):
            return self._load_topology(effect.timeout_s, is_refresh=effect.is_refresh)
        if isinstance(effect, FetchToken):
            return self._fetch_token(effect.stale, effect.timeout_s)
        return self._gather(effect)

    def _load_topology(self, timeout_s: float, *, is_refresh: bool) -> None:
        """Load the topology in one thread; concurrent callers wait for it and reuse the result."""
        if timeout_s <= 0:
            return  # the caller is out of time; a doomed load would only delay the other callers' load
        deadline = self.core.clock() + timeout_s
        before = self.core.router.view if is_refresh else None
        loading = self._loading
        if not loading.acquire(timeout=timeout_s):
            return
        try:
            router = self.core.router
            if router.wants_topology or (router.view is not None and router.view is before):
                self.run(load_topology(self.core, deadline - self.core.clock()), is_subflow=True)
        except ClientClosed:
            # The request itself raises ClientClosed.
            return
        except Exception:
            # A failure in a custom transport; the request itself will hit it and raise it.
            self.core.router.load_failed()
            logger.warning("the topology could not be loaded", exc_info=True)
        finally:
            loading.release()
        self._start_refresher()

    def _fetch_token(self, stale: str | None, timeout_s: float) -> str | None:
        """Fetch the token in one thread; concurrent callers wait, then use its token or fetch their own."""
        core = self.core
        deadline = core.clock() + timeout_s
        while True:
            with self._token_lock:
                current = core.token
                if current is not None and current != stale:
                    # Another thread has fetched a new one meanwhile.
                    return current
                now, pending = core.clock(), self._token_fetch
                # Abandon a fetch that has hung for longer than the call timeout; a new one may succeed.
                if pending is None or pending.done.is_set() or now >= pending.deadline:
                    pending = self._token_fetch = _TokenFetch(now + core.options.timeout_s)
                    break
            if now >= deadline:
                return None
            pending.done.wait(min(deadline, pending.deadline) - now)
        try:
            if core.login is None:
                return self._call_token_callback()
            core.token = token = self.run(core.login.log_in(core, deadline - now), is_subflow=True)
            return token
        finally:
            pending.done.set()

    def _call_token_callback(self) -> str:
        fetch = self.core.options.token
        token = fetch() if callable(fetch) else fetch
        if inspect.isawaitable(token):
            if inspect.iscoroutine(token):
                token.close()
            raise ConfigurationError("an async token callback needs AsyncThemisClient")
        if not isinstance(token, str):
            raise ConfigurationError("the token callback did not return a string")
        self.core.token = check_token(token)
        return token

    def _gather(self, effect: Gather) -> Sequence[Any]:
        """Run the flows in the calling thread, helped by idle workers.

        All batches share the workers. A batch whose nodes hang may occupy them all, and must not block the others.
        """
        results: list[Any] = [None] * len(effect.flows)
        # A shared work queue: advancing the iterator is atomic in CPython.
        queue = enumerate(effect.flows)

        def work() -> None:
            for index, flow in queue:
                results[index] = self._value_or_error(flow)

        helpers = self._start_helpers(work, min(effect.parallel, len(effect.flows)) - 1, effect.parallel)
        try:
            work()
        finally:
            # After KeyboardInterrupt, start no further flows.
            for _, flow in queue:
                flow.close()
        for helper in helpers:
            # A helper that has not started has no work left.
            if not helper.cancel():
                helper.result()
        return results

    def _start_helpers(self, work: Callable[[], None], count: int, parallel: int) -> list[Future[None]]:
        with self._start_lock:
            if count == 0 or self._closed:
                return []
            workers = self._workers
            if workers is None:
                workers = self._workers = ThreadPoolExecutor(parallel, thread_name_prefix="themis-batch")
            # Copy the caller's context, which holds the OpenTelemetry parent span.
            return [workers.submit(copy_context().run, work) for _ in range(count)]

    def _value_or_error(self, flow: Flow[Any]) -> Any:
        try:
            return self.run(flow, is_subflow=True)
        except Exception as error:
            return error

    def _start_refresher(self) -> None:
        with self._start_lock:
            if self._refresher is None and self.core.router.view is not None and not self._closed:
                self._refresher = _Refresher(self)

    def _wake_refresher(self) -> None:
        self._check_fork()
        self._start_refresher()
        if self._refresher is not None:
            self._refresher.wake()


class _Refresher:
    """A daemon thread that refreshes the topology periodically or when woken, then verifies new endpoints.

    It references its driver weakly, so the thread ends when an unclosed client is garbage-collected.
    """

    def __init__(self, driver: SyncDriver) -> None:
        self._driver = weakref.ref(driver)
        self._interval_s = driver.core.options.refresh_interval_s
        self._uniform = driver.core.uniform
        self._woken = threading.Event()
        self._stopped = threading.Event()
        threading.Thread(target=self._work, name="themis-topology", daemon=True).start()

    def wake(self) -> None:
        """Refresh soon."""
        self._woken.set()

    def stop(self) -> None:
        """End the thread."""
        self._stopped.set()
        self._woken.set()

    def _work(self) -> None:
        is_fresh = True  # the thread starts right after a load
        while not self._stopped.is_set():
            driver = self._driver()
            if driver is None:
                return
            try:
                if not is_fresh:
                    driver.run(load_topology(driver.core, _REFRESH_TIMEOUT_S), is_subflow=True)
                driver.run(verify_endpoints(driver.core), is_subflow=True)
            except ClientClosed:
                return
            except Exception:
                # A failure in a custom transport; the next call will hit it and raise it.
                logger.warning("the topology could not be refreshed", exc_info=True)
            del driver
            if not is_fresh:
                self._stopped.wait(_REFRESH_PAUSE_S * (0.5 + self._uniform() / 2))
            is_fresh = False
            # Jittered, so that clients that started together do not refresh together.
            self._woken.wait(self._interval_s * (0.75 + self._uniform() / 2))
            self._woken.clear()
