"""Repeated scan of the same attributes of all flights, after 1% of the flights were rewritten.

The rewrites store identical content, so all databases return the same rows; they are not measured.
"""

from __future__ import annotations

import time
from random import Random

from benchmarks import databases, process
from benchmarks.bench import Bench
from benchmarks.figures import Figure, Threshold
from benchmarks.load.questions import GROUP
from benchmarks.load.rows import store
from benchmarks.peers.themisdb import ThemisDb

BAR = Threshold(0.1, at_least=False)
_SHARE = 100
_ASKED_MAX = 8


def run(bench: Bench) -> list[Figure]:
    """Ask all databases in turn."""
    with databases.filled(bench) as filled:
        node = filled.running[0]
        assert isinstance(node, ThemisDb)
        _, table = filled.tables
        rows = list(table)
        for _ in range(3):
            node.ask_again(GROUP)

        def measure(duration_s: float, number: int) -> databases.Cost:
            random, times, cpu_s, wall_s = Random(number), 0, 0.0, 0.0
            while not times or (wall_s < duration_s and times < _ASKED_MAX):
                store(node.port, table.urns, random.sample(rows, len(rows) // _SHARE))
                process.wait_until_quiet(node.pid)
                before_s, begun_s = process.cpu_s(node.pid), time.monotonic()
                node.ask_again(GROUP)
                wall_s += time.monotonic() - begun_s
                cpu_s += process.cpu_s(node.pid) - before_s
                times += 1
            return databases.Cost(cpu_s / times, wall_s / times)

        return databases.compare(
            bench, filled, GROUP, {"PostgreSQL": BAR}, when="again after 1 % has changed", ours=measure
        )
