"""Helpers shared by the catalog handlers: pagination by name and idempotent changes."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from datetime import UTC, datetime
from typing import TypeVar

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.messages.codec import decode_cursor, encode_cursor
from themis_server.api.messages.response import Response
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.metadata.catalog.records import CollectionRecord

T = TypeVar("T")


def page_by_name(call: Call, scope: str, found: Mapping[str, T], describe: Callable[[T], object]) -> Response:
    """Return the requested page of a listing; `scope` ties its cursors to this listing."""
    query = call.query()
    limit, cursor = query["limit"], query.get("cursor")
    assert isinstance(limit, int)
    after = "" if cursor is None else decode_cursor(str(cursor), scope)
    names = sorted(name for name in found if name > after)
    body: dict[str, object] = {"items": [describe(found[name]) for name in names[:limit]]}
    if len(names) > limit:
        body["cursor"] = encode_cursor(scope, names[limit - 1])
    return Response(200, msgspec.json.encode(body))


async def run_idempotent(
    changes: CatalogChanges, call: Call, raw: bytes, change: Callable[[ResponseRecorder], Awaitable[tuple[int, bytes]]]
) -> Response:
    """Apply a catalog change at most once per idempotency key; `raw` is part of the request's fingerprint."""
    request = b"%s %s %s" % (call.operation.operation_id.encode(), call.path.encode(), raw)
    # A repeated drop or truncate is always replayed: it must not hit the next namespace of the name.
    removes_data = call.operation.method == "DELETE" or call.operation.operation_id == "truncateCollection"
    is_scoped = not removes_data and call.operation.path.startswith("/namespaces/{namespace}")
    done = await changes.once(call.idempotency_key(), request, change, call.path_values()[0] if is_scoped else "")
    return Response(done.status, done.body, "Idempotency-Replayed: true\r\n" if done.replayed else "")


def time_of(unix_ms: int) -> datetime:
    """Convert Unix milliseconds to the datetime used in responses."""
    return datetime.fromtimestamp(unix_ms / 1000, UTC)


def collection_model(namespace: str, name: str, record: CollectionRecord) -> models.Collection:
    """Describe a collection."""
    return models.Collection(
        name=name,
        namespace=namespace,
        model=record.model,  # type: ignore[arg-type]
        id=record.id,
        options=models.CollectionOptions(
            description=record.options.description,
            cache_max_age_s=record.options.cache_max_age_s,
            change_feed=record.options.change_feed,
            points_retention_days=record.options.points_retention_days or None,
            change_images=record.options.change_images or None,
            history=None if record.options.history else False,
        ),
        created_at=time_of(record.created_ms),
    )
