"""Reads key ranges a page at a time. Each function returns the ranges that are left, so it keeps no state."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, TypeAlias

from themis_server.storage.engine import RangeReader
from themis_server.storage.pages import Row
from themis_server.storage.runs.pages import encode_page, size_of
from themis_server.storage.runs.store import PAGE_BYTES
from themis_server.storage.runs.workspace import Workspace

Ranges: TypeAlias = Sequence[tuple[bytes, bytes]]

_STEP_ROWS: Final = 256


def _read(ranges: Ranges, page_bytes: int, view: RangeReader) -> tuple[list[Row], Ranges]:
    """Return the rows up to the one that brings their keys and values to `page_bytes`."""
    rows: list[Row] = []
    room = page_bytes
    for at, (start, end) in enumerate(ranges):
        position = start
        while step := view.page(position, end, _STEP_ROWS, room):
            rows += step
            room -= size_of(step)
            while (room_before := room + len(step[-1][0]) + len(step[-1][1])) <= 0:
                room = room_before
                del rows[-1], step[-1]
            position = rows[-1][0] + b"\0"
            if room <= 0:
                return rows, [(position, end), *ranges[at + 1 :]]
    return rows, []


def export_page(ranges: Ranges, page_bytes: int, view: RangeReader) -> tuple[bytes, int, Ranges]:
    """Return the first page and the number of its rows. Equal states give equal pages."""
    rows, left = _read(ranges, page_bytes, view)
    return encode_page(rows), len(rows), left


def verify_page(ranges: Ranges, page_bytes: int, view: RangeReader) -> tuple[int, int, Ranges]:
    """Read the first page, which verifies RocksDB's checksums; return its size and the number of its rows."""
    rows, left = _read(ranges, page_bytes, view)
    return size_of(rows), len(rows), left


def export_load(ranges: Ranges, name: str, load_bytes: int, workspace: Workspace) -> tuple[int, Ranges]:
    """Copy about `load_bytes` of the present state into a finished bulk load; return its size."""
    view, load = workspace.view(), workspace.bulk_load(name)
    while ranges and load.size_bytes < load_bytes:
        rows, ranges = _read(ranges, PAGE_BYTES, view)
        load.add(rows)
    load.finish()
    return load.size_bytes, ranges
