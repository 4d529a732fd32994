"""The SDK transport of a child process: per request, it passes one end of a new socket pair to the node."""

from __future__ import annotations

import http.client
import socket
from contextlib import closing, suppress

from themis.transport import FailureKind, Request, Response, TransportFailure


class SocketPairTransport:
    """A thread-safe `themis.transport.Transport` over the control socket."""

    def __init__(self, control: socket.socket) -> None:
        self._control = control

    def send(self, request: Request, timeout: float) -> Response:
        """Send a request and return its response; raises `TransportFailure`."""
        try:
            with closing(http.client.HTTPConnection("localhost")) as connection:
                connection.sock, node_end = socket.socketpair()
                with node_end:
                    socket.send_fds(self._control, [b"."], [node_end.fileno()])
                connection.sock.settimeout(timeout)
                with suppress(BrokenPipeError):  # a node that rejects a body has sent an error response
                    connection.request(request.method, request.target, request.body or None, request.headers)
                response = connection.getresponse()
                headers = {name.lower(): value for name, value in response.getheaders()}
                return Response(response.status, headers, response.read())
        except (OSError, http.client.HTTPException) as error:
            kind = FailureKind.TIMEOUT if isinstance(error, TimeoutError) else FailureKind.LOST
            raise TransportFailure(kind, str(error), sent=True) from error

    def close(self) -> None:
        """Close the control socket."""
        self._control.close()
