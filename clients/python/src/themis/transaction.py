"""Transactions of both clients: the objects that user code sees, and the loop that runs a function again."""

from __future__ import annotations

import inspect
from collections.abc import Awaitable, Callable
from typing import Protocol, Self, TypeVar

from themis._generated.async_transaction_collection_methods import AsyncTransactionCollectionMethods
from themis._generated.async_transaction_methods import AsyncTransactionMethods
from themis._generated.models import Model
from themis.arguments import namespace_of
from themis.errors import ConfigurationError
from themis.flow import Flow
from themis.keys import keys_in
from themis.methods import AsyncMethods, Methods
from themis.transaction_attempt import Attempt, CollectionRef, RerunPolicy
from themis.transaction_collection_methods import TransactionCollectionMethods
from themis.transaction_methods import TransactionMethods

__all__ = [
    "AsyncTransaction",
    "AsyncTransactionCollection",
    "AsyncTransactionStarter",
    "Transaction",
    "TransactionCollection",
    "TransactionStarter",
]

_T = TypeVar("_T")


class _Runner(Protocol):
    def __call__(self, flow: Flow[_T], /) -> _T: ...


class _AsyncRunner(Protocol):
    def __call__(self, flow: Flow[_T], /) -> Awaitable[_T]: ...


class TransactionCollection(TransactionCollectionMethods):
    """One collection within a transaction, created by `tx.collection("accounts")`."""

    def __init__(self, run: _Runner, attempt: Attempt, collection: CollectionRef) -> None:
        self._runner = run
        self._attempt = attempt
        self._collection = collection

    def _run(self, flow: Flow[_T]) -> _T:
        return self._runner(flow)


class Transaction(TransactionMethods):
    """A serializable transaction. Its writes are buffered, and take effect together at the commit or not at all.

    It belongs to one thread.
    """

    def __init__(self, run: _Runner, attempt: Attempt) -> None:
        self._runner = run
        self._attempt = attempt
        self._core = attempt.core

    def collection(
        self, name: str, *, model: Model | None = None, namespace: str | None = None
    ) -> TransactionCollection:
        """Return a handle to one collection within this transaction. Without a `model`, that is looked up."""
        return TransactionCollection(
            self._runner, self._attempt, _collection_ref(model, namespace_of(self._core, namespace), name)
        )

    def _run(self, flow: Flow[_T]) -> _T:
        return self._runner(flow)

    def __enter__(self) -> Self:
        self._attempt.begin()
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self._attempt.end()
        if kind is None:
            self._run(self._attempt.commit())


class TransactionStarter(Methods):
    """The methods of `ThemisClient` that start transactions."""

    def transaction(self) -> Transaction:
        """Return a context manager for one attempt at a transaction. No request is sent.

        Leaving the block commits, and raises TransactionConflict if something that it read has changed. An exception
        discards the writes. Prefer `run_transaction`, which handles conflicts.
        """
        return Transaction(self._run, Attempt(self._core))

    def run_transaction(
        self,
        function: Callable[[Transaction], _T],
        *,
        max_attempts: int | None = None,
        max_elapsed: float | None = None,
    ) -> _T:
        """Run a function in a serializable transaction, commit, and return the function's value.

        After a conflict the function runs again, so it should have no effects outside the transaction. Its exception
        discards the writes and is raised, unless it may stem from inconsistent reads: that is a conflict too.
        An error with `outcome_unknown` is never followed by a rerun.

        Args:
            function: Reads and writes through the transaction that it is given.
            max_attempts: Maximum runs of the function; by default only time limits them.
            max_elapsed: Seconds after which no new run begins; by default the client's `timeout`.

        Raises:
            TransactionConflict: The last attempt allowed had a conflict too. Nothing was written.
        """
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise ConfigurationError("a generator would run after its transaction has ended: return a list instead")
        policy = RerunPolicy(self._core, max_attempts, max_elapsed)
        while True:
            attempt = Attempt(self._core)
            try:
                with Transaction(self._run, attempt) as transaction:
                    return _plain_value(function(transaction))
            except Exception as error:
                if not self._run(policy.should_rerun(attempt, error)):
                    raise


