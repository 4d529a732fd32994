"""Collection handles: a client bound to one collection. They hold no data and need not be closed."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterable, AsyncIterator, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
from typing import Any, Literal

from themis import frame_documents
from themis._generated.async_collection_methods import AsyncCollectionMethods
from themis._generated.async_filter_methods import AsyncFilterMethods
from themis._generated.async_handle_operations import AsyncHandleOperations
from themis._generated.handle_operations import HandleOperations
from themis._generated.models import ChangeType
from themis.batch import put_encoded
from themis.batch_result import PutManyResult
from themis.changes import AsyncChangeFeed, ChangeFeed, ChangeReader
from themis.collection_methods import CollectionMethods
from themis.document_type import DocumentT
from themis.errors import CollectionNotFound, NamespaceNotFound, ThemisError
from themis.filter_methods import FilterMethods
from themis.formats import ValueFormats
from themis.frame_documents import Frame
from themis.json_codec import Document
from themis.keys import EntityKey
from themis.listing import AsyncEntityIterator, EntityIterator
from themis.options import Consistency
from themis.primary_keys import find_schema
from themis.put_many import Batch, BulkLoader, Documents, Outcome

__all__ = ["AsyncCollectionHandle", "CollectionHandle"]


class CollectionHandle(CollectionMethods[DocumentT], FilterMethods[DocumentT], HandleOperations):
    """A handle to one collection, created by `ThemisClient.collection("users")`.

    Iterating yields all documents, each with its `_key`, in UUID order.
    """

    def put_many(
        self, documents: Documents, *, max_failures: int = 1000, timeout: float | None = None
    ) -> PutManyResult:
        """Create or replace any number of documents. Returns the number written and their keys.

        The input is consumed a few batches at a time, so it may be larger than memory. A document's key is its `_key`
        (or `_id`), else its primary key if the collection has one, else a new UUID. If two documents have the same key,
        the later one wins. Unique indexes and foreign keys see the documents in input order.

        Args:
            documents: Documents, {key: document}, or (key, document) tuples; or a pandas, Polars or Arrow frame,
                whose nulls are omitted.
            max_failures: Stop consuming the input after more failures than this.
            timeout: Seconds per batch.

        Raises:
            PutManyError: Some documents were not written. It lists the failures and what was written.
        """
        loader = BulkLoader(self._keys, self._client.formats, max_failures)
        parallel = self._client.parallel
        in_flight: dict[Future[Outcome], Batch] = {}

        def send(batch: Batch) -> Outcome:
            try:
                return self._run(
                    lambda keys: put_encoded(self._core, batch.items(keys), timeout, ordered=loader.is_ordered),
                    edges=loader.writes_edges(batch),
                )
            except ThemisError as error:
                return error

        def settle(limit: int, following: Batch | None = None) -> None:
            while len(in_flight) > limit or (following is not None and loader.must_wait(following, in_flight.values())):
                oldest = next(iter(in_flight))
                batch = in_flight[oldest]
                outcome = oldest.result()
                if loader.needs_schema(batch, outcome):
                    try:
                        loader.schema = self._drive(find_schema(self._core, self.namespace, self.name, timeout))
                    except ThemisError as error:
                        loader.cause = error
                del in_flight[oldest]
                if (retry := loader.record(batch, outcome)) is not None:
                    loader.record(retry, send(retry))

        def begin(batch: Batch | None, *, is_last: bool = False) -> None:
            if batch is None:
                return
            settle(parallel - 1, batch)
            if loader.cause is not None:
                loader.record(batch, loader.cause)
                return
            if is_last:  # there is nothing left to encode meanwhile, so a small input needs no thread
                sent: Future[Outcome] = Future()
                sent.set_result(send(batch))
                in_flight[sent] = batch
                return
            # Copy the caller's context, which holds the OpenTelemetry parent span.
            in_flight[threads.submit(copy_context().run, send, batch)] = batch

        with ThreadPoolExecutor(parallel, thread_name_prefix="themis-put") as threads:
            try:
                for item in items_of(documents, self._client.formats):
                    begin(loader.add(item))
                    if loader.should_stop:
                        break
                begin(loader.flush(), is_last=True)
            except Exception as error:
                settle(0)
                error.add_note(loader.note())
                raise
            settle(0)
        return loader.result()

    def iterate(
        self,
        *,
        page_size: int = 500,
        include: Literal["doc", "version"] = "doc",
        cursor: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> EntityIterator[DocumentT]:
        """All entities with their versions, as the client's `iterate` gives them."""
        read_page = self._page_reader(page_size, include, consistency, max_lag_ms, timeout)
        return EntityIterator(lambda at: self._drive(read_page(at)), cursor, self._type)

    def changes(
        self,
        *,
        since: str = "now",
        types: Sequence[ChangeType] | None = None,
        key_prefix: str | None = None,
        filter: Mapping[str, Any] | None = None,
        follow: bool = True,
        timeout: float | None = None,
    ) -> ChangeFeed[DocumentT]:
        """The changes to this collection, as the client's `changes` gives them."""
        reader = ChangeReader(
            self._core,
            self.name,
            since=since,
            types=types,
            key_prefix=key_prefix,
            filter=filter,
            follow=follow,
            namespace=self.namespace,
            timeout=timeout,
            type=self._type,
        )
        return ChangeFeed(reader, self._drive)

    def __iter__(self) -> Iterator[DocumentT]:
        read_page = self._page_reader()
        entities: EntityIterator = EntityIterator(lambda cursor: self._drive(read_page(cursor)), None)
        try:
            first = next(entities, None)
        except (CollectionNotFound, NamespaceNotFound):
            # As in `get`, a missing collection is empty.
            return
        if first is not None:
            yield self._with_key(first)
        for entity in entities:
            yield self._with_key(entity)

    def __repr__(self) -> str:
        return f"<CollectionHandle {self.name!r} model={self.model!r} namespace={self.namespace!r}>"


