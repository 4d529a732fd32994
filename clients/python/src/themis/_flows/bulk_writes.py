"""Sends the batches of `put_many`, a few at a time: from threads, or as tasks."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import AsyncIterable, AsyncIterator, Iterable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
from typing import Any

from themis._base.write_info import WriteInfo
from themis._codec import frame_documents
from themis._codec.frame_documents import Frame
from themis._core.core import Core
from themis._core.flow import AsyncRunner, Flow, Runner
from themis._flows.batch import put_encoded
from themis._flows.collection_model import ModelDetector
from themis._flows.document_codec import DocumentCodec
from themis._flows.primary_keys import find_schema
from themis._flows.put_many import Batch, BulkLoader, Documents, Outcome
from themis._generated.models import CollectionSchema
from themis.errors import ThemisError

__all__ = ["BulkTarget", "async_items_of", "async_put_all", "items_of", "put_all"]


class BulkTarget:
    """Where one `put_many` writes. It holds back what `on_write` is told, because other threads send the batches."""

    def __init__(
        self, core: Core, name: str, model: ModelDetector, codec: DocumentCodec, timeout_s: float | None
    ) -> None:
        self.loader = BulkLoader(model.keys, codec)
        self.parallel = core.options.parallel
        self._core = core
        self._name = name
        self._model = model
        self._writer_schema = codec.writer_schema
        self._timeout_s = timeout_s
        self._writes: deque[WriteInfo] = deque()

    def send(self, batch: Batch) -> Flow[Outcome]:
        """Write a batch."""
        core = self._core.reporting_to(None if self._core.on_write is None else self._writes.append)
        return self._model.call(
            lambda keys: put_encoded(
                core, batch.items(keys), self._writer_schema, self._timeout_s, ordered=self.loader.is_ordered
            ),
            edges=self.loader.writes_edges(batch),
        )

    def find_schema(self) -> Flow[CollectionSchema | None]:
        """Return the collection's schema."""
        return find_schema(self._core, self._core.options.namespace, self._name, self._timeout_s)

    def report(self) -> None:
        """Tell `on_write` of the writes so far."""
        while self._writes:
            write = self._writes.popleft()
            self._core.report(write.write_id, write.undoable)


def put_all(run: Runner, target: BulkTarget, items: Iterable[Any]) -> int:
    """Write the items of `put_many`, and return their number. Raises PutManyError."""
    loader, parallel = target.loader, target.parallel
    in_flight: dict[Future[Outcome], Batch] = {}

    def send(batch: Batch) -> Outcome:
        try:
            return run(target.send(batch))
        except ThemisError as error:
            return error

    def settle(limit: int, following: Batch | None = None) -> None:
        while len(in_flight) > limit or (following is not None and loader.must_wait(following, in_flight.values())):
            oldest = next(iter(in_flight))
            batch = in_flight[oldest]
            outcome = oldest.result()
            if loader.needs_schema(batch, outcome):
                try:
                    loader.schema = run(target.find_schema())
                except ThemisError as error:
                    loader.cause = error
            del in_flight[oldest]
            if (retry := loader.record(batch, outcome)) is not None:
                loader.record(retry, send(retry))
            target.report()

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
            for item in items:
                begin(loader.add(item))
                if loader.should_stop:
                    break
            begin(loader.flush(), is_last=True)
            settle(0)
        except Exception as error:
            settle(0)
            error.add_note(loader.note())
            raise
    return loader.result()


async def async_put_all(run: AsyncRunner, target: BulkTarget, items: AsyncIterable[Any]) -> int:
    """Like `put_all`, on an event loop."""
    loader, parallel = target.loader, target.parallel
    in_flight: dict[asyncio.Task[Outcome], Batch] = {}

    async def send(batch: Batch) -> Outcome:
        try:
            return await run(target.send(batch))
        except ThemisError as error:
            return error

    async def settle(limit: int, following: Batch | None = None) -> None:
        while len(in_flight) > limit or (following is not None and loader.must_wait(following, in_flight.values())):
            oldest = next(iter(in_flight))
            batch = in_flight[oldest]
            outcome = await oldest
            if loader.needs_schema(batch, outcome):
                try:
                    loader.schema = await run(target.find_schema())
                except ThemisError as error:
                    loader.cause = error
            del in_flight[oldest]
            if (retry := loader.record(batch, outcome)) is not None:
                loader.record(retry, await send(retry))
            target.report()

    async def begin(batch: Batch) -> None:
        await settle(parallel - 1, batch)
        if loader.cause is not None:
            loader.record(batch, loader.cause)
            return
        in_flight[asyncio.create_task(send(batch))] = batch
        await asyncio.sleep(0)  # send it before reading the next batch

    try:
        async for item in items:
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


def items_of(documents: Documents) -> Iterator[Any]:
    """The input of `put_many` as documents and (key, document) tuples."""
    if isinstance(documents, Frame):
        return frame_documents.documents(documents)
    source: Any = documents
    return iter(source.items() if isinstance(documents, Mapping) else source)


async def async_items_of(documents: Documents | AsyncIterable[Any]) -> AsyncIterator[Any]:
    """Like `items_of`, also for an async iterable."""
    if isinstance(documents, AsyncIterable):
        async for item in documents:
            yield item
        return
    for item in items_of(documents):
        yield item
