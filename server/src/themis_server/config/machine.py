"""Discovers this machine's host names and IP addresses, for generated certificates."""

from __future__ import annotations

import ipaddress
import socket
from contextlib import suppress
from typing import Final

from themis_server.portability import interface_addresses

__all__ = ["addresses", "hosts", "names", "normalize_host"]

_LOCAL: Final = ("localhost", "127.0.0.1", "::1")


def hosts() -> list[str]:
    """Return all addresses and names, normalized; the one that others most likely reach comes first."""
    return [normalize_host(host) for host in (*addresses(), *names(), *_LOCAL)]


def normalize_host(host: str) -> str:
    """Normalize a host name or address to the form used in certificates and URLs."""
    with suppress(ValueError):
        return str(ipaddress.ip_address(host.strip("[]")))
    with suppress(ValueError):
        return host.encode("idna").decode().lower()
    return host


def names() -> list[str]:
    """Return the full host name, the short one, and its mDNS (`.local`) form."""
    full = socket.gethostname()
    short = full.partition(".")[0]
    return list(dict.fromkeys((full, short, f"{short}.local")))


def addresses() -> list[str]:
    """Return the non-loopback addresses, starting with that of the default route's interface."""
    return [address for address in interface_addresses() if not ipaddress.ip_address(address).is_loopback]
