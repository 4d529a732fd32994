"""A transaction, and its handle to a collection.

Generated from its sync twin by `python -m tools.codegen`: do not edit.
"""
# ruff: noqa: E501, I001

# pyright: reportPrivateUsage=false

from __future__ import annotations

from collections.abc import AsyncIterable
from collections.abc import Callable, Iterable, Mapping
from typing import Any, Generic, NoReturn, Self, TypeVar, Unpack, overload

from themis._api._generated.async_document_collection import AsyncDocumentCollection
from themis._base.document_type import DocumentT
from themis._codec.filters import Projection, SortOrder
from themis._codec.json_codec import Document
from themis._core.acting import is_same_identity
from themis._core.core import Core
from themis._core.flow import Flow, AsyncRunner
from themis._flows import queries
from themis._flows.bulk_writes import async_items_of
from themis._flows.call_options import (
    UNCONDITIONAL,
    Condition,
    PendingWrite,
    key_list,
    revision_of,
)
from themis._flows.document_codec import DocumentCodec
from themis._flows.document_queries import DocumentQueries, Filter, UpdateOperators, Updates, update_list
from themis._flows.keys import EntityKey, keys_in
from themis._flows.page import Page
from themis._flows.put_many import Documents
from themis._flows.query_result import Rows
from themis._transactions.attempt import Attempt, CollectionRef
from themis._transactions.scheduler import AsyncCallScheduler
from themis.errors import ConfigurationError

__all__ = ["AsyncDatabaseTransaction", "AsyncTransactionDocumentCollection"]

_T = TypeVar("_T")
_WRITES = (
    "insert", "put", "put_many", "patch", "update", "update_many", "delete", "delete_many", "update_where",
    "delete_where",
)  # fmt: skip


class AsyncDatabaseTransaction:
    """A serializable transaction. It reads its own writes, which take effect together at the commit or not at all."""

    def __init__(self, run: AsyncRunner, attempt: Attempt) -> None:
        self._run = run
        self._attempt = attempt
        self._scheduler = AsyncCallScheduler(run, attempt)
        self._scheduler.track_methods(self, ("query", "next_value", "commit", "rollback"))

    @overload
    def collection(self, name: AsyncDocumentCollection[_T]) -> AsyncTransactionDocumentCollection[_T]: ...

    @overload
    def collection(self, name: str, type: None = None) -> AsyncTransactionDocumentCollection: ...

    @overload
    def collection(self, name: str, type: type[_T]) -> AsyncTransactionDocumentCollection[_T]: ...

    def collection(
        self, name: str | AsyncDocumentCollection[Any], type: type[Any] | None = None
    ) -> AsyncTransactionDocumentCollection[Any]:
        """Return a collection within this transaction: by name, or with the name, namespace and type of a handle.

        Raises:
            ConfigurationError: The handle belongs to another connection, or acts for someone else.
        """
        core = self._attempt.core
        if not isinstance(name, str):
            _check_owner(name, core)
            core, type, name = name._core, type or name._codec.kind, name.name
        keys_in("document", core.options.namespace, name)  # validates the name
        collection = CollectionRef(core.options.model, core.options.namespace, name)
        return AsyncTransactionDocumentCollection(self._scheduler, self._attempt, collection, DocumentCodec(type, name))

    @overload
    async def query(self, text: str, params: Mapping[str, Any] | None = None, *, type: None = None) -> Rows: ...

    @overload
    async def query(self, text: str, params: Mapping[str, Any] | None = None, *, type: type[_T]) -> Rows[_T]: ...

    async def query(self, text: str, params: Mapping[str, Any] | None = None, *, type: type[Any] | None = None) -> Rows:
        """Run an AQL statement in this transaction, and return its rows. One that fails writes nothing."""
        codec = DocumentCodec(type)
        flow = self._attempt.statement(lambda core, send: queries.query(codec.reading(core), text, params or {}, send))
        rows = await self._scheduler.run(flow, is_statement=True)
        return codec.decode_rows(rows)

    async def next_value(self, sequence: str) -> int:
        """Return the next number of a sequence. It is used up even if the transaction does not commit."""
        return await self._scheduler.run(self._attempt.next_value(sequence))

    async def commit(self) -> None:
        """Apply the writes of a transaction from `client.transaction()`, and end it.

        Raises:
            TransactionConflict: Something that it read has changed. Nothing was written.
        """
        self._reject_if_managed("commit", "return from it")
        self._attempt.check_open()
        await self._end(commits=True)

    async def rollback(self) -> None:
        """Discard the writes of a transaction from `client.transaction()`, and end it, unless it has ended."""
        self._reject_if_managed("rollback", "raise an exception")
        await self._end(commits=False)

    def _reject_if_managed(self, method: str, remedy: str) -> None:
        if self._attempt.is_managed:
            raise ConfigurationError(f"the function of a transaction cannot call {method}: {remedy} instead")

    async def _end(self, *, commits: bool) -> None:
        attempt = self._attempt
        if attempt.has_ended:
            return
        try:
            if commits:
                await self._scheduler.check_all_awaited()
                attempt.end()
                await self._run(attempt.commit())
        finally:
            attempt.end()
            if attempt.holds_token and not attempt.is_managed:
                await self._run(attempt.release())

    async def __aenter__(self) -> Self:
        self._attempt.enter()
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        await self._end(commits=kind is None)


