"""What all operations on the catalogue have alike: pages by name, and changes that are made at most once."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from datetime import UTC, datetime
from typing import TypeVar

import msgspec

from themis_server.api.answer import Answer
from themis_server.api.call import Call
from themis_server.api.codec import decode_cursor, encode_cursor
from themis_server.gateway.catalog import CatalogChanges, ResponseRecorder

T = TypeVar("T")


def page_by_name(call: Call, scope: str, found: Mapping[str, T], describe: Callable[[T], object]) -> Answer:
    """Answer the page of a listing that is asked for; `scope` tells its cursors from those of other listings."""
    query = call.query()
    limit, cursor = query["limit"], query.get("cursor")
    assert isinstance(limit, int)
    after = "" if cursor is None else decode_cursor(str(cursor), scope)
    names = sorted(name for name in found if name > after)
    body: dict[str, object] = {"items": [describe(found[name]) for name in names[:limit]]}
    if len(names) > limit:
        body["cursor"] = encode_cursor(scope, names[limit - 1])
    return Answer(200, msgspec.json.encode(body))


async def once(
    changes: CatalogChanges, call: Call, raw: bytes, change: Callable[[ResponseRecorder], Awaitable[tuple[int, bytes]]]
) -> Answer:
    """Make a change of the catalogue, at most once under its idempotency key; `raw` tells it from others."""
    request = b"%s %s %s" % (call.operation.operation_id.encode(), call.path.encode(), raw)
    done = await changes.once(call.idempotency_key(), request, change)
    return Answer(done.status, done.body, "Idempotency-Replayed: true\r\n" if done.replayed else "")


def time_of(unix_ms: int) -> datetime:
    """Return a time as answers have it."""
    return datetime.fromtimestamp(unix_ms / 1000, UTC)
