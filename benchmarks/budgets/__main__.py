"""`python -m benchmarks.budgets [REGEX]`: print the counts of requests."""

from __future__ import annotations

import argparse
import contextlib
import re
import sys
from collections import defaultdict
from collections.abc import Sequence
from typing import Final

from benchmarks.budgets import counting, nodes, workloads
from benchmarks.budgets.counting import COLUMNS, Cost
from tools import previous

_PACKAGE_ROOT: Final = re.compile(r".*/(themis_server|site-packages|python3\.\d+)/")


def main(arguments: Sequence[str]) -> int:
    """Count the chosen requests, and print each as soon as it is known."""
    parser = _parser()
    options = parser.parse_args(arguments)
    if not (chosen := [one for one in workloads.workloads() if re.search(options.only, one.name)]):
        parser.error(f"no request matches; choose from: {'; '.join(one.name for one in workloads.workloads())}")
    build = nodes.released(options.release) if options.release else nodes.Build()
    with nodes.running(build) as node, contextlib.ExitStack() as stack:
        driver = workloads.Driver(node, stack, options.orders)
        print(f"{'':52}", *(f"{column:>12}" for column in COLUMNS))
        for workload in chosen:
            cost = counting.measure(node, driver, workload, options.inputs)
            print(f"{workload.name:52}", *(f"{cost.counts[column]:12,.1f}" for column in COLUMNS), flush=True)
            _print_breakdown(cost, options.modules, by_function=False)
            _print_breakdown(cost, options.functions, by_function=True)
    return 0


def _print_breakdown(cost: Cost, lines: int, *, by_function: bool) -> None:
    totals = defaultdict[str, float](float)
    for function, instructions in cost.functions.items():
        place = _PACKAGE_ROOT.sub("", function.file) + (f":{function.name}" if by_function else "")
        totals[place + (" (spawned)" if function.column == "spawned" else "")] += instructions
    for place in sorted(totals, key=lambda place: -totals[place])[:lines]:
        print(f"{totals[place]:12,.0f}  {place}")


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.budgets", description="Count what requests cost.")
    parser.add_argument("only", metavar="REGEX", nargs="?", default="", help="count only the matching requests")
    parser.add_argument("--functions", type=int, default=0, metavar="N", help="list the N costliest functions")
    parser.add_argument("--modules", type=int, default=0, metavar="N", help="list the N costliest modules")
    parser.add_argument("--release", choices=previous.RELEASES, help="count an earlier release")
    parser.add_argument("--orders", type=int, default=workloads.ORDERS, metavar="N", help="the application's size")
    parser.add_argument("--inputs", type=int, default=workloads.INPUTS, metavar="N", help="the inputs per request")
    return parser


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
