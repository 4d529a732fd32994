"""`python -m benchmarks.bulk [OPERATION...]`: print what bulk operations cost a node per document."""

from __future__ import annotations

import argparse
import statistics
import sys
from collections.abc import Collection, Mapping, Sequence

from benchmarks.budgets.nodes import Build, released
from benchmarks.bulk.meters import CallMeter, CpuMeter, WriteMeter
from benchmarks.bulk.operations import CALLS_MAX, CONSTRAINTS, Dataset, measure
from tools import previous


def main(arguments: Sequence[str]) -> int:
    """Count the calls or writes of the chosen operations, or compare their CPU time with a release."""
    parser = _parser()
    options = parser.parse_args(arguments)
    chosen = options.operations or list(CALLS_MAX)
    dataset = Dataset(
        options.documents, options.indexes, options.schema, options.shards, tuple(options.constraint), options.schedule
    )
    if unknown := set(chosen) - set(CALLS_MAX):
        parser.error(f"there is no operation {min(unknown)}; choose from: {', '.join(CALLS_MAX)}")
    if not (dataset.is_indexed or {"unique", "global"} & {*dataset.constraints}):
        if "index" in options.operations:
            parser.error("the operation index needs --indexes, or --constraint unique or global")
        chosen = [name for name in chosen if name != "index"]
    if options.overhead and not (options.cpu and dataset.constraints):
        parser.error("--overhead needs --cpu and a --constraint")
    if options.cpu and (options.functions or not (options.release or options.overhead)):
        parser.error("--cpu needs --overhead or the --release to compare with, and cannot list --functions")
    if options.writes and (options.cpu or options.functions):
        parser.error("--writes cannot be combined with --cpu or --functions")
    build = released(options.release) if options.release else Build()
    if options.overhead:
        _compare_cpu(
            {"without": (build, dataset._replace(constraints=())), "with": (build, dataset)}, chosen, options.cpu
        )
    elif options.cpu:
        _compare_cpu({"release": (build, dataset), "tree": (Build(), dataset)}, chosen, options.cpu)
    elif options.writes:
        _count_writes(build, dataset, chosen)
    else:
        _count_calls(build, dataset, chosen, options.functions)
    return 0


def _count_calls(build: Build, dataset: Dataset, chosen: Collection[str], functions: int) -> None:
    print(f"{'per document':12} {'calls':>8} {'+ idle':>8} {'goal':>8}")
    for name, cost in measure(build, CallMeter, dataset, chosen):
        print(f"{name:12} {cost.net:8.2f} {cost.idle:8.2f} {CALLS_MAX[name]:8}", flush=True)
        for function in sorted(cost.parts, key=cost.parts.__getitem__, reverse=True)[:functions]:
            print(f"{cost.parts[function]:21.2f}  {function}")


def _count_writes(build: Build, dataset: Dataset, chosen: Collection[str]) -> None:
    print(f"{'per byte':12} {'written':>8}")
    for name, cost in measure(build, WriteMeter, dataset, chosen):
        print(f"{name:12} {cost.total:8.2f}", flush=True)


def _compare_cpu(sides: Mapping[str, tuple[Build, Dataset]], chosen: Collection[str], rounds: int) -> None:
    first, second = sides
    print(f"{'CPU µs':12} {first:>8} {second:>8} {'ratio':>8}")
    ratios: dict[str, list[float]] = {name: [] for name in chosen}
    order = list(sides.items())
    for _ in range(rounds):
        costs = {side: dict(measure(build, CpuMeter, dataset, chosen)) for side, (build, dataset) in order}
        order.reverse()
        for name, found in ratios.items():
            # Idle CPU time varies too much to be subtracted.
            old, new = costs[first][name].total, costs[second][name].total
            found.append(new / old)
            print(f"{name:12} {old:8.1f} {new:8.1f} {new / old:8.2f}", flush=True)
    for name, found in ratios.items():
        print(f"{f'{name}, median':30} {statistics.median(found):8.2f}")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.bulk", description="Count what bulk operations cost.")
    parser.add_argument("operations", metavar="OPERATION", nargs="*", help=f"of {', '.join(CALLS_MAX)}; default: all")
    parser.add_argument("--documents", type=int, default=120_000, metavar="N", help="the size of the collection")
    parser.add_argument("--shards", type=int, default=8, metavar="N", help="with 1, `move` halves a shard")
    parser.add_argument("--indexes", action="store_true", help="give the collection two indexes")
    parser.add_argument("--schema", action="store_true", help="give it a schema with a default and a check")
    parser.add_argument("--constraint", action="append", default=[], choices=CONSTRAINTS, help="add one; repeatable")
    parser.add_argument("--schedule", type=int, default=0, metavar="SECONDS", help="take backups at this interval")
    parser.add_argument("--functions", type=int, default=0, metavar="N", help="list the N most called functions")
    parser.add_argument("--release", choices=[previous.PREVIOUS], help="count the previous release")
    parser.add_argument("--cpu", type=int, default=0, metavar="ROUNDS", help="compare CPU time with that release")
    parser.add_argument("--overhead", action="store_true", help="compare with and without the constraints instead")
    parser.add_argument("--writes", action="store_true", help="measure write amplification instead of calls")
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
