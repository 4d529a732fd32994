"""The envelope wire format: one batch of Raft messages and control messages from one node to another.

    byte 0   format version
    rest     MessagePack array of the fields of `Envelope`, in order

An empty envelope is a node heartbeat, which stands in for the heartbeats of all quiesced groups. Fields may be
appended: a reader ignores those it does not know, and an older writer omits them.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache
from typing import Annotated, Final, TypeAlias

import msgspec

from themis_server.peer.frames import MalformedFrame

VERSION: Final = 1
_PREFIX: Final = bytes([VERSION])


class MalformedEnvelope(MalformedFrame):
    """The bytes are not an envelope of a supported version. The stream they arrived on must be closed."""


_Number: TypeAlias = Annotated[int, msgspec.Meta(ge=0, le=1 << 60)]


class LeaderCheck(msgspec.Struct, array_like=True, frozen=True):
    """Asks the receiver to confirm that the sender leads these groups (see `read_index`)."""

    incarnation: _Number
    """The sender's incarnation; round numbers restart with each run."""
    number: _Number
    hold: bool
    """Always false; it keeps the positions of the other fields."""
    groups: list[tuple[_Number, _Number]]
    """(group, term) in which the sender leads it."""
    logs: list[tuple[_Number, _Number]] = []
    """(group, last index) of groups that the sender follows: asks whether the receiver's log ends there, or earlier."""


class LeaderAck(msgspec.Struct, array_like=True, frozen=True):
    """The response to a `LeaderCheck`."""

    incarnation: _Number
    """The incarnation of the requesting node."""
    number: _Number
    rejected: list[_Number]
    """The groups that the sender does not confirm; it confirms all other requested groups."""
    logs: list[_Number] = []
    """Those of `LeaderCheck.logs` in which the sender has no later entry."""


class ReadIndexRequest(msgspec.Struct, array_like=True, frozen=True):
    """A follower's request for the read index of these groups."""

    incarnation: _Number
    """The sender's incarnation; tokens restart with each run."""
    token: _Number
    groups: list[_Number]
    terms: dict[_Number, _Number] = {}
    """The sender's term by group, which counts as its confirmation."""


class ReadIndexResponse(msgspec.Struct, array_like=True, frozen=True):
    """A response to a `ReadIndexRequest`; there may be several, each for some of the groups."""

    incarnation: _Number
    """The incarnation of the requesting node."""
    token: _Number
    indexes: list[tuple[_Number, _Number]]
    """(group, read index): the index covers every write acknowledged before the request."""
    rejected: list[_Number]
    """Groups that the sender does not lead."""


class Envelope(msgspec.Struct, array_like=True, frozen=True):
    """The content of an envelope."""

    messages: list[tuple[_Number, list[bytes]]] = []
    """(group, encoded Raft messages), in the order in which they were produced."""
    quiesce: list[tuple[_Number, _Number, _Number]] = []
    """(group, term, commit): the sender leads the group, all replicas are at `commit`, and it is now quiesced."""
    led: list[tuple[_Number, _Number]] | None = None
    """(group, term) of every group that the sender leads; None if unchanged."""
    wake: list[_Number] = []
    """Groups in which the sender expects heartbeats from the receiver and gets none."""
    gone: list[tuple[_Number, _Number, _Number]] = []
    """(group, term, index): as of this committed entry the receiver is not a member of the group."""
    trimmed: list[tuple[_Number, _Number]] = []
    """(group, index): the leader has compacted its log up to this index, as no replica needs those entries."""
    lost: list[_Number] = []
    """Groups of which the sender has no data, although the receiver, their leader, believes that it has."""
    leader_checks: list[LeaderCheck] = []
    leader_acks: list[LeaderAck] = []
    read_requests: list[ReadIndexRequest] = []
    read_responses: list[ReadIndexResponse] = []


_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(Envelope)

NODE_HEARTBEAT: Final = _PREFIX + _encoder.encode(Envelope())


def encode(envelope: Envelope) -> bytes:
    """Return the bytes of an envelope."""
    return _PREFIX + _encoder.encode(envelope)


def decode(payload: bytes) -> Envelope:
    """Return the content of an envelope; raises `MalformedEnvelope`."""
    if payload[:1] != _PREFIX:
        raise MalformedEnvelope(
            f"unsupported envelope version {payload[0] if payload else 'none'} (expected {VERSION})"
        )
    try:
        return _decoder.decode(memoryview(payload)[1:])
    except (msgspec.DecodeError, RecursionError) as error:
        raise MalformedEnvelope(str(error)) from None


ENVELOPE_BYTES: Final = 4 << 20
"""An envelope is closed when its messages reach this size, so that it stays within the frame limit."""


