"""Checks that a key's versions increase strictly, in time and per reader, and that each has one value."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from robustness.checkers import Verdict, verdict
from robustness.history import Operation, by_key

NAME = "versions"


def check(operations: Iterable[Operation]) -> Verdict:
    """Check all keys.

    Rules: a version has one value at any consistency level, and comes from an acknowledged write or one of unknown
    outcome. A write's version exceeds every version returned before it began, and a strong read's is at least as great.
    """
    problems: list[str] = []
    checked = 0
    for key, history in by_key(operations).items():
        observed = [each for each in history if each.ok and each.version is not None]
        checked += len(observed)
        problems += _one_value_each(key, observed)
        problems += _values_of_writes(key, history)
        problems += _check_monotonic(key, observed)
    return verdict(NAME, problems, checked)


def _one_value_each(key: str, observed: Sequence[Operation]) -> list[str]:
    problems = []
    values: dict[int, str | None] = {}
    for each in observed:
        value = each.value if each.kind == "read" else each.argument
        assert each.version is not None
        if values.setdefault(each.version, value) != value:
            problems.append(f"{key}: version {each.version} is {values[each.version]} and {value}")
    return problems


def _values_of_writes(key: str, history: Sequence[Operation]) -> list[str]:
    """Check that every value read comes from an acknowledged write of that version, or one of unknown outcome."""
    acknowledged = {each.argument: each.version for each in history if each.ok and each.kind != "read"}
    open_ones = {each.argument for each in history if each.outcome == "unknown" and each.kind != "read"}
    problems = []
    for each in history:
        if each.kind != "read" or not each.ok or each.value is None:
            continue
        if each.value in acknowledged:
            if acknowledged[each.value] != each.version:
                problems.append(
                    f"{key}: {each.value} was acknowledged at version {acknowledged[each.value]} and read at "
                    f"{each.version} by client {each.client} on {each.node or '?'}: it happened twice"
                )
        elif each.value not in open_ones:
            problems.append(f"{key}: {each.value} was read by client {each.client}, but was never successfully written")
    return problems


def _check_monotonic(key: str, observed: Sequence[Operation]) -> list[str]:
    """Check that versions do not decrease between operations that do not overlap in time."""
    problems = []
    events = sorted(
        [(each.invoked, 1, each) for each in observed if each.kind != "read" or each.strong_read]
        + [(each.completed, 0, each) for each in observed],
        key=lambda event: event[:2],
    )
    greatest = 0
    floor: dict[int, int] = {}
    for _, is_start, each in events:
        assert each.version is not None
        if not is_start:
            greatest = max(greatest, each.version)
            continue
        floor[id(each)] = greatest
    for each in observed:
        lowest = floor.get(id(each))
        if lowest is None or each.version is None:
            continue
        if each.kind == "read" and each.version < lowest:
            problems.append(f"{key}: client {each.client} read version {each.version} after {lowest} had been seen")
        elif each.kind != "read" and each.version <= lowest:
            problems.append(f"{key}: client {each.client} wrote version {each.version} after {lowest} had been seen")
    return problems
