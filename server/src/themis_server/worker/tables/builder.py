"""Makes the tables of one statement, from the state that a query would read."""

from __future__ import annotations

import errno
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain
from pathlib import Path
from typing import Final

import msgspec

from themis_server.indexes.derived_files import DerivedFiles
from themis_server.query.errors import Number, QueryError
from themis_server.query.policies.compiled import row_filter
from themis_server.query.policies.store import SELECTIVITY_MAX, RestrictedStore, admitted_ranges, refuse_points
from themis_server.query.store import Collection, Store
from themis_server.storage.pages import STEP, Pair
from themis_server.worker.protocol import replies
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.column_messages import (
    ALL_ATTRIBUTES,
    NOT_WRITTEN,
    DerivedFileInfo,
    FindTableFile,
    ReportColumnsBuilt,
    WatchCollections,
)
from themis_server.worker.protocol.messages import LogWarning, RunQuery
from themis_server.worker.protocol.table_messages import (
    CreateTableFile,
    NewTableFile,
    OpenTableFile,
    PreparedTable,
    WantedTable,
)
from themis_server.worker.reads.snapshot import Snapshot
from themis_server.worker.store import NodeStore
from themis_server.worker.tables import views
from themis_server.worker.tables.chunks import Documents, with_keys
from themis_server.worker.tables.column_types import Integers
from themis_server.worker.tables.merging import merged
from themis_server.worker.tables.points import TypeOutgrown
from themis_server.worker.tables.series import SeriesTable
from themis_server.worker.tables.table_file import COLUMNS_MAX, Classes, Summary, TableFile, TableWriter, layout_of
from themis_server.worker.tables.views import Part

_file_info: Final = msgspec.msgpack.Decoder(DerivedFileInfo | None).decode
_new_file: Final = msgspec.msgpack.Decoder(NewTableFile).decode


def prepare_tables(
    command: RunQuery, store: NodeStore, files: DerivedFiles, channel: Channel
) -> tuple[list[PreparedTable | None], int]:
    """Return each wanted table, and the number of documents and points read. Raises `QueryError`.

    A table is None if its collection is gone, or has points that do not fit the wanted columns.
    """
    found = [(wanted, store.collection(wanted.collection)) for wanted in command.tables]
    builders = [one and _Builder(command, wanted, one, store, files, channel) for wanted, one in found]
    watched = {one.collection.id: one.file_names for one in builders if one and one.has_table_file}
    channel.notify(WatchCollections(channel.next_number(), list(watched), list(watched.values())))
    store.view.reads_several = True
    tables = [one.prepare() if one else None for one in builders]
    return tables, sum([one.documents_read for one in builders if one and one.is_whole])


def _fetched(snapshot: Snapshot, keys: list[bytes]) -> Iterator[Sequence[Pair]]:
    for start in range(0, len(keys), STEP):
        some = keys[start : start + STEP]
        yield [(key, one) for key, one in zip(some, snapshot.multi_get(some), strict=True) if one is not None]


