"""The collections of a copy, from their creation to their publication.

A copy is one schema change: the rows go to its staging collections, and the server validates and publishes them at
once. Its label names the source, which is how the next run finds what a killed one has left.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import suppress
from typing import Final, cast
from uuid import uuid4

import msgspec

from themis import AlreadyExists, ApiError, ErrorCode, NamespaceNotFound, ThemisClient, ThemisError
from themis._generated.models import Collection, CollectionChange, ConstraintViolation, GraphCreate, Model, SchemaChange
from themis_cli.databases.existing import ExistingCollections, raise_sequences
from themis_cli.databases.generators import omit_newer_features
from themis_cli.databases.source import SourceDatabase
from themis_cli.databases.stepwise import StepwiseTarget
from themis_cli.files.errors import FileError
from themis_cli.schema import staged_change
from themis_cli.schema.definitions import GraphDefinition
from themis_cli.schema.errors import reason_of
from themis_cli.schema.validation import Report

__all__ = ["Target"]

_KEEP_ALIVE_S: Final = 600.0
_TOO_LARGE: Final = (ErrorCode.TRANSACTION_TOO_LARGE, ErrorCode.BODY_TOO_LARGE)


class Target:
    """The client's namespace as the target of a copy.

    Attributes:
        collections: Where the rows go, by the final names.
    """

    def __init__(self, client: ThemisClient, database: SourceDatabase, report: Report, *, replaces: bool) -> None:
        self._client, self._database, self._report, self._replaces = client, database, report, replaces
        self._existing = ExistingCollections(client, database, replaces=replaces)
        self._stepwise = StepwiseTarget(client, database, report, replaces=replaces)
        self._label = f"themis import of {self._existing.source}"
        self._change: SchemaChange | None = None
        self._kept_alive_s = time.monotonic()
        self.collections: dict[str, Collection] = {}

    @property
    def takes_runs(self) -> bool:
        """Whether `collections` can be loaded as sorted runs."""
        return self._change is not None

    def replaced(self) -> list[str]:
        """Return the existing collections that the copy would replace. Raises FileError if it may not."""
        return self._existing.replaced()

    def stage(self) -> None:
        """Discard what an interrupted copy of the source has left, and create staging collections."""
        for abandoned in staged_change.unfinished(self._client, self._label):
            if staged_change.cancel(self._client, abandoned).state != "done":
                self._report("Starting over: dropped the collections of an incomplete copy.")
        self.replaced()
        self._stepwise.drop_leftovers()
        try:
            self._change = self._start()
        except NamespaceNotFound:
            with suppress(AlreadyExists):  # created concurrently
                self._client.create_namespace(self._client.namespace)
            self._change = self._start()
        if self._change is None:
            self.collections = self._stepwise.stage()
        else:
            self.collections = {one.collection: self._client.get_collection(one.name) for one in self._change.staging}

    def keep_alive(self) -> None:
        """Write a row and delete it, now and then: the server cancels a change that has had no write for an hour."""
        if self._change is not None and time.monotonic() - self._kept_alive_s >= _KEEP_ALIVE_S:
            self._kept_alive_s, staging, key = time.monotonic(), next(iter(self.collections.values())), str(uuid4())
            self._client.put(cast(Model, staging.model), staging.name, key, {})
            self._client.delete(cast(Model, staging.model), staging.name, key)

    def publish(self) -> None:
        """Add the definitions, and give the collections their names. Raises FileError if nothing was changed."""
        client = self._client
        if self._change is None:
            self._stepwise.publish()
            return
        raise_sequences(client, self._database)
        committed = staged_change.commit(client, self._change, self._definitions(), list(self._graphs()), lenient=True)
        ended = staged_change.wait_for_end(client, committed, self._report)
        if ended.state != "done":
            raise FileError(f"The copy could not be published: {ended.error or 'its job was canceled'}.")
        self._database.omissions += map(_omission, ended.violations)

    def abandon(self) -> None:
        """After a failure, discard the copy if that is possible, and say what is in force."""
        if self._change is None and not self.collections:
            return
        outcome = "The copy is incomplete. Run the command again to start over."
        try:
            if self._change is not None and staged_change.cancel(self._client, self._change).state == "done":
                outcome = "The copy was already published, and is in force."
            elif self._change is not None:
                outcome = "The copy is incomplete, and no collection was changed. Run the command again to start over."
        except ThemisError as error:
            outcome = f"The job of the copy could not be canceled ({reason_of(error)}). Run the command again."
        self._report(outcome)

    def _start(self) -> SchemaChange | None:
        try:
            change = staged_change.start(self._client, self._label, self._definitions(), lenient=True)
        except ApiError as error:
            if error.code not in _TOO_LARGE:
                raise
            change, why = None, "they are too many for one schema change"
        else:
            why = "a node has a release before 0.7"
            if change is None:
                omit_newer_features(self._database)
        if change is None:
            self._report(f"The collections are published one by one, because {why}.")
        return change

    def _definitions(self) -> list[CollectionChange]:
        """Some are complete only once the rows have been read."""
        return [
            staged_change.collection_to_load(table.name, table.definition, replaces=self._replaces)
            for table in self._database.tables
        ]

    def _graphs(self) -> Iterator[GraphCreate]:
        wanted = self._database.graphs
        kept = {graph.name: graph for graph in self._client.list_graphs()} if wanted and not self._replaces else {}
        for name, graph in wanted.items():
            if name not in kept:
                yield staged_change.graph_to_create(name, graph)
            elif msgspec.convert(msgspec.to_builtins(kept[name]), GraphDefinition) != graph:
                self._database.omissions.append(f"graph {name}: the namespace has another; --replace replaces it")


def _omission(violation: ConstraintViolation) -> str:
    if violation.kind == "graph":
        return f"{'integrity of ' if violation.count else ''}graph {violation.name}: {violation.detail}"
    what = f"{violation.kind.replace('_', ' ')} {violation.name}".strip()
    return f"{what} of {violation.collection}: {violation.detail}"
