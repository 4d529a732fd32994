"""Protects a node without TLS from DNS rebinding by checking the Host header.

Such a node listens on loopback without authentication. A web page could still reach it by making its own name resolve
to 127.0.0.1, so that the browser treats the node as same-origin. The Host header reveals this.
"""

from __future__ import annotations

from collections.abc import Mapping
from urllib.parse import urlsplit

from themis_server._generated.errors import ErrorCode
from themis_server.config import Http, is_loopback
from themis_server.errors import ThemisServerError

_KNOWN_MAX = 64


class LocalHosts:
    """Accepts loopback names and addresses, with any port (tunnels change it), and the advertised host."""

    def __init__(self, http: Http) -> None:
        advertised = urlsplit(http.advertise).hostname if http.advertise else None
        self._allowed = {name for name in (http.host, advertised) if name}
        self._known: set[str] = set()

    def check(self, headers: Mapping[str, str]) -> None:
        """Reject a request for another host. HTTP/1.0 has no Host, and no browser sends it."""
        given = headers.get("Host")
        if given is None or given in self._known:
            return
        try:
            name = urlsplit(f"//{given}").hostname
        except ValueError:
            name = None
        if name is None or not (is_loopback(name) or name in self._allowed):
            raise ThemisServerError(
                ErrorCode.INVALID_HEADER,
                "the Host header does not name this node; without TLS only loopback names are accepted",
                parameter="Host",
            )
        if len(self._known) < _KNOWN_MAX:
            self._known.add(given)
