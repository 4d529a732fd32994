"""A follower waits before a large entry takes the room of its compactions, and never writes its last bytes."""

import os
from types import SimpleNamespace

import pytest

from server.tests.memory_engine import MemoryEngine
from themis_server.clock import ManualClock
from themis_server.node.storage.replica_room import ReplicaRoom
from themis_server.replication.disk import Disk
from themis_server.replication.log import Log
from themis_server.storage.engine import Overlay
from themis_server.storage.space import DiskSpace

MIB = 1 << 20


@pytest.mark.parametrize(
    ("free_mib", "has_peers", "waited_s"),
    [(40, True, 0), (30, True, 20), (8, True, 100), (8, False, 0)],
    ids=["room", "half of the reserve", "exhausted", "alone"],
)
def test_how_long_a_large_write_waits(tmp_path, monkeypatch, free_mib, has_peers, waited_s):
    clock, state, stalls, waits = ManualClock(), MemoryEngine(), [], []
    room = ReplicaRoom(DiskSpace(tmp_path, 64 * MIB, clock.monotonic_s), tmp_path, clock, lambda: has_peers)
    room._compaction_bytes = 768 * MIB
    figures = SimpleNamespace(f_bavail=free_mib, f_blocks=1000, f_frsize=MIB)
    monkeypatch.setattr(os, "statvfs", lambda _: figures)

    def wait():
        clock.advance(1)
        waits.append(state.get(b"key"))
        if len(waits) == 100:
            figures.f_bavail = 500

    observer = SimpleNamespace(stalled=stalls.append)
    disk = Disk(Log(MemoryEngine()), state, clock, observer, wait, sync=False, has_room=room.fits)
    overlay = Overlay(state)
    overlay.put(b"key", bytes(MIB))
    overlay.replaced_bytes = MIB

    disk.apply(overlay)

    assert waits == [None] * waited_s
    assert stalls == [True, False] * bool(waited_s)
    assert state.get(b"key") == bytes(MIB)
