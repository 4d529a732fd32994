"""The last step of a restore: the staging collections get their real names and schemas, and replace the live ones.

Each collection is replaced atomically. One catalog transaction replaces as many collections as fit into it.
"""

from __future__ import annotations

import asyncio
from collections.abc import Container, Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.backup import drops, relationships, sequences
from themis_server.backup.definitions import CollectionDefinition, Definitions, NamedRecord, describe_drop
from themis_server.backup.errors import NAME_TAKEN, listed
from themis_server.backup.manifest import BackupId
from themis_server.backup.plan import Plan
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.ddl.graphs import GraphChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection, TransactionExtras, stored_ids
from themis_server.metadata.catalog.collection import MIGRATIONS, SEQUENCES
from themis_server.metadata.catalog.keys import collection_key, namespace_key, schema_key
from themis_server.metadata.catalog.records import PendingFence
from themis_server.metadata.catalog.registry import Registry
from themis_server.metadata.ddl.retention import NOT_RETAINED, Retention
from themis_server.metadata.stores.protocol import Delete, Put

OPERATIONS_MAX: Final = 120
"""Per transaction, unless one collection needs more."""
_BYTES_MAX: Final = 512 << 10


class _Change(NamedTuple):
    compares: dict[str, int]
    operations: list[Put | Delete]
    dropped: Sequence[int] = ()
    exchanges: Sequence[tuple[Collection, Collection | None]] = ()
    """Each live collection that it takes away, with its replacement."""


def conflict(detail: str) -> ThemisServerError:
    """Return the error for a restore that cannot go on as the cluster is."""
    return ThemisServerError(ErrorCode.RESTORE_CONFLICT, detail)


def replaced_by(catalog: Catalog, plan: Plan, own: Container[int]) -> list[Collection]:
    """Return the collections that a restore takes away. `own`: the ids of its collections."""
    namesakes = _namesakes(catalog, plan.definitions, own)
    return namesakes if plan.is_partial else [*namesakes, *_later_histories(catalog, plan.definitions, namesakes)]


def _later_histories(catalog: Catalog, definitions: Definitions, replaced: Sequence[Collection]) -> list[Collection]:
    """Return the migration histories that a backup lacks, although it sets back collections that they describe."""
    lacking = {one.namespace for one in replaced}
    lacking -= {one.namespace for one in definitions.collections if one.name == MIGRATIONS}
    return [history for name in sorted(lacking) if (history := catalog.collections[name].get(MIGRATIONS)) is not None]


def _namesakes(catalog: Catalog, definitions: Definitions, own: Container[int]) -> list[Collection]:
    holders = [catalog.collections.get(one.namespace, {}).get(one.name) for one in definitions.collections]
    return [holder for holder in holders if holder is not None and holder.id not in own and holder.name != SEQUENCES]


def check_free(catalog: Catalog, plan: Plan, own: Container[int], *, overwrite: bool) -> None:
    """Raise restore_conflict if a restore would replace what it must not. `own`: the ids of its collections."""
    definitions, replaced = plan.definitions, replaced_by(catalog, plan, own)
    if overwrite:
        if obstacles := relationships.obstacles(catalog, definitions):
            raise conflict(
                f"the restored collections would not fit {listed(obstacles)}; remove the foreign key or graph first, "
                "or restore with --as"
            )
        return
    taken = [f"the collection {holder.namespace}/{holder.name}" for holder in replaced]
    for kind, registry, records in _registries(catalog, definitions):
        for one in records:
            entry = registry.in_namespace(one.namespace).get(one.name)
            if entry is not None and entry.record != one.record:
                taken.append(f"the {kind} {one.namespace}/{one.name}")
    if taken:
        raise conflict(
            f"{NAME_TAKEN} {listed(taken)}; pass --overwrite to replace them, or restore one --collection or "
            "--namespace beside the live one with --as, and with --dropped if you mean an earlier one of its name"
        )


def _registries(
    catalog: Catalog, definitions: Definitions
) -> list[tuple[str, Registry[Any], Sequence[NamedRecord[Any]]]]:
    return [("graph", catalog.graphs, definitions.graphs), ("saved query", catalog.queries, definitions.queries)]


