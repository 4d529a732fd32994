"""Follows the points of a downsampled window when the attributes of their series change.

Their window then belongs to another series of the target. A family is the series of the target that the points of one
origin were written to: that of the tags which the source's series was created with, and those that the target's record
lists as its moves. Windows move only within a family, so whatever else the target holds is left alone.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Collection, Iterable, Mapping
from contextlib import suppress
from hashlib import sha256
from typing import Any, Final, NamedTuple, TypeAlias

import numpy as np
import orjson
from numpy.typing import NDArray

from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.storage import values
from themis_server.timeseries.columns import string_array
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.partitioning import present_values
from themis_server.timeseries.points import REMOVED, Column, Points, Series
from themis_server.timeseries.tags import InvalidTags, identify_series, original_tags

MOVES_MAX: Final = 16_384
_ID_BYTES: Final = 8
"""Series are known by the end of their uuids. A move is the id of a family, followed by that of a member."""
_PAGE: Final = 10_000
_NO_TIMES: Final = np.empty(0, np.int64)

Windows: TypeAlias = Mapping[bytes, Series]
"""By the uuid of their series in the target."""
Documents: TypeAlias = Mapping[bytes, Mapping[str, Any]]
"""Those of series, by their uuids."""
_Links: TypeAlias = dict[bytes, set[bytes]]
_Times: TypeAlias = dict[tuple[bytes, str], NDArray[np.int64]]


class _StoredSeries(NamedTuple):
    uuid: bytes
    name: str
    document: Mapping[str, Any]

    @property
    def tags(self) -> dict[str, str] | None:
        """Those that it was created with; None if they are unknown."""
        return original_tags(uuid_from_bytes(self.uuid), self.name, self.document)


def string_tags(document: Mapping[str, Any], by: Collection[str] | None) -> dict[str, str]:
    """Return the tags that a series has in the target; its document may hold any value."""
    return {
        name: value if isinstance(value, str) else orjson.dumps(value, option=orjson.OPT_SORT_KEYS).decode()
        for name, value in document.items()
        if (isinstance(value, str) if by is None else name in by and value is not None)
    }


def with_moves(stored: bytes, moves: Collection[bytes]) -> bytes:
    """Return the moves of a record with further ones, as far as it has room."""
    return (stored + b"".join(sorted({*moves}.difference(_split(stored)))))[: 2 * _ID_BYTES * MOVES_MAX]


class Families:
    """Relates recomputed windows to the stored ones. Its synchronous methods belong in a thread."""

    def __init__(self, gateway: Gateway, windows: Windows, by: Collection[str] | None) -> None:
        self._gateway = gateway
        self._windows = windows
        self._by = by
        self._ids: dict[frozenset[tuple[str, str]], bytes | None] = {}
        self._filled: _Links = {}
        """By series of the target, the families whose points it has now."""
        self._joined: _Links = {}
        """By series of the target, the families whose points it may have had."""
        self.moves: set[bytes] = set()
        """What the target's record must list before the windows are written."""

    async def trace(self, source: CollectionHandle, selected: Documents, target_moves: bytes) -> None:
        """Find the families of the series that the windows were computed from."""
        record = source.collection.record
        # A hash does not tell which group an edited series has left, so those of all hashed names form a family.
        hashed = sha256(source.collection.name.encode()).digest()[:_ID_BYTES]
        edited = await asyncio.to_thread(self._trace_unedited, selected, hashed, target_moves)
        if self._by is None:
            await asyncio.to_thread(self._trace_own, edited, selected)
        elif edited:
            async for page in self._scan(source):
                found = (one for one in page if one.uuid in edited)
                await asyncio.to_thread(self._trace_origins, found, selected, hashed)
        if self._filled or record.window_moves:
            await asyncio.to_thread(self._complete, selected, record.window_moves, target_moves)

    def _trace_unedited(self, selected: Documents, hashed: bytes, target_moves: bytes) -> set[bytes]:
        """Return the uuids of the other series."""
        edited, moved = set(), {move[:_ID_BYTES] for move in _split(target_moves)}
        for uuid, document in selected.items():
            family: bytes | None = _id(uuid)
            if self._by is None:
                own = self._windows.get(uuid)
                is_edited = (own is None or own.tags != document) and self._id_of(document) != family
            else:
                name = _unedited_name(uuid, document)
                is_edited, group = name is None, self._id_of(document)
                if name:
                    family = group
                elif group and not is_edited:
                    self.moves.add(hashed + group)
            if is_edited:
                edited.add(uuid)
            elif family and family in moved:  # its edit may have been undone
                self._link(family, document)
        return edited

    def _trace_own(self, edited: Iterable[bytes], selected: Documents) -> None:
        for uuid in edited:  # ungrouped, the series of the original tags has the same uuid in the target
            self._link(_id(uuid), selected[uuid])

    def _trace_origins(self, edited: Iterable[_StoredSeries], selected: Documents, hashed: bytes) -> None:
        for series in edited:
            origin = None if (tags := series.tags) is None else self._id_of(tags)
            self._link(origin if series.name and origin else _id(series.uuid), selected[series.uuid])
            if not series.name:
                self._link(origin or hashed, selected[series.uuid])

    def _complete(self, selected: Documents, source_moves: bytes, target_moves: bytes) -> None:
        """Add the families of a source that is itself downsampled, and the earlier members of all."""
        documents = {_id(uuid): document for uuid, document in selected.items()} if source_moves else {}
        for move in _split(source_moves):
            for member in move[:_ID_BYTES], move[_ID_BYTES:]:
                if member in documents:
                    self._link(move[:_ID_BYTES], documents[member])
        families = {family for own in self._filled.values() for family in own}
        for move in (*_split(target_moves), *self.moves, *[family + family for family in families]):
            if move[:_ID_BYTES] in families:
                self._joined.setdefault(move[_ID_BYTES:], set()).add(move[:_ID_BYTES])

    def _link(self, family: bytes, document: Mapping[str, Any]) -> None:
        if (member := self._id_of(document)) is not None:
            self._filled.setdefault(member, set()).add(family)
            if member != family:
                self.moves.add(family + member)

    def _id_of(self, document: Mapping[str, Any]) -> bytes | None:
        """Return the id of the target's series for a document; None if there can be no such series."""
        tags = string_tags(document, self._by)
        if (key := frozenset(tags.items())) not in self._ids:
            self._ids[key] = None
            with suppress(InvalidTags):
                self._ids[key] = _id(uuid_to_bytes(identify_series(tags).uuid))
        return self._ids[key]

    async def left(self, target: CollectionHandle) -> dict[bytes, Mapping[str, str]]:
        """Return the tags of the stored series that may have lost points to another."""
        found: dict[bytes, Mapping[str, str]] = {}

        def candidates() -> set[bytes]:
            members: _Links = {}
            for uuid in self._windows:
                for family in self._filled.get(_id(uuid), ()):
                    members.setdefault(family, set()).add(_id(uuid))
            return {
                series
                for series, families in self._joined.items()
                if any([members.get(family, {series}) != {series} for family in families])
            }

        def select(page: Iterable[_StoredSeries], wanted: set[bytes]) -> None:
            for series in page:
                if _id(series.uuid) in wanted and (tags := series.tags) is not None:
                    found[series.uuid] = tags

        if self._joined and (wanted := await asyncio.to_thread(candidates)):
            async for page in self._scan(target):
                await asyncio.to_thread(select, page, wanted)
        return found

    async def spare_others(self, source: CollectionHandle, selected: Documents) -> None:
        """Remove nothing from the series that also have the points of unselected ones, which were not recomputed."""

        def spare(page: Iterable[_StoredSeries]) -> None:
            for series in page:
                if series.uuid not in selected:
                    self._joined.pop(self._id_of(series.document) or b"", None)

        if self._joined:
            async for page in self._scan(source):
                await asyncio.to_thread(spare, page)

    def removals(self, stored: Windows, earliest: int) -> list[Series]:
        """Return what removes the values, from `earliest` on, that a relative has in place of the stored series."""
        taken, found = _times_by_family(self._windows, self._filled), []
        for uuid, old in stored.items():
            families, new = self._joined.get(_id(uuid), ()), self._windows.get(uuid)
            stale = {}
            for name in old.points.fields:
                times = np.setdiff1d(_times_of(old, name), _times_of(new, name), assume_unique=True)
                times = times[(times >= earliest) & _are_taken(times, taken, families, name)]
                if len(times):
                    stale[name] = times
            if stale:
                times = np.unique(np.concatenate(list(stale.values())))
                markers = string_array([REMOVED] * len(times))
                fields = {name: Column(markers, _are_in(times, own)) for name, own in stale.items()}
                found.append(Series(old.tags, Points(times, fields)))
        return found

    def without_stored(self, stored: Windows, earliest: int) -> tuple[list[Series], bool]:
        """Return the windows without those before `earliest` that their families store, and whether there are any."""
        taken, found, any_stored = _times_by_family(stored, self._joined), [], False
        for uuid, series in self._windows.items():
            tags, points = series.tags, series.points
            families, fields, is_left = self._filled.get(_id(uuid), ()), {}, np.zeros(len(points.times), bool)
            for name, column in points.fields.items():
                is_stored = _are_in(points.times, _times_of(stored.get(uuid), name))
                is_stored = (is_stored | _are_taken(points.times, taken, families, name)) & (points.times < earliest)
                present = ~is_stored if column.present is None else column.present & ~is_stored
                fields[name] = Column(column.values, present)
                is_left |= present
                any_stored |= bool(is_stored.any())
            found.append(Series(tags, take_points(Points(points.times, fields), is_left)))
        return found, any_stored

    async def _scan(self, handle: CollectionHandle) -> AsyncIterator[Iterable[_StoredSeries]]:
        """Yield pages of series, which are parsed as they are iterated."""
        after: bytes | None = None
        while True:
            page = await self._gateway.scanner.page(handle, after, _PAGE)
            yield (
                _StoredSeries(uuid, values.name_of(stored), orjson.loads(values.document_of(stored)))
                for uuid, stored in page.entities
            )
            if (after := page.next_after) is None:
                return


