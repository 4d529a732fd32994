"""Plans and applies a schema file. The whole file is checked first, so that a typo changes nothing."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PurePath
from typing import TypeVar

import msgspec
from msgspec.structs import replace

from themis import BadRequest, ThemisClient
from themis._flows.calls import call_operation
from themis._generated.models import CollectionSchema, CollectionSchemaChange, IndexCreate
from themis_cli.schema.atomic import AtomicChange, await_earlier_runs, label_of
from themis_cli.schema.defects import find_defects
from themis_cli.schema.definitions import (
    CollectionDefinition,
    GraphDefinition,
    IndexDefinition,
    NamespaceDefinition,
    fetch_namespace,
)
from themis_cli.schema.errors import Location, SchemaError, suggestion
from themis_cli.schema.file_format import SchemaFile
from themis_cli.schema.planner import plan_changes
from themis_cli.schema.roles import apply_roles, checked_role, fetch_roles, plan_roles
from themis_cli.schema.steps import Step
from themis_cli.schema.validation import Report, wait_for_indexes

__all__ = ["FilePlan", "apply_file"]

_T = TypeVar("_T")


class FilePlan:
    """The steps that make the client's namespace match a file. Raises SchemaError with the place in the file.

    With `is_partial`, the collections, graphs and roles that the file does not mention stay as they are.
    """

    def __init__(self, client: ThemisClient, file: SchemaFile, *, is_partial: bool) -> None:
        self._client = client
        self._file = file
        with file.locating_errors():
            collections = {name: _checked(client, name, one) for name, one in file.definition.collections.items()}
            wanted = self._declared = replace(file.definition, collections=collections)
            current = fetch_namespace(client, including=collections)
            if current is not None and is_partial:
                wanted = NamespaceDefinition(
                    self._unmentioned("collections", current.collections) | wanted.collections,
                    self._unmentioned("graphs", current.graphs) | wanted.graphs,
                )
            self._current, self._wanted = current or NamespaceDefinition({}), wanted
            _check_foreign_keys(wanted)
            _check_graphs(self._current, wanted)
            steps = plan_changes(current, wanted)
            self.defects, drops = find_defects(client, self._current, self._declared)
            self._role_steps = self._plan_roles(exists=current is not None, is_partial=is_partial)
        self._schema_steps = steps + drops
        self.steps = self._schema_steps + self._role_steps

    def _plan_roles(self, *, exists: bool, is_partial: bool) -> list[Step]:
        if (declared := self._file.roles) is None:
            return []
        current = fetch_roles(self._client) if exists else {}
        wanted = {
            name: checked_role(self._client, name, role, current.get(name), self._wanted)
            for name, role in declared.items()
        }
        return plan_roles(current, (self._unmentioned("roles", current) if is_partial else {}) | wanted)

    def _unmentioned(self, section: str, entries: dict[str, _T]) -> dict[str, _T]:
        return {name: entry for name, entry in entries.items() if (section, name) not in self._file.mentioned}

    def apply(self, report: Report, *, allow_drop: bool) -> None:
        """Make the change, and wait until all that the file declares is built and validated."""
        with self._file.locating_errors():
            drops = "".join(f"\n  {step.summary}" for step in self.steps if step.is_drop)
            if drops and not allow_drop:
                raise SchemaError(f"the file was not applied, because these steps need --allow-drop:{drops}")
            targets = [step.target for step in self._schema_steps] + [one.target for one in self.defects if one.target]
            change = AtomicChange(self._current, self._wanted, targets)
            if targets:
                change.run(self._client, _label(self._file), map(str, self._schema_steps), report)
            apply_roles(self._client, self._role_steps, report)
            # Vector and full-text indexes are built after the publication, and a node may be unable to.
            searched = [
                (name, index.name)
                for name, one in self._declared.collections.items()
                for index in one.indexes
                if name in change.collections and index.type in ("vector", "fulltext")
            ]
            wait_for_indexes(self._client, searched, report)


def apply_file(client: ThemisClient, file: SchemaFile, report: Report, *, is_partial: bool, allow_drop: bool) -> None:
    """Make the client's namespace match a file, after the changes of earlier runs have ended. Raises SchemaError."""
    with file.locating_errors():
        await_earlier_runs(client, _label(file), report)
    FilePlan(client, file, is_partial=is_partial).apply(report, allow_drop=allow_drop)


