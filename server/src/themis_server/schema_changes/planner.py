"""Compares a request with the catalog, and refuses what could not be published. No I/O."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found, model_mismatch
from themis_server.metadata.catalog import running_jobs
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.collection import MIGRATIONS, SEQUENCES
from themis_server.metadata.catalog.graphs import GraphRecord
from themis_server.metadata.catalog.records import CollectionOptions, IndexesRecord, IndexRecord
from themis_server.metadata.catalog.schema_changes import (
    SchemaChangeRecord,
    StagedCollection,
    StagedGraph,
    conflict,
    staging_name,
)
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, Schema, SchemaRecord, require_supported
from themis_server.metadata.ddl import indexes, key_index
from themis_server.metadata.ddl.foreign_key_changes import referring_to, refuse_if_needed, require_referable
from themis_server.query.indexing.paths import equated_constants, named_paths
from themis_server.schema.backfill import AttributeBackfill, required_attributes
from themis_server.schema.enums import enum_mismatch
from themis_server.schema.outline import Place
from themis_server.schema_changes.index_plan import IndexPlan
from themis_server.schema_changes.interim import interim_schema
from themis_server.schema_changes.request import (
    Omissions,
    Request,
    WantedCollection,
    WantedGraph,
    located,
    require_few_collections,
)
from themis_server.storage import exact_json
from themis_server.storage.references import EDGE_ENDPOINTS

_SYSTEM_COLLECTIONS: Final = (SEQUENCES, MIGRATIONS)


class Plan(NamedTuple):
    """A change in the state `building`, and by collection id the indexes until its publication."""

    record: SchemaChangeRecord
    indexes: dict[int, IndexesRecord]


@dataclass
class _Draft:
    wanted: WantedCollection
    staged: StagedCollection
    live: Collection | None
    """None if the collection is new."""
    indexes: IndexPlan

    @property
    def live_schema(self) -> SchemaRecord | None:
        return None if self.live is None or self.live.schema is None else self.live.schema.record

    @property
    def schema(self) -> SchemaRecord:
        return self.wanted.schema or self.live_schema or SchemaRecord()


class Planner:
    """Plans one change. `ids` are for new collections, apart from the `loaded` ones that it has already."""

    def __init__(
        self,
        catalog: Catalog,
        namespace: str,
        change_id: str,
        ids: Iterator[int],
        now_ms: int,
        loaded: Sequence[StagedCollection] = (),
    ) -> None:
        self._catalog = catalog
        self._namespace = namespace
        self._live = catalog.collections.get(namespace, {})
        self._change_id = change_id
        self._new_ids = ids
        self._now_ms = now_ms
        self._loaded = {one.name: one for one in loaded}
        self._drafts: dict[str, _Draft] = {}
        self._dropped: list[str] = []
        self._parents: dict[str, int] = {}
        """The collections that are only referred to."""

    def plan(self, request: Request) -> Plan:
        """Return the plan; raises the errors of the operations that change one definition."""
        omissions = Omissions(is_lenient=request.is_lenient)
        omissions.found += request.left_out
        refused_indexes: dict[str, list[str]] = {}
        for one in request.left_out:
            if one.kind == "index":
                refused_indexes.setdefault(one.collection, []).append(one.name)
        for wanted in request.collections:
            with located(wanted.pointer, f"the collection {wanted.name}"):
                self._add(wanted)
            if wanted.name in self._drafts:
                self._declare_indexes(self._drafts[wanted.name], refused_indexes.get(wanted.name, ()), omissions)
        graphs, kept = list[StagedGraph](), self._kept_graphs(request)
        for graph in request.graphs:
            with omissions.optional(graph.pointer, "", "graph", graph.name):
                self._add_members(graph.record)
                graphs.append(StagedGraph(graph.name, self._with_indexes(graph.record), graph.record.integrity))
        # A graph whose successor is refused stays as it is.
        staged_graphs = {one.name for one in graphs}
        for graph in [one for one in kept if one.name not in staged_graphs]:
            if not self._is_affected(graph.record):
                continue
            self._add_members(graph.record)
            is_renewed = any([self._is_new(name) for name in _members(graph.record)])
            graphs.append(StagedGraph(graph.name, self._with_indexes(graph.record), is_renewed))
        collections = [self._complete(draft, omissions) for draft in self._drafts.values()]
        self._require_unneeded({*request.dropped_graphs, *[one.name for one in graphs]}, request)
        existing = self._catalog.graphs.in_namespace(self._namespace)
        held = [name for name in (*self._drafts, *self._dropped, *self._parents) if name in self._live]
        if any([one.record.cascades for one in self._live.values()]):
            running_jobs.require_allowed(self._catalog, "redefine", [self._live[name] for name in held])
        record = SchemaChangeRecord(
            "building",
            self._now_ms,
            request.label,
            tuple(omissions.found),
            is_lenient=request.is_lenient,
            collections=tuple(collections),
            graphs=tuple(graphs),
            dropped=tuple(self._dropped),
            dropped_graphs=tuple([name for name in request.dropped_graphs if name in existing]),
            held=tuple(dict.fromkeys([*held, *[one.staging_name for one in collections if one.staging_name]])),
            ids=self._parents | {one.name: one.id for one in collections},
        )
        return Plan(record, {draft.staged.id: draft.indexes.staged for draft in self._drafts.values()})

    # Collections

    def _add(self, wanted: WantedCollection) -> None:
        name, live = wanted.name, self._existing(wanted.name)
        if live is not None and name in _SYSTEM_COLLECTIONS and (wanted.is_dropped or wanted.is_loaded):
            raise ThemisServerError(ErrorCode.INVALID_BODY, "a schema change cannot drop or replace it; leave it out")
        if wanted.is_dropped:
            self._dropped += [name] * (live is not None)
            return
        if live is not None and wanted.is_loaded and not wanted.may_replace:
            detail = f"the collection {name!r} already exists; set replace to replace it"
            raise ThemisServerError(ErrorCode.COLLECTION_EXISTS, detail)
        if live is None or wanted.is_loaded:
            staged, live = self._new(wanted, live), None
        elif wanted.model in (None, live.record.model):
            staged = StagedCollection(name, live.id, live.record.model)
        else:
            raise model_mismatch(self._namespace, name, live.record.model, wanted.model or "")
        options = replace(CollectionOptions() if live is None else live.record.options, **wanted.options)
        options.check(staged.model)
        if live is None or options != live.record.options:
            staged = replace(staged, options=options)
        existing = IndexesRecord()
        if live is not None or name in self._loaded:
            existing = indexes.record_of(self._catalog, staged.id)
        keeps_all = wanted.indexes is None and live is not None
        plan = IndexPlan(existing, staged.model, self._now_ms, keeps_all=keeps_all)
        draft = self._drafts[name] = _Draft(wanted, staged, live, plan)
        if wanted.amended is not None and wanted.amended != (draft.live_schema or SchemaRecord()):
            raise conflict(f"the schema of {name!r} has been changed concurrently; start the change again")

    def _existing(self, name: str) -> Collection | None:
        if (live := self._live.get(name)) is not None and live.record.staged_for:
            raise conflict(f"the collection {name!r} is part of an unfinished restore, import or schema change")
        return live

    def _new(self, wanted: WantedCollection, replaced: Collection | None) -> StagedCollection:
        if wanted.model is None:
            detail = f"it is {'replaced' if replaced else 'missing'}, so it needs a model"
            raise ThemisServerError(ErrorCode.INVALID_BODY if replaced else ErrorCode.COLLECTION_NOT_FOUND, detail)
        if (staged := self._loaded.get(wanted.name)) is None:
            name = staging_name(self._change_id, len(self._drafts) + len(self._loaded), wanted.name)
            staged = StagedCollection(wanted.name, next(self._new_ids), wanted.model, name, wanted.is_loaded)
        elif staged.model != wanted.model:
            raise model_mismatch(self._namespace, wanted.name, staged.model, wanted.model)
        return replace(staged, replaced=0 if replaced is None else replaced.id)

    def _declare_indexes(self, draft: _Draft, refused: Sequence[str], omissions: Omissions) -> None:
        name, earlier = draft.staged.name, len(omissions.found)
        existing = () if draft.live is None else indexes.indexes_of(self._catalog, draft.live)
        for pointer, index in (draft.wanted.indexes or {}).items():
            with omissions.optional(pointer, name, "index", index.name):
                if not omissions.is_lenient and not any([indexes.is_same(one, index) for one in existing]):
                    _require_attributes(draft, index)
                draft.indexes.declare(index)
        if draft.live is not None:
            for index_name in (*refused, *[one.name for one in omissions.found[earlier:]]):
                draft.indexes.keep(index_name)

    def _is_new(self, name: str) -> bool:
        return name in self._drafts and self._drafts[name].live is None

    def _primary_key(self, name: str) -> tuple[str, ...]:
        """Return the primary key that a parent will have; raises unless it can be a parent."""
        if (draft := self._drafts.get(name)) is not None:
            require_referable(name, draft.staged.model)
            return draft.schema.primary_key
        if name in self._dropped or (live := self._existing(name)) is None:
            raise collection_not_found(self._namespace, name)
        require_referable(name, live.record.model)
        self._parents[name] = live.id
        return () if live.schema is None else live.schema.primary_key

    # Schemas

    def _complete(self, draft: _Draft, omissions: Omissions) -> StagedCollection:
        staged, old, pointer = draft.staged, draft.live_schema, f"{draft.wanted.pointer}/schema"
        schema = SchemaRecord()
        with omissions.optional(pointer, staged.name, "schema", ""):
            if draft.schema.schema is not None:
                require_supported(staged.model)
            schema = draft.schema
        keys = list[ForeignKeyRecord]()
        for position, key in enumerate(schema.foreign_keys):
            if draft.wanted.schema is None:  # it stays in force, so it cannot be left out
                keys += self._kept_key(draft, key)
                continue
            with omissions.optional(pointer, staged.name, "foreign_key", key.name):
                key = referring_to(key, self._primary_key(key.references), position)
                keys.append(replace(key, index=draft.indexes.support(key.fields, key.name)))
        schema = replace(schema, foreign_keys=tuple(keys), is_fenced=bool(keys) or (old is not None and old.is_fenced))
        if old is not None and is_same_schema(schema, old):
            schema = old
        is_validated = draft.wanted.schema is not None and schema.schema is not None
        is_needed = is_validated or (schema is not old and (old is not None or schema.schema is not None))
        backfill = self._backfill(schema, old) if is_validated and draft.live and not omissions.is_lenient else None
        if backfill is not None:
            draft.indexes.anticipate(backfill)
        draft.indexes.enforce_key(None if draft.wanted.schema is None else schema)
        draft.indexes.serve_key(key_fields := self._key_fields(draft, schema))
        return replace(
            staged,
            backfill=backfill,
            interim=None if backfill is None else interim_schema(schema, old or SchemaRecord()),
            schema=schema if is_needed else None,
            is_validated=is_validated,
            dropped_indexes=draft.indexes.dropped,
            key_fields=key_fields,
            search_indexes=draft.indexes.search_indexes,
        )

    def _key_fields(self, draft: _Draft, schema: SchemaRecord) -> tuple[str, ...]:
        if draft.wanted.schema is None:
            return indexes.record_of(self._catalog, draft.staged.id).key_fields
        return key_index.fields_for(schema)

    def _backfill(self, schema: SchemaRecord, old: SchemaRecord | None) -> AttributeBackfill | None:
        """A schema that is set again unchanged may be violated, so then any required attribute may be missing."""
        if not schema.generated and b'"default"' not in msgspec.json.encode(schema.schema):
            return None
        present = [] if old is None or old is schema else [*required_attributes(old.schema), *old.primary_key]
        added = [name for name in (*required_attributes(schema.schema), *schema.primary_key) if name not in present]
        shape = exact_json.decode(schema.exact_schema) if schema.exact_schema else schema.schema or {}
        return AttributeBackfill.of(shape, schema.generated, schema.sql_types, added, self._now_ms)

    def _kept_key(self, draft: _Draft, key: ForeignKeyRecord) -> list[ForeignKeyRecord]:
        if key.references not in self._dropped:  # which `_require_unneeded` refuses
            self._primary_key(key.references)
        return [replace(key, index=draft.indexes.support(key.fields, key.name))]

    # Graphs

    def _kept_graphs(self, request: Request) -> list[WantedGraph]:
        """Return the graphs with integrity that the change does not drop, and that can go on."""
        graphs = self._catalog.graphs.in_namespace(self._namespace)
        return [
            WantedGraph(name, "", graph.record)
            for name, graph in graphs.items()
            if graph.record.integrity and name not in request.dropped_graphs
            if not any([member in self._dropped for member in _members(graph.record)])
        ]

    def _is_affected(self, graph: GraphRecord) -> bool:
        edges = [self._drafts[name] for name in graph.edge_collections if name in self._drafts]
        return any(map(self._is_new, _members(graph))) or any([one.wanted.indexes is not None for one in edges])

    def _add_members(self, graph: GraphRecord) -> None:
        """Create the missing collections of a graph, once all are known to suit it."""
        models = dict.fromkeys(graph.vertex_collections, "document") | dict.fromkeys(graph.edge_collections, "graph")
        require_few_collections(len(self._drafts) + len(models.keys() - self._drafts.keys()))
        edge_collections, needed = set(graph.edge_collections), _members(graph) if graph.integrity else set()
        for name in models:
            if name in self._dropped:
                raise collection_not_found(self._namespace, name)
            draft, live = self._drafts.get(name), self._existing(name)
            model = draft.staged.model if draft is not None else models[name] if live is None else live.record.model
            if name in edge_collections and model != models[name]:
                raise model_mismatch(self._namespace, name, model, models[name])
            if name in needed:
                require_referable(name, model)
        for name, model in models.items():
            if name not in self._drafts:
                self._add(WantedCollection(name, model=None if name in self._live else model))

    def _with_indexes(self, graph: GraphRecord) -> GraphRecord:
        if not graph.integrity:
            return graph
        edges = []
        for definition in graph.edges:
            plan = self._drafts[definition.collection].indexes
            numbers = [plan.support((end,), end.lstrip("_")) for end in EDGE_ENDPOINTS]
            edges.append(replace(definition, indexes=tuple(numbers)))
        return replace(graph, edges=tuple(edges))

    # What stays

    def _require_unneeded(self, redefined_graphs: set[str], request: Request) -> None:
        """Refuse to take away what a foreign key or a graph needs, unless that is redefined too."""
        keys = self._catalog.foreign_keys
        redefined = {one.name for one in request.collections if one.schema or one.is_dropped or one.is_loaded}
        for name in [name for name in (*self._dropped, *self._drafts) if name in self._live]:
            number = self._live[name].id
            dependents = [
                key
                for key in (*keys.by_parent.get(number, ()), *[one for one in keys.published(number) if one.graph])
                if not key.is_staged
                if (key.graph not in redefined_graphs if key.graph else key.child_name not in redefined)
            ]
            if name in self._dropped or self._is_new(name):
                fate = "dropped" if name in self._dropped else "replaced"
                refuse_if_needed(f"the collection {name!r} cannot be {fate}", dependents)
            else:
                fitting = ((), self._drafts[name].schema.primary_key)
                dependents = [key for key in dependents if key.primary_key not in fitting]
                refuse_if_needed(f"the primary key of {name!r} cannot be changed", dependents)


def is_same_schema(first: SchemaRecord, second: SchemaRecord) -> bool:
    """Whether two schemas differ only in their age. As values, true would equal 1."""
    return msgspec.json.encode(replace(first, created_ms=second.created_ms)) == msgspec.json.encode(second)


def _members(graph: GraphRecord) -> set[str]:
    """Return the collections that the integrity of a graph needs."""
    return {name for edges in graph.edges for name in (edges.collection, *edges.begins, *edges.ends)}


def _require_attributes(draft: _Draft, index: IndexRecord) -> None:
    """Refuse an index on an attribute that no document can have after the change, which validates a new schema."""
    live = draft.live and draft.live.schema
    if draft.wanted.schema is not None:
        schema = Schema(draft.schema, 0)
        schema.is_edge_schema = draft.staged.model == "graph"
    elif live is not None and live.all_conform:
        schema = live
    else:
        return
    if problem := enum_mismatch(schema.record.schema or {}, equated_constants(index.index)):
        raise ThemisServerError(ErrorCode.INVALID_BODY, problem)
    paths = named_paths(index.index, is_search=index.is_search)
    if schema.outline and (unknown := Place(draft.staged.name, schema.outline).first_unknown(paths)) is not None:
        raise ThemisServerError(ErrorCode.INVALID_BODY, str(unknown))
