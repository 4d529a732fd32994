"""The steps of a schema change. Each is one request, with a description for the person who reviews it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from decimal import Decimal
from typing import Any, cast

import msgspec
from msgspec.structs import asdict, replace

from themis import AlreadyExists, ThemisClient
from themis_cli import exact_json
from themis_cli.schema.definitions import (
    CollectionDefinition,
    GraphDefinition,
    IndexDefinition,
    SchemaDefinition,
    set_schema,
)
from themis_cli.schema.errors import Location

__all__ = [
    "Step",
    "alter_options",
    "alter_schema",
    "comparable",
    "create_collection",
    "create_graph",
    "create_index",
    "create_namespace",
    "differences",
    "drop_collection",
    "drop_graph",
    "drop_index",
    "json_text",
]


class Step(msgspec.Struct, frozen=True):
    """One change to the catalog.

    Attributes:
        target: What it changes: a graph, a role, a collection, or the `options`, `schema` or `indexes` of one.
        location: The part of a schema file that asks for it.
        details: The values that it adds (+), changes (~) and removes (-).
        is_drop: Whether it removes a collection, an index, a graph or a constraint, even for a moment.
    """

    summary: str
    run: Callable[[ThemisClient], object]
    target: Location = ()
    location: Location = ()
    details: Sequence[str] = ()
    is_drop: bool = False

    def __str__(self) -> str:
        return "\n    ".join([self.summary, *self.details])


def create_namespace() -> Step:
    """Create the client's namespace."""

    def run(client: ThemisClient) -> None:
        with suppress(AlreadyExists):  # created concurrently
            client.create_namespace(client.namespace)

    return Step("create the namespace", run)


def create_collection(name: str, wanted: CollectionDefinition) -> Step:
    """Create a collection with its options."""
    options = msgspec.to_builtins(wanted.options)
    return Step(
        f"create {wanted.model} collection {name}",
        lambda client: client.create_collection(name, wanted.model, **options),
        ("collections", name),
        ("collections", name),
        list(differences({}, options)),
    )


def alter_options(name: str, old: dict[str, Any], new: dict[str, Any]) -> Iterator[Step]:
    """Change the options of a collection, if they differ."""
    if changed := {option: value for option, value in new.items() if value != old[option]}:
        yield Step(
            f"change the options of {name}",
            lambda client: client.alter_collection(name, **changed),
            ("collections", name, "options"),
            ("collections", name, "options"),
            list(differences(old, new)),
        )


def drop_collection(name: str) -> Step:
    """Drop a collection."""
    return Step(
        f"drop collection {name} and all its data",
        lambda client: client.drop_collection(name),
        ("collections", name),
        is_drop=True,
    )


def alter_schema(name: str, old: SchemaDefinition | None, new: SchemaDefinition | None) -> Iterator[Step]:
    """Set or drop the schema of a collection, if it differs."""
    details = list(differences(_members(name, old), _members(name, new)))
    if not details and (old is None) == (new is None):
        return
    dropped = ["the schema"] if new is None else sorted(_constraints(old) - _constraints(new))
    yield Step(
        f"drop {', '.join(dropped)} of {name}" if dropped else f"set the schema of {name}",
        lambda client: set_schema(client, name, new),
        ("collections", name, "schema"),
        ("collections", name),
        details,
        is_drop=bool(dropped),
    )


def create_index(collection: str, index: IndexDefinition) -> Step:
    """Start to build an index."""
    arguments = index.arguments()
    options = {
        name: value for name, value in arguments.items() if name not in ("name", "type", "fields", "expressions")
    }
    return Step(
        f"create {index.type} index {index.name} on {collection} ({', '.join(index.fields)})",
        lambda client: client.create_index(collection, **arguments, wait=False),
        ("collections", collection, "indexes"),
        ("collections", collection, "indexes", index.name),
        list(differences({}, options)),
    )


def drop_index(collection: str, name: str, *, is_drop: bool = True) -> Step:
    """Drop an index."""
    return Step(
        f"drop index {name} of {collection}",
        lambda client: client.drop_index(collection, name),
        ("collections", collection, "indexes"),
        ("collections", collection, "indexes", name),
        is_drop=is_drop,
    )


def create_graph(name: str, graph: GraphDefinition) -> Step:
    """Create a graph."""
    options = {option: value for option, value in asdict(graph).items() if value or option == "edge_definitions"}
    return Step(
        f"create graph {name}",
        lambda client: client.create_graph(name, **options),
        ("graphs", name),
        ("graphs", name),
        list(differences({}, options)),
    )


def drop_graph(name: str) -> Step:
    """Drop a graph, and keep its collections."""
    return Step(f"drop graph {name}", lambda client: client.drop_graph(name), ("graphs", name), is_drop=True)


def _constraints(schema: SchemaDefinition | None) -> set[str]:
    if schema is None:
        return set()
    return {
        *(["the JSON Schema"] if schema.schema else []),
        *([f"primary key ({', '.join(schema.primary_key)})"] if schema.primary_key else []),
        *(f"check {name}" for name in schema.checks),
        *(f"generator {name}" for name in schema.generated),
        *(f"foreign key {key.name}" for key in schema.foreign_keys or ()),
    }


def _members(collection: str, schema: SchemaDefinition | None) -> dict[str, Any]:
    members = asdict(schema or SchemaDefinition({}))
    keys = [asdict(replace(key, references=key.references or collection)) for key in members["foreign_keys"] or ()]
    if not members["primary_key"]:
        del members["primary_key"]
    if members["primary_key_index"] is None:
        del members["primary_key_index"]
    return {**members, "foreign_keys": {key.pop("name"): key for key in keys}}


def differences(old: dict[str, Any], new: dict[str, Any], prefix: str = "") -> Iterator[str]:
    """Yield a line for each value that is added (+), changed (~) or removed (-)."""
    for name in {**old, **new}:
        path = prefix + name
        if name not in new:
            yield f"- {path}: {json_text(old[name])}"
        elif name not in old and path == "schema.properties" and new[name]:
            yield from differences({}, new[name], f"{path}.")  # a line for each column
        elif name not in old:
            yield f"+ {path}: {json_text(new[name])}"
        elif isinstance(old[name], dict) and isinstance(new[name], dict):
            yield from differences(old[name], new[name], f"{path}.")
        elif comparable(old[name]) != comparable(new[name]):
            yield f"~ {path}: {json_text(old[name])} -> {json_text(new[name])}"


def comparable(value: object) -> object:
    """Return a value that compares as in JSON. Python takes true for 1, and ignores digits beyond a float's."""
    if isinstance(value, dict):
        return {name: comparable(member) for name, member in cast("dict[str, object]", value).items()}
    if isinstance(value, list):
        return [comparable(item) for item in cast("list[object]", value)]
    if isinstance(value, bool):
        return (value,)
    return Decimal(repr(value)) if isinstance(value, float) else value


def json_text(value: object) -> str:
    """Return a value as one line of JSON."""
    return msgspec.json.format(exact_json.encode(value), indent=0).decode()
