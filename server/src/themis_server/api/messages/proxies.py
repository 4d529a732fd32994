"""Finds the address of a client behind trusted reverse proxies.

Each proxy appends the address of its own client to a header. So the client is the last address that is not a trusted
proxy, and anything before it may be forged.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import lru_cache
from ipaddress import IPv4Address, IPv6Address, ip_address, ip_network
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from multidict import CIMultiDictProxy

PROXY_HEADERS: Final = ("X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "Forwarded", "X-Real-IP", "Via")
_HOPS_MAX: Final = 32
_HOP_CHARS_MAX: Final = 100
_FOR: Final = re.compile(r'(?:^|;)\s*for="?([^";]*)', re.IGNORECASE)
_WITH_PORT: Final = re.compile(r"\[(.+)\](?::[\w.-]+)?|([0-9.]+):[\w.-]+")


def is_forwarded(headers: CIMultiDictProxy[str]) -> bool:
    """Whether a request says that it has passed a proxy."""
    return not headers.keys().isdisjoint(PROXY_HEADERS)


class TrustedProxies:
    """The addresses and networks of `http.trusted_proxies`."""

    def __init__(self, networks: Iterable[str], header: str = "") -> None:
        """`header` is the one that they set; empty if that is unknown."""
        self._headers = (header.lower(),) if header else ("x-forwarded-for", "forwarded")
        self._networks = [ip_network(network) for network in networks]

    def __contains__(self, address: str) -> bool:
        parsed = _parse_address(address)
        return parsed is not None and any(parsed in network for network in self._networks)

    def client_address(self, peer: str, headers: CIMultiDictProxy[str]) -> str:
        """Return the client of a request from `peer`. A proxy that names no valid address counts as the client."""
        named = {self._last_untrusted(peer, _hops(headers, name)) for name in self._headers if name in headers}
        # If two headers disagree, the client may have sent either.
        return named.pop() if len(named) == 1 else peer

    def _last_untrusted(self, address: str, hops: list[str]) -> str:
        while hops and address in self:
            if (parsed := _parse_address(hops.pop().strip()[:_HOP_CHARS_MAX])) is None:
                break
            address = str(parsed)
        return address


def _hops(headers: CIMultiDictProxy[str], name: str) -> list[str]:
    """Return the last addresses of a header: a plain list, or Forwarded (RFC 7239)."""
    # Quotes are ignored: one that a client leaves open must not swallow the element that its proxy appends.
    elements = ",".join(headers.getall(name, ())).rsplit(",", _HOPS_MAX)[-_HOPS_MAX:]
    return [found[1] if (found := _FOR.search(one)) else "" for one in elements] if name == "forwarded" else elements


@lru_cache(maxsize=4096)
def _parse_address(text: str) -> IPv4Address | IPv6Address | None:
    if found := _WITH_PORT.fullmatch(text):
        text = found[1] or found[2]
    try:
        address = ip_address(text.partition("%")[0])
    except ValueError:
        return None
    return address.ipv4_mapped or address if isinstance(address, IPv6Address) else address
