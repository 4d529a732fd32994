"""Runs the steps of a schema change."""

from __future__ import annotations

from collections.abc import Iterable

import msgspec
from msgspec.structs import replace

from themis import ApiError, ThemisClient
from themis_cli.schema.definitions import NamespaceDefinition, fetch_namespace
from themis_cli.schema.errors import SchemaError, reason_of
from themis_cli.schema.planner import plan_changes
from themis_cli.schema.steps import Step
from themis_cli.schema.validation import Report, wait_for_unique_indexes, wait_for_validation

__all__ = ["apply_definition", "run_steps"]


def run_steps(client: ThemisClient, steps: Iterable[Step], report: Report) -> None:
    """Report and run each step. Raises SchemaError, caused by the server's error, at the first that fails."""
    for step in steps:
        report(str(step))
        try:
            step.run(client)
        except ApiError as error:
            raise SchemaError(f"cannot {step.summary}: {reason_of(error)}", step.location or step.target) from error


def apply_definition(
    client: ThemisClient, wanted: NamespaceDefinition, report: Report, *, validate: bool = True
) -> None:
    """Add definitions to the client's namespace, and keep whatever they do not mention. Raises SchemaError.

    Without `validate`, only unique indexes are waited for, and existing documents may violate a schema.
    """
    current = fetch_namespace(client, wanted.collections)
    steps = plan_changes(current and _mentioned(current, wanted), wanted).steps
    if drops := [step.summary for step in steps if step.is_drop]:
        raise SchemaError(f"the namespace has conflicting definitions; use another, or first {' and '.join(drops)}")
    run_steps(client, steps, report)
    if validate:
        wait_for_validation(client, wanted, report)
    else:
        wait_for_unique_indexes(client, wanted, report)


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
