"""What the online builds of unique and global indexes share: their loop, and the place of their cursors."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from typing import Final

import msgspec

from themis_server.admission.controller import JobPacer
from themis_server.errors import ThemisServerError
from themis_server.gateway.resolve import CollectionHandle
from themis_server.gateway.scan import Scanner
from themis_server.metadata.catalog import Catalog
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger

CURSOR_UUID: Final = b"\xff" * 16
"""A build's cursor is stored among its claims or copies, and is removed with them."""
POLL_S: Final = 0.1
_RETRY_S: Final = 0.5
_PROGRESS_MAX: Final = 0.9999

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


async def run(
    catalog: Catalog,
    builders: Sequence[Callable[[], Awaitable[bool]]],
    is_responsible: Callable[[], bool],
    new_pacer: Callable[[], JobPacer],
) -> None:
    """Call the builders, which return whether they had work, whenever this node is responsible; until canceled."""
    idle_revision, pacer = -1, new_pacer()
    while True:
        revision = catalog.revision
        if revision == idle_revision or not is_responsible():
            await asyncio.sleep(POLL_S)
            pacer = new_pacer()
        elif any([await run_once() for run_once in builders]):
            await pacer.pause()
        else:
            idle_revision = revision


async def step_each(
    builds: Sequence[tuple[int, int]], step: Callable[[int, int], Awaitable[None]], parallel_max: int = 1
) -> bool:
    """Advance each (collection id, index number); return whether there was any. A failed step is left for later."""

    async def advance(collection_id: int, number: int) -> None:
        try:
            await step(collection_id, number)
        except ThemisServerError as error:
            _log.warning("index.build.delayed", collection=collection_id, index=number, why=describe_error(error))
            await asyncio.sleep(_RETRY_S)

    for start in range(0, len(builds), parallel_max):
        await asyncio.gather(*[advance(*build) for build in builds[start : start + parallel_max]])
    return bool(builds)


async def progress(
    scanner: Scanner, handle: CollectionHandle, hidden_id: int, documents_of: Callable[[bytes | None], int]
) -> float:
    """Return the fraction, below 1, of a collection that a build has passed; `documents_of` reads its cursor."""
    # The cursor has the last uuid, and a page needs no transaction.
    hidden = msgspec.structs.replace(handle, collection=handle.collection._replace(id=hidden_id))
    page = await scanner.page(hidden, CURSOR_UUID[:-1] + b"\xfe", 1)
    documents = documents_of(page.entities[0][1] if page.entities else None)
    counts, _ = await scanner.count(handle)
    return min(documents / max(sum(counts.values()), 1), _PROGRESS_MAX)
