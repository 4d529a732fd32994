"""A shard's record of a collection's secondary indexes and the backfill progress of each."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.indexes.secondary.entries import Index

COMPLETE: Final = b"\xff" * 17
"""The backfill cursor of a complete index: greater than every uuid."""


class IndexState(msgspec.Struct, array_like=True, frozen=True):
    """An index and the uuid up to which it has been backfilled."""

    index: Index
    cursor: bytes = b""

    @property
    def is_complete(self) -> bool:
        """Whether the backfill has finished."""
        return self.cursor == COMPLETE

    @property
    def progress(self) -> float:
        """The approximate fraction backfilled, assuming uniformly distributed uuids (time-based ones are not)."""
        return 1.0 if self.is_complete else int.from_bytes(self.cursor[:4].ljust(4, b"\0")) / (1 << 32)


class IndexLayout(msgspec.Struct, array_like=True, frozen=True):
    """The indexes of a collection in one shard."""

    revision: int = 0
    namespace: str = ""
    built: tuple[IndexState, ...] = ()
    legacy_geo: bool = True
    """Whether geo indexes have the entries of release 0.3 (see `indexes.geo.cells.entries_of`)."""


_encode = msgspec.msgpack.Encoder().encode
_decoder = msgspec.msgpack.Decoder(IndexLayout)


def decode(stored: bytes | None) -> IndexLayout:
    """Decode a stored layout; None means a collection without indexes."""
    return IndexLayout() if stored is None else _decoder.decode(stored)


def _members(index: Index) -> tuple[object, ...]:
    """Leave out what replicas on an earlier release do not store, since the encoding must match theirs."""
    members = msgspec.structs.astuple(index)[: None if index.checks_days else -1]
    return members if not index.is_legacy else members[:-1] if index.inputs else members[:-3]


def encode(layout: IndexLayout) -> bytes:
    """Encode a layout for storage."""
    built = [(_members(one.index), one.cursor) for one in layout.built]
    members = layout.revision, layout.namespace, built
    return _encode(members if layout.legacy_geo else (*members, False))
