"""The wire format of snapshot transfers, and the manifest that the Raft message carries.

MessagePack, with structs as arrays; fields are only ever appended, with a default. Undecodable input raises
`MalformedMessage`, which ends the transfer but never the node.

    manifest    in the Raft message and in `begin`: identifies the content
    begin       manifest                          -> the number of chunks already received
    chunk       number, checksum, pairs           -> the number of chunks received now
    end         totals, the Raft message          -> the same; the content is verified and held until Raft decides
"""

from __future__ import annotations

from typing import Annotated, Final, Literal, TypeAlias, TypeVar

import msgspec
from msgspec import Meta

FORMAT_MAX: Final = 2
"""1: a state under rules version 0, which every release reads. 2: a state under later rules versions, which release 0.1
rejects.
"""

Kind: TypeAlias = Literal["data", "metadata"]
RejectReason: TypeAlias = Literal[
    "", "busy", "unknown", "superseded", "damaged", "no_space", "unwanted", "format", "mismatch"
]
"""Why a receiver rejects a request; empty if it accepts it.

busy: the limit of concurrent incoming snapshots is reached. unknown: no transfer of that name is in progress.
superseded: a newer snapshot of the group is being received. damaged: a checksum or the order was wrong. no_space: the
disk is full. unwanted: the node has no replica of that group. format: the snapshot format is unsupported. mismatch: the
Raft message describes other content.
"""

_Index: TypeAlias = Annotated[int, Meta(ge=0, le=(1 << 63) - 1)]
_Name: TypeAlias = Annotated[str, Meta(pattern="^[0-9a-z-]{1,64}$")]
"""Part of a directory name at the receiver."""


class MalformedMessage(Exception):
    """The bytes are not a valid snapshot message."""


class Manifest(msgspec.Struct, array_like=True, frozen=True):
    """Identifies a snapshot: its group, its log position and its unique name."""

    format: int
    group: Annotated[int, Meta(ge=0, lt=1 << 16)]
    index: _Index
    """The last log entry whose effect is in it."""
    term: _Index
    """The term of that entry."""
    kind: Kind
    """The kind of state machine."""
    name: _Name
    """Unique even among snapshots at the same entry, so that their chunks are never mixed."""


class Totals(msgspec.Struct, array_like=True, frozen=True):
    """The totals of a snapshot's content, known once its last chunk has been produced."""

    chunks: int = 0
    pairs: int = 0
    size_bytes: int = 0
    """Of the encoded pairs."""
    checksum: int = 0
    """CRC-32 over all encoded pairs."""


class Begin(msgspec.Struct, array_like=True, frozen=True):
    """Starts a transfer, or resumes it after an interruption."""

    manifest: bytes


class Chunk(msgspec.Struct, array_like=True, frozen=True):
    """Consecutive pairs in key order."""

    name: _Name
    number: _Index
    checksum: int
    """CRC-32 of `pairs`."""
    pairs: bytes
    """Encoded `list[tuple[bytes, bytes]]`."""


class End(msgspec.Struct, array_like=True, frozen=True):
    """Completes a transfer."""

    name: _Name
    totals: Totals
    message: bytes
    """The Raft message, to be stepped together with the content."""


class Response(msgspec.Struct, array_like=True, frozen=True):
    """The receiver's response to each request."""

    received: int = 0
    """The number of chunks received, which is also the number of the next chunk needed."""
    rejection: str = ""
    """A `RejectReason`, or a value from a newer release."""


Request = Begin | Chunk | End

_encoder = msgspec.msgpack.Encoder()
_manifest_decoder = msgspec.msgpack.Decoder(Manifest)
_response_decoder = msgspec.msgpack.Decoder(Response)
_pairs_decoder = msgspec.msgpack.Decoder(list[tuple[bytes, bytes]])
_begin_decoder = msgspec.msgpack.Decoder(Begin)
_chunk_decoder = msgspec.msgpack.Decoder(Chunk)
_end_decoder = msgspec.msgpack.Decoder(End)
_Decoded = TypeVar("_Decoded")


def encode(value: Manifest | Request | Response | list[tuple[bytes, bytes]]) -> bytes:
    """Encode any message of this module."""
    return _encoder.encode(value)


def decode_manifest(raw: bytes) -> Manifest:
    """Return a manifest; raises `MalformedMessage`."""
    return _decoded(_manifest_decoder, raw)


def decode_request(verb: str, raw: bytes) -> Request:
    """Decode a `begin`, `chunk` or `end` request; raises `MalformedMessage`."""
    match verb:
        case "begin":
            return _decoded(_begin_decoder, raw)
        case "chunk":
            return _decoded(_chunk_decoder, raw)
        case "end":
            return _decoded(_end_decoder, raw)
    raise MalformedMessage(f"unknown snapshot request {verb!r}")


def decode_response(raw: bytes) -> Response:
    """Decode a receiver's response; raises `MalformedMessage`."""
    return _decoded(_response_decoder, raw)


def decode_pairs(raw: bytes) -> list[tuple[bytes, bytes]]:
    """Return the pairs of a chunk; raises `MalformedMessage`."""
    return _decoded(_pairs_decoder, raw)


def _decoded(decoder: msgspec.msgpack.Decoder[_Decoded], raw: bytes) -> _Decoded:
    try:
        return decoder.decode(raw)
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise MalformedMessage(str(error)) from error


def format_of(rules: int) -> int:
    """Return the snapshot format for a state under this rules version (see `statemachine.rules`)."""
    return FORMAT_MAX if rules else 1


def kind_of(group: int) -> Kind:
    """Return the kind of a group's state machine."""
    return "metadata" if group == 0 else "data"
