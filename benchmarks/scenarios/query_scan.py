"""First-time full scans of the flights: grouping, top ten and distinct values."""

from __future__ import annotations

from benchmarks import databases
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Threshold
from benchmarks.load.questions import DISTINCT, GROUP, TOP

GROUP_BAR = Threshold(2, at_least=False)


def run(bench: Bench) -> list[Figure]:
    """Ask all databases in turn."""
    with databases.filled(bench) as filled:
        return [
            *databases.compare(bench, filled, GROUP, {"PostgreSQL": GROUP_BAR}),
            *databases.compare(bench, filled, TOP, {}),
            *databases.compare(bench, filled, DISTINCT, {}),
        ]
