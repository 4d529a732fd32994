"""The records of schema changes, and what writers must obey while one runs (see `schema_changes`).

/catalog/schema_changes/{namespace}/{id}    SchemaChangeRecord
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection as Container
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final, Literal, NamedTuple, TypeAlias

import msgspec
from cachetools import FIFOCache

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.collection import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey, collect_keys
from themis_server.metadata.catalog.graphs import GRAPHS, Graph, GraphRecord
from themis_server.metadata.catalog.keys import COLLECTIONS
from themis_server.metadata.catalog.records import CollectionOptions, IndexRecord
from themis_server.metadata.catalog.registry import Entry, Registry
from themis_server.metadata.catalog.schemas import Schema, SchemaRecord
from themis_server.schema.backfill import AttributeBackfill
from themis_server.schema.cascades import OnDelete

_REMEMBERED_MAX: Final = 10_000
_NAME_MAX: Final = 63
_STAGING_NAME: Final = re.compile(r"_staged\.([0-9a-f]{12})\.\d+\.")

State: TypeAlias = Literal["loading", "building", "validating", "finishing", "discarding", "done", "failed", "canceled"]
ConstraintKind: TypeAlias = Literal["schema", "primary_key", "check", "foreign_key", "index", "graph"]


class ConstraintViolation(msgspec.Struct, frozen=True, omit_defaults=True):
    """A definition that documents violate; or, without a count, one that is refused."""

    collection: str
    kind: ConstraintKind
    name: str
    detail: str
    count: int = 0
    keys: tuple[str, ...] = ()


class StagedCollection(msgspec.Struct, frozen=True, omit_defaults=True):
    """What a collection gets at the publication. Its new indexes are among its own already, marked as staged."""

    name: str
    id: int
    model: str
    staging_name: str = ""
    """Set if the collection is new."""
    is_loaded: bool = False
    replaced: int = 0
    """The id of the collection that has the name until then."""
    options: CollectionOptions | None = None
    schema: SchemaRecord | None = None
    """None, here and in `options`, keeps what it has."""
    is_validated: bool = False
    """Whether its documents must satisfy `schema`."""
    dropped_indexes: tuple[int, ...] = ()
    key_fields: tuple[str, ...] = ()
    """See `IndexesRecord`."""
    search_indexes: tuple[IndexRecord, ...] = ()
    """The new ones. They are not staged, because a search would use their analyzers."""
    backfill: AttributeBackfill | None = None
    """Set while its existing documents may lack defaults of `schema`."""
    interim: SchemaRecord | None = None
    """What they satisfy meanwhile, if that is less than `schema`."""


class StagedGraph(msgspec.Struct, frozen=True):
    """A graph as it is to be published."""

    name: str
    record: GraphRecord
    is_validated: bool


class SchemaChangeRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """A schema change as stored. One that has ended keeps only the fields up to `error`."""

    state: State
    started_ms: int
    label: str = ""
    violations: tuple[ConstraintViolation, ...] = ()
    error: str = ""
    user: str = ""
    is_lenient: bool = False
    collections: tuple[StagedCollection, ...] = ()
    graphs: tuple[StagedGraph, ...] = ()
    dropped: tuple[str, ...] = ()
    dropped_graphs: tuple[str, ...] = ()
    held: tuple[str, ...] = ()
    """The present names of the collections that nothing else may change."""
    ids: dict[str, int] = {}
    """By their final names, the collections that its definitions mention."""
    fenced: tuple[int, ...] = ()
    """While finishing: the collection ids whose writers must have seen the publication."""
    obsolete: tuple[int, ...] = ()
    """While finishing: the collection ids whose data is to be removed."""
    proven: tuple[tuple[int, str], ...] = ()
    """While finishing: each collection id whose documents satisfy the named graph, or without a name its schema."""

    @property
    def is_active(self) -> bool:
        """Whether it has not ended."""
        return self.state not in ("done", "failed", "canceled")

    @property
    def is_cancelable(self) -> bool:
        """Whether it is neither published nor given up."""
        return self.state in ("loading", "building", "validating")


SchemaChange: TypeAlias = Entry[SchemaChangeRecord]
"""A cached change, named by its id."""


class StagedSchema(NamedTuple):
    """A schema that the documents of a collection must satisfy before it is published."""

    schema: Schema
    backfill: AttributeBackfill | None
    """With one, a document that does not conform is judged as if it had the defaults."""
    dropped_indexes: tuple[int, ...]
    keys: Sequence[ForeignKey]
    interim: SchemaRecord | None

    @staticmethod
    def of(collection: StagedCollection, keys: Iterable[ForeignKey] = ()) -> StagedSchema | None:
        """Return that of a collection, if it is validated. `keys` are the foreign keys of its change."""
        if collection.schema is None or not collection.is_validated:
            return None
        schema = Schema(collection.schema, 0)
        schema.is_edge_schema = collection.model == "graph"
        own = [key for key in keys if key.child == collection.id] if collection.backfill else []
        return StagedSchema(schema, collection.backfill, collection.dropped_indexes, own, collection.interim)


class _Definition(NamedTuple):
    id: int
    schema: Schema | None


def foreign_keys_of(change: SchemaChange) -> list[ForeignKey]:
    """Return the foreign keys that a change validates. They restrict, because nothing may cascade yet."""
    record = change.record
    schemas = {one.name: Schema(one.schema, 0) for one in record.collections if one.schema and one.is_validated}
    collections = {name: _Definition(number, schemas.get(name)) for name, number in record.ids.items()}
    graphs = [Graph(change.namespace, one.name, one.record, 0) for one in record.graphs if one.is_validated]
    keys = collect_keys(change.namespace, collections, graphs)
    return [dataclasses.replace(key, on_delete=OnDelete.RESTRICT, is_staged=True) for key in keys]


def conflict(detail: str) -> ThemisServerError:
    """Return a schema_change_conflict error."""
    return ThemisServerError(ErrorCode.SCHEMA_CHANGE_CONFLICT, detail)


def staging_name(change_id: str, position: int, name: str) -> str:
    """Return the name that a new collection has until its publication."""
    return f"_staged.{change_id.rpartition('-')[2]}.{position}.{name}"[:_NAME_MAX]


def refuse_staging_name(name: str) -> None:
    """Keep a client that still loads from creating the staging collection of an ended change again."""
    if found := _STAGING_NAME.match(name):
        detail = f"there is no staging collection {name!r}: the job schema_change-{found[1]} has ended"
        raise ThemisServerError(ErrorCode.COLLECTION_NOT_FOUND, detail)


class SchemaChanges:
    """The cached records, and what follows from the unfinished ones."""

    def __init__(self) -> None:
        self.records = Registry(
            "/catalog/schema_changes/", SchemaChangeRecord, "schema change", ErrorCode.JOB_NOT_FOUND
        )
        self.active: dict[str, SchemaChange] = {}
        """By key."""
        self.staging: set[int] = set()
        """The ids of the staging collections."""
        self.building: dict[int, str] = {}
        """By collection id, the change that builds its staged indexes."""
        self.sealed: set[int] = set()
        """The ids of the staging collections that take no more writes."""
        self.schemas: dict[int, StagedSchema] = {}
        """By id, those of live collections, from the validation until the change ends."""
        self.published_at = FIFOCache[int, int](_REMEMBERED_MAX)
        """By id, the revision that has published a loaded collection. An older snapshot has a part of it."""
        self._holders: dict[str, str] = {}
        self._proofs = FIFOCache[tuple[int, str], int](_REMEMBERED_MAX)

    def apply(self, key: str, data: bytes | None, revision: int) -> str:
        """Follow a change of a record; return its namespace."""
        self.records.apply(key, data, revision)
        namespace, _, name = key.removeprefix(self.records.root).partition("/")
        self.active.pop(key, None)
        if (change := self.records.in_namespace(namespace).get(name)) is not None and change.record.is_active:
            self.active[key] = change
            for proven in change.record.proven:
                self._proofs[proven] = revision
            for one in change.record.collections if change.record.state == "finishing" else ():
                if one.is_loaded and self.published_at.get(one.id) is None:
                    self.published_at[one.id] = revision
        self._holders = {held: own for own, one in self.active.items() for held in _held_keys(one)}
        unpublished = self._collections("building", "validating", "discarding")
        self.sealed = {one.id for one in unpublished if one.staging_name}
        self.staging = self.sealed | {one.id for one in self._collections("loading")}
        building = [one for one in self.active.values() if one.record.state == "building"]
        self.building = {collection.id: one.name for one in building for collection in one.record.collections}
        self.schemas = {}
        for change in self.active.values():
            if change.record.state in ("validating", "finishing"):
                live = [one for one in change.record.collections if not one.staging_name]
                keys = foreign_keys_of(change) if any([one.backfill for one in live]) else []
                self.schemas |= {one.id: staged for one in live if (staged := StagedSchema.of(one, keys)) is not None}
        return namespace

    def _collections(self, *states: State) -> Iterator[StagedCollection]:
        for change in self.active.values():
            if change.record.state in states:
                yield from change.record.collections

    def visible(self, collections: Mapping[str, Collection]) -> dict[str, Collection]:
        """Return some collections without the staging collections of changes, which no listing shows."""
        return {
            name: one for name, one in collections.items() if not one.record.staged_for or one.id not in self.staging
        }

    def with_staged_keys(self, namespace: str, live: list[ForeignKey]) -> list[ForeignKey]:
        """Return the foreign keys of a namespace, and the staged ones that those do not imply."""
        changes = [
            one for one in self.active.values() if (one.namespace, one.record.state) == (namespace, "validating")
        ]
        implied = set(map(_meaning, live)) if changes else ()
        return [*live, *[key for one in changes for key in foreign_keys_of(one) if _meaning(key) not in implied]]

    def require_unheld(self, compared: Container[str]) -> None:
        """Refuse a transaction that compares the key of a held collection or graph, but not that of its holder."""
        for key in compared if self._holders else ():
            if (holder := self._holders.get(key)) is not None and holder not in compared:
                kind = "graph" if key.startswith(GRAPHS) else "collection"
                raise conflict(
                    f"the {kind} {key.rpartition('/')[2]!r} is part of the schema change {self.active[holder].name}; "
                    "wait for that job, or cancel it"
                )

    def proves(self, collection_id: int, graph: str, revision: int) -> bool:
        """Whether a change has found all documents to satisfy a revision of their schema, or of a graph."""
        return revision <= (self._proofs.get((collection_id, graph)) or 0)

    def awaits_backfill(self, collection_id: int) -> bool:
        """Whether the documents of a collection may still lack the defaults of its published schema."""
        staged = self.schemas.get(collection_id)
        if staged is None or staged.backfill is None:
            return False
        return any([one.id == collection_id for one in self._collections("finishing")])

    def pending_backfill(self, collection: Collection) -> AttributeBackfill | None:
        """Return the backfill of a collection that has its new schema. A node sees that before the change's record."""
        staged = self.schemas.get(collection.id)
        if staged is None or collection.schema is None or collection.schema.encoded != staged.schema.encoded:
            return None
        return staged.backfill

    def announced(self, collection: Collection) -> SchemaRecord | None:
        """Return the schema for clients and backups. It requires an attribute only once its backfill has ended."""
        if collection.schema is None or not collection.schema.is_enforced:
            return None
        interim = None if self.pending_backfill(collection) is None else self.schemas[collection.id].interim
        return interim or collection.schema.record

    def forget_proofs(self) -> None:
        """Have the shards validate for themselves, because documents may have been lost."""
        self._proofs = FIFOCache(_REMEMBERED_MAX)


def _held_keys(change: SchemaChange) -> Iterable[str]:
    record = change.record
    graphs = [*record.dropped_graphs, *[one.name for one in record.graphs]]
    yield from [f"{COLLECTIONS}{change.namespace}/{name}" for name in record.held]
    yield from [f"{GRAPHS}{change.namespace}/{name}" for name in graphs]


def _meaning(key: ForeignKey) -> object:
    return key.child, key.fields, frozenset(key.parents.items()), key.primary_key
