"""The label that tells which write a command belongs to, and the commands that maintain the history."""

from __future__ import annotations

from typing import Annotated, Final

import msgspec
from msgspec import Meta

WRITE_ID_BYTES: Final = 8
EXTENTS_MAX: Final = 64
"""Of one command. Each costs a few seeks on the Raft thread."""

Path = tuple[str, ...]
WriteId = Annotated[bytes, Meta(min_length=WRITE_ID_BYTES, max_length=WRITE_ID_BYTES)]
_Collection = Annotated[int, Meta(ge=0, le=0xFFFF_FFFF)]
_Number = Annotated[int, Meta(ge=0, le=0xFFFF_FFFF)]
_Count = Annotated[int, Meta(ge=0, le=(1 << 53) - 1)]


class WriteLabel(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """The statement, transaction or request that a command belongs to. It is no part of any fingerprint."""

    id: WriteId
    began_ms: _Count
    """On the gateway's clock. It is only compared with those of other labels (see `Directory.lost_began_ms`)."""
    user: str
    documents: _Count
    """At least how many documents it has sent so far, with this command and those that are sent together with it."""
    recorded: tuple[_Collection, ...]
    """The collections of the command whose changes get records."""
    unrecorded: tuple[_Collection, ...] = ()
    """Those without a history, whose changes are only counted. Hidden collections are in neither."""
    statement: str = ""
    """What it is, without any values. An intent stores its label, so this is empty before release 0.9."""

    def without_records(self) -> WriteLabel:
        """Return a label under which all changes are only counted."""
        return msgspec.structs.replace(self, recorded=(), unrecorded=(*self.unrecorded, *self.recorded))

    def after(self, earlier: WriteLabel | None) -> WriteLabel:
        """Return a label for this step of a large transaction and the earlier ones together."""
        if earlier is None:
            return self
        unrecorded = {*earlier.unrecorded, *self.unrecorded}
        recorded = {*earlier.recorded, *self.recorded} - unrecorded
        return msgspec.structs.replace(self, recorded=tuple(sorted(recorded)), unrecorded=tuple(sorted(unrecorded)))


class CloseSegment(msgspec.Struct, array_like=True, frozen=True, tag="hc"):
    """Close this segment of the history, if it is the open one and not empty, and open the next."""

    segment: _Count
    closed_ms: Annotated[int, Meta(ge=1, le=(1 << 53) - 1)]
    """Unix time, from which its age counts."""


class TrimHistory(msgspec.Struct, array_like=True, frozen=True, tag="ht"):
    """Delete the closed segments of the history up to this one."""

    segment: _Count


class EraseHistory(msgspec.Struct, array_like=True, frozen=True, tag="he"):
    """A step in erasing the past of a document (see `erasure`). Rules 6 use only the first two fields.

    The result's value is a byte that is not 0 if the document had records, and then the `start` of any next step.
    """

    collection: _Collection
    uuid: Annotated[bytes, Meta(min_length=16, max_length=16)]
    id: bytes = b""
    former: tuple[_Collection, ...] = ()
    """The ids of the collection before conversions."""
    namespace_created_ms: _Count = 0
    kept: tuple[Path, ...] | None = None
    """What its row policies read, if it has any (see `history_format.Remains`)."""
    start: bytes = b""


class DropHistory(msgspec.Struct, array_like=True, frozen=True, tag="hd"):
    """Delete the records of dropped collections in a shard that owns no keys, and so gets no `DropCollection`."""

    collections: tuple[_Collection, ...]


class ExtentId(msgspec.Struct, array_like=True, frozen=True):
    """Names an extent. Its number can be used again once it is trimmed, but not its first version."""

    segment: _Number
    collection: _Collection
    number: _Number
    first: _Count


class CloseExtents(msgspec.Struct, array_like=True, frozen=True, tag="hx"):
    """Close extents, so that later records of their collections can be kept without them."""

    extents: Annotated[tuple[ExtentId, ...], Meta(max_length=EXTENTS_MAX)]


class TrimExtents(msgspec.Struct, array_like=True, frozen=True, tag="hy"):
    """Delete extents. The history of their collections then begins after them."""

    extents: Annotated[tuple[ExtentId, ...], Meta(max_length=EXTENTS_MAX)]


HistoryCommand = CloseSegment | TrimHistory | EraseHistory | DropHistory | CloseExtents | TrimExtents
