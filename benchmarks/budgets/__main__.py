"""`python -m benchmarks.budgets [REGEX]`: print the counts of requests, or make them the budgets."""

from __future__ import annotations

import argparse
import re
import sys
from collections import defaultdict
from collections.abc import Sequence

from benchmarks.budgets import counting, limits, nodes, workloads
from benchmarks.budgets.counting import CLUSTER, NODE, Cost, Setup
from tools import previous


def main(arguments: Sequence[str]) -> int:
    """Count the chosen requests, and print each as soon as it is known."""
    parser = _parser()
    options = parser.parse_args(arguments)
    if options.update:
        if len(arguments) > 1:
            parser.error("--update counts every request of this tree, and takes no other argument")
        limits.save(limits.Budgets(limits.INTERPRETER, {one.name: _count(one, options) for one in (NODE, CLUSTER)}))
        return 0
    usual = CLUSTER if options.cluster else NODE
    names = [one.name for one in workloads.workloads() if usual.has(one)]
    if not any(re.search(options.only, name) for name in names):
        parser.error(f"no request matches; choose from: {'; '.join(names)}")
    setup = usual._replace(orders=options.orders or usual.orders, inputs=options.inputs or usual.inputs)
    counted, budgets = _count(setup, options), limits.load()
    if setup == usual and not options.release:
        if budgets.interpreter != limits.INTERPRETER:
            print(f"Instructions are not compared: the budgets are those of {budgets.interpreter}.")
        for name, counts in counted.items():
            for deviation in budgets.deviations(setup.name, name, counts):
                print(deviation)
    return 0


def _count(setup: Setup, options: argparse.Namespace) -> dict[str, limits.Counts]:
    build = nodes.released(options.release) if options.release else nodes.Build()
    chosen = [one for one in workloads.workloads() if re.search(options.only, one.name)]
    counted: dict[str, limits.Counts] = {}
    print(f"{setup.name:52}", *(f"{column:>12}" for column in setup.columns))
    for name, cost in counting.measure(build, setup, chosen):
        counted[name] = cost.counts
        print(f"{name:52}", *(f"{count:12,.1f}" for count in cost.counts.values()), flush=True)
        _print_breakdown(cost, options.modules, by_function=False)
        _print_breakdown(cost, options.functions, by_function=True)
    return counted


def _print_breakdown(cost: Cost, lines: int, *, by_function: bool) -> None:
    totals = defaultdict[str, float](float)
    for function, instructions in cost.functions.items():
        place = nodes.PACKAGE_ROOT.sub("", function.file) + (f":{function.name}" if by_function else "")
        totals[place + (" (spawned)" if function.column == "spawned" else "")] += instructions
    for place in sorted(totals, key=lambda place: -totals[place])[:lines]:
        print(f"{totals[place]:12,.0f}  {place}")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.budgets", description="Count what requests cost.")
    parser.add_argument("only", metavar="REGEX", nargs="?", default="", help="count only the matching requests")
    parser.add_argument("--functions", type=int, default=0, metavar="N", help="list the N costliest functions")
    parser.add_argument("--modules", type=int, default=0, metavar="N", help="list the N costliest modules")
    parser.add_argument("--release", choices=[previous.PREVIOUS], help="count the previous release")
    parser.add_argument("--orders", type=int, metavar="N", help="the application's size")
    parser.add_argument("--inputs", type=int, metavar="N", help="the inputs per request")
    parser.add_argument("--cluster", action="store_true", help="count the frames between three nodes")
    parser.add_argument("--update", action="store_true", help="rewrite budgets.toml")
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
