"""Adds definitions to a namespace step by step. Unlike a staged change, that accepts documents which violate them."""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from themis import ApiError, ThemisClient
from themis_cli.schema.definitions import NamespaceDefinition, fetch_namespace
from themis_cli.schema.errors import SchemaError, reason_of
from themis_cli.schema.planner import plan_changes
from themis_cli.schema.validation import wait_for_indexes

__all__ = ["apply_definition"]


def apply_definition(client: ThemisClient, wanted: NamespaceDefinition) -> None:
    """Add definitions, keep whatever they do not mention, and wait for their unique indexes.

    Raises SchemaError, which the server's error causes if there is one.
    """
    current = fetch_namespace(client, wanted.collections)
    steps = plan_changes(current and _mentioned(current, wanted), wanted)
    if drops := [step.summary for step in steps if step.is_drop]:
        raise SchemaError(f"the namespace has conflicting definitions; use another, or first {' and '.join(drops)}")
    for step in steps:
        try:
            step.run(client)
        except ApiError as error:
            raise SchemaError(f"cannot {step.summary}: {reason_of(error)}", step.location or step.target) from error
    unique = [(name, index.name) for name, one in wanted.collections.items() for index in one.indexes if index.unique]
    wait_for_indexes(client, unique, lambda _: None)


def _mentioned(current: NamespaceDefinition, wanted: NamespaceDefinition) -> NamespaceDefinition:
    """Hide from the planner what it must not remove.

    An index that differs is hidden too. It may only be spelled differently, and creating it again lets the server tell.
    """
    collections = dict(current.collections)
    for name, old in current.collections.items():
        new = wanted.collections[name]
        options = {option: old.effective_options[option] for option in msgspec.to_builtins(new.options)}
        collections[name] = replace(
            old,
            options=replace(new.options, **options),
            schema=new.schema and old.schema,
            indexes=[index for index in old.indexes if index in new.indexes],
        )
    return NamespaceDefinition(
        collections, {name: one for name, one in current.graphs.items() if name in wanted.graphs}
    )
