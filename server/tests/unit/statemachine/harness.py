"""A harness that applies timestamped entries to a state machine directly, without Raft."""

from __future__ import annotations

from server.tests.memory_engine import MemoryEngine
from themis_server.statemachine import rules, version
from themis_server.statemachine.commands.command import (
    ActivateRules,
    Command,
    Mutate,
    MutateResult,
    Result,
    Write,
    WriteOp,
    encode_command,
    encode_entry,
)
from themis_server.statemachine.data import DataMachine
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.engine import Engine, Overlay

SHARD = 1
NOW_MS = version.EPOCH_UNIX_MS + 1_000_000
DOCUMENT_BYTES_MAX = 100
EVERYTHING = (b"\x00", b"\xff" * 8)


class MachineHarness:
    """An engine and the machine on it, given one entry after the other. A shard goes by the newest rules at once."""

    def __init__(
        self, engine: Engine | None = None, machine: Machine | None = None, *, by_rules: int = rules.NEWEST
    ) -> None:
        self.engine = MemoryEngine() if engine is None else engine
        self.machine = DataMachine(SHARD, self.engine) if machine is None else machine
        self.now_ms = NOW_MS
        self.clock_error_ms = 0
        """By how much the leader's wall clock is ahead of `now_ms`."""
        if machine is None and self.machine.state.rules < by_rules:
            self.entry(ActivateRules(by_rules))

    def apply_into(self, overlay: Overlay, *commands: Command) -> list[Result]:
        """Apply one entry, proposed at `now_ms`, into a write that the caller makes."""
        state, proposed = self.machine.state, version.from_unix_ms(self.now_ms + self.clock_error_ms)
        elapsed_ms = max(self.now_ms - state.clock_ms, 0) if state.clock_ms else 0
        payload = encode_entry(proposed, [encode_command(command) for command in commands], elapsed_ms)
        return self.machine.apply(self.machine.state.applied_index + 1, 1, payload, overlay)

    def entry(self, *commands: Command) -> list[Result]:
        """Apply one entry, proposed at `now_ms`, and write what it did."""
        overlay = Overlay(self.engine)
        results = self.apply_into(overlay, *commands)
        self.engine.write(overlay)
        return results

    def mutate(self, *writes: Write, **idempotency: object) -> MutateResult:
        """Apply one `Mutate` in an entry of its own."""
        (result,) = self.entry(Mutate(writes, DOCUMENT_BYTES_MAX, **idempotency))  # type: ignore[arg-type]
        assert isinstance(result, MutateResult)
        return result

    def one(self, write: Write) -> tuple[int, int]:
        """Apply one write; return its status and version."""
        return self.mutate(write).outcomes[0]

    def content(self) -> dict[bytes, bytes]:
        """Return every key and value."""
        return dict(self.engine.scan(*EVERYTHING))


def put(uuid: int, document: bytes = b"{}", *, expect: tuple[int, ...] | None = None, collection: int = 1) -> Write:
    return Write(WriteOp.PUT, collection, uuid.to_bytes(16), document, expect)


def patch(uuid: int, document: bytes, *, expect: tuple[int, ...] | None = None, collection: int = 1) -> Write:
    return Write(WriteOp.PATCH, collection, uuid.to_bytes(16), document, expect)


def delete(uuid: int, *, expect: tuple[int, ...] | None = None, collection: int = 1) -> Write:
    return Write(WriteOp.DELETE, collection, uuid.to_bytes(16), b"", expect)