async def publish(
    gateway: Gateway,
    changes: CatalogChanges,
    plan: Plan,
    staged: Sequence[Collection],
    now_ms: int,
    *,
    overwrite: bool,
    user: str = "",
) -> list[str]:
    """Publish what is not published yet, and wait until its constraints are enforced; return notes for the operator."""
    catalog, definitions = gateway.catalog_sync.catalog, plan.definitions
    retained_ms = now_ms if overwrite and await changes.retains_replaced() else None
    await sequences.merge(gateway, staged)
    by_name = {(one.namespace, one.name): new for one, new in zip(definitions.collections, staged, strict=True)}
    await relationships.index_edges(catalog, definitions, by_name, now_ms)
    own = {collection.id for collection in staged}
    kept = await _retentions(gateway, replaced_by(catalog, plan, own) if overwrite else [], by_name, user)
    # No await between this check and the revisions that the transactions compare.
    check_free(catalog, plan, own, overwrite=overwrite)
    histories = _later_histories(catalog, definitions, _namesakes(catalog, definitions, own))
    notes = [_history_note(one, is_kept=plan.is_partial) for one in histories]
    # In the first transaction: after it, a resumed restore may have nothing left to replace.
    pending = [_drop(catalog, one, retained_ms) for one in histories if not plan.is_partial]
    collections, parents = list(definitions.collections), dict[str, int]()
    if plan.relationships:
        keys = plan.relationships.outgoing
        collections[0], parents = relationships.with_foreign_keys(catalog, collections[0], keys, notes)
    # Sequences go first, so that no restored document has a number that is yet to be drawn.
    pairs = sorted(zip(staged, collections, strict=True), key=lambda pair: pair[1].name != SEQUENCES)
    pending.append(_Change(parents, []))
    pending += [
        _rename(
            catalog,
            collection,
            _dated(definition, plan, now_ms),
            retained_ms,
            kept.get(collection.namespace, NOT_RETAINED),
        )
        for collection, definition in pairs
        if collection.record.staged_for
    ]
    renewals = relationships.renewals(catalog, definitions, by_name)
    pending += [_Change({put.key: revision}, [put]) for put, revision in renewals.items()]
    for _, registry, records in _registries(catalog, definitions):
        for one in records:
            key, entry = registry.key(one.namespace, one.name), registry.in_namespace(one.namespace).get(one.name)
            # A graph is written even if it is the same, so that the integrity of its new collections is validated.
            pending.append(_Change({key: 0 if entry is None else entry.revision}, [_put(key, one.record)]))
    namespaces = {name: catalog.namespace(name) for name in definitions.namespaces}
    for name, namespace in namespaces.items():
        record = namespace.record
        if not plan.is_partial and record.options != definitions.namespaces[name].options:
            if overwrite:
                record = replace(record, options=definitions.namespaces[name].options)
            else:
                notes.append(f"the namespace {name} existed with other options, and keeps them")
        if not plan.is_partial and (quota := definitions.namespaces[name].quota) not in (None, record.quota):
            if record.quota is None:
                record = replace(record, quota=quota)
            else:
                notes.append(f"the namespace {name} existed with another quota, and keeps it")
        if not plan.is_partial and (record.slot is None) != (definitions.namespaces[name].slot is None):
            notes.append(f"the namespace {name} existed with another placement, and keeps it")
        # Changes of foreign keys compare this record, so none can commit on a check that this restore outdates.
        pending.append(_Change({namespace_key(name): namespace.revision}, [_put(namespace_key(name), record)]))
    for change in _merged(pending):
        extras = _history_of(catalog, change, kept, definitions)
        await catalog.commit(change.compares, change.operations, extras)
        await changes.remove_dropped([number for number in change.dropped if number not in extras.retained])
    for name, (draft, _, refusal) in kept.items():
        if draft is not None:
            await gateway.drops.finish(name, draft.write_id)
        if refusal:
            notes.append(f"no undo can bring back what it has replaced in {name}: {refusal}")
    if plan.relationships:
        notes += await relationships.add_missing(catalog, collections[0], plan.relationships, now_ms)
    await _enforce(gateway, definitions)
    await relationships.activate(gateway, definitions)
    return notes


async def _retentions(
    gateway: Gateway, replaced: Sequence[Collection], staged: Mapping[tuple[str, str], Collection], user: str
) -> dict[str, Retention]:
    """Decide for each namespace whether the history keeps what a restore replaces."""
    kept = {}
    for name in {one.namespace for one in replaced}:
        dropped = [one for one in replaced if one.namespace == name]
        attached = [staged[name, one.name] for one in dropped if (name, one.name) in staged]
        tag = WriteTag.of(user, f"restore {min([one.id for one in staged.values()])}", name)  # the same in each attempt
        kept[name] = await gateway.drops.prepare(tag, "restore", gateway.access.namespace_id(name), dropped, attached)
    return kept