def _label(file: SchemaFile) -> str:
    return label_of(PurePath(file.name).name, file.checksum)


def _checked(client: ThemisClient, name: str, collection: CollectionDefinition) -> CollectionDefinition:
    """Have the server validate a collection; return it with its indexes spelled as the server reports them."""
    at = ("collections", name)
    if collection.schema is not None:
        _check(client, "checkSchema", CollectionSchemaChange(**collection.schema.arguments(name)), CollectionSchema, at)
    indexes: list[IndexDefinition] = []
    for index in collection.indexes:
        body = replace(IndexCreate(**index.arguments()), expressions=index.expressions)
        checked = _check(client, "checkIndex", body, IndexDefinition, (*at, "indexes", index.name))
        if index.expressions and not checked.expressions and (calls := [one for one in index.fields if "(" in one]):
            raise SchemaError(
                f"{calls[0]} would be indexed as an attribute; correct the expression, or add expressions: false",
                (*at, "indexes", index.name, "fields"),
            )
        indexes.append(checked)
    is_constrained = collection.schema is not None or any(one.unique or one.scope == "global" for one in indexes)
    if collection.model == "timeseries" and is_constrained:
        raise SchemaError("a time series collection can have no schema, and no unique or global index", at)
    return replace(collection, indexes=indexes)


def _check(client: ThemisClient, operation: str, body: msgspec.Struct, result: type[_T], at: Location) -> _T:
    path = {"namespace": client.namespace, "collection": at[1]}
    flow = call_operation(client._core, operation, result, None, path=path, body=body)  # pyright: ignore[reportPrivateUsage]
    try:
        return client._run(flow)  # pyright: ignore[reportPrivateUsage]
    except BadRequest as error:
        pointer = [
            part.replace("~1", "/").replace("~0", "~") for part in error.problem.get("pointer", "").split("/")[1:]
        ]
        if (
            isinstance(body, CollectionSchemaChange)
            and body.foreign_keys
            and pointer[:1] == ["foreign_keys"]
            and pointer[1:]
        ):
            pointer[1] = body.foreign_keys[int(pointer[1])].name
        raise SchemaError(error.detail, (*at, *pointer)) from error


def _check_foreign_keys(wanted: NamespaceDefinition) -> None:
    for name, collection in wanted.collections.items():
        for key in collection.foreign_keys:
            at, subject = ("collections", name, "foreign_keys", key.name), f"the foreign key {key.name} of {name}"
            parent = _referenced(wanted, key.references or name, subject, (*at, "references"))
            if parent.model == "timeseries":
                raise SchemaError(f"{subject} cannot refer to a time series collection", (*at, "references"))
            if len(key.fields) != len(needed := parent.primary_key or ["_key"]):
                message = f"{subject} needs one field for each attribute of its parent's key: {', '.join(needed)}"
                raise SchemaError(message, (*at, "fields"))


def _check_graphs(current: NamespaceDefinition, wanted: NamespaceDefinition) -> None:
    for name, graph in wanted.graphs.items():
        for member, at in _members(graph, ("graphs", name)):
            if graph == current.graphs.get(name) and member not in current.collections:
                continue  # a graph without integrity outlives its collections
            model = _referenced(wanted, member, f"the graph {name}", at).model
            if at[-1] == "collection" and model != "graph":
                raise SchemaError(f"the edge collection {member} needs the model graph, not {model}", at)


def _members(graph: GraphDefinition, at: Location) -> Iterator[tuple[str, Location]]:
    for position, edges in enumerate(graph.edge_definitions):
        for key, names in (("collection", [edges.collection]), ("from", edges.from_), ("to", edges.to)):
            yield from ((name, (*at, "edge_definitions", str(position), key)) for name in names)
    yield from ((name, (*at, "orphan_collections")) for name in graph.orphan_collections)


def _referenced(wanted: NamespaceDefinition, name: str, subject: str, at: Location) -> CollectionDefinition:
    if name not in wanted.collections:
        remedy = suggestion(name, wanted.collections, "declare that collection, or remove the reference")
        raise SchemaError(f"{subject} refers to {name}, which the file does not declare; {remedy}", at)
    return wanted.collections[name]
