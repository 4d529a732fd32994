"""A copy without a schema change: to a server before release 0.7, of very many tables, or of an arangodump in place.

The collections get their definitions and their names one by one. Until the very end, their description marks them as
incomplete. That is also how the next run finds what an interrupted one has left.
"""

from __future__ import annotations

import secrets
from collections.abc import Mapping, Sequence
from contextlib import suppress

from msgspec.structs import replace

from themis import AlreadyExists, Forbidden, NamespaceNotFound, ThemisClient
from themis._generated.models import Collection, CollectionOptionsChange
from themis_cli.databases.constraints import add_constraints, add_graphs
from themis_cli.databases.existing import INCOMPLETE_PREFIX, ExistingCollections, list_collections, raise_sequences
from themis_cli.databases.source import NAME_CHARS_MAX, SourceDatabase, SourceTable
from themis_cli.files.definition import set_foreign_keys
from themis_cli.schema.definitions import CollectionDefinition
from themis_cli.schema.validation import Report

__all__ = ["StepwiseTarget"]


class StepwiseTarget:
    """The client's namespace as the target of a copy.

    Attributes:
        collections: Those that the copy has created, by their final names.
    """

    def __init__(self, client: ThemisClient, database: SourceDatabase, report: Report, *, replaces: bool) -> None:
        self._client, self._database, self._report, self._replaces = client, database, report, replaces
        self._existing = ExistingCollections(client, database, replaces=replaces)
        self._marker = self._existing.marker
        self.collections: dict[str, Collection] = {}

    def drop_leftovers(self) -> None:
        """Drop the staging collections that an interrupted copy of the source has left."""
        if leftovers := self._existing.incomplete():
            self._report("Starting over: dropping the collections of an incomplete copy.")
            self._drop(leftovers)

    def stage(self) -> dict[str, Collection]:
        """Create staging collections, and return `collections`."""
        # With names of its own, a run cannot publish the collections of a concurrent one.
        run = secrets.token_hex(3)
        for number, table in enumerate(self._database.tables):
            self._create(table, f"{INCOMPLETE_PREFIX}{run}{number}.{table.name}"[:NAME_CHARS_MAX])
        return self.collections

    def create_missing(self) -> None:
        """Create collections under their own names instead, for a load that resumes and adds to existing ones."""
        existing = list_collections(self._client)
        for table in self._database.tables:
            if table.name not in existing:
                try:
                    self._create(table, table.name)
                except Forbidden:  # a writer can still load the documents
                    self._database.omissions.append(f"indexes and schema of {table.name}: they need the role admin")
            elif existing[table.name].options.description == self._marker:
                self.collections[table.name] = existing[table.name]
            else:
                self._database.notes.append(f"{table.name} already existed, and keeps its own indexes and schema")

    def publish(self) -> None:
        """Add the definitions, and give the collections their names."""
        client, database = self._client, self._database
        tables = [table for table in database.tables if table.name in self.collections]
        wanted = {table.name: replace(table.definition, options=CollectionOptionsChange()) for table in tables}
        raise_sequences(client, database)
        if staged := {name: one.name for name, one in self.collections.items() if one.name != name}:
            # The constraints are in force before the names appear. Their validation goes on meanwhile.
            wanted = _renamed(wanted, staged)
            refused = add_constraints(client, wanted, self._report_step, validate=False)
            database.omissions += map(self._with_final_names, refused)
            self._swap()
            wanted = _renamed(wanted, {staging: name for name, staging in staged.items()})
        database.omissions += add_constraints(client, wanted, self._report_step, validate=True)
        if tables:
            database.omissions += add_graphs(client, database.graphs, self._report_step)
        else:
            missing = database.graphs.keys() - {graph.name for graph in client.list_graphs()}
            database.omissions += [f"graph {name}: no collection was defined by this run" for name in sorted(missing)]
        for table in tables:
            client.alter_collection(table.name, description=table.definition.options.description or "")

    def _swap(self) -> None:
        replaced = self._existing.replaced()
        if replaced:  # said beforehand, because a killed command says nothing
            self._report(f"The new rows are complete. Dropping and replacing, one by one: {', '.join(replaced)}.")
        for graph in self._client.list_graphs() if self._replaces else ():
            if graph.name in self._database.graphs:
                self._client.drop_graph(graph.name)
        for name, collection in self.collections.items():
            try:
                if name in replaced:
                    self._drop([name])
                self._client.rename_collection(collection.name, name)
            except BaseException:
                if replaced:
                    self._report(
                        f"The replacement stopped at {name}: the collections before it have the new rows, and those "
                        f"after it the old ones. Foreign keys and graphs may be missing. If {name} is missing, its "
                        f"new rows are in {collection.name}, which the next run drops."
                    )
                raise

    def _create(self, table: SourceTable, name: str) -> None:
        client, model = self._client, table.definition.model
        try:
            self.collections[table.name] = client.create_collection(name, model, description=self._marker)
        except NamespaceNotFound:
            with suppress(AlreadyExists):  # created concurrently
                client.create_namespace(client.namespace)
            self.collections[table.name] = client.create_collection(name, model, description=self._marker)

    def _drop(self, names: Sequence[str]) -> None:
        """Drop collections, after the foreign keys that refer to them."""
        client = self._client
        for child in {one.collection for name in names for one in client.get_collection(name).referenced_by or ()}:
            set_foreign_keys(client, child, [])
        for name in names:
            client.drop_collection(name)

    def _report_step(self, step: str) -> None:
        if step.startswith(("building", "validating")):  # the others take no time
            self._report(self._with_final_names(step))

    def _with_final_names(self, text: str) -> str:
        for name, collection in self.collections.items():
            text = text.replace(collection.name, name)
        return text


def _renamed(
    definitions: Mapping[str, CollectionDefinition], names: Mapping[str, str]
) -> dict[str, CollectionDefinition]:
    renamed: dict[str, CollectionDefinition] = {}
    for name, definition in definitions.items():
        keys = [replace(key, references=key.references and names[key.references]) for key in definition.foreign_keys]
        schema = definition.schema and replace(definition.schema, foreign_keys=keys or None)
        renamed[names[name]] = replace(definition, schema=schema)
    return renamed
