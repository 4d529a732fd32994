"""Predicate checker: transactions that write rows and read ranges of their values are strictly serializable.

Each value is unique, so it names its row and its writer. A row has one writer at a time, so the history gives the order
of its versions. A range read then depends on the rows that it returned, and also on those that it did not: it precedes
the write that puts such a row into the range, or follows the one that takes it out. Where either is possible, only what
both imply becomes an edge. A transaction of unknown outcome committed if the final state has one of its writes.

Source: Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed
Transactions", 1999 (predicate read and anti-dependencies).
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple

from robustness.checkers import Verdict, verdict
from robustness.checkers.dependencies import DependencyGraph, Kind
from robustness.history import ReadRange, Transaction, WriteRow

NAME = "predicates"


class _Version(NamedTuple):
    writer: int
    value: int | None


def check(transactions: Iterable[Transaction], final: Mapping[str, int]) -> Verdict:
    """Check a history, given the value of each row at its end. `checked` counts the committed transactions.

    Each problem begins with the name of its anomaly:

    - internal: a read contradicts the earlier writes of its own transaction;
    - G1: a read has a value that is aborted, intermediate, repeated or outside its range;
    - final-state: a row does not end as its last committed write left it;
    - G0, G1c, G-single, G2: a cycle (see `dependencies`).
    """
    committed = [
        each
        for each in sorted(transactions, key=lambda each: each.invoked)
        if any(isinstance(step, WriteRow | ReadRange) for step in each.steps) and _has_committed(each, final)
    ]
    return verdict(NAME, dict.fromkeys(_Analysis(committed).problems(final)), len(committed))


def _net_writes(transaction: Transaction) -> dict[str, int | None]:
    return {step.key: step.value for step in transaction.steps if isinstance(step, WriteRow)}


def _has_committed(transaction: Transaction, final: Mapping[str, int]) -> bool:
    if transaction.outcome != "unknown":
        return transaction.ok
    return any(final.get(key) == value for key, value in _net_writes(transaction).items())


class _Analysis:
    """The committed transactions, numbered in the order of their invocation."""

    def __init__(self, history: Sequence[Transaction]) -> None:
        self._history = history
        self._graph = DependencyGraph({at: (each.invoked, each.completed) for at, each in enumerate(history)})
        self._versions: dict[str, list[_Version]] = {}
        for number, each in enumerate(history):
            for key, value in _net_writes(each).items():
                self._versions.setdefault(key, []).append(_Version(number, value))
        self._keys = {value: key for key, chain in self._versions.items() for _, value in chain if value is not None}
        self._values = sorted(self._keys)

    def problems(self, final: Mapping[str, int]) -> Iterator[str]:
        for key in sorted(self._versions.keys() | final.keys()):
            versions = self._versions.get(key, [])
            if final.get(key) != (expected := versions[-1].value if versions else None):
                yield f"final-state: {key} ends as {final.get(key)}, but its committed writes leave {expected}"
            for earlier, later in pairwise(versions):
                self._graph.add(earlier.writer, later.writer, Kind.WW, f"overwrote {key}")
        for number, each in enumerate(self._history):
            own: dict[str, int | None] = {}
            for step in each.steps:
                if isinstance(step, WriteRow):
                    own[step.key] = step.value
                elif isinstance(step, ReadRange):
                    yield from self._check_read(number, step, own)
        yield from (cycle.explain(self._describe) for cycle in self._graph.cycles())

    def _check_read(self, reader: int, read: ReadRange, own: Mapping[str, int | None]) -> Iterator[str]:
        """Add the dependencies of a read, and yield what is wrong with it by itself."""
        unexplained = list(read.values)
        for key, value in own.items():
            if value is not None and read.covers(value):
                if value in unexplained:
                    unexplained.remove(value)
                else:
                    yield f"internal: {self._describe(reader)} missed its own write of {key} in {read}"
        in_range = self._values[bisect_left(self._values, read.low) : bisect_left(self._values, read.high)]
        for key in sorted({self._keys[value] for value in in_range} - own.keys()):
            versions = self._versions[key]
            for count, (writer, value) in enumerate(versions, start=1):
                if value is not None and value in unexplained and read.covers(value) and writer != reader:
                    unexplained.remove(value)
                    self._depend(reader, read, key, count, count)
                    break
            else:
                self._depend(reader, read, key, *self._absence(reader, read, versions))
        for value in unexplained:
            anomaly = "internal" if self._keys.get(value) in own else "G1"
            yield f"{anomaly}: no version that {self._describe(reader)} could see explains {value} in {read}"

    def _absence(self, reader: int, read: ReadRange, versions: Sequence[_Version]) -> tuple[int, int]:
        """Return the fewest and the most writes of a row that a read may have seen, given that it lacks the row."""
        history, me = self._history, self._history[reader]
        outside = [0] + [count for count, one in enumerate(versions, start=1) if not read.covers(one.value)]
        acknowledged = sum(history[writer].completed < me.invoked for writer, _ in versions)
        begun = sum(history[writer].invoked <= me.completed and writer != reader for writer, _ in versions)
        # If real time allows none, the latest earlier state closes a cycle.
        possible = [count for count in outside if count <= begun]
        return next((count for count in possible if count >= acknowledged), possible[-1]), possible[-1]

    def _depend(self, reader: int, read: ReadRange, key: str, fewest: int, most: int) -> None:
        """Order a reader after the first `fewest` writes of a row, and before all after the first `most`."""
        history, versions = self._history, self._versions[key]
        # Edges that real time implies are left out, or their number would be quadratic.
        if fewest and history[(seen := versions[fewest - 1]).writer].completed >= history[reader].invoked:
            self._graph.add(seen.writer, reader, Kind.WR, f"saw {key} as {seen.value} in {read}")
        if most < len(versions) and history[(missed := versions[most]).writer].invoked <= history[reader].completed:
            self._graph.add(reader, missed.writer, Kind.RW, f"set {key} to {missed.value}, unseen by {read}")

    def _describe(self, number: int) -> str:
        return self._history[number].describe(number)
