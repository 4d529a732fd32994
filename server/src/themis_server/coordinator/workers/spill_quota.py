"""The disk space that the queries of a node may use for their temporary files (see `query.spill`)."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.observability.instruments import Instruments
from themis_server.query.errors import Number

_MIB: Final = 1 << 20
_MARGIN: Final = 2
"""Queries leave this many times the disk's reserve free, so that they never make the node refuse writes."""
_REMOVAL_FREE_BYTES_MIN: Final = 16 * _MIB
"""A query that only removes documents may use the reserve, as its writes do."""


class _Reservation(NamedTuple):
    held_bytes: int = 0
    written_bytes: int = 0


class SpillQuota:
    """Grants disk space to queries. Event loop only."""

    def __init__(self, bytes_max: int, directory: Path, reserve_bytes: int, instruments: Instruments) -> None:
        """`reserve_bytes` is the free space in `directory` below which the node refuses writes."""
        self._bytes_max = bytes_max
        self.directory = directory
        self._free_bytes_min = _MARGIN * reserve_bytes
        self._instruments = instruments
        self._reservations: dict[object, _Reservation] = {}
        self._held_bytes = 0

    def reserve(self, query: object, held_bytes: int, written_bytes: int, *, only_removes: bool = False) -> None:
        """Replace a query's reservation; raises query_limit if the space is not available."""
        before = self._reservations.get(query, _Reservation())
        total = self._held_bytes - before.held_bytes + held_bytes
        if total > self._bytes_max:
            raise _refusal(
                f"the temporary files of the node's queries would exceed {self._bytes_max / _MIB:g} MiB "
                "(query.spill_bytes_max); process less data, or raise that setting or memory_limit",
                self._bytes_max,
            )
        more = written_bytes - before.written_bytes
        free_min = min(self._free_bytes_min, _REMOVAL_FREE_BYTES_MIN) if only_removes else self._free_bytes_min
        if (free := shutil.disk_usage(self.directory).free) - more < free_min:
            raise _refusal(
                f"the node's data disk is nearly full: {free // _MIB} MiB are free, and queries must leave "
                f"{free_min // _MIB} MiB; free disk space, or raise memory_limit",
                free_min,
            )
        if query not in self._reservations:
            self._instruments.query_spills.inc()
        self._instruments.query_spilled_bytes.inc(more)
        self._reservations[query] = _Reservation(held_bytes, written_bytes)
        self._set_held(total)

    def release(self, query: object) -> None:
        """End a query's reservation, if it has one."""
        if (reservation := self._reservations.pop(query, None)) is not None:
            self._set_held(self._held_bytes - reservation.held_bytes)

    def _set_held(self, size: int) -> None:
        self._held_bytes = size
        self._instruments.query_spill_bytes.set(size)


def _refusal(reason: str, limit: int) -> ThemisServerError:
    detail = f"the query had to spill to disk, but {reason}"
    return ThemisServerError(ErrorCode.QUERY_LIMIT, detail, error_num=int(Number.RESOURCE_LIMIT), limit=limit)
