"""Checks that what a replayed response acknowledges is still stored. Each function raises write_undone if not."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

import msgspec

from themis_server.api.calls.metering import namespaces_of
from themis_server.coordinator.query_manager import FirstResponse
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.idempotency_keys import IdempotencyKey
from themis_server.gateway.writes.path import ItemResult
from themis_server.undo.replays import Replay, require_in_force, undone_documents


class _Statistics(msgspec.Struct):
    write_id: str = ""


class _Extra(msgspec.Struct):
    stats: _Statistics


class _Result(msgspec.Struct):
    extra: _Extra


_decode_result: Final = msgspec.json.Decoder(_Result).decode


async def check_replayed_items(gateway: Gateway, key: str | None, write_id: bytes, items: Iterable[ItemResult]) -> None:
    """Check the writes of a transaction, or a single one."""
    await require_in_force(gateway, _replay_of(key, write_id, items))


async def check_replayed_query(gateway: Gateway, request: QueryRequest, first: FirstResponse) -> None:
    """Check a statement."""
    if write_id := _decode_result(first.body).extra.stats.write_id:
        key = IdempotencyKey(request.idempotency_key or "", request.key_origin)
        await require_in_force(gateway, Replay(key, bytes.fromhex(write_id), (request.namespace,), {}, first.began_ms))


async def with_undone_items(
    gateway: Gateway, key: str | None, write_id: bytes, items: list[ItemResult]
) -> list[ItemResult]:
    """Return the results of a batch, in which that error is one of each such item."""
    errors = {urn: error async for urn, error in undone_documents(gateway, _replay_of(key, write_id, items))}
    return [ItemResult(one.urn, 0, errors[one.urn]) if one.urn in errors and not one.error else one for one in items]


def _replay_of(key: str | None, write_id: bytes, items: Iterable[ItemResult]) -> Replay:
    versions = {item.urn: item.version for item in items if item.error is None}
    return Replay(key, write_id, set(namespaces_of(versions)), versions)
