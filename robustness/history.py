"""The operation history: client requests and their outcomes, the only input of the checkers.

One operation is one line of JSON. Times are nanoseconds of the monotonic clock of the machine that all clients run on,
so they can be compared. Invariant: `outcome` says no more than the client knows. A write is `refused` only if it surely
did not happen; whatever may have happened, or may still, is `unknown` and has no end.
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from types import TracebackType
from typing import Final, Literal, Self, TypeAlias

import msgspec

Kind: TypeAlias = Literal["read", "write", "cas", "insert"]
"""What an operation does to one key.

write replaces the value; cas replaces it if the version is `expected`; insert creates the key if it is absent. A cas or
insert whose condition did not hold is `refused` with the code `precondition_failed`, and `version` is the one that it
found (None: the key was absent).
"""

Outcome: TypeAlias = Literal["ok", "refused", "unknown"]
DisplayOutcome: TypeAlias = Literal["ok", "conflict", "refused", "unknown"]
"""An outcome as shown in reports, where a failed condition counts as a conflict and not as an error."""
Consistency: TypeAlias = Literal["strong", "bounded", "eventual"]

FAILED_CONDITION: Final = "precondition_failed"
CONFLICT: Final = "transaction_conflict"
NEVER: Final = (1 << 63) - 1
"""The completion time of an operation of unknown outcome, which may take effect at any later time."""


class Operation(msgspec.Struct, frozen=True, omit_defaults=True, forbid_unknown_fields=True):
    """One request of one client, all its attempts included.

    Attributes:
        client: The client's number; a client has one operation in flight at a time.
        kind: See `Kind`.
        key: The URN's uuid, or whatever names the register.
        invoked: When it began, in ns.
        completed: When the response arrived, in ns; `NEVER` if the outcome is unknown.
        outcome: See the module.
        argument: What a write, cas or insert stores; unique in the history.
        value: What a read found; None if there was no such key.
        expected: The version a cas asks for.
        version: The version that a successful write created or a read returned; None if absent.
        consistency: What a read asked for.
        max_lag_ms: How old a bounded read may be.
        lag_ms: The lag that the response reported, if any.
        session: Whether this operation carried the client's session.
        node: Which node answered.
        role: That node's role in the shard.
        shard: Which shard owns the key.
        attempts: How many requests were sent.
        code: Why it was refused, or what made it unknown.
        round: Which part of the run it belongs to.
    """

    client: int
    kind: Kind
    key: str
    invoked: int
    completed: int
    outcome: Outcome
    argument: str | None = None
    value: str | None = None
    expected: int | None = None
    version: int | None = None
    consistency: Consistency = "strong"
    max_lag_ms: int | None = None
    lag_ms: float | None = None
    session: bool = False
    node: str = ""
    role: str = ""
    shard: str = ""
    attempts: int = 1
    code: str = ""
    round: str = ""

    @property
    def ok(self) -> bool:
        """Whether it is known to have succeeded."""
        return self.outcome == "ok"

    @property
    def strong_read(self) -> bool:
        """Whether it is a read that must see everything acknowledged before it began."""
        return self.kind == "read" and self.consistency == "strong"

    @property
    def failed_condition(self) -> bool:
        """Whether it was carried out, found its condition false, and changed nothing."""
        return self.outcome == "refused" and self.code == FAILED_CONDITION

    @property
    def display_outcome(self) -> DisplayOutcome:
        """Its outcome, distinguishing conflicts from refusals."""
        return "conflict" if self.failed_condition else self.outcome


class Append(msgspec.Struct, frozen=True, array_like=True, tag="append"):
    """Adds an element, which is unique in the history, to the end of a list."""

    key: str
    element: int


class ReadList(msgspec.Struct, frozen=True, array_like=True, tag="read"):
    """Reads a whole list; an absent one is empty."""

    key: str
    elements: tuple[int, ...]


class Transfer(msgspec.Struct, frozen=True, array_like=True, tag="transfer"):
    """Moves money between two accounts, and stores a receipt under `name`, which is unique in the history."""

    name: str
    source: str
    target: str
    amount: int


class Audit(msgspec.Struct, frozen=True, array_like=True, tag="audit"):
    """Reads the balances of all accounts, or only their sum."""

    balances: tuple[int, ...]


class WriteRow(msgspec.Struct, frozen=True, array_like=True, tag="write"):
    """Sets a row to a value that is unique in the history, or deletes an existing row (None).

    A row is written only after the outcome of its previous write is known.
    """

    key: str
    value: int | None


class ReadRange(msgspec.Struct, frozen=True, array_like=True, tag="range"):
    """Reads the values of all rows from `low` up to but excluding `high`. `form` names the kind of query."""

    form: str
    low: int
    high: int
    values: tuple[int, ...]

    def covers(self, value: int | None) -> bool:
        """Whether a row with this value belongs to the result."""
        return value is not None and self.low <= value < self.high


Step: TypeAlias = Append | ReadList | Transfer | Audit | WriteRow | ReadRange


class Transaction(msgspec.Struct, frozen=True, omit_defaults=True):
    """Steps that must take effect at one instant, or not at all. The other attributes are those of `Operation`.

    Attributes:
        method: What was done through which interface, such as "transfer by AQL".
        steps: In program order, as far as the client got.
    """

    client: int
    method: str
    invoked: int
    completed: int
    outcome: Outcome
    steps: tuple[Step, ...] = ()
    code: str = ""
    round: str = ""

    @property
    def ok(self) -> bool:
        """Whether it is known to have committed."""
        return self.outcome == "ok"

    @property
    def display_outcome(self) -> DisplayOutcome:
        """Its outcome, distinguishing conflicts from refusals."""
        return "conflict" if self.outcome == "refused" and self.code == CONFLICT else self.outcome

    def describe(self, number: int) -> str:
        """Name it in a checker's message."""
        return f"T{number} ({self.method}, client {self.client}, invoked {self.invoked}, {self.display_outcome})"


