"""Follows the points of a downsampled window when the attributes of their series change.

Their window then belongs to another series of the target, a sibling of the earlier one: the two differ only in
attributes that were edited in the source. Series that differ otherwise never exchange points, so whatever else the
target holds is left alone.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Collection, Iterable, Mapping
from typing import Any, Final, NamedTuple, TypeAlias

import numpy as np
import orjson
from numpy.typing import NDArray

from themis_server._generated.urn import uuid_from_bytes
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.storage import values
from themis_server.timeseries.columns import string_array
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.partitioning import present_values
from themis_server.timeseries.points import REMOVED, Column, Points, Series
from themis_server.timeseries.tags import original_tags

_PAGE: Final = 10_000
_NO_TIMES: Final = np.empty(0, np.int64)

Windows: TypeAlias = Mapping[bytes, Series]
"""By the uuid of their series in the target."""
_Family: TypeAlias = frozenset[tuple[str, str]]


class _StoredSeries(NamedTuple):
    uuid: bytes
    tags: Mapping[str, str] | None
    """Those that it was created with; None if they are unknown."""
    document: Mapping[str, Any]


def string_tags(document: Mapping[str, Any], by: Collection[str] | None) -> dict[str, str]:
    """Return the tags that a series has in the target; its document may hold any value."""
    return {
        name: value if isinstance(value, str) else orjson.dumps(value, option=orjson.OPT_SORT_KEYS).decode()
        for name, value in document.items()
        if (isinstance(value, str) if by is None else name in by and value is not None)
    }


async def edited_names(gateway: Gateway, source: CollectionHandle, by: Collection[str] | None) -> set[str]:
    """Return the tags that a series of the source has gained, lost or changed since it was created."""
    names: set[str] = set()

    def compare(page: Iterable[_StoredSeries]) -> None:
        for _, tags, document in page:
            if tags != document:
                changed = string_tags(tags or {}, by).items() ^ string_tags(document, by).items()
                names.update([name for name, _ in changed])

    async for page in _scan(gateway, source):
        await asyncio.to_thread(compare, page)
    return names


async def _scan(gateway: Gateway, handle: CollectionHandle) -> AsyncIterator[Iterable[_StoredSeries]]:
    """Yield pages of series, which are parsed as they are iterated."""
    after: bytes | None = None
    while True:
        page = await gateway.scanner.page(handle, after, _PAGE)
        yield (_parse(uuid, stored) for uuid, stored in page.entities)
        if (after := page.next_after) is None:
            return


def _parse(uuid: bytes, stored: bytes) -> _StoredSeries:
    document = orjson.loads(values.document_of(stored))
    return _StoredSeries(uuid, original_tags(uuid_from_bytes(uuid), values.name_of(stored), document), document)


class Siblings:
    """Relates recomputed windows to the stored ones. Its computations belong in a thread."""

    def __init__(self, windows: Windows, edited: Collection[str]) -> None:
        self._windows = windows
        self._edited = edited

    async def find(self, gateway: Gateway, target: CollectionHandle) -> dict[bytes, Mapping[str, str]]:
        """Return the tags of the stored series that may have lost points to another."""
        found: dict[bytes, Mapping[str, str]] = {}
        families: dict[_Family, set[bytes]] = {}

        def group() -> None:
            for uuid, series in self._windows.items():
                families.setdefault(self._family(series.tags), set()).add(uuid)

        def select(page: Iterable[_StoredSeries]) -> None:
            for uuid, tags, _ in page:
                if tags is None:
                    continue
                if (family := families.get(self._family(tags))) and family != {uuid}:
                    found[uuid] = tags

        if self._edited and self._windows:
            await asyncio.to_thread(group)
            async for page in _scan(gateway, target):
                await asyncio.to_thread(select, page)
        return found

    def removals(self, stored: Windows, earliest: int) -> dict[bytes, Series]:
        """Return what removes the values, from `earliest` on, that a sibling has in place of the stored series."""
        taken, found = self._times_by_family(self._windows.values()), {}
        for uuid, old in stored.items():
            family, new = self._family(old.tags), self._windows.get(uuid)
            stale = {}
            for name in old.points.fields:
                times = np.setdiff1d(_times_of(old, name), _times_of(new, name), assume_unique=True)
                times = times[(times >= earliest) & _are_in(times, taken.get((family, name), _NO_TIMES))]
                if len(times):
                    stale[name] = times
            if stale:
                times = np.unique(np.concatenate(list(stale.values())))
                markers = string_array([REMOVED] * len(times))
                fields = {name: Column(markers, _are_in(times, own)) for name, own in stale.items()}
                found[uuid] = Series(old.tags, Points(times, fields))
        return found

    def without_stored(self, stored: Windows, earliest: int) -> tuple[list[Series], bool]:
        """Return the windows without those before `earliest` that their family stores, and whether there are any."""
        taken, found, any_stored = self._times_by_family(stored.values()), [], False
        for tags, points in [(one.tags, one.points) for one in self._windows.values()]:
            family, fields, is_left = self._family(tags), {}, np.zeros(len(points.times), bool)
            for name, column in points.fields.items():
                is_stored = (points.times < earliest) & _are_in(points.times, taken.get((family, name), _NO_TIMES))
                present = ~is_stored if column.present is None else column.present & ~is_stored
                fields[name] = Column(column.values, present)
                is_left |= present
                any_stored |= bool(is_stored.any())
            found.append(Series(tags, take_points(Points(points.times, fields), is_left)))
        return found, any_stored

    def _family(self, tags: Mapping[str, str]) -> _Family:
        return frozenset([tag for tag in tags.items() if tag[0] not in self._edited])

    def _times_by_family(self, found: Iterable[Series]) -> dict[tuple[_Family, str], NDArray[np.int64]]:
        parts: dict[tuple[_Family, str], list[NDArray[np.int64]]] = {}
        for series in found:
            family = self._family(series.tags)
            for name in series.points.fields:
                parts.setdefault((family, name), []).append(_times_of(series, name))
        return {key: own[0] if len(own) == 1 else np.unique(np.concatenate(own)) for key, own in parts.items()}


def _times_of(series: Series | None, field: str) -> NDArray[np.int64]:
    if series is None or (column := series.points.fields.get(field)) is None:
        return _NO_TIMES
    return present_values(series.points.times, column)[0]


def _are_in(times: NDArray[np.int64], ascending: NDArray[np.int64]) -> NDArray[np.bool_]:
    return np.asarray(ascending.searchsorted(times, "right") > ascending.searchsorted(times))
