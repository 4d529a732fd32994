"""Reads key ranges in slices, off the event loop and at a limited rate."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from functools import partial
from typing import Final, TypeAlias

from themis_server.threads import finish_in_thread

Ranges: TypeAlias = list[tuple[bytes, bytes]]
SliceReader: TypeAlias = Callable[[bytes, bytes], list[tuple[bytes, bytes]]]

_PAIR_BYTES: Final = 64
"""Charged for each pair in addition to its size: small ones cost CPU time rather than I/O."""


async def read_through(ranges: Ranges, read_slice: SliceReader, pace: Callable[[int], Awaitable[None]]) -> None:
    """Read `ranges` to their end, consuming the list: after an error it holds what is left."""
    while ranges:
        size_bytes = await finish_in_thread(partial(_advance, ranges, read_slice))
        await pace(size_bytes)


def _advance(ranges: Ranges, read_slice: SliceReader) -> int:
    while ranges:
        start, end = ranges[0]
        if pairs := read_slice(start, end):
            ranges[0] = (pairs[-1][0] + b"\0", end)
            return sum([len(key) + len(value) + _PAIR_BYTES for key, value in pairs])
        del ranges[0]
    return 0
