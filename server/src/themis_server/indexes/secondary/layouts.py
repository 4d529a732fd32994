"""What a shard keeps of the indexes of a collection: which there are, and up to where each is built."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.indexes.secondary.entries import Index

COMPLETE: Final = b"\xff" * 17
"""The cursor of an index that has all: no uuid is above it."""


class Built(msgspec.Struct, array_like=True, frozen=True):
    """An index, and up to which uuid it is built."""

    index: Index
    cursor: bytes = b""

    @property
    def is_complete(self) -> bool:
        """Whether it has all documents."""
        return self.cursor == COMPLETE

    @property
    def part(self) -> float:
        """Which part of the documents it has, about: uuids are spread evenly, but for those that begin with a time."""
        return 1.0 if self.is_complete else int.from_bytes(self.cursor[:4].ljust(4, b"\0")) / (1 << 32)


class Layout(msgspec.Struct, array_like=True, frozen=True):
    """The indexes of a collection in one shard."""

    revision: int = 0
    namespace: str = ""
    built: tuple[Built, ...] = ()
    legacy_geo: bool = True
    """Whether geo indexes have the entries of release 0.3 (see `indexes.geo.cells.entries_of`)."""


_encode = msgspec.msgpack.Encoder().encode
_decoder = msgspec.msgpack.Decoder(Layout)


def decode(stored: bytes | None) -> Layout:
    """Return a stored layout; None stands for a collection without indexes."""
    return Layout() if stored is None else _decoder.decode(stored)


def encode(layout: Layout) -> bytes:
    """Return a layout as it is stored."""
    # With legacy entries it has the form that replicas of release 0.3 give it.
    return _encode(msgspec.structs.astuple(layout)[:-1] if layout.legacy_geo else layout)
