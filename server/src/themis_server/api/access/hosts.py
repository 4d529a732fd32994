"""Protects a node without TLS from DNS rebinding by checking the Host header.

Such a node listens on loopback, or has `http.allow_open`. A web page could reach it by making its own name resolve to
the node, so that the browser treats the node as same-origin. The Host header reveals this.
"""

from __future__ import annotations

from collections.abc import Mapping
from ipaddress import ip_address
from urllib.parse import urlsplit

from themis_server._generated.errors import ErrorCode
from themis_server.config import Http, is_loopback
from themis_server.errors import ThemisServerError

_KNOWN_MAX = 64


class LocalHosts:
    """Accepts loopback names and addresses, with any port (tunnels change it), and the advertised host.

    A node that listens beyond loopback accepts any IP address, since only names can be rebound.
    """

    def __init__(self, http: Http) -> None:
        advertised = urlsplit(http.advertise).hostname if http.advertise else None
        self._allowed = {name for name in (http.host, advertised) if name}
        self._accepts_addresses = not http.loopback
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
        if name is None or not (
            is_loopback(name) or name in self._allowed or (self._accepts_addresses and _is_address(name))
        ):
            raise ThemisServerError(
                ErrorCode.INVALID_HEADER,
                "the Host header does not name this node; without TLS only loopback names and http.advertise do",
                parameter="Host",
            )
        if len(self._known) < _KNOWN_MAX:
            self._known.add(given)


def _is_address(name: str) -> bool:
    try:
        ip_address(name)
    except ValueError:
        return False
    return True
