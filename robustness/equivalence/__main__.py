"""Rewrites random statements in ways that must not matter, and compares how real nodes run them."""

from __future__ import annotations

import argparse
import re
import sys
from pathlib import Path

from robustness.equivalence.run import started
from robustness.equivalence.statements import FAMILIES
from robustness.placement import PLACEMENTS


def main() -> int:
    """Run some seeds; returns the exit status."""
    parser = argparse.ArgumentParser(prog="python -m robustness.equivalence", description=__doc__)
    parser.add_argument("--seed", metavar="N", type=int, nargs="+", default=[1], help="random seeds (default: 1)")
    parser.add_argument("--nodes", type=int, choices=(1, 3, 5), default=1, help="size of the cluster (default: 1)")
    parser.add_argument("--placement", choices=PLACEMENTS, default="hashed", help="of the namespace (default: hashed)")
    parser.add_argument("--family", metavar="REGEX", default=".*", help="the kinds of statements (default: all)")
    parser.add_argument("--program", type=Path, help="another themis-server to test")
    parser.add_argument("--outage", action="store_true", help="take down a shard that the namespace does not need")
    given = parser.parse_args()
    if given.outage and (given.nodes, given.placement) != (5, "colocated"):
        parser.error("--outage needs --nodes 5 --placement colocated")
    if not (families := [name for name in FAMILIES if re.fullmatch(given.family, name)]):
        parser.error(f"no family matches {given.family}; choose among {', '.join(FAMILIES)}")
    has_failed = False
    with started(given.nodes, given.placement, given.program) as tester:
        for seed in given.seed:
            print(report := tester.run(seed, families, has_outage=given.outage), flush=True)
            has_failed |= bool(report.differences)
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
