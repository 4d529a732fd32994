"""Waits until indexes are built, and existing documents are validated against schemas and graphs."""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial
from typing import Final, TypeAlias

from themis import ThemisClient
from themis._generated.models import CollectionSchema, Graph
from themis_cli.schema.definitions import NamespaceDefinition
from themis_cli.schema.errors import Location, SchemaError

__all__ = ["Report", "wait_for_unique_indexes", "wait_for_validation"]

Report: TypeAlias = Callable[[str], None]
"""Shows progress to the user."""

_PAUSE_S_MIN: Final = 0.02
_PAUSE_S_MAX: Final = 0.5
_PAUSE_GROWTH: Final = 1.15
"""The last pause then adds only a small part to the whole wait."""
_REPORT_INTERVAL_S: Final = 5
_EXAMPLES_MAX: Final = 3


def wait_for_validation(client: ThemisClient, wanted: NamespaceDefinition, report: Report) -> None:
    """Wait until the definitions hold for all documents. Raises SchemaError if one does not."""
    report = _throttled(report)
    for name, collection in wanted.collections.items():
        _wait_for_indexes(client, name, [index.name for index in collection.indexes], report)
        if implied := [index.fields for index in wanted.implied_indexes(name)]:
            building = [one for one in client.list_indexes(name) if one.fields in implied and one.state == "building"]
            _wait_for_indexes(client, name, [index.name for index in building], report)
        if collection.schema is not None:
            _poll(partial(_check_rows, client.get_schema, f"the schema of {name}", ("collections", name)), report)
    for name, graph in wanted.graphs.items():
        if graph.integrity:
            _poll(partial(_check_rows, client.get_graph, f"the integrity of graph {name}", ("graphs", name)), report)


def wait_for_unique_indexes(client: ThemisClient, wanted: NamespaceDefinition, report: Report) -> None:
    """Wait until the unique indexes are ready. Raises SchemaError if a build fails."""
    report = _throttled(report)
    for name, collection in wanted.collections.items():
        _wait_for_indexes(client, name, [index.name for index in collection.indexes if index.unique], report)


def _throttled(report: Report) -> Report:
    """Limit the rate of reports. One timer serves all steps, or many short ones would never be reported."""
    reported = time.monotonic()

    def throttled(work: str) -> None:
        nonlocal reported
        if time.monotonic() - reported >= _REPORT_INTERVAL_S:
            reported = time.monotonic()
            report(work)

    return throttled


def _wait_for_indexes(client: ThemisClient, collection: str, names: list[str], report: Report) -> None:
    for name in names:
        _poll(partial(_check_index, client, collection, name), report)


def _poll(pending_work: Callable[[], str | None], report: Report) -> None:
    pause_s = _PAUSE_S_MIN
    while (work := pending_work()) is not None:
        report(work)
        time.sleep(pause_s)
        pause_s = min(_PAUSE_GROWTH * pause_s, _PAUSE_S_MAX)


def _check_index(client: ThemisClient, collection: str, name: str) -> str | None:
    index = client.get_index(collection, name)
    if index.error is not None:
        message = f"the index {name} of {collection} cannot be built: {index.error.detail}"
        raise SchemaError(message, ("collections", collection, "indexes", name))
    return None if index.state == "ready" else f"building index {name} of {collection}: {index.progress:.0%}"


def _check_rows(fetch: Callable[[str], CollectionSchema | Graph], subject: str, location: Location) -> str | None:
    status = fetch(location[-1])
    if status.state == "violated":
        examples = ", ".join((status.violating or [])[:_EXAMPLES_MAX])
        raise SchemaError(
            f"{subject} holds for new writes, but not for {status.violations:,} of the existing documents, such as "
            f"{examples}. Correct or delete them, wait a few seconds, and run the command again",
            location,
        )
    return f"validating {subject}" if status.state in ("beginning", "checking") else None
