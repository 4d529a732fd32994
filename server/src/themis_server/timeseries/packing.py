"""Which rows of a bucket become blocks, and which blocks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.timeseries.blocks import count_of, packed, unpacked
from themis_server.timeseries.merging import merged
from themis_server.timeseries.points import Points
from themis_server.timeseries.rows import MANY, UUID_BYTES, by_series

_GROWTH: Final = 2
"""A block is compressed again with what has come since, if that is at least half as much: so no point is often."""
_BYTES: Final = 1 << 20
"""What one step puts into storage, about."""


class Step(NamedTuple):
    """Places (series, version) that go, and blocks that come for them."""

    replaced: tuple[tuple[bytes, int], ...]
    blocks: tuple[tuple[bytes, int, bytes], ...]


def steps(rows: Sequence[tuple[bytes, bytes]], deleted: Mapping[bytes, int], *, is_over: bool) -> Iterator[Step]:
    """Yield what packs a bucket; after each step it says the same, so the last ones may be left out.

    Args:
        rows: places (series:16 version:8) and rows, in their order, from the first on without a gap.
        deleted: up to which version the points of a series went with it.
        is_over: nothing more is expected, so each series becomes one block.
    """
    loose: list[tuple[int, bytes]] = []
    blocks: dict[bytes, list[tuple[int, bytes]]] = {}
    for place, row in rows:
        series, version = place[:UUID_BYTES], int.from_bytes(place[UUID_BYTES:])
        if series == MANY:
            loose.append((version, row))
        else:
            blocks.setdefault(series, []).append((version, row))
    new = by_series(loose, deleted)
    span = (loose[0][0], loose[-1][0]) if loose else (1 << 64, 0)
    replaced: list[tuple[bytes, int]] = []
    made: list[tuple[bytes, int, bytes]] = []
    size = 0
    for series in dict.fromkeys([*new, *(blocks if is_over or deleted else ())]):
        gone, block = _one(series, blocks.get(series, []), new.get(series), deleted.get(series, -1), span, is_over)
        replaced += gone
        if block is not None:
            made.append(block)
            size += len(block[2])
        if size >= _BYTES:
            yield Step(tuple(replaced), tuple(made))
            replaced, made, size = [], [], 0
    # What is packed goes last: until then it is there twice, which changes nothing.
    replaced += [(MANY, version) for version, _ in loose]
    if replaced:
        yield Step(tuple(replaced), tuple(made))


def _one(
    series: bytes,
    blocks: list[tuple[int, bytes]],
    new: Points | None,
    deleted: int,
    span: tuple[int, int],
    is_over: bool,
) -> tuple[list[tuple[bytes, int]], tuple[bytes, int, bytes] | None]:
    """Return which blocks of a series go, and the one that comes for them; `span`: the versions of what is loose."""
    gone = [(series, version) for version, _ in blocks if version <= deleted]
    left = [(version, block) for version, block in blocks if version > deleted]
    pieces = [] if new is None else [new]
    count = 0 if new is None else len(new.times)
    taken: list[int] = []
    # A block as new as what is loose was made of that, in a step after which others did not follow.
    while left and (is_over or left[-1][0] >= span[0] or count_of(left[-1][1]) <= _GROWTH * count):
        version, block = left.pop()
        taken.append(version)
        pieces.insert(0, unpacked(block))
        count += len(pieces[0].times)
    if not pieces or (new is None and len(taken) == 1):
        return gone, None
    version = span[1] if new is not None else taken[0]
    return gone + [(series, one) for one in taken], (series, version, packed(merged(pieces)))
