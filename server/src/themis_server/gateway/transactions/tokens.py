"""The opaque texts that clients keep for their transactions. They grant nothing: every use is authorized anew."""

from __future__ import annotations

from base64 import b64decode, urlsafe_b64encode
from contextlib import suppress
from hashlib import blake2b
from typing import Annotated, Final, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.commit.reads import StatementReads
from themis_server.security.rights import Principal
from themis_server.shard.consistency.read_guard import SnapshotRef

T = TypeVar("T")

_TAG_CHARS: Final = 32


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


def encode_token(token: Token, principal: Principal) -> str:
    """Return the text of a token. That of an end user begins with a tag, which binds it to that user."""
    text = urlsafe_b64encode(msgspec.msgpack.encode(token)).decode()
    return text if principal.acting is None else _tag(text, principal) + text


def decode_token(text: str, principal: Principal) -> Token:
    """Parse a token; raises invalid_body."""
    if principal.acting is not None:
        tag, text = text[:_TAG_CHARS], text[_TAG_CHARS:]
        if tag != _tag(text, principal):
            detail = "/token is not that of this end user's transaction; act with the same roles and attributes"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/token")
    return _decode(_tokens, text, "/token")


def _tag(text: str, principal: Principal) -> str:
    return blake2b(f"{principal.user_id} {text!a}".encode(), digest_size=_TAG_CHARS // 2).hexdigest()


def decode_snapshot(text: str, principal: Principal, header: str) -> SnapshotRef:
    """Parse the token of a read-only transaction in a header; raises invalid_header."""
    with suppress(ThemisServerError):
        if isinstance(token := decode_token(text, principal), SnapshotToken):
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
        raise not_issued(pointer) from None


def not_issued(pointer: str) -> ThemisServerError:
    """Return the error for a text that is damaged, made up, or another user's."""
    detail = f"{pointer} is not a text that the server has issued; send it back unchanged"
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