class AsyncTransactionCollection(AsyncTransactionCollectionMethods):
    """One collection within a transaction, created by `tx.collection("accounts")`."""

    def __init__(self, run: _AsyncRunner, attempt: Attempt, collection: CollectionRef) -> None:
        self._runner = run
        self._attempt = attempt
        self._collection = collection

    async def _run(self, flow: Flow[_T]) -> _T:
        return await self._runner(flow)


class AsyncTransaction(AsyncTransactionMethods):
    """A serializable transaction. Its writes are buffered, and take effect together at the commit or not at all.

    Its calls may run concurrently, but all must have ended before the commit.
    """

    def __init__(self, run: _AsyncRunner, attempt: Attempt) -> None:
        self._runner = run
        self._attempt = attempt
        self._core = attempt.core

    def collection(
        self, name: str, *, model: Model | None = None, namespace: str | None = None
    ) -> AsyncTransactionCollection:
        """Return a handle to one collection within this transaction. Without a `model`, that is looked up."""
        return AsyncTransactionCollection(
            self._runner, self._attempt, _collection_ref(model, namespace_of(self._core, namespace), name)
        )

    async def _run(self, flow: Flow[_T]) -> _T:
        return await self._runner(flow)

    async def __aenter__(self) -> Self:
        self._attempt.begin()
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self._attempt.end()
        if kind is None:
            await self._run(self._attempt.commit())


class AsyncTransactionStarter(AsyncMethods):
    """The methods of `AsyncThemisClient` that start transactions."""

    def transaction(self) -> AsyncTransaction:
        """Return a context manager for one attempt at a transaction. No request is sent.

        Leaving the block commits, and raises TransactionConflict if something that it read has changed. An exception
        discards the writes. Prefer `run_transaction`, which handles conflicts.
        """
        return AsyncTransaction(self._run, Attempt(self._core))

    async def run_transaction(
        self,
        function: Callable[[AsyncTransaction], Awaitable[_T]],
        *,
        max_attempts: int | None = None,
        max_elapsed: float | None = None,
    ) -> _T:
        """Run a function in a serializable transaction, commit, and return the function's value.

        After a conflict the function runs again, so it should have no effects outside the transaction. Its exception
        discards the writes and is raised, unless it may stem from inconsistent reads: that is a conflict too.
        An error with `outcome_unknown` is never followed by a rerun.

        Args:
            function: Reads and writes through the transaction that it is given.
            max_attempts: Maximum runs of the function; by default only time limits them.
            max_elapsed: Seconds after which no new run begins; by default the client's `timeout`.

        Raises:
            TransactionConflict: The last attempt allowed had a conflict too. Nothing was written.
        """
        policy = RerunPolicy(self._core, max_attempts, max_elapsed)
        while True:
            attempt = Attempt(self._core)
            try:
                async with AsyncTransaction(self._run, attempt) as transaction:
                    return await _awaitable(function(transaction))
            except Exception as error:
                if not await self._run(policy.should_rerun(attempt, error)):
                    raise


def _collection_ref(model: Model | None, namespace: str, name: str) -> CollectionRef:
    # Validates the names.
    keys_in(model or "document", namespace, name)
    return CollectionRef(model, namespace, name)


def _plain_value(value: _T) -> _T:
    if inspect.iscoroutine(value):
        value.close()
        raise ConfigurationError("ThemisClient cannot run an async function as a transaction: use AsyncThemisClient")
    return value


def _awaitable(value: Awaitable[_T]) -> Awaitable[_T]:
    if not inspect.isawaitable(value):
        raise ConfigurationError("AsyncThemisClient needs an async function as a transaction: use `async def`")
    return value
