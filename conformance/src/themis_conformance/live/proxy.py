"""A proxy between an SDK and a real server that forwards and logs requests and injects faults.

SDKs connect to the nodes listed in the topology. The proxy therefore opens a port per node and rewrites responses that
name nodes (the topology, and 421 with a key's owner) to name these ports.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import socket
from collections.abc import Coroutine
from dataclasses import dataclass, replace
from http import HTTPStatus
from typing import Any, Final

from themis_conformance.live.http import Address, NoResponse, Response, exchange, request_bytes
from themis_conformance.plan import Action, CannedResponse
from themis_conformance.wire.acceptor import Acceptor
from themis_conformance.wire.faults import Faults
from themis_conformance.wire.framing import MalformedRequest, read_request
from themis_conformance.wire.log import LoggedRequest, WireLog

__all__ = ["Proxy"]

_HOST: Final = "127.0.0.1"
# They are about one connection, and there are two of them.
_OF_A_CONNECTION: Final = frozenset(
    {"connection", "keep-alive", "transfer-encoding", "content-length", "expect", "host"}
)


@dataclass(frozen=True)
class _Port:
    """Where the proxy stands in for a node."""

    node: Address
    url: str
    listener: socket.socket


@dataclass(frozen=True)
class _Connection:
    """One that an SDK has made; `node` and `number` are those of the wire log."""

    node: int
    number: int
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter


class Proxy:
    """Stands there for as long as its context lasts.

    Args:
        server: The node that it is told of; it finds the others by itself.
        faults: What goes wrong.
    """

    def __init__(self, server: Address, faults: Faults) -> None:
        self.log = WireLog()
        self._server = server
        self._faults = faults
        self._ports: list[_Port] = []
        self._acceptor = Acceptor(self._serve)

    async def __aenter__(self) -> Proxy:
        await self._port_of(self._server)
        return self

    async def __aexit__(self, *_: object) -> None:
        for port in self._ports:
            self._acceptor.ignore(port.listener)
            port.listener.close()
        await self._acceptor.end_connections()

    @property
    def url(self) -> str:
        """What an SDK is told of."""
        return self._ports[0].url

    async def _port_of(self, node: Address) -> str:
        """The URL that stands for a node's."""
        for port in self._ports:
            if port.node.url == node.url:
                return port.url
        listener = socket.create_server((_HOST, 0))
        listener.setblocking(False)
        port = _Port(node, f"http://{_HOST}:{listener.getsockname()[1]}", listener)
        self._acceptor.listen(len(self._ports), listener)
        self._ports.append(port)
        return port.url

    async def _serve(self, node: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.log.connections += 1
        connection = _Connection(node, self.log.connections, reader, writer)
        with contextlib.suppress(ConnectionError, asyncio.IncompleteReadError):  # the SDK has hung up
            while await self._one(connection):
                pass

    async def _one(self, connection: _Connection) -> bool:
        """One request and its answer; returns whether the connection goes on."""
        try:
            raw = await read_request(connection.reader, connection.writer)
        except MalformedRequest as malformed:
            self.log.note(
                LoggedRequest(connection.node, connection.number, "?", "?", {}, b"", f"no request: {malformed}")
            )
            return False
        seen = LoggedRequest(connection.node, connection.number, raw.method, raw.target, raw.headers, raw.body)
        action = self._faults.next_for(seen) or Action()
        self.log.note(seen)
        if action.delay_ms:
            await asyncio.sleep(action.delay_ms / 1000)
        if action.close == "before":
            seen.outcome = "closed before it was passed on"
            return False
        if action.answer is not None and not action.carried_out:
            seen.outcome = f"{action.answer.status}, not passed on"
            return await _write(connection, seen, _made_up(action.answer))
        try:
            answer = await _while_connected(connection.reader, self._passed_on(seen, action.repeat))
        except NoResponse as error:
            seen.outcome = f"no answer: {error}"
            return False
        seen.outcome = str(answer.status)
        if action.close == "after_commit":
            seen.outcome += ", but closed without an answer"
            return False
        if action.answer is not None:
            seen.outcome += f", but answered {action.answer.status}"
            answer = _made_up(action.answer)
        if action.truncate is not None:
            seen.outcome += ", truncated"
        return await _write(connection, seen, answer, action.truncate)

    async def _passed_on(self, seen: LoggedRequest, times: int) -> Response:
        """What the node answers, to the last of several requests if there are to be several; raises NoResponse."""
        node, is_head = self._ports[seen.node].node, seen.method == "HEAD"
        headers = {name: value for name, value in seen.headers.items() if name not in _OF_A_CONNECTION}
        names_nodes = seen.operation == "getTopology"
        if names_nodes:
            headers.pop("accept-encoding", None)
        # Only what the SDK sent counts, not the runner's own token.
        data = request_bytes(replace(node, token=""), seen.method, seen.target, headers, seen.body)
        for _ in range(times - 1):
            await exchange(node, data, head=is_head)
        answer = await exchange(node, data, head=is_head)
        if answer.status == HTTPStatus.MISDIRECTED_REQUEST or (names_nodes and answer.status == HTTPStatus.OK):
            return Response(answer.status, answer.headers, await self._renamed(answer.content()))
        return answer

    async def _renamed(self, content: Any) -> bytes:
        """An answer that names nodes, with our ports in their place; raises NoResponse where a name leads nowhere."""
        if isinstance(content, dict):
            for place, member in [(content, "owner"), *((node, "endpoint") for node in content.get("nodes", []))]:
                if isinstance(place.get(member), str):
                    try:
                        node = self._server.beside(place[member])
                    except ValueError as error:
                        raise NoResponse(f"the server names a node that cannot be asked: {error}") from error
                    place[member] = await self._port_of(node)
        return json.dumps(content).encode()


async def _while_connected(reader: asyncio.StreamReader, answering: Coroutine[Any, Any, Response]) -> Response:
    """What a server answers. When the SDK hangs up, so do we, and ConnectionError is raised."""
    answer = asyncio.ensure_future(answering)
    # Nobody sends more before the answer has come.
    end = asyncio.ensure_future(reader.read(1))
    try:
        await asyncio.wait({answer, end}, return_when=asyncio.FIRST_COMPLETED)
        if not answer.done():
            raise ConnectionAbortedError("the SDK has hung up")
        return answer.result()
    finally:
        answer.cancel()
        end.cancel()
        await asyncio.gather(answer, end, return_exceptions=True)


def _made_up(answer: CannedResponse) -> Response:
    """An answer that a case has written down."""
    if answer.has_json:
        body, kind = json.dumps(answer.json).encode(), "application/json"
    else:
        body, kind = (answer.text or "").encode(), "text/html"
    headers = {"content-type": kind} | {name.lower(): value for name, value in answer.headers.items()}
    return Response(answer.status or HTTPStatus.OK, headers, body)


async def _write(connection: _Connection, seen: LoggedRequest, answer: Response, truncate: int | None = None) -> bool:
    """Answer, with no more than so many bytes of the body; returns whether the connection goes on."""
    headers = {name: value for name, value in answer.headers.items() if name not in _OF_A_CONNECTION}
    if seen.method == "HEAD" and "content-length" in answer.headers:
        headers["content-length"] = answer.headers["content-length"]
    elif answer.status not in (HTTPStatus.NO_CONTENT, HTTPStatus.NOT_MODIFIED):
        headers["content-length"] = str(len(answer.body))
    lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
    connection.writer.write(f"HTTP/1.1 {answer.status} -\r\n{lines}\r\n".encode("latin-1") + answer.body[:truncate])
    await connection.writer.drain()
    return truncate is None and seen.headers.get("connection", "").lower() != "close"
