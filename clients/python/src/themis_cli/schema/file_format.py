"""The structure of a schema file. Its keys are the arguments of the SDK's calls, and everything is listed by name."""

from __future__ import annotations

import hashlib
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from typing import Any, Final, Literal, TypeVar, cast, get_args, get_origin

import msgspec
from msgspec.structs import asdict, replace

from themis import ConfigurationError
from themis._core.options import check_name
from themis._flows.provisioning import has_expressions
from themis._generated.models import CollectionOptionsChange, EdgeDefinition, Model
from themis_cli.schema.definitions import (
    MIGRATIONS,
    CollectionDefinition,
    GraphDefinition,
    IndexDefinition,
    NamespaceDefinition,
    PolicyDefinition,
    RoleDefinition,
    SavedForeignKey,
    SchemaDefinition,
    is_system_collection,
)
from themis_cli.schema.errors import Location, SchemaError, suggestion
from themis_cli.schema.keywords import KEYWORDS, unknown_keywords
from themis_cli.schema.yaml_text import YamlDocument, format_yaml

__all__ = ["SchemaFile", "format_file"]

_S = TypeVar("_S", bound=msgspec.Struct)
_DROP: Final = "drop"
_BLOCK_DEPTH: Final = 3
"""Each column, index and foreign key gets a line of its own."""


class _File(msgspec.Struct):
    collections: dict[str, Any] = {}
    graphs: dict[str, Any] = {}
    roles: dict[str, Any] | msgspec.UnsetType = msgspec.UNSET
    custom_keywords: list[str] = []


class _Collection(msgspec.Struct):
    model: Model
    options: dict[str, Any] = {}
    primary_key: list[str] = []
    primary_key_index: bool | None = None
    schema: dict[str, Any] | None = None
    checks: dict[str, Any] = {}
    generated: dict[str, Any] = {}
    foreign_keys: dict[str, Any] = {}
    indexes: dict[str, Any] = {}


class _Graph(msgspec.Struct):
    edge_definitions: list[Any]
    orphan_collections: list[str] = []
    integrity: bool = False


class _Role(msgspec.Struct):
    allow: list[str] = []
    collections: dict[str, Any] = {}


class SchemaFile:
    """A parsed schema file. Raises SchemaError with the line and column.

    Attributes:
        checksum: That of its text.
        mentioned: The locations of its collections, graphs and roles, including those that it marks with `drop`.
        roles: None if it has no such section, and so leaves the roles as they are.
    """

    def __init__(self, name: str, text: str) -> None:
        self.name, self.checksum = name, hashlib.sha256(text.encode()).hexdigest()
        self._document = YamlDocument(name, text)
        if not self._document.value:  # such as the output of a failed dump, which must not mean "drop everything"
            raise SchemaError(f"{name} is empty; an empty namespace is written as `collections: {{}}`")
        with self.locating_errors():
            file = _convert(self._document.value, _File, ())
            collections = list(_named(file.collections, ("collections",)))
            graphs = list(_named(file.graphs, ("graphs",)))
            roles = [] if file.roles is msgspec.UNSET else list(_named(file.roles, ("roles",)))
            if MIGRATIONS in file.collections:
                raise SchemaError(f"{MIGRATIONS} belongs to themis migrate; leave it out", ("collections", MIGRATIONS))
            for value, at in collections:
                if value == _DROP and is_system_collection(at[-1]):
                    raise SchemaError(f"{at[-1]} is a system collection, which no file drops; leave it out", at)
            self.mentioned = {at for _, at in collections + graphs + roles}
            declared = {at[-1]: _role(value, at) for value, at in roles if value != _DROP}
            self.roles = None if file.roles is msgspec.UNSET else declared
            self.definition = NamespaceDefinition(
                {at[-1]: _collection(value, at, file.custom_keywords) for value, at in collections if value != _DROP},
                {at[-1]: _graph(value, at) for value, at in graphs if value != _DROP},
            )

    @contextmanager
    def locating_errors(self) -> Generator[None]:
        """Begin the message of a SchemaError with its place in this file."""
        try:
            yield
        except SchemaError as error:
            raise SchemaError(f"{self._document.place_of(error.location)}: {error}") from error.__cause__


def _named(entries: dict[str, Any], location: Location) -> Iterator[tuple[Any, Location]]:
    for name, value in entries.items():
        try:
            check_name(name, "name")
        except ConfigurationError as error:
            raise SchemaError(str(error), (*location, name)) from None
        yield value, (*location, name)


def _collection(value: object, at: Location, custom_keywords: list[str]) -> CollectionDefinition:
    entry = _convert(value, _Collection, at)
    for location in unknown_keywords(entry.schema, (*at, "schema")):
        if (keyword := location[-1]) not in custom_keywords:
            remedy = suggestion(keyword, KEYWORDS, "check its indentation.")
            raise SchemaError(
                f"{keyword} is not a JSON Schema keyword; {remedy} List your own under custom_keywords", location
            )
    keys = [_foreign_key(*named) for named in _named(entry.foreign_keys, (*at, "foreign_keys"))]
    schema = SchemaDefinition(
        entry.schema or {}, entry.primary_key, entry.checks, entry.generated, keys or None, entry.primary_key_index
    )
    return CollectionDefinition(
        entry.model,
        _convert(entry.options, CollectionOptionsChange, (*at, "options")),
        None if entry.schema is None and schema == SchemaDefinition({}) else schema,
        [_index(*named) for named in _named(entry.indexes, (*at, "indexes"))],
    )


