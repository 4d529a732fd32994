"""What the data and metadata state machines share: the `Machine` interface and the persisted applied state."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from typing import Protocol

import msgspec

from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import Result
from themis_server.statemachine.commands.moves import Phase
from themis_server.statemachine.state.commit_vectors import CommitVectors
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.statemachine.state.intents import Intent
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.ownership import ShardOwnership


class MachineState(msgspec.Struct, array_like=True):
    """A state machine's bookkeeping, stored beside its keys.

    Written in the same batch as the effects of the entry at `applied_index`.
    """

    applied_index: int = 0
    applied_term: int = 0
    last_version: int = 0
    membership: bytes = b""
    """The group's members as of the applied index, as the Raft core encodes them; empty until the first change."""
    records: int = 0
    """How many idempotency records have no pool."""
    oldest_expiry_ms: int = 0
    """None of those expires before this; saves a lookup on every write. 0 if unknown."""
    rules: int = rules.FIRST
    """The active rules version (see `statemachine.rules`)."""
    clock_ms: int = 0
    """From rules version 6 on, the time by which idempotency records expire: Unix time at the activation, and then the
    sum of `Entry.elapsed_ms`. It never jumps, and stands still without a leader.
    """


_state_key = cache(keys.machine_state)
_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(MachineState)


def load_state(reader: Reader, group: int) -> MachineState:
    """Return the state of a group's machine; a fresh one if it never applied anything."""
    raw = reader.get(keys.machine_state(group))
    return MachineState() if raw is None else _decoder.decode(raw)


def save_state(overlay: Overlay, group: int, state: MachineState) -> None:
    """Add the state of a group's machine to the batch that holds the applied entries' effects."""
    # Under older rules the encoding must match that of their releases, which lack the last fields.
    stored = state if state.rules >= rules.ELAPSED_TIME else msgspec.structs.astuple(state)[: 7 if state.rules else 6]
    overlay.pending[_state_key(group)] = _encoder.encode(stored)


class Machine(Protocol):
    """A deterministic state machine that is fed committed entries in order."""

    state: MachineState

    @property
    def ownership(self) -> ShardOwnership:
        """The hash ranges that the group owns."""
        ...

    @property
    def move_phase(self) -> Phase:
        """The phase of its latest move."""
        ...

    @property
    def index_dependencies(self) -> Mapping[int, VersionVector]:
        """The version vectors of claims and copies, by their collection id."""
        ...

    @property
    def commit_vectors(self) -> CommitVectors | None:
        """What the transactions in the state require of other shards; None for the metadata."""
        ...

    @property
    def intents(self) -> tuple[Intent, ...]:
        """The unresolved write intents of transactions, oldest first."""
        ...

    def apply(self, index: int, term: int, payload: bytes, overlay: Overlay) -> list[Result]:
        """Apply one entry and return the result of each of its commands.

        An empty payload is the no-op entry with which a leader starts its term.
        """
        ...
