"""The catalog as a backup holds it: the stored records, whose field names are a format already."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Annotated, Generic, TypeAlias, TypeVar

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from themis_server.metadata.catalog.access import AccessRecords, Mode, TokenRecord, UserRecord
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.graphs import GraphRecord
from themis_server.metadata.catalog.records import CollectionRecord, IndexesRecord, NamespaceRecord
from themis_server.metadata.catalog.registry import Registry
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.catalog.schemas import ForeignKeyRecord, SchemaRecord
from themis_server.metadata.ddl.indexes import record_of
from themis_server.security.roles import CustomRole

R = TypeVar("R", bound=msgspec.Struct)

Name: TypeAlias = Annotated[str, Meta(pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]


class CollectionDefinition(msgspec.Struct, frozen=True):
    """A collection with its indexes and schema."""

    namespace: Name
    name: Name
    record: CollectionRecord
    indexes: IndexesRecord
    schema: SchemaRecord | None

    @property
    def label(self) -> str:
        """The qualified name."""
        return f"{self.namespace}/{self.name}"


class NamedRecord(msgspec.Struct, Generic[R], frozen=True):
    """A graph or a saved query."""

    namespace: Name
    name: Name
    record: R


class Relationships(msgspec.Struct, frozen=True):
    """The foreign keys and graphs of a collection that is restored alone. The cluster decides which of them apply."""

    outgoing: tuple[ForeignKeyRecord, ...] = ()
    incoming: dict[Name, list[ForeignKeyRecord]] = {}
    """By the collection that has them."""
    graphs: dict[Name, GraphRecord] = {}


class Access(msgspec.Struct, frozen=True):
    """Users, custom roles and API tokens, with the hashes of their secrets. Sessions are left out."""

    users: dict[str, UserRecord]
    tokens: dict[str, TokenRecord] = {}
    removed: list[str] = []
    """The names of removed users, and the tombstones of roles."""
    mode: Mode = "open"
    roles: dict[Name, dict[Name, CustomRole]] = {}
    """By namespace and name."""

    def in_namespace(self, namespace: str) -> Access:
        """Return the roles of a namespace, and the users with grants in it, without their other grants."""
        users = {
            name: replace(user, grants=grants)
            for name, user in self.users.items()
            if (grants := tuple([grant for grant in user.grants if grant.namespace == namespace]))
        }
        tokens = {token_id: token for token_id, token in self.tokens.items() if token.user in users}
        roles = {name: named for name, named in self.roles.items() if name == namespace}
        return replace(self, users=users, tokens=tokens, roles=roles)


class Drop(msgspec.Struct, frozen=True):
    """A collection or a namespace as it was when it was dropped."""

    label: str
    """NAMESPACE/NAME, or NAMESPACE."""
    dropped_ms: int
    definitions: Definitions
    referrers: dict[Name, list[ForeignKeyRecord]] = {}
    """The foreign keys that other collections had to a dropped or replaced one, by their names."""

    @property
    def id(self) -> int:
        """That of its first collection."""
        return self.definitions.collections[0].record.id


class Definitions(msgspec.Struct, frozen=True):
    """Everything in the catalog."""

    namespaces: dict[Name, NamespaceRecord]
    collections: list[CollectionDefinition]
    graphs: list[NamedRecord[GraphRecord]] = []
    queries: list[NamedRecord[QueryRecord]] = []
    access: Access | None = None
    """None unless all nodes had release 0.5, since older ones keep no record of revocations."""
    drops: list[Drop] = []
    """Those that no earlier scheduled backup has, oldest first."""

    @property
    def all_collections(self) -> list[CollectionDefinition]:
        """The live collections and then the dropped ones, as the manifest lists them."""
        return [*self.collections, *[one for drop in self.drops for one in drop.definitions.collections]]

    def referrers_of(self, namespace: str, name: str) -> dict[str, list[ForeignKeyRecord]]:
        """Return the foreign keys of other collections to one, by their names."""
        return {
            one.name: keys
            for one in self.collections
            if one.namespace == namespace and one.name != name and one.schema is not None
            if (keys := [key for key in one.schema.foreign_keys if key.references == name])
        }

    def graphs_of(self, namespace: str, name: str) -> list[NamedRecord[GraphRecord]]:
        """Return the graphs that a collection is part of."""
        return [
            one
            for one in self.graphs
            if one.namespace == namespace and name in (*one.record.edge_collections, *one.record.vertex_collections)
        ]


def describe(catalog: Catalog) -> Definitions:
    """Return the definitions of all namespaces, except the staging collections of unfinished restores."""
    return _describe(catalog, sorted(catalog.namespaces), catalog.by_id.values())


def describe_part(catalog: Catalog, namespace: str, collections: Iterable[Collection]) -> Definitions:
    """Return the definitions of some collections, with their namespace and its graphs and saved queries."""
    return _describe(catalog, [namespace], collections)


def describe_access(records: AccessRecords, now_ms: int) -> Access:
    """Return the users, their valid API tokens, the roles and the access mode."""
    tokens = {
        token_id: token
        for token_id, token in records.tokens.items()
        if not token.is_session and now_ms < token.expires_ms and records.holder(token) is not None
    }
    removed = sorted(records.removed - records.users.keys())
    return Access(dict(records.users), tokens, removed, records.mode, _roles(records))


def _roles(records: AccessRecords) -> dict[str, dict[str, CustomRole]]:
    return {namespace: dict(named) for namespace, named in records.roles.items() if named}


def describe_drop(catalog: Catalog, namespace: str, name: str | None, now_ms: int) -> Drop | None:
    """Return what dropping a collection, or without a name a namespace, takes away; None if that has no data."""
    if name is None:
        definitions = _describe(catalog, [namespace], catalog.collections.get(namespace, {}).values())
        # Only the grants and roles: credentials come from the backup, which has seen later revocations.
        users = {user: replace(record, password=None) for user, record in catalog.access.users.items()}
        access = Access(users, roles=_roles(catalog.access)).in_namespace(namespace)
        drop = Drop(namespace, now_ms, replace(definitions, access=access))
    else:
        definitions = _describe(catalog, [namespace], [catalog.collection(namespace, name)])
        graphs = definitions.graphs_of(namespace, name)
        children = {key.child for key in catalog.foreign_keys.by_parent.get(catalog.collection(namespace, name).id, ())}
        referrers = _describe(catalog, [], [catalog.by_id[one] for one in children]).referrers_of(namespace, name)
        drop = Drop(f"{namespace}/{name}", now_ms, replace(definitions, graphs=graphs, queries=[]), referrers)
    return drop if definitions.collections else None


def _describe(catalog: Catalog, namespaces: list[str], collections: Iterable[Collection]) -> Definitions:
    described = [
        CollectionDefinition(
            one.namespace,
            one.name,
            replace(
                one.record,
                converted=None,
                change_log=None,
                is_truncated=False,
                backup_ms=0,
                restored_ms=0,
                pending_fence=None,
                cascades=tuple([delete.for_backup() for delete in one.record.cascades if delete.is_decided]),
            ),
            replace(record_of(catalog, one.id).published(), successor=None),
            catalog.schema_changes.announced(one),
        )
        for one in sorted(collections, key=lambda one: one.id)
        if not one.record.staged_for
    ]
    records = {name: replace(catalog.namespace(name).record, conversion=None) for name in namespaces}
    return Definitions(records, described, _records(namespaces, catalog.graphs), _records(namespaces, catalog.queries))


def _records(namespaces: list[str], registry: Registry[R]) -> list[NamedRecord[R]]:
    return [
        NamedRecord(namespace, name, entry.record)
        for namespace in namespaces
        for name, entry in sorted(registry.in_namespace(namespace).items())
    ]
