"""TCP sockets of the peer port: socket options, the preamble, and connecting without asyncio transports.

Nodes read and write sockets directly (`link`): sent data must be on the wire before the caller blocks on a disk sync,
and uvloop's transports write only at the end of a loop iteration.
"""

from __future__ import annotations

import asyncio
import errno
import ipaddress
import os
import socket
from typing import Any, Final

from themis_server.peer.identity import PeerAddress

__all__ = ["KIND_BULK", "KIND_CALLS", "KIND_RAFT", "PREAMBLE_BYTES", "connect", "kind_of", "preamble", "tune"]

KIND_RAFT: Final = b"R"
"""A stream of Raft envelopes from the dialer."""
KIND_CALLS: Final = b"C"
"""RPC calls from the dialer."""
KIND_BULK: Final = b"B"
"""Large RPC calls, on their own connection so that they do not delay the others."""

_MAGIC: Final = b"THEMIS"
_WIRE_VERSION: Final = b"\x01"
PREAMBLE_BYTES: Final = len(_MAGIC) + 2

_HEAD_START_S: Final = 0.25
"""How long to wait for one address of a host before also trying the next."""
_KEEPALIVE_IDLE_S: Final = 2
_KEEPALIVE_EVERY_S: Final = 1
_KEEPALIVE_PROBES: Final = 3
# This overrides the probe count (tcp(7)): if it were shorter than the probes, one lost probe would end a connection.
_USER_TIMEOUT_MS: Final = 1000 * (_KEEPALIVE_IDLE_S + _KEEPALIVE_EVERY_S * _KEEPALIVE_PROBES)


def preamble(kind: bytes) -> bytes:
    """Return the bytes that the dialer sends before TLS."""
    return _MAGIC + _WIRE_VERSION + kind


def kind_of(data: bytes) -> bytes | None:
    """Return the connection kind in an 8-byte preamble; None if it is invalid."""
    if len(data) != PREAMBLE_BYTES or not data.startswith(_MAGIC + _WIRE_VERSION):
        return None
    kind = data[-1:]
    return kind if kind in (KIND_RAFT, KIND_CALLS, KIND_BULK) else None


def tune(sock: socket.socket) -> None:
    """Set the options of all peer connections: TCP_NODELAY and dead-peer detection.

    The kernel gives up after 5 seconds in which sent data is not acknowledged or not read. On an idle connection, which
    pings make rare, it also gives up after 5 seconds, following three keepalive probes.
    """
    sock.setblocking(False)
    sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for name, value in (
        ("TCP_USER_TIMEOUT", _USER_TIMEOUT_MS),
        ("TCP_KEEPIDLE", _KEEPALIVE_IDLE_S),
        ("TCP_KEEPINTVL", _KEEPALIVE_EVERY_S),
        ("TCP_KEEPCNT", _KEEPALIVE_PROBES),
    ):
        option = getattr(socket, name, None)  # Linux has all of them, other systems some
        if option is not None:
            sock.setsockopt(socket.IPPROTO_TCP, option, value)


async def connect(loop: asyncio.AbstractEventLoop, address: PeerAddress, kind: bytes) -> socket.socket:
    """Connect to a peer port and send the preamble; the caller applies the timeout.

    If a host has several addresses, the next is tried in parallel with those still pending, so that one that drops
    packets does not use up the timeout (Happy Eyeballs, RFC 8305).

    Raises OSError if no address of the host accepts.
    """
    left = await _resolve(loop, address)
    trying: set[asyncio.Task[socket.socket]] = set()
    failed = OSError(errno.EHOSTUNREACH, f"{address.host} has no address")
    try:
        while left or trying:
            if left:
                trying.add(loop.create_task(_connected(loop, *left.pop(0), kind)))
            head_start_s = _HEAD_START_S if left else None
            done, _ = await asyncio.wait(trying, timeout=head_start_s, return_when=asyncio.FIRST_COMPLETED)
            for task in done:
                trying.discard(task)
                try:
                    return task.result()
                except OSError as error:
                    failed = error
        raise failed
    finally:
        for task in trying:
            task.cancel()
            task.add_done_callback(_close)


async def _resolve(loop: asyncio.AbstractEventLoop, address: PeerAddress) -> list[tuple[int, Any]]:
    try:
        literal = ipaddress.ip_address(address.host)
    except ValueError:
        found = await loop.getaddrinfo(address.host, address.port, type=socket.SOCK_STREAM)
        return [(family, sockaddr) for family, _, _, _, sockaddr in found]
    family = socket.AF_INET if literal.version == 4 else socket.AF_INET6
    return [(family, (address.host, address.port))]


async def _connected(loop: asyncio.AbstractEventLoop, family: int, sockaddr: Any, kind: bytes) -> socket.socket:
    sock = socket.socket(family, socket.SOCK_STREAM)
    try:
        tune(sock)
        code = sock.connect_ex(sockaddr)
        if code == errno.EINPROGRESS:
            await _writable(loop, sock.fileno())
            code = sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if code:
            raise OSError(code, os.strerror(code))
        # 8 bytes always fit into the buffer of a new connection.
        sock.send(preamble(kind))
    except BaseException:
        sock.close()
        raise
    return sock


async def _writable(loop: asyncio.AbstractEventLoop, descriptor: int) -> None:
    writable = loop.create_future()
    loop.add_writer(descriptor, _set, writable)
    try:
        await writable
    finally:
        loop.remove_writer(descriptor)


def _set(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)


def _close(task: asyncio.Task[socket.socket]) -> None:
    """Close a connection that lost the race."""
    if not task.cancelled() and task.exception() is None:
        task.result().close()
