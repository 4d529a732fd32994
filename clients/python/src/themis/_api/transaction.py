"""Starts the transactions of both clients, and runs a function again after a conflict."""

from __future__ import annotations

import inspect
from collections.abc import Awaitable, Callable
from typing import TypeVar

from themis._api._generated.async_database_transaction import AsyncDatabaseTransaction
from themis._api.database_transaction import DatabaseTransaction
from themis._api.methods import AsyncMethods, Methods
from themis._transactions.attempt import Attempt
from themis._transactions.buffer import CascadeTiming
from themis._transactions.reruns import RerunPolicy
from themis.errors import ConfigurationError

__all__ = ["AsyncTransactionStarter", "TransactionStarter"]

_T = TypeVar("_T")


class TransactionStarter(Methods):
    """The methods of `ThemisClient` that start transactions."""

    def transaction(self, *, read_only: bool = False, cascades: CascadeTiming = "immediate") -> DatabaseTransaction:
        """Begin one attempt at a transaction. No request is sent.

        End it with `commit` or `rollback`, or use it as a context manager, which commits unless its block raises.
        Prefer `run_transaction`, which handles conflicts and describes the options.
        """
        return DatabaseTransaction(self._run, Attempt(self._core, read_only=read_only, cascades=cascades))

    def run_transaction(
        self,
        function: Callable[[DatabaseTransaction], _T],
        *,
        max_attempts: int | None = None,
        max_elapsed: float | None = None,
        read_only: bool = False,
        cascades: CascadeTiming = "immediate",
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

        Raises:
            TransactionConflict: The last attempt allowed had a conflict too. Nothing was written.
        """
        _reject_generator(function)
        policy = RerunPolicy(self._core, max_attempts, max_elapsed, read_only=read_only, cascades=cascades)
        while True:
            attempt = policy.next_attempt()
            try:
                with policy.heartbeat.in_thread(self._run), DatabaseTransaction(self._run, attempt) as transaction:
                    return _plain_value(function(transaction))
            except Exception as error:
                if not self._run(policy.should_rerun(attempt, error)):
                    raise
            finally:
                if attempt.holds_token:
                    self._run(attempt.release())


class AsyncTransactionStarter(AsyncMethods):
    """The methods of `AsyncThemisClient` that start transactions."""

    def transaction(
        self, *, read_only: bool = False, cascades: CascadeTiming = "immediate"
    ) -> AsyncDatabaseTransaction:
        """Begin one attempt at a transaction. No request is sent.

        End it with `commit` or `rollback`, or use it as a context manager, which commits unless its block raises.
        Prefer `run_transaction`, which handles conflicts and describes the options.
        """
        return AsyncDatabaseTransaction(self._run, Attempt(self._core, read_only=read_only, cascades=cascades))

    async def run_transaction(
        self,
        function: Callable[[AsyncDatabaseTransaction], Awaitable[_T]],
        *,
        max_attempts: int | None = None,
        max_elapsed: float | None = None,
        read_only: bool = False,
        cascades: CascadeTiming = "immediate",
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

        Raises:
            TransactionConflict: The last attempt allowed had a conflict too. Nothing was written.
        """
        _reject_generator(function)
        policy = RerunPolicy(self._core, max_attempts, max_elapsed, read_only=read_only, cascades=cascades)
        while True:
            attempt = policy.next_attempt()
            try:
                with policy.heartbeat.in_task(self._run):
                    async with AsyncDatabaseTransaction(self._run, attempt) as transaction:
                        return await _awaitable(function(transaction))
            except Exception as error:
                if not await self._run(policy.should_rerun(attempt, error)):
                    raise
            finally:
                if attempt.holds_token:
                    await self._run(attempt.release())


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
