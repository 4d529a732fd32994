"""Foreign keys: which document refers to which, and which collections are linked.

A foreign key comes from the schema of the child collection, or from a graph with integrity, whose edges refer to their
ends. It always refers to the parent's key, so a parent is found without an index. Children are found by the values in
an index, so a reference counts only in one of the few `spellings` that can be derived from the parent.
"""

from __future__ import annotations

import dataclasses
import re
import unicodedata
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property, partial
from itertools import repeat
from typing import Any, Final, Protocol

import msgspec
import orjson

from themis_server._generated.names import InvalidName, key_of
from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.indexes.secondary.entries import value_at
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.metadata.catalog.graphs import Graph
from themis_server.metadata.catalog.schemas import Schema
from themis_server.schema.cascades import OnDelete
from themis_server.schema.keys import (
    InvalidPrimaryKey,
    hashed_uuid,
    key_of_text,
    key_of_values,
    key_parts,
    key_text,
)
from themis_server.storage import exact_json
from themis_server.storage.references import EDGE_ENDPOINTS, UUID_CHARACTERS, canonical_reference

_INTEGER: Final = re.compile(r"0|-?[1-9][0-9]{0,253}")
_SHOWN_MAX: Final = 300


class InvalidReference(ValueError):
    """The referring fields of a document hold something that cannot refer to any parent."""


class Reference(msgspec.Struct, frozen=True, gc=False):
    """A document's reference to a parent."""

    parent: bytes
    """4 bytes of collection id and 16 of uuid."""
    values: tuple[Any, ...]
    """As the supporting index has them."""
    id: str
    """The parent's `_id`, as the document writes it."""


