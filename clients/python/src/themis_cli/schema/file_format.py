"""The structure of a schema file. Its keys are the arguments of the SDK's calls, and everything is listed by name."""

from __future__ import annotations

import hashlib
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from copy import copy
from typing import Any, Final, Literal, TypeAlias, TypeVar, cast, get_args, get_origin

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
from themis_cli.schema.directives import ALLOW_DROP, arguments_of, is_atomic
from themis_cli.schema.errors import Location, SchemaError, suggestion
from themis_cli.schema.json_values import members_of
from themis_cli.schema.keywords import KEYWORDS, unknown_keywords
from themis_cli.schema.yaml_text import YamlDocument, format_yaml

__all__ = ["DROP", "Entries", "SchemaFile", "definitions_of", "entries_of", "format_file"]

Entries: TypeAlias = dict[str, dict[str, Any]]
"""Definitions as a file spells them, by section and name."""

_S = TypeVar("_S", bound=msgspec.Struct)
DROP: Final = "drop"
_SECTIONS: Final = ("collections", "graphs", "roles")
_BLOCK_DEPTH: Final = 3
"""Each column, index and foreign key gets a line of its own."""


class _Sections(msgspec.Struct):
    collections: dict[str, Any] = {}
    graphs: dict[str, Any] = {}
    roles: dict[str, Any] = {}


class _File(_Sections):
    alter: dict[str, Any] = {}
    drop: list[str] = []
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
        entries: Its whole definitions by their location, or `drop` in place of one.
        alterations: Likewise the parts of definitions under `alter`.
        drops: The paths under `drop`.
        has_roles: False if it leaves the roles as they are.
    """

    def __init__(self, name: str, text: str) -> None:
        self.name, self.checksum = name, hashlib.sha256(text.encode()).hexdigest()
        self._document = YamlDocument(name, text)
        if not self._document.value:  # such as the output of a failed dump, which must not mean "drop everything"
            raise SchemaError(f"{name} is empty; an empty namespace is written as `collections: {{}}`")
        self._allowed_drops, self.is_atomic = set(map(_escaped, arguments_of(ALLOW_DROP, text))), is_atomic(text)
        self.alterations: dict[Location, Any] = {}
        with self.locating_errors():
            file = _convert(self._document.value, _File, ())
            self.entries, self.drops = _by_location(file, ()), file.drop
            alterations = _by_location(_convert(file.alter, _Sections, ("alter",)), ("alter",))
            for at, entry in alterations.items():
                if at in self.entries:
                    raise SchemaError(f"{at[1]} is both defined and altered; keep one of the two", ("alter", *at))
                if not isinstance(entry, dict):
                    raise SchemaError(f"{at[1]} must be a mapping with what changes, not {entry!r:.60}", ("alter", *at))
                _check_no_drop(entry, at)
            self.alterations = alterations
            for at, entry in (self.entries | alterations).items():
                if at[0] == "collections":
                    _check_collection(entry, at, file.custom_keywords)
            defined = {at: entry for at, entry in self.entries.items() if entry != DROP}
            definitions_of({key: {at[1]: one for at, one in defined.items() if at[0] == key} for key in _SECTIONS})
        self.has_roles = "roles" in self._document.value or "roles" in file.alter
        self.has_roles |= any(path.startswith("roles") for path in self.drops)

    def allows_drop(self, path: str) -> bool:
        """Whether it has the line that consents to a drop, also as a terminal without Unicode prints that."""
        return _escaped(path) in self._allowed_drops

    def without_roles(self) -> SchemaFile:
        """Return the part that a user who is no admin can plan."""
        part = copy(self)
        part.entries = {at: entry for at, entry in self.entries.items() if at[0] != "roles"}
        part.alterations = {at: entry for at, entry in self.alterations.items() if at[0] != "roles"}
        part.drops, part.has_roles = [path for path in self.drops if not path.startswith("roles")], False
        return part

    @contextmanager
    def locating_errors(self) -> Generator[None]:
        """Begin the message of a SchemaError with its place in this file."""
        try:
            yield
        except SchemaError as error:
            at = ("alter", *error.location) if error.location[:2] in self.alterations else error.location
            raise SchemaError(f"{self._document.place_of(at)}: {error}") from error.__cause__


def definitions_of(entries: Entries) -> tuple[NamespaceDefinition, dict[str, RoleDefinition]]:
    """Convert the entries of all sections. Raises SchemaError with a location."""
    collections = {name: _collection(one, ("collections", name)) for name, one in entries["collections"].items()}
    graphs = {name: _graph(one, ("graphs", name)) for name, one in entries["graphs"].items()}
    roles = {name: _role(one, ("roles", name)) for name, one in entries["roles"].items()}
    return NamespaceDefinition(collections, graphs), roles


def _escaped(path: str) -> bytes:
    return path.encode("ascii", "backslashreplace")


def _by_location(sections: _Sections, at: Location) -> dict[Location, Any]:
    named = (one for section in _SECTIONS for one in _named(getattr(sections, section), (*at, section)))
    return {place[-2:]: entry for entry, place in named}


def _check_no_drop(entry: Any, at: Location) -> None:
    """Under `alter`, the word would be taken for a value, such as the text of a check."""
    for key, member in entry.items():
        if member == DROP and key not in ("const", "default", "description", "title"):
            remedy = f"list it at the top of the file, as in drop: [{'.'.join((*at, key))}]"
            raise SchemaError(f"alter does not drop {key}; {remedy}", ("alter", *at, key))
        if isinstance(member, dict) and key not in ("const", "default"):
            _check_no_drop(member, (*at, key))


def _check_collection(entry: Any, at: Location, custom_keywords: list[str]) -> None:
    if at[1] == MIGRATIONS:
        raise SchemaError(f"{MIGRATIONS} belongs to themis migrate; leave it out", at)
    if entry == DROP and is_system_collection(at[1]):
        raise SchemaError(f"{at[1]} is a system collection, which no file drops; leave it out", at)
    for location in unknown_keywords(members_of(entry).get("schema"), (*at, "schema")):
        if (keyword := location[-1]) not in custom_keywords:
            remedy = suggestion(keyword, KEYWORDS, "check its indentation.")
            raise SchemaError(
                f"{keyword} is not a JSON Schema keyword; {remedy} List your own under custom_keywords", location
            )


def _named(entries: dict[str, Any], location: Location) -> Iterator[tuple[Any, Location]]:
    for name, value in entries.items():
        try:
            check_name(name, "name")
        except ConfigurationError as error:
            raise SchemaError(str(error), (*location, name)) from None
        yield value, (*location, name)


def _collection(value: object, at: Location) -> CollectionDefinition:
    entry = _convert(value, _Collection, at)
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
        "custom_keywords": sorted({at[-1] for at in unknown_keywords(schemas)}),
        **entries_of(definition, roles),
    }
    return format_yaml({key: value for key, value in sections.items() if value or key == "collections"}, _BLOCK_DEPTH)


def entries_of(definition: NamespaceDefinition, roles: dict[str, RoleDefinition]) -> Entries:
    """Return definitions as a file spells them."""
    return {
        "collections": {name: _collection_entry(definition, name) for name in sorted(definition.collections)},
        "graphs": msgspec.to_builtins(dict(sorted(definition.graphs.items()))),
        "roles": msgspec.to_builtins(roles),
    }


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
