"""The collections of an arangodump that is imported like a set of files, under their final names.

Until the very end, the description of a new one marks it as incomplete. That is how the next run knows it as its own.
"""

from __future__ import annotations

from contextlib import suppress

from msgspec.structs import replace

from themis import AlreadyExists, Forbidden, NamespaceNotFound, ThemisClient
from themis._generated.models import Collection, CollectionChange
from themis_cli.databases.existing import ExistingCollections, list_collections
from themis_cli.databases.publication import define, graphs_to_create
from themis_cli.databases.source import SourceDatabase, SourceTable
from themis_cli.schema import staged_change
from themis_cli.schema.validation import Report

__all__ = ["InPlaceTarget"]


class InPlaceTarget:
    """The client's namespace as the target of an import that resumes, and adds to existing collections.

    Attributes:
        collections: Those that this import or an interrupted one has created.
    """

    def __init__(self, client: ThemisClient, database: SourceDatabase, report: Report) -> None:
        self._client, self._database, self._report = client, database, report
        self._existing = ExistingCollections(client, database, replaces=False)
        self.collections: dict[str, Collection] = {}

    def create_missing(self) -> None:
        """Create the collections, without their definitions."""
        with suppress(Forbidden):  # a writer has started no change
            for earlier in staged_change.unfinished(self._client, self._existing.label):
                staged_change.cancel(self._client, earlier)
        existing = list_collections(self._client)
        for table in self._database.tables:
            if table.name not in existing:
                try:
                    self.collections[table.name] = self._create(table)
                except Forbidden:  # a writer can still load the documents
                    self._database.omissions.append(f"indexes and schema of {table.name}: they need the role admin")
            elif existing[table.name].options.description == self._existing.marker:
                self.collections[table.name] = existing[table.name]
            else:
                self._database.notes.append(f"{table.name} already existed, and keeps its own indexes and schema")

    def publish(self) -> None:
        """Add the definitions of `collections`, and the graphs."""
        client, database = self._client, self._database
        if not self.collections:
            missing = database.graphs.keys() - {graph.name for graph in client.list_graphs()}
            database.omissions += [f"graph {name}: no collection was defined by this run" for name in sorted(missing)]
            return
        tables = [_completed(table) for table in database.tables if table.name in self.collections]
        # The graphs come first, since a later run defines them only while a collection is incomplete.
        graphs = graphs_to_create(client, database, replaces=False)
        define(client, database, self._existing.label, [*graphs, *tables], self._report)

    def _create(self, table: SourceTable) -> Collection:
        client, model, marker = self._client, table.definition.model, self._existing.marker
        try:
            return client.create_collection(table.name, model, description=marker)
        except NamespaceNotFound:
            with suppress(AlreadyExists):  # created concurrently
                client.create_namespace(client.namespace)
            return client.create_collection(table.name, model, description=marker)


def _completed(table: SourceTable) -> CollectionChange:
    options = replace(table.definition.options, description=table.definition.options.description or "")
    return staged_change.collection_to_define(table.name, replace(table.definition, options=options))
