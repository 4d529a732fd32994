"""A position in a collection's change feed, and its opaque text form.

    base64url(format:1  MessagePack(Position)  crc32:4)

Suffixes may follow, each a dot and another such text. A suffix has only the cursors that have changed, and its checksum
continues the one before. They spare a batch of changes in a large cluster from repeating every cursor for each change.

A caller with custom roles gets a position encrypted (see `view`), and never with suffixes:

    base64url(encrypted format:1  ciphertext  crc32:4)

Consumers store positions, so this is a format: fields are only appended, with a default, and a change that an older
release must not ignore raises `_FORMAT`.
"""

from __future__ import annotations

import base64
import binascii
import zlib
from collections.abc import Callable, Iterable, Sequence
from typing import Annotated, Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import Collection
from themis_server.shard.protocol.wire import FeedCursor
from themis_server.statemachine.transactions.change_log import OFFSET_BYTES

_FORMAT: Final = 1
_ENCRYPTED: Final = 0x81
_CHECKSUM_BYTES: Final = 4
SUFFIX: Final = "."
SHORT_SHARDS_MAX: Final = 200
"""Up to this many shards a position fits the usual 8 KiB of a URL or header, and never has suffixes."""
CHARACTERS_PER_SHARD_MAX: Final = 48
"""A cursor takes up to 36 characters, and suffixes add up to a quarter."""
_SUFFIXES_MAX: Final = 1000
_URL_SAFE: Final = bytes.maketrans(b"+/", b"-_")
_ANY_UUID: Final = b"\xff" * 16


class LogCursor(msgspec.Struct, array_like=True, frozen=True):
    """How far a feed with change images has been read."""

    logs: tuple[int, ...]
    offset: Annotated[bytes, msgspec.Meta(min_length=OFFSET_BYTES, max_length=OFFSET_BYTES)]
    """Of the last entry that was read. Logs that neither have it nor have trimmed it were rolled back."""
    unlisted: tuple[int, ...] = ()
    """The collections that are still to be listed as of that offset."""
    listed_to: Annotated[bytes, msgspec.Meta(max_length=16)] = b""
    """The last listed uuid of the first of them."""
    events_until: int = 0
    """If the feed began without images: revisions up to this version may have been skipped."""


class Position(msgspec.Struct, array_like=True, frozen=True):
    """The collection that a position belongs to, and how far each shard has been read."""

    name: int
    """A checksum of the collection's qualified name."""
    collection: int
    created_ms: int
    """Tells the collection from one with the same name and id in another cluster."""
    cursors: tuple[FeedCursor, ...]
    deletions: Annotated[int, msgspec.Meta(ge=0)] = 0
    """How many of `Topology.deleted_ranges_since` it is known not to need."""
    after: Annotated[bytes, msgspec.Meta(max_length=16)] | None = None
    """While the existing entities are listed: the last uuid so far, empty at first."""
    log: LogCursor | None = None
    """With change images, instead of the three above."""

    @classmethod
    def in_logs(cls, collections: Sequence[Collection], cursor: LogCursor) -> Position:
        """Return a position in collections with change images, which are sorted by name."""
        first = collections[0]
        name = _name_checksum(first.namespace, ",".join([one.name for one in collections]))
        return cls(name, first.id, first.record.created_ms, (), log=cursor)

    @classmethod
    def of(cls, collection: Collection, cursors: Iterable[FeedCursor], deletions: int, after: bytes | None) -> Position:
        """Return a position in a collection."""
        name = _name_checksum(collection.namespace, collection.name)
        return cls(name, collection.id, collection.record.created_ms, tuple(cursors), deletions, after)

    def has_name(self, namespace: str, collections: str) -> bool:
        """Whether it was issued under the name of a collection, or those of several (sorted, joined by commas)."""
        return self.name == _name_checksum(namespace, collections)

    def belongs_to(self, collection: Collection) -> bool:
        """Whether it was issued for this very collection, rather than for another of the same name."""
        return (self.collection, self.created_ms) == (collection.id, collection.record.created_ms)


_encode: Final = msgspec.msgpack.Encoder().encode
_decode: Final = msgspec.msgpack.Decoder(Position).decode


