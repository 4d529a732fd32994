"""Orders the hits of a search that have equal scores by the further keys of its sort."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from themis_server._generated.urn import uuid_from_bytes
from themis_server.indexes.paths import ENTITY_NAME
from themis_server.query.buffers.rows import order_rows
from themis_server.query.store import TieBreaker


def tie_order(breakers: Sequence[TieBreaker], columns: Sequence[Sequence[Any]], uuids: Sequence[bytes]) -> list[int]:
    """Return the positions of some entities in the order of a stable sort, given a column for each tie-breaker."""
    values = [
        [name or uuid_from_bytes(uuid) for name, uuid in zip(column, uuids, strict=True)]
        if breaker.path == ENTITY_NAME
        else column
        for breaker, column in zip(breakers, columns, strict=True)
    ]
    rows = list(zip(*values, range(len(uuids)), strict=True))
    order_rows(rows, tuple([breaker.descending for breaker in breakers]))
    return [row[-1] for row in rows]
