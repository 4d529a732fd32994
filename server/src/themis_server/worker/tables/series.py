"""Makes the table of a time series: only its columns, or some points for given columns."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Final
from uuid import UUID

import msgspec
import orjson

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.errors import Number, QueryError
from themis_server.query.store import Collection
from themis_server.storage import exact_json
from themis_server.storage.values import unpack_all
from themis_server.timeseries.ranges import Ranges
from themis_server.timeseries.rows import SeriesArrays
from themis_server.timeseries.tags import original_tags
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.table_messages import PreparedTable, ReadPointArrays, WantedTable
from themis_server.worker.store import NodeStore
from themis_server.worker.tables import views
from themis_server.worker.tables.points import Page, fixed_columns, point_columns, point_layout
from themis_server.worker.tables.table_file import Summary, TableWriter

_HASHED_NAME_VERSION: Final = 5
_page: Final = msgspec.msgpack.Decoder(list[SeriesArrays]).decode


class SeriesTable:
    """One table of a caller who may read the whole collection."""

    def __init__(self, wanted: WantedTable, collection: Collection, store: NodeStore, channel: Channel) -> None:
        self._wanted, self._collection = wanted, collection
        self._store, self._channel = store, channel
        self.points_read = 0

    def has_only_documents(self) -> bool:
        """Whether it has no points, but documents without tags. A series whose points are gone keeps its tags."""
        if self._wanted.point_types.has_points:
            return False
        return any(not _has_tags(*one) for page in self._documents() for one in page)

    def write(self, writer: TableWriter, path: Path) -> PreparedTable:
        """Write its file. Raises `QueryError`, `OSError` and `TypeOutgrown`."""
        types, points = self._wanted.point_types, self._wanted.points
        if points is None:
            summary = point_layout(types, self._tags(), lambda: self._pages(((TIME_MIN, TIME_MAX),), {}))
            pages: Iterator[Page] = iter(())
        else:
            layout = {one.attribute: one.type for one in points.columns if one.attribute is not None}
            has_only_time_besides = len(points.columns) == len(layout) + 1
            summary = Summary(layout, None if has_only_time_besides else frozenset(layout))
            pages = self._pages(points.ranges, dict(points.tags))
        has_rest, is_fine = summary.chosen is not None, types.has_nanoseconds
        batches = (point_columns(page, summary.layout, has_nanoseconds=is_fine, has_rest=has_rest) for page in pages)
        writer.write_columns(path, fixed_columns(has_rest=has_rest), summary, batches)
        self.points_read = summary.rows
        table = views.point_table(views.Part(path, summary), has_nanoseconds=is_fine)
        has_points = types.has_points
        return msgspec.structs.replace(table, lacks_points=points is None and has_points, has_rows=has_points)

    def _pages(self, ranges: Ranges, tags: Mapping[str, tuple[str, ...]]) -> Iterator[Page]:
        channel, is_first = self._channel, True
        while ranges:
            request = ReadPointArrays(channel.next_number(), self._collection, ranges, dict(tags), is_first)
            if not (page := _page(channel.call(request))):
                return
            yield page
            is_first = False

    def _tags(self) -> Iterator[Sequence[bytes]]:
        """Yield the tags of all series, as the node sends them. A table of points would leave out other documents."""
        for page in self._documents():
            # One with a hashed name may be a series with edited tags.
            plain = {uuid: name for uuid, name, document in page if not _has_tags(uuid, name, document)}
            plain = {uuid: name for uuid, name in plain.items() if name or UUID(uuid).version != _HASHED_NAME_VERSION}
            for uuid, name in () if self._wanted.is_listed else plain.items():
                raise QueryError(
                    Number.COLLECTION_TYPE_INVALID,
                    f"{self._collection.name} has both points and documents that are not series, such as "
                    f"{name or uuid}, so it is no table; move either to another collection",
                )
            yield [orjson.dumps(orjson.loads(document)) for uuid, _, document in page if uuid not in plain]

    def _documents(self) -> Iterator[list[tuple[str, str, bytes]]]:
        for page in self._store.scan(self._collection):
            yield [(uuid_from_bytes(uuid), name, document) for uuid, name, document in unpack_all(page)]


def _has_tags(uuid: str, name: str, document: bytes) -> bool:
    return original_tags(uuid, name, exact_json.decode_object(document)) is not None
