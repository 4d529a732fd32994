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
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple
from unittest.mock import patch

from benchmarks import cpu_limits, process, report, rounds, secured_cluster
from benchmarks.figures import number
from benchmarks.load import documents, mixed, wrk
from benchmarks.load.sdk_calls import SdkLoad, Throughput
from benchmarks.paired import ratio_row
from tools import credentials, previous, tree

_KEYS: Final = 5000
_SUSTAINED_ROUND_S: Final = 10
_IDLE_S: Final = 1.0
_PUT, _PUT_WITHOUT_KEY = "PUT", "PUT without a key"
_KINDS: Final = {
    "strong GET": [mixed.READ],
    "90/10": [mixed.READ] * 9 + [mixed.KEYED_WRITE],
    _PUT: [mixed.KEYED_WRITE],
    _PUT_WITHOUT_KEY: [mixed.WRITE],
}


class Load(NamedTuple):
    """Callers that each wait for their response: the connections of wrk, or the tasks of one Python client."""

    kind: str
    callers: int
    uses_sdk: bool

    @property
    def name(self) -> str:
        """The name in the tables."""
        return f"{self.kind}, {self.callers} {'SDK calls' if self.uses_sdk else 'connections'}"


def _loads(many: int) -> list[Load]:
    return [
        Load(kind, callers, uses_sdk)
        for callers, uses_sdk in ((6, False), (many, False), (many, True))
        for kind in _KINDS
        if not (uses_sdk and kind == _PUT_WITHOUT_KEY)
    ]


class Round(NamedTuple):
    """The figures of one round. The cores include idle work."""

    cpu_us: float
    operations_per_s: float
    requests_per_s: float
    p99_ms: float
    node_cores: float
    client_cores: float
    shards: int


class Contender:
    """A secured cluster with its clients."""

    def __init__(self, stack: contextlib.ExitStack, folder: Path, **options: str) -> None:
        keys = documents.uuids(_KEYS)
        secured = stack.enter_context(secured_cluster.running(folder, keys, secured_cluster.SMALL_POOL, **options))
        cluster, self._token = secured.cluster, secured.authorization.removeprefix("Bearer ")
        self._secured, self.pids = secured, cluster.pids
        self._sdk = SdkLoad([node.endpoint for node in cluster.nodes], self._token, cluster.ca, keys)
        stack.callback(self._sdk.close)
        self._idle_cores = process.idle_cores(self.pids, _IDLE_S)

    def measure(self, load: Load, duration_s: float, seed: int) -> Round:
        """Run one round, and count the nodes' CPU time until they are quiet again."""
        # Shards may have split since the last round.
        with patch.dict(os.environ, {credentials.VARIABLE: self._token}):
            targets = self._secured.targets(_KINDS[load.kind])
            shards = self._secured.shards()
        clock, began_s, client_began_s = process.CpuClock(self.pids), time.monotonic(), _client_cpu_s()
        done = self._send(load, targets, duration_s, seed)
        client_s = _client_cpu_s() - client_began_s
        process.wait_until_quiet(*self.pids)
        busy_s = clock.elapsed_s() - self._idle_cores * (time.monotonic() - began_s)
        return Round(
            1e6 * busy_s / done.operations,
            done.operations / done.duration_s,
            done.requests / done.duration_s,
            done.p99_ms,
            busy_s / done.duration_s + self._idle_cores,
            client_s / done.duration_s,
            shards,
        )

    def _send(self, load: Load, targets: Sequence[wrk.Target], duration_s: float, seed: int) -> Throughput:
        if load.uses_sdk:
            kinds = _KINDS[load.kind]
            return self._sdk.run(load.callers, kinds.count(mixed.KEYED_WRITE) / len(kinds), duration_s, seed)
        sent = wrk.run_spread(targets, load.callers, duration_s, seed)
        return Throughput(sent.requests, sent.requests, sent.duration_us / 1e6, sent.p99_us / 1000)


def _client_cpu_s() -> float:
    used = os.times()
    return used.user + used.system + used.children_user + used.children_system


def main(arguments: Sequence[str]) -> int:
    """Print the paired CPU times, and the throughput of both releases."""
    parser = _parser()
    options = parser.parse_args(arguments)
    loads = [load for load in _loads(options.callers) if re.search(options.only, load.name)]
    if not loads:
        parser.error(f"no load matches; choose from: {'; '.join(load.name for load in _loads(options.callers))}")
    wrk.require()
    release, effort = previous.prepare(), secured_cluster.FULL if options.long else secured_cluster.QUICK
    effort = replace(effort, rounds=options.rounds or effort.rounds)
    settings = {name.replace(".", "__"): value for name, _, value in (one.partition("=") for one in options.set)}
    builds = {"now": settings, release.version: {"program": str(release.program)}}
    with tempfile.TemporaryDirectory(prefix="replicated-", dir=tree.CACHE) as folder, contextlib.ExitStack() as stack:
        both = {name: Contender(stack, Path(folder, name), **build) for name, build in builds.items()}
        for pid in [pid for one in both.values() for pid in one.pids] if options.cores else ():
            stack.enter_context(cpu_limits.limited(pid, options.cores))
        sustained_until_s = time.monotonic() + options.sustain
        while time.monotonic() < sustained_until_s:
            both["now"].measure(loads[-1], _SUSTAINED_ROUND_S, 0)
        cases = [(load, name) for load in loads for name in both]
        taken = rounds.alternate(effort, [partial(both[name].measure, load) for load, name in cases])
    print(_tables(dict(zip(cases, taken, strict=True)), loads, list(both)))
    return 0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.replicated", description="Measure three secured nodes.")
    parser.add_argument("only", metavar="REGEX", nargs="?", default="", help="only the matching loads")
    parser.add_argument("--long", action="store_true", help="five rounds of 8 s instead of three of 4 s")
    parser.add_argument("--rounds", type=int, metavar="N", help="another number of rounds")
    parser.add_argument("--callers", type=int, default=63, metavar="N", help="of the larger loads; default: 63")
    parser.add_argument("--cores", type=float, default=0, metavar="X", help="limit each node to X cores; needs root")
    parser.add_argument(
        "--sustain", type=float, default=0, metavar="S", help="first send the last load for S seconds, to split shards"
    )
    parser.add_argument("--set", action="append", default=[], metavar="NAME=VALUE", help="a setting for this tree")
    return parser


def _tables(taken: Mapping[tuple[Load, str], Sequence[Round]], loads: Sequence[Load], builds: Sequence[str]) -> str:
    cpu_us = {case: [one.cpu_us for one in side] for case, side in taken.items()}
    per_s = {case: [one.operations_per_s for one in side] for case, side in taken.items()}
    paired = [
        report.table(
            (title, *builds, "ratio", "range"),
            [ratio_row(load.name, *[values[load, name] for name in builds]) for load in loads],
        )
        for title, values in (("CPU-µs per operation", cpu_us), ("operations/s", per_s))
    ]
    key_costs = [
        ratio_row(f"{load.name}, {name}", cpu_us[load, name], cpu_us[without, name])
        for load, name in taken
        if load.kind == _PUT and (without := load._replace(kind=_PUT_WITHOUT_KEY)) in loads
    ]
    medians = [
        (load.name, name, *[number(statistics.median(column)) for column in zip(*side, strict=True)][2:])
        for (load, name), side in taken.items()
    ]
    head = ("load", "release", "HTTP requests/s", "p99 ms", "cores: nodes", "cores: client", "shards")
    return report.paragraphs(
        *paired,
        report.table(("CPU-µs per operation", "with a key", "without", "ratio", "range"), key_costs),
        report.table(head, medians),
    )


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
