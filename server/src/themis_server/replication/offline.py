"""Offline recovery from quorum loss: inspects the groups of a stopped node and forces a single-voter membership.

A group that has permanently lost its quorum can neither commit nor change its members. Closing its log by force makes
one replica the only member (`docs/adr/0032`):

    1  data/   apply the whole log, including entries not known to be committed, then a closing entry in a new term
               that makes this node the only member                       in batches; synced at the end
    2  raft/   empty the log; S and H start after the closing entry       one write, by the caller

A crash before step 2 is durable leaves the state ahead of the log. The caller keeps the node from starting until both
steps have been repeated, which resumes where it stopped.

A log counts only up to the first entry whose sorted run is missing or damaged on this node.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final

import themis_native
from themis_server.metadata.recovery.quorum_loss import Configuration, ReplicaState
from themis_server.replication.group import Group, RaftTiming
from themis_server.replication.log import HardState, Log, LogStart
from themis_server.replication.run_tasks import build_load
from themis_server.statemachine import meta
from themis_server.statemachine.commands.ingestion import Ticket
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.state.machine import Machine, load_state
from themis_server.storage.engine import Engine, Overlay, Reader
from themis_server.storage.errors import CorruptionError, CorruptRun
from themis_server.storage.runs.workspace import LocalWorkspace

_SLICE_ENTRIES: Final = 64
_GENESIS_INDEX: Final = 1


@dataclass(frozen=True)
class LogClosure:
    """How to close a log: after `last_index`, with an entry of `term`."""

    group: int
    term: int
    last_index: int

    @property
    def closing_index(self) -> int:
        """The index of the closing entry."""
        return self.last_index + 1


def read(log: Engine, state: Engine, group: int, me: int) -> tuple[ReplicaState, Overlay]:
    """Describe a node's replica of a group, and return its state as of the end of the log. Writes nothing.

    That state lacks the history of the entries that were not applied yet.

    Args:
        log: the raft/ database, after `snapshot.recover`.
        state: the data/ database, likewise.
        group: a group that has a log here.
        me: the node's Raft id.

    Raises:
        CorruptionError: the log or the state is damaged, or they are inconsistent.
    """
    overlay = Overlay(state)
    replica, hard_state = _force_committed(log, group, me, _machine(group, overlay))
    applied = replica.machine.state.applied_index or replica.start.index
    replica.unrecorded_until = replica.last_logged  # all effects stay in memory
    configurations = [_configuration(replica)]
    for entry in _committed(replica.raft):
        _, changed = replica.apply([entry], overlay, overlay.take)
        if (needed := replica.needed) is not None:
            if not _has_run(state, needed.ticket):
                break
            _resume(replica, overlay)  # without the rows, on which the description does not depend
        if changed:
            configurations.append(_configuration(replica))
    last_index = replica.held[0][0] - 1 if replica.held else replica.last_logged
    copy = ReplicaState(
        group=group,
        term=hard_state.term,
        commit=min(max(hard_state.commit, applied), last_index),
        applied=applied,
        last_index=last_index,
        last_term=replica.raft.term_at(last_index),
        last_version=replica.machine.state.last_version,
        configurations=tuple(configurations),
        unusable=replica.last_logged - last_index,
        ranges_epoch=replica.machine.ownership.epoch,
        revision=meta.read_revision(overlay) if group == meta.GROUP else 0,
    )
    return copy, overlay


def payloads(log: Engine, group: int, me: int, last_index: int) -> list[bytes]:
    """Return the payloads of the entries that a group's log still has, applied or not, up to `last_index`."""
    recovered = Log(log).recover(group)
    if recovered is None:
        raise CorruptionError(f"there is no log of group {group}")
    start, timing = recovered.start, RaftTiming()
    raft = themis_native.Group(
        node_id=me,
        election_ticks=timing.election_ticks,
        heartbeat_ticks=timing.heartbeat_ticks,
        conf_state=sole_membership(me),
        hard_state=(recovered.hard_state.term, 0, last_index),
        snapshot_index=start.index,
        snapshot_term=start.term,
        applied=start.index,
        entries=recovered.entries,
    )
    return [data for _, _, kind, data in _committed(raft) if kind == themis_native.NORMAL and data]


