"""The wire format of reads of a shard's history. The rules of `wire` apply."""

from __future__ import annotations

from enum import IntEnum
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from themis_server.statemachine.commands.history import WriteId
from themis_server.statemachine.history.history_format import Record
from themis_server.statemachine.version import VERSION_MAX

DOCUMENTS_MAX: Final = 1000
WRITES_MAX: Final = 1000

_Collection = Annotated[int, Meta(ge=0, le=0xFFFF_FFFF)]
_Count = Annotated[int, Meta(ge=0, le=VERSION_MAX)]
_Uuid = Annotated[bytes, Meta(min_length=16, max_length=16)]


class OfWrite(msgspec.Struct, array_like=True, frozen=True, tag="w"):
    """The records of a write after a version, by version."""

    write_id: WriteId
    began_ms: _Count
    after: _Count


class OfDocuments(msgspec.Struct, array_like=True, frozen=True, tag="d"):
    """The records of documents, each after a version. They are sorted by uuid."""

    collection: _Collection
    documents: Annotated[tuple[tuple[_Uuid, _Count], ...], Meta(max_length=DOCUMENTS_MAX)]


class OfCollection(msgspec.Struct, array_like=True, frozen=True, tag="c"):
    """The records of a collection after the version `since`, by uuid and version."""

    collection: _Collection
    since: _Count
    after: Annotated[bytes, Meta(max_length=25)] | None
    """The `HistoryResult.end` to continue from. None only checks that they are complete."""


class Overwritten(msgspec.Struct, array_like=True, frozen=True, tag="o"):
    """The record that has replaced what the write with this version left of a document, if the shard has it."""

    collection: _Collection
    uuid: _Uuid
    version: _Count


class WriteFilter(msgspec.Struct, array_like=True, frozen=True):
    """Which parts of writes a search finds."""

    collections: frozenset[_Collection] = frozenset()
    documents_min: _Count = 1
    since: _Count = 0
    until: _Count = VERSION_MAX
    """Both versions are included."""


class Search(msgspec.Struct, array_like=True, frozen=True, tag="l"):
    """The newest parts of writes up to a version."""

    wanted: WriteFilter
    until: _Count
    limit: Annotated[int, Meta(ge=1, le=WRITES_MAX)]


class Summarize(msgspec.Struct, array_like=True, frozen=True, tag="s"):
    """What some writes have changed in the shard."""

    write_ids: Annotated[tuple[WriteId, ...], Meta(max_length=WRITES_MAX)]
    wanted: WriteFilter = WriteFilter()


HistoryQuery = OfWrite | OfDocuments | OfCollection | Overwritten | Search | Summarize


class HistoryPart(msgspec.Struct, array_like=True, frozen=True):
    """A read of one shard's history."""

    group: Annotated[int, Meta(ge=1, le=0xFFFF)]
    version: _Count
    query: HistoryQuery
    bytes_max: Annotated[int, Meta(ge=1, le=1 << 30)]

    @property
    def collections(self) -> tuple[int, ...] | None:
        """The collections whose write intents it waits for; None for all."""
        if isinstance(self.query, Search):
            return tuple(self.query.wanted.collections)
        return (self.query.collection,) if isinstance(self.query, OfDocuments | OfCollection | Overwritten) else None


class HistoryGap(IntEnum):
    """Why a shard cannot return all that was asked for. Sent to other nodes: never renumber."""

    NONE = 0
    TRIMMED = 1
    UNRECORDED = 2
    DROPPED = 3


class ShardSummary(msgspec.Struct, array_like=True, frozen=True):
    """The parts of one write in a shard, added up (see `history_format.Part`)."""

    write_id: bytes
    began_ms: int
    user: str
    first: int
    last: int
    found_at: int
    """The version of the newest part that passes the filter; 0 if none does."""
    counts: dict[int, list[int]]
    unrecorded: list[int]
    is_trimmed: bool = False
    """Whether the records of one of its collections have been trimmed."""
    statement: str = ""


class HistoryResult(msgspec.Struct, array_like=True, frozen=True, tag="h"):
    """The response to a `HistoryPart`."""

    role: str
    lag_ms: int | None
    version: int
    gap: HistoryGap = HistoryGap.NONE
    records: list[Record] = []
    end: bytes | None = None
    """Where to continue; None if there is no more."""
    found: list[tuple[int, bytes]] = []
    """For a search, the versions and write ids of parts."""
    summaries: list[ShardSummary] = []
    replayed: dict[bytes, int] = {}
    """For those of the writes that were retried, the oldest version that was replayed."""
    horizon: int = 0
    lost_began_ms: int = 0
    """These two are those of its `Directory`."""
    needed: list[int] = []
    """The shard itself if it has segments, and their sources."""
