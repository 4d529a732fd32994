"""Stages one incoming snapshot: verifies each chunk and writes it beside the store.

Pairs go straight into the files that the store will ingest, so every byte is written once and installation is nearly
free at any size. Nothing is visible before then.
"""

from __future__ import annotations

import zlib
from dataclasses import dataclass

import msgspec

from themis_server.replication.snapshot.manifest import Chunk, MalformedMessage, Manifest, Totals, decode_pairs
from themis_server.statemachine.machine import MachineState
from themis_server.storage import keys
from themis_server.storage.engine import Engine

_state_decoder = msgspec.msgpack.Decoder(MachineState)


class CorruptSnapshot(Exception):
    """The received data differs from what was sent or announced, and is not used."""


@dataclass(frozen=True, slots=True)
class StagedSnapshot:
    """A snapshot that is received, verified and durable, but not installed. `load` names its bulk load."""

    manifest: Manifest
    load: str
    totals: Totals


class Staging:
    """Accepts the chunks of one snapshot in order. One thread at a time."""

    def __init__(self, engine: Engine, manifest: Manifest, attempt: int = 0) -> None:
        """Start staging. Like every method here, may raise `DiskFull` or `EngineError`.

        Args:
            engine: the state engine that will ingest the snapshot.
            manifest: identifies the snapshot.
            attempt: a number unique within this process. The same snapshot may arrive again while the first copy is
                being
                installed, and must not overwrite it on disk.
        """
        self.manifest = manifest
        self.totals = Totals()
        """The totals received so far; `totals.chunks` is the number of the next chunk."""
        self._name = f"{manifest.group}-{manifest.index}-{manifest.name}-{attempt}"
        self._load = engine.bulk_load(self._name)
        self._ranges = keys.group_ranges(manifest.group)
        self._last_key = b""
        self._machine_key = keys.machine_state(manifest.group)
        self._machine_seen = False

    def add(self, chunk: Chunk) -> None:
        """Add the next chunk; a duplicate is ignored. After `CorruptSnapshot` the chunk can be retried."""
        if chunk.number < self.totals.chunks:
            return
        if chunk.number > self.totals.chunks:
            raise CorruptSnapshot(f"received chunk {chunk.number}, expected chunk {self.totals.chunks}")
        if zlib.crc32(chunk.pairs) != chunk.checksum:
            raise CorruptSnapshot(f"chunk {chunk.number} fails its checksum")
        try:
            pairs = decode_pairs(chunk.pairs)
        except MalformedMessage as error:
            raise CorruptSnapshot(f"cannot decode chunk {chunk.number}: {error}") from error
        self._check(pairs)
        self._load.add(pairs)
        before = self.totals
        self.totals = Totals(
            chunks=before.chunks + 1,
            pairs=before.pairs + len(pairs),
            size_bytes=before.size_bytes + len(chunk.pairs),
            checksum=zlib.crc32(chunk.pairs, before.checksum),
        )
        self._last_key = pairs[-1][0]

    def _check(self, pairs: list[tuple[bytes, bytes]]) -> None:
        """Reject keys that belong to other groups or are out of order."""
        if not pairs:
            raise CorruptSnapshot("a chunk is empty")
        last, ranges, at = self._last_key, self._ranges, 0
        for key, value in pairs:
            if key <= last:
                raise CorruptSnapshot("keys are out of order")
            while at < len(ranges) and key >= ranges[at][1]:
                at += 1
            if at == len(ranges) or key < ranges[at][0]:
                raise CorruptSnapshot(f"a key does not belong to group {self.manifest.group}")
            if key == self._machine_key:
                self._check_machine(value)
            last = key

    def _check_machine(self, value: bytes) -> None:
        try:
            state = _state_decoder.decode(value)
        except msgspec.MsgspecError as error:
            raise CorruptSnapshot(f"cannot decode the state machine record: {error}") from error
        if (state.applied_index, state.applied_term) != (self.manifest.index, self.manifest.term):
            raise CorruptSnapshot(
                f"the state is at entry {state.applied_index} in term {state.applied_term}, "
                f"but the manifest announced entry {self.manifest.index} in term {self.manifest.term}"
            )
        self._machine_seen = True

    def end(self, totals: Totals) -> StagedSnapshot:
        """Verify the totals and make the content durable. After `CorruptSnapshot` the transfer must start over."""
        if totals != self.totals:
            raise CorruptSnapshot(f"received {self.totals}, expected {totals}")
        if not self._machine_seen:
            raise CorruptSnapshot("the state machine record is missing")
        self._load.seal()
        return StagedSnapshot(self.manifest, self._name, self.totals)

    def discard(self) -> None:
        """Delete the staged data."""
        self._load.discard()
