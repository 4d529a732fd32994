"""Plans and applies a schema file. The whole file is checked first, so that a typo changes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import PurePath
from typing import TypeVar

import msgspec
from msgspec.structs import replace

from themis import BadRequest, ThemisClient, ThemisError
from themis._flows.calls import call_operation
from themis._generated.models import CollectionSchema, CollectionSchemaChange, IndexCreate
from themis_cli.schema import staged_change
from themis_cli.schema.alterations import Declaration, check_drops, declare
from themis_cli.schema.atomic import AtomicChange, await_earlier_runs, label_of
from themis_cli.schema.defects import find_defects
from themis_cli.schema.definitions import (
    CollectionDefinition,
    GraphDefinition,
    IndexDefinition,
    NamespaceDefinition,
    RoleDefinition,
    fetch_namespace,
)
from themis_cli.schema.directives import ALLOW_DROP
from themis_cli.schema.drops import dropped_definitions, dropped_policies, path_of
from themis_cli.schema.errors import Location, SchemaError, suggestion
from themis_cli.schema.file_format import SchemaFile
from themis_cli.schema.json_values import members_of
from themis_cli.schema.planner import plan_changes
from themis_cli.schema.roles import apply_roles, checked_role, fetch_roles, plan_hiding, plan_roles
from themis_cli.schema.validation import Report, wait_for_indexes

__all__ = ["FilePlan", "plan_file"]

_T = TypeVar("_T")


class FilePlan:
    """The steps that make the client's namespace match some files, taken in turn. Raises SchemaError with a location.

    With `is_partial`, the collections, graphs and roles that they do not mention stay as they are. With `is_repeated`
    they have run before, so what they drop or refer to may be gone. So may what they drop of the `earlier` files.

    Attributes:
        drops: What the steps take away.
        unasked: Those among them that the last file does not consent to.
    """

    def __init__(
        self,
        client: ThemisClient,
        files: Sequence[SchemaFile],
        *,
        is_partial: bool,
        is_repeated: bool = False,
        earlier: Sequence[SchemaFile] = (),
    ) -> None:
        self._client, self._files, self._file, self._is_partial = client, files, files[-1], is_partial
        if not is_partial and (self._file.alterations or self._file.drops):
            at = ("drop",) if self._file.drops else ("alter",)
            raise SchemaError(f"a file with {at[0]} describes only a part of the namespace; pass --partial", at)
        self._before = existing, roles = self._fetch()
        self._current = current = existing or NamespaceDefinition({})
        if not is_repeated:
            check_drops(self._file, earlier, current, roles)
        declared = declare(files, current, roles)
        collections = {name: _checked(client, name, one) for name, one in declared.definition.collections.items()}
        self._declared = replace(declared.definition, collections=collections)
        self._wanted = wanted = NamespaceDefinition(
            self._kept(declared, "collections", current.collections) | collections,
            self._kept(declared, "graphs", current.graphs) | declared.definition.graphs,
        )
        _check_foreign_keys(wanted)
        _check_graphs(current, wanted)
        self._schema_steps = plan_changes(existing, wanted)
        self.defects, failed = find_defects(client, current, self._declared)
        self._schema_steps += failed
        wanted_roles = self._kept(declared, "roles", roles)
        for name, role in declared.roles.items():
            entry = (self._file.entries | self._file.alterations).get(("roles", name))
            named = () if is_repeated else members_of(entry).get("collections", ())
            wanted_roles[name] = checked_role(client, name, role, roles.get(name), wanted, named=named)
        self._role_steps = plan_roles(roles, wanted_roles)
        self._hiding_steps = plan_hiding(roles, wanted_roles, current, wanted)
        self.steps = self._schema_steps + self._role_steps
        self.drops = [*dropped_definitions(current, wanted, self._schema_steps), *dropped_policies(roles, wanted_roles)]
        self.unasked = [
            drop
            for drop in self.drops
            if not declared.asks_to_drop(drop.location) and not self._file.allows_drop(path_of(drop.location))
        ]

    def _fetch(self) -> tuple[NamespaceDefinition | None, dict[str, RoleDefinition]]:
        """A system collection is included only if a file defines it, so that none drops it."""
        named = {name for file in self._files for section, name in file.entries if section == "collections"}
        current = fetch_namespace(self._client, including=named)
        has_roles = current is not None and any(file.has_roles for file in self._files)
        return current, fetch_roles(self._client) if has_roles else {}

    def _kept(self, declared: Declaration, section: str, entries: dict[str, _T]) -> dict[str, _T]:
        kept = entries if self._is_partial else {}
        return {name: entry for name, entry in kept.items() if (section, name) not in declared.mentioned}

    def describe_drops(self) -> list[str]:
        """Return the lines that name each drop."""
        return ["These are drops:", *(f"    {drop}" for drop in self.drops)] if self.drops else []

    def ask_for_consent(self) -> str:
        """Return the remedy for the drops that the file does not consent to."""
        lines = "".join(f"\n# themis: {ALLOW_DROP} {path_of(drop.location)}" for drop in self.unasked)
        return (
            "To keep the rest of a definition, write only what changes, under alter. To consent, pass --allow-drop, or "
            f"add these lines to the file; they do not change a migration's checksum:{lines}"
        )

    def require_consent(self) -> None:
        """Raise SchemaError if the file drops something that it does not name."""
        if self.unasked:
            drops = "".join(f"\n    {drop}" for drop in self.unasked)
            problem = f"{self._file.name}: the file was not applied, because it drops what it does not name:{drops}"
            raise SchemaError(f"{problem}\n{self.ask_for_consent()}")

    def has_changed_nothing(self) -> bool:
        """Whether the namespace is as it was planned for, and will stay so, after `apply` has failed."""
        return not staged_change.unfinished(self._client, _label(self._file)) and self._fetch() == self._before

    def _undo_hiding(self, report: Report) -> None:
        """Set the roles back, unless a part of the schema change is or may yet be published."""
        if self._hiding_steps and not staged_change.unfinished(self._client, _label(self._file)):
            (before, former), (now, roles) = self._before, self._fetch()
            if now == before:
                names = [step.target[1] for step in self._hiding_steps if step.target[1] in roles]
                apply_roles(self._client, plan_roles(roles, roles | {name: former[name] for name in names}), report)

    def apply(self, report: Report) -> None:
        """Make the change with all its drops, and wait until what the files declare is built and validated."""
        with self._file.locating_errors():
            targets = [step.target for step in self._schema_steps] + [one.target for one in self.defects if one.target]
            change = AtomicChange(self._current, self._wanted, targets)
            if targets:
                steps, is_atomic = map(str, self._schema_steps), all(file.is_atomic for file in self._files)
                try:
                    apply_roles(self._client, self._hiding_steps, report)
                    change.run(self._client, _label(self._file), steps, report, is_atomic=is_atomic)
                except (SchemaError, KeyboardInterrupt):
                    with suppress(ThemisError, SchemaError):  # the first error says more, and hiding leaks nothing
                        self._undo_hiding(report)
                    raise
            apply_roles(self._client, self._role_steps, report)
            for line in self.describe_drops():
                report(line)
            # Vector and full-text indexes are built after the publication, and a node may be unable to.
            searched = [
                (name, index.name)
                for name, one in self._declared.collections.items()
                for index in one.indexes
                if name in change.collections and index.type in ("vector", "fulltext")
            ]
            wait_for_indexes(self._client, searched, report)


def plan_file(
    client: ThemisClient,
    file: SchemaFile,
    report: Report,
    *,
    is_partial: bool,
    is_repeated: bool = False,
    earlier: Sequence[SchemaFile] = (),
) -> FilePlan:
    """Plan a file, after the changes of earlier runs have ended. Raises SchemaError with the place in it."""
    with file.locating_errors():
        await_earlier_runs(client, _label(file), report)
        return FilePlan(client, [file], is_partial=is_partial, is_repeated=is_repeated, earlier=earlier)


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
