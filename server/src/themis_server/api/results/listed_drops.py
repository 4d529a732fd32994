"""Drops as writes of the history: which a caller may reach, and their place in a page of writes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from themis_server._generated import models
from themis_server.api.results.catalog import time_of
from themis_server.gateway.history.listing import Place
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.drops import Drop, DropRecord
from themis_server.shard.protocol.history_wire import WriteFilter

Listed = tuple[Place, models.HistoryWrite]


def listed_drops(catalog: Catalog, drops: Iterable[Drop], wanted: WriteFilter, collection: str | None) -> list[Listed]:
    """Return the writes of the drops that pass a filter. A drop counts as at least one document."""
    by_id: dict[bytes, list[DropRecord]] = {}
    for drop in drops:
        by_id.setdefault(drop.record.write_id, []).append(drop.record)
    found = []
    for records in by_id.values():
        members = [one for record in records for one in (*record.dropped, *record.attached)]
        chosen = [
            one for one in members if collection is None or one.name == collection or one.id in wanted.collections
        ]
        is_large = max(sum([one.documents for one in chosen]), 1) >= wanted.documents_min
        if (chosen or collection is None) and is_large and wanted.since <= records[0].version <= wanted.until:
            # No shard has the number 0, so no other write has this place.
            found.append(((records[0].version, 0), _model(catalog, records)))
    return found


def _model(catalog: Catalog, records: Sequence[DropRecord]) -> models.HistoryWrite:
    first = records[0]
    deleted = {one.name: one.documents for record in records for one in record.dropped}
    inserted = {one.name: one.documents for record in records for one in record.attached}
    ids = [one.id for record in records for one in record.dropped]
    is_kept = all([one in catalog.drops.retained or one in catalog.by_id for one in ids])
    return models.HistoryWrite(
        write_id=first.write_id.hex(),
        time=time_of(first.time_ms),
        user=first.user or None,
        collections=[
            models.WriteCounts(collection=name, inserted=inserted.get(name, 0), updated=0, deleted=deleted.get(name, 0))
            for name in sorted(deleted | inserted)
        ],
        complete=is_kept and not any([record.loss for record in records]),
        operation=first.kind,
    )


def merged_page(
    writes: Sequence[Listed], drops: Iterable[Listed], below: Place, end: Place | None, limit: int
) -> tuple[list[models.HistoryWrite], Place | None]:
    """Add to a page of writes, which runs from `below` down to `end`, the drops in between; return it and its end."""
    within = [one for one in drops if one[0] < below and (end is None or one[0] >= end)]
    by_id = {write.write_id: (place, write) for place, write in writes}
    for place, drop in within:
        if drop.write_id in by_id:  # a revert has written documents too
            _, write = by_id[drop.write_id]
            collections = [*drop.collections, *write.collections]
            is_complete = drop.complete and write.complete
            drop = replace(drop, collections=collections, complete=is_complete, statement=write.statement)
        by_id[drop.write_id] = place, drop
    page = sorted(by_id.values(), key=lambda one: one[0], reverse=True)
    return [write for _, write in page[:limit]], page[limit - 1][0] if len(page) > limit else end