class AsyncTransactionDocumentCollection(Generic[DocumentT]):
    """A `AsyncDocumentCollection` within a transaction. A document gets its new `_rev` only at the commit."""

    def __init__(
        self, scheduler: AsyncCallScheduler, attempt: Attempt, collection: CollectionRef, codec: DocumentCodec
    ) -> None:
        self._attempt = attempt
        self._collection = collection
        self._codec = codec
        self._run = scheduler.run
        scheduler.track_methods(self, _WRITES)

    @property
    def name(self) -> str:
        """The collection's name."""
        return self._collection.name

    async def get(self, key: EntityKey) -> DocumentT | None:
        """Return a document, or None if there is none."""
        flow: Flow[Any] = self._attempt.get(self._collection, key, self._codec)
        document: DocumentT | None = await self._run(flow)
        return document

    async def get_many(self, keys: Iterable[EntityKey]) -> list[DocumentT | None]:
        """Return documents in the order of their keys, with None for missing ones."""
        return await self._run(self._attempt.batch_get(self._collection, key_list(keys, "find"), self._codec))

    async def insert(self, document: Document, *, return_document: bool = False) -> PendingWrite[DocumentT]:
        """Create a document under its `_key`, else its primary key, else a new UUID. Raises DuplicateKey.

        With `return_document`, the result has the `document`, with its defaults and generated values.
        """
        data = self._codec.encode(document)
        return await self._run(
            self._attempt.insert(self._collection, data, self._codec, returns_document=return_document)
        )

    async def put(
        self, key: EntityKey, document: Document, *, if_match: Condition = UNCONDITIONAL
    ) -> PendingWrite[DocumentT]:
        """Create or replace the document of this key, whatever its own `_key` says."""
        data = self._codec.encode_body(document, key)
        written = await self._run(self._attempt.put(self._collection, key, data, self._codec, revision_of(if_match)))
        return PendingWrite(written)

    async def put_many(self, documents: Documents | AsyncIterable[Any]) -> int:
        """Create or replace documents, and return their number."""
        count = 0
        try:
            async for item in async_items_of(documents):
                data = self._codec.encode_item(item)
                if isinstance(item, tuple):
                    await self._run(self._attempt.put(self._collection, data[0], data[1], self._codec, None))
                else:
                    await self._run(self._attempt.insert(self._collection, data, self._codec, replaces=True))
                count += 1
        except Exception as error:
            error.add_note(f"put_many stopped at document {count + 1:,}; a commit would write the {count:,} before it")
            raise
        return count

    async def patch(
        self, key: EntityKey, changes: Document, *, if_match: Condition = UNCONDITIONAL
    ) -> PendingWrite[DocumentT]:
        """Merge changes into a document. If there is none, EntityNotFound is raised at the latest by the commit."""
        data = self._codec.encode_patch(changes, key)
        written = await self._run(self._attempt.patch(self._collection, key, data, revision_of(if_match)))
        return PendingWrite(written)

    async def update(
        self,
        key: EntityKey,
        *,
        if_match: Condition = UNCONDITIONAL,
        upsert: bool = False,
        **operators: Unpack[UpdateOperators],
    ) -> DocumentT:
        """Apply `UpdateOperators`, and return the new document."""
        flow = self._attempt.update(self._collection, self._codec, key, operators, revision_of(if_match), upsert)
        updated: DocumentT = await self._run(flow, is_statement=True)
        return updated

    async def update_many(self, updates: Updates, *, upsert: bool = False) -> int:
        """Apply up to 10,000 updates in one request, each as `update` does, and return their number.

        If one fails, none is applied. Example: `stock.update_many({"tea": {"inc": {"n": -2}}, "jam": {"unset": "n"}})`

        Args:
            updates: {key: operators}, or (key, operators) tuples, which may repeat a key. They apply in order.
            upsert: Create the missing documents, instead of raising EntityNotFound.
        """
        flow = self._attempt.update_many(self._collection, self._codec, update_list(updates), upsert)
        return await self._run(flow, is_statement=True)

    async def delete(self, key: EntityKey, *, if_match: Condition = UNCONDITIONAL) -> bool:
        """Delete a document, and return whether it existed."""
        count = await self._run(self._attempt.delete_existing(self._collection, [key], revision_of(if_match)))
        return count == 1

    async def delete_many(self, keys: Iterable[EntityKey]) -> int:
        """Delete documents by key, and return how many existed."""
        return await self._run(self._attempt.delete_existing(self._collection, key_list(keys, "delete_where"), None))

    @overload
    async def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        skip: int = 0,
        fields: None = None,
    ) -> Page[DocumentT]: ...

    @overload
    async def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        skip: int = 0,
        fields: Projection,
    ) -> Page[dict[str, Any]]: ...

    async def find(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        limit: int | None = None,
        after: str | None = None,
        skip: int = 0,
        fields: Projection | None = None,
    ) -> Page[Any]:
        """Return the documents that match a filter."""
        return await self._run_by_filter(lambda documents: documents.find(filter, sort, limit, fields, after, skip))

    @overload
    async def find_one(
        self, filter: Filter | None = None, *, sort: SortOrder | None = None, skip: int = 0, fields: None = None
    ) -> DocumentT | None: ...

    @overload
    async def find_one(
        self, filter: Filter | None = None, *, sort: SortOrder | None = None, skip: int = 0, fields: Projection
    ) -> dict[str, Any] | None: ...

    async def find_one(
        self,
        filter: Filter | None = None,
        *,
        sort: SortOrder | None = None,
        skip: int = 0,
        fields: Projection | None = None,
    ) -> Any:
        """Return the first document that `find` would, or None."""
        return await self._run_by_filter(lambda documents: documents.find_one(filter, sort, fields, skip))

    async def count(self, filter: Filter | None = None) -> int:
        """Return the number of matching documents."""
        return await self._run_by_filter(lambda documents: documents.count(filter))

    async def search(self, query: str = "", **options: Any) -> None:
        """Raise ConfigurationError: in a transaction, a search is a query."""
        await self._run_by_filter(_refuse_search)

    async def update_where(self, filter: Filter, **operators: Unpack[UpdateOperators]) -> int:
        """Update the documents that match a filter, and return their number."""
        return await self._run_by_filter(lambda documents: documents.update_where(filter, operators), writes=True)

    async def delete_where(self, filter: Filter) -> int:
        """Delete the documents that match a filter, and return their number."""
        return await self._run_by_filter(lambda documents: documents.delete_where(filter), writes=True)

    async def _run_by_filter(self, operation: Callable[[DocumentQueries], Flow[_T]], *, writes: bool = False) -> _T:
        flow = self._attempt.by_filter(self._collection, self._codec, operation, writes=writes)
        return await self._run(flow, is_statement=True)


def _check_owner(handle: object, core: Core) -> None:
    """Raise ConfigurationError unless a handle has the transaction's credentials and end user."""
    if not isinstance(handle, AsyncDocumentCollection) or handle._core.router is not core.router:
        raise ConfigurationError(
            f"{handle!r:.200} belongs to another connection: run the transaction on its database, or pass its name"
        )
    if not is_same_identity(handle._core.acting, core.acting):
        raise ConfigurationError(
            f"{handle!r} acts for someone else than the transaction, whose rights it would get: "
            "run the transaction on the handle's database, as in db.acting_as(...).transaction(...)"
        )


def _refuse_search(_: DocumentQueries) -> NoReturn:
    raise ConfigurationError(
        "search does not run in a transaction: call it on the database's collection, "
        "or pass AQL with SEARCH MATCH_TEXT(...) to the transaction's query"
    )
