"""Waits until indexes are built."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from functools import partial
from typing import Final, TypeAlias

from themis import ThemisClient
from themis_cli.schema.errors import SchemaError
from themis_cli.waiting import wait_while

__all__ = ["Report", "wait_for_indexes"]

Report: TypeAlias = Callable[[str], None]
"""Shows progress to the user."""

_REPORT_INTERVAL_S: Final = 5


def wait_for_indexes(client: ThemisClient, indexes: Iterable[tuple[str, str]], report: Report) -> None:
    """Wait until indexes, given by collection and name, are ready. Raises SchemaError if a build fails."""
    reported = time.monotonic()  # one timer serves all builds, or many short ones would never be reported

    def is_building(collection: str, name: str) -> bool:
        nonlocal reported
        index = client.get_index(collection, name)
        if index.error is not None:
            message = f"the index {name} of {collection} cannot be built: {index.error.detail}"
            raise SchemaError(message, ("collections", collection, "indexes", name))
        if index.state != "ready" and time.monotonic() - reported >= _REPORT_INTERVAL_S:
            reported = time.monotonic()
            report(f"building index {name} of {collection}: {index.progress:.0%}")
        return index.state != "ready"

    for collection, name in indexes:
        wait_while(partial(is_building, collection, name))
