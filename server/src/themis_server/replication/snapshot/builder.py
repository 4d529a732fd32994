"""Decodes the pages of an incoming snapshot, checks their keys, and writes the SST files. It runs in a bulk worker."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence

from themis_server.replication.snapshot.manifest import MalformedMessage, decode_pairs
from themis_server.storage import keys
from themis_server.storage.runs.pages import ascends, key_of
from themis_server.storage.runs.workspace import Workspace


class CorruptSnapshot(Exception):
    """The received data differs from what was sent or announced, and is not used."""


class SnapshotBuilder:
    """The bulk load of one group's state. Methods may raise `DiskFull` or `EngineError`."""

    def __init__(self, group: int, name: str, workspace: Workspace) -> None:
        self._group = group
        self._load = workspace.bulk_load(name)
        self._last_key = b""

    def add(self, page: bytes) -> tuple[int, bytes | None]:
        """Add a page; return the number of its rows, and the state machine's record if it is one of them.

        After `CorruptSnapshot` nothing was added.
        """
        try:
            pairs = decode_pairs(page)
        except MalformedMessage as error:
            raise CorruptSnapshot(f"cannot decode a chunk: {error}") from error
        if not pairs:
            raise CorruptSnapshot("a chunk is empty")
        if not ascends(pairs, self._last_key):
            raise CorruptSnapshot("keys are out of order")
        if sum([len(_within(pairs, *bounds)) for bounds in keys.group_ranges(self._group)]) != len(pairs):
            raise CorruptSnapshot(f"a key does not belong to group {self._group}")
        self._load.add(pairs)
        self._last_key = pairs[-1][0]
        machine = keys.machine_state(self._group)
        return len(pairs), dict(_within(pairs, machine, machine + b"\0")).get(machine)

    def finish(self) -> None:
        """Make the load durable."""
        self._load.finish()


def _within(pairs: Sequence[tuple[bytes, bytes]], start: bytes, end: bytes) -> Sequence[tuple[bytes, bytes]]:
    return pairs[bisect_left(pairs, start, key=key_of) : bisect_left(pairs, end, key=key_of)]
