"""The foreign keys and graphs that join restored collections to those that stay in the cluster.

They refer to collections by name, so they outlast a replacement. What the shards have proven about them does not: each
gets a new catalog revision, which fences off older writers and starts a validation.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.backup.definitions import CollectionDefinition, Definitions, Relationships
from themis_server.backup.errors import listed
from themis_server.errors import ERRORS, ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import within_namespace
from themis_server.gateway.facade import Gateway
from themis_server.jobs.record import counted
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection
from themis_server.metadata.catalog.conflicts import is_conflict, retry_conflicts
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.metadata.catalog.graphs import GraphRecord
from themis_server.metadata.catalog.keys import collection_key, indexes_key, schema_key
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, SchemaRecord, require_supported
from themis_server.metadata.ddl.foreign_key_changes import (
    new_supporting_index,
    plan_graph,
    plan_schema,
    supporting_index,
)
from themis_server.metadata.ddl.indexes import record_of
from themis_server.metadata.stores.protocol import Put
from themis_server.schema.cascades import OnDelete
from themis_server.storage.references import EDGE_ENDPOINTS
from themis_server.timeseries.rows import SERIES_MODEL

_EDGE_MODEL: Final = "graph"


def crossing(catalog: Catalog, definitions: Definitions) -> list[ForeignKey]:
    """Return the live foreign keys that involve restored collections, unless the backup vouches for all their rows."""
    restored = {(one.namespace, one.name) for one in definitions.collections}
    graphs = {(one.namespace, one.name) for one in definitions.graphs}
    found = []
    for namespace in definitions.namespaces:
        for key in catalog.foreign_keys.by_namespace.get(namespace, ()):
            inside = [(namespace, name) in restored for name in (key.child_name, *key.parents)]
            if any(inside) and ((namespace, key.graph) not in graphs if key.graph else not all(inside)):
                found.append(key)
    return found


def _staying(catalog: Catalog, definitions: Definitions) -> list[ForeignKey]:
    """Return those of `crossing` that are not part of a restored schema."""
    restored = {(one.namespace, one.name) for one in definitions.collections}
    return [
        key for key in crossing(catalog, definitions) if key.graph or (key.namespace, key.child_name) not in restored
    ]


def obstacles(catalog: Catalog, definitions: Definitions) -> list[str]:
    """Say which live foreign keys could not apply to the restored collections, and why."""
    restored, found = {(one.namespace, one.name): one for one in definitions.collections}, set[str]()
    for key in _staying(catalog, definitions):
        if key.is_staged:
            found.add(f"{key}, which a schema change is adding")
        for name in key.parents:
            parent = restored.get((key.namespace, name))
            if parent is not None and (why := _misfit(key.primary_key, name, parent.record.model, parent.schema)):
                found.add(f"{key}, since in the backup {why}")
        if (edges := restored.get((key.namespace, key.child_name))) and edges.record.model != _EDGE_MODEL:
            found.add(f"{key}, since in the backup {edges.name} has no edges")
    return sorted(found)


def _misfit(referenced: tuple[str, ...], name: str, model: str, schema: SchemaRecord | None) -> str:
    """Say why a foreign key to some fields cannot refer to a collection; "" if it can."""
    if model == SERIES_MODEL:
        return f"{name} is a time series"
    if referenced not in ((), () if schema is None else schema.primary_key):
        return f"the primary key of {name} is not ({', '.join(referenced)})"
    return ""


def with_foreign_keys(
    catalog: Catalog, definition: CollectionDefinition, keys: tuple[ForeignKeyRecord, ...], notes: list[str]
) -> tuple[CollectionDefinition, dict[str, int]]:
    """Return a collection with those keys whose parents fit, and the comparisons that hold while they do."""
    kept, compares = [], {}
    for key in keys:
        why, parent = "", catalog.collections.get(definition.namespace, {}).get(key.references)
        if key.references != definition.name:
            if parent is None:
                why = f"{key.references} does not exist; restore that, and then repeat this restore with --overwrite"
            elif not (why := _misfit(key.referenced_fields, parent.name, parent.record.model, _schema_of(parent))):
                compares[collection_key(parent)] = parent.revision
                compares[schema_key(parent)] = 0 if parent.schema is None else parent.schema.revision
        if why:
            notes.append(f"the foreign key {key.name} of {definition.label} is left out: {why}")
        else:
            kept.append(key)
    if definition.schema is None:
        return definition, {}
    return replace(definition, schema=replace(definition.schema, foreign_keys=tuple(kept))), compares


def _schema_of(collection: Collection) -> SchemaRecord | None:
    return None if collection.schema is None else collection.schema.record


async def index_edges(
    catalog: Catalog, definitions: Definitions, staged: Mapping[tuple[str, str], Collection], now_ms: int
) -> None:
    """Give restored edges the indexes that the integrity of a live graph needs. `staged` is by namespace and name."""
    for key in _staying(catalog, definitions):
        if (edges := staged.get((key.namespace, key.child_name))) is None:
            continue
        record, known = record_of(catalog, edges.id), catalog.indexes.get(edges.id)
        if supporting_index(record.indexes, key.fields) is None:
            index = new_supporting_index(record, key.fields, key.fields[0].lstrip("_"), now_ms)
            record = replace(record, next_number=index.number + 1, indexes=(*record.indexes, index))
            compares = {collection_key(edges): edges.revision, indexes_key(edges): known.revision if known else 0}
            await catalog.commit(compares, [Put(indexes_key(edges), msgspec.json.encode(record))], NO_EXTRAS)


def renewals(
    catalog: Catalog, definitions: Definitions, staged: Mapping[tuple[str, str], Collection]
) -> dict[Put, int]:
    """Return the puts that give the staying schemas and graphs new revisions, each with its present revision."""
    puts = {}
    for key in _staying(catalog, definitions):
        if key.graph:
            record = catalog.graphs.get(key.namespace, key.graph).record
            edges = [
                replace(one, indexes=_end_indexes(catalog, staged[key.namespace, one.collection]))
                if (key.namespace, one.collection) in staged
                else one
                for one in record.edges
            ]
            data = msgspec.json.encode(replace(record, edges=tuple(edges)))
            puts[Put(catalog.graphs.key(key.namespace, key.graph), data)] = key.revision
        else:
            puts[Put(schema_key(catalog.by_id[key.child]), catalog.schemas[key.child].encoded)] = key.revision
    return puts


def _end_indexes(catalog: Catalog, edges: Collection) -> tuple[int, ...]:
    found = [supporting_index(record_of(catalog, edges.id).indexes, (end,)) for end in EDGE_ENDPOINTS]
    if None in found:
        raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "a graph has just gained integrity; try again")
    return tuple([index.number for index in found if index is not None])


async def add_missing(
    catalog: Catalog, restored: CollectionDefinition, wanted: Relationships, now_ms: int
) -> list[str]:
    """Add the foreign keys to a published collection, and its graphs, that the cluster lacks; return notes."""
    namespace, notes = restored.namespace, []
    steps = {
        f"the foreign key {key.name} of {namespace}/{child}": partial(_add_key, catalog, namespace, child, key, now_ms)
        for child, keys in wanted.incoming.items()
        for key in keys
    }
    for name, record in wanted.graphs.items():
        steps[f"the graph {namespace}/{name}"] = partial(_add_graph, catalog, namespace, name, record)
    for title, step in steps.items():
        try:
            outcome = await retry_conflicts(step)
        except ThemisServerError as error:
            if is_conflict(error) or ERRORS[error.code].retryable != "no":
                raise
            outcome = f"is left out: {error.detail}"
        if outcome:
            notes.append(f"{title} {outcome}")
    return notes


async def _add_key(catalog: Catalog, namespace: str, name: str, key: ForeignKeyRecord, now_ms: int) -> str:
    """Add a foreign key to a live collection; return what became of it, or "" if it was there."""
    child = catalog.collection(namespace, name)
    require_supported(child.record.model)
    record = _schema_of(child) or SchemaRecord()
    for other in record.foreign_keys:
        if (other.fields, other.references) == (key.fields, key.references):
            return ""
    if any([other.name == key.name or other.fields == key.fields for other in record.foreign_keys]):
        return f"is left out: {name} has another one of that name, or on those fields"
    schema = child.schema if key.on_delete == OnDelete.SET_NULL else None
    if schema is not None and any([schema.requires(field.split(".")) for field in key.fields]):
        return f"is left out: its set_null would remove a field that {name} requires"
    record = replace(record, schema=record.schema or {}, foreign_keys=(*record.foreign_keys, key), created_ms=now_ms)
    await catalog.set_schema(child, *plan_schema(catalog, child, record))
    return "is restored with it"


async def _add_graph(catalog: Catalog, namespace: str, name: str, record: GraphRecord) -> str:
    """Create a graph whose collections all exist; return as `_add_key`."""
    if (live := catalog.graphs.in_namespace(namespace).get(name)) is not None:
        return "" if _shape(live.record) == _shape(record) else "differs from the backup, and stays as it is"
    collections = catalog.collections[namespace]
    if missing := [one for one in (*record.edge_collections, *record.vertex_collections) if one not in collections]:
        return f"is left out: it also needs {listed(missing)}"
    if others := [one for one in record.edge_collections if collections[one].record.model != _EDGE_MODEL]:
        return f"is left out: there are no edges in {listed(others)}"
    extras = within_namespace(catalog, namespace)
    if record.integrity:
        record, planned = plan_graph(catalog, namespace, record)
        extras = extras.joined(planned)
    key = catalog.graphs.key(namespace, name)
    await catalog.commit({key: 0}, [Put(key, msgspec.json.encode(record))], extras)
    return "is restored with it"


def _shape(record: GraphRecord) -> GraphRecord:
    return replace(record, created_ms=0, edges=tuple([replace(one, indexes=()) for one in record.edges]))


def _by_definition(catalog: Catalog, definitions: Definitions) -> dict[tuple[int, int], list[ForeignKey]]:
    """Return the published `crossing` keys by their child and the revision of their schema or graph."""
    grouped: dict[tuple[int, int], list[ForeignKey]] = {}
    for key in crossing(catalog, definitions):
        if not key.is_staged:
            grouped.setdefault((key.child, key.revision), []).append(key)
    return grouped


async def activate(gateway: Gateway, definitions: Definitions) -> None:
    """Make all writers obey the `crossing` keys, with the restored collections as they are now."""
    catalog = gateway.catalog_sync.catalog
    for child, revision in [(catalog.by_id[at[0]], at[1]) for at in _by_definition(catalog, definitions)]:
        await gateway.references.activate([child], revision)
        if child.schema is not None:
            await gateway.schemas.wait_until_active(child)


async def violations(gateway: Gateway, definitions: Definitions) -> list[str] | None:
    """Return a note for each `crossing` key that rows violate; None until the shards have validated all."""
    catalog, notes = gateway.catalog_sync.catalog, []
    for child, keys in [(catalog.by_id[at[0]], keys) for at, keys in _by_definition(catalog, definitions).items()]:
        status = await gateway.references.status([child], keys[0].revision)
        if not status.is_checked:
            return None
        if violated := sorted({str(key) for key in keys if key.name in status.violated}):
            notes.append(
                f"{child.namespace}/{child.name} has {counted(max(status.violations, 1), 'documents')} in violation of "
                f"{listed(violated)}, which holds for new writes; {'get_graph' if keys[0].graph else 'get_schema'} "
                "lists them"
            )
    return notes
