"""One connection between two nodes: TLS, the peer handshake, frames in both directions, and keepalive.

    TLS handshake -> hello -> open -> closed
                       `-> rejected (lingers until the peer has read the reason)

A link reads and writes its socket directly. `send` attempts the write before it returns; whatever the socket does not
accept waits in the outbox, whose size the owner must bound. All methods must be called on the loop's thread.
"""

from __future__ import annotations

import asyncio
import fcntl
import socket
import ssl
import termios
from collections.abc import Callable
from contextlib import suppress
from enum import Enum
from typing import Final, NamedTuple, Protocol

from themis_server.observability import log
from themis_server.peer.admission import Permit
from themis_server.peer.counters import Counters
from themis_server.peer.frames import FrameReader, MalformedFrame
from themis_server.peer.hello import (
    SUPPORTED_VERSIONS,
    Admit,
    AdmittedPeer,
    FailedHandshake,
    HandshakeValidator,
    Rejection,
    Versions,
    encode_hello,
    encode_rejection,
)
from themis_server.peer.identity import Identity
from themis_server.peer.limits import PeerLimits
from themis_server.peer.outbox import Outbox
from themis_server.peer.roster import Roster
from themis_server.security.names import InvalidName, certificate_name
from themis_server.security.tls import PeerTls

__all__ = ["CloseReason", "Link", "LinkOwner", "Peering"]

_log = log.get_logger(__name__).limited()

_TLS_RECORD_BYTES: Final = 16 << 10
_READ_BYTES: Final = 64 << 10
_READ_BUDGET_BYTES: Final = 1 << 20
"""After this many bytes, yield to the loop's other callbacks."""
_WRITE_BUDGET_BYTES: Final = 4 << 20
_BULK_BUDGET_BYTES: Final = 256 << 10
"""In both directions. A transfer always has more, and requests wait for each of its turns."""
_LINGER_S: Final = 1.0
_NO_BYTES: Final = bytes(4)


class Peering(NamedTuple):
    """The settings shared by all connections of a node; created once, used by both loops."""

    identity: Callable[[], Identity]
    """Returns this node's current identity. Called from both loops: must only read."""
    admit: Admit
    tls: PeerTls | None
    """None only with `peer.allow_insecure`."""
    limits: PeerLimits
    roster: Roster
    versions: Versions = SUPPORTED_VERSIONS
    """The protocol versions that this node supports."""


class CloseReason(NamedTuple):
    """Why a link ended."""

    detail: str
    rejection: Rejection | None = None
    """Set if either side rejected the handshake."""


class LinkOwner(Protocol):
    """Receives a link's events. It may close the link in any callback."""

    def authenticated(self, link: Link, peer: AdmittedPeer) -> Rejection | None:
        """Accept or reject an authenticated peer. On the accepting side, this node's hello has not been sent yet."""
        ...

    def opened(self, link: Link) -> None:
        """The link is open both ways."""
        ...

    def received(self, link: Link, payload: bytes) -> None:
        """Handle a non-empty frame. Raising MalformedFrame closes the link."""
        ...

    def closed(self, link: Link, reason: CloseReason) -> None:
        """The link is gone; called once, whatever state it was in."""
        ...


class _State(Enum):
    TLS = "tls"
    HELLO = "hello"
    OPEN = "open"
    REJECTED = "rejected"
    CLOSED = "closed"


