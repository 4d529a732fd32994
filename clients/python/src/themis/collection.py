"""Handles: a collection as an object, for programs that name it once. They hold no data and need not be closed."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterable, AsyncIterator, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
from typing import Any, Literal

from themis import frame_documents
from themis._generated.async_collection_methods import AsyncCollectionMethods
from themis._generated.async_handle_operations import AsyncHandleOperations
from themis._generated.handle_operations import HandleOperations
from themis.batch_result import PutManyResult
from themis.collection_methods import CollectionMethods
from themis.errors import CollectionNotFound, NamespaceNotFound, ThemisError
from themis.formats import ValueFormats
from themis.frame_documents import Frame
from themis.json_codec import Document
from themis.keys import EntityKey
from themis.listing import AsyncEntityIterator, EntityIterator, ListedEntity
from themis.options import Consistency
from themis.put_many import Batch, Documents, Loading, Outcome

__all__ = ["AsyncCollectionHandle", "CollectionHandle"]


class CollectionHandle(CollectionMethods, HandleOperations):
    """A collection of a `ThemisClient`, which makes it: `client.collection("users")`.

    Iterating gives all documents, each with its `_key`, in the order of their uuids.
    """

    def put_many(
        self, documents: Documents, *, max_failures: int = 1000, timeout: float | None = None
    ) -> PutManyResult:
        """Create or replace any number of documents; returns how many were written, and their keys.

        They are taken as they are written, a few batches at once, so that an iterable may be larger than memory. What a
        document has as `_key` (or as `_id`) is its key; one without gets its primary key, if the collection has one, or
        else a uuid. Of two with the same key, the later one stays.

        Args:
            documents: Documents, {key: document}, or (key, document) tuples; or a frame of pandas, Polars or
                Arrow, whose rows are stored without what is null in them.
            max_failures: How many documents may fail before no more are taken.
            timeout: Seconds for each batch.

        Raises:
            PutManyError: Some were not written. It says which and why, and what was written.
        """
        loading = Loading(self._keys, self._client.formats, max_failures)
        parallel = self._client.parallel
        under_way: dict[Future[Outcome], Batch] = {}

        def send(batch: Batch) -> Outcome:
            try:
                return self.batch_put(batch.items, timeout=timeout)
            except ThemisError as error:
                return error

        def settle(most: int, following: Batch | None = None) -> None:
            while len(under_way) > most or (following is not None and following.may_overtake(under_way.values())):
                oldest = next(iter(under_way))
                batch = under_way[oldest]
                outcome = oldest.result()
                if loading.needs_schema(batch, outcome):
                    try:
                        loading.schema = self.get_schema(timeout=timeout)
                    except ThemisError as error:
                        loading.cause = error
                del under_way[oldest]
                if (again := loading.settle(batch, outcome)) is not None:
                    loading.settle(again, send(again))

        def begin(batch: Batch | None) -> None:
            if batch is None:
                return
            settle(parallel - 1, batch)
            if loading.cause is not None:
                loading.settle(batch, loading.cause)
                return
            # In the caller's context: it has the span that OpenTelemetry hangs those of the requests below.
            under_way[threads.submit(copy_context().run, send, batch)] = batch

        with ThreadPoolExecutor(parallel, thread_name_prefix="themis-put") as threads:
            try:
                for item in _each(documents, self._client.formats):
                    begin(loading.add(item))
                    if loading.is_over:
                        break
                begin(loading.rest())
            except Exception as error:
                settle(0)
                error.add_note(loading.note())
                raise
            settle(0)
        return loading.result()

    def iterate(
        self,
        *,
        page_size: int = 500,
        include: Literal["doc", "version"] = "doc",
        cursor: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> EntityIterator:
        """All entities with their versions, as the client's `iterate` gives them."""
        return self._client.iterate(
            self.name,
            page_size=page_size,
            include=include,
            cursor=cursor,
            namespace=self.namespace,
            consistency=consistency,
            max_lag_ms=max_lag_ms,
            timeout=timeout,
        )

    def __iter__(self) -> Iterator[dict[str, Any]]:
        entities = self.iterate()
        try:
            first = next(entities, None)
        except (CollectionNotFound, NamespaceNotFound):
            # Where nothing was ever written there is nothing to find, as `get` sees it.
            return
        if first is not None:
            yield _with_key(first)
        for entity in entities:
            yield _with_key(entity)

    def __repr__(self) -> str:
        return f"<CollectionHandle {self.name!r} model={self.model!r} namespace={self.namespace!r}>"


