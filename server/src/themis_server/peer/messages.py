"""The wire format of RPC messages. No I/O.

    dialer   -> Q call id | timeout in ms | method length | method | payload     call
                X call id                                                        cancel
    acceptor -> A call id | payload                                              response
                E call id | [code, detail, fields] as MessagePack                the handler returned an error
                F call id | message                                              the handler failed; outcome unknown
                B call id | message                                              busy; no effect

Numbers are big-endian u32; the method length is a u8. The dialer counts call ids up from 1, wrapping to 1 after 2^32 -
1.
"""

from __future__ import annotations

import re
import struct
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec

from themis_server.peer.frames import MalformedFrame

__all__ = [
    "Busy",
    "Call",
    "Cancel",
    "Error",
    "Failure",
    "FromAcceptor",
    "FromDialer",
    "Response",
    "decode_from_acceptor",
    "decode_from_dialer",
    "encode_busy",
    "encode_call",
    "encode_cancel",
    "encode_error",
    "encode_failure",
    "encode_response",
]

_CALL: Final = struct.Struct(">cIIB")
_HEAD: Final = struct.Struct(">cI")
_METHOD: Final = re.compile(rb"[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)+")
_METHOD_MAX: Final = 255
_TIMEOUT_MAX_MS: Final = (1 << 32) - 1
_TEXT_MAX: Final = 2000


class Call(NamedTuple):
    """A call to a handler."""

    id: int
    timeout_ms: int
    method: str
    payload: bytes


class Cancel(NamedTuple):
    """The caller has stopped waiting."""

    id: int


class Response(NamedTuple):
    """What the handler returned."""

    id: int
    payload: bytes


class Error(NamedTuple):
    """The error that the handler raised."""

    id: int
    code: str
    detail: str
    fields: dict[str, Any]


class Failure(NamedTuple):
    """The handler failed unexpectedly; its effects are unknown."""

    id: int
    detail: str


class Busy(NamedTuple):
    """The call was not handed to a handler."""

    id: int
    detail: str


FromDialer: TypeAlias = Call | Cancel
FromAcceptor: TypeAlias = Response | Error | Failure | Busy

_errors: Final = msgspec.msgpack.Decoder(tuple[str, str, dict[str, Any]])
_encoder: Final = msgspec.msgpack.Encoder(enc_hook=str)


def encode_call(call_id: int, timeout_s: float, method: str, payload: bytes) -> bytes:
    """Encode a call; raises ValueError for an invalid method name."""
    name = method.encode()
    if len(name) > _METHOD_MAX or not _METHOD.fullmatch(name):
        raise ValueError(f"invalid method name {method!r}")
    timeout_ms = min(max(round(timeout_s * 1000), 1), _TIMEOUT_MAX_MS)
    return _CALL.pack(b"Q", call_id, timeout_ms, len(name)) + name + payload


def encode_cancel(call_id: int) -> bytes:
    """Encode the cancellation of a call."""
    return _HEAD.pack(b"X", call_id)


def encode_response(call_id: int, payload: bytes) -> bytes:
    """Encode a response."""
    return _HEAD.pack(b"A", call_id) + payload


def encode_error(call_id: int, code: str, detail: str, fields: dict[str, object]) -> bytes:
    """Encode an error; a field that MessagePack cannot represent is sent as a string."""
    return _HEAD.pack(b"E", call_id) + _encoder.encode((code, detail, fields))


def encode_failure(call_id: int, detail: str) -> bytes:
    """Encode a failure."""
    return _HEAD.pack(b"F", call_id) + _text(detail)


def encode_busy(call_id: int, detail: str) -> bytes:
    """Encode the rejection of a call that had no effect."""
    return _HEAD.pack(b"B", call_id) + _text(detail)


def decode_from_dialer(frame: bytes) -> FromDialer:
    """Decode a frame from the dialer; raises MalformedFrame."""
    kind = frame[:1]
    if kind == b"Q":
        if len(frame) < _CALL.size:
            raise MalformedFrame("truncated call")
        _, call_id, timeout_ms, length = _CALL.unpack_from(frame)
        end = _CALL.size + length
        name = frame[_CALL.size : end]
        if len(name) < length or not _METHOD.fullmatch(name) or not timeout_ms or not call_id:
            raise MalformedFrame("call with invalid values")
        return Call(call_id, timeout_ms, name.decode(), frame[end:])
    if kind == b"X" and len(frame) == _HEAD.size:
        return Cancel(_id(frame))
    raise MalformedFrame("the frame is neither a call nor a cancellation")


def decode_from_acceptor(frame: bytes) -> FromAcceptor:
    """Decode a frame from the acceptor; raises MalformedFrame."""
    if len(frame) < _HEAD.size:
        raise MalformedFrame("truncated response")
    kind, call_id, rest = frame[:1], _id(frame), frame[_HEAD.size :]
    try:
        if kind == b"A":
            return Response(call_id, rest)
        if kind == b"E":
            return Error(call_id, *_errors.decode(rest))
        if kind == b"F":
            return Failure(call_id, rest.decode())
        if kind == b"B":
            return Busy(call_id, rest.decode())
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise MalformedFrame("cannot decode the response") from error
    raise MalformedFrame("unknown response type")


def _id(frame: bytes) -> int:
    call_id = int.from_bytes(frame[1:5])
    if not call_id:
        raise MalformedFrame("invalid call id 0")
    return call_id


def _text(text: str) -> bytes:
    return text[:_TEXT_MAX].encode("utf-8", "replace")
