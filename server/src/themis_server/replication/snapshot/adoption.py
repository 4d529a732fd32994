"""Fits a replica's log to a state that a repair has copied from another replica.

If the log has the state's last entry, it stays whole. Otherwise the state is ahead of the log, or what the log has from
there on can never be committed, and the log restarts after the state (Ongaro and Ousterhout, "In Search of an
Understandable Consensus Algorithm", 2014, section 7).

The record of what to do is part of the repaired state database, so both take effect in the same atomic step.
"""

from __future__ import annotations

from collections.abc import Mapping

import msgspec

from themis_server.replication.log import HardState, Log, LogStart
from themis_server.replication.snapshot import install
from themis_server.storage import keys
from themis_server.storage.engine import Engine, Overlay


class StatePosition(msgspec.Struct, array_like=True, frozen=True):
    """The last entry that a copied state includes, and the membership as of that entry."""

    index: int
    term: int
    membership: bytes
    donor_term: int
    """At least the term in which the entry was committed. A leader of an earlier term may have another entry there."""


def lowest_index(log: Engine, group: int) -> int:
    """Return the entry that a copied state must include, because the local log cannot supply those before it."""
    start = Log(log).start(group)
    return max(0 if start is None else start.index, install.pending_index(log, group))


def record(positions: Mapping[int, StatePosition]) -> tuple[bytes, bytes]:
    """Return the pair to store with the copied states of some groups."""
    return keys.ADOPTION_KEY, msgspec.msgpack.encode(positions)


def announce(log: Engine, state: Engine) -> None:
    """Make `redo` look for a record. Without this, no start depends on a key that damage may have made unreadable."""
    _delete(state, keys.ADOPTION_KEY)  # the tombstone is readable, should the swap not happen
    write = Overlay(log)
    write.put(keys.REPAIR_KEY, b"")
    log.write(write)
    log.sync()


def redo(log: Engine, state: Engine) -> None:
    """Fit the logs to the recorded states, if any. Idempotent; call before those groups run."""
    if log.get(keys.REPAIR_KEY) is None:
        return
    if (stored := state.get(keys.ADOPTION_KEY)) is not None:
        write = Overlay(log)
        for group, position in msgspec.msgpack.decode(stored, type=dict[int, StatePosition]).items():
            _adopt(Log(log), write, group, position)
        log.write(write)
        log.sync()
        _delete(state, keys.ADOPTION_KEY)
    _delete(log, keys.REPAIR_KEY)


def _adopt(log: Log, write: Overlay, group: int, position: StatePosition) -> None:
    own = log.hard_state(group)
    if log.term_at(group, position.index) != position.term:
        Log.truncate_from(write, group, 0)
        Log.save_start(write, group, LogStart(position.index, position.term, position.membership))
    term, vote = (own.term, own.vote) if own.term >= position.donor_term else (position.donor_term, 0)
    Log.save_hard_state(write, group, HardState(term, vote, max(own.commit, position.index)))
    write.delete(keys.pending_install(group))


def _delete(engine: Engine, key: bytes) -> None:
    write = Overlay(engine)
    write.delete(key)
    engine.write(write)
    engine.sync()
