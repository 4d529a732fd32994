"""Adds schemas, indexes and graphs to loaded collections.

A constraint can hold in the source and not here, as when two decimals round to one double, or exceed a limit. It is
then left out and named, and the others stay.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress

from msgspec.structs import replace

from themis import BadRequest, Conflict, NotFound, ThemisClient
from themis_cli.schema.changes import apply_definition
from themis_cli.schema.definitions import (
    CollectionDefinition,
    GraphDefinition,
    NamespaceDefinition,
    SchemaDefinition,
    fetch_schema,
    set_schema,
)
from themis_cli.schema.errors import SchemaError, reason_of
from themis_cli.schema.validation import Report

__all__ = ["add_constraints", "add_graphs"]


def add_constraints(
    client: ThemisClient, wanted: dict[str, CollectionDefinition], report: Report, *, validate: bool
) -> Iterator[str]:
    """Apply definitions. Yields what is refused, and removes it from `wanted`. Raises SchemaError."""
    reduced: set[str] = set()
    while (error := _refusal(client, NamespaceDefinition(wanted), report, validate=validate)) is not None:
        match error.location:
            case (_, name, "indexes", index) if any(one.name == index for one in wanted[name].indexes):
                yield f"index {index} of {name}: {_reason(error)}"
                wanted[name] = replace(wanted[name], indexes=[one for one in wanted[name].indexes if one.name != index])
                with suppress(NotFound):  # only a failed build is listed
                    client.drop_index(name, index)
            case (_, name) if name not in reduced and (schema := wanted[name].schema) is not None:
                reduced.add(name)
                yield from _reduce_schema(client, wanted, name, schema, report)
            case _:
                raise error


def add_graphs(client: ThemisClient, graphs: Mapping[str, GraphDefinition], report: Report) -> Iterator[str]:
    """Create graphs, and yield the omissions."""
    for name, graph in graphs.items():
        if (error := _refusal(client, NamespaceDefinition({}, {name: graph}), report)) is not None:
            yield f"graph {name}: {_reason(error)}"


def _reduce_schema(
    client: ThemisClient, wanted: dict[str, CollectionDefinition], name: str, schema: SchemaDefinition, report: Report
) -> Iterator[str]:
    """Add the parts of a refused schema to its primary key one by one, and keep those that hold."""
    keys = schema.foreign_keys or []
    for parent in {key.references or name for key in keys}:
        if fetch_schema(client, parent) is None:
            set_schema(client, parent, SchemaDefinition({}, wanted[parent].primary_key))
    parts = {
        "schema": SchemaDefinition(schema.schema, generated=schema.generated),
        **{f"check {check}": SchemaDefinition({}, checks={check: aql}) for check, aql in schema.checks.items()},
        **{f"foreign key {key.name}": SchemaDefinition({}, foreign_keys=[key]) for key in keys},
    }
    kept = SchemaDefinition({}, schema.primary_key)
    set_schema(client, name, kept)
    for what, part in parts.items():
        extended = _union(kept, part)
        trial = NamespaceDefinition({name: CollectionDefinition(wanted[name].model, schema=extended)})
        if (error := _refusal(client, trial, report)) is None:
            kept = extended
            continue
        reason = _reason(error) if error.__cause__ else f"{client.get_schema(name).violations:,} of its rows violate it"
        set_schema(client, name, kept)
        yield f"{what} of {name}: {reason}"
    wanted[name] = replace(wanted[name], schema=kept)


def _union(first: SchemaDefinition, second: SchemaDefinition) -> SchemaDefinition:
    return replace(
        first,
        schema=first.schema | second.schema,
        checks=first.checks | second.checks,
        generated=first.generated | second.generated,
        foreign_keys=[*(first.foreign_keys or ()), *(second.foreign_keys or ())] or None,
    )


def _refusal(
    client: ThemisClient, wanted: NamespaceDefinition, report: Report, *, validate: bool = True
) -> SchemaError | None:
    """Apply definitions. Returns an error that they or the rows cause, and raises any other."""
    try:
        apply_definition(client, wanted, report, validate=validate)
    except SchemaError as error:
        if not isinstance(error.__cause__, BadRequest | Conflict | None):
            raise
        return error
    return None


def _reason(error: SchemaError) -> str:
    return reason_of(error.__cause__ if isinstance(error.__cause__, BadRequest | Conflict) else error)
