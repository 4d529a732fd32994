"""The client side of shard RPC: sends shard requests to another node over the peer port."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final, NoReturn, Protocol, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.errors import PeerLost, PeerRefused, PeerUnreachable
from themis_server.peer.identity import PeerAddress
from themis_server.shard.errors import ResponseLost, unreachable
from themis_server.shard.protocol.history_wire import HistoryPart, HistoryResult
from themis_server.shard.protocol.scatter_wire import ProbePart, ScatterRequest, ScatterResponse
from themis_server.shard.protocol.snapshot_wire import SnapshotResult, SnapshotStep
from themis_server.shard.protocol.wire import (
    ChangePart,
    ChangeResult,
    CountPart,
    CountResult,
    DropPart,
    DropResult,
    Failure,
    FeedPart,
    FeedResult,
    LookupPart,
    LookupResult,
    MutatePart,
    PagePart,
    PageResult,
    PointsPart,
    PointsResult,
    ProbeResult,
    ReadPart,
    ReadResult,
    ShardRequest,
    ShardResponse,
    WatchPart,
    WatchResult,
    WriteResult,
    encode,
)
from themis_server.statemachine.commands.command import StepResult
from themis_server.statemachine.commands.moves import MoveResult

T = TypeVar("T")

READ: Final = "shard.read"
PAGE: Final = "shard.page"
COUNT: Final = "shard.count"
POINTS: Final = "shard.points"
LOOKUP: Final = "shard.found"
SCATTER: Final = "shard.scatter"
PROBE: Final = "shard.probe"
SNAPSHOT: Final = "shard.snapshot"
FEED: Final = "shard.feed"
HISTORY: Final = "shard.history"
WATCH: Final = "shard.watch"
MUTATE: Final = "shard.mutate"
TRANSACT: Final = "shard.transact"
MOVE: Final = "shard.move"
DROP: Final = "shard.drop"
CHANGE: Final = "meta.change"

_GRACE_S: Final = 0.05
"""Added to the call's timeout, so that the other node's more precise timeout error arrives first."""

_decode_read = msgspec.msgpack.Decoder(ShardResponse[ReadResult | Failure]).decode
_decode_page = msgspec.msgpack.Decoder(ShardResponse[PageResult | Failure]).decode
_decode_count = msgspec.msgpack.Decoder(ShardResponse[CountResult | Failure]).decode
_decode_points = msgspec.msgpack.Decoder(ShardResponse[PointsResult | Failure]).decode
_decode_lookup = msgspec.msgpack.Decoder(ShardResponse[LookupResult | Failure]).decode
_decode_scatter = msgspec.msgpack.Decoder(ScatterResponse | None).decode
_decode_probe = msgspec.msgpack.Decoder(ShardResponse[ProbeResult | Failure]).decode
_decode_snapshot = msgspec.msgpack.Decoder(ShardResponse[SnapshotResult | Failure]).decode
_decode_feed = msgspec.msgpack.Decoder(ShardResponse[FeedResult | Failure]).decode
_decode_history = msgspec.msgpack.Decoder(ShardResponse[HistoryResult | Failure]).decode
_decode_watch = msgspec.msgpack.Decoder(ShardResponse[WatchResult | Failure]).decode
_decode_write = msgspec.msgpack.Decoder(ShardResponse[WriteResult | Failure]).decode
_decode_step = msgspec.msgpack.Decoder(ShardResponse[StepResult | Failure]).decode
_decode_move = msgspec.msgpack.Decoder(ShardResponse[MoveResult | Failure]).decode
_decode_drop = msgspec.msgpack.Decoder(ShardResponse[DropResult | Failure]).decode
_decode_change = msgspec.msgpack.Decoder(ShardResponse[ChangeResult | Failure]).decode


class Calls(Protocol):
    """The RPC client (see `peer.calls.PeerCalls`)."""

    async def call(self, to: PeerAddress, method: str, payload: bytes, *, timeout_s: float) -> bytes:
        """Call a method; raises PeerUnreachable, PeerLost, PeerRefused."""
        ...


class RemoteHost:
    """The `ShardHost` for another node."""

    def __init__(self, address: PeerAddress, calls: Calls) -> None:
        self.address = address
        self._calls = calls

    async def read(self, request: ShardRequest[ReadPart]) -> list[ReadResult | Failure]:
        """Read entities."""
        return await self._call(READ, request, _decode_read)

    async def page(self, request: ShardRequest[PagePart]) -> list[PageResult | Failure]:
        """Read pages of collections in key order."""
        return await self._call(PAGE, request, _decode_page)

    async def count(self, request: ShardRequest[CountPart]) -> list[CountResult | Failure]:
        """Count entities of collections."""
        return await self._call(COUNT, request, _decode_count)

    async def points(self, request: ShardRequest[PointsPart]) -> list[PointsResult | Failure]:
        """Read points of series."""
        return await self._call(POINTS, request, _decode_points)

    async def lookup(self, request: ShardRequest[LookupPart]) -> list[LookupResult | Failure]:
        """Look up entities by an index."""
        return await self._call(LOOKUP, request, _decode_lookup)

    async def scatter(self, request: ScatterRequest, timeout_s: float) -> ScatterResponse | None:
        """Run short probes in several shards together; None if they must be asked one by one."""
        try:
            raw = await self._calls.call(self.address, SCATTER, encode(request), timeout_s=timeout_s)
            response: ScatterResponse | None = _decode_scatter(raw)
        except (PeerUnreachable, PeerLost, PeerRefused, msgspec.MsgspecError):  # `probe` reports what persists
            return None
        return response

    async def probe(self, request: ShardRequest[ProbePart]) -> list[ProbeResult | Failure]:
        """Run probes of any length, shard by shard."""
        return await self._call(PROBE, request, _decode_probe)

    async def snapshot(self, request: ShardRequest[SnapshotStep]) -> list[SnapshotResult | Failure]:
        """Run steps of a snapshot."""
        return await self._call(SNAPSHOT, request, _decode_snapshot)

    async def feed(self, request: ShardRequest[FeedPart]) -> list[FeedResult | Failure]:
        """Read the change feeds of collections."""
        return await self._call(FEED, request, _decode_feed)

    async def history(self, request: ShardRequest[HistoryPart]) -> list[HistoryResult | Failure]:
        """Read the history."""
        return await self._call(HISTORY, request, _decode_history)

    async def watch(self, request: ShardRequest[WatchPart]) -> list[WatchResult | Failure]:
        """Wait for a write to a collection in any of several shards."""
        return await self._call(WATCH, request, _decode_watch)

    async def mutate(self, request: ShardRequest[MutatePart]) -> list[WriteResult | Failure]:
        """Write entities."""
        return await self._call(MUTATE, request, _decode_write)

    async def transact(self, request: ShardRequest[MutatePart]) -> list[StepResult | Failure]:
        """Run steps of transactions."""
        return await self._call(TRANSACT, request, _decode_step)

    async def move(self, request: ShardRequest[MutatePart]) -> list[MoveResult | Failure]:
        """Run steps of range moves."""
        return await self._call(MOVE, request, _decode_move)

    async def drop(self, request: ShardRequest[DropPart]) -> list[DropResult | Failure]:
        """Remove collections from shards."""
        return await self._call(DROP, request, _decode_drop)

    async def change(self, request: ShardRequest[ChangePart]) -> list[ChangeResult | Failure]:
        """Change the metadata."""
        return await self._call(CHANGE, request, _decode_change)

    async def _call(
        self, method: str, request: ShardRequest[Any], decode: Callable[[bytes], ShardResponse[T]]
    ) -> list[T]:
        node_id = self.address.node_id
        try:
            raw = await self._calls.call(
                self.address, method, encode(request), timeout_s=request.budget_ms / 1000 + _GRACE_S
            )
        except PeerUnreachable as error:
            raise unreachable(node_id, error) from error
        except PeerLost as error:
            raise ResponseLost(f"node {node_id} did not respond: {error}") from error
        except PeerRefused as error:
            _raise_handler_error(node_id, error)
        try:
            results = decode(raw).parts
        except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
            raise ResponseLost(f"cannot decode the response of node {node_id}: {error}") from error
        if len(results) != len(request.parts):
            raise ResponseLost(f"node {node_id} responded to {len(results)} of {len(request.parts)} parts")
        return results


def _raise_handler_error(node_id: str, error: PeerRefused) -> NoReturn:
    """Translate a handler's error. Parts fail individually, so this concerns the request as a whole."""
    known = error.as_error()
    if known is None or known.code == ErrorCode.INTERNAL:
        raise ResponseLost(f"node {node_id} failed: {error}")
    if known.code in (ErrorCode.SHUTTING_DOWN, ErrorCode.NOT_READY):
        raise unreachable(node_id, known.detail)
    raise ThemisServerError(known.code, known.detail, **known.fields)
