"""Checks that a round had enough load to be meaningful, and measures periods without progress.

A run whose load fell below its minimum is void.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from robustness.checkers import Verdict
from robustness.history import Operation

NAME = "load"


@dataclass(frozen=True)
class MinimumLoad:
    """The minimum rates of acknowledged writes and successful reads for a round to be valid."""

    writes_per_s: float = 5.0
    reads_per_s: float = 5.0
    clients: int = 2


def check(operations: Iterable[Operation], took_s: float, minimum: MinimumLoad | None = None) -> Verdict:
    """Return void if a round of `took_s` seconds had too little load, else pass. `checked` counts what was answered."""
    minimum = minimum or MinimumLoad()
    done = [each for each in operations if each.ok]
    counts = Counter("read" if each.kind == "read" else "write" for each in done)
    problems = [
        f"{counts[kind]} {kind}s in {took_s:.1f} s, at least {per_s * took_s:.0f} are needed"
        for kind, per_s in (("write", minimum.writes_per_s), ("read", minimum.reads_per_s))
        if counts[kind] < per_s * took_s
    ]
    clients = len({each.client for each in done})
    if clients < minimum.clients:
        problems.append(f"{clients} clients were answered, at least {minimum.clients} are needed")
    return Verdict(NAME, "void" if problems else "pass", tuple(problems), len(done))


def check_kinds(counts: Mapping[str, int], kinds: Iterable[str], minimum: int) -> Verdict:
    """Return void unless every kind of request succeeded at least `minimum` times. `checked` counts them all."""
    found = {kind: counts.get(kind, 0) for kind in kinds}
    problems = [
        f"{kind}: {count} succeeded, at least {minimum} are needed" for kind, count in found.items() if count < minimum
    ]
    return Verdict(NAME, "void" if problems else "pass", tuple(problems), sum(found.values()))


def longest_gap(times: Iterable[int], begun: int, ended: int) -> float:
    """Return the most seconds that passed without one of `times`, from `begun` to `ended` (ns)."""
    return max(after - before for before, after in pairwise([begun, *sorted(times), ended])) / 1e9


def longest_gaps(operations: Sequence[Operation], begun: int, ended: int) -> Mapping[str, float]:
    """Return, by shard, the longest time in seconds between two acknowledged writes, from `begun` to `ended` (ns)."""
    times: dict[str, list[int]] = {}
    for each in operations:
        if each.ok and each.kind != "read" and each.shard and begun <= each.completed <= ended:
            times.setdefault(each.shard, []).append(each.completed)
    return {shard: longest_gap(completed, begun, ended) for shard, completed in sorted(times.items())}
