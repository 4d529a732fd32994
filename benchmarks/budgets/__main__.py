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
        return _update(parser, options)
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


def _update(parser: argparse.ArgumentParser, options: argparse.Namespace) -> int:
    if options.release or options.orders or options.inputs:
        parser.error("--update counts the requests of this tree at their usual size")
    budgets = limits.load()
    if options.only and budgets.interpreter != limits.INTERPRETER:
        parser.error(f"the budgets are those of {budgets.interpreter}; update all of them, or use that interpreter")
    chosen = [one for one in workloads.workloads() if re.search(options.only, one.name)]
    if not chosen:
        parser.error(f"no request matches {options.only}")
    counted = {setup.name: _count(setup, options) for setup in (NODE, CLUSTER) if any(map(setup.has, chosen))}
    names = {one.name for one in workloads.workloads()}
    kept = {setup: {name: one for name, one in old.items() if name in names} for setup, old in budgets.setups.items()}
    try:
        limits.save(budgets._replace(setups=kept).updated(counted, options.reason))
    except limits.UnexplainedIncreaseError as error:
        print(error, file=sys.stderr)
        return 1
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
    parser.add_argument("--update", action="store_true", help="lower the budgets in budgets.toml to the counts")
    parser.add_argument("--reason", default="", metavar="TEXT", help="with --update: what the increases pay for")
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
