"""Chunks: the compressed pieces that hold a collection's rows. A format: fields are only ever appended."""

from __future__ import annotations

from typing import Annotated, Final, TypeAlias, TypeVar

import cramjam
import msgspec
from msgspec import Meta

from themis_server.backup.errors import BackupError

T = TypeVar("T")

CONTENT_BYTES_MAX: Final = 128 << 20
"""Uncompressed. It leaves room for the largest document that a node can be configured to accept."""
_ITEMS_MAX: Final = 1 << 19
"""Several times what a backup puts into a chunk. Parsed, an item takes far more memory than its bytes."""
_SIZE_BYTES: Final = 4
_LEVEL: Final = 1

Uuid: TypeAlias = Annotated[bytes, Meta(min_length=16, max_length=16)]
_Items: TypeAlias = Annotated[list[T], Meta(max_length=_ITEMS_MAX)]


class Chunk(msgspec.Struct, array_like=True):
    """Changes to one collection, applied in the order of the fields."""

    deleted: _Items[Uuid] = []
    entities: _Items[tuple[Uuid, str, bytes]] = []
    """The uuid, name and document of each."""
    points: _Items[tuple[int, Uuid, bytes]] = []
    """The bucket, and a series with a `timeseries.blocks` block or a zero uuid with a `timeseries.rows` row."""


def encode_chunk(chunk: Chunk) -> bytes:
    """Return the file of a chunk."""
    return _compress(msgspec.msgpack.encode(chunk))


def decode_chunk(data: bytes) -> Chunk:
    """Parse the file of a chunk; raises `BackupError`."""
    try:
        return msgspec.msgpack.decode(_decompress(data), type=Chunk)
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise BackupError(f"not a chunk of a backup: {error}") from None


def content_bytes(data: bytes) -> int:
    """Return the uncompressed size that a file declares."""
    return int.from_bytes(data[:_SIZE_BYTES])


def encode_json(value: msgspec.Struct) -> bytes:
    """Return JSON that is compressed like a chunk."""
    return _compress(msgspec.json.encode(value))


def decode_json(data: bytes, kind: type[T]) -> T:
    """Parse the result of `encode_json`; raises `BackupError`."""
    try:
        return msgspec.json.decode(_decompress(data), type=kind)
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise BackupError(f"not in the backup format: {error}") from None


def _compress(content: bytes) -> bytes:
    if len(content) > CONTENT_BYTES_MAX:
        raise BackupError(f"a part of the backup has {len(content)} bytes (limit {CONTENT_BYTES_MAX})")
    return len(content).to_bytes(_SIZE_BYTES) + bytes(cramjam.zstd.compress(content, level=_LEVEL))


def _decompress(data: bytes) -> bytearray:
    size = content_bytes(data)
    if size > CONTENT_BYTES_MAX:
        raise BackupError(f"not in the backup format: it declares {size} bytes (limit {CONTENT_BYTES_MAX})")
    content = bytearray(size)
    try:
        found = cramjam.zstd.decompress_into(data[_SIZE_BYTES:], content)
    except cramjam.DecompressionError as error:
        raise BackupError(f"not in the backup format: {error}") from None
    if found != size:
        raise BackupError(f"not in the backup format: it declares {size} bytes and has {found}")
    return content
