"""The collections of a copy, from their creation to their publication.

A copy is one schema change: the rows go to its staging collections, and the server validates and publishes them at
once. Its label names the source, which is how the next run finds what a killed one has left.

Tables that are too many for one change take several, one after the other, and get their foreign keys at the end.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from contextlib import suppress
from typing import Final, cast
from uuid import uuid4

from msgspec.structs import replace

from themis import AlreadyExists, NamespaceNotFound, ThemisClient, ThemisError, TooLarge
from themis._generated.models import Collection, CollectionChange, Model, SchemaChange
from themis_cli.databases.existing import ExistingCollections, raise_sequences
from themis_cli.databases.publication import await_publication, define, graphs_to_create
from themis_cli.databases.source import SourceDatabase, SourceTable
from themis_cli.files.definition import set_foreign_keys
from themis_cli.schema import staged_change
from themis_cli.schema.errors import reason_of
from themis_cli.schema.validation import Report

__all__ = ["Target"]

_KEEP_ALIVE_S: Final = 600.0


class Target:
    """The client's namespace as the target of a copy.

    Attributes:
        tables: Those of the present change.
        collections: Where their rows go, by the final names.
        remaining: The tables for later changes.
    """

    def __init__(self, client: ThemisClient, database: SourceDatabase, report: Report, *, replaces: bool) -> None:
        self._client, self._database, self._report, self._replaces = client, database, report, replaces
        self._existing = ExistingCollections(client, database, replaces=replaces)
        self._change: SchemaChange | None = None
        self._is_split = False
        self._kept_alive_s = time.monotonic()
        self.tables: Sequence[SourceTable] = ()
        self.collections: dict[str, Collection] = {}
        self.remaining: Sequence[SourceTable] = database.tables

    def replaced(self) -> list[str]:
        """Return the existing collections that the copy would replace. Raises FileError if it may not."""
        return self._existing.replaced()

    def prepare(self) -> None:
        """Discard what an interrupted copy of the source has left. Raises FileError if collections are in the way."""
        for abandoned in staged_change.unfinished(self._client, self._existing.label):
            if staged_change.cancel(self._client, abandoned).state != "done":
                self._report("Starting over: dropped the collections of an incomplete copy.")
        self.replaced()

    def stage(self) -> None:
        """Create staging collections for the remaining tables, or for as many as one change holds."""
        self.tables, change = self.remaining, None
        while change is None:
            try:
                change = self._change = self._start()
            except TooLarge:
                if len(self.tables) == 1:
                    raise
                self._split()
                self.tables = self.tables[: len(self.tables) // 2]
        self.remaining = self.remaining[len(self.tables) :]
        self.collections = {one.collection: self._client.get_collection(one.name) for one in change.staging}

    def keep_alive(self) -> None:
        """Write a row and delete it, now and then: the server cancels a change that has had no write for an hour."""
        if time.monotonic() - self._kept_alive_s >= _KEEP_ALIVE_S:
            self._kept_alive_s, staging, key = time.monotonic(), next(iter(self.collections.values())), str(uuid4())
            self._client.put(cast(Model, staging.model), staging.name, key, {})
            self._client.delete(cast(Model, staging.model), staging.name, key)

    def publish(self) -> None:
        """Add the definitions, and give the staging collections their names. Raises FileError."""
        client, database = self._client, self._database
        assert self._change is not None
        raise_sequences(client, database)
        graphs = [] if self.remaining else list(graphs_to_create(client, database, replaces=self._replaces))
        included = () if self._is_split else graphs
        committed = staged_change.commit(client, self._change, self._definitions(), included, lenient=True)
        await_publication(client, database, committed, self._report)
        if self._is_split and not self.remaining:
            children = [
                replace(staged_change.collection_to_define(table.name, table.definition), options=None, indexes=None)
                for table in database.tables
                if table.definition.foreign_keys
            ]
            define(client, database, self._existing.label, [*children, *graphs], self._report)

    def abandon(self) -> None:
        """After a failure, discard the unpublished rows if that is possible, and say what is in force."""
        if self._change is None and not self._is_split:
            return
        try:
            is_published = self._change is not None and staged_change.cancel(self._client, self._change).state == "done"
        except ThemisError as error:
            self._report(f"The job of the copy could not be canceled ({reason_of(error)}). Run the command again.")
            return
        if self._is_split:
            self._report(
                "The copy is incomplete: some collections may have the new rows, and foreign keys and graphs may be "
                "missing. Run the command again with --replace."
            )
        elif is_published:
            self._report("The copy was already published, and is in force.")
        else:
            self._report("The copy is incomplete, and no collection was changed. Run the command again to start over.")

    def _start(self) -> SchemaChange:
        client, label = self._client, self._existing.label
        try:
            return staged_change.start(client, label, self._definitions(), lenient=True)
        except NamespaceNotFound:
            with suppress(AlreadyExists):  # created concurrently
                client.create_namespace(client.namespace)
            return staged_change.start(client, label, self._definitions(), lenient=True)

    def _split(self) -> None:
        """Go on with several changes. None can replace a collection that one of another change refers to."""
        if self._is_split:
            return
        self._report("The tables are too many for one schema change, so they take several, and the copy is not atomic.")
        client, replaced, self._is_split = self._client, self.replaced(), True
        for graph in client.list_graphs() if replaced else ():
            if graph.name in self._database.graphs:
                client.drop_graph(graph.name)
        for child in {one.collection for name in replaced for one in client.get_collection(name).referenced_by or ()}:
            set_foreign_keys(client, child, [])

    def _definitions(self) -> list[CollectionChange]:
        """Some are complete only once the rows have been read."""
        changes: list[CollectionChange] = []
        for table in self.tables:
            definition = table.definition
            if self._is_split and definition.schema is not None:
                definition = replace(definition, schema=replace(definition.schema, foreign_keys=None))
            changes.append(staged_change.collection_to_load(table.name, definition, replaces=self._replaces))
        return changes
