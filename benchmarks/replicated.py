"""`python -m benchmarks.replicated`: single entities on three secured nodes, beside the previous release.

As in `paired`, both clusters get the same load in alternating rounds, and their idle CPU time is subtracted.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import re
import statistics
import sys
import tempfile
import time
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from benchmarks import clusters, process, report, rounds
from benchmarks.figures import number
from benchmarks.load import documents, mixed, wrk
from benchmarks.load.preload import fill
from benchmarks.load.sdk_calls import SdkLoad, Throughput
from benchmarks.paired import ratio_row
from tools import previous, tree
from tools.cluster import access

_KEYS: Final = 5000
_IDLE_S: Final = 1.0


class Load(NamedTuple):
    """Callers that each wait for their response: the connections of wrk, or the tasks of one Python client."""

    kind: str
    writes_in_ten: int
    callers: int
    uses_sdk: bool

    @property
    def name(self) -> str:
        """The name in the tables."""
        return f"{self.kind}, {self.callers} {'SDK calls' if self.uses_sdk else 'connections'}"


def _loads(many: int) -> list[Load]:
    return [
        Load(kind, writes_in_ten, callers, uses_sdk)
        for kind, writes_in_ten in (("strong GET", 0), ("90/10", 1), ("PUT", 10))
        for callers, uses_sdk in ((6, False), (many, False), (many, True))
    ]


class Round(NamedTuple):
    """The figures of one round. The cores include idle work."""

    cpu_us: float
    operations_per_s: float
    requests_per_s: float
    p99_ms: float
    node_cores: float
    client_cores: float


class Contender:
    """A cluster that is encrypted, enforces access, and has the documents."""

    def __init__(self, stack: contextlib.ExitStack, folder: Path, program: str, loads: Sequence[Load]) -> None:
        cluster = stack.enter_context(clusters.running(folder, encrypted=True, program=program))
        keys, self._pids = documents.uuids(_KEYS), cluster.pids
        self._targets: dict[int, list[wrk.Target]] = {}
        with access.enforced(cluster.state):
            authorization = cluster.authorization
            fill(cluster.port, keys, authorization)
            for writes in {load.writes_in_ten for load in loads}:
                made = {
                    at: mixed.request(mixed.WRITE if at % 10 < writes else mixed.READ, key, at, authorization)
                    for at, key in enumerate(keys)
                }
                self._targets[writes] = cluster.spread(folder, f"load-{writes}", keys, made).targets
        self._sdk = SdkLoad([node.endpoint for node in cluster.nodes], authorization.removeprefix("Bearer "), keys)
        stack.callback(self._sdk.close)
        self._idle_cores = process.idle_cores(self._pids, _IDLE_S)

    def measure(self, load: Load, duration_s: float, seed: int) -> Round:
        """Run one round, and count the nodes' CPU time until they are quiet again."""
        clock, began_s, client_began_s = process.CpuClock(self._pids), time.monotonic(), _client_cpu_s()
        done = self._send(load, duration_s, seed)
        client_s = _client_cpu_s() - client_began_s
        process.wait_until_quiet(*self._pids)
        busy_s = clock.elapsed_s() - self._idle_cores * (time.monotonic() - began_s)
        return Round(
            1e6 * busy_s / done.operations,
            done.operations / done.duration_s,
            done.requests / done.duration_s,
            done.p99_ms,
            busy_s / done.duration_s + self._idle_cores,
            client_s / done.duration_s,
        )

    def _send(self, load: Load, duration_s: float, seed: int) -> Throughput:
        if load.uses_sdk:
            return self._sdk.run(load.callers, load.writes_in_ten / 10, duration_s, seed)
        sent = wrk.run_spread(self._targets[load.writes_in_ten], load.callers, duration_s, seed)
        return Throughput(sent.requests, sent.requests, sent.duration_us / 1e6, sent.p99_us / 1000)


def _client_cpu_s() -> float:
    used = os.times()
    return used.user + used.system + used.children_user + used.children_system


def main(arguments: Sequence[str]) -> int:
    """Print the paired CPU times, and the throughput of both releases."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.replicated", description="Measure three secured nodes.")
    parser.add_argument("only", metavar="REGEX", nargs="?", default="", help="only the matching loads")
    parser.add_argument("--long", action="store_true", help="five rounds of 2 s instead of three of 1 s")
    parser.add_argument("--callers", type=int, default=63, metavar="N", help="of the larger loads; default: 63")
    options = parser.parse_args(arguments)
    loads = [load for load in _loads(options.callers) if re.search(options.only, load.name)]
    if not loads:
        parser.error(f"no load matches; choose from: {'; '.join(load.name for load in _loads(options.callers))}")
    wrk.require()
    release, effort = previous.prepare(), rounds.FULL if options.long else rounds.QUICK
    programs, costs, rates = {"now": "", release.version: str(release.program)}, [], []
    with tempfile.TemporaryDirectory(prefix="replicated-", dir=tree.CACHE) as folder, contextlib.ExitStack() as stack:
        both = [Contender(stack, Path(folder, name), program, loads) for name, program in programs.items()]
        for load in loads:
            taken = rounds.alternate(effort, [partial(one.measure, load) for one in both])
            costs.append(ratio_row(load.name, *[[one.cpu_us for one in side] for side in taken]))
            for name, side in zip(programs, taken, strict=True):
                _, *medians = map(statistics.median, zip(*side, strict=True))
                rates.append((load.name, name, *map(number, medians)))
    print(report.table(("CPU-µs per operation", *programs, "ratio", "range"), costs), end="\n\n")
    head = ("load", "release", "operations/s", "HTTP requests/s", "p99 ms", "cores: nodes", "cores: client")
    print(report.table(head, rates))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
