"""Discovers this machine's host names and IP addresses, for generated certificates."""

from __future__ import annotations

import fcntl
import ipaddress
import socket
import struct
from contextlib import suppress
from pathlib import Path
from typing import Final

__all__ = ["addresses", "hosts", "names", "normalize_host"]

_SIOCGIFADDR: Final = 0x8915
_NETWORK: Final = Path("/proc/net")
_GLOBAL: Final = "00"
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
    default_interface = _default_interface()
    interfaces = sorted((name for _, name in socket.if_nameindex()), key=lambda name: name != default_interface)
    found = []
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
        for name in interfaces:
            with suppress(OSError):  # no IPv4 address
                ifreq = fcntl.ioctl(sock, _SIOCGIFADDR, struct.pack("256s", name.encode()[:15]))
                found.append(socket.inet_ntoa(ifreq[20:24]))
    found += [str(ipaddress.IPv6Address(int(fields[0], 16))) for fields in _lines("if_inet6") if fields[3] == _GLOBAL]
    return [address for address in found if not ipaddress.ip_address(address).is_loopback]


def _default_interface() -> str:
    """Return the interface of the default route, "" for none."""
    return next((fields[0] for fields in _lines("route") if fields[1] == "00000000"), "")


def _lines(table: str) -> list[list[str]]:
    try:
        return [line.split() for line in (_NETWORK / table).read_text().splitlines()]
    except OSError:
        return []
