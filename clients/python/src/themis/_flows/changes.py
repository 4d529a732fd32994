"""Sync and async iterators over a collection's change feed, fetched by long poll.

A feed keeps no state on the server, so it continues at any node, and leaving a `for` loop early leaks nothing.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any, Final, Generic, Self, cast

import msgspec

from themis._base.cancellation import CancellationToken, WaitCanceled
from themis._base.document_type import DocumentT
from themis._codec.filters import ELEMENTS
from themis._codec.json_codec import json_decoder
from themis._core.core import Core
from themis._core.flow import Flow, Sleep
from themis._core.options import check_name
from themis._flows.arguments import encode_filter, namespace_of
from themis._flows.calls import Value, call_operation, timeout_of
from themis._flows.document_codec import DocumentCodec
from themis._generated.models import ChangesRequest, ChangeType
from themis.errors import ApiError, ClientClosed, ConfigurationError, EncodingError, TimeoutError, TransportError
from themis.hooks import logger
from themis.urn import Urn

__all__ = ["AsyncChangeFeed", "Change", "ChangeFeed", "ChangeReader"]

_WAIT_S: Final = 5.0
_RECONNECT_S: Final = 0.25
_ABSENT: Final = msgspec.Raw(b"null")
_URL_POSITION_MAX: Final = 4000
"""A longer position is sent in a request body, because proxies limit URLs."""


class Change(msgspec.Struct, Generic[DocumentT], frozen=True):
    """A change to one entity.

    Attributes:
        type: `put` (created, replaced or patched), `delete`, or `leave` (updated, and does not meet the filter).
        key: The entity's name, or its uuid if it has none.
        document: For a put, the whole document as this write left it; otherwise None.
        version: The version of the write.
        urn: The entity's URN.
        position: Pass it as `since` to resume after this change.
        before: The document before this write, if there was one. Without the option `change_images`, only if the
            history has it and it fits the feed's type.
        transaction: The id of the commit; in a namespace, ids sort in commit order. None in the initial listing.
        transaction_size: How many changes the commit made in the namespace's collections that have the option.
        ends_transaction: Whether this feed has no further change of the same commit. None without the option.
    """

    type: ChangeType
    key: str
    document: DocumentT | None
    version: int
    urn: Urn
    position: str
    before: DocumentT | None = None
    transaction: str | None = None
    transaction_size: int | None = None
    ends_transaction: bool | None = None


class _Record(msgspec.Struct, gc=False):
    """A `ChangeRecord` whose documents are parsed when it is taken, so that they die young. That halves their cost."""

    type: str
    key: str
    urn: str
    version: int
    position: str
    document: msgspec.Raw = _ABSENT
    before: msgspec.Raw = _ABSENT
    transaction: str | None = None
    transaction_size: int | None = None
    ends_transaction: bool | None = None


class _Batch(msgspec.Struct):
    changes: list[_Record]
    position: str
    caught_up: bool


class ChangeReader:
    """The state and logic that both iterators share. The arguments are those of `ThemisClient.changes`."""

    def __init__(
        self,
        core: Core,
        collection: str | Sequence[str],
        *,
        since: str | datetime = "now",
        types: Sequence[ChangeType] | None = None,
        key_prefix: str | None = None,
        filter: Mapping[str, Any] | None = None,
        follow: bool = True,
        namespace: str | None = None,
        timeout: float | None = None,
        codec: DocumentCodec | None = None,
    ) -> None:
        if isinstance(since, datetime):
            since = since.replace(tzinfo=since.tzinfo or UTC).astimezone(UTC).isoformat()
        if not isinstance(cast("object", since), str) or not since:
            raise ConfigurationError(f'since must be "start", "now", a datetime or a position, not {since!r}')
        if types is not None and (isinstance(types, str) or not types):
            raise ConfigurationError(f'types must be a non-empty list such as ["delete"], not {types!r}')
        filter = filter if codec is None else codec.fields.filter(filter)
        condition = None if filter is None else bytes(encode_filter(filter, "the filter"))
        given = [collection] if isinstance(collection, str) else collection
        if not isinstance(cast("object", given), Sequence):
            raise ConfigurationError(f"collection must be a name or a list of names, not {collection!r}")
        if not (names := [check_name(name, "collection") for name in given]):
            raise ConfigurationError("a change feed needs at least one collection")
        core = core if codec is None else codec.reading(core)
        self._codec = codec
        self._core = core
        self._parse = json_decoder(dict | None, core.float_hook).decode
        self._path = {"namespace": namespace_of(core, namespace), "collection": names[0]}
        self._filters: dict[str, Value] = {
            "types": None if types is None else ",".join(types),
            "key_prefix": key_prefix,
            "filter": None if condition is None else condition.decode(),
            "array_matching": None if condition is None else ELEMENTS,
            "with": ",".join(names[1:]) or None,
        }
        self._follow = follow
        self._timeout_s = timeout_of(core, timeout)
        self._buffer: deque[_Record] = deque()
        self._taken = self._fetched = self.position = since
        self._is_caught_up = False
        self.cancellation = CancellationToken()
        self.is_open = False
        self.has_ended = False

    def take(self) -> Change[Any] | None:
        """Return the next buffered change. Asking for it shows that the previous one has been handled."""
        self.position = self._taken
        if not self._buffer:
            return None
        record = self._buffer[0]
        mismatch = document = before = None
        try:
            document, before = self._images(record)
        except EncodingError as error:
            mismatch = error
        self._buffer.popleft()  # only after decoding, so that no other error skips a change
        # With many shards, a position may be a suffix to the previous one.
        position = self._taken + record.position if record.position.startswith(".") else record.position
        self._taken = position if self._buffer else self._fetched
        if mismatch is not None:
            mismatch.position = position
            raise mismatch
        kind = cast("ChangeType", record.type)
        return Change(
            kind,
            record.key,
            document,
            record.version,
            Urn.parse(record.urn),
            position,
            before,
            record.transaction,
            record.transaction_size,
            record.ends_transaction,
        )

    def _images(self, record: _Record) -> tuple[Any, Any]:
        document = self._parse(record.document)
        before = None if record.before is _ABSENT else self._parse(record.before)
        if (codec := self._codec) is None:
            return document, before
        typed = codec.decode_entity(document, record.key, record.version)
        try:
            return typed, before if before is None else codec.decode_entity(before, record.key, None)
        except EncodingError:
            if record.ends_transaction is not None:
                raise
            return typed, None  # nobody has asked for it, and a migration must not stop a typed feed

    def fetch(self) -> Flow[None]:
        """Fill the empty buffer. Once the feed is open, failures are retried until the timeout."""
        core = self._core
        if not (self.is_open and self._follow):
            yield from self._poll(0)
            return
        try:
            with core.feeds.waiting(self.cancellation) as interval_s:
                if interval_s is None:
                    yield from self._poll(min(_WAIT_S, core.options.retry.attempt_timeout_s / 2))
                    return
                if self._is_caught_up:
                    yield Sleep(interval_s * (0.5 + core.uniform()), self.cancellation)
                yield from self._poll(0)
        except WaitCanceled:
            self.check_client_open()

    def check_client_open(self) -> None:
        """After an interrupted wait, raise ClientClosed unless it was the feed that was closed."""
        if not self.has_ended:
            raise ClientClosed("the client was closed while the change feed was waiting") from None

    def _poll(self, wait_s: float) -> Flow[None]:
        core = self._core
        began = core.clock()
        long_poll = self.cancellation if wait_s else None
        query = {**self._filters, "wait_ms": int(wait_s * 1000) or None}
        timeout_s = self._timeout_s + wait_s
        while not self.has_ended:
            try:
                batch = yield from self._request(query, timeout_s, began, long_poll)
            except (ApiError, TimeoutError, TransportError) as error:
                is_final = isinstance(error, ApiError) and not error.retryable
                if is_final or not self.is_open or core.clock() + _RECONNECT_S >= began + timeout_s:
                    raise
                logger.debug("readChanges: %s; reconnecting", error)
                yield Sleep(_RECONNECT_S, long_poll)
            else:
                if not self.has_ended:
                    self._add(batch)
                return

    def _request(
        self, query: dict[str, Value], timeout_s: float, began: float, long_poll: CancellationToken | None
    ) -> Flow[_Batch]:
        since = self._fetched
        is_long = len(since) > _URL_POSITION_MAX
        return call_operation(
            self._core,
            "pollChanges" if is_long else "readChanges",
            _Batch,
            timeout_s,
            path=self._path,
            query=query if is_long else {"since": since, **query},
            body=ChangesRequest(since=since) if is_long else None,
            began=began,
            long_poll=long_poll,
        )

    def _add(self, batch: _Batch) -> None:
        self._buffer.extend(batch.changes)
        self._fetched = batch.position
        if not batch.changes:
            self._taken = self.position = batch.position
        self.is_open = True
        self._is_caught_up = batch.caught_up
        self.has_ended = batch.caught_up and not self._follow

    def close(self) -> None:
        """End the feed, and drop the changes that were not taken."""
        self.has_ended = True
        self._buffer = deque()
        self.cancellation.cancel()


class ChangeFeed(Iterator[Change[DocumentT]]):
    """The changes to a collection. Also a context manager. After an error, iterating again resumes without a gap.

    A change that does not fit the feed's type is an EncodingError, after which the feed goes on with the next one.
    """

    def __init__(self, reader: ChangeReader, run: Callable[[Flow[None]], None]) -> None:
        self._reader = reader
        self._run = run
        run(reader.fetch())

    @property
    def position(self) -> str:
        """Where to resume; safe to save at any time. It passes a change only when the next one is asked for."""
        return self._reader.position

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Change[DocumentT]:
        while (change := self._reader.take()) is None:
            if self._reader.has_ended:
                raise StopIteration
            self._run(self._reader.fetch())
        return change

    def close(self) -> None:
        """End the iteration, also for a thread that is waiting for a change."""
        self._reader.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncChangeFeed(AsyncIterator[Change[DocumentT]]):
    """The changes to a collection. Also an async context manager, which opens it.

    After an error or a cancellation, iterating again resumes without a gap.
    """

    def __init__(self, reader: ChangeReader, run: Callable[[Flow[None]], Coroutine[Any, Any, None]]) -> None:
        self._reader = reader
        self._run = run
        self._fetching: asyncio.Task[None] | None = None

    @property
    def position(self) -> str:
        """Where to resume; safe to save at any time. It passes a change only when the next one is asked for."""
        return self._reader.position

    async def open(self) -> Self:
        """Send the first request, which fixes the moment that `since="now"` means. Iterating does so too."""
        if not self._reader.is_open:
            await self._fetch()
        return self

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Change[DocumentT]:
        while (change := self._reader.take()) is None:
            if self._reader.has_ended:
                raise StopAsyncIteration
            await self._fetch()
        return change

    async def _fetch(self) -> None:
        if self._fetching is not None:
            raise RuntimeError("another task is already waiting for this change feed")
        self._fetching = asyncio.create_task(self._run(self._reader.fetch()))
        try:
            with self._reader.cancellation.interrupting(self._fetching.cancel):
                await self._fetching
        except asyncio.CancelledError:
            caller = asyncio.current_task()
            if not self._reader.cancellation.is_canceled or caller is None or caller.cancelling():
                raise
            self._reader.check_client_open()
        finally:
            self._fetching = None

    async def aclose(self) -> None:
        """End the iteration, also for a task that is waiting for a change."""
        self._reader.close()

    async def __aenter__(self) -> Self:
        return await self.open()

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()
