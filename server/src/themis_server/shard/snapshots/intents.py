"""Write intents in the storage view of a snapshot, where nobody will ever resolve them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from themis_server.shard.protocol.snapshot_wire import OpenIntent
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import Resolve, StepResult, StepStatus, encode_command, encode_entry
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.state.intents import Intent, is_committed, load_intent, load_intents
from themis_server.storage.engine import Overlay, Reader


def intent_floors(replicas: Iterable[Replica]) -> dict[int, int]:
    """Return a version for each shard, below which no later view has an intent that writes."""
    # The version is read first, because intents are published before it.
    return {
        replica.group: min([replica.view.version + 1, *[one.version for one in replica.view.intents if one.writes]])
        for replica in replicas
    }


def find_open(view: Reader, floors: Mapping[int, int]) -> tuple[OpenIntent, ...]:
    """Return the intents of some shards that would change an entity. Below their floors are only tombstones."""
    return tuple(
        [
            OpenIntent(group, version, intent.transaction, intent.home, bool(intent.large and intent.large.applied))
            for group, floor in floors.items()
            for version, intent in load_intents(view, group, floor)
            if intent.changes or intent.large is not None
        ]
    )


def committed(view: Reader, intents: Iterable[OpenIntent]) -> tuple[OpenIntent, ...]:
    """Return the intents that are committed according to a view of their home shards."""
    return tuple([one for one in intents if is_committed(view, one.home, one.transaction, one.group, one.version)])


def large(view: Reader, intents: Iterable[OpenIntent]) -> dict[OpenIntent, Intent]:
    """Return those committed intents that are too large to be resolved in memory."""
    stored = [(one, load_intent(Overlay(view), one.group, one.version)) for one in intents]
    return {one: intent.summary(one.version) for one, intent in stored if intent.large is not None}


def resolved(view: Reader, intents: Iterable[OpenIntent]) -> dict[int, Overlay]:
    """Return, by group, the state after committed intents are resolved. Nothing is stored.

    The state machine does the work, so counts, index entries and events agree with the entities.
    """
    versions: dict[int, dict[bytes, list[int]]] = {}
    for intent in intents:
        versions.setdefault(intent.group, {}).setdefault(intent.transaction, []).append(intent.version)
    states: dict[int, Overlay] = {}
    for group, by_transaction in versions.items():
        machine, overlay = DataMachine(group, view), Overlay(view)
        for transaction, some in by_transaction.items():
            entry = encode_entry(0, [encode_command(Resolve(transaction, tuple(some), keeps_history=False))])
            while _has_more(machine, entry, overlay):
                pass
        states[group] = overlay
    return states


def _has_more(machine: DataMachine, entry: bytes, overlay: Overlay) -> bool:
    (result,) = machine.apply(machine.state.applied_index, machine.state.applied_term, entry, overlay)
    return isinstance(result, StepResult) and result.status == StepStatus.PENDING