class EnvelopeBuffer:
    """Buffers outgoing messages per peer until they are sent."""

    __slots__ = ("_deferred", "due")

    def __init__(self) -> None:
        self.due: dict[int, _PendingEnvelope] = {}
        self._deferred: dict[int, _PendingEnvelope] = {}

    def to(self, peer: int) -> _PendingEnvelope:
        """Return the pending envelope for `peer`, for the caller to add to."""
        pending = self.due.get(peer)
        if pending is None:
            pending = self.due[peer] = self._deferred.pop(peer) if peer in self._deferred else _PendingEnvelope()
        return pending

    def later_to(self, peer: int) -> _PendingEnvelope:
        """Like `to`, for what is not worth an envelope: it leaves with the next one, or after `release`."""
        return self.due.get(peer) or self._deferred.setdefault(peer, _PendingEnvelope())

    def release(self) -> None:
        """Make the deferred envelopes due."""
        self.due.update(self._deferred)
        self._deferred.clear()

    def take(self) -> list[tuple[int, bytes]]:
        """Return the encoded envelopes that are due, usually one per peer, and remove them."""
        buffered, self.due = self.due, {}
        return [(peer, envelope) for peer, pending in buffered.items() for envelope in pending.encoded()]


class _PendingEnvelope(msgspec.Struct):
    messages: dict[int, list[bytes]] = {}
    quiesce: list[tuple[int, int, int]] = []
    led: list[tuple[int, int]] | None = None
    wake: list[int] = []
    gone: list[tuple[int, int, int]] = []
    trimmed: list[tuple[int, int]] = []
    lost: list[int] = []
    leader_checks: list[LeaderCheck] = []
    leader_acks: list[LeaderAck] = []
    read_requests: list[ReadIndexRequest] = []
    read_responses: list[ReadIndexResponse] = []
    _full: list[bytes] = []
    _size: int = 0

    def add(self, group: int, message: bytes) -> None:
        self._size += len(message)
        if self._size > ENVELOPE_BYTES and self.messages:
            self._full.append(encode(Envelope(list(self.messages.items()))))
            self.messages, self._size = {}, len(message)
        self.messages.setdefault(group, []).append(message)

    def encoded(self) -> list[bytes]:
        messages = list(self.messages.items())
        last = Envelope(
            messages,
            self.quiesce,
            self.led,
            self.wake,
            self.gone,
            self.trimmed,
            self.lost,
            self.leader_checks,
            self.leader_acks,
            self.read_requests,
            self.read_responses,
        )
        return [*self._full, encode(last)]


class Kind:
    """The Raft message types that the driver distinguishes (eraftpb.MessageType)."""

    APPEND: Final = 3
    APPEND_RESPONSE: Final = 4
    REQUEST_VOTE: Final = 5
    SNAPSHOT: Final = 7
    HEARTBEAT: Final = 8
    HEARTBEAT_RESPONSE: Final = 9
    REQUEST_PRE_VOTE: Final = 17


_TYPE_FIELD: Final = 0x08
_TO_FIELD: Final = 0x10
_FROM_FIELD: Final = 0x18
_TERM_FIELD: Final = 0x20
_LOG_TERM_FIELD: Final = 0x28
_INDEX_FIELD: Final = 0x30
_ENTRY_FIELD: Final = 0x3A
_COMMIT_FIELD: Final = 0x40
_LENGTH_DELIMITED: Final = 2
ADDRESS_OFFSET: Final = 2
"""The offset of `address_fields` in an encoded Raft message."""


def kind_of(message: bytes) -> int:
    """Return the type of an encoded Raft message: the first field of its protobuf form; 0 if there is none."""
    return message[1] if len(message) > 1 and message[0] == _TYPE_FIELD else 0


def commit_of(message: bytes) -> int:
    """Return the commit index of an encoded Raft message; 0 if there is none."""
    at = 0
    while at < len(message):
        field, at = _read_varint(message, at)
        value, at = _read_varint(message, at)
        if field == _COMMIT_FIELD:
            return value
        if field & 7 == _LENGTH_DELIMITED:
            at += value
    return 0


def _read_varint(message: bytes, at: int) -> tuple[int, int]:
    number = 0
    for count, byte in enumerate(message[at : at + 10]):
        number |= (byte & 0x7F) << 7 * count
        if byte < 0x80:
            return number, at + count + 1
    return 0, len(message)


@lru_cache(maxsize=1024)
def address_fields(sender: int, receiver: int) -> bytes:
    """Return the encoded `to` and `from` fields, which follow the type in a Raft message."""
    return bytes([_TO_FIELD, *_varint(receiver), _FROM_FIELD, *_varint(sender)])


def append_message(sender: int, receiver: int, term: int, after: tuple[int, int], entries: list[bytes]) -> bytes:
    """Encode a leader's Raft message with committed entries, which follow the (index, term) `after`."""
    index, log_term = after
    parts = [bytes([_TYPE_FIELD, Kind.APPEND]), address_fields(sender, receiver)]
    parts += [_field(_TERM_FIELD, term), _field(_LOG_TERM_FIELD, log_term), _field(_INDEX_FIELD, index)]
    parts += [_field(_ENTRY_FIELD, len(entry)) + entry for entry in entries]
    return b"".join([*parts, _field(_COMMIT_FIELD, index + len(entries))])


def _field(tag: int, number: int) -> bytes:
    return bytes([tag, *_varint(number)])


def _varint(number: int) -> Iterator[int]:
    while number > 0x7F:
        yield number & 0x7F | 0x80
        number >>= 7
    yield number
