"""How a child's client reaches its node: over a pair of sockets for each request, one of which the node is handed."""

from __future__ import annotations

import http.client
import socket
from contextlib import closing, suppress

from themis.transport import FailureKind, Request, Response, TransportFailure


class DoorTransport:
    """A `themis.transport.Transport`; threads share it."""

    def __init__(self, door: socket.socket) -> None:
        self._door = door

    def send(self, request: Request, timeout: float) -> Response:
        """Carry out one exchange; raises `TransportFailure`."""
        try:
            with closing(http.client.HTTPConnection("localhost")) as connection:
                connection.sock, theirs = socket.socketpair()
                with theirs:
                    socket.send_fds(self._door, [b"."], [theirs.fileno()])
                connection.sock.settimeout(timeout)
                with suppress(BrokenPipeError):  # a node that refuses a body has said why
                    connection.request(request.method, request.target, request.body or None, request.headers)
                answer = connection.getresponse()
                headers = {name.lower(): value for name, value in answer.getheaders()}
                return Response(answer.status, headers, answer.read())
        except (OSError, http.client.HTTPException) as error:
            kind = FailureKind.TIMEOUT if isinstance(error, TimeoutError) else FailureKind.LOST
            raise TransportFailure(kind, str(error), sent=True) from error

    def close(self) -> None:
        """Let go of the door."""
        self._door.close()
