"""Crosses the traits of collections with undo, restore and other actions, on real nodes and in a Python model."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from robustness.model_based.coverage import PLANTED_TRAIT_FAULTS
from robustness.model_based.run import Failure
from robustness.model_based.traits.pairs import ACTIONS, TRAITS
from robustness.model_based.traits.run import Options, run
from robustness.placement import PLACEMENTS
from tools.cluster.state import ClusterError


def main() -> int:
    """Run one seed; returns the exit status."""
    parser = argparse.ArgumentParser(prog="python -m robustness.model_based.traits", description=__doc__)
    parser.add_argument("--seed", metavar="N", type=int, default=1, help="random seed (default: 1)")
    parser.add_argument("--nodes", type=int, choices=(1, 3, 5), default=1, help="size of the cluster (default: 1)")
    parser.add_argument(
        "--placement", choices=PLACEMENTS, default="hashed", help="placement of the namespaces (default: hashed)"
    )
    parser.add_argument("--traits", nargs="+", choices=TRAITS, default=TRAITS, help="draw only these traits")
    parser.add_argument("--actions", nargs="+", choices=ACTIONS, default=ACTIONS, help="take only these actions")
    parser.add_argument(
        "--rounds", metavar="N", type=int, help="take each action N times (default: until every pair is covered)"
    )
    server = parser.add_mutually_exclusive_group()
    server.add_argument("--program", type=Path, help="another themis-server to test")
    server.add_argument(
        "--plant", choices=PLANTED_TRAIT_FAULTS, help="inject a bug into the nodes, which the run must detect"
    )
    try:
        print(run(Options(**vars(parser.parse_args()))))
    except (Failure, ClusterError, TimeoutError) as failure:
        print(failure, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