class AsyncCollectionHandle(AsyncCollectionMethods, AsyncHandleOperations):
    """A collection of an `AsyncThemisClient`, which makes it: `client.collection("users")`.

    Iterating (`async for`) gives all documents, each with its `_key`, in the order of their uuids.
    """

    async def put_many(
        self,
        documents: Documents | AsyncIterable[Document | tuple[EntityKey, Document]],
        *,
        max_failures: int = 1000,
        timeout: float | None = None,
    ) -> PutManyResult:
        """Create or replace any number of documents; returns how many were written, and their keys.

        They are taken as they are written, a few batches at once, so that an iterable may be larger than memory. What a
        document has as `_key` (or as `_id`) is its key; one without gets its primary key, if the collection has one, or
        else a uuid. Of two with the same key, the later one stays.

        Args:
            documents: Documents, {key: document}, or (key, document) tuples; also an async iterable. Or a frame of
                pandas, Polars or Arrow, whose rows are stored without what is null in them.
            max_failures: How many documents may fail before no more are taken.
            timeout: Seconds for each batch.

        Raises:
            PutManyError: Some were not written. It says which and why, and what was written.
        """
        loading = Loading(self._keys, self._client.formats, max_failures)
        parallel = self._client.parallel
        under_way: dict[asyncio.Task[Outcome], Batch] = {}

        async def send(batch: Batch) -> Outcome:
            try:
                return await self.batch_put(batch.items, timeout=timeout)
            except ThemisError as error:
                return error

        async def settle(most: int, following: Batch | None = None) -> None:
            while len(under_way) > most or (following is not None and following.may_overtake(under_way.values())):
                oldest = next(iter(under_way))
                batch = under_way[oldest]
                outcome = await oldest
                if loading.needs_schema(batch, outcome):
                    try:
                        loading.schema = await self.get_schema(timeout=timeout)
                    except ThemisError as error:
                        loading.cause = error
                del under_way[oldest]
                if (again := loading.settle(batch, outcome)) is not None:
                    loading.settle(again, await send(again))

        async def begin(batch: Batch) -> None:
            await settle(parallel - 1, batch)
            if loading.cause is not None:
                loading.settle(batch, loading.cause)
                return
            under_way[asyncio.create_task(send(batch))] = batch
            await asyncio.sleep(0)  # it goes out before the next is read

        try:
            async for item in _aeach(documents, self._client.formats):
                batch = loading.add(item)
                if batch is not None:
                    await begin(batch)
                if loading.is_over:
                    break
            last = loading.rest()
            if last is not None:
                await begin(last)
            await settle(0)
        except Exception as error:
            await settle(0)
            error.add_note(loading.note())
            raise
        finally:
            # Something is left only when this was cancelled.
            for task in under_way:
                task.cancel()
            await asyncio.gather(*under_way, return_exceptions=True)
        return loading.result()

    def iterate(
        self,
        *,
        page_size: int = 500,
        include: Literal["doc", "version"] = "doc",
        cursor: str | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        timeout: float | None = None,
    ) -> AsyncEntityIterator:
        """All entities with their versions, as the client's `iterate` gives them."""
        return self._client.iterate(
            self.name,
            page_size=page_size,
            include=include,
            cursor=cursor,
            namespace=self.namespace,
            consistency=consistency,
            max_lag_ms=max_lag_ms,
            timeout=timeout,
        )

    async def __aiter__(self) -> AsyncIterator[dict[str, Any]]:
        entities = self.iterate()
        try:
            first = await anext(entities, None)
        except (CollectionNotFound, NamespaceNotFound):
            # Where nothing was ever written there is nothing to find, as `get` sees it.
            return
        if first is not None:
            yield _with_key(first)
        async for entity in entities:
            yield _with_key(entity)

    def __repr__(self) -> str:
        return f"<AsyncCollectionHandle {self.name!r} model={self.model!r} namespace={self.namespace!r}>"


def _each(documents: Documents, formats: ValueFormats) -> Iterator[Any]:
    if isinstance(documents, Frame):
        return frame_documents.documents(documents, sortable=formats.datetimes == "sortable")
    source: Any = documents
    return iter(source.items() if isinstance(documents, Mapping) else source)


async def _aeach(documents: Documents | AsyncIterable[Any], formats: ValueFormats) -> AsyncIterator[Any]:
    if isinstance(documents, AsyncIterable):
        async for item in documents:
            yield item
        return
    for item in _each(documents, formats):
        yield item


def _with_key(entity: ListedEntity) -> dict[str, Any]:
    return {"_key": entity.key, **(entity.doc or {})}
