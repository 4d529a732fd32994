"""The server side of shard RPC: the handlers that other nodes call on the peer port."""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable, Mapping
from typing import Any, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.identity import Identity
from themis_server.shard.protocol.history_wire import HistoryPart
from themis_server.shard.protocol.host import ShardHost
from themis_server.shard.protocol.scatter_wire import ProbePart, ScatterRequest
from themis_server.shard.protocol.snapshot_wire import SnapshotStep
from themis_server.shard.protocol.wire import (
    ChangePart,
    CountPart,
    DropPart,
    FeedPart,
    LookupPart,
    MutatePart,
    PagePart,
    PointsPart,
    ReadPart,
    ShardRequest,
    ShardResponse,
    WatchPart,
    encode,
)
from themis_server.shard.remote import (
    CHANGE,
    COUNT,
    DROP,
    FEED,
    HISTORY,
    LOOKUP,
    MOVE,
    MUTATE,
    PAGE,
    POINTS,
    PROBE,
    READ,
    SCATTER,
    SNAPSHOT,
    TRANSACT,
    WATCH,
)

T = TypeVar("T")

Handler = Callable[[Identity, bytes], Awaitable[bytes]]


def handlers(host: ShardHost) -> Mapping[str, Handler]:
    """Return the handlers by method; each validates a request, runs it on `host`, and encodes the results."""
    decode_scatter = msgspec.msgpack.Decoder(ScatterRequest).decode

    async def scatter(peer: Identity, payload: bytes) -> bytes:
        try:
            return encode(await host.scatter(decode_scatter(payload), math.inf))
        except (msgspec.DecodeError, UnicodeDecodeError) as error:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"invalid request from {peer.node_id}: {error}") from error

    return {
        SCATTER: scatter,
        PROBE: _handler(msgspec.msgpack.Decoder(ShardRequest[ProbePart]).decode, host.probe),
        READ: _handler(msgspec.msgpack.Decoder(ShardRequest[ReadPart]).decode, host.read),
        PAGE: _handler(msgspec.msgpack.Decoder(ShardRequest[PagePart]).decode, host.page),
        COUNT: _handler(msgspec.msgpack.Decoder(ShardRequest[CountPart]).decode, host.count),
        POINTS: _handler(msgspec.msgpack.Decoder(ShardRequest[PointsPart]).decode, host.points),
        LOOKUP: _handler(msgspec.msgpack.Decoder(ShardRequest[LookupPart]).decode, host.lookup),
        SNAPSHOT: _handler(msgspec.msgpack.Decoder(ShardRequest[SnapshotStep]).decode, host.snapshot),
        FEED: _handler(msgspec.msgpack.Decoder(ShardRequest[FeedPart]).decode, host.feed),
        HISTORY: _handler(msgspec.msgpack.Decoder(ShardRequest[HistoryPart]).decode, host.history),
        WATCH: _handler(msgspec.msgpack.Decoder(ShardRequest[WatchPart]).decode, host.watch),
        MUTATE: _handler(msgspec.msgpack.Decoder(ShardRequest[MutatePart]).decode, host.mutate),
        TRANSACT: _handler(msgspec.msgpack.Decoder(ShardRequest[MutatePart]).decode, host.transact),
        MOVE: _handler(msgspec.msgpack.Decoder(ShardRequest[MutatePart]).decode, host.move),
        DROP: _handler(msgspec.msgpack.Decoder(ShardRequest[DropPart]).decode, host.drop),
        CHANGE: _handler(msgspec.msgpack.Decoder(ShardRequest[ChangePart]).decode, host.change),
    }


def _handler(decode: Callable[[bytes], T], execute: Callable[[T], Awaitable[list[Any]]]) -> Handler:
    async def serve(peer: Identity, payload: bytes) -> bytes:
        try:
            request = decode(payload)
        except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
            # Nothing was executed. The sender does not retry this error code.
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"invalid request from {peer.node_id}: {error}") from error
        return encode(ShardResponse(await execute(request)))

    return serve
