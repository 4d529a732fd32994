"""Messages over a blocking socket: the worker's end of what connects it with its node."""

from __future__ import annotations

import os
import socket
from collections import deque
from collections.abc import Iterator
from itertools import count
from typing import Any, Final, NoReturn

from themis_server.worker.messages import (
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
    """The node has refused what the query asked for; ends the query."""

    def __init__(self, refused: ErrorReply) -> None:
        super().__init__(refused.code)
        self.code = refused.code
        self.detail = refused.detail
        self.fields = refused.fields


class Channel:
    """Sends and receives. When the node is gone, the process ends here, whatever it was doing."""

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
        """Wait for what the node wants next."""
        while not self._commands:
            self._receive()
        return self._commands.popleft()

    # Requests

    def next_number(self) -> int:
        """Return a number for a request."""
        return next(self._numbers)

    def request(self, request: Request) -> int:
        """Send a request; `answer` waits for what comes of it, and `forget` does not."""
        self._awaited.add(request.number)
        self.send(request)
        return request.number

    def notify(self, request: Request) -> None:
        """Send a request of which nothing has to come."""
        self.discard_reply(self.request(request))

    def wait_reply(self, number: int) -> Any:
        """Wait for the answer to a request, and return it encoded; raises `RequestError`."""
        while number not in self._replies:
            self._receive()
        self._awaited.discard(number)
        answer = self._replies.pop(number)
        if isinstance(answer, ErrorReply):
            raise RequestError(answer)
        return answer.value

    def discard_reply(self, number: int) -> None:
        """Drop the answer to a request, here or to come."""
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

    def _fill(self, wanted: int) -> None:
        received = self._received
        while len(received) < wanted:
            try:
                piece = self._socket.recv(max(_RECV_BYTES, wanted - len(received)))
            except OSError:
                _exit()
            if not piece:
                _exit()
            received += piece


def _exit() -> NoReturn:
    os._exit(0)  # nobody is left who could be told, and nothing here has to be closed
