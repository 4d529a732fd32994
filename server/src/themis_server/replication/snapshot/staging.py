"""Stages one incoming snapshot: verifies each chunk and writes it beside the store.

Pages go straight to the `builder` of the files that the store will ingest, so every byte is written once and
installation is nearly free at any size. Nothing is visible before then.
"""

from __future__ import annotations

import zlib
from dataclasses import dataclass
from functools import partial

import msgspec

from themis_server.observability.log import get_logger
from themis_server.replication.snapshot.builder import CorruptSnapshot, SnapshotBuilder
from themis_server.replication.snapshot.manifest import Chunk, Manifest, Totals
from themis_server.statemachine.state.machine import MachineState
from themis_server.storage.engine import Engine
from themis_server.storage.runs.workspace import LocalWorkspace
from themis_server.worker.bulk.tasks import SMALL_BYTES, BulkTasks, LocalSession, Session, WorkerLost

_state_decoder = msgspec.msgpack.Decoder(MachineState)
_log = get_logger(__name__).limited()


@dataclass(frozen=True, slots=True)
class PendingSnapshot:
    """A snapshot that is received, verified and durable, but not installed. `load` names its bulk load."""

    manifest: Manifest
    load: str
    totals: Totals


class Staging:
    """Accepts the chunks of one snapshot in order. One thread at a time."""

    def __init__(self, engine: Engine, manifest: Manifest, attempt: int = 0, bulk: BulkTasks | None = None) -> None:
        """Start staging. Like every method here, may raise `DiskFull` or `EngineError`.

        Args:
            engine: the state engine that will ingest the snapshot.
            manifest: identifies the snapshot.
            attempt: a number unique within this process. The same snapshot may arrive again while the first copy is
                being installed, and must not overwrite it on disk.
            bulk: builds the files of a large snapshot; None to build all in this process.
        """
        self.manifest = manifest
        self.totals = Totals()
        """The totals received so far; `totals.chunks` is the number of the next chunk."""
        self._name = f"{manifest.group}-{manifest.index}-{manifest.name}-{attempt}"
        self._engine = engine
        self._bulk = bulk
        self._create_builder = partial(SnapshotBuilder, manifest.group, self._name)
        self._builder = self._local_builder()
        self._first_pages: list[bytes] = []
        """No sender announces the size, so a snapshot begins here, and starts over in a worker if it proves large."""
        self._machine_seen = False

    def _local_builder(self) -> Session[SnapshotBuilder]:
        return LocalSession(self._create_builder(LocalWorkspace(self._engine)))

    def add(self, chunk: Chunk) -> None:
        """Add the next chunk; a duplicate is ignored. One that was damaged on its way can be added again."""
        if chunk.number < self.totals.chunks:
            return
        if chunk.number > self.totals.chunks:
            raise CorruptSnapshot(f"received chunk {chunk.number}, expected chunk {self.totals.chunks}")
        if zlib.crc32(chunk.pairs) != chunk.checksum:
            raise CorruptSnapshot(f"chunk {chunk.number} fails its checksum")
        if self._bulk is not None and self.totals.size_bytes + len(chunk.pairs) > SMALL_BYTES:
            self._move_to_worker(self._bulk)
        pairs, machine = self._builder.call(partial(SnapshotBuilder.add, page=chunk.pairs))
        if machine is not None:
            self._check_machine(machine)
        if self._bulk is not None:
            self._first_pages.append(chunk.pairs)
        before = self.totals
        self.totals = Totals(
            chunks=before.chunks + 1,
            pairs=before.pairs + pairs,
            size_bytes=before.size_bytes + len(chunk.pairs),
            checksum=zlib.crc32(chunk.pairs, before.checksum),
        )

    def _move_to_worker(self, bulk: BulkTasks) -> None:
        pages, self._first_pages, self._bulk = self._first_pages, [], None
        self._builder.close()
        try:
            self._builder = bulk.open("receive", self._create_builder)
        except WorkerLost as error:
            _log.warning("bulk.in_process", why=str(error))
            self._builder = self._local_builder()
        for page in pages:
            self._builder.call(partial(SnapshotBuilder.add, page=page))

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

    def end(self, totals: Totals) -> PendingSnapshot:
        """Verify the totals and make the content durable. After `CorruptSnapshot` the transfer must start over."""
        if totals != self.totals:
            raise CorruptSnapshot(f"received {self.totals}, expected {totals}")
        if not self._machine_seen:
            raise CorruptSnapshot("the state machine record is missing")
        self._builder.call(SnapshotBuilder.finish)
        self._builder.close()
        return PendingSnapshot(self.manifest, self._name, self.totals)

    def discard(self) -> None:
        """Delete the staged data."""
        self._builder.close()
        self._engine.discard_load(self._name)
