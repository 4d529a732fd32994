"""Crash-safe removal of a replica: deletes its state and log, and retains its hard state.

    1  raft/   write X, save H, delete N                  synced: the removal is now certain to complete
    2  data/   clear the group's ranges, one per step     synced
    3  raft/   delete the log, S and X                    synced

The letters are key kinds (see `storage.keys`). The hard state is a tombstone: if the replica returns, the node still
knows its term and vote. The disk space comes back like that of any deleted range (see `storage.garbage`).
"""

from __future__ import annotations

from collections.abc import Iterator

from themis_server.replication.log import HardState, Log
from themis_server.storage import keys
from themis_server.storage.engine import Engine, Overlay


def destroy(log: Engine, state: Engine, group: int, hard_state: HardState) -> Iterator[None]:
    """Remove a replica, yielding after each step. May be repeated after `DiskFull`; `redo` resumes after a crash.

    Args:
        log: the raft/ database.
        state: the data/ database.
        group: the group number.
        hard_state: the replica's last hard state.
    """
    begun = Overlay(log)
    begun.put(keys.pending_removal(group), b"")
    begun.delete(keys.pending_install(group))
    Log.save_hard_state(begun, group, hard_state)
    log.write(begun)
    log.sync()
    yield
    yield from _finish(log, state, group)


def _finish(log: Engine, state: Engine, group: int) -> Iterator[None]:
    for start, end in keys.group_ranges(group):
        emptied = Overlay(state)
        emptied.delete_range(start, end)
        state.write(emptied)
        yield
    yield from state.sync_in_slices()
    ended = Overlay(log)
    ended.delete_range(*keys.log_range(group, 0, (1 << 64) - 2))
    ended.delete(keys.log_start(group))
    ended.delete(keys.pending_removal(group))
    log.write(ended)
    log.sync()
    yield


def redo(log: Engine, state: Engine) -> list[int]:
    """Complete the removals that a crash interrupted; return their groups."""
    groups = [int.from_bytes(key[1:]) for key, _ in log.scan(*keys.pending_removals())]
    for group in groups:
        for _ in _finish(log, state, group):
            pass
    return groups