def encode(position: Position) -> str:
    """Return the text of a position. It is safe in URLs, headers and shells."""
    return encode_part(position, b"")[0]


def encode_part(position: Position, previous: bytes) -> tuple[str, bytes]:
    """Return a text and its checksum. Given the checksum of the `previous` part, it is a suffix to that."""
    body = b"%c%b" % (_FORMAT, _encode(position))
    checksum = _checksum(previous + body)
    return (SUFFIX if previous else "") + _text(body + checksum), checksum


def listing_encoder(position: Position) -> Callable[[bytes], str]:
    """Return `encode` for the positions that differ from this one only in `after`, as a function of that uuid."""
    body = b"%c%b" % (_FORMAT, _encode(msgspec.structs.replace(position, after=_ANY_UUID, log=None)))
    head, _, tail = body.rpartition(_ANY_UUID)
    whole = len(head) - len(head) % 3  # base64 encodes three bytes at a time
    start, rest, checksum = _text(head[:whole]), head[whole:], zlib.crc32(head)

    def encode_after(uuid: bytes) -> str:
        end = uuid + tail
        return start + _text(rest + end + zlib.crc32(end, checksum).to_bytes(_CHECKSUM_BYTES))

    return encode_after


def _text(raw: bytes) -> str:
    return binascii.b2a_base64(raw).translate(_URL_SAFE, b"=\n").decode()


def decode(text: str) -> Position:
    """Parse a position; raises invalid_position."""
    cursors: dict[int, FeedCursor] = {}
    checksum = b""
    for part in text.split(SUFFIX, _SUFFIXES_MAX):
        position, checksum = _decode_part(part, checksum)
        cursors.update({cursor.group: cursor for cursor in position.cursors})
    return msgspec.structs.replace(position, cursors=tuple(cursors.values()))


def wrap(encrypted: bytes) -> str:
    """Return the text of an encrypted position."""
    body = b"%c%b" % (_ENCRYPTED, encrypted)
    return _text(body + _checksum(body))


def unwrap(text: str) -> bytes | None:
    """Reverse `wrap`; None for any other text."""
    raw = to_bytes(text)
    body = raw[:-_CHECKSUM_BYTES]
    return body[1:] if body and body[0] == _ENCRYPTED and raw[-_CHECKSUM_BYTES:] == _checksum(body) else None


def to_bytes(text: str) -> bytes:
    """Return a text without suffixes in binary form; nothing if it is malformed."""
    try:
        return base64.b64decode(text + "=" * (-len(text) % 4), altchars=b"-_", validate=True)
    except ValueError:
        return b""


def from_bytes(raw: bytes) -> Position:
    """Parse a result of `to_bytes`; raises invalid_position."""
    return decode(_text(raw))


def _decode_part(text: str, previous: bytes) -> tuple[Position, bytes]:
    raw = to_bytes(text)
    body = raw[:-_CHECKSUM_BYTES]
    if not body or raw[-_CHECKSUM_BYTES:] != _checksum(previous + body):
        raise invalid_position(f"{text[:40]!r} is not a position, or it was altered or truncated")
    if body[0] != _FORMAT:
        raise invalid_position(f"the position has format {body[0]}, and this release reads format {_FORMAT}")
    try:
        return _decode(body[1:]), raw[-_CHECKSUM_BYTES:]
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError):
        raise invalid_position("the position was not issued by a server") from None


def invalid_position(problem: str) -> ThemisServerError:
    """Return the error for a text that was never a position of this feed."""
    detail = f'{problem}; pass "start", "now", a time or a position from this collection\'s feed'
    return ThemisServerError(ErrorCode.INVALID_POSITION, detail, parameter="since")


def position_expired(problem: str) -> ThemisServerError:
    """Return the error for a position from which the feed cannot be continued without a gap."""
    detail = f'{problem}; discard what you built from the feed, and start over with since="start"'
    return ThemisServerError(ErrorCode.POSITION_EXPIRED, detail, parameter="since")


def _checksum(body: bytes) -> bytes:
    return zlib.crc32(body).to_bytes(_CHECKSUM_BYTES)


def _name_checksum(namespace: str, collection: str) -> int:
    return zlib.crc32(f"{namespace}/{collection}".encode())
