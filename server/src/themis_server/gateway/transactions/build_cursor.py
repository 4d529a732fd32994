"""What the online builds of unique and global indexes share: the place of their cursors."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

import msgspec

from themis_server.gateway.resolve import CollectionHandle
from themis_server.gateway.scan import Scanner

CURSOR_UUID: Final = b"\xff" * 16
"""A build's cursor is stored among its claims or copies, and is removed with them."""
_PROGRESS_MAX: Final = 0.9999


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