class _Builder:
    """Makes one table."""

    def __init__(
        self,
        command: RunQuery,
        wanted: WantedTable,
        collection: Collection,
        store: NodeStore,
        files: DerivedFiles,
        channel: Channel,
    ) -> None:
        self.collection = collection
        self.documents_read = 0
        self._declared = dict(wanted.declared)
        self._wanted = wanted
        self._store, self._files, self._channel = store, files, channel
        rules = command.restrictions
        self._restriction = None if rules is None else row_filter(rules, collection.namespace, collection.name)
        self.is_whole = self._restriction is None
        """Whether nothing is hidden from the caller, who may then learn how many documents were read."""
        self._visible: Store = store if rules is None else RestrictedStore(rules, store)
        self.has_table_file = collection.model != "timeseries"
        self.file_names = ALL_ATTRIBUTES + (() if self._restriction is None else (self._restriction.read_digest.hex(),))
        new = self._new_file()
        self._path = Path(new.path)
        self._writer = TableWriter(files, self._declared, command.memory_bytes_max, new.free_bytes_min)

    def prepare(self) -> PreparedTable | None:
        try:
            table = self._series() if self.collection.model == "timeseries" else self._documents()
            if table is not None and not all(map(self._pin, table.paths)):
                raise FileNotFoundError(errno.ENOENT, "one of its files was deleted")
        except OSError as error:
            detail = f"the table {self.collection.name} cannot be written to this node's disk: {error.strerror}"
            remedy = "; free some space, or ask another node" if error.errno == errno.ENOSPC else ""
            raise QueryError(Number.RESOURCE_LIMIT, detail + remedy) from None
        return table

    def _series(self) -> PreparedTable | None:
        if self._restriction is not None:
            refuse_points(self.collection)
        series = SeriesTable(self._wanted, self.collection, self._store, self._channel)
        if series.has_only_documents():
            return self._documents()
        try:
            return series.write(self._writer, self._path)
        except TypeOutgrown:
            return None
        finally:
            self.documents_read += series.points_read

    def _documents(self) -> PreparedTable:
        snapshot = self._store.view.open() if self.has_table_file and not self._sees_few() else None
        parts = None if snapshot is None else self._with_table_file(snapshot)
        if parts is None:
            rows = self._rows(lambda: with_keys(self._visible.scan(self.collection)))
            parts = [Part(self._path, self._writer.write(self._path, rows, {}))]
        return views.document_table(
            self.collection.name, parts, self._declared, has_edges=self.collection.model == "graph"
        )

    def _sees_few(self) -> bool:
        """Whether an index finds so few rows for a restricted caller that a table file would only displace others."""
        return self._store.has_all_data and self._admitted_keys(0) is not None

    def _admitted_keys(self, part_max: float) -> list[bytes] | None:
        """Return the keys in the local shards that may be visible; None: any, or more than a thousand and a share."""
        ranges = () if self._restriction is None else admitted_ranges(self._restriction, self.collection)
        return self._store.local_keys(self.collection, ranges, part_max) if ranges else None

    def _with_table_file(self, snapshot: Snapshot) -> list[Part] | None:
        """Return the table file of the local shards, and a file with all other rows; None if that cannot be done."""
        others: Classes = {}
        for is_outdated in (False, True):
            try:
                if (found := self._table_file(snapshot, others, is_outdated=is_outdated)) is None:
                    return None
                file, keys = found[0], sorted({*found[1], *snapshot.unresolved_keys(self.collection.id)})
                removed = file.rows_of(keys)
            except OSError as error:
                if not isinstance(error, FileNotFoundError):  # or else a newer file has replaced it
                    self._channel.send(LogWarning(f"cannot use the table file: {error}"))
                continue
            base, rows = file.summary, self._rows(lambda: self._other_rows(snapshot, keys))  # noqa: B023
            delta = self._writer.write(self._path, rows, base.classes(), base.chosen)
            others = delta.classes()
            # The types must also be the same without the removed rows, or they would depend on the age of the file.
            narrowest = layout_of(self._declared, base.chosen, base.classes(frozenset(removed.tolist())), others)
            is_too_wide = base.chosen is None and len(base.witnesses.keys() | others.keys()) > COLUMNS_MAX
            lacks_declared = base.chosen is not None and not base.chosen.issuperset(self._declared)
            is_alike = (delta.chosen, delta.nested) == (base.chosen, base.nested) and not (
                is_too_wide or lacks_declared
            )
            if is_alike and narrowest == delta.layout and base.agrees_with(narrowest):
                if not self.is_whole:
                    return self._as_one_file(file, removed, delta)
                mask = Path(self._new_file().path) if len(removed) else None
                if mask is not None:
                    self._writer.write_rows(mask, removed)
                return [Part(file.path, base, mask, len(removed)), Part(self._path, delta)]
        return None

    def _as_one_file(self, file: TableFile, removed: Integers, delta: Summary) -> list[Part] | None:
        """Return a table that shows nothing of the age of its table file, which hidden writes determine."""
        if delta.chosen is not None:  # its columns were chosen when the file was built
            return None
        if not (len(removed) or delta.rows) and list(file.summary.layout.items()) == list(delta.layout.items()):
            return [Part(file.path, file.summary)]
        path, changed = Path(self._new_file().path), self._open(str(self._path))
        summary = msgspec.structs.replace(delta, rows=0, named_rows=0, first_keys=[], witnesses={})
        self._writer.write_columns(path, changed.fixed_columns, summary, merged(file, removed, changed))
        return [Part(path, summary)]

    def _table_file(
        self, snapshot: Snapshot, others: Classes, *, is_outdated: bool
    ) -> tuple[TableFile, Sequence[bytes]] | None:
        """Find or build the table file; return it with the keys that were written since."""
        channel, number, shards = self._channel, self.collection.id, sorted(snapshot.shards)
        found = _file_info(
            channel.call(FindTableFile(channel.next_number(), number, self.file_names, shards, is_outdated))
        )
        if found is None:
            return None
        if not found.build_attributes:
            return self._open(found.path), found.changed
        path, rows, size = Path(found.path), 0, NOT_WRITTEN
        stored = self._rows(lambda: self._local_rows(snapshot.stored))
        try:
            rows, size = self._writer.write(path, stored, others).rows, self._files.size(path)
            return self._open(found.path), ()  # before it is reported, as the node may delete it at once
        finally:
            channel.call(ReportColumnsBuilt(channel.next_number(), found.path, self.file_names, rows, size))

    def _open(self, path: str) -> TableFile:
        if not self._pin(path):
            raise FileNotFoundError(errno.ENOENT, "the table file was deleted")
        return TableFile(self._files, Path(path))

    def _local_rows(self, snapshot: Snapshot) -> Iterator[Sequence[Pair]]:
        if (keys := self._admitted_keys(SELECTIVITY_MAX)) is not None:
            return self._only_visible(_fetched(snapshot, keys))
        scans = (snapshot.scan_with_keys(self.collection.id, shard) for shard in sorted(snapshot.shards))
        return self._only_visible(chain.from_iterable(scans))

    def _other_rows(self, snapshot: Snapshot, keys: list[bytes]) -> Iterator[Sequence[Pair]]:
        """Return the rows with some keys and all those of other nodes, in the order of their keys."""

        def changed(prefix: bytes) -> Iterator[Sequence[Pair]]:
            return _fetched(snapshot, [key for key in keys if key.startswith(prefix)])

        return self._only_visible(self._store.scan_with_keys(self.collection, changed))

    def _only_visible(self, pages: Iterator[Sequence[Pair]]) -> Iterator[Sequence[Pair]]:
        return pages if self._restriction is None else map(self._restriction.visible_pairs, pages)

    def _rows(self, scan: Callable[[], Iterable[Sequence[Pair]]]) -> Documents:
        def counted() -> Iterator[Sequence[Pair]]:
            for page in scan():
                self.documents_read += len(page)
                yield page

        return Documents(counted, self.collection.namespace if self.collection.model == "graph" else None)

    def _new_file(self) -> NewTableFile:
        return _new_file(self._channel.call(CreateTableFile(self._channel.next_number(), self.collection.id)))

    def _pin(self, path: str) -> bool:
        return replies.FLAG.decode(self._channel.call(OpenTableFile(self._channel.next_number(), path)))
