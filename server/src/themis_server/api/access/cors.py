"""CORS (the Fetch standard): which pages of other origins may call this server from a browser.

Browsers block most cross-origin requests themselves, after a preflight. A POST without a body or with a form body needs
no preflight, so those are checked here by their Origin.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server._generated.errors import ErrorCode
from themis_server.api.messages.request import Request
from themis_server.api.messages.response import Response
from themis_server.errors import ThemisServerError

# The headers of spec/openapi.yaml, and those for trace propagation (W3C Trace Context and Baggage).
_ALLOWED_HEADERS: Final = (
    "Authorization, Baggage, Content-Type, Idempotency-Key, If-Match, If-None-Match, Themis-Act-As, "
    "Themis-Placement, Themis-Session, Themis-Transaction, Themis-Writer-Schema, Traceparent, Tracestate, X-Request-Id"
)
# Content-Encoding is for pages behind a proxy that compresses: it tells that Content-Length is not the body's.
_EXPOSED_HEADERS: Final = (
    "Content-Encoding, ETag, Idempotency-Replayed, Retry-After, Themis-Error, Themis-Lag-Ms, Themis-Name, Themis-Node, "
    "Themis-Ordered, Themis-Placement, Themis-Role, Themis-Session, Themis-Topology-Epoch, Themis-Undoable, "
    "Themis-Warnings, Themis-Write-Id, X-Request-Id"
)
_PREFLIGHT_AGE_S: Final = 600


class Cors:
    """Handles preflights and adds CORS headers, for the configured origins only.

    Credentials are not allowed: tokens are sent in a header.
    """

    def __init__(self, origins: Sequence[str]) -> None:
        self._origins = frozenset([_serialize_origin(origin) for origin in origins])
        self.enabled = bool(origins)

    def check_write(self, request: Request, *, takes_any_type: bool = False) -> None:
        """Reject a write from an origin that is not allowed.

        If the operation accepts any media type, a foreign origin is rejected whatever the Content-Type.
        """
        headers = request.headers
        if "Origin" not in headers and "Sec-Fetch-Site" not in headers:  # not from a browser
            return
        origin, site = headers.get("Origin"), headers.get("Sec-Fetch-Site")  # no page can set either itself
        if site == "same-origin" or origin in self._origins:
            return
        is_foreign = origin is not None and origin.partition("://")[2].lower() != headers.get("Host", "").lower()
        if site in ("cross-site", "same-site") or (is_foreign and (takes_any_type or _needs_no_preflight(request))):
            whose = "other origins" if origin is None else repr(origin[:64])
            raise ThemisServerError(
                ErrorCode.INVALID_HEADER,
                f"pages of {whose} may not call this server; http.cors_origins names those that may",
                parameter="Sec-Fetch-Site" if origin is None else "Origin",
            )

    def is_preflight(self, request: Request) -> bool:
        """Whether a request is a CORS preflight."""
        return self.enabled and request.method == "OPTIONS" and "Access-Control-Request-Method" in request.headers

    def preflight(self, request: Request, methods: list[str]) -> Response:
        """Respond to a preflight; `head` adds the origin."""
        if not self._allows(request):
            return Response(204)
        return Response(
            204,
            head=f"Access-Control-Allow-Methods: {', '.join(methods)}\r\n"
            f"Access-Control-Allow-Headers: {_ALLOWED_HEADERS}\r\n"
            f"Access-Control-Max-Age: {_PREFLIGHT_AGE_S}\r\n",
        )

    def head(self, request: Request) -> str:
        """Return the header lines that let a page of an allowed origin read a response."""
        if not self._allows(request):
            return "Vary: Origin\r\n"
        origin = request.headers["Origin"]
        return (
            f"Access-Control-Allow-Origin: {origin}\r\n"
            f"Access-Control-Expose-Headers: {_EXPOSED_HEADERS}\r\n"
            "Vary: Origin\r\n"
        )

    def _allows(self, request: Request) -> bool:
        return request.headers.get("Origin") in self._origins


def _needs_no_preflight(request: Request) -> bool:
    """Whether a browser may send this request cross-origin without a preflight."""
    # Only the media type counts: a page can set its parameters without triggering a preflight.
    return request.method == "POST" and "json" not in request.headers.get("Content-Type", "").partition(";")[0]


def _serialize_origin(origin: str) -> str:
    """Return an origin as browsers send it (RFC 6454, section 6.2): in lower case, without the scheme's own port."""
    lowered = origin.lower()
    return lowered.removesuffix(":443" if lowered.startswith("https:") else ":80")
