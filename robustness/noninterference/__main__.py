"""Checks under random roles that hidden data does not influence what real nodes answer."""

from __future__ import annotations

import argparse
import re
import sys

from robustness.noninterference.run import FAMILIES, started
from robustness.placement import PLACEMENTS


def main() -> int:
    """Run some seeds; returns the exit status."""
    parser = argparse.ArgumentParser(prog="python -m robustness.noninterference", description=__doc__)
    parser.add_argument("--seed", metavar="N", type=int, nargs="+", default=[1], help="random seeds (default: 1)")
    parser.add_argument("--nodes", type=int, choices=(1, 3, 5), default=1, help="size of the cluster (default: 1)")
    parser.add_argument("--placement", choices=PLACEMENTS, default="hashed", help="of the namespaces (default: hashed)")
    parser.add_argument("--family", metavar="REGEX", help="the kinds of cases (default: all)")
    parser.add_argument("--rounds", metavar="N", type=int, default=2, help="cases of each family (default: 2)")
    parser.add_argument("--size", metavar="N", type=int, default=40, help="documents in a collection (default: 40)")
    parser.add_argument("--low-thresholds", action="store_true", help="let few rows take the paths of many")
    given = parser.parse_args()
    families = FAMILIES if given.family is None else [name for name in FAMILIES if re.fullmatch(given.family, name)]
    if not families:
        parser.error(f"no family matches {given.family}; choose among {', '.join(FAMILIES)}")
    has_failed = False
    with started(given.nodes, low_thresholds=given.low_thresholds) as tester:
        for seed in given.seed:
            print(report := tester.run(seed, families, given.rounds, given.size, given.placement), flush=True)
            has_failed |= bool(report.findings)
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