Entry: TypeAlias = Operation | Transaction
"""One line of a history."""


def now() -> int:
    """Return the time that histories are written in: ns of the monotonic clock."""
    return time.monotonic_ns()


class Recorder:
    """Collects completed operations, and appends them to a file at once so that a crash loses none."""

    def __init__(self, file: Path | None = None) -> None:
        self.entries: list[Entry] = []
        self.round = ""
        """Put into every operation that is added from now on."""
        self._stream = file.open("ab") if file is not None else None

    def add(self, entry: Entry) -> None:
        """Note an operation or a transaction that has ended."""
        if self.round and not entry.round:
            entry = msgspec.structs.replace(entry, round=self.round)
        self.entries.append(entry)
        if self._stream is not None:
            self._stream.write(msgspec.json.encode(entry) + b"\n")

    def of_round(self, name: str) -> list[Operation]:
        """Return the operations of one part of the run."""
        return [entry for entry in self.entries if entry.round == name and isinstance(entry, Operation)]

    def close(self) -> None:
        """Write what is buffered and close the file."""
        if self._stream is not None:
            self._stream.close()
            self._stream = None

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None) -> None:
        self.close()


def write(file: Path, operations: Iterable[Operation]) -> None:
    """Write a history, replacing the file."""
    with file.open("wb") as stream:
        stream.writelines(msgspec.json.encode(operation) + b"\n" for operation in operations)


def read(file: Path) -> Iterator[Operation]:
    """Read a history; raises `msgspec.DecodeError` on an invalid line, except for a torn last one."""
    decoder = msgspec.json.Decoder(Operation)
    with file.open("rb") as stream:
        for line in stream:
            if not line.endswith(b"\n"):
                return
            yield decoder.decode(line)


def by_key(operations: Iterable[Operation]) -> dict[str, list[Operation]]:
    """Group operations by key, in the order of their invocation."""
    keys: dict[str, list[Operation]] = {}
    for operation in sorted(operations, key=lambda operation: operation.invoked):
        keys.setdefault(operation.key, []).append(operation)
    return keys