def _history_of(
    catalog: Catalog, change: _Change, kept: Mapping[str, Retention], definitions: Definitions
) -> TransactionExtras:
    """Return the records of what one transaction replaces."""
    extras = NO_EXTRAS
    for name in {old.namespace for old, _ in change.exchanges} & kept.keys():
        pairs = [(old, new) for old, new in change.exchanges if old.namespace == name]
        graphs = [one.name for one in definitions.graphs if one.namespace == name]
        attached = [new._replace(name=old.name) for old, new in pairs if new is not None]
        extras = extras.joined(kept[name].extras(catalog, [old for old, _ in pairs], attached, graphs))
    return extras


def _history_note(history: Collection, *, is_kept: bool) -> str:
    label = f"{history.namespace}/{history.name}"
    if is_kept:
        return f"{label} stays, so migrations that the restored collection lacks still count as applied"
    return f"{label} is dropped, because the backup is from before the first migration; all are pending again"


def _drop(catalog: Catalog, collection: Collection, retained_ms: int | None) -> _Change:
    compares, operations = catalog.drop_operations([collection])
    if retained_ms is not None and (drop := describe_drop(catalog, collection.namespace, collection.name, retained_ms)):
        return _Change(compares, [*operations, drops.record_of(drop)], (), [(collection, None)])
    return _Change(compares, operations, stored_ids([collection]), [(collection, None)])


def _dated(definition: CollectionDefinition, plan: Plan, now_ms: int) -> CollectionDefinition:
    """A copy from the history has no backup."""
    if (backup := BackupId.parse(plan.backup)) is None:
        return definition
    return replace(definition, record=replace(definition.record, backup_ms=backup.created_ms, restored_ms=now_ms))


def _rename(
    catalog: Catalog, staged: Collection, definition: CollectionDefinition, retained_ms: int | None, kept: Retention
) -> _Change:
    """With a `retained_ms`, what had the name waits for a backup, as a drop of that time."""
    if sequences.needs_merge(catalog, staged):
        return _Change(*catalog.drop_operations([staged]), stored_ids([staged]))
    key = collection_key(staged._replace(name=definition.name))
    record = replace(
        definition.record, id=staged.id, created_ms=staged.record.created_ms, staged_for="", change_log=None
    )
    old, retained = catalog.collections.get(staged.namespace, {}).get(definition.name), None
    if old is not None and retained_ms is not None:
        retained = describe_drop(catalog, old.namespace, old.name, retained_ms)
    if old is not None and (retained_ms is not None or kept.retains):
        fence = PendingFence(tuple(stored_ids([old])), retained is not None or kept.retains)
        record = replace(record, pending_fence=fence)
    # The schema goes first: a node that has seen part of the transaction must not have the name without it.
    operations: list[Put | Delete] = [] if definition.schema is None else [_put(schema_key(staged), definition.schema)]
    operations += [Delete(collection_key(staged)), _put(key, record)]
    compares = {collection_key(staged): staged.revision, key: 0}
    if old is None:
        return _Change(compares, operations)
    unchanged, removals = catalog.drop_operations([old])
    operations += [operation for operation in removals if operation.key != key]
    if retained is not None:
        return _Change(compares | unchanged, [*operations, drops.record_of(retained)], (), [(old, staged)])
    return _Change(compares | unchanged, operations, [old.id, *old.hidden_ids], [(old, staged)])


def _put(key: str, record: msgspec.Struct) -> Put:
    return Put(key, msgspec.json.encode(record))


def _merged(changes: Sequence[_Change]) -> Iterator[_Change]:
    merged, size_bytes = _Change({}, []), 0
    for change in changes:
        added = sum([len(operation.data) for operation in change.operations if isinstance(operation, Put)])
        count = len(merged.operations) + len(change.operations)
        if merged.operations and (count > OPERATIONS_MAX or size_bytes + added > _BYTES_MAX):
            yield merged
            merged, size_bytes = _Change({}, []), 0
        merged = _Change(
            merged.compares | change.compares,
            merged.operations + change.operations,
            [*merged.dropped, *change.dropped],
            [*merged.exchanges, *change.exchanges],
        )
        size_bytes += added
    if merged.operations:
        yield merged


async def _enforce(gateway: Gateway, definitions: Definitions) -> None:
    catalog = gateway.catalog_sync.catalog
    published = [catalog.collection(one.namespace, one.name) for one in definitions.collections]
    await asyncio.gather(*map(gateway.pending_fences.complete, published))
    for definition in definitions.collections:
        collection = catalog.collection(definition.namespace, definition.name)
        await gateway.change_logs.activate(collection.id)
        if collection.schema is not None:
            if collection.schema.record.is_fenced:
                await gateway.references.activate([collection], collection.schema.revision)
            await gateway.schemas.wait_until_active(collection)
    for graph in definitions.graphs:
        await GraphChanges(catalog, gateway.references).activate(graph.namespace, graph.name)
