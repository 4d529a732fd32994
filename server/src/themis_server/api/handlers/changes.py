"""The change feed of a collection, by long poll and as server-sent events."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator, Mapping
from functools import lru_cache, partial
from typing import Any, Final

import msgspec
import orjson
from aiohttp.http import HttpVersion11

from themis_server._generated import models
from themis_server._generated.names import normalized
from themis_server.admission.fair_share import Tenant, has_room
from themis_server.api.calls.call import Call, QueryValue
from themis_server.api.calls.problems import problem
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import check_integers, decode_body
from themis_server.api.messages.response import Response
from themis_server.coordinator import document_filters
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.feed.batch import TYPES, Batch, Change, ChangeFilter
from themis_server.gateway.feed.position import SUFFIX
from themis_server.gateway.feed.reader import FeedReader
from themis_server.gateway.reads.read_session import query_collection
from themis_server.gateway.request.access import AccessControl
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.filters.conditions import bounds, leaves, named_paths
from themis_server.query.filters.elements import ArrayMatching, array_matching_of
from themis_server.query.filters.matcher import compares_containers
from themis_server.storage import exact_json

STREAMS_MAX: Final = 256
"""Each stream holds one batch while its consumer is slow."""
_STREAM_BATCH_CHANGES: Final = 500
_PREDICATES_MAX: Final = 64
"""A filter is compiled for each collection of a feed, and again when its definition changes."""
_SEND_BYTES: Final = 1 << 20
_RECONNECT: Final = b"retry: 1000\n\n"

_encode: Final = msgspec.json.Encoder().encode
_filter_decoder: Final = msgspec.json.Decoder(dict[str, Any], float_hook=exact_json.parse_float)
_request_decoder: Final = msgspec.json.Decoder(models.ChangesRequest)

_Send = Callable[[bytes], Awaitable[None]]


class ChangeHandlers:
    """Serves change feeds."""

    def __init__(self, feeds: FeedReader, access: AccessControl) -> None:
        self._feeds = feeds
        self._access = access
        self._streams: dict[asyncio.Transport, Tenant] = {}
        self._is_closed = False

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"readChanges": self.read, "pollChanges": self.poll, "streamChanges": self.stream}

    def close(self) -> None:
        """End all long polls and streams, so that they do not delay the node's shutdown."""
        self._is_closed = True
        self._feeds.close()
        for transport in self._streams:
            if transport.get_write_buffer_size():  # its consumer is not reading, and would not see a farewell
                transport.abort()

    async def read(self, call: Call) -> Response:
        """Return the next batch of changes, waiting for one if asked to."""
        query = call.query()
        return await self._poll(call, query, str(query["since"]), suffixes=False)

    async def poll(self, call: Call) -> Response:
        """Like `read`, for a position that is too long for a URL."""
        query = call.query()
        request = decode_body(_request_decoder, await call.body(), strict=True)
        return await self._poll(call, query, request.since, suffixes=True)

    async def _poll(self, call: Call, query: Mapping[str, QueryValue], since: str, *, suffixes: bool) -> Response:
        name, wanted = QualifiedName(*call.path_values()), _change_filter(query)
        batch = await call.cancel_on_disconnect(
            self._read(call, name, since, wanted, int(query["limit"]), int(query["wait_ms"]) / 1000, suffixes=suffixes)
        )
        changes = [_model(change) for change in batch.changes]
        body = models.ChangeBatch(changes=changes, position=batch.position, caught_up=batch.caught_up)
        response = Response(200, _encode(body))
        response.waited_s = batch.waited_s
        return response

    async def _read(
        self,
        call: Call,
        name: QualifiedName,
        since: str,
        wanted: ChangeFilter,
        limit: int,
        wait_s: float,
        *,
        suffixes: bool,
    ) -> Batch:
        others = str(query["with"]).split(",") if "with" in (query := call.query()) else []
        await call.recheck()  # may identify a caller who arrived in the mode open
        return await call.while_permitted(
            self._feeds.read(name, since, wanted, limit, wait_s, call.principal, suffixes=suffixes, others=others)
        )

    async def stream(self, call: Call) -> Response:
        """Send changes until the client disconnects. The first batch is read here, so that its error has a status."""
        query = call.query()
        name, wanted = QualifiedName(*call.path_values()), _change_filter(query)
        if call.request.version < HttpVersion11:
            detail = "a stream of changes needs HTTP/1.1, also through proxies; or use the long poll"
            raise ThemisServerError(ErrorCode.BAD_REQUEST, detail)
        read = partial(self._read, call, name, wanted=wanted, limit=_STREAM_BATCH_CHANGES, suffixes=True)
        first = await read(call.headers.get("Last-Event-ID") or str(query["since"]), wait_s=0)
        tenant = self._access.tenant_of(call.principal, name.namespace)
        if not has_room(tenant, Counter(self._streams.values()), STREAMS_MAX):
            limit = tenant.describe_limit(STREAMS_MAX)
            detail = f"too many streams of changes on this node ({limit}); use another, or the long poll"
            raise ThemisServerError(ErrorCode.TOO_MANY_REQUESTS, detail, limit=STREAMS_MAX, retry_after_s=1)
        response = Response(200, head="X-Accel-Buffering: no\r\n", media_type="text/event-stream")
        read_next = partial(read, wait_s=int(query["heartbeat_ms"]) / 1000)
        response.stream = partial(self._send_events, call, tenant, [first], read_next)
        return response

    async def _send_events(
        self, call: Call, tenant: Tenant, first: list[Batch], read: Callable[[str], Awaitable[Batch]], send: _Send
    ) -> bool:
        """Send batch after batch. `first` is emptied, so that the response does not retain it."""
        transport = call.request.transport
        assert transport is not None
        self._streams[transport] = tenant
        try:
            batch = first.pop()
            await send(_RECONNECT)
            while True:
                for events in _events(batch):
                    if not self._is_closed:  # sending may block; the consumer gets the rest from another node
                        await send(events)
                try:
                    batch = await read(batch.position)
                except ThemisServerError as error:
                    document = problem(error, instance=call.path, request_id=call.request_id).body
                    await send(b"event: problem\ndata: %b\n\n" % document)
                    return True
        except ConnectionResetError:
            return False
        finally:
            self._streams.pop(transport, None)