def _foreign_key(value: object, at: Location) -> SavedForeignKey:
    key = _convert(value, SavedForeignKey, at, name=at[-1])
    if not key.references:
        raise SchemaError(f"{key.name} needs the key references, with the name of the parent collection", at)
    return replace(key, references=None) if key.references == at[1] else key


def _index(value: object, at: Location) -> IndexDefinition:
    return _convert(value, IndexDefinition, at, name=at[-1], type="persistent", expressions=True)


def _graph(value: object, at: Location) -> GraphDefinition:
    entry = _convert(value, _Graph, at)
    edges = [
        _convert(one, EdgeDefinition, (*at, "edge_definitions", str(position)))
        for position, one in enumerate(entry.edge_definitions)
    ]
    return GraphDefinition(edges, entry.orphan_collections, entry.integrity)


def _role(value: object, at: Location) -> RoleDefinition:
    entry = _convert(value, _Role, at)
    policies = _named(entry.collections, (*at, "collections"))
    return RoleDefinition(entry.allow, {where[-1]: _policy(one, where) for one, where in policies})


def _policy(value: object, at: Location) -> PolicyDefinition:
    policy = _convert(value, PolicyDefinition, at)
    for clause in ("where", "check"):
        if cast("dict[str, object]", value).get(clause, "") is None:
            raise SchemaError(f"{clause} must be a condition; leave it out to admit every document", (*at, clause))
    return policy


def _convert(value: object, kind: type[_S], at: Location, **defaults: object) -> _S:
    """Convert a mapping key by key, so that an error has the location of its key."""
    fields = {field.encode_name: field for field in msgspec.structs.fields(kind) if field.name != "name"}
    subject, known = ".".join(at) or "the file", ", ".join(fields)
    if not isinstance(value, dict):
        raise SchemaError(f"{subject} must be a mapping with keys out of {known}, not {value!r:.60}", at)
    arguments = dict(defaults)
    for key, member in cast("dict[str, object]", value).items():
        if key not in fields:
            remedy = suggestion(key, fields, f"check its indentation, or use one of {known}")
            raise SchemaError(f"unknown key {key} in {subject}; {remedy}", (*at, key))
        try:
            arguments[fields[key].name] = msgspec.convert(member, fields[key].type)
        except msgspec.ValidationError:
            raise SchemaError(f"{key} must be {_describe(fields[key].type)}, not {member!r:.60}", (*at, key)) from None
    if missing := [key for key, field in fields.items() if field.required and field.name not in arguments]:
        raise SchemaError(f"{subject} needs the key {missing[0]}: {_describe(fields[missing[0]].type)}", at)
    return kind(**arguments)


def _describe(kind: Any) -> str:
    if get_origin(kind) is Literal:
        return f"one of {', '.join(get_args(kind))}"
    if kind == list[str]:
        return "a list of strings, such as [a, b]"
    names: dict[Any, str] = {
        bool: "true or false",
        int: "a whole number",
        str: "a string",
        list: "a list",
        dict: "a mapping by name",
    }
    return names.get(get_origin(kind) or kind) or _describe(get_args(kind)[0])


def format_file(definition: NamespaceDefinition, roles: dict[str, RoleDefinition]) -> str:
    """Return the text of a schema file. It omits defaults, and does not depend on the order of creation."""
    schemas = [collection.schema.schema for collection in definition.collections.values() if collection.schema]
    sections = {
        "custom_keywords": sorted({location[-1] for location in unknown_keywords(schemas)}),
        "collections": {name: _collection_entry(definition, name) for name in sorted(definition.collections)},
        "graphs": msgspec.to_builtins(dict(sorted(definition.graphs.items()))),
        "roles": msgspec.to_builtins(roles),
    }
    return format_yaml({key: value for key, value in sections.items() if value or key == "collections"}, _BLOCK_DEPTH)


def _collection_entry(definition: NamespaceDefinition, name: str) -> dict[str, Any]:
    collection = definition.collections[name]
    schema = collection.schema or SchemaDefinition({})
    implied = [
        index
        for index in definition.implied_indexes(name)
        if [other for other in collection.indexes if other.supports(index.fields)] == [index]
    ]
    keys = [replace(key, references=key.references or name) for key in collection.foreign_keys]
    entry = _Collection(
        collection.model,
        msgspec.to_builtins(collection.options),
        schema.primary_key,
        schema.primary_key_index,
        schema.schema,
        dict(sorted(schema.checks.items())),
        dict(sorted(schema.generated.items())),
        _by_name(msgspec.to_builtins(keys)),
        _by_name([_index_entry(index) for index in collection.indexes if index not in implied]),
    )
    is_bare = collection.schema == SchemaDefinition({})
    return {
        key: value for key, value in asdict(entry).items() if value or value is False or (key == "schema" and is_bare)
    }


def _index_entry(index: IndexDefinition) -> dict[str, Any]:
    entry: dict[str, Any] = msgspec.to_builtins(
        replace(index, expressions=False, sparse=index.sparse and index.type != "ttl")
    )
    if index.type == "persistent":
        del entry["type"]
    if not index.expressions and (has_expressions(None, index.fields) or "(" in "".join(index.fields)):
        entry["expressions"] = False
    return entry


def _by_name(entries: list[dict[str, Any]]) -> dict[str, Any]:
    return {entry.pop("name"): entry for entry in sorted(entries, key=lambda entry: entry["name"])}
