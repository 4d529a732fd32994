"""Applies the plan of a schema file step by step, where the server cannot stage it. That is not atomic.

So the order is a safe one: a unique index is dropped only while its successor holds, and a failure is undone.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from msgspec.structs import replace

from themis import NotFound, ThemisClient, ThemisError
from themis_cli.schema import steps
from themis_cli.schema.changes import run_steps
from themis_cli.schema.defects import has_effect
from themis_cli.schema.definitions import CollectionDefinition, IndexDefinition, NamespaceDefinition, fetch_namespace
from themis_cli.schema.errors import SchemaError, reason_of
from themis_cli.schema.planner import Plan, plan_changes
from themis_cli.schema.validation import Report, wait_for_unique_indexes, wait_for_validation

__all__ = ["apply_stepwise"]

_SUFFIX: Final = ".next"
_NAME_CHARS_MAX: Final = 63


def apply_stepwise(
    client: ThemisClient, current: NamespaceDefinition, declared: NamespaceDefinition, plan: Plan, report: Report
) -> None:
    """Run a plan, and wait until the declared definitions hold. Raises SchemaError."""
    successors = list(_successors(current, declared))
    try:
        for name, index in successors:
            _build_beside(client, name, index, report)
        run_steps(client, plan.changes, report)
        wait_for_validation(client, declared, report)
    except SchemaError as error:
        if error.location:  # else it is the caller's `report` that ends the run, as when another has taken over
            raise SchemaError(f"{error}\n{_undo(client, current, plan, report)}", error.location) from error.__cause__
        raise
    except KeyboardInterrupt:
        report(_undo(client, current, plan, report))
        raise
    run_steps(client, plan.cleanup, report)
    for name, index in successors:
        with suppress(NotFound):  # the plan drops one that a killed run has left
            client.drop_index(name, _temporary(index).name)


def _successors(current: NamespaceDefinition, declared: NamespaceDefinition) -> Iterator[tuple[str, IndexDefinition]]:
    """Yield the unique indexes that need the name of another, each with its collection."""
    for name, wanted in declared.collections.items():
        existing = current.collections[name].indexes if name in current.collections else []
        replaced = {index.name for index in existing if index.unique and index not in wanted.indexes}
        yield from ((name, index) for index in wanted.indexes if index.unique and index.name in replaced)


def _temporary(index: IndexDefinition) -> IndexDefinition:
    return replace(index, name=index.name[: _NAME_CHARS_MAX - len(_SUFFIX)] + _SUFFIX)


def _build_beside(client: ThemisClient, name: str, index: IndexDefinition, report: Report) -> None:
    """Build it under another name, since an index cannot be renamed."""
    beside = CollectionDefinition("document", indexes=[_temporary(index)])
    try:
        run_steps(client, [steps.create_index(name, _temporary(index))], report)
        wait_for_unique_indexes(client, NamespaceDefinition({name: beside}), report)
    except SchemaError as error:
        raise SchemaError(
            str(error), error.location and ("collections", name, "indexes", index.name)
        ) from error.__cause__


def _undo(client: ThemisClient, old: NamespaceDefinition, plan: Plan, report: Report) -> str:
    """Restore the definitions that a plan changes; return a sentence on the outcome."""
    touched = {step.target[:2] for step in plan.changes}
    try:
        report("Undoing the steps.")
        now = fetch_namespace(client, including=old.collections) or NamespaceDefinition({})
        # A new collection stays, because it may have been written to.
        restored = {
            name: old.collections.get(name, CollectionDefinition(one.model))
            for name, one in now.collections.items()
            if ("collections", name) in touched
        }
        graphs = {name: one for name, one in now.graphs.items() if ("graphs", name) not in touched}
        graphs |= {name: one for name, one in old.graphs.items() if ("graphs", name) in touched}
        reverse = plan_changes(now, NamespaceDefinition(now.collections | restored, graphs))
        run_steps(client, reverse.changes, report)
        wait_for_unique_indexes(client, NamespaceDefinition(restored), report)
        run_steps(client, reverse.cleanup, report)
        for name in restored:
            failed = [one for one in client.list_indexes(name) if one.state == "failed" and not has_effect(one)]
            run_steps(client, [steps.drop_index(name, index.name) for index in failed], report)
    except ThemisError as error:
        return f"The steps could not be undone: {reason_of(error)}\nApply this file or the earlier one again."
    return "The earlier definitions are restored; new collections stay."
