"""How far each downsampling rule is. A stored format.

/downsampling/{id of the target}    Progress
"""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.gateway.series.changes import ShardPosition
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.stores.limits import batches
from themis_server.metadata.stores.protocol import Delete, MetadataStore
from themis_server.timeseries.ranges import Ranges

_ROOT: Final = "/downsampling/"


class Progress(msgspec.Struct, frozen=True, omit_defaults=True):
    """Every point of the source is after `positions`, in a `pending` range, or in the target."""

    rule_created_ms: int
    source_id: int = 0
    positions: dict[str, ShardPosition] = {}
    pending: Ranges = ()
    """Of whole windows."""
    doubtful: Ranges = ()
    """Where a write of an interrupted run may still arrive. It is recomputed once more after `doubtful_until_ms`."""
    doubtful_until_ms: int = 0
    began_ms: int = 0
    """When the last run began."""
    complete_ms: int = 0
    """When the last run began that has finished."""
    error: str = ""
    recovery: str = ""


def progress_key(target: Collection) -> str:
    """Return the key of the progress of a collection's rule."""
    return f"{_ROOT}{target.id}"


async def load_progress(store: MetadataStore, target: Collection) -> tuple[Progress, int]:
    """Return the progress of a collection's rule, and the revision of its key."""
    rule = target.record.downsampling
    assert rule is not None
    empty = Progress(rule.created_ms, recovery=rule.recovery)
    if (value := await store.get(progress_key(target))) is None:
        return empty, 0
    stored = msgspec.json.decode(value.data, type=Progress)
    is_current = (stored.rule_created_ms, stored.recovery) == (rule.created_ms, rule.recovery)
    return stored if is_current else empty, value.revision


async def remove_obsolete(store: MetadataStore, catalog: Catalog) -> None:
    """Remove the progress of collections that are gone."""
    stored = (await store.list(_ROOT)).values
    await catalog.confirm_all()
    kept = catalog.by_id.keys() | catalog.drops.retained.keys()
    for batch in batches([Delete(key) for key in stored if int(key.removeprefix(_ROOT)) not in kept]):
        await store.transaction({}, batch)
