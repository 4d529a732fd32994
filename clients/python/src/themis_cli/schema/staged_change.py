"""Starts, awaits and cancels a schema change: the server's job that publishes many definitions at once."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final, TypeVar

import msgspec
from tenacity import Retrying, retry_if_result

from themis import ApiError, ErrorCode, NamespaceNotFound, NotFound, ThemisClient, TooLarge
from themis._generated.models import CollectionChange, CollectionSchemaChange, GraphCreate, IndexCreate, SchemaChange
from themis_cli.schema.definitions import CollectionDefinition, GraphDefinition
from themis_cli.schema.validation import Report

__all__ = [
    "cancel",
    "collection_to_define",
    "collection_to_load",
    "commit",
    "graph_to_create",
    "in_parts",
    "start",
    "unfinished",
    "wait_for_end",
]

_ENDED: Final = ("done", "failed", "canceled")
_TIMEOUT_S: Final = 120.0
_WAIT_MS: Final = 5000
_PHASES: Final = {"building": "building indexes", "finishing": "published, finishing"}
_UNTIL_ENDED: Final = retry_if_result(lambda change: change.state not in _ENDED)

_T = TypeVar("_T")


def collection_to_define(name: str, definition: CollectionDefinition) -> CollectionChange:
    """Describe a collection."""
    return CollectionChange(
        name=name,
        model=definition.model,
        options=definition.options,
        schema=None if definition.schema is None else CollectionSchemaChange(**definition.schema.arguments(name)),
        indexes=[IndexCreate(**index.arguments()) for index in definition.indexes],
    )


def collection_to_load(name: str, definition: CollectionDefinition, *, replaces: bool = False) -> CollectionChange:
    """Describe a new collection whose documents are written to a staging collection."""
    return msgspec.structs.replace(collection_to_define(name, definition), load=True, replace=replaces)


def graph_to_create(name: str, graph: GraphDefinition) -> GraphCreate:
    """Describe a graph."""
    return GraphCreate(name=name, **msgspec.structs.asdict(graph))


def unfinished(client: ThemisClient, label: str | None = None) -> list[SchemaChange]:
    """Return the changes that have not ended: all, or those with a label."""
    try:
        changes = client.list_schema_changes()
    except NamespaceNotFound:
        return []
    return [change for change in changes if label in (None, change.label) and change.state not in _ENDED]


def start(
    client: ThemisClient,
    label: str,
    collections: Sequence[CollectionChange],
    graphs: Sequence[GraphCreate] = (),
    *,
    drop_graphs: Sequence[str] = (),
    lenient: bool = False,
) -> SchemaChange:
    """Start a change. Raises TooLarge if it has too many definitions."""
    return client.start_schema_change(
        collections=list(collections),
        graphs=list(graphs),
        drop_graphs=list(drop_graphs),
        label=label,
        lenient=lenient,
        timeout=_TIMEOUT_S,
    )


def in_parts(items: Sequence[_T], change: Callable[[Sequence[_T]], None]) -> None:
    """Make one change of all items, or else several in their order. Raises TooLarge if a single item is."""
    try:
        change(items)
    except TooLarge:
        if not (half := len(items) // 2):
            raise
        in_parts(items[:half], change)
        in_parts(items[half:], change)


def commit(
    client: ThemisClient,
    change: SchemaChange,
    collections: Sequence[CollectionChange],
    graphs: Sequence[GraphCreate] = (),
    *,
    lenient: bool = False,
) -> SchemaChange:
    """End the loading of a change, and give it its final definitions."""
    return client.commit_schema_change(
        change.change_id, collections=list(collections), graphs=list(graphs), lenient=lenient, timeout=_TIMEOUT_S
    )


def wait_for_end(client: ThemisClient, change: SchemaChange, report: Report = lambda _: None) -> SchemaChange:
    """Return a change once it has ended. Every few seconds until then, `report` gets its progress."""

    def poll() -> SchemaChange:
        found = client.get_schema_change(change.change_id, max_wait_ms=_WAIT_MS)
        if found.state not in _ENDED:
            report(_progress(client, found))
        return found

    return Retrying(retry=_UNTIL_ENDED)(poll)


def _progress(client: ThemisClient, change: SchemaChange) -> str:
    text = _PHASES.get(change.state, change.state)
    try:
        job = client.get_job(change.change_id)
    except NotFound:  # as while another node takes it over
        return text
    if job.total:
        text += f": {min(job.done, job.total):,} of {job.total:,} documents"
    if job.state == "paused":
        return f"{text} (the job {job.job_id} is paused)"
    return f"{text} (retrying after: {job.error})" if job.error else text


def cancel(client: ThemisClient, change: SchemaChange) -> SchemaChange:
    """Cancel a change, and return it once it has ended. It is `done` if that came too late."""

    def attempt() -> SchemaChange:
        try:
            client.cancel_job(change.change_id)
        except ApiError as error:  # its job is not listed yet, or cannot be canceled any more
            if not isinstance(error, NotFound) and error.code != ErrorCode.JOB_CONFLICT:
                raise
        return client.get_schema_change(change.change_id, max_wait_ms=_WAIT_MS // 5)

    return change if change.state in _ENDED else Retrying(retry=_UNTIL_ENDED)(attempt)
