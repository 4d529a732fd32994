"""Transactions of both clients: the objects that user code sees, and the loop that runs a function again."""

from __future__ import annotations

import inspect
import threading
from collections.abc import Awaitable, Callable, Coroutine, Iterable, Mapping
from typing import Any, Final, Protocol, Self, TypeVar, overload

from themis._generated.async_transaction_collection_methods import AsyncTransactionCollectionMethods
from themis._generated.async_transaction_methods import AsyncTransactionMethods
from themis._generated.models import Model
from themis.arguments import namespace_of
from themis.document_type import DocumentT
from themis.errors import ConfigurationError
from themis.flow import Flow
from themis.keys import keys_in
from themis.methods import AsyncMethods, Methods
from themis.queries import merge_params
from themis.query_result import Rows, emit_warnings
from themis.transaction_attempt import Attempt, CollectionRef
from themis.transaction_buffer import CascadeTiming
from themis.transaction_collection_methods import TransactionCollectionMethods
from themis.transaction_methods import TransactionMethods
from themis.transaction_reruns import RerunPolicy
from themis.transaction_scheduler import AsyncRunner, CallScheduler

__all__ = [
    "AsyncTransaction",
    "AsyncTransactionCollection",
    "AsyncTransactionStarter",
    "Transaction",
    "TransactionCollection",
    "TransactionStarter",
]

_T = TypeVar("_T")

_WRITES: Final = ("put", "insert", "patch", "delete")
_COLLECTION_WRITES: Final = (*_WRITES, "update", "update_where", "delete_where")


class _Runner(Protocol):
    def __call__(self, flow: Flow[_T], /) -> _T: ...


class TransactionCollection(TransactionCollectionMethods[DocumentT]):
    """One collection within a transaction, created by `tx.collection("accounts")`."""

    def __init__(
        self, run: _Runner, attempt: Attempt, collection: CollectionRef, kind: type[Any] | None = None
    ) -> None:
        self._runner = run
        self._attempt = attempt
        self._collection = collection
        self._type = kind

    def _run(self, flow: Flow[_T]) -> _T:
        return self._runner(flow)

    def _run_statement(self, flow: Flow[_T]) -> _T:
        return self._runner(flow)


