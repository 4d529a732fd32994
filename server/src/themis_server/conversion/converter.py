"""The steps of a conversion. Each can be interrupted anywhere and repeated on any node."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable
from functools import partial
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.conversion.copier import Copier, OnProgress, count_entities, handle_of
from themis_server.conversion.drain import Drain
from themis_server.conversion.records import ConversionRecords, conflict
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.shards.index_progress import SearchStatus
from themis_server.maintenance.min_version import MinVersion
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection, stored_ids
from themis_server.metadata.catalog.keys import collection_key, indexes_key, schema_key
from themis_server.metadata.catalog.records import (
    ChangeLog,
    Conversion,
    FormerIds,
    Namespace,
    NamespaceRecord,
    unexpired,
)
from themis_server.metadata.ddl import change_logs, indexes
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine.transactions.change_log import ORIGIN
from themis_server.timeseries.rows import SERIES_MODEL

_QUERIES_S: Final = 10.0
"""How long the originals stay for running queries. Writes wait meanwhile."""
_RESOLUTION_S: Final = 1.0
"""Time for a query that has just begun to resolve its collections."""


_encode: Final = msgspec.json.Encoder().encode


class Converter:
    """Advances the conversion of a namespace from one recorded state to the next. Event loop only."""

    def __init__(
        self,
        gateway: Gateway,
        changes: CatalogChanges,
        records: ConversionRecords,
        versions: MinVersion,
        drain: Drain,
        search_status: SearchStatus,
        clock: Clock,
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._fence = gateway.transaction_service.fence
        self._changes = changes
        self._records = records
        self._versions = versions
        self._drain = drain
        self._search_status = search_status
        self._clock = clock
        self._completed: dict[str, set[int]] = {}
        """By namespace, the copies that this process has finished. A recovery from quorum loss restarts every node."""

    async def step(self, name: str, on_progress: OnProgress | None = None) -> None:
        """Take a namespace's conversion to its next state, unless indexes are still being built.

        Raises:
            ThemisServerError: the step is unfinished.
        """
        await self._gateway.catalog_sync.confirm_all()
        namespace = self._catalog.namespace(name)
        steps: dict[str, Callable[[Namespace, Conversion], Awaitable[None]]] = {
            "copying": partial(self._copy, on_progress),
            "indexing": self._index,
            "publishing": self._publish,
            "canceling": self._discard,
        }
        if (conversion := namespace.record.conversion) is not None and conversion.is_active:
            await steps[conversion.state](namespace, conversion)

    async def _copy(self, on_progress: OnProgress | None, namespace: Namespace, conversion: Conversion) -> None:
        # The new revision shuts out earlier attempts, whose late points would override newer ones.
        await self._records.store(namespace, conversion)
        namespace = self._catalog.namespace(namespace.name)
        if namespace.record.conversion != conversion:
            return
        staged = {copy.record.replaces for copy in self._copies(namespace)}
        if not staged:
            await self._require_standby()
        for original in list(self._catalog.collections.get(namespace.name, {}).values()):
            if original.id not in staged:
                await self._stage(namespace, conversion, original)
        self._records.require_settled(namespace.name)
        pairs = self._pairs(namespace)
        await self._drain.wait(namespace.name)
        for pair in pairs:
            for collection in pair:
                await self._fence(collection, namespace.revision)
        await self._versions.advance()  # so that no copy has a version that its original ever had
        copier = Copier(self._gateway, self._records, namespace)
        entities = await copier.run(pairs, on_progress)
        self._completed[namespace.name] = copier.completed
        await self._records.store(namespace, replace(conversion, state="indexing", entities=entities))

    async def _require_standby(self) -> None:
        """Fail a conversion that would keep its namespace read-only until a standby returns."""
        try:
            await self._gateway.standby.barrier()
        except ThemisServerError as error:
            raise (conflict(error.detail) if error.code == ErrorCode.NOT_READY else error) from None

    async def _stage(self, namespace: Namespace, conversion: Conversion, original: Collection) -> None:
        taken, key = await self._catalog.ids.take(conversion.slot), collection_key(original)
        record = replace(
            original.record, id=taken.first, staged_for=original.name, replaces=original.id, change_log=None
        )
        copy = original._replace(id=record.id, record=record)
        # Rewriting the original's record fails any change of it by a node that does not know of the conversion.
        puts = [*taken.puts, Put(key, _encode(original.record)), Put(collection_key(copy), _encode(record))]
        await self._records.commit(namespace, {**taken.compares, key: original.revision}, puts)

    async def _index(self, namespace: Namespace, conversion: Conversion) -> None:
        pairs = self._pairs(namespace)
        for original, copy in pairs:
            if (defined := self._catalog.indexes.get(original.id)) and copy.id not in self._catalog.indexes:
                await indexes.recreate(self._catalog, copy, defined.record)
            if original.schema is not None and copy.schema is None:
                await self._records.commit(namespace, {}, [Put(schema_key(copy), _encode(original.schema.record))])
        for copy in self._copies(namespace):
            if not await self._is_built(copy):
                return
        await self._gateway.standby.barrier()
        for _, copy in pairs:
            await self._fence(copy, namespace.revision)  # against a late write of the copier
        version = await self._versions.advance()
        await self._versions.require(version)
        await self._drain.wait(namespace.name, _RESOLUTION_S)
        if (found := await self._count([copy for _, copy in pairs])) != conversion.entities:
            raise conflict(
                f"{conversion.entities} entities were copied, but the copy has {found} now, as after the loss of a "
                "shard; nothing was changed, so convert the namespace again"
            )
        obsolete = tuple(stored_ids([original for original, _ in pairs]))
        await self._records.store(
            namespace, replace(conversion, state="publishing", min_version=version, obsolete=obsolete)
        )

    async def _is_built(self, copy: Collection) -> bool:
        records = [index for index in indexes.indexes_of(self._catalog, copy) if index.failure is None]
        if not all([index.is_built for index in records]):
            return False
        built = await self._gateway.scanner.index_progress(handle_of(copy)) if copy.indexes else {}
        if any([built.get(index.number, 0) < 1 for index in copy.indexes]):
            return False
        # A search index that cannot be built says so in its description, as that of the original does.
        return all([one.progress >= 1 or one.error for one in (await self._search_status(copy.id, records)).values()])

    async def _publish(self, namespace: Namespace, conversion: Conversion) -> None:
        for original, copy in self._pairs(namespace):
            record = replace(original.record, id=copy.id, converted=self._converted(original, conversion))
            deletes = map(Delete, (collection_key(copy), indexes_key(original), schema_key(original)))
            key = collection_key(original)
            taken = NO_EXTRAS
            if record.options.change_images:  # active at once: nobody can write the copy without knowing its log
                number, taken = await change_logs.allocate(self._catalog, copy.id)
                record = replace(record, change_log=ChangeLog(number, ORIGIN))
            operations: list[Put | Delete] = [*taken.puts, Put(key, _encode(record)), *deletes]
            await self._records.commit(namespace, {**taken.compares, key: original.revision}, operations)
        if namespace.record.slot != conversion.slot:
            moved = namespace._replace(record=self._moved(namespace.record, conversion.slot))
            await self._records.store(moved, conversion)
            return
        await self._drain.wait(namespace.name, _QUERIES_S)
        if suspects := await self._suspects(namespace, conversion):
            namespace = await self._refill(namespace, conversion, suspects)
        # Before any write, or a node with a stale catalog would go on to read an original.
        removals = await self._changes.retire(conversion.obsolete)
        await self._versions.require(await self._versions.advance())
        await self._drain.wait(namespace.name)
        await self._records.store(namespace, replace(conversion, state="done"), operations=removals)
        self._completed.pop(namespace.name, None)

    async def _count(self, collections: Iterable[Collection]) -> int:
        return sum([await count_entities(self._gateway, collection) for collection in collections])

    async def _suspects(self, namespace: Namespace, conversion: Conversion) -> list[tuple[Collection, Collection]]:
        """Return each published copy that may have lost rows, after its original, unless that is being dropped.

        Nothing else writes a copy, so its count proves its entities. Points have no count.
        """
        copies = list(self._catalog.collections.get(namespace.name, {}).values())
        if await self._count(copies) == conversion.entities:
            completed = self._completed.get(namespace.name, ())
            copies = [one for one in copies if one.record.model == SERIES_MODEL and one.id not in completed]
        pairs = []
        for copy in copies:
            former = () if copy.record.converted is None else copy.record.converted.former
            for number in dict(former).keys() & conversion.obsolete:
                shard_ids = self._gateway.routing.topology.shard_map.shards_of([number])
                if not await self._gateway.scanner.is_dropped(number, STRONG, shard_ids):
                    pairs.append((copy._replace(id=number), copy))
        return pairs

    async def _refill(
        self, namespace: Namespace, conversion: Conversion, pairs: list[tuple[Collection, Collection]]
    ) -> Namespace:
        """Copy originals again, between two fences. The recovery rebuilds the indexes once the conversion has ended."""

        async def fence(namespace: Namespace) -> Namespace:
            await self._records.store(namespace, conversion)
            namespace = self._catalog.namespace(namespace.name)
            if namespace.record.conversion != conversion:
                raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "the conversion was taken over")
            for _, copy in pairs:
                await self._fence(copy, namespace.revision)
            return namespace

        namespace = await fence(namespace)
        copier = Copier(self._gateway, self._records, namespace)
        for pair in pairs:
            await copier.refill(*pair)
        return await fence(namespace)

    def _moved(self, record: NamespaceRecord, slot: int | None) -> NamespaceRecord:
        retention_ms = self._gateway.transaction_service.limits.idempotency_retention_ms
        moved = record.moved_to(slot, self._clock.unix_ms(), retention_ms)
        return replace(moved, colocates_keys=True)

    def _converted(self, original: Collection, conversion: Conversion) -> FormerIds:
        now_ms, earlier = self._clock.unix_ms(), original.record.converted or FormerIds(original.id, 0, ())
        former = unexpired(earlier.former, now_ms)
        expires_ms = now_ms + self._gateway.transaction_service.limits.idempotency_retention_ms
        return FormerIds(earlier.first_id, conversion.min_version, (*former, (original.id, expires_ms)))

    async def _discard(self, namespace: Namespace, conversion: Conversion) -> None:
        """It needs no shard, so writes can go on although one is unavailable."""
        dropped: list[int] = []
        self._completed.pop(namespace.name, None)
        while copies := self._copies(namespace)[:1]:
            await self._records.commit(namespace, *self._catalog.drop_operations(copies))
            dropped += stored_ids(copies)
        await self._records.store(namespace, replace(conversion, state="failed" if conversion.error else "canceled"))
        await self._changes.remove_dropped(dropped)

    def _copies(self, namespace: Namespace) -> list[Collection]:
        copies = [
            one for one in self._catalog.by_id.values() if one.record.replaces and one.namespace == namespace.name
        ]
        return sorted(copies, key=lambda copy: copy.name)

    def _pairs(self, namespace: Namespace) -> list[tuple[Collection, Collection]]:
        """Return each unpublished copy after its original."""
        by_id = self._catalog.by_id
        return [(by_id[copy.record.replaces], copy) for copy in self._copies(namespace)]
