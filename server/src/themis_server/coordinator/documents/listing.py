"""Pages without filter and sort. They are read in storage order, where a query would sort the whole collection."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncGenerator
from typing import Final

from msgspec import Raw

from themis_server.coordinator.documents.statements import PageShape
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.reads.scan import Page, Scanner
from themis_server.gateway.request.bindings import collection_replaced
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.storage import attributes, exact_json

_SKIP_BATCH: Final = 1000


async def listed_rows(
    scanner: Scanner, handle: CollectionHandle, shape: PageShape, provenance: Provenance
) -> AsyncGenerator[Raw]:
    """Yield the rows that the page's query would return; raises `ThemisServerError`."""
    after = None if shape.after is None else shape.order.uuid_after(shape.after)
    writer, pacer, wanted = attributes.writer(handle.collection.name), Pacer(), shape.skip + shape.limit + 1
    page_max = max(shape.limit + 1, _SKIP_BATCH)

    async def first_page(current: CollectionHandle) -> tuple[CollectionHandle, Page]:
        return current, await scanner.page(current, after, min(wanted, page_max))

    handle, page = await scanner.follow_drop(handle, first_page, lambda found: not found[1].entities)
    while True:
        provenance.merge(page.provenance)
        for uuid, stored in page.entities[max(wanted - shape.limit - 1, 0) :]:
            if pacer.is_due(stored):
                await asyncio.sleep(0)
            row = writer.one(uuid, stored)
            if shape.projection is not None:
                document = exact_json.decode_object(row)
                row = exact_json.encode([shape.projection.apply(document), {"_key": document["_key"]}])
            yield Raw(row)
        wanted -= len(page.entities)
        if page.next_after is None or not wanted:
            return
        page = await scanner.page(handle, page.next_after, min(wanted, page_max))
        if page.dropped:
            raise collection_replaced(handle.collection.name)
