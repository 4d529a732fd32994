"""Checks the history of the bank (`bank.py`) from outside, knowing nothing about the commit protocol.

An account is a document to which every write appends one member: its own id, and an amount. So the last state of an
account has the order of its writes, and every read tells which of them it saw. That gives a dependency graph with
write-write, write-read, read-write and real-time edges. The history is strictly serializable if the graph has no cycle.

Source: Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", 2020.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise
from typing import Final, NamedTuple

from robustness.simulation.invariants import Violation, require
from robustness.simulation.serving import unpacked

_SERIAL_POINT: Final = "a restore point is a serial state"


class AccountState(NamedTuple):
    """One version of an account; version 0 if it does not exist."""

    version: int = 0
    postings: tuple[tuple[str, int], ...] = ()
    """The id and the amount of each write so far, in order."""

    @classmethod
    def of(cls, stored: bytes | None) -> AccountState:
        """Decode a stored entity."""
        version, document = unpacked(stored)
        return cls(version, tuple((document or {}).items()))

    @property
    def writers(self) -> list[str]:
        """The ids of the writes so far, in order."""
        return [writer for writer, _ in self.postings]


class Report(Enum):
    """What a client was told about an operation."""

    UNKNOWN = auto()
    SUCCEEDED = auto()
    FAILED = auto()


@dataclass(eq=False)
class BankOperation:
    """A transaction, a plain write or a plain strong read, with all its retries."""

    id: str
    start_us: int
    reads: dict[int, AccountState] = field(default_factory=dict)
    """By account: what a plain read returned, or what a transaction requires."""
    amounts: dict[int, int] = field(default_factory=dict)
    """By account: what is posted. The amounts add up to zero."""
    report: Report = Report.UNKNOWN
    end_us: int = 0
    """When its success was first reported."""
    versions: dict[int, int] = field(default_factory=dict)
    """By account: the version that was reported for the write."""


class Ledger:
    """Every committed state of every account, and every operation of a client."""

    def __init__(self, accounts: Iterable[int]) -> None:
        self.current = dict.fromkeys(accounts, AccountState())
        self.operations: list[BankOperation] = []
        self.points: list[BankOperation] = []
        """The restore points, each as a read of all accounts at an unknown time."""
        self._states = set(self.current.items())

    def applied(self, account: int, state: AccountState) -> None:
        """Record the state of an account after a log entry."""
        before = self.current[account]
        if state == before:
            return
        change = f"account {account} went from {before} to {state}"
        require(state.postings[: len(before.postings)] == before.postings, "no update is lost", change)
        require(len(state.postings) > len(before.postings), "a transaction is applied once", change)
        require(state.version > before.version, "versions rise", change)
        self.current[account] = state
        self._states.add((account, state))

    def read(self, account: int, state: AccountState) -> None:
        """Check the result of a read."""
        require((account, state) in self._states, "reads return what was written", f"account {account}: {state}")

    def check(self) -> None:
        """Check the whole history, once no intent is left."""
        writers = {account: state.writers for account, state in self.current.items()}
        effective = []
        for operation in self.operations:
            found = [account for account in operation.amounts if operation.id in writers[account]]
            self._check_outcome(operation, found)
            if found or operation.report is Report.SUCCEEDED:
                effective.append(operation)
        for states in (self.current, *[operation.reads for operation in effective]):
            if len(states) == len(self.current):
                total = sum(amount for state in states.values() for _, amount in state.postings)
                require(total == 0, "the bank keeps its total", f"the total is {total} in {states}")
        edges = [*_dependencies(effective, writers), *_real_time(effective)]
        _require_acyclic(edges, "the history is strictly serializable")
        for point in self.points:
            require(self._states.issuperset(point.reads.items()), _SERIAL_POINT, f"{point.id} has {point.reads}")
        if self.points:
            _require_acyclic([*edges, *_dependencies(self.points, writers)], _SERIAL_POINT)

    def _check_outcome(self, operation: BankOperation, found: list[int]) -> None:
        detail = f"{operation.id} writes accounts {list(operation.amounts)} and is in {found}"
        require(len(found) in (0, len(operation.amounts)), "a transaction is all or nothing", detail)
        if operation.report is Report.FAILED:
            require(not found, "a reported failure has no effect", detail)
        elif operation.report is Report.SUCCEEDED:
            require(len(found) == len(operation.amounts), "an acknowledged commit is applied", detail)
        for account, state in self._states:
            if account in operation.versions and state.postings and state.postings[-1][0] == operation.id:
                told = operation.versions[account]
                require(told == state.version, "responses match the log", f"{detail}: {state}, not {told}")


def _require_acyclic(edges: Iterable[tuple[str, str]], invariant: str) -> None:
    graph = TopologicalSorter[str]()
    for earlier, later in edges:
        if earlier != later:
            graph.add(later, earlier)
    try:
        graph.prepare()
    except CycleError as error:
        raise Violation(invariant, " -> ".join(error.args[1])) from None


def _dependencies(operations: list[BankOperation], writers: dict[int, list[str]]) -> Iterator[tuple[str, str]]:
    for order in writers.values():
        yield from pairwise(order)
    for operation in operations:
        for account, state in operation.reads.items():
            seen, order = len(state.postings), writers[account]
            if seen:
                yield order[seen - 1], operation.id
            if seen < len(order):
                yield operation.id, order[seen]


def _real_time(operations: list[BankOperation]) -> Iterator[tuple[str, str]]:
    """Order each acknowledged operation before all that start later, through a chain of instants."""
    acknowledged = [operation for operation in operations if operation.report is Report.SUCCEEDED]
    instants = sorted({one.start_us for one in operations} | {one.end_us for one in acknowledged})
    yield from pairwise([f"{at_us} us" for at_us in instants])
    yield from ((f"{one.start_us} us", one.id) for one in operations)
    yield from ((one.id, f"{one.end_us} us") for one in acknowledged)
