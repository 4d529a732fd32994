"""The frames in which a backup leaves a node: each is its length in 4 bytes, and MessagePack."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Final, TypeAlias

import msgspec

from themis_server.backup.errors import BackupError
from themis_server.backup.manifest import File, Manifest

_LENGTH_BYTES: Final = 4


class Begin(msgspec.Struct, array_like=True, frozen=True, tag="begin"):
    """The first frame: the id of the backup, and how many entities its whole collections have."""

    id: str
    entities: int
    why_full: str = ""
    """Why it is a full backup although it was to build on another."""
    master_key_id: str = ""
    """The id that the node's master key would have as a backup key."""


class Content(msgspec.Struct, array_like=True, frozen=True, tag="content"):
    """A file, and how many entities it has."""

    file: File
    data: bytes
    entities: int = 0


class Heartbeat(msgspec.Struct, array_like=True, frozen=True, tag="heartbeat"):
    """The node is still reading."""


class End(msgspec.Struct, array_like=True, frozen=True, tag="end"):
    """The last frame of a whole backup."""

    manifest: Manifest


class Failure(msgspec.Struct, array_like=True, frozen=True, tag="failure"):
    """The last frame of a backup that failed after its response had begun."""

    detail: str


Frame: TypeAlias = Begin | Content | Heartbeat | End | Failure

_decode: Final = msgspec.msgpack.Decoder(Frame).decode


def encode_frame(frame: Frame) -> bytes:
    """Return the bytes of a frame."""
    body = msgspec.msgpack.encode(frame)
    return len(body).to_bytes(_LENGTH_BYTES) + body


def read_frames(read: Callable[[int], bytes]) -> Iterator[Frame]:
    """Yield frames from a function that reads so many bytes, or fewer at the end; raises `BackupError`."""
    while head := read(_LENGTH_BYTES):
        try:
            yield _decode(read(int.from_bytes(head)))
        except (msgspec.MsgspecError, UnicodeDecodeError) as error:
            raise BackupError(f"the backup arrived truncated or damaged: {error}") from None
