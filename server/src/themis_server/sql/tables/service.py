"""Gives a statement its tables: from the cache if their collections are unchanged, and otherwise from a worker."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence, Set
from contextlib import ExitStack, asynccontextmanager, closing
from pathlib import Path
from typing import Final, TypeAlias, TypeVar

import msgspec

from themis_server.coordinator.query_manager import QueryManager, may_restart
from themis_server.coordinator.request import QueryRequest
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request import session
from themis_server.gateway.request.bindings import collection_replaced
from themis_server.gateway.request.collection_usage import tracking
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.type_cache import PointTypeCache
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.query.policies.compiled import read_filter
from themis_server.schema.sql_names import distinct_names, folded, identifier
from themis_server.security.rights import Principal
from themis_server.shard.consistency.read_guard import STRONG, Consistency, is_strong
from themis_server.sql.messages import NeedTables, PointSelection, Table, TableDescription
from themis_server.sql.tables import descriptions
from themis_server.sql.tables.cache import CachedTable, TableCache, TableKey, Versions
from themis_server.sql.tables.open_files import OpenFiles
from themis_server.sql.tables.preparation import Preparation
from themis_server.timeseries.ranges import covering
from themis_server.timeseries.rows import SERIES_MODEL
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.protocol.table_messages import TAG, PreparedTable, WantedPoints

T = TypeVar("T")
_Tables: TypeAlias = dict[str, tuple[CollectionHandle, PreparedTable]]
"""By their names in SQL."""

_RESTARTS_MAX: Final = 4
_UNLISTED: Final = (ErrorCode.FORBIDDEN, ErrorCode.COLLECTION_NOT_FOUND, ErrorCode.UNKNOWN_COLLECTION)


class TableScope(msgspec.Struct, frozen=True, kw_only=True):
    """Who reads, and how. The limits are those of the worker that makes the tables."""

    principal: Principal
    namespace: str
    runtime_s: float
    memory_bytes_max: int
    consistency: Consistency = STRONG


class SqlTables:
    """The tables of a node. Event loop only."""

    def __init__(
        self,
        queries: QueryManager,
        gateway: Gateway,
        registry: DerivedFileRegistry,
        copies: DecryptedCopies | None,
        points: PointReader,
    ) -> None:
        """`copies` are those of an encrypted node."""
        self.queries = queries
        self.gateway = gateway
        self.registry = registry
        self.copies = copies
        self.cache = TableCache(registry)
        self.point_types = PointTypeCache(gateway, points)

    def source(self, scope: TableScope) -> StatementTables:
        """Return the `TableSource` for one statement."""
        return StatementTables(self, scope)

    def release_files(self) -> None:
        """Delete the cached tables, which may have rows that are deleted by now."""
        self.cache.clear()


class StatementTables:
    """A `processes.TableSource`. It raises `ThemisServerError`."""

    def __init__(self, node: SqlTables, scope: TableScope) -> None:
        self._node = node
        self._gateway = gateway = node.gateway
        self._scope = scope
        self._had_role = gateway.access.holds(scope.principal, "use", scope.namespace)
        self._provenance = Provenance(gateway.routing.me)
        self._request = QueryRequest(
            text="", params=b"{}", rows_max=1, idle_ttl_s=scope.runtime_s, **msgspec.structs.asdict(scope)
        )
        self.namespaces: set[NamespaceId] = set()
        """Where its tables come from."""
        self.rights_digest = gateway.access.rights_digest(scope.principal)
        """What the caller could see when it began."""
        self.documents_read = 0
        """For its tables, except those of which something is hidden. A point counts as one."""
        self._selections: Mapping[str, PointSelection] | None = {}
        """By table. None: time series get only their columns."""
        self._point_columns: dict[int, tuple[TableKey, PreparedTable]] = {}
        """Those for which the statement is being planned, by collection."""

    @property
    def session(self) -> str:
        """The session token of the versions that it has read."""
        return session.render(self._provenance.session)

    @asynccontextmanager
    async def __call__(self, needs: NeedTables) -> AsyncIterator[tuple[Sequence[Table], Mapping[str, int]]]:
        """Yield the tables among some names, and the descriptors of their files. Other names are absent."""
        with closing(OpenFiles(self._node.copies)) as files:
            tables = await self._restarting(lambda: self._tables(needs, files))
            yield tables[0], {Path(path).name: files.descriptors[path] for path in tables[1]}

    async def _restarting(self, attempt: Callable[[], Awaitable[T]]) -> T:
        """Start again if a name has come to denote another collection, or the caller has other roles."""
        for _ in range(_RESTARTS_MAX):
            try:
                return await attempt()
            except ThemisServerError as error:
                if not may_restart(self._request, error):
                    raise
            await self._gateway.resolver.await_current()
        return await attempt()

    async def _tables(self, needs: NeedTables, files: OpenFiles) -> tuple[list[Table], list[str]]:
        """Return the tables, and the paths of their files."""
        named = set(map(folded, needs.names))
        collections = await self._readable_collections(named)
        self._selections = None if needs.defers_points else {one.table: one for one in needs.selections}
        read = await self._prepare({name: one for name, one in collections.items() if folded(name) in named}, files)
        paths = [path for _, table in read.values() for path in table.paths]
        self._node.registry.touch(paths)
        listed = read.copy()
        for name in sorted(collections.keys() - read.keys()) if needs.reads_catalog else ():
            try:
                with tracking(None):  # to list a table is not to read it
                    listed |= await self._prepare({name: collections[name]}, None)
            except ThemisServerError as error:
                if error.code not in _UNLISTED:
                    raise
        described = descriptions.describe(dict(sorted(listed.items())))
        return [_table(one, read[one.name][1] if one.name in read else None) for one in described], paths

    async def _readable_collections(self, named: Set[bytes]) -> dict[str, str]:
        """Return the names of the collections by those of their tables, and audit the `named` ones that it refuses."""
        gateway, scope = self._gateway, self._scope
        sync = gateway.catalog_sync
        await (sync.confirm_all() if is_strong(scope.consistency) else sync.confirm_if_available())
        if not self._had_role:  # one who has lost it since is told so by the statement
            await gateway.access.require(scope.principal, "use", scope.namespace)
        self.rights_digest = gateway.access.rights_digest(scope.principal)
        self.namespaces.add(gateway.access.namespace_id(scope.namespace))
        found = gateway.resolver.readability(scope.principal, scope.namespace)
        names = [name for name, is_readable in found.items() if is_readable]
        missing = named - set(map(folded, names))
        if refused := next((name for name in found if folded(name) in missing), None):
            # The engine raises the error, so that it is that of any missing table.
            error = collection_not_found(scope.namespace, refused)
            gateway.access.refuse(scope.principal, "read_all", scope.namespace, error)
        return dict(zip(distinct_names(names), names, strict=True))

    async def _prepare(self, collections: Mapping[str, str], files: OpenFiles | None) -> _Tables:
        """Return some tables as of one state. Without `files`, only their columns are needed."""
        scope, resolver = self._scope, self._gateway.resolver
        context = self._gateway.context(scope.consistency, scope.principal)
        handles = {
            name: await resolver.resolve(context, QualifiedName(scope.namespace, one), Action.READ, enforces=True)
            for name, one in collections.items()
        }
        keys = {name: _key(handle, is_read=files is not None) for name, handle in handles.items()}
        series = [name for name, one in handles.items() if one.collection.record.model == SERIES_MODEL]
        # Without the cache, the documents would be read once more with the points.
        defers = self._selections is None and (is_strong(scope.consistency) or len(series) == len(handles))
        for name in series:
            if files is None or defers:
                keys[name] = await self._with_point_types(keys[name], handles[name])
            else:
                keys[name] = await self._with_points(keys[name], handles[name], (self._selections or {}).get(name))
        tables = await self._cached_or_built(list(keys.values()), files)
        if files is not None:
            self._point_columns = {key.collection: (key, one) for key, one in tables.items() if one.lacks_points}
        return {name: (handles[name], tables[key]) for name, key in keys.items()}

    async def _with_point_types(self, key: TableKey, handle: CollectionHandle) -> TableKey:
        """Return the key for the columns of a time series. The worker refuses a restricted one."""
        if key.restriction is not None:
            return key
        types, read = await self._node.point_types.types(handle)
        self.documents_read += read
        return key._replace(wanted=msgspec.structs.replace(key.wanted, point_types=types))

    async def _with_points(self, key: TableKey, handle: CollectionHandle, selection: PointSelection | None) -> TableKey:
        """Return the key for some points. Only its first attempt has the columns for which the statement is planned."""
        if (planned := self._point_columns.pop(key.collection, None)) is not None and key.restriction is None:
            key, columns = planned
        else:
            key = await self._with_point_types(key, handle)
            if not key.wanted.point_types.has_points:
                return key
            columns = (await self._cached_or_built([key], None))[key]
        return key._replace(wanted=msgspec.structs.replace(key.wanted, points=_wanted_points(columns, selection)))

    async def _cached_or_built(
        self, keys: Sequence[TableKey], files: OpenFiles | None
    ) -> dict[TableKey, PreparedTable]:
        cacheable = [key for key in keys if key.wanted.points is None]  # points have no versions
        # They are taken before the versions, so a transaction that one of them shows has changed those of the others.
        cached = {key: self._node.cache.get(key) for key in cacheable}
        versions = await self._versions(cacheable)
        tables = {
            key: one.table
            for key, one in cached.items()
            if one and one.versions == versions.get(key) and (files is None or await _open(files, one.table))
        }
        if missing := [key for key in keys if key not in tables]:
            reused = list(tables)
            tables |= await self._build(missing, versions, files)
            # The worker may have seen a transaction that came after the versions.
            if reused and not (await self._versions(reused)).items() >= {key: versions[key] for key in reused}.items():
                tables = await self._build(keys, await self._versions(cacheable), files)
        return tables

    async def _versions(self, keys: Sequence[TableKey]) -> dict[TableKey, Versions]:
        """Return the present versions of some tables, by a strong read; none if they cannot be cached."""
        if not is_strong(self._scope.consistency):
            return {}
        ids = tuple([key.collection for key in keys])
        found = await self._gateway.scanner.versions(ids, self._provenance, is_catalog_confirmed=True)
        if found is None:
            return {}
        return {key: tuple([(shard, last[at]) for shard, last in found]) for at, key in enumerate(keys)}

    async def _build(
        self, keys: Sequence[TableKey], versions: Mapping[TableKey, Versions], files: OpenFiles | None
    ) -> dict[TableKey, PreparedTable]:
        """Have a worker make some tables, and cache them under the `versions` that they had before."""
        node, built, erasures = self._node, {}, self._node.cache.erasures
        with ExitStack() as stack:
            files = files or stack.enter_context(closing(OpenFiles(node.copies)))
            preparation = stack.enter_context(closing(Preparation(node.queries, node.registry, files)))
            request = msgspec.structs.replace(self._request, tables=tuple([key.wanted for key in keys]))
            tables, query = await preparation.run(request)
            reads = query.data.reads
            self._provenance.merge(reads.provenance)
            self.documents_read += query.documents_read
            for key, table in zip(keys, tables, strict=True):
                name = key.wanted.collection
                is_same = reads.bindings.ids.get((request.namespace, name)) == key.collection
                if table is None or not is_same or query.data.rights_digest != self.rights_digest:
                    raise collection_replaced(name)
                if key in versions and node.cache.erasures == erasures:
                    node.cache.put(key, CachedTable(versions[key], table), preparation.take_files(table.paths))
                built[key] = table
        return built


def _key(handle: CollectionHandle, *, is_read: bool) -> TableKey:
    restriction = None if (rows := read_filter(handle.restriction)) is None else rows.read_digest
    return TableKey(handle.collection.id, descriptions.wanted_table(handle, is_read=is_read), restriction)


async def _open(files: OpenFiles, table: PreparedTable) -> bool:
    return all([await files.open(path) for path in table.paths])


def _table(description: TableDescription, read: PreparedTable | None) -> Table:
    """A table that is not `read` is only listed."""
    if read is not None:
        return Table(description.name, read.query, description, read.lacks_points)
    columns = ", ".join([f"CAST(NULL AS {one.type}) AS {identifier(one.name)}" for one in description.columns])
    query = f"SELECT {columns} WHERE error('a table can be read only by its name, after FROM or JOIN')"
    return Table(description.name, query, description)


def _wanted_points(table: PreparedTable, selection: PointSelection | None) -> WantedPoints:
    """Return the points that a process asks for; all without a selection. It can only leave out points for itself."""
    if selection is None:
        return WantedPoints(table.columns, ((TIME_MIN, TIME_MAX),))
    ranges = [(max(start, TIME_MIN), min(end, TIME_MAX)) for start, end in selection.ranges]
    # In a column of another type, a value can have several spellings.
    texts = {one.name: one.attribute or "" for one in table.columns if one.type == "VARCHAR"}
    filtered = [(texts.get(name, ""), values) for name, values in selection.texts]
    tags = [(attribute.removeprefix(TAG), values) for attribute, values in filtered if attribute.startswith(TAG)]
    return WantedPoints(table.columns, covering([one for one in ranges if one[0] < one[1]]), tuple(tags))
