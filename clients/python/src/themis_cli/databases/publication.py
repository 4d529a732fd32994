"""Gives definitions to collections that have their rows and their names, by lenient schema changes.

A constraint can hold in the source and not here, as when two decimals round to one double, or exceed a limit. It is
then left out and named, and the others stay.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import msgspec

from themis import ThemisClient
from themis._generated.models import CollectionChange, ConstraintViolation, GraphCreate, SchemaChange
from themis_cli.databases.source import SourceDatabase
from themis_cli.files.errors import FileError
from themis_cli.schema import staged_change
from themis_cli.schema.definitions import GraphDefinition
from themis_cli.schema.validation import Report

__all__ = ["await_publication", "define", "graphs_to_create"]


def define(
    client: ThemisClient,
    database: SourceDatabase,
    label: str,
    definitions: Sequence[CollectionChange | GraphCreate],
    report: Report,
) -> None:
    """Apply definitions in their order, by as few changes as will hold them. Raises FileError."""

    def change(part: Sequence[CollectionChange | GraphCreate]) -> None:
        collections = [one for one in part if isinstance(one, CollectionChange)]
        graphs = [one for one in part if isinstance(one, GraphCreate)]
        started = staged_change.start(client, label, collections, graphs, lenient=True)
        await_publication(client, database, started, report)

    if definitions:
        staged_change.in_parts(definitions, change)


def await_publication(client: ThemisClient, database: SourceDatabase, change: SchemaChange, report: Report) -> None:
    """Wait for the end of a change, and add what it has left out to the omissions. Raises FileError."""
    ended = staged_change.wait_for_end(client, change, report)
    if ended.state != "done":
        raise FileError(f"The copy could not be published: {ended.error or 'its job was canceled'}.")
    database.omissions += [one for one in map(_omission, ended.violations) if one not in database.omissions]


def graphs_to_create(client: ThemisClient, database: SourceDatabase, *, replaces: bool) -> Iterator[GraphCreate]:
    """Yield the graphs of a source. One whose name is taken by another is an omission, unless it `replaces` that."""
    kept = {graph.name: graph for graph in client.list_graphs()} if database.graphs and not replaces else {}
    for name, graph in database.graphs.items():
        if name not in kept:
            yield staged_change.graph_to_create(name, graph)
        elif msgspec.convert(msgspec.to_builtins(kept[name]), GraphDefinition) != graph:
            database.omissions.append(f"graph {name}: the namespace has another; --replace replaces it")


def _omission(violation: ConstraintViolation) -> str:
    if violation.kind == "graph":
        return f"{'integrity of ' if violation.count else ''}graph {violation.name}: {violation.detail}"
    what = f"{violation.kind.replace('_', ' ')} {violation.name}".strip()
    return f"{what} of {violation.collection}: {violation.detail}"