class AsyncCollectionHandle(AsyncCollectionMethods[DocumentT], AsyncFilterMethods[DocumentT], AsyncHandleOperations):
    """A handle to one collection, created by `AsyncThemisClient.collection("users")`.

    Iterating (`async for`) yields all documents, each with its `_key`, in UUID order.
    """

    async def put_many(
        self,
        documents: Documents | AsyncIterable[Document | tuple[EntityKey, Document]],
        *,
        max_failures: int = 1000,
        timeout: float | None = None,
    ) -> PutManyResult:
        """Create or replace any number of documents. Returns the number written and their keys.

        The input is consumed a few batches at a time, so it may be larger than memory. A document's key is its `_key`
        (or `_id`), else its primary key if the collection has one, else a new UUID. If two documents have the same key,
        the later one wins. Unique indexes and foreign keys see the documents in input order.

        Args:
            documents: Documents, {key: document}, or (key, document) tuples, also as an async iterable; or a pandas,
                Polars or Arrow frame, whose nulls are omitted.
            max_failures: Stop consuming the input after more failures than this.
            timeout: Seconds per batch.

        Raises:
            PutManyError: Some documents were not written. It lists the failures and what was written.
        """
        loader = BulkLoader(self._keys, self._client.formats, max_failures)
        parallel = self._client.parallel
        in_flight: dict[asyncio.Task[Outcome], Batch] = {}

        async def send(batch: Batch) -> Outcome:
            try:
                return await self._run(
                    lambda keys: put_encoded(self._core, batch.items(keys), timeout, ordered=loader.is_ordered),
                    edges=loader.writes_edges(batch),
                )
            except ThemisError as error:
                return error

        async def settle(limit: int, following: Batch | None = None) -> None:
            while len(in_flight) > limit or (following is not None and loader.must_wait(following, in_flight.values())):
                oldest = next(iter(in_flight))
                batch = in_flight[oldest]
                outcome = await oldest
                if loader.needs_schema(batch, outcome):
                    try:
                        loader.schema = await self._drive(find_schema(self._core, self.namespace, self.name, timeout))
                    except ThemisError as error:
                        loader.cause = error
                del in_flight[oldest]
                if (retry := loader.record(batch, outcome)) is not None:
                    loader.record(retry, await send(retry))

        async def begin(batch: Batch) -> None:
            await settle(parallel - 1, batch)
            if loader.cause is not None:
                loader.record(batch, loader.cause)
                return
            in_flight[asyncio.create_task(send(batch))] = batch
            await asyncio.sleep(0)  # send it before reading the next batch

        try:
            async for item in async_items_of(documents, self._client.formats):
                batch = loader.add(item)
                if batch is not None:
                    await begin(batch)
                if loader.should_stop:
                    break
            last = loader.flush()
            if last is not None:
                await begin(last)
            await settle(0)
        except Exception as error:
            await settle(0)
            error.add_note(loader.note())
            raise
        finally:
            # Tasks remain only after a cancellation.
            for task in in_flight:
                task.cancel()
            await asyncio.gather(*in_flight, return_exceptions=True)
        return loader.result()

    def iterate(
        self,
        *,
        page_size: int = 500,
        include: Literal["doc", "version"] = "doc",
        cursor: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> AsyncEntityIterator[DocumentT]:
        """All entities with their versions, as the client's `iterate` gives them."""
        read_page = self._page_reader(page_size, include, consistency, max_lag_ms, timeout)
        return AsyncEntityIterator(lambda at: self._drive(read_page(at)), cursor, self._type)

    def changes(
        self,
        *,
        since: str = "now",
        types: Sequence[ChangeType] | None = None,
        key_prefix: str | None = None,
        filter: Mapping[str, Any] | None = None,
        follow: bool = True,
        timeout: float | None = None,
    ) -> AsyncChangeFeed[DocumentT]:
        """The changes to this collection, as the client's `changes` gives them."""
        reader = ChangeReader(
            self._core,
            self.name,
            since=since,
            types=types,
            key_prefix=key_prefix,
            filter=filter,
            follow=follow,
            namespace=self.namespace,
            timeout=timeout,
            type=self._type,
        )
        return AsyncChangeFeed(reader, self._drive)

    async def __aiter__(self) -> AsyncIterator[DocumentT]:
        read_page = self._page_reader()
        entities: AsyncEntityIterator = AsyncEntityIterator(lambda cursor: self._drive(read_page(cursor)), None)
        try:
            first = await anext(entities, None)
        except (CollectionNotFound, NamespaceNotFound):
            # As in `get`, a missing collection is empty.
            return
        if first is not None:
            yield self._with_key(first)
        async for entity in entities:
            yield self._with_key(entity)

    def __repr__(self) -> str:
        return f"<AsyncCollectionHandle {self.name!r} model={self.model!r} namespace={self.namespace!r}>"


def items_of(documents: Documents, formats: ValueFormats) -> Iterator[Any]:
    """The input of `put_many` as documents and (key, document) tuples."""
    if isinstance(documents, Frame):
        return frame_documents.documents(documents)
    source: Any = documents
    return iter(source.items() if isinstance(documents, Mapping) else source)


async def async_items_of(documents: Documents | AsyncIterable[Any], formats: ValueFormats) -> AsyncIterator[Any]:
    """Like `items_of`, also for an async iterable."""
    if isinstance(documents, AsyncIterable):
        async for item in documents:
            yield item
        return
    for item in items_of(documents, formats):
        yield item
