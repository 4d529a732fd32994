"""A fast test that accepts most of the documents that satisfy a schema, so that few need the full validation."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Sequence
from functools import partial
from typing import Final

from themis_server._generated.urn import uuid_from_bytes
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.schemas import Schema
from themis_server.storage import exact_json, values
from themis_server.storage.pages import Pair

_GROUP_ROWS: Final = 50
_GROUP_S: Final = 0.02
"""The estimate for a group counts the fixed cost of one document, so a slow schema needs a limit of its own."""


async def doubtful(schema: Schema, rows: Sequence[Pair]) -> list[Pair]:
    """Return the rows that violate a schema, or that may take too long to validate on the event loop."""
    found: list[Pair] = []
    for start in range(0, len(rows), _GROUP_ROWS):
        group = rows[start : start + _GROUP_ROWS]
        entities = values.unpack_all(group)
        text = b",".join([document for _, _, document in entities])
        try:
            found += [group[at] for at in schema_calls.call_inline(schema, text, partial(_violating, entities))]
        except schema_calls.InlineCostError:
            found += group
        await asyncio.sleep(0)
    return found


def _violating(entities: Sequence[tuple[bytes, str, bytes]], schema: Schema) -> list[int]:
    found, end_s = list[int](), time.perf_counter() + _GROUP_S
    for at, (uuid, name, document) in enumerate(entities):
        if time.perf_counter() > end_s or schema.violations(
            exact_json.decode_value(document), uuid_from_bytes(uuid), name
        ):
            found.append(at)
    return found