def _id(uuid: bytes) -> bytes:
    return uuid[-_ID_BYTES:]


def _unedited_name(uuid: bytes, document: Mapping[str, Any]) -> str | None:
    """Return the name of a series, which is empty if it is hashed; None if its document was edited."""
    try:
        identity = identify_series(document)
    except InvalidTags:
        return None
    return identity.name if uuid_to_bytes(identity.uuid) == uuid else None


def _split(moves: bytes) -> list[bytes]:
    return [moves[at : at + 2 * _ID_BYTES] for at in range(0, len(moves), 2 * _ID_BYTES)]


def _times_by_family(found: Windows, families: _Links) -> _Times:
    parts: dict[tuple[bytes, str], list[NDArray[np.int64]]] = {}
    for uuid, series in found.items():
        for family in families.get(_id(uuid), ()):
            for name in series.points.fields:
                parts.setdefault((family, name), []).append(_times_of(series, name))
    return {key: own[0] if len(own) == 1 else np.unique(np.concatenate(own)) for key, own in parts.items()}


def _times_of(series: Series | None, field: str) -> NDArray[np.int64]:
    if series is None or (column := series.points.fields.get(field)) is None:
        return _NO_TIMES
    return present_values(series.points.times, column)[0]


def _are_taken(times: NDArray[np.int64], taken: _Times, families: Iterable[bytes], field: str) -> NDArray[np.bool_]:
    found = np.zeros(len(times), bool)
    for family in families:
        found |= _are_in(times, taken.get((family, field), _NO_TIMES))
    return found


def _are_in(times: NDArray[np.int64], ascending: NDArray[np.int64]) -> NDArray[np.bool_]:
    return np.asarray(ascending.searchsorted(times, "right") > ascending.searchsorted(times))
