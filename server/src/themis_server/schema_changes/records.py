"""The catalog transactions that begin, cancel and end a schema change. Each is conditional on the change's record."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AsyncExitStack
from itertools import count
from typing import Final, NamedTuple, TypeAlias

import msgspec
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.jobs.record import TEXT_CHARS_MAX, job_id
from themis_server.metadata.catalog.catalog import NO_EXTRAS, TransactionExtras, begin_removal, stored_ids
from themis_server.metadata.catalog.keys import COLLECTIONS, INDEXES, collection_key, namespace_key, schema_key
from themis_server.metadata.catalog.quotas import counted_names, quota_error
from themis_server.metadata.catalog.records import CollectionOptions, CollectionRecord, IndexesRecord, NamespaceOptions
from themis_server.metadata.catalog.schema_changes import (
    ConstraintViolation,
    SchemaChange,
    SchemaChangeRecord,
    StagedCollection,
    State,
    conflict,
)
from themis_server.metadata.ddl import indexes
from themis_server.metadata.stores.protocol import FREES_SPACE, Delete, Put
from themis_server.schema_changes.planner import Plan, Planner
from themis_server.schema_changes.publication import require_publishable
from themis_server.schema_changes.request import Request

KIND: Final = "schema_change"
_UNFINISHED_MAX: Final = 32
"""Per namespace. As many ended ones are kept."""

Recorder: TypeAlias = Callable[[SchemaChange], TransactionExtras]
"""Given a change as it is about to be stored, returns the idempotency record of the response."""

_encode: Final = msgspec.json.Encoder().encode


class _Draft(NamedTuple):
    """The transaction that stages a change, if it gets these new ids."""

    plan: Plan
    ids: range
    change: SchemaChange
    compares: dict[str, int]
    operations: list[Put | Delete]


class ChangeRecords:
    """Every method raises metadata_conflict if what it has read from the catalog is outdated. Event loop only."""

    def __init__(
        self,
        gateway: Gateway,
        clock: Clock,
        namespace_defaults: NamespaceOptions,
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._clock = clock
        self._namespace_defaults = namespace_defaults

    def find(self, namespace: str, change_id: str) -> SchemaChange | None:
        """Return a change, as this node knows it."""
        return self._catalog.schema_changes.records.in_namespace(namespace).get(change_id)

    # For clients

    async def start(self, namespace: str, request: Request, recorder: Recorder) -> None:
        """Begin a change, in a namespace that is created as for a new collection; raises as `Planner.plan`."""
        catalog, now_ms = self._catalog, self._clock.unix_ms()
        if namespace not in catalog.namespaces and catalog.auto_create_namespaces:
            self._plan(SchemaChange(namespace, "", SchemaChangeRecord("loading", now_ms), 0), request, count(1))
            await self._create_namespace(namespace, now_ms)
        if sum([one.namespace == namespace for one in catalog.schema_changes.active.values()]) >= _UNFINISHED_MAX:
            raise conflict(f"a namespace has at most {_UNFINISHED_MAX} unfinished schema changes; cancel some")
        change_id = job_id(KIND, namespace, now_ms, catalog.namespace(namespace).revision)
        draft = SchemaChange(namespace, change_id, SchemaChangeRecord("loading", now_ms), 0)
        await self._stage(draft, request, recorder, is_final=not any([one.is_loaded for one in request.collections]))

    async def _create_namespace(self, name: str, now_ms: int) -> None:
        try:
            await self._catalog.create_namespace(name, self._namespace_defaults, now_ms)
        except ThemisServerError as error:
            if error.code != ErrorCode.NAMESPACE_EXISTS:
                raise

    async def end_loading(self, change: SchemaChange, request: Request, recorder: Recorder) -> None:
        """Give a change its final definitions, and seal its staging collections; raises as `start`."""
        if change.record.state != "loading":
            why = f" ({change.record.error})" if change.record.error else ""
            raise conflict(f"the schema change {change.name} is not loading, but {change.record.state}{why}")
        loaded = {one.name for one in request.collections if one.is_loaded}
        if different := sorted(loaded ^ {one.name for one in change.record.collections}):
            detail = f"{different[0]!r} must have load set in both requests of the change, or in neither"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/collections")
        await self._stage(change, request._replace(label=request.label or change.record.label), recorder, is_final=True)

    async def _stage(self, change: SchemaChange, request: Request, recorder: Recorder, *, is_final: bool) -> None:
        catalog, namespace = self._catalog, self._catalog.namespace(change.namespace)
        slot, created = namespace.record.slot, {one.id for one in change.record.collections}

        def draft(first: int) -> _Draft:
            # No await between the plan and the revisions that the transaction compares.
            plan = self._plan(change, request, ids := count(first))
            plan = _with_hidden_ids(plan, slot, ids) if is_final else _for_loading(plan)
            staged = change._replace(
                record=replace(plan.record, started_ms=change.record.started_ms, user=request.user)
            )
            return _Draft(plan, range(first, next(ids)), staged, *self._staging_operations(staged, plan, created))

        extras = TransactionExtras(await catalog.unchanged_members(namespace))
        first = (await catalog.ids.at_counter(slot, 0)).first
        await catalog.confirm_all()  # every member up to then
        if needed := len((drafted := draft(first)).ids):
            taken = await catalog.ids.take(slot, needed)
            if taken.first != first and len((drafted := draft(taken.first)).ids) != needed:
                raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "the namespace was modified concurrently; retry")
            extras = TransactionExtras(taken.compares, taken.puts).joined(extras)
        async with AsyncExitStack() as admitted:
            await self._admit(admitted, namespace.name, drafted.plan)
            compares = drafted.compares | {namespace_key(namespace.name): namespace.revision}  # it has the slot
            extras = recorder(drafted.change).joined(extras)
            await self.commit(change, drafted.change.record, compares, drafted.operations, extras)

    def _plan(self, change: SchemaChange, request: Request, ids: Iterator[int]) -> Plan:
        catalog, name, now_ms = self._catalog, change.namespace, self._clock.unix_ms()
        planner = Planner(
            catalog,
            name,
            change.name,
            ids,
            now_ms,
            change.record.collections,
        )
        plan = planner.plan(request)
        require_publishable(catalog, name, plan, self._gateway.writes.commands.limits.atomic_bytes_max)
        self._require_quota(name, plan.record)
        return plan

    def _staging_operations(
        self, change: SchemaChange, plan: Plan, created: set[int]
    ) -> tuple[dict[str, int], list[Put | Delete]]:
        catalog, record, namespace = self._catalog, change.record, self._catalog.namespace(change.namespace)
        # Rewriting a record fails any change of it by a node that does not know of this one.
        compares = {namespace_key(namespace.name): namespace.revision}
        operations: list[Put | Delete] = [Put(namespace_key(namespace.name), _encode(namespace.record))]
        for held in filter(None, map(catalog.collections.get(namespace.name, {}).get, record.held)):
            compares[collection_key(held)] = held.revision
            compares[schema_key(held)] = 0 if held.schema is None else held.schema.revision
            compares |= self.unchanged_indexes(held.id)
            if held.id not in created:
                operations.append(Put(collection_key(held), _encode(held.record)))
        for name in (*record.dropped_graphs, *[graph.name for graph in record.graphs]):
            key = catalog.graphs.key(namespace.name, name)
            compares[key] = catalog.graphs.revision_of(key) or 0
        for one in record.collections:
            if plan.indexes[one.id] != indexes.record_of(catalog, one.id):
                operations.append(put_indexes(one.id, plan.indexes[one.id]))
            if one.staging_name and one.id not in created:
                about = f"Becomes {one.name} when the job {change.name} is done."
                options = CollectionOptions(about, change_feed=False)
                staging = CollectionRecord(one.id, one.model, options, self._clock.unix_ms(), staged_for=one.name)
                compares[key := f"{COLLECTIONS}{namespace.name}/{one.staging_name}"] = 0
                operations.append(Put(key, _encode(staging)))
        records = catalog.schema_changes.records
        ended = [one for one in records.in_namespace(namespace.name).values() if not one.record.is_active]
        oldest = sorted(ended, key=lambda one: one.revision)[:-_UNFINISHED_MAX]
        return compares, [*operations, *[Delete(records.key(namespace.name, one.name)) for one in oldest]]

    def _require_quota(self, namespace: str, record: SchemaChangeRecord) -> None:
        if (quota := self._catalog.quotas.get(namespace)) is None or quota.collections is None:
            return
        live = self._catalog.collections.get(namespace, {})
        present = counted_names([(name, one.record) for name, one in live.items()])
        future = present.union([one.name for one in record.collections]).difference(record.dropped)
        if len(future) > max(quota.collections, len(present)):
            raise quota_error(namespace, "collections", len(present), quota.collections, len(future) - len(present))

    async def _admit(self, admitted: AsyncExitStack, namespace: str, plan: Plan) -> None:
        catalog, quotas = self._catalog, self._gateway.storage_quotas
        if not quotas.is_limited(namespace):
            return
        added = list[indexes.NewIndex]()
        for one in plan.record.collections:
            if one.schema is not None:
                old = catalog.schemas.get(one.replaced or one.id)
                known_schema = None if old is None else old.record
                await admitted.enter_async_context(quotas.admit_definition(namespace, one.schema, known_schema))
            if (collection := catalog.by_id.get(one.id)) is not None:
                known = {index.number: index for index in indexes.record_of(catalog, one.id).indexes}
                for index in (*plan.indexes[one.id].indexes, *one.search_indexes):
                    # While a collection was loading, its indexes had no claims and copies.
                    if (stored := known.get(index.number)) is None or (index.hidden_ids and not stored.hidden_ids):
                        added.append(indexes.NewIndex(collection, index, has_entries=stored is not None))
        for graph in plan.record.graphs:
            entry = catalog.graphs.in_namespace(namespace).get(graph.name)
            await admitted.enter_async_context(quotas.admit_definition(namespace, graph.record, entry and entry.record))
        await admitted.enter_async_context(quotas.admit_indexes(namespace, added))

    # For the job

    async def give_up(
        self, change: SchemaChange, error: str = "", violations: Sequence[ConstraintViolation] = ()
    ) -> None:
        """Cancel an unpublished change, or with an error fail it."""
        record = replace(change.record, state="discarding", error=error[:TEXT_CHARS_MAX], violations=tuple(violations))
        await self.commit(change, record, {}, [FREES_SPACE])

    async def discard(self, change: SchemaChange) -> list[int]:
        """Remove all that is staged, and end the change; return the ids whose data is to be removed."""
        catalog, record = self._catalog, change.record
        staging = [catalog.by_id[one.id] for one in record.collections if one.staging_name]
        (compares, operations), removed = catalog.drop_operations(staging), stored_ids(staging)
        for one in [one for one in record.collections if not one.staging_name]:
            stored = indexes.record_of(catalog, one.id)
            if stored != stored.published():
                hidden = [number for index in stored.indexes if index.is_staged for number in index.hidden_ids]
                compares |= self.unchanged_indexes(one.id)
                operations += [*map(begin_removal, hidden), put_indexes(one.id, stored.published())]
                removed += hidden
        await self.end(change, "failed" if record.error else "canceled", compares, operations)
        return removed

    async def end(
        self,
        change: SchemaChange,
        state: State,
        compares: Mapping[str, int] = {},
        operations: Sequence[Put | Delete] = (),
    ) -> None:
        """Keep only the outcome of a change."""
        record = change.record
        ended = SchemaChangeRecord(state, record.started_ms, record.label, record.violations, record.error)
        await self.commit(change, ended, compares, [*operations, FREES_SPACE])

    async def commit(
        self,
        change: SchemaChange,
        record: SchemaChangeRecord | None,
        compares: Mapping[str, int] = {},
        operations: Sequence[Put | Delete] = (),
        extras: TransactionExtras = NO_EXTRAS,
    ) -> None:
        """Change the catalog as a step of a change, and with it its record, if one is given."""
        key = self._catalog.schema_changes.records.key(change.namespace, change.name)
        # The record goes last, so that a node that has seen part of a publication still enforces what was staged.
        puts = [] if record is None else [Put(key, _encode(record))]
        await self._catalog.commit({**compares, key: change.revision}, [*operations, *puts], extras)

    def unchanged_indexes(self, collection_id: int) -> dict[str, int]:
        """Return the comparison for the indexes of a collection."""
        cached = self._catalog.indexes.get(collection_id)
        return {f"{INDEXES}{collection_id}": 0 if cached is None else cached.revision}


def put_indexes(collection_id: int, record: IndexesRecord) -> Put:
    """Return the operation that stores the indexes of a collection."""
    return Put(f"{INDEXES}{collection_id}", _encode(record))


def _for_loading(plan: Plan) -> Plan:
    """Return the part of a plan that loading needs: the staging collections, with the local entries of indexes."""
    loaded = [one for one in plan.record.collections if one.is_loaded]
    bare = tuple([StagedCollection(one.name, one.id, one.model, one.staging_name, True) for one in loaded])
    held = tuple([one.staging_name for one in loaded])
    record = SchemaChangeRecord("loading", plan.record.started_ms, plan.record.label, collections=bare, held=held)
    return plan._replace(record=record)


def _with_hidden_ids(plan: Plan, slot: int | None, ids: Iterator[int]) -> Plan:
    completed = {}
    for one in plan.record.collections:
        record, planned = plan.indexes[one.id], []
        for index in record.indexes:
            if index.is_staged and index.number not in one.dropped_indexes:
                index = indexes.with_hidden_ids(index, slot, ids)
                if one.staging_name and not one.is_loaded:
                    index = indexes.as_complete(index)
            planned.append(index)
        completed[one.id] = replace(record, indexes=tuple(planned))
    return plan._replace(indexes=completed)
