"""The tables of a transaction, whose statements all see one state: that of a snapshot.

A table costs a full scan in a snapshot. But if its collection still has the versions that it had before the snapshot,
the present table is the same, and comes from the cache or a table file.
"""

from __future__ import annotations

from collections.abc import Mapping, Set
from contextlib import ExitStack, closing
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.metadata.catalog.catalog import Collection
from themis_server.schema.sql_names import distinct_names
from themis_server.shard.consistency.read_guard import STRONG, SnapshotRef
from themis_server.sql.tables.open_files import OpenFiles
from themis_server.sql.tables.service import SqlTables, StatementTables, TableScope
from themis_server.worker.protocol.table_messages import PreparedTable

_KEPT_MAX: Final = 64
"""Each takes a few descriptors. Further tables are made again for each statement."""
_GONE: Final = (ErrorCode.COLLECTION_NOT_FOUND, ErrorCode.UNKNOWN_COLLECTION)
_Table = tuple[CollectionHandle, PreparedTable]


class _Definition(NamedTuple):
    id: int
    schema: Any

    @classmethod
    def of(cls, collection: Collection) -> _Definition:
        return cls(collection.id, None if collection.schema is None else collection.schema.record.schema)


class _Kept(NamedTuple):
    table: _Table
    files: OpenFiles


def state_lost(why: str) -> ThemisServerError:
    """Return the error for a transaction that could go on only in another state."""
    detail = f"could not serialize access: {why}; roll the transaction back, and run it again"
    return ThemisServerError(ErrorCode.SNAPSHOT_LOST, detail)


class FixedState:
    """What a transaction holds. Its owner renews and releases the `snapshot`. Event loop only."""

    def __init__(
        self,
        definitions: Mapping[str, _Definition],
        versions: Mapping[int, Set[tuple[str, int]]],
        snapshot: SnapshotRef,
    ) -> None:
        self.definitions = definitions
        """Of the collections that its caller could read, by name."""
        self.versions = versions
        """By collection, from before the snapshot."""
        self.snapshot = snapshot
        self.kept: dict[tuple[str, bool], _Kept] = {}
        """By collection, and by whether the table has rows or only columns."""
        self.error: ThemisServerError | None = None
        """Why it has ended."""

    @classmethod
    async def take(cls, gateway: Gateway, scope: TableScope) -> FixedState:
        """Return the present state. Raises `ThemisServerError`."""
        await gateway.catalog_sync.confirm_all()
        readable = gateway.resolver.readability(scope.principal, scope.namespace)
        collections = gateway.catalog_sync.catalog.collections.get(scope.namespace, {})
        definitions = {name: _Definition.of(collections[name]) for name, is_readable in readable.items() if is_readable}
        versions = await _versions(gateway, *[one.id for one in definitions.values()])
        return cls(definitions, versions, await gateway.pinned_snapshots.open(scope.principal.user))

    def end(self, error: ThemisServerError) -> None:
        """Close its files. Statements that still want tables get `error`."""
        self.error = error
        while self.kept:
            self.kept.popitem()[1].files.close()


class FixedTables(StatementTables):
    """The tables of one statement of a transaction. The caller's rights are those of the statement."""

    def __init__(self, node: SqlTables, scope: TableScope, state: FixedState) -> None:
        super().__init__(node, scope)
        self._state = state

    async def _readable_collections(self, named: Set[bytes]) -> dict[str, str]:
        await super()._readable_collections(named)
        names = list(self._state.definitions)
        return dict(zip(distinct_names(names), names, strict=True))

    async def _prepare(self, collections: Mapping[str, str], files: OpenFiles | None) -> dict[str, _Table]:
        try:
            return {name: await self._table(collection, files) for name, collection in collections.items()}
        except ThemisServerError as error:  # a transaction that ends meanwhile loses its snapshot, and knows why
            raise self._state.error or error from None

    async def _table(self, name: str, files: OpenFiles | None) -> _Table:
        state, handle, key = self._state, await self._resolve(name), (name, files is not None)
        with ExitStack() as stack:
            kept = state.kept.get(key)
            if kept is None or kept.table[0].restriction != handle.restriction:
                opened = stack.enter_context(closing(OpenFiles(self._node.copies)))
                kept = _Kept(await self._read(handle, None if files is None else opened), opened)
                if state.error is not None:
                    raise state.error
                if key not in state.kept and len(state.kept) < _KEPT_MAX:
                    state.kept[key] = kept
                    stack.pop_all()
            if files is not None:
                files.include(kept.files)
        return kept.table

    async def _resolve(self, name: str) -> CollectionHandle:
        context = self._gateway.context(STRONG, self._scope.principal)
        qualified = QualifiedName(self._scope.namespace, name)
        try:
            handle = await self._gateway.resolver.resolve(context, qualified, Action.READ, enforces=True)
        except ThemisServerError as error:
            if error.code in _GONE:
                raise state_lost(f"{name} has been dropped") from None
            raise
        if handle.collection.id != self._state.definitions[name].id:
            raise state_lost(f"{name} has been truncated, restored, or dropped and created again")
        return handle

    async def _read(self, handle: CollectionHandle, files: OpenFiles | None) -> _Table:
        name, table = handle.collection.name, None
        if await self._is_unchanged(handle):
            table = (await super()._prepare({name: name}, files))[name]
        if table is None or not await self._is_unchanged(handle):
            consistency = await self._gateway.pinned_snapshots.use(self._state.snapshot)
            # It knows nothing of the statement, so it reads all points, and later statements can use its table.
            past = StatementTables(self._node, msgspec.structs.replace(self._scope, consistency=consistency))
            table = (await past._prepare({name: name}, files))[name]
            self.documents_read += past.documents_read
        if _Definition.of(table[0].collection) != self._state.definitions[name]:
            raise state_lost(f"the definition of {name} has changed")
        return table

    async def _is_unchanged(self, handle: CollectionHandle) -> bool:
        number = handle.collection.id
        before = self._state.versions.get(number)
        if before is None or handle.collection.record.model == "timeseries":  # points have no versions
            return False
        return (await _versions(self._gateway, number)).get(number) == before


async def _versions(gateway: Gateway, *collections: int) -> dict[int, Set[tuple[str, int]]]:
    """Return the last write to each collection in each shard that has had one; nothing if that is unknown."""
    found = await gateway.scanner.versions(collections, Provenance(gateway.routing.me), is_catalog_confirmed=True)
    if found is None:
        return {}
    return {number: {(shard, last[at]) for shard, last in found if last[at]} for at, number in enumerate(collections)}
