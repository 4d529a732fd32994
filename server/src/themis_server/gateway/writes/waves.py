"""Divides the writes of a request into commands: by shard, and into successive waves if one log entry is too small."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.commands import WriteLimits
from themis_server.gateway.routing.router import Router
from themis_server.query.errors import Number
from themis_server.storage.writes import Write, placements

_ENTRY_BYTES: Final = 64
"""What a write adds to a log entry besides its document."""


class WriteColumns(NamedTuple):
    """Validated writes to one collection, as parallel sequences."""

    positions: Sequence[int]
    """In the request."""
    writes: Sequence[Write]
    requested: Sequence[Write]
    """The writes without the defaults of the schema."""

    def take(self, indexes: Sequence[int]) -> WriteColumns:
        """Return the writes at some ascending indexes."""
        positions, writes, requested = self
        if len(indexes) == len(writes):
            return self
        return WriteColumns(
            [positions[at] for at in indexes], [writes[at] for at in indexes], [requested[at] for at in indexes]
        )


Wave = dict[str, WriteColumns]
"""The writes of one command for each of some shards. Concurrent commands to one shard could be reordered."""


def into_waves(columns: WriteColumns, router: Router, limits: WriteLimits, *, atomic: bool) -> list[Wave]:
    """Route writes by the current token table; raises query_limit if a shard's `atomic` writes exceed one command."""
    sizes = [len(write.document) + _ENTRY_BYTES for write in columns.writes]
    waves: list[Wave] = []
    for shard_id, indexes in router.by_owner(placements(columns.writes)).items():
        if atomic and sum(map(sizes.__getitem__, indexes)) > limits.atomic_bytes_max:
            raise _too_large_for_atomic(shard_id, limits.atomic_bytes_max)
        for number, chunk in enumerate([indexes] if atomic else _chunks(indexes, sizes, limits.command_bytes_max)):
            if number == len(waves):
                waves.append({})
            waves[number][shard_id] = columns.take(chunk)
    return waves


def in_halves(wave: Wave) -> list[Wave]:
    """Return two waves in place of one whose commands replace too much. Only their shards can tell that."""
    return [
        {shard_id: chunk.take(range(len(chunk.writes) // 2)) for shard_id, chunk in wave.items()},
        {shard_id: chunk.take(range(len(chunk.writes) // 2, len(chunk.writes))) for shard_id, chunk in wave.items()},
    ]


def _chunks(indexes: list[int], sizes: Sequence[int], bytes_max: int) -> Iterator[list[int]]:
    """Yield the longest runs that fit; a larger write is a run of its own."""
    start = total = 0
    for end, at in enumerate(indexes):
        total += sizes[at]
        if total > bytes_max and end > start:
            yield indexes[start:end]
            start, total = end, sizes[at]
    yield indexes[start:]


def _too_large_for_atomic(shard_id: str, bytes_max: int) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.QUERY_LIMIT,
        f"the writes that must be atomic in {shard_id} exceed {bytes_max} bytes (limits.batch_bytes_max); "
        "write fewer documents in one query, or raise the limit",
        error_num=int(Number.RESOURCE_LIMIT),
        limit=bytes_max,
    )
