"""Plans the catalog transaction that gives retained collections their names back. It touches no data."""

from __future__ import annotations

from collections.abc import Container, Iterator
from typing import Final, Literal, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import running_jobs
from themis_server.metadata.catalog.catalog import Catalog, Collection, stored_ids
from themis_server.metadata.catalog.drops import Definition, Drop, Retained
from themis_server.metadata.catalog.foreign_keys import ForeignKey, collect_keys
from themis_server.metadata.catalog.graphs import Graph, GraphRecord
from themis_server.metadata.catalog.keys import collection_key, indexes_key, namespace_key, schema_key
from themis_server.metadata.catalog.records import IndexesRecord, NamespaceId, PendingFence
from themis_server.metadata.catalog.registry import marker_key
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, SchemaRecord
from themis_server.metadata.ddl.foreign_key_changes import new_supporting_index, supporting_index
from themis_server.metadata.ddl.namespace_reattachment import restore_namespace
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.query.policies.narrowing import describe_narrowing, narrowed
from themis_server.security.role_history import read_policy
from themis_server.storage.placement import slot_of
from themis_server.storage.references import EDGE_ENDPOINTS

_NO_INDEXES: Final = IndexesRecord()


class Reattachment(msgspec.Struct, frozen=True, omit_defaults=True):
    """What is to come back. It is stored in the record of a job."""

    tenant: NamespaceId
    restored: tuple[int, ...] = ()
    """The ids of retained collections."""
    removed: tuple[int, ...] = ()
    """The ids of live collections that are dropped in turn."""
    namespace_drop: str = ""
    """The key of the drop whose namespace comes back."""
    new_name: str = ""
    """For that namespace, or else for the one restored collection."""
    names: dict[int, str] = {}
    """The names that the restored collections had in the state that is wanted."""

    def name_of(self, source: Retained) -> str:
        """Return the name that a collection comes back under. That of an earlier `new_name` ended with its undo."""
        if self.new_name and not self.namespace_drop:
            return self.new_name
        member = source.member
        return self.names.get(member.id, member.name) if source.drop.record.kind == "undo" else member.name


class Obstacle(msgspec.Struct, frozen=True, array_like=True):
    """Why a collection, or something of it, cannot be as it was."""

    collection: str
    kind: Literal["name", "changed", "child", "parent", "placement", "exposed"]
    detail: str
    key: str = ""


class _Link(NamedTuple):
    """A foreign key that comes back, or gets another parent."""

    child: str
    name: str


