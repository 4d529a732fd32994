"""What connections and multiplexed requests need of the `Edge`, which creates them and implements this."""

from __future__ import annotations

from typing import Protocol

from themis_server.api.messages.request import Request
from themis_server.api.messages.response import Response
from themis_server.errors import ThemisServerError


class Dispatcher(Protocol):
    """Answers requests, and sets the limits of the connections that carry them."""

    job_requests: int

    async def handle(self, request: Request, large_bytes: int = ...) -> Response:
        """Return the response to a request; call `finish` once it has been sent."""

    def finish(self, response: Response | None) -> None:
        """Record that a response was sent or abandoned."""

    def line_limits(self) -> tuple[int, int]:
        """Return the longest request target and header, in bytes."""

    def head_bytes_max(self) -> int:
        """Return the size of the longest request head."""

    def connection_opened(self, address: str) -> bool:
        """Count a connection; False if its address has too many."""

    def connection_closed(self, address: str) -> None:
        """Uncount a connection."""

    def connection_limit_response(self) -> bytes:
        """Return the response for a connection over the per-address limit."""

    def head_timeout_response(self) -> bytes:
        """Return the response for a connection whose request head timed out."""

    def reject_malformed(self, error: ThemisServerError) -> Response:
        """Return the response for a request with a malformed head."""