def end_state(log: Engine, state: Engine, ending: LogClosure, me: int, closing: Callable[[Reader], bytes]) -> None:
    """Step 1: apply the whole log and the closing entry. Synced on return; idempotent.

    Args:
        log: the raft/ database.
        state: the data/ database.
        ending: where the log ends.
        me: the node's Raft id, the only member from now on.
        closing: given the state at the end of the log, returns the closing entry's payload; b"" for none.

    Raises:
        CorruptionError: as for `read`.
    """
    if load_state(state, ending.group).applied_index < ending.closing_index:
        machine = _machine(ending.group, state)
        replica, _ = _force_committed(log, ending.group, me, machine)
        if (last_index := read(log, state, ending.group, me)[0].last_index) != ending.last_index:
            raise CorruptionError(
                f"the log of group {ending.group} ends at entry {last_index}, not {ending.last_index}"
            )
        overlay, pending = Overlay(state), 0
        for entry in _committed(replica.raft):
            if entry[0] > last_index:
                break
            replica.apply([entry], overlay, overlay.take)
            pending += 1
            if pending >= _SLICE_ENTRIES or replica.needed:
                state.write(overlay)
                overlay, pending = Overlay(state), 0
            if replica.needed:
                _ingest(state, replica.needed.ticket)
                _resume(replica, overlay)
        state.write(overlay)
        overlay = Overlay(state)
        machine.state.membership = sole_membership(me)
        machine.apply(ending.closing_index, ending.term, closing(state), overlay)
        state.write(overlay)
    state.sync()


def end_log(write: Overlay, ending: LogClosure, me: int) -> None:
    """Step 2: add the new log start to a batch of the raft/ database."""
    Log.truncate_from(write, ending.group, ending.closing_index)
    _begin(write, ending.group, ending.closing_index, ending.term, me)


def begin_empty(write: Overlay, group: int, term: int, me: int) -> None:
    """Add the start of an empty group, with `me` as its only voter, to a batch of the raft/ database."""
    _begin(write, group, _GENESIS_INDEX, term, me)


def sole_membership(me: int) -> bytes:
    """Return the encoded membership of a group of one voter."""
    return themis_native.ConfState(voters=[me]).encode()


def _begin(write: Overlay, group: int, index: int, term: int, me: int) -> None:
    Log.save_start(write, group, LogStart(index, term, sole_membership(me)))
    Log.save_hard_state(write, group, HardState(term, 0, index))


def _has_run(state: Engine, ticket: Ticket) -> bool:
    try:
        for _ in state.runs.read(ticket.file_name, ticket.request.run):
            pass
    except CorruptRun:
        return False
    return True


def _ingest(state: Engine, ticket: Ticket) -> None:
    build_load(ticket, LocalWorkspace(state))
    for _ in state.ingest(ticket.file_name):
        pass


def _resume(replica: Group, overlay: Overlay) -> None:
    assert replica.needed is not None
    replica.needed.confirm()
    replica.retries_held = True
    replica.apply([], overlay, overlay.take)


def _machine(group: int, reader: Reader) -> Machine:
    return meta.MetadataMachine(reader) if group == meta.GROUP else DataMachine(group, reader)


def _force_committed(log: Engine, group: int, me: int, machine: Machine) -> tuple[Group, HardState]:
    """Return a replica that treats its whole log as committed, and its real hard state."""
    recovered = Log(log).recover(group)
    if recovered is None:
        raise CorruptionError(f"there is no log of group {group}")
    hard_state = recovered.hard_state
    last = recovered.start.index + len(recovered.entries)
    committed = type(recovered)(recovered.start, HardState(hard_state.term, hard_state.vote, last), recovered.entries)
    return Group(group, me, (), machine, committed, RaftTiming()), hard_state


def _committed(raft: themis_native.Group) -> Iterator[tuple[int, int, int, bytes]]:
    """Yield the unapplied entries. Each must be applied before the next is requested."""
    while raft.has_ready():
        ready = raft.ready()
        advanced = raft.advance()
        yield from ready.committed
        yield from advanced.committed


def _configuration(replica: Group) -> Configuration:
    state = replica.raft.conf_state()
    learners = sorted({*state.learners, *state.learners_next} - {*state.voters_outgoing})
    return Configuration(tuple(sorted(state.voters)), tuple(sorted(state.voters_outgoing)), tuple(learners))
