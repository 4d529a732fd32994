"""Makes a query with `atomic: true` strictly serializable: by validation if it writes, and else by a snapshot."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.coordinator.request import QueryRequest
from themis_server.lru import LruCache
from themis_server.query.errors import QueryError
from themis_server.query.parser.tokens import tokenize
from themis_server.query.planning import SCRIPT_CHARACTERS_MAX
from themis_server.shard.read_guard import Consistency, Level, is_strong

_WRITES: Final = frozenset({"INSERT", "UPDATE", "REPLACE", "REMOVE", "UPSERT"})
_known: Final = LruCache[str, bool](512)


def serializable(request: QueryRequest) -> QueryRequest:
    """Return the request to run for an atomic one. A read that asks for weaker consistency keeps it."""
    if (writes := _known.get(request.text)) is None:
        writes = _writes(request.text)
        if len(request.text) <= SCRIPT_CHARACTERS_MAX:
            _known.put(request.text, writes)
    if writes:
        return replace(request, validates_reads=True)
    return replace(request, consistency=Consistency(Level.SNAPSHOT)) if is_strong(request.consistency) else request


def _writes(text: str) -> bool:
    try:
        return not _WRITES.isdisjoint(tokenize(text, is_script=True).kinds)
    except QueryError:
        return True  # planning reports it
