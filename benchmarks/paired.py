"""`python -m benchmarks.paired`: the server's CPU time per request, relative to the previous release.

Both clusters run side by side, and get the same requests in alternating rounds.
"""

from __future__ import annotations

import argparse
import contextlib
import re
import statistics
import sys
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Final, NamedTuple

from benchmarks import clusters, process, report, rounds, servers
from benchmarks.application import data
from benchmarks.application.clients import ThemisConnection
from benchmarks.application.requests import REQUESTS, Request
from benchmarks.application.shapes import ALL_REQUESTS
from benchmarks.bench import Bench
from benchmarks.clusters import Cluster
from benchmarks.figures import number, paired_ratio
from benchmarks.scenarios import application, tpcc
from benchmarks.tpcc.data import Scale, generate
from benchmarks.tpcc.themisdb import ThemisSystem
from benchmarks.tpcc.transactions import Form
from tools import previous, tree

_TPCC: Final = "TPC-C"
_MS: Final = 1000


class Load(NamedTuple):
    """The size of a run."""

    rounds: int
    requests: Sequence[Request]
    orders: int
    clients: int
    scale: Scale
    transactions: int
    """In one round. Each hundred has the exact mix."""


_SHORT: Final = Load(3, REQUESTS, 4000, 5, tpcc.QUICK_SCALE, 100)
_LONG: Final = Load(7, ALL_REQUESTS, 20_000, 16, tpcc.SCALE, 500)

Row = tuple[str, ...]


def main(arguments: Sequence[str]) -> int:
    """Print a table for each size of cluster."""
    parser = argparse.ArgumentParser(prog="python -m benchmarks.paired", description="Compare CPU time with a release.")
    parser.add_argument("only", metavar="REGEX", nargs="?", default="", help=f"only these requests, or {_TPCC}")
    parser.add_argument("--nodes", type=int, nargs="+", default=[1, 5], metavar="N", help="default: 1 5")
    parser.add_argument("--long", action="store_true", help="more requests, data, clients and rounds")
    parser.add_argument("--rounds", type=int, metavar="N", help=f"default: {_SHORT.rounds}, or {_LONG.rounds}")
    options = parser.parse_args(arguments)
    load = _LONG if options.long else _SHORT
    requests = [request for request in load.requests if re.search(options.only, request.name)]
    load = load._replace(requests=requests, rounds=options.rounds or load.rounds)
    has_tpcc = re.search(options.only, _TPCC) is not None
    if not requests and not has_tpcc:
        parser.error(f"no request matches {options.only!r}; see benchmarks/application/")
    release = previous.prepare()
    for count in options.nodes:
        with tempfile.TemporaryDirectory(prefix="paired-", dir=tree.CACHE) as folder, contextlib.ExitStack() as stack:
            bench = Bench(replace(rounds.QUICK, rounds=load.rounds), Path(folder), Path(folder), load.orders, 0)
            # Among so few documents, the result cache would answer the costly requests.
            both = {
                name: stack.enter_context(
                    clusters.running(bench.scratch / name, count, program=program, query__remembered_bytes_max="0")
                )
                for name, program in (("now", ""), (release.version, str(release.program)))
            }
            head = (f"CPU-ms, nodes: {count}", *both, "ratio", "range")
            if requests:
                print(report.table(head, list(_application(bench, load, both))), end="\n\n", flush=True)
            if has_tpcc:
                print(report.table(head, list(_transactions(bench, load, both))), end="\n\n", flush=True)
    return 0


def _application(bench: Bench, load: Load, both: Mapping[str, Cluster]) -> Iterator[Row]:
    sizes, systems = data.Sizes(load.orders), []
    tables = data.write_files(bench.scratch, sizes)
    with contextlib.ExitStack() as stack:
        for name, cluster in both.items():
            data.load_themis(cluster.port, tables)
            ports = [cluster.nodes[at % len(cluster.nodes)].client_port for at in range(load.clients)]
            connections = [stack.enter_context(contextlib.closing(ThemisConnection(port))) for port in ports]
            systems.append(application.System(name, connections, cluster.pids))
        reads_first = sorted(load.requests, key=lambda request: not request.written_before)
        costs = application.compare(bench, sizes, reads_first, *systems, is_concurrent=True)
    yield from (_row(name, cost.our_ms, cost.their_ms) for name, cost in costs.items())
    yield "geometric mean", "", "", number(statistics.geometric_mean(cost.ratio for cost in costs.values())), ""


def _transactions(bench: Bench, load: Load, both: Mapping[str, Cluster]) -> Iterator[Row]:
    """Compare both forms with the release's interactive transactions."""
    ours, theirs = systems = [
        ThemisSystem(one.nodes[0].endpoint, one.pids, "colocated", load.scale, tpcc.CLIENTS) for one in both.values()
    ]
    bench.say(_TPCC)
    for system in systems:
        system.load(generate(load.scale))
    process.wait_until_quiet(*[pid for cluster in both.values() for pid in cluster.pids])

    def contender(system: ThemisSystem, form: Form) -> Callable[[float, int], float]:
        return lambda _duration_s, seed: _MS * system.cpu_s_each(form, load.transactions, seed)

    contenders = [contender(theirs, Form.INTERACTIVE), *(contender(ours, form) for form in Form)]
    their_ms, *taken = rounds.alternate(bench.effort, contenders)
    if violations := ours.violations():
        raise servers.ServerError(f"the data is inconsistent: {'; '.join(violations)}")
    for form, our_ms in zip(Form, taken, strict=True):
        yield _row(f"{_TPCC}, {form}", our_ms, their_ms)


def _row(name: str, our_ms: Sequence[float], their_ms: Sequence[float]) -> Row:
    ratios = [ours / theirs for ours, theirs in zip(our_ms, their_ms, strict=True)]
    figures = statistics.median(our_ms), statistics.median(their_ms), paired_ratio(our_ms, their_ms)
    return name, *map(number, figures), f"{number(min(ratios))} to {number(max(ratios))}"


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
