"""The sequential specification of a key: a versioned register.

Versions make it strict: they increase with every write, a cas names the version it replaces, and a failed condition
reports the version it found. A write with unknown outcome has an unknown version, so a state may have only a lower
bound for its version.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from robustness.history import NEVER, Operation

_ABSENT = 0


class State(NamedTuple):
    """A register's value (None if absent) and version. Unless `exact`, the version is an exclusive lower bound."""

    value: str | None
    version: int
    exact: bool


EMPTY = State(None, _ABSENT, True)


@dataclass(frozen=True)
class Step:
    """An operation between `invoked` and `completed`; it is optional unless `must` is set."""

    operation: Operation
    must: bool
    invoked: int
    completed: int
    version: int | None


def step(state: State, move: Step) -> State | None:
    """Return the state after an operation, or None if its response is impossible in this state."""
    operation = move.operation
    if operation.kind == "read":
        return _found(state, operation.value, move.version or _ABSENT)
    if operation.failed_condition:
        return _condition_failed(state, operation, move.version or _ABSENT)
    return _written(state, operation, move.version)


def _found(state: State, value: str | None, version: int) -> State | None:
    if state.value != value:
        return None
    return _pinned(state, version)


def _pinned(state: State, version: int) -> State | None:
    """Return the state with exactly this version, or None if it cannot have that version."""
    if state.exact:
        return state if state.version == version else None
    return State(state.value, version, True) if version > state.version else None


def _condition_failed(state: State, operation: Operation, found: int) -> State | None:
    if operation.kind == "insert" and found == _ABSENT:
        return None
    if operation.kind == "cas" and found == operation.expected:
        return None
    return _pinned(state, found)


def _written(state: State, operation: Operation, version: int | None) -> State | None:
    if operation.kind == "insert" and state.value is not None:
        return None
    below = state
    if operation.kind == "cas":
        if operation.expected is None or state.value is None:
            return None
        matched = _pinned(state, operation.expected)
        if matched is None:
            return None
        below = matched
    if version is None:
        return State(operation.argument, below.version, False)
    return State(operation.argument, version, True) if version > below.version else None


@dataclass(frozen=True)
class KeyHistory:
    """The steps of one key, and the violations that do not depend on their order."""

    steps: tuple[Step, ...]
    problems: tuple[str, ...]


def plain(operations: Sequence[Operation]) -> list[Step]:
    """Return the relevant operations of a key: those that may have taken effect, and successful strong reads."""
    steps = []
    for operation in operations:
        if operation.kind == "read":
            if operation.ok and operation.strong_read:
                steps.append(Step(operation, True, operation.invoked, operation.completed, operation.version))
        elif operation.ok or operation.failed_condition:
            steps.append(Step(operation, True, operation.invoked, operation.completed, operation.version))
        elif operation.outcome == "unknown":
            steps.append(Step(operation, False, operation.invoked, NEVER, None))
    return steps


def prepare(operations: Sequence[Operation]) -> KeyHistory:
    """Return a key's steps, with as many unknown outcomes resolved as possible.

    A write of unknown outcome whose value was read did happen, at the version that was read, and before the first
    answer that showed it. One that left no trace can be left out: whatever order explains the rest with it explains the
    rest without it. Values are unique, so a value names its write.
    """
    steps = plain(operations)
    problems: list[str] = []
    seen: dict[str, tuple[int, int]] = {}
    for each in steps:
        key, value = each.operation.key, each.operation.value
        if each.operation.kind == "read" and value is not None and each.version is not None:
            version, first = seen.get(value, (each.version, NEVER))
            if version != each.version:
                problems.append(f"{key}: {value} was read at version {version} and at {each.version}: written twice")
            seen[value] = (version, min(first, each.completed))
    steps = [_settled(each, seen) for each in steps]
    if not _traces(steps):
        steps = [each for each in steps if each.must]
    return KeyHistory(tuple(steps), tuple(problems))


def _settled(each: Step, seen: dict[str, tuple[int, int]]) -> Step:
    found = seen.get(each.operation.argument or "")
    if each.must or found is None:
        return each
    version, first = found
    return replace(each, must=True, version=version, completed=max(first, each.invoked))


def _traces(steps: Sequence[Step]) -> bool:
    """Whether a client saw a version that no write or read explains; a write of unknown outcome may have made it."""
    known = {_ABSENT}
    met: set[int] = set()
    for each in steps:
        operation = each.operation
        if operation.failed_condition:
            met.add(each.version or _ABSENT)
            continue
        if each.version is not None:
            known.add(each.version)
        if operation.kind == "cas" and each.must and operation.expected is not None:
            met.add(operation.expected)
    return bool(met - known)