class Plan:
    """The transaction for the catalog as it is now, without what has an obstacle, and without its own record.

    Raises:
        ThemisServerError: history_unavailable if a collection is not retained; index_limit; an exclusion by a job.
    """

    def __init__(
        self, catalog: Catalog, wanted: Reattachment, staying: Container[int], now_ms: int, skew_ms: int = 0
    ) -> None:
        """`staying` has the ids among `wanted.removed` that have changed too much to go."""
        self._skew_ms = skew_ms
        self._catalog = catalog
        self._wanted = wanted
        self._now_ms = now_ms
        self.namespace = (wanted.namespace_drop and wanted.new_name) or wanted.tenant.name
        self.creates_namespace = False
        self.attached: list[Collection] = []
        self.detached: list[Collection] = []
        self.obstacles: list[Obstacle] = []
        self.notes: list[str] = []
        self.unproven: list[ForeignKey] = []
        """The foreign keys between collections that were apart, so that a child may have lost its parent."""
        self.graphs: dict[str, GraphRecord] = {}
        """Those that it writes."""
        self.compares: dict[str, int] = {}
        self.operations: list[Put | Delete] = []
        self._live = catalog.collections.get(self.namespace, {})
        self._sources: dict[str, Retained] = {}
        """By the names that they get."""
        self._changed: dict[str, Definition] = {}
        """By name, the definitions that it writes."""
        self._links: set[_Link] = set()
        self._slot: int | None = None
        self.collections: dict[str, Collection] = {}
        """By name, as they are afterwards."""
        if (wanted.restored or wanted.removed or wanted.namespace_drop) and self._place_namespace():
            self._choose(staying)
            self._link_children()
            self._link_graphs()
            self._write()

    def _place_namespace(self) -> bool:
        """Add the operations on the namespace; return whether collections can come back to it."""
        catalog, wanted, name = self._catalog, self._wanted, self.namespace
        found = catalog.namespaces.get(name)
        is_copy = bool(wanted.namespace_drop and wanted.new_name)
        if found is not None and not is_copy and found.record.created_ms == wanted.tenant.created_ms:
            # Changes of foreign keys compare this record, so none can commit on a check that this one outdates.
            record, self.compares[namespace_key(name)] = found.record, found.revision
            self.operations.append(_put(namespace_key(name), record))
        elif (drop := catalog.drops.by_key.get(wanted.namespace_drop)) is None or not drop.record.namespace_definition:
            raise _unavailable(f"the namespace {name} has been dropped")
        elif found is not None:
            self.obstacles.append(Obstacle(name, "name", "another namespace has this name"))
            return False
        else:
            record, self.creates_namespace = drop.record.namespace_definition.record, True
            extras, self.notes = restore_namespace(catalog, drop.record.namespace_definition, wanted.tenant.name, name)
            self.compares |= extras.compares
            self.operations += extras.puts
        self._slot = record.slot
        self.operations.append(Put(marker_key(name), b"{}"))
        return True

    def _choose(self, staying: Container[int]) -> None:
        wanted = self._wanted
        going = {one.name: one for one in self._live.values() if one.id in wanted.removed and one.id not in staying}
        names = set[str]()
        for number in [one for one in wanted.restored if one not in self._catalog.by_id]:
            if (source := self._catalog.drops.retained.get(number)) is None:
                raise _unavailable("the data of a dropped collection has been purged")
            names.add(name := wanted.name_of(source))
            if slot_of(number) != self._slot:
                self.obstacles.append(Obstacle(name, "placement", "the namespace has been converted since the drop"))
                going.pop(name, None)
            elif name in self._sources or (name in self._live and name not in going):
                is_changed = name in self._live and self._live[name].id in staying
                why = "it has changed since" if is_changed else "another collection has this name"
                self.obstacles.append(Obstacle(name, "name", why))
            elif why := self._exposure(source, name):
                self.obstacles.append(Obstacle(name, "exposed", why))
                going.pop(name, None)
            else:
                self._sources[name], self._changed[name] = source, self._returning(source)
        for one in self._live.values():
            if one.id in staying and one.name not in names:
                is_series = one.record.model == "timeseries"
                why = "the history cannot tell whether it has got points" if is_series else "it has changed"
                self.obstacles.append(Obstacle(one.name, "changed", f"{why} since it came back; drop it yourself"))
        if needed := list(dict.fromkeys(self._needed(going))):
            self.obstacles += needed
            going = {name: one for name, one in going.items() if name in self._sources}
        self.detached = list(going.values())
        running_jobs.require_allowed(self._catalog, "truncate", self.detached)
        self._live = {name: one for name, one in self._live.items() if name not in going}

    def _exposure(self, source: Retained, name: str) -> str:
        """Say which role would see what it could not read before the drop; empty if none would."""
        access, time_ms = self._catalog.access, source.drop.record.time_ms
        for role, definition in access.roles.get(self.namespace, {}).items() if name == source.member.name else ():
            history, now = access.role_histories[self.namespace, role], read_policy(definition, name)
            for then in history.policies(name, time_ms - self._skew_ms, time_ms + self._skew_ms):
                if now and then and (change := describe_narrowing(now, narrowed(now, then))):
                    return f"the role {role} may see more of it than before; use --as NAME, or first let it {change}"
        return ""

    def _returning(self, source: Retained) -> Definition:
        if source.member.erased:
            self.notes.append(f"documents of {self._wanted.name_of(source)} that stay erased: {source.member.erased:,}")
        if self.namespace == self._wanted.tenant.name:
            return source.definition
        # The keys of a change log derive from the name of its namespace.
        return replace(source.definition, record=replace(source.definition.record, change_log=None))

    def _needed(self, going: dict[str, Collection]) -> Iterator[Obstacle]:
        """Yield the collections that would leave a foreign key without its child or its parent."""
        keys, ids = self._catalog.foreign_keys, {one.id for one in going.values()}
        for name, one in going.items():
            for key in (
                () if name in self._sources else [*keys.by_parent.get(one.id, ()), *keys.by_child.get(one.id, ())]
            ):
                if key.graph or key.child not in ids:
                    yield Obstacle(name, "child", f"it cannot be dropped again, because it is needed by {key}")

    def _definition(self, name: str) -> Definition | None:
        """Return that of the collection which has a name afterwards."""
        if name in self._changed or (live := self._live.get(name)) is None:
            return self._changed.get(name)
        indexes = self._catalog.indexes.get(live.id)
        self.compares[collection_key(live)] = live.revision
        self.compares[schema_key(live)] = 0 if live.schema is None else live.schema.revision
        return Definition(
            live.record,
            None if indexes is None else indexes.record,
            None if live.schema is None else live.schema.record,
        )

    def _link_children(self) -> None:
        names = {one.id: name for name, one in self._live.items()}
        names |= {one.member.id: name for name, one in self._sources.items()}
        for name, source in self._sources.items():
            if (schema := source.definition.schema) is not None:
                parents = source.drop.record.parents
                keys = [
                    replace(key, references=names.get(parents.get(key.references, 0), key.references))
                    for key in schema.foreign_keys
                ]
                self._link(name, keys, {key.name for key in keys})
        returning: dict[str, list[ForeignKeyRecord]] = {}
        for drop in self._drops():
            for child, key in drop.record.referrers:
                if child in names and key.references in self._sources:
                    returning.setdefault(names[child], []).append(key)
        for name, live in self._live.items():
            keys = [] if live.schema is None else list(live.schema.record.foreign_keys)
            keys += [key for key in returning.get(name, ()) if key.name not in {one.name for one in keys}]
            if affected := {key.name for key in keys if key.references in self._sources}:
                self._link(name, keys, affected)

    def _link(self, child: str, keys: list[ForeignKeyRecord], affected: set[str]) -> None:
        """Give a collection these foreign keys, except the `affected` ones whose parents do not fit."""
        kept = []
        for key in keys:
            if key.name not in affected:
                kept.append(key)
            elif why := _misfit(key, self._definition(key.references)):
                self.obstacles.append(Obstacle(child, "parent", f"its foreign key {key.name!r} refers to {why}"))
            else:
                kept.append(replace(key, index=self._index(child, key.fields, key.name, key.index)))
                self._links.add(_Link(child, key.name))
        definition = self._definition(child)
        assert definition is not None
        schema = definition.schema or SchemaRecord()
        if kept and schema.schema is None:  # it was dropped together with the foreign key
            schema = replace(schema, schema={})
        schema = replace(schema, foreign_keys=tuple(kept), is_fenced=schema.is_fenced or bool(kept))
        self._changed[child] = replace(definition, schema=schema)

    def _index(self, child: str, fields: tuple[str, ...], name: str, known: int = 0) -> int:
        """Return the number of an index by which a foreign key finds its children; add one if there is none."""
        definition = self._definition(child)
        assert definition is not None
        record = definition.indexes or _NO_INDEXES
        candidates = sorted(record.indexes, key=lambda one: known not in (one.number, one.predecessor))
        if (index := supporting_index(candidates, fields)) is None:
            index = replace(new_supporting_index(record, fields, name, self._now_ms), is_legacy=False)
            record = replace(record, next_number=index.number + 1, indexes=(*record.indexes, index))
            self._changed[child] = replace(definition, indexes=record)
        return index.number

    def _link_graphs(self) -> None:
        live = self._catalog.graphs.in_namespace(self.namespace)
        graphs = {name: one.record for name, one in live.items() if one.record.integrity and self._concerns(one.record)}
        for drop in self._drops():
            for name, record in drop.record.graphs.items():
                if not (self.creates_namespace or self._concerns(record)):
                    continue
                if name in live and live[name].revision != drop.revision:
                    self.notes += [f"the graph {name} has changed since, and stays"] * (live[name].record != record)
                elif record.integrity and not all(map(self._definition, _members(record))):
                    self.notes.append(f"the graph {name} is left out, because one of its collections is")
                else:
                    graphs[name] = record
        for name, record in graphs.items():
            edges = list(record.edges)
            for at, one in enumerate(edges if record.integrity else ()):
                numbers = [self._index(one.collection, (end,), end.lstrip("_")) for end in EDGE_ENDPOINTS]
                edges[at] = replace(one, indexes=tuple(numbers))
            self.graphs[name] = replace(record, edges=tuple(edges))
            self.compares[self._catalog.graphs.key(self.namespace, name)] = live[name].revision if name in live else 0

    def _concerns(self, graph: GraphRecord) -> bool:
        return not self._sources.keys().isdisjoint(_members(graph))

    def _drops(self) -> list[Drop]:
        """Return the drops that something comes back from."""
        drops = {one.drop.record.key: one.drop for one in self._sources.values()}
        if self.creates_namespace:
            drops[self._wanted.namespace_drop] = self._catalog.drops.by_key[self._wanted.namespace_drop]
        return list(drops.values())

    def _write(self) -> None:
        catalog, after = self._catalog, dict(self._live)
        compares, removals = catalog.drop_operations(self.detached)
        replaced = {one.name: one for one in self.detached}
        named: list[Put | Delete] = []
        for name, definition in self._changed.items():
            collection = after[name] = definition.as_collection(self.namespace, name)
            stored = catalog.indexes.get(collection.id)
            # A shard indexes the ends of edges by the name of the namespace that came with the indexes.
            is_moved = self.namespace != self._wanted.tenant.name
            if definition.indexes is not None and (is_moved or stored is None or stored.record != definition.indexes):
                self.compares[indexes_key(collection)] = 0 if stored is None else stored.revision
                self.operations.append(_put(indexes_key(collection), definition.indexes))
            if definition.schema is not None:
                self.operations.append(_put(schema_key(collection), definition.schema))
            if name in self._sources:
                old = replaced.get(name)
                fence = None if old is None else PendingFence(tuple(stored_ids([old])), is_retained=True)
                self.compares[collection_key(collection)] = 0
                named.append(_put(collection_key(collection), replace(definition.record, pending_fence=fence)))
                self.attached.append(collection)
        self.compares |= compares
        # A node that has seen a part of the transaction must not have a name without its schema and its indexes.
        self.operations += [*named, *[one for one in removals if one.key not in {put.key for put in named}]]
        self.operations += [_put(catalog.graphs.key(self.namespace, name), one) for name, one in self.graphs.items()]
        self._release({one.id for one in self.attached})
        graphs = [Graph(self.namespace, name, record, 0) for name, record in self.graphs.items()]
        self.unproven = [key for key in collect_keys(self.namespace, after, graphs) if self._was_apart(key)]
        self.collections = after

    def _release(self, ids: set[int]) -> None:
        """Take what comes back out of the records that retain it."""
        for drop in self._drops():
            record = drop.record
            dropped = tuple([replace(one, definition=None) if one.id in ids else one for one in record.dropped])
            record = replace(record, dropped=dropped, namespace_definition=None)
            self.compares[record.key] = drop.revision
            self.operations.append((record if record.is_retaining else record.purged("")).put())

    def _was_apart(self, key: ForeignKey) -> bool:
        if not key.graph and _Link(key.child_name, key.name) not in self._links:
            return False
        sources = [self._sources.get(name) for name in (key.child_name, *key.parents)]
        return None in sources or len({one.drop.record.write_id for one in sources if one is not None}) > 1


def _misfit(key: ForeignKeyRecord, parent: Definition | None) -> str:
    if parent is None or parent.record.model == "timeseries":
        return f"{key.references}, which has been dropped; undo that drop first"
    if key.referenced_fields not in ((), () if parent.schema is None else parent.schema.primary_key):
        return f"{', '.join(key.referenced_fields)} of {key.references}, which has another primary key now"
    return ""


def _members(graph: GraphRecord) -> tuple[str, ...]:
    return *graph.edge_collections, *graph.vertex_collections


def _unavailable(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, detail)


def _put(key: str, record: msgspec.Struct) -> Put:
    return Put(key, msgspec.json.encode(record))
