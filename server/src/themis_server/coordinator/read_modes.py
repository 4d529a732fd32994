"""Chooses how a strong query reads. After a fractured read, the next attempt takes a safer and costlier mode."""

from __future__ import annotations

from typing import Final, NamedTuple

from cachetools import TLRUCache
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.coordinator.failures import FracturedRead, fractured
from themis_server.coordinator.request import QueryRequest, ReadMode
from themis_server.coordinator.writes.atomic_requests import has_writes
from themis_server.shard.consistency.read_guard import Consistency, Level

_OPTIMISTIC_ATTEMPTS_MAX: Final = 3
_SEARCH_ATTEMPTS_MAX: Final = 10
"""A snapshot has no search indexes, and scans the collection."""
_ATTEMPTS_MAX: Final = 4
"""Before a snapshot."""
_SHORT_S: Final = 0.05
"""A longer attempt is unlikely to fare better the next time, and worth avoiding."""
_MEMORY_PER_WASTED_S: Final = 20
"""A statement keeps its mode this many times as long as its attempt took, which bounds the waste to 5%."""
_STATEMENTS_MAX: Final = 256


class _Choice(NamedTuple):
    mode: ReadMode
    lasts_s: float


class ReadModes:
    """The modes of this node's queries. Event loop only."""

    def __init__(self, clock: Clock) -> None:
        self._recent = TLRUCache[tuple[str, int], _Choice](
            _STATEMENTS_MAX, lambda _, choice, now_s: now_s + choice.lasts_s, clock.monotonic_s
        )
        self._has_recent = False

    def first(self, request: QueryRequest) -> QueryRequest:
        """Return the request for the first attempt."""
        if self._has_recent and request.reads_whole:
            self._has_recent = bool(self._recent)
            if (choice := self._recent.get(_key(request))) is not None:
                return _in_mode(request, choice.mode)
        return request

    def after(self, request: QueryRequest, fracture: FracturedRead) -> QueryRequest:
        """Return the request for the next attempt; raises `ThemisServerError` if a fragment has had its last."""
        if not fracture.awaited.issubset(request.awaited):
            return replace(request, awaited=tuple(fracture.awaited.union(request.awaited)))
        if request.fragment_shards:  # a snapshot of its own would have no stamps to compare with the others
            if request.fractures == _ATTEMPTS_MAX:
                raise fractured()
            return replace(request, fractures=request.fractures + 1)
        attempts, reads, is_short = request.fractures + 1, fracture.reads, fracture.took_s < _SHORT_S
        is_worth_retrying = (
            attempts < _SEARCH_ATTEMPTS_MAX
            if fracture.has_searched
            else is_short and attempts < _OPTIMISTIC_ATTEMPTS_MAX
        )
        if reads.slot is None and reads.may_fracture and reads.has_local_replicas:
            mode = ReadMode.ONE_VIEW if attempts < _ATTEMPTS_MAX else ReadMode.SNAPSHOT
        elif is_worth_retrying and not fracture.is_certain_to_recur:
            mode = ReadMode.OPTIMISTIC
        else:
            mode = ReadMode.SNAPSHOT
        if mode and (not is_short or fracture.is_certain_to_recur):
            self._recent[_key(request)] = _Choice(mode, fracture.took_s * _MEMORY_PER_WASTED_S)
            self._has_recent = True
        return _in_mode(replace(request, fractures=attempts), mode)


def _key(request: QueryRequest) -> tuple[str, int]:
    """Texts may be large, and a collision only costs time."""
    return request.namespace, hash(request.tables or request.text)


def _in_mode(request: QueryRequest, mode: ReadMode) -> QueryRequest:
    """A query that only reads takes its snapshot at once, so that it can have fragments."""
    if mode is ReadMode.SNAPSHOT and not has_writes(request.text):
        return replace(request, read_mode=mode, consistency=Consistency(Level.SNAPSHOT))
    return replace(request, read_mode=mode)
