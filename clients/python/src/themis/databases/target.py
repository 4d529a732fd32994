"""The collections of a copy, from their creation to their publication.

They are loaded under staging names, and get their own only when all are complete and compared. Until the very end,
their description marks them as incomplete. That is also how the next run finds what an interrupted one has left.
"""

from __future__ import annotations

import secrets
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Final

from msgspec.structs import replace

from themis import AlreadyExists, Forbidden, NamespaceNotFound, ThemisClient
from themis._generated.models import Collection, CollectionOptionsChange
from themis.databases.constraints import add_constraints, add_graphs
from themis.databases.source import NAME_CHARS_MAX, SEQUENCES, SourceDatabase, SourceTable
from themis.files.definition import set_foreign_keys
from themis.files.errors import FileError
from themis.schema.definitions import CollectionDefinition
from themis.schema.validation import Report

__all__ = ["Target"]

_STAGING: Final = "_incomplete."
_LABEL_CHARS_MAX: Final = 900
_RAISE_SEQUENCE: Final = f"""UPSERT {{_key: ROW_KEY(@name)}} INSERT {{_key: ROW_KEY(@name), value: @value}}
    UPDATE {{value: MAX([OLD.value, @value])}} IN `{SEQUENCES}`"""


class Target:
    """The client's namespace as the target of a copy.

    Attributes:
        collections: Those that the copy has created, by their final names.
    """

    def __init__(self, client: ThemisClient, database: SourceDatabase, report: Report, *, replaces: bool) -> None:
        self._client, self._database, self._report, self._replaces = client, database, report, replaces
        self._marker = f"INCOMPLETE: themis import has not finished copying {ascii(database.label)[-_LABEL_CHARS_MAX:]}"
        self.collections: dict[str, Collection] = {}

    def replaced(self) -> list[str]:
        """Return the existing collections that the copy would replace. Raises FileError if it may not."""
        existing = self._list()
        names = [table.name for table in self._database.tables if table.name in existing]
        if names and not self._replaces:
            is_partial = any(existing[name].options.description == self._marker for name in names)
            raise FileError(
                f"The namespace {self._client.namespace} already has {', '.join(names)}"
                f"{', from a copy that was interrupted' if is_partial else ''}. "
                "Use another --namespace, or pass --replace to replace those collections."
            )
        doomed = {*names, *self._staged()}
        for name in names:
            for referrer in self._client.get_collection(name).referenced_by or ():
                if referrer.collection not in doomed:
                    raise FileError(
                        f"{name} cannot be replaced, because {referrer.collection} refers to it. "
                        f"Remove the constraint {referrer.constraint} first."
                    )
        for graph in self._client.list_graphs() if names else ():
            edges = {one.collection for one in graph.edge_definitions}
            if graph.integrity and graph.name not in self._database.graphs and not edges.isdisjoint(names):
                raise FileError(f"The collections of the graph {graph.name} cannot be replaced. Drop the graph first.")
        return names

    def stage(self) -> None:
        """Drop what an interrupted copy of the source has left, and create staging collections."""
        self.replaced()
        if leftovers := self._staged():
            self._report("Starting over: dropping the collections of an incomplete copy.")
            self._drop(leftovers)
        # With names of its own, a run cannot publish the collections of a concurrent one.
        run = secrets.token_hex(3)
        for number, table in enumerate(self._database.tables):
            self._create(table, f"{_STAGING}{run}{number}.{table.name}"[:NAME_CHARS_MAX])

    def create_missing(self) -> None:
        """Create collections under their own names instead, for a load that resumes and adds to existing ones."""
        existing = self._list()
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
        self._raise_sequences()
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
        replaced = self.replaced()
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

    def _raise_sequences(self) -> None:
        """Never set one back: other collections may have its numbers."""
        if self._database.sequences:
            self._client.create_collection(SEQUENCES, "document", exist_ok=True)
        for name, value in self._database.sequences.items():
            self._client.query(_RAISE_SEQUENCE, {"name": name, "value": value})

    def _create(self, table: SourceTable, name: str) -> None:
        client, model = self._client, table.definition.model
        try:
            self.collections[table.name] = client.create_collection(name, model, description=self._marker)
        except NamespaceNotFound:
            with suppress(AlreadyExists):  # created concurrently
                client.create_namespace(client.namespace)
            self.collections[table.name] = client.create_collection(name, model, description=self._marker)

    def _list(self) -> dict[str, Collection]:
        try:
            return {collection.name: collection for collection in self._client.list_collections()}
        except NamespaceNotFound:
            return {}

    def _staged(self) -> list[str]:
        """Return the staging collections of all copies of this source."""
        marked = [name for name, found in self._list().items() if found.options.description == self._marker]
        return [name for name in marked if name.startswith(_STAGING)]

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
