"""Requests written out as bytes, and the files of them that wrk replays."""

from __future__ import annotations

import secrets
from collections.abc import Iterable
from pathlib import Path

from benchmarks.load.documents import urn

_HOST = b"Host: localhost\r\n"
_JSON = b"Content-Type: application/json\r\n"
_BLANK = b"<a new key for each use>"
"""Also in replay.lua. It has spaces, so a node refuses a request in which it was not replaced."""
_KEY = b"\r\nIdempotency-Key: 7e315db0%b\r\n" % _BLANK


def get(path: str, *, authorization: str = "") -> bytes:
    """Write a GET request."""
    allowed = f"Authorization: {authorization}\r\n" if authorization else ""
    return b"GET %b HTTP/1.1\r\n%b%b\r\n" % (path.encode(), _HOST, allowed.encode())


def send(method: str, path: str, body: bytes, *, authorization: str = "") -> bytes:
    """Write a request with a JSON body."""
    allowed = f"Authorization: {authorization}\r\n" if authorization else ""
    head = b"%b %b HTTP/1.1\r\n%b%b%bContent-Length: %d\r\n\r\n" % (
        method.encode(),
        path.encode(),
        _HOST,
        allowed.encode(),
        _JSON,
        len(body),
    )
    return head + body


def with_key(request: bytes) -> bytes:
    """Add an idempotency key like those that the SDKs generate. The load generator completes it for each use."""
    return request.replace(b"\r\n", _KEY, 1)


def completed(request: bytes) -> bytes:
    """Return a request as it is sent: with a new idempotency key, if it has one."""
    return request.replace(_BLANK, secrets.token_hex(len(_BLANK) // 2).encode()) if _BLANK in request else request


def entity_path(uuid: str) -> str:
    """Name the path of an entity of the benchmarks' collection."""
    return f"/entity/{urn(uuid)}"


def write_file(path: Path, requests: Iterable[bytes]) -> Path:
    """Write requests the way replay.lua reads them: for each its length on a line, then its bytes."""
    with path.open("wb") as file:
        for request in requests:
            file.write(b"%d\n" % len(request))
            file.write(request)
    return path
