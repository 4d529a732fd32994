"""Startup recovery, before any log is read: completes interrupted installations and removals, deletes orphans."""

from __future__ import annotations

from dataclasses import dataclass

from themis_server.replication.snapshot import adoption, destroy, install
from themis_server.statemachine.commands.ingestion import FILE_PREFIX
from themis_server.storage.engine import Engine


@dataclass(frozen=True)
class Recovery:
    """What recovery did, for logging."""

    installed: tuple[int, ...] = ()
    removed: tuple[int, ...] = ()
    discarded: tuple[str, ...] = ()


def recover(log: Engine, state: Engine, *, can_repair: bool = False, is_state_lost: bool = False) -> Recovery:
    """Complete installations and removals, and discard other received content, whose senders will start over.

    Args:
        log: the raft/ database, before anything has been read from it.
        state: the data/ database, likewise.
        can_repair: whether the caller quarantines the groups whose installation stays pending.
        is_state_lost: whether `state` is only a stand-in. The repair then supersedes the installations.

    Raises:
        CorruptionError: the content of an interrupted installation is missing or damaged.
    """
    if is_state_lost:
        return Recovery(removed=tuple(destroy.redo(log, state)))
    adoption.redo(log, state)
    removed = destroy.redo(log, state)
    installed = install.redo(log, state, can_repair=can_repair)
    needed = install.pending(log).values()
    # The load of a run may be needed for a committed entry; `shard.ingestion.sweeper` removes it.
    discarded = tuple([name for name in state.bulk_loads() if name not in needed and not name.startswith(FILE_PREFIX)])
    for name in discarded:
        state.discard_load(name)
    return Recovery(tuple(installed), tuple(removed), discarded)
