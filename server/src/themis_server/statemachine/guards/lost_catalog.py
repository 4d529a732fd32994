"""Removes from a stopped shard what it has learned from catalog revisions that a promotion has lost.

It would otherwise refuse writers that have not seen those revisions, and ignore the definitions of the catalog that
continues. Its leader sets the schemas and builds the indexes of that catalog again.
"""

from __future__ import annotations

from themis_server.indexes.secondary import layouts
from themis_server.storage import keys
from themis_server.storage.engine import Overlay


def forget_after(revision: int, shard: int, overlay: Overlay) -> None:
    """Remove the schema revisions, write fences and indexes that are newer than a revision. Idempotent."""
    for span in (keys.schemas_range(shard), keys.write_fences_range(shard)):
        for key, stored in list(overlay.scan(*span)):
            if int.from_bytes(stored) > revision:
                overlay.delete(key)
    for key, stored in list(overlay.scan(*keys.indexes_range(shard))):
        if layouts.decode(stored).revision > revision:
            overlay.delete(key)
            overlay.delete_range(*keys.entries_range(shard, int.from_bytes(key[-4:])))
