"""Pages without filter and sort. They are read in storage order, where a query would sort the whole collection."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncGenerator
from functools import partial
from typing import Final

from msgspec import Raw

from themis_server.coordinator.documents.statements import PageShape
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.resolve import CollectionHandle
from themis_server.gateway.scan import Scanner
from themis_server.storage import attributes, exact_json

_SKIP_BATCH: Final = 1000


async def listed_rows(
    scanner: Scanner, handle: CollectionHandle, shape: PageShape, provenance: Provenance
) -> AsyncGenerator[Raw]:
    """Yield the rows that the page's query would return; raises `ThemisServerError`."""
    after = None if shape.after is None else shape.order.uuid_after(shape.after)
    writer, pacer, wanted = attributes.writer(handle.collection.name), Pacer(), shape.skip + shape.limit + 1
    while wanted:
        read = partial(scanner.page, after=after, limit=min(wanted, max(shape.limit + 1, _SKIP_BATCH)))
        page = await scanner.follow_drop(handle, read, lambda found: not found.entities)
        provenance.merge(page.provenance)
        for uuid, stored in page.entities[max(wanted - shape.limit - 1, 0) :]:
            if pacer.is_due(stored):
                await asyncio.sleep(0)
            row = writer.one(uuid, stored)
            if shape.projection is not None:
                document = exact_json.decode_object(row)
                row = exact_json.encode([shape.projection.apply(document), {"_key": document["_key"]}])
            yield Raw(row)
        if (after := page.next_after) is None:
            return
        wanted -= len(page.entities)
