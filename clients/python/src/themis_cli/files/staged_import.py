"""Creates the new collection of a large file by a schema change, so that its rows can be loaded as sorted runs.

Runs leave no change events, and none are owed: nobody can follow a collection that does not exist yet.
"""

from __future__ import annotations

from collections.abc import Generator
from contextlib import contextmanager, suppress
from typing import Final

from themis import AlreadyExists, BadRequest, Conflict, Forbidden, NotFound, ThemisClient, ThemisError
from themis._generated.models import CollectionChange, SchemaChange
from themis_cli.files.errors import FileError
from themis_cli.schema import staged_change
from themis_cli.schema.definitions import CollectionDefinition

__all__ = ["FILE_BYTES_MIN", "StagedImport", "UnpublishedError"]

FILE_BYTES_MIN: Final = 1 << 20
"""A smaller file is written faster than a schema change ends."""


class UnpublishedError(Exception):
    """The rows are discarded, because their collection was created meanwhile or one violates its schema."""


class StagedImport:
    """One import. The `label` identifies it, so that it continues the change of a killed run."""

    def __init__(self, client: ThemisClient, name: str, label: str) -> None:
        self._client, self._name, self._label = client, name, label
        self._change: SchemaChange | None = None
        self._wanted: list[CollectionChange] = []

    @property
    def is_active(self) -> bool:
        """Whether `stage` has returned a name."""
        return self._change is not None

    def stage(self, definition: CollectionDefinition) -> str | None:
        """Return the name of a staging collection. None if the collection exists, or has to be created as usual."""
        if definition.model == "timeseries" or definition.options.change_images:
            return None
        self._wanted = [staged_change.collection_to_load(self._name, definition)]
        try:
            self._change = self._continue_or_start()
        except (Forbidden, Conflict, BadRequest):  # a writer may create it, or gets the usual error
            return None
        return None if self._change is None else self._change.staging[0].name

    def _continue_or_start(self) -> SchemaChange | None:
        client = self._client
        for change in staged_change.unfinished(client, self._label):
            if change.state != "loading":
                staged_change.wait_for_end(client, change)
            elif self._exists():
                staged_change.cancel(client, change)
            else:
                return change
        return None if self._exists() else staged_change.start(client, self._label, self._wanted)

    def _exists(self) -> bool:
        try:
            self._client.get_collection(self._name)
        except NotFound:
            return False
        return True

    @contextmanager
    def publishing(self) -> Generator[None]:
        """Publish the rows that a block stores, even if it fails: the import then resumes like any other.

        Raises UnpublishedError, and FileError if the job is canceled.
        """
        assert self._change is not None
        try:
            yield
        except BaseException:
            with suppress(ThemisError, FileError, UnpublishedError):  # the first error is the one to report
                self._publish(self._change)
            raise
        self._publish(self._change)

    def _publish(self, change: SchemaChange) -> None:
        client = self._client
        try:
            staged_change.commit(client, change, self._wanted)
        except AlreadyExists:
            staged_change.cancel(client, change)
            raise UnpublishedError(f"{self._name} has been created meanwhile") from None
        except Conflict:
            if client.get_schema_change(change.change_id).state == "loading":
                raise
        ended = staged_change.wait_for_end(client, change)
        if ended.state != "done":
            if ended.error:
                raise UnpublishedError(ended.error)
            raise FileError(f"The job {change.change_id} was canceled, and {self._name} was not created.")