@dataclass(frozen=True, eq=False)
class ForeignKey:
    """A foreign key, with its collections resolved."""

    name: str
    namespace: str
    child: int
    child_name: str
    fields: tuple[str, ...]
    parents: Mapping[str, int]
    """Collection ids by name. Only the end of an edge may have several."""
    on_delete: OnDelete
    index: int
    """The number of the child collection's index on `fields`."""
    revision: int
    """The catalog revision of the schema or graph that defines it."""
    primary_key: tuple[str, ...] = ()
    """Of the parent, if the foreign key refers to that."""
    graph: str = ""
    is_staged: bool = False
    """Whether a schema change has yet to publish it. Writers obey it, and only that change validates it."""
    has_legacy_index: bool = True

    def encode(self, value: Any) -> bytes:
        """Return a value as the entries of its index have it."""
        return encode_sortable(value, self.has_legacy_index)

    def __str__(self) -> str:
        """Return what an error message calls it."""
        if self.graph:
            return f"the integrity of graph {self.graph!r}"
        return f"foreign key {self.name!r} of collection {self.child_name!r}"

    @cached_property
    def _paths(self) -> list[list[str]]:
        return [path.split(".") for path in self.fields]

    def values(self, document: Mapping[str, Any]) -> tuple[Any, ...]:
        """Return what a child has in the referring fields."""
        return tuple(map(value_at, repeat(document), self._paths))

    def reference(self, document: Mapping[str, Any]) -> Reference | None:
        """Return what a child refers to; None if a field is null or missing. Raises `InvalidReference`."""
        return self.reference_of(self.values(document))

    def valid_reference(self, document: bytes | None) -> Reference | None:
        """Return what a child (JSON) refers to; None also if its fields can refer to nothing."""
        try:
            return None if document is None else self.reference(exact_json.decode_value(document))
        except InvalidReference:
            return None

    def holds(self, reference: Reference, document: bytes | None) -> bool:
        """Whether a child (JSON) has a reference, in the same spelling."""
        return (found := self.valid_reference(document)) is not None and found.values == reference.values

    def removal_patch(self) -> bytes:
        """Return the merge patch that removes a child's reference."""
        patch: dict[str, Any] = {}
        for path in self.fields:
            *outer, last = path.split(".")
            members = patch
            for name in outer:
                members = members.setdefault(name, {})
            members[last] = None
        return orjson.dumps(patch)

    def reference_of(self, values: tuple[Any, ...]) -> Reference | None:
        """Like `reference`, for the values of the referring fields."""
        if self.graph:
            return self._endpoint(values[0])
        if None in values:
            return None
        text = key_of_values(values)
        if text is None:
            raise InvalidReference(f"{', '.join(self.fields)} must hold strings or integers, not {_shown(values)}")
        try:
            uuid = (key_of_text if self.primary_key else key_of)(text).uuid
        except InvalidName as error:
            raise InvalidReference(f"{', '.join(self.fields)} must hold a key, but {error}") from None
        ((name, collection),) = self.parents.items()
        return Reference(collection.to_bytes(4) + uuid_to_bytes(uuid), values, f"{name}/{text}")

    def _endpoint(self, value: Any) -> Reference:
        canonical = canonical_reference(value, self.namespace) if isinstance(value, str) else None
        name, _, uuid = (canonical or "").partition("/")
        if name not in self.parents:
            allowed = " or ".join(self.parents)
            raise InvalidReference(f"{self.fields[0]} must name a document in {allowed}, not {_shown([value])}")
        written = f"{name}/{uuid}" if value.startswith("urn:") else value
        return Reference(self.parents[name].to_bytes(4) + uuid_to_bytes(uuid), (canonical,), written)

    def spellings(self, parent: bytes, name: str, document: bytes) -> list[set[Any]]:
        """Return the values by which each field can refer to a parent, given its entity key, name and document."""
        uuid = uuid_from_bytes(parent[4:])
        if self.graph:
            collection = int.from_bytes(parent[:4])
            return [{f"{text}/{uuid}" for text, number in self.parents.items() if number == collection}]
        text = name or self._derived_text(uuid, document)
        spell = partial(_spellings, is_normalized=bool(name) or text is None or hashed_uuid(text) != uuid)
        if len(self.fields) == 1:
            return [{uuid, uuid.upper(), *(() if text is None else spell(text))}]
        parts = key_parts(text or "")
        return list(map(spell, parts)) if len(parts) == len(self.fields) else [set() for _ in self.fields]

    def _derived_text(self, uuid: str, document: bytes) -> str | None:
        """Return the key text of a row without a name: it is not a valid one, or the primary key came later."""
        if not self.primary_key:
            return None
        try:
            text = key_text(exact_json.decode_value(document), self.primary_key)
        except InvalidPrimaryKey:
            return None
        key = key_of_text(text)
        if key.uuid != uuid:
            return None
        return key.name or (text if hashed_uuid(text) == uuid else None)

    def matches(self, reference: Reference, name: str, document: bytes) -> bool:
        """Whether a reference is spelled so that deleting its parent, which has this name and document, finds it."""
        if name and not self.graph and len(reference.values) == 1 and _is_spelled(reference.values[0], name):
            return True
        spellings = self.spellings(reference.parent, name, document)
        return all([value in allowed for value, allowed in zip(reference.values, spellings, strict=True)])

    def needs_stored_name(self, reference: Reference) -> bool:
        """Whether a reference would stop matching if its parent were deleted and stored again by its uuid."""
        if self.graph or self.primary_key:
            return False
        # Only a uuid matches without a name.
        value = reference.values[0]
        return value.__class__ is not str or len(value) != UUID_CHARACTERS or not self.matches(reference, "", b"")


def _is_spelled(value: Any, name: str) -> bool:
    """Whether a value is a name as it stands, which is the usual one of its `_spellings`."""
    return value.__class__ in (str, int) and str(value) == name


def _spellings(text: str, *, is_normalized: bool) -> set[Any]:
    if _INTEGER.fullmatch(text):
        return {text, int(text)}
    return {text, unicodedata.normalize("NFD", text)} if is_normalized else {text}


def _shown(values: Sequence[Any]) -> str:
    return ", ".join([exact_json.encode(value).decode() for value in values])[:_SHOWN_MAX]


