"""The worker's end of the socket to its node: length-prefixed messages, with blocking I/O."""

from __future__ import annotations

import os
import socket
from collections import deque
from collections.abc import Iterator
from itertools import count
from typing import Any, Final, NoReturn

from themis_server.worker.protocol.messages import (
    LENGTH_BYTES,
    Command,
    ErrorReply,
    FromWorker,
    Reply,
    Request,
    decode_to_worker,
    encode_frame,
)

_RECV_BYTES: Final = 256 << 10


class RequestError(Exception):
    """The node rejected a data request; this ends the query."""

    def __init__(self, reply: ErrorReply) -> None:
        super().__init__(reply.code)
        self.code = reply.code
        self.detail = reply.detail
        self.fields = reply.fields


class Channel:
    """Sends and receives messages. Exits the process when the node is gone."""

    def __init__(self, sock: socket.socket) -> None:
        self._socket = sock
        self._received = bytearray()
        self._numbers: Iterator[int] = count(1)
        self._replies: dict[int, Reply | ErrorReply] = {}
        self._awaited: set[int] = set()
        self._commands: deque[Command] = deque()

    def send(self, message: FromWorker) -> None:
        """Send a message."""
        try:
            self._socket.sendall(encode_frame(message))
        except OSError:
            _exit()

    def next_command(self) -> Command:
        """Wait for the node's next command."""
        while not self._commands:
            self._receive()
        return self._commands.popleft()

    # Requests

    def next_number(self) -> int:
        """Return a new request number."""
        return next(self._numbers)

    def request(self, request: Request) -> int:
        """Send a request and return its number, for `wait_reply` or `discard_reply`."""
        self._awaited.add(request.number)
        self.send(request)
        return request.number

    def call(self, request: Request) -> Any:
        """Send a request and return its reply, as `wait_reply` does."""
        return self.wait_reply(self.request(request))

    def notify(self, request: Request) -> None:
        """Send a request and ignore its reply."""
        self.discard_reply(self.request(request))

    def wait_reply(self, number: int) -> Any:
        """Wait for the reply to a request and return it still encoded; raises `RequestError`."""
        while number not in self._replies:
            self._receive()
        self._awaited.discard(number)
        reply = self._replies.pop(number)
        if isinstance(reply, ErrorReply):
            raise RequestError(reply)
        return reply.value

    def discard_reply(self, number: int) -> None:
        """Drop the reply to a request, whether or not it has arrived."""
        self._awaited.discard(number)
        self._replies.pop(number, None)

    def _receive(self) -> None:
        message = decode_to_worker(self._read_frame())
        if isinstance(message, Reply | ErrorReply):
            if message.number in self._awaited:
                self._replies[message.number] = message
        else:
            self._commands.append(message)

    def _read_frame(self) -> bytes:
        self._fill(LENGTH_BYTES)
        end = LENGTH_BYTES + int.from_bytes(self._received[:LENGTH_BYTES])
        self._fill(end)
        body = bytes(memoryview(self._received)[LENGTH_BYTES:end])
        del self._received[:end]
        return body

    def _fill(self, size: int) -> None:
        received = self._received
        while len(received) < size:
            try:
                chunk = self._socket.recv(max(_RECV_BYTES, size - len(received)))
            except OSError:
                _exit()
            if not chunk:
                _exit()
            received += chunk


def _exit() -> NoReturn:
    os._exit(0)  # there is no node to report to, and nothing needs closing
