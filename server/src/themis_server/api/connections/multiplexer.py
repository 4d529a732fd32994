"""Serves several requests for single entities that arrive in one HTTP request.

Each part passes through the edge like a request of its own, so access, quotas, the audit log and the metrics treat it
as one. Parts run concurrently, and each response leaves when it is ready: a slow shard delays only its own parts.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Annotated, Final, Literal, get_args

import msgspec
from aiohttp.http import HttpVersion11

from themis_server.api.access.overload import OverloadGuard
from themis_server.api.calls.call import Call
from themis_server.api.connections.dispatcher import Dispatcher
from themis_server.api.messages.codec import check_count, decode_body
from themis_server.api.messages.request import PARTS_MAX, Request
from themis_server.api.messages.response import Response

if TYPE_CHECKING:
    from multidict import CIMultiDict

_MEDIA_TYPE: Final = "application/octet-stream"
_LARGE_PART_BYTES: Final = 16 << 10
"""A response of this size is charged to the node's budget, since one connection holds many."""

_PartHeader = Literal[
    "Content-Type",
    "Idempotency-Key",
    "If-Match",
    "If-None-Match",
    "Themis-Placement",
    "Themis-Session",
    "Themis-Writer-Schema",
    "X-Request-Id",
]
"""A part inherits all others, so it cannot name another caller, origin or address. It may add an end user."""
_NOT_INHERITED: Final = (*get_args(_PartHeader), "Content-Length", "Transfer-Encoding")


class _Part(msgspec.Struct, forbid_unknown_fields=True):
    method: Literal["GET", "HEAD", "PUT", "PATCH", "DELETE"]
    target: Annotated[str, msgspec.Meta(pattern="^(/acting)?/entity/[!-~]+$", max_length=8192)]
    headers: dict[Literal[_PartHeader, "Themis-Act-As"], str] = {}
    body: str = ""


class _Body(msgspec.Struct, forbid_unknown_fields=True):
    requests: list[_Part]


_decoder: Final = msgspec.json.Decoder(_Body)


class _PartRequest(Request):
    """A part, as a request on the connection of the one that carries it."""

    __slots__ = ("_body",)

    def __init__(self, carrier: Request, inherited: CIMultiDict[str], part: _Part) -> None:
        headers = inherited.copy()
        headers.extend(part.headers.items())
        self.method, self.target, self.headers = part.method, part.target, type(carrier.headers)(headers)
        self.version, self.keep_alive, self.content = carrier.version, carrier.keep_alive, carrier.content
        self.transport, self.origin, self.on_disconnect = carrier.transport, carrier.origin, None
        self._body = part.body

    def buffered_body(self) -> bytes:
        """Return the body."""
        return self._body.encode()


class Multiplexer:
    """The handler of the operation `multiplex`. Event loop only."""

    def __init__(self, edge: Dispatcher, overload: OverloadGuard, *, strict: bool) -> None:
        self._overload = overload
        self._edge = edge
        self._strict = strict
        self._running: set[_Exchange] = set()

    async def serve(self, call: Call) -> Response:
        """Start all parts. An error means that none has started."""
        call.query()
        parts = decode_body(_decoder, await call.body(), strict=self._strict).requests
        check_count(parts, "/requests", PARTS_MAX)
        self._overload.watch_multiplexed()
        inherited = call.request.headers.copy()
        for name in _NOT_INHERITED:
            inherited.popall(name, None)
        requests = [_PartRequest(call.request, inherited, part) for part in parts]
        return await _Exchange(self._edge, requests, self._running).respond(call.request)


class _Exchange:
    """The parts of one request. Once started, they run to their end even if the client leaves, as other requests do."""

    def __init__(self, edge: Dispatcher, requests: list[_PartRequest], running: set[_Exchange]) -> None:
        self._edge = edge
        self._unfinished = len(requests)
        self._frames: list[bytes] = []
        self._responses: list[Response] = []
        """Those that the edge still counts as in flight."""
        self._has_frames = asyncio.Event()
        self._is_closed = False
        self._running = running
        running.add(self)  # the event loop holds its tasks only weakly
        start = asyncio.get_running_loop().create_task
        self._tasks = [start(self._run(index, request)) for index, request in enumerate(requests)]

    async def _run(self, index: int, request: Request) -> None:
        response = await self._edge.handle(request, _LARGE_PART_BYTES)
        self._unfinished -= 1
        if not self._unfinished:
            self._running.remove(self)
        if self._is_closed:
            self._edge.finish(response)
            return
        self._responses.append(response)
        if not self._frames:
            self._has_frames.set()
        head = f"{response.head}Content-Type: {response.media_type}"
        body = b"" if request.method == "HEAD" else response.body
        self._frames += f"{index} {response.status} {len(head)} {len(body)}\n{head}".encode("latin-1"), body

    async def respond(self, carrier: Request) -> Response:
        """Return one body if the parts end together, as reads behind one barrier do; otherwise a stream."""
        await self._has_frames.wait()
        if carrier.version < HttpVersion11:  # which has no chunks
            await asyncio.wait(self._tasks)
        if self._unfinished:
            return Response(200, head="X-Accel-Buffering: no\r\n", media_type=_MEDIA_TYPE, stream=self._stream)
        whole = Response(200, self._take_frames(), media_type=_MEDIA_TYPE)
        for response in self._responses:
            whole.reserved_bytes += response.reserved_bytes
            self._edge.finish(None)
        return whole

    def _take_frames(self) -> bytes:
        frames, self._frames = self._frames, []
        self._has_frames.clear()
        return b"".join(frames)

    async def _stream(self, send: Callable[[bytes], Awaitable[None]]) -> bool:
        try:
            while self._frames or self._unfinished:
                await self._has_frames.wait()
                await send(self._take_frames())
        except ConnectionError:
            return False
        finally:
            self._is_closed = True
            for response in self._responses:
                self._edge.finish(response)
        return True
