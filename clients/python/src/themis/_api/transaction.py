"""Starts the transactions of both clients, and runs a function again after a conflict."""

from __future__ import annotations

import inspect
from collections.abc import Awaitable, Callable
from functools import partial
from typing import TypeVar

from themis._api._generated.async_database_transaction import AsyncDatabaseTransaction
from themis._api.database_transaction import DatabaseTransaction
from themis._api.methods import AsyncMethods, Methods
from themis._base.write_info import OnWrite
from themis._core.core import Core
from themis._transactions.attempt import Attempt
from themis._transactions.buffer import CascadeTiming
from themis._transactions.reruns import RerunPolicy
from themis.errors import ConfigurationError

__all__ = ["AsyncTransactionStarter", "TransactionStarter"]

_T = TypeVar("_T")


class TransactionStarter(Methods):
    """The methods of `ThemisClient` that start transactions."""

    def transaction(
        self,
        *,
        read_only: bool = False,
        cascades: CascadeTiming = "immediate",
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> DatabaseTransaction:
        """Begin one attempt at a transaction. No request is sent.

        End it with `commit` or `rollback`, or use it as a context manager, which commits unless its block raises.
        Prefer `run_transaction`, which handles conflicts and describes the options.
        """
        core = _core_of(self._core, timeout, on_write)
        return DatabaseTransaction(self._run, Attempt(core, read_only=read_only, cascades=cascades))

    def run_transaction(
        self,
        function: Callable[[DatabaseTransaction], _T],
        *,
        max_attempts: int | None = None,
        max_elapsed: float | None = None,
        read_only: bool = False,
        cascades: CascadeTiming = "immediate",
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> _T:
        """Run a function in a serializable transaction, commit, and return the function's value.

        After a conflict the function runs again, so it should have no effects outside the transaction. Its exception
        discards the writes and is raised, unless it may stem from inconsistent reads: that is a conflict too.
        An error with `outcome_unknown` is never followed by a rerun.

        Args:
            function: Reads and writes through the transaction that it is given.
            max_attempts: Maximum runs of the function; by default only time limits them.
            max_elapsed: Seconds after which no new run begins; by default the client's `timeout`.
            read_only: Read one snapshot, taken at the first read. The transaction cannot write, and never conflicts.
            cascades: Whether deletes cascade at their step (`immediate`) or at the commit (`deferred`).
            timeout: Seconds after which its requests fail, over all runs. By default each request has the client's.
            on_write: Called with the `WriteInfo` of the commit, if that has written.

        Raises:
            TransactionConflict: The last attempt allowed had a conflict too. Nothing was written.
        """
        _reject_generator(function)
        core = _core_of(self._core, timeout, on_write)
        policy = RerunPolicy(core, max_attempts, max_elapsed, read_only=read_only, cascades=cascades)
        run = partial(self._driver.run, is_subflow=True)  # also from the function's own threads
        with self._span():
            while True:
                attempt = policy.next_attempt()
                try:
                    with policy.heartbeat.in_thread(run), DatabaseTransaction(run, attempt) as transaction:
                        return _plain_value(function(transaction))
                except Exception as error:
                    if not run(policy.should_rerun(attempt, error)):
                        raise
                finally:
                    if attempt.holds_token:
                        run(attempt.release())


class AsyncTransactionStarter(AsyncMethods):
    """The methods of `AsyncThemisClient` that start transactions."""

    def transaction(
        self,
        *,
        read_only: bool = False,
        cascades: CascadeTiming = "immediate",
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> AsyncDatabaseTransaction:
        """Begin one attempt at a transaction. No request is sent.

        End it with `commit` or `rollback`, or use it as a context manager, which commits unless its block raises.
        Prefer `run_transaction`, which handles conflicts and describes the options.
        """
        core = _core_of(self._core, timeout, on_write)
        return AsyncDatabaseTransaction(self._run, Attempt(core, read_only=read_only, cascades=cascades))

    async def run_transaction(
        self,
        function: Callable[[AsyncDatabaseTransaction], Awaitable[_T]],
        *,
        max_attempts: int | None = None,
        max_elapsed: float | None = None,
        read_only: bool = False,
        cascades: CascadeTiming = "immediate",
        timeout: float | None = None,
        on_write: OnWrite = None,
    ) -> _T:
        """Run a function in a serializable transaction, commit, and return the function's value.

        After a conflict the function runs again, so it should have no effects outside the transaction. Its exception
        discards the writes and is raised, unless it may stem from inconsistent reads: that is a conflict too.
        An error with `outcome_unknown` is never followed by a rerun.

        Args:
            function: Reads and writes through the transaction that it is given.
            max_attempts: Maximum runs of the function; by default only time limits them.
            max_elapsed: Seconds after which no new run begins; by default the client's `timeout`.
            read_only: Read one snapshot, taken at the first read. The transaction cannot write, and never conflicts.
            cascades: Whether deletes cascade at their step (`immediate`) or at the commit (`deferred`).
            timeout: Seconds after which its requests fail, over all runs. By default each request has the client's.
            on_write: Called with the `WriteInfo` of the commit, if that has written.

        Raises:
            TransactionConflict: The last attempt allowed had a conflict too. Nothing was written.
        """
        _reject_generator(function)
        core = _core_of(self._core, timeout, on_write)
        policy = RerunPolicy(core, max_attempts, max_elapsed, read_only=read_only, cascades=cascades)
        run = partial(self._driver.run, is_subflow=True)  # also from the function's own threads
        with self._span():
            while True:
                attempt = policy.next_attempt()
                try:
                    with policy.heartbeat.in_task(run):
                        async with AsyncDatabaseTransaction(run, attempt) as transaction:
                            return await _awaitable(function(transaction))
                except Exception as error:
                    if not await run(policy.should_rerun(attempt, error)):
                        raise
                finally:
                    if attempt.holds_token:
                        await run(attempt.release())


def _core_of(core: Core, timeout_s: float | None, on_write: OnWrite) -> Core:
    if timeout_s is not None:
        core = core.with_options(timeout_s=timeout_s, has_default_timeout=False).until(core.clock() + timeout_s)
    return core.reporting_to(on_write)


def _reject_generator(function: object) -> None:
    """Raise ConfigurationError if the function of a transaction is a generator."""
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise ConfigurationError("a generator would run after its transaction has ended: return a list instead")


def _plain_value(value: _T) -> _T:
    if inspect.iscoroutine(value):
        value.close()
        raise ConfigurationError("ThemisClient cannot run an async function as a transaction: use AsyncThemisClient")
    return value


def _awaitable(value: Awaitable[_T]) -> Awaitable[_T]:
    if not inspect.isawaitable(value):
        raise ConfigurationError("AsyncThemisClient needs an async function as a transaction: use `async def`")
    return value
