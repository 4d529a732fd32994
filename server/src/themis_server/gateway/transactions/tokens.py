"""The opaque texts that clients keep for their transactions. They grant nothing: every use is authorized anew."""

from __future__ import annotations

from base64 import b64decode, urlsafe_b64encode
from contextlib import suppress
from hashlib import blake2b
from typing import Annotated, Final, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.commit.reads import StatementReads
from themis_server.shard.consistency.read_guard import SnapshotRef

T = TypeVar("T")


class SnapshotToken(msgspec.Struct, array_like=True, frozen=True, tag="s"):
    """The snapshot of a read-only transaction."""

    snapshot: SnapshotRef


class ReservationToken(msgspec.Struct, array_like=True, frozen=True, tag="r"):
    """A reservation: what its id is derived from, and the shards that hold it."""

    seed: Annotated[bytes, msgspec.Meta(min_length=16, max_length=16)]
    groups: frozenset[int] = frozenset()

    @property
    def id(self) -> bytes:
        """A start time and a digest: a client must not be able to name, and so abort, the intents of others."""
        return self.seed[:8] + blake2b(self.seed, digest_size=8).digest()


Token = SnapshotToken | ReservationToken

_tokens: Final[msgspec.msgpack.Decoder[Token]] = msgspec.msgpack.Decoder(Token)
_reads: Final = msgspec.msgpack.Decoder(StatementReads)


def encode_token(token: Token) -> str:
    """Return the text of a token."""
    return urlsafe_b64encode(msgspec.msgpack.encode(token)).decode()


def decode_token(text: str) -> Token:
    """Parse a token; raises invalid_body."""
    return _decode(_tokens, text, "/token")


def decode_snapshot(text: str, header: str) -> SnapshotRef:
    """Parse the token of a read-only transaction in a header; raises invalid_header."""
    with suppress(ThemisServerError):
        if isinstance(token := decode_token(text), SnapshotToken):
            return token.snapshot
    detail = f"{header} must be the token of a read-only transaction; send it back unchanged"
    raise ThemisServerError(ErrorCode.INVALID_HEADER, detail, parameter=header)


def decode_reads(text: str, pointer: str) -> StatementReads:
    """Parse the reads of a statement; raises invalid_body."""
    return _decode(_reads, text, pointer)


def _decode(decoder: msgspec.msgpack.Decoder[T], text: str, pointer: str) -> T:
    try:
        return decoder.decode(b64decode(text, b"-_", validate=True))
    except (ValueError, msgspec.MsgspecError, RecursionError):
        detail = f"{pointer} is not a text that the server has issued; send it back unchanged"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer) from None
