"""Serves the web console's static files: the only part of the client port that is not in the OpenAPI spec.

Files are stored as NAME.gz and read on each request: browsers cache all but the index page, and a rebuilt directory
needs no restart. Nothing here depends on the cluster, so the console still loads when that is down.
"""

from __future__ import annotations

import asyncio
import gzip
import re
from pathlib import Path
from typing import Final

import xxhash

from themis_server.api.messages.codec import matches_etag
from themis_server.api.messages.request import Request
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError

SECURITY_HEADERS: Final = (
    "Content-Security-Policy: default-src 'none'; script-src 'self'; worker-src 'self'; connect-src 'self'; "
    "img-src 'self' data:; font-src 'self'; style-src 'self' 'unsafe-inline'; frame-ancestors 'none'; "
    "base-uri 'none'; form-action 'none'\r\n"
    "X-Content-Type-Options: nosniff\r\n"
    "Referrer-Policy: no-referrer\r\n"
)
"""Security headers for every console response, including errors."""

_PACKAGED: Final = Path(__file__).parent.parent / "console"
_PREFIX: Final = "/console/"
_PAGE: Final = "index.html"
_NAME: Final = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,199}")
# Eight lower-case letters are a word (third-party-licenses.txt); a hash that looks like one is merely revalidated.
_HASHED: Final = re.compile(r"-(?![a-z]{8})[A-Za-z0-9_-]{8}\.[a-z]+$")
_DECLINED: Final = re.compile(r"q=0(?:\.0*)?")
_MEDIA_TYPES: Final = {
    "html": "text/html; charset=utf-8",
    "js": "text/javascript; charset=utf-8",
    "css": "text/css; charset=utf-8",
    "svg": "image/svg+xml",
    "ttf": "font/ttf",
    "json": "application/json",
    "txt": "text/plain; charset=utf-8",
}


def is_for_console(request: Request, path: str) -> bool:
    """Whether a request is for the console: by its path, or a browser's for `/`."""
    if path == "/":
        return request.method in ("GET", "HEAD") and "text/html" in request.headers.get("Accept", "")
    return path == "/console" or path.startswith(_PREFIX)


class Console:
    """Serves the files of `folder`; if that is empty, those that came with the package."""

    def __init__(self, folder: str) -> None:
        self._folder = Path(folder).expanduser().absolute() if folder else _PACKAGED

    async def serve(self, request: Request, path: str) -> Response:
        """Serve a request that `is_for_console`; raises `ThemisServerError`."""
        if request.method not in ("GET", "HEAD"):
            detail = f"this path takes GET, HEAD, not {request.method[:32]}"
            raise ThemisServerError(ErrorCode.METHOD_NOT_ALLOWED, detail, allowed=["GET", "HEAD"])
        if not path.startswith(_PREFIX):
            # Relative, so that it holds behind a proxy that serves the node below a path of its own.
            return Response(302, head="Location: console/\r\n", media_type=_MEDIA_TYPES["txt"])
        name = path.removeprefix(_PREFIX) or _PAGE
        media_type = _MEDIA_TYPES.get(name.rpartition(".")[2])
        if media_type is None or not _NAME.fullmatch(name):
            raise _no_such_file()
        gzipped = _accepts_gzip(",".join(request.headers.getall("Accept-Encoding", ())))
        body, etag = await asyncio.to_thread(self._read, name, gzipped=gzipped)
        cache_control = "public, max-age=31536000, immutable" if _HASHED.search(name) else "no-cache"
        head = f"Cache-Control: {cache_control}\r\nETag: {etag}\r\nVary: Accept-Encoding\r\n"
        condition = request.headers.get("If-None-Match")
        if condition is not None and matches_etag(condition, etag):
            return Response(304, head=head)
        return Response(200, body, head + ("Content-Encoding: gzip\r\n" if gzipped else ""), media_type)

    def _read(self, name: str, *, gzipped: bool) -> tuple[bytes, str]:
        """Return a file as it is sent, and its ETag."""
        try:
            stored = (self._folder / f"{name}.gz").read_bytes()
        except (FileNotFoundError, NotADirectoryError):
            if (self._folder / f"{_PAGE}.gz").exists():
                raise _no_such_file() from None
            raise ThemisServerError(
                ErrorCode.ROUTE_NOT_FOUND,
                f"this node has no console: there is no {_PAGE}.gz in its package, or in http.console_dir if it is set",
            ) from None
        body = stored if gzipped else gzip.decompress(stored)
        return body, f'"{xxhash.xxh3_64_hexdigest(body)}"'


def _accepts_gzip(accepted: str) -> bool:
    """Whether an Accept-Encoding allows gzip (RFC 9110, section 12.5.3)."""
    weights = dict(part.partition(";")[::2] for part in accepted.replace(" ", "").lower().split(","))
    weight = weights.get("gzip", weights.get("*"))
    return weight is not None and not _DECLINED.fullmatch(weight)


def _no_such_file() -> ThemisServerError:
    return ThemisServerError(ErrorCode.ROUTE_NOT_FOUND, "the console has no such file")
