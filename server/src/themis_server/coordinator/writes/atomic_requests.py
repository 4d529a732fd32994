"""Gives a query the isolation that its option `atomic` asks for."""

from __future__ import annotations

from typing import Final

from cachetools import LRUCache
from msgspec.structs import replace

from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.facade import Gateway
from themis_server.query.errors import QueryError
from themis_server.query.parser.tokens import tokenize
from themis_server.query.planning import SCRIPT_CHARACTERS_MAX
from themis_server.shard.consistency.read_guard import Consistency, Level, is_strong

_WRITES: Final = frozenset({"INSERT", "UPDATE", "REPLACE", "REMOVE", "UPSERT"})
_known: Final = LRUCache[str, bool](512)


def serializable(request: QueryRequest, gateway: Gateway, *, may_restart: bool = True) -> QueryRequest:
    """Return the request to run for an atomic one. A read that asks for weaker consistency keeps it."""
    if has_writes(request.text):
        return replace(request, validates_reads=True)
    if not is_strong(request.consistency):
        return request
    if may_restart and not request.is_snapshot and _sees_one_state(request, gateway):
        return replace(request, needs_one_state=True, idempotency_key=None, use_cache=False)
    return replace(request, consistency=Consistency(Level.SNAPSHOT))


def _sees_one_state(request: QueryRequest, gateway: Gateway) -> bool:
    """Whether a strong query does so without a snapshot, at less cost."""
    return request.namespace in gateway.placement.slots or len(gateway.routing.topology.current.nodes) == 1


def has_writes(text: str) -> bool:
    """Whether a statement has a write operation, or cannot be parsed."""
    if (writes := _known.get(text)) is None:
        writes = _has_write_operation(text)
        if len(text) <= SCRIPT_CHARACTERS_MAX:
            _known[text] = writes
    return writes


def _has_write_operation(text: str) -> bool:
    try:
        return not _WRITES.isdisjoint(tokenize(text, is_script=True).kinds)
    except QueryError:
        return True  # planning reports it
