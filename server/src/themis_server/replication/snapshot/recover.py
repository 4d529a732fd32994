"""Startup recovery, before any log is read: completes interrupted installations and removals, deletes orphans."""

from __future__ import annotations

from dataclasses import dataclass

from themis_server.replication.snapshot import destroy, install
from themis_server.storage.engine import Engine


@dataclass(frozen=True)
class Recovery:
    """What recovery did, for logging."""

    installed: tuple[int, ...] = ()
    removed: tuple[int, ...] = ()
    discarded: tuple[str, ...] = ()


def recover(log: Engine, state: Engine) -> Recovery:
    """Complete installations and removals, and discard other received content, whose senders will start over.

    Args:
        log: the raft/ database, before anything has been read from it.
        state: the data/ database, likewise.

    Raises:
        CorruptionError: the content of an interrupted installation is missing or damaged.
    """
    removed = destroy.redo(log, state)
    installed = install.redo(log, state)
    discarded = tuple(state.bulk_loads())
    for name in discarded:
        state.discard_load(name)
    return Recovery(tuple(installed), tuple(removed), discarded)