class Transaction(TransactionMethods):
    """A serializable transaction. Its writes are buffered, and take effect together at the commit or not at all.

    It belongs to one thread.
    """

    def __init__(self, run: _Runner, attempt: Attempt) -> None:
        self._runner = run
        self._attempt = attempt
        self._core = attempt.core
        self._turn = threading.RLock()

    def query(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> Rows:
        """Run an AQL statement in this transaction, and return all rows as a list.

        It sees the transaction's writes, and adds its own. One that fails adds none. The commit validates all that it
        has read, phantoms included. Parameters, options and errors are those of `ThemisClient.query`.
        """
        rows = self._run(self._attempt.query(text, merge_params(mapping, params)))
        emit_warnings(rows.warnings)
        return rows

    @overload
    def collection(
        self, name: str, *, type: None = None, model: Model | None = None, namespace: str | None = None
    ) -> TransactionCollection: ...

    @overload
    def collection(
        self, name: str, *, type: type[_T], model: Model | None = None, namespace: str | None = None
    ) -> TransactionCollection[_T]: ...

    def collection(
        self, name: str, *, type: type[Any] | None = None, model: Model | None = None, namespace: str | None = None
    ) -> TransactionCollection[Any]:
        """Return a handle to one collection within this transaction. The arguments are those of the client's."""
        return TransactionCollection(
            self._run, self._attempt, _collection_ref(model, namespace_of(self._core, namespace), name), type
        )

    def _run(self, flow: Flow[_T]) -> _T:
        with self._turn:
            return self._runner(flow)

    def _run_statement(self, flow: Flow[_T]) -> _T:
        return self._run(flow)

    def _require_awaiting(self, owner: object, methods: Iterable[str]) -> None:
        """A blocking call has ended when it returns, so only the async twin has anything to track."""

    def __enter__(self) -> Self:
        self._attempt.begin()
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self._attempt.end()
        try:
            if kind is None:
                self._runner(self._attempt.commit())
        finally:
            if self._attempt.holds_token and not self._attempt.is_managed:
                self._runner(self._attempt.release())


class TransactionStarter(Methods):
    """The methods of `ThemisClient` that start transactions."""

    def transaction(self, *, read_only: bool = False, cascades: CascadeTiming = "immediate") -> Transaction:
        """Return a context manager for one attempt at a transaction. No request is sent.

        Leaving the block commits, and raises TransactionConflict if something that it read has changed. An exception
        discards the writes. Prefer `run_transaction`, which handles conflicts and describes the options.
        """
        return Transaction(self._run, Attempt(self._core, read_only=read_only, cascades=cascades))

    def run_transaction(
        self,
        function: Callable[[Transaction], _T],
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
        reject_generator(function)
        policy = RerunPolicy(self._core, max_attempts, max_elapsed, read_only=read_only, cascades=cascades)
        while True:
            attempt = policy.next_attempt()
            try:
                with policy.heartbeat.in_thread(self._run), Transaction(self._run, attempt) as transaction:
                    return _plain_value(function(transaction))
            except Exception as error:
                if not self._run(policy.should_rerun(attempt, error)):
                    raise
            finally:
                if attempt.holds_token:
                    self._run(attempt.release())


class AsyncTransactionCollection(AsyncTransactionCollectionMethods[DocumentT]):
    """One collection within a transaction, created by `tx.collection("accounts")`."""

    def __init__(
        self, scheduler: CallScheduler, attempt: Attempt, collection: CollectionRef, kind: type[Any] | None = None
    ) -> None:
        self._scheduler = scheduler
        self._attempt = attempt
        self._collection = collection
        self._type = kind
        scheduler.track_methods(self, _COLLECTION_WRITES)

    async def _run(self, flow: Flow[_T]) -> _T:
        return await self._scheduler.run(flow)

    async def _run_statement(self, flow: Flow[_T]) -> _T:
        return await self._scheduler.run(flow, is_statement=True)


class AsyncTransaction(AsyncTransactionMethods):
    """A serializable transaction. Its writes are buffered, and take effect together at the commit or not at all.

    Its calls may run concurrently, but all must have ended before the commit. A write that is not awaited aborts it.
    """

    def __init__(self, run: AsyncRunner, attempt: Attempt) -> None:
        self._runner = run
        self._attempt = attempt
        self._core = attempt.core
        self._scheduler = CallScheduler(run, attempt)
        self._scheduler.track_methods(self, _WRITES)

    def query(self, text: str, /, mapping: Mapping[str, Any] | None = None, **params: Any) -> Coroutine[Any, Any, Rows]:
        """Run an AQL statement in this transaction, as `Transaction.query` does.

        Concurrent statements run one after the other. If one is not awaited, the transaction fails and writes nothing.
        """
        return self._scheduler.track(self._query(text, merge_params(mapping, params)))

    async def _query(self, text: str, params: Mapping[str, Any]) -> Rows:
        rows = await self._scheduler.run(self._attempt.query(text, params), is_statement=True)
        emit_warnings(rows.warnings)
        return rows

    @overload
    def collection(
        self, name: str, *, type: None = None, model: Model | None = None, namespace: str | None = None
    ) -> AsyncTransactionCollection: ...

    @overload
    def collection(
        self, name: str, *, type: type[_T], model: Model | None = None, namespace: str | None = None
    ) -> AsyncTransactionCollection[_T]: ...

    def collection(
        self, name: str, *, type: type[Any] | None = None, model: Model | None = None, namespace: str | None = None
    ) -> AsyncTransactionCollection[Any]:
        """Return a handle to one collection within this transaction. The arguments are those of the client's."""
        return AsyncTransactionCollection(
            self._scheduler, self._attempt, _collection_ref(model, namespace_of(self._core, namespace), name), type
        )

    async def _run(self, flow: Flow[_T]) -> _T:
        return await self._scheduler.run(flow)

    async def _run_statement(self, flow: Flow[_T]) -> _T:
        return await self._scheduler.run(flow, is_statement=True)

    def _require_awaiting(self, owner: object, methods: Iterable[str]) -> None:
        self._scheduler.track_methods(owner, methods)

    async def __aenter__(self) -> Self:
        self._attempt.begin()
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        try:
            if kind is None:
                await self._scheduler.check_all_awaited()
                self._attempt.end()
                await self._runner(self._attempt.commit())
        finally:
            self._attempt.end()
            if self._attempt.holds_token and not self._attempt.is_managed:
                await self._runner(self._attempt.release())


class AsyncTransactionStarter(AsyncMethods):
    """The methods of `AsyncThemisClient` that start transactions."""

    def transaction(self, *, read_only: bool = False, cascades: CascadeTiming = "immediate") -> AsyncTransaction:
        """Return a context manager for one attempt at a transaction. No request is sent.

        Leaving the block commits, and raises TransactionConflict if something that it read has changed. An exception
        discards the writes. Prefer `run_transaction`, which handles conflicts and describes the options.
        """
        return AsyncTransaction(self._run, Attempt(self._core, read_only=read_only, cascades=cascades))

    async def run_transaction(
        self,
        function: Callable[[AsyncTransaction], Awaitable[_T]],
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
        policy = RerunPolicy(self._core, max_attempts, max_elapsed, read_only=read_only, cascades=cascades)
        while True:
            attempt = policy.next_attempt()
            try:
                with policy.heartbeat.in_task(self._run):
                    async with AsyncTransaction(self._run, attempt) as transaction:
                        return await _awaitable(function(transaction))
            except Exception as error:
                if not await self._run(policy.should_rerun(attempt, error)):
                    raise
            finally:
                if attempt.holds_token:
                    await self._run(attempt.release())


def reject_generator(function: object) -> None:
    """Raise ConfigurationError if the function of a transaction is a generator."""
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise ConfigurationError("a generator would run after its transaction has ended: return a list instead")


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
