"""A fake transport that responds from a function.

One class serves both clients. Raise `TransportFailure` from the function to simulate a network failure. By default
`FakeTransport` responds to GET /topology with 404 without calling your function, so the client sends everything to its
configured endpoints; with `topology=True` your function handles that request too.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Any

import msgspec

from themis.transport.message import Request, Response

__all__ = ["FakeTransport", "json_response", "problem_response"]


class FakeTransport:
    """Responds to requests with `answer(request)` and records them.

    Attributes:
        requests: The requests in order, excluding topology requests.
        closed: Whether the client has been closed.
    """

    def __init__(self, answer: Callable[[Request], Response], *, topology: bool = False) -> None:
        self.requests: list[Request] = []
        self.closed = False
        self._answer = answer
        self._topology = topology
        self._lock = threading.Lock()

    def send(self, request: Request, timeout: float) -> Response:
        """For ThemisClient."""
        if not self._topology and request.target.split("?")[0] == "/topology":
            return Response(404)
        with self._lock:
            # Copy the headers: the call mutates them for its next attempt.
            self.requests.append(msgspec.structs.replace(request, headers=dict(request.headers)))
        return self._answer(request)

    async def asend(self, request: Request, timeout: float) -> Response:
        """For AsyncThemisClient."""
        return self.send(request, timeout)

    def close(self) -> None:
        """For ThemisClient."""
        self.closed = True

    async def aclose(self) -> None:
        """For AsyncThemisClient."""
        self.closed = True


def json_response(status: int, body: Any, **headers: str) -> Response:
    """Build a JSON response. Write header names with underscores: `themis_topology_epoch="4"`."""
    return Response(
        status,
        {
            "content-type": "application/json",
            **{name.replace("_", "-").lower(): value for name, value in headers.items()},
        },
        msgspec.json.encode(body),
    )


def problem_response(
    status: int, code: str, *, retryable: bool = False, retry_after: int | None = None, **members: Any
) -> Response:
    """Build a ThemisDB error response (RFC 9457)."""
    headers = {"content-type": "application/problem+json"}
    if retry_after is not None:
        headers["retry-after"] = str(retry_after)
        members.setdefault("retry_after_s", retry_after)
    problem = {
        "type": f"https://themisdb.dev/errors/{code}",
        "title": code.replace("_", " ").capitalize(),
        "status": status,
        "detail": "",
        "code": code,
        "retryable": retryable,
        **members,
    }
    return Response(status, headers, msgspec.json.encode(problem))
