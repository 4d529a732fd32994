"""The warning about a search that has to scan, because it must see what its index does not have."""

from __future__ import annotations

from typing import Final

from themis_server.query.errors import Number
from themis_server.query.policies.store import is_filtered
from themis_server.query.run import Run
from themis_server.query.store import Collection

UNCOMMITTED: Final = "its index lacks the uncommitted writes; search before writing, or after the commit"
IN_SNAPSHOT: Final = "a snapshot of all shards has no search indexes; run it as a query with consistency=strong"
_WARNED_MIN: Final = 1000
"""A scan of fewer documents is not worth a warning."""


def warn_of_scan(run: Run, reason: str, collection: Collection, count: int) -> None:
    """Warn about the scan of a collection with `count` documents. The result is right, so that fails no query."""
    if count >= _WARNED_MIN and not is_filtered(run, collection):  # the size is hidden
        run.notify(Number.RESOURCE_LIMIT, f"a search scans {collection.name!r}, because {reason}")