class Link:
    """An outgoing or incoming connection."""

    __slots__ = (
        "_allow_joining",
        "_blocked",
        "_counters",
        "_deadline",
        "_descriptor",
        "_dialed",
        "_expected",
        "_flushing",
        "_heard",
        "_heard_s",
        "_limits",
        "_loop",
        "_owner",
        "_peering",
        "_permit",
        "_read_blocked",
        "_read_budget_bytes",
        "_read_bytes",
        "_reader",
        "_secured",
        "_sent",
        "_sent_s",
        "_sock",
        "_state",
        "_write_budget_bytes",
        "identity",
        "non_member",
        "outbox",
        "version",
        "where",
    )

    def __init__(
        self,
        loop: asyncio.AbstractEventLoop,
        sock: socket.socket,
        owner: LinkOwner,
        peering: Peering,
        counters: Counters,
        *,
        where: str,
        dialed: str | None = None,
        permit: Permit | None = None,
        allow_joining: bool = False,
        is_bulk: bool = False,
    ) -> None:
        """Take over a connected, non-blocking socket after its preamble; call `start` next.

        Args:
            loop: the event loop of this thread.
            sock: the socket; the link closes it.
            owner: receives the link's events.
            peering: the settings shared by this node's connections.
            counters: the counters of this loop.
            where: the peer's address, for logs.
            dialed: the node id that was dialed, "" for any node; None for an incoming connection.
            permit: the connection's slot among the unauthenticated ones.
            allow_joining: accept a node that is not a member yet.
            is_bulk: whether it carries large calls that are not urgent.
        """
        self._loop = loop
        self._sock = sock
        self._descriptor = sock.fileno()
        self._owner = owner
        self._peering = peering
        self._counters = counters
        self._limits = peering.limits
        self._dialed = dialed is not None
        self._expected = dialed or None
        self._permit = permit
        self._allow_joining = allow_joining
        self._secured = peering.tls is not None
        self._read_bytes = _TLS_RECORD_BYTES if self._secured else _READ_BYTES
        self._read_budget_bytes = _BULK_BUDGET_BYTES if is_bulk else _READ_BUDGET_BYTES
        self._write_budget_bytes = _BULK_BUDGET_BYTES if is_bulk else _WRITE_BUDGET_BYTES
        self._reader = FrameReader(self._limits.handshake_bytes_max)
        self._state = _State.TLS
        self._blocked = False
        """Whether the link is waiting for the socket to become writable."""
        self._read_blocked = False
        """Whether TLS must write before it can continue reading."""
        self._flushing = False
        self._deadline: asyncio.TimerHandle | None = None
        self._heard = self._sent = True
        self._heard_s = self._sent_s = loop.time()
        self.where = where
        self.identity: Identity | None = None
        """The peer's identity, after the handshake."""
        self.non_member: Rejection | None = None
        """Set if the peer is not a member of the cluster."""
        self.version = 0
        """The negotiated protocol version; 0 before the handshake."""
        self.outbox = Outbox()
        """The send buffer. The owner may inspect it, but not add to it."""

    def start(self) -> None:
        """Start the handshake. The owner may be notified of a failure before this returns."""
        self._deadline = self._loop.call_later(self._limits.connect_timeout_s, self._on_handshake_timeout)
        self._loop.add_reader(self._descriptor, self._readable)
        tls = self._peering.tls
        if tls is None:
            self._start_hello()
            return
        context = tls.client if self._dialed else tls.server
        plain = self._sock
        try:
            self._sock = context.wrap_socket(plain, server_side=not self._dialed, do_handshake_on_connect=False)
        except (OSError, ValueError) as error:
            self._tls_failed(error)
            return
        self._handshake()

    @property
    def open(self) -> bool:
        """Whether frames can be sent."""
        return self._state is _State.OPEN

    def send(self, payload: bytes) -> None:
        """Send a frame, writing as much as the socket accepts before returning. Dropped if the link is not open."""
        if self._state is _State.OPEN:
            self._enqueue(payload)
            if not self._blocked:
                self._flush()

    def send_soon(self, payload: bytes) -> None:
        """Send a frame, batched with others from this event loop iteration."""
        if self._state is _State.OPEN:
            self._enqueue(payload)
            if not self._blocked and not self._flushing:
                self._flushing = True
                self._loop.call_soon(self._flush)

    def close(self, detail: str, rejection: Rejection | None = None) -> None:
        """End the link now; what is queued is lost."""
        if self._state is _State.CLOSED:
            return
        was_open = self._state is _State.OPEN
        self._state = _State.CLOSED
        self._loop.remove_reader(self._descriptor)
        self._unblock()
        if self._deadline is not None:
            self._deadline.cancel()
        with suppress(OSError):
            self._sock.close()
        self.outbox.clear()
        self._leave()
        if was_open:
            self._counters.connections -= 1
        self._owner.closed(self, CloseReason(detail, rejection))

    def malformed(self, detail: str) -> None:
        """Close the link because of a protocol violation, and count it."""
        if self._state is not _State.CLOSED:
            self._counters.bad_frames += 1
            _log.warning("peer.malformed", peer=self._name(), address=self.where, reason=detail)
            self.close(f"malformed: {detail}")

    def check_liveness(self, now_s: float, *, late: bool) -> None:
        """Send a ping if one is due, and close the link if the peer is silent. Called periodically.

        Args:
            now_s: the loop's time.
            late: this loop was blocked, so silence does not indicate a dead peer.
        """
        if self._state is not _State.OPEN:
            return
        if self._heard or late:
            self._heard = False
            self._heard_s = now_s
        elif now_s - self._heard_s >= self._limits.silence_s:
            self._counters.silent += 1
            self.close(f"nothing received for {self._limits.silence_s:g} s")
            return
        if self._sent:
            self._sent = False
            self._sent_s = now_s
        elif now_s - self._sent_s >= self._limits.ping_s and not self._blocked:
            self._enqueue(b"")
            self._flush()

    # --- reading

    def _readable(self) -> None:
        if self._state is _State.TLS:
            self._handshake()
            return
        taken = 0
        wanted = self._read_bytes
        while self._state is not _State.CLOSED:
            try:
                data = self._sock.recv(wanted)
                if len(data) == _TLS_RECORD_BYTES and isinstance(self._sock, ssl.SSLSocket):
                    bytes_max = min(self._reader.missing_bytes, self._read_budget_bytes)
                    data = _with_further_records(self._sock, data, bytes_max)
            except (ssl.SSLWantReadError, BlockingIOError, InterruptedError):
                return
            except ssl.SSLWantWriteError:
                self._read_blocked = True
                self._block()
                return
            except (OSError, ValueError) as error:
                self._lost(error)
                return
            if not data:
                self._lost(None)
                return
            self._heard = True
            self._on_data(data)
            taken += len(data)
            if len(data) < wanted and not self._pending() and not self._has_unread_bytes():
                return
            if taken >= self._read_budget_bytes:
                if self._pending():
                    self._loop.call_soon(self._continue_reading)
                return

    def _continue_reading(self) -> None:
        if self._state is not _State.CLOSED:
            self._readable()

    def _pending(self) -> bool:
        """Whether TLS has buffered decrypted bytes, which the event loop cannot see."""
        sock = self._sock
        return isinstance(sock, ssl.SSLSocket) and self._state is not _State.CLOSED and sock.pending() > 0

    def _has_unread_bytes(self) -> bool:
        """Whether the socket has more data after a short read.

        TLS returns one record, roughly one frame, at a time. The loop would call the reader again for the next, but
        only frames read in the same iteration share a log sync: on a slow disk the node would fall ever further behind.
        """
        if not self._secured or self._state is _State.CLOSED:
            return False
        return fcntl.ioctl(self._descriptor, termios.FIONREAD, _NO_BYTES) != _NO_BYTES

    def _on_data(self, data: bytes) -> None:
        counters = self._counters
        counters.bytes_in += len(data)
        if self._state is _State.REJECTED:
            return
        try:
            for payload in self._reader.feed(data):
                if self._state is _State.OPEN:
                    if payload:
                        counters.frames_in += 1
                        self._owner.received(self, payload)
                elif self._state is _State.HELLO:
                    self._on_hello(payload)
                else:
                    return
        except MalformedFrame as error:
            self.malformed(str(error))
        except BaseException:
            # A local bug. Later frames would be out of order, so close the link.
            self.close("a frame could not be processed")
            raise

    # --- TLS and peer handshake

    def _handshake(self) -> None:
        assert isinstance(self._sock, ssl.SSLSocket)
        try:
            self._sock.do_handshake()
        except ssl.SSLWantReadError:
            self._unblock()
        except ssl.SSLWantWriteError:
            self._block()
        except (OSError, ValueError) as error:
            self._tls_failed(error)
        else:
            self._unblock()
            self._start_hello()

    def _start_hello(self) -> None:
        self._state = _State.HELLO
        if self._dialed:
            self._enqueue(encode_hello(self._peering.identity(), self._peering.versions))
            self._flush()

    def _on_hello(self, payload: bytes) -> None:
        own = self._peering.identity()
        certificate = None
        if isinstance(self._sock, ssl.SSLSocket):
            with suppress(InvalidName):
                certificate = certificate_name(self._sock.getpeercert() or {})
        verdict = HandshakeValidator(
            own,
            certificate=certificate,
            secured=self._secured,
            expected=self._expected,
            admit=None if self._dialed and self._expected is None else self._peering.admit,
            allow_joining=self._allow_joining,
            versions=self._peering.versions,
        ).validate(payload)
        if isinstance(verdict, AdmittedPeer):
            rejection = self._peering.roster.enter(verdict.identity, self)
            if rejection is None:
                self.identity, self.version, self.non_member = verdict
                rejection = self._owner.authenticated(self, verdict)
                if self._state is _State.CLOSED:
                    return
                if rejection is None:
                    self._open(own)
                    return
                self._peering.roster.leave(verdict.identity, self)
                self.identity = None
            verdict = FailedHandshake(rejection, by_peer=False)
        self._on_rejected(verdict)

    def _open(self, own: Identity) -> None:
        if not self._dialed:
            self._enqueue(encode_hello(own, self._peering.versions))
            self._flush()
            if self._state is _State.CLOSED:
                return
        self._state = _State.OPEN
        self._reader.limit_bytes = self._limits.frame_bytes_max
        if self._deadline is not None:
            self._deadline.cancel()
            self._deadline = None
        if self._permit is not None:
            self._permit.authenticated()
        self._heard_s = self._sent_s = self._loop.time()
        self._counters.connections += 1
        self._counters.connected += 1
        self._owner.opened(self)

    def _on_rejected(self, verdict: FailedHandshake) -> None:
        rejection, by_peer = verdict
        if by_peer:
            if not self._dialed:
                raise MalformedFrame("received a rejection instead of a hello")
            self._counters.count_rejection_by_peer(rejection.code)
        else:
            self._counters.count_rejection(rejection.code)
        _log.warning(
            "peer.refused",
            address=self.where,
            code=rejection.code,
            detail=rejection.detail,
            by="peer" if by_peer else "this node",
        )
        if self._dialed:
            self.close(rejection.detail, rejection)
            return
        self._enqueue(encode_rejection(rejection))
        self._flush()
        if self._state is _State.CLOSED:
            return
        # Closing with unread bytes would reset the connection and lose the rejection. So shut down only the sending
        # half, bypassing TLS, which could not read afterwards.
        self._state = _State.REJECTED
        with suppress(OSError):
            socket.socket.shutdown(self._sock, socket.SHUT_WR)
        if self._deadline is not None:
            self._deadline.cancel()
        self._deadline = self._loop.call_later(_LINGER_S, self.close, rejection.detail, rejection)

    def _on_handshake_timeout(self) -> None:
        self._counters.greeting_late += 1
        self.close(f"handshake timed out after {self._limits.connect_timeout_s:g} s")

    def _tls_failed(self, error: Exception) -> None:
        self._counters.tls_failed += 1
        reason = getattr(error, "verify_message", "") or getattr(error, "reason", "") or str(error)
        _log.warning("peer.tls_failed", address=self.where, reason=reason)
        self.close(f"TLS: {reason}")

    def _lost(self, error: Exception | None) -> None:
        self.close("closed by the peer" if error is None else f"connection lost: {error}")

    def _leave(self) -> None:
        if self._permit is not None:
            self._permit.release()
        if self.identity is not None:
            self._peering.roster.leave(self.identity, self)

    def _name(self) -> str:
        return "" if self.identity is None else self.identity.node_id

    # --- writing

    def _enqueue(self, payload: bytes) -> None:
        self._counters.frames_out += 1
        self._sent = True
        self.outbox.put(payload)

    def _flush(self) -> None:
        """Write until nothing is left or the socket is full."""
        self._flushing = False
        if self._state is _State.CLOSED:
            return
        outbox = self.outbox
        written = 0
        while written < self._write_budget_bytes:
            chunk = outbox.chunk()
            if chunk is None:
                if self._blocked:
                    self._unblock()
                return
            try:
                sent = self._sock.send(chunk)
            except (ssl.SSLWantWriteError, ssl.SSLWantReadError, BlockingIOError, InterruptedError):
                self._block()
                return
            except (OSError, ValueError) as error:
                self._lost(error)
                return
            outbox.consume(sent)
            written += sent
            self._counters.bytes_out += sent
        self._block()  # continues in the next iteration

    def _block(self) -> None:
        if not self._blocked:
            self._blocked = True
            self._loop.add_writer(self._descriptor, self._writable)

    def _unblock(self) -> None:
        if self._blocked:
            self._blocked = False
            self._loop.remove_writer(self._descriptor)

    def _writable(self) -> None:
        if self._state is _State.TLS:
            self._handshake()
            return
        self._flush()
        if self._read_blocked:
            self._read_blocked = False
            self._continue_reading()


def _with_further_records(sock: ssl.SSLSocket, first: bytes, bytes_max: int) -> bytes:
    """Read what has arrived of a large frame, which TLS returns in records of 16 KiB."""
    records, missing = [first], bytes_max - len(first)
    with suppress(ssl.SSLWantReadError, ssl.SSLWantWriteError):  # the caller's next read meets them again
        while missing > 0 and (record := sock.read(_TLS_RECORD_BYTES)):
            records.append(record)
            missing -= len(record)
    return b"".join(records)