@dataclass
class ForeignKeys:
    """All foreign keys of one state of the catalog, by collection id."""

    by_child: dict[int, list[ForeignKey]] = field(default_factory=dict)
    by_parent: dict[int, list[ForeignKey]] = field(default_factory=dict)
    by_namespace: dict[str, list[ForeignKey]] = field(default_factory=dict)

    def updated(self, current: Mapping[str, list[ForeignKey]]) -> ForeignKeys:
        """Return a copy in which some namespaces have these keys; this object if they have them already."""
        changed = {
            name: keys for name, keys in current.items() if _fields(keys) != _fields(self.by_namespace.get(name, []))
        }
        if not changed:
            return self
        copy = ForeignKeys(dict(self.by_child), dict(self.by_parent), dict(self.by_namespace))
        for name, keys in changed.items():  # no key refers to another namespace
            for old in copy.by_namespace.pop(name, ()):
                copy.by_child.pop(old.child, None)
                for parent in old.parents.values():
                    copy.by_parent.pop(parent, None)
            for key in keys:
                copy.by_namespace.setdefault(name, []).append(key)
                copy.by_child.setdefault(key.child, []).append(key)
                for parent in key.parents.values():
                    copy.by_parent.setdefault(parent, []).append(key)
        return copy

    def covers(self, collection: int) -> bool:
        """Whether a collection holds children or parents."""
        return collection in self.by_child or collection in self.by_parent

    def referring_to(self, entity_key: bytes) -> Sequence[ForeignKey]:
        """Return the foreign keys under which an entity may have children."""
        return self.by_parent.get(int.from_bytes(entity_key[:4]), ())

    def parents_of(self, child: int) -> set[int]:
        """Return the collections that a collection refers to."""
        return {parent for key in self.by_child.get(child, ()) for parent in key.parents.values()}

    def definitions(self) -> set[tuple[int, int]]:
        """Return each child collection with the revision of each schema or graph that gives it foreign keys."""
        return {(key.child, key.revision) for child in self.by_child for key in self.published(child)}

    def published(self, child: int) -> list[ForeignKey]:
        """Return the foreign keys of a collection that are not staged."""
        return [key for key in self.by_child.get(child, ()) if not key.is_staged]

    def defined_at(self, revision: int, children: Iterable[int]) -> list[ForeignKey]:
        """Return the foreign keys that the schema or graph of a catalog revision gives some collections."""
        return [key for child in children for key in self.by_child.get(child, ()) if key.revision == revision]


def _fields(keys: list[ForeignKey]) -> list[list[object]]:
    return [[getattr(key, one.name) for one in dataclasses.fields(key)] for key in keys]


class _Collection(Protocol):
    @property
    def id(self) -> int: ...

    @property
    def schema(self) -> Schema | None: ...


def collect_keys(namespace: str, collections: Mapping[str, _Collection], graphs: Iterable[Graph]) -> list[ForeignKey]:
    """Return the foreign keys of a namespace. While it is being dropped, some may be missing."""
    of_graphs = [key for graph in graphs for key in _keys_of_graph(graph, collections)]
    return [*_keys_of_schemas(namespace, collections), *of_graphs]


def _keys_of_schemas(namespace: str, collections: Mapping[str, _Collection]) -> Iterator[ForeignKey]:
    for name, child in collections.items():
        if (schema := child.schema) is None:
            continue
        for key in schema.record.foreign_keys:
            if key.references in collections:
                yield ForeignKey(
                    key.name,
                    namespace,
                    child.id,
                    name,
                    key.fields,
                    {key.references: collections[key.references].id},
                    key.on_delete,
                    key.index,
                    schema.revision,
                    key.referenced_fields,
                )


def _keys_of_graph(graph: Graph, collections: Mapping[str, _Collection]) -> Iterator[ForeignKey]:
    for edges in graph.record.edges:
        if graph.record.integrity and edges.collection in collections:
            for end, vertices, index in zip(EDGE_ENDPOINTS, (edges.begins, edges.ends), edges.indexes, strict=True):
                yield ForeignKey(
                    graph.name,
                    graph.namespace,
                    collections[edges.collection].id,
                    edges.collection,
                    (end,),
                    {name: collections[name].id for name in vertices if name in collections},
                    OnDelete.CASCADE,
                    index,
                    graph.revision,
                    graph=graph.name,
                )
