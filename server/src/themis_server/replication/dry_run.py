"""Keeps writes that would read damaged rows out of the log.

A committed entry cannot be skipped. If the last replica of a shard could not apply one, all its rows would be offline.
"""

from __future__ import annotations

from collections.abc import Callable

from themis_server.replication.outcome import Completion, DamagedStateError, Proposal
from themis_server.statemachine.commands.command import encode_entry
from themis_server.statemachine.ingestion import RunNeeded
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.errors import CorruptionError


def split_applicable(
    proposals: list[Proposal], proposed: int, load_machine: Callable[[], Machine], state: Reader
) -> tuple[list[Proposal], list[Completion]]:
    """Apply each proposal to a throwaway state machine; return those that pass, and the rejections of the others."""
    applicable, rejected = [], []
    for proposal in proposals:
        try:
            machine, entry = load_machine(), encode_entry(proposed, [proposal.command])
            machine.apply(machine.state.applied_index + 1, machine.state.applied_term, entry, Overlay(state))
        except (CorruptionError, RunNeeded):  # an ingestion may read any file that it overlaps
            rejected.append(Completion(proposal.handle, DamagedStateError()))
        else:
            applicable.append(proposal)
    return applicable, rejected