def _events(batch: Batch) -> Iterator[bytes]:
    """Yield a batch as server-sent events, with a heartbeat where no change carries its position."""
    events: list[bytes] = []
    position, size = "", 0
    for change in batch.changes:
        position = position + change.position if change.position.startswith(SUFFIX) else change.position
        # A document is stored as it was sent. JSON has line breaks only as white space; here they would end a field.
        data = _encode(_model(msgspec.structs.replace(change, position=position))).translate(None, b"\r\n")
        events.append(b"id: %b\ndata: %b\n\n" % (position.encode(), data))
        size += len(events[-1])
        if size >= _SEND_BYTES:
            yield b"".join(events)
            events, size = [], 0
    if position != batch.position:
        data = orjson.dumps({"position": batch.position})
        events.append(b"event: heartbeat\nid: %b\ndata: %b\n\n" % (batch.position.encode(), data))
    yield b"".join(events)


def _model(change: Change) -> models.ChangeRecord:
    return models.ChangeRecord(
        type=change.type,
        key=change.key,
        urn=change.urn,
        version=change.version,
        document=msgspec.UNSET if change.document is None else msgspec.Raw(change.document),
        position=change.position,
        before=msgspec.UNSET if change.before is None else msgspec.Raw(change.before),
        transaction=change.transaction,
        transaction_size=change.transaction_size,
        ends_transaction=change.ends_transaction,
    )


def _change_filter(query: Mapping[str, QueryValue]) -> ChangeFilter:
    types = frozenset(str(query["types"]).split(",")) if "types" in query else frozenset(TYPES)
    if unknown := types.difference(TYPES):
        detail = f"{min(unknown)[:64]!r} is not a type of change; the types are {', '.join(TYPES)}"
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="types", allowed=list(TYPES))
    matching = array_matching_of(query.get("array_matching"))
    wanted = _filter_of(str(query["filter"]).encode(), matching) if "filter" in query else ChangeFilter()
    return wanted._replace(types=types, key_prefix=normalized(str(query.get("key_prefix", ""))))


def _filter_of(text: bytes, matching: ArrayMatching) -> ChangeFilter:
    try:
        where = decode_body(_filter_decoder, text, strict=True)
        check_integers(text)
        conditions = document_filters.with_matching(parsed := document_filters.parse(where), matching)
        document_filters.as_predicate(conditions)  # raises here, and not at the first change
    except ThemisServerError as error:
        detail = f"the filter is invalid: {error.detail}"
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="filter") from None
    predicate = lru_cache(_PREDICATES_MAX)(partial(document_filters.as_predicate, conditions))

    def matches(collection: Collection, key: str, document: bytes) -> bool:
        return predicate(query_collection(collection))({**exact_json.decode_value(document), "_key": key})

    return ChangeFilter(
        condition=matches if conditions else None,
        paths=list(named_paths(parsed)),
        bounds=list(bounds(parsed)),
        is_slow=compares_containers(conditions),
        comparisons=len(list(leaves(conditions))),
    )
