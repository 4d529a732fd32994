"""Compaction: rewrites the uncompressed rows of a bucket (one day) into per-series blocks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.blocks import decode_block, encode_block, point_count
from themis_server.timeseries.merging import merge_points
from themis_server.timeseries.points import Points
from themis_server.timeseries.rows import MULTI_SERIES, decode_rows

_GROWTH: Final = 2
"""A block is recompressed only when the new points are at least half its size, which bounds write amplification."""
_STEP_BYTES: Final = 1 << 20
"""Approximate bytes written per step."""


class CompactionStep(NamedTuple):
    """The keys (series, version) to delete and the blocks that replace them."""

    replaced: tuple[tuple[bytes, int], ...]
    blocks: tuple[tuple[bytes, int, bytes], ...]


def compaction_steps(
    rows: Sequence[tuple[bytes, bytes]], deleted: Mapping[bytes, int], *, is_over: bool
) -> Iterator[CompactionStep]:
    """Yield the steps that compact a bucket. Each preserves its contents, so the caller may stop after any.

    Args:
        rows: keys (series:16 version:8) and rows, sorted, from the first one without gaps.
        deleted: for each deleted series, the version up to which its points are deleted.
        is_over: no more writes are expected, so each series becomes one block.
    """
    uncompressed: list[tuple[int, bytes]] = []
    blocks: dict[bytes, list[tuple[int, bytes]]] = {}
    for key, row in rows:
        series, version = key[:UUID_BYTES], int.from_bytes(key[UUID_BYTES:])
        if series == MULTI_SERIES:
            uncompressed.append((version, row))
        else:
            blocks.setdefault(series, []).append((version, row))
    new = decode_rows(uncompressed, deleted)
    span = (uncompressed[0][0], uncompressed[-1][0]) if uncompressed else (1 << 64, 0)
    replaced: list[tuple[bytes, int]] = []
    new_blocks: list[tuple[bytes, int, bytes]] = []
    size = 0
    for series in dict.fromkeys([*new, *(blocks if is_over or deleted else ())]):
        obsolete, block = _compact_series(
            series, blocks.get(series, []), new.get(series), deleted.get(series, -1), span, is_over
        )
        replaced += obsolete
        if block is not None:
            new_blocks.append(block)
            size += len(block[2])
        if size >= _STEP_BYTES:
            yield CompactionStep(tuple(replaced), tuple(new_blocks))
            replaced, new_blocks, size = [], [], 0
    # Delete the source rows last; until then their points are stored twice, which is harmless.
    replaced += [(MULTI_SERIES, version) for version, _ in uncompressed]
    if replaced:
        yield CompactionStep(tuple(replaced), tuple(new_blocks))


def _compact_series(
    series: bytes,
    blocks: list[tuple[int, bytes]],
    new: Points | None,
    deleted: int,
    span: tuple[int, int],
    is_over: bool,
) -> tuple[list[tuple[bytes, int]], tuple[bytes, int, bytes] | None]:
    """Return the blocks of a series to delete and their replacement; `span`: the versions of the uncompressed rows."""
    obsolete = [(series, version) for version, _ in blocks if version <= deleted]
    left = [(version, block) for version, block in blocks if version > deleted]
    pieces = [] if new is None else [new]
    count = 0 if new is None else len(new.times)
    taken: list[int] = []
    # A block as new as the uncompressed rows was built from them by an interrupted compaction.
    while left and (is_over or left[-1][0] >= span[0] or point_count(left[-1][1]) <= _GROWTH * count):
        version, block = left.pop()
        taken.append(version)
        pieces.insert(0, decode_block(block))
        count += len(pieces[0].times)
    if not pieces or (new is None and len(taken) == 1):
        return obsolete, None
    version = span[1] if new is not None else taken[0]
    return obsolete + [(series, old_version) for old_version in taken], (
        series,
        version,
        encode_block(merge_points(pieces)),
    )
