"""Write intents in the storage view of a snapshot, where nobody will ever resolve them."""

from __future__ import annotations

from collections.abc import Iterable

from themis_server.shard.snapshot_wire import OpenIntent
from themis_server.statemachine.command import Resolve, encode_command, encode_entry
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.intents import load_intents, load_record
from themis_server.storage.engine import Overlay, Reader


def find_open(view: Reader, groups: Iterable[int]) -> tuple[OpenIntent, ...]:
    """Return the intents of some shards that would change an entity."""
    return tuple(
        [
            OpenIntent(group, version, intent.transaction, intent.home)
            for group in groups
            for version, intent in load_intents(view, group)
            if intent.changes
        ]
    )


def committed(view: Reader, intents: Iterable[OpenIntent]) -> tuple[OpenIntent, ...]:
    """Return the intents that are committed according to a view of their home shards."""
    return tuple(
        [
            intent
            for intent in intents
            if (record := load_record(view, intent.home, intent.transaction)) is not None
            and record.committed
            and (intent.group, intent.version) in record.intents
        ]
    )


def resolved(view: Reader, intents: Iterable[OpenIntent]) -> dict[int, Overlay]:
    """Return, by group, the state after committed intents are resolved. Nothing is stored.

    The state machine does the work, so counts, index entries and events agree with the entities.
    """
    versions: dict[int, dict[bytes, list[int]]] = {}
    for intent in intents:
        versions.setdefault(intent.group, {}).setdefault(intent.transaction, []).append(intent.version)
    states: dict[int, Overlay] = {}
    for group, by_transaction in versions.items():
        commands = [encode_command(Resolve(transaction, tuple(some))) for transaction, some in by_transaction.items()]
        machine, overlay = DataMachine(group, view), Overlay(view)
        machine.apply(machine.state.applied_index, machine.state.applied_term, encode_entry(0, commands), overlay)
        states[group] = overlay
    return states
