"""Runs random writes and queries on real nodes and checks them against a Python reference model."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from robustness.model_based.coverage import MODEL_FAULTS
from robustness.model_based.run import LENGTHS, Failure, Options, run
from robustness.placement import PLACEMENTS
from tools.cluster.state import ClusterError


def main() -> int:
    """Run one seed; returns the exit status."""
    parser = argparse.ArgumentParser(prog="python -m robustness.model_based", description=__doc__)
    parser.add_argument("--seed", metavar="N", type=int, default=1, help="random seed (default: 1)")
    parser.add_argument("--nodes", type=int, choices=(1, 3, 5), default=1, help="size of the cluster (default: 1)")
    parser.add_argument(
        "--placement", choices=PLACEMENTS, default="hashed", help="placement of the namespace (default: hashed)"
    )
    parser.add_argument("--length", choices=LENGTHS, default="short", help="length of the run (default: short)")
    parser.add_argument("--low-thresholds", action="store_true", help="lower all size thresholds to a few rows")
    server = parser.add_mutually_exclusive_group()
    server.add_argument("--program", type=Path, help="another themis-server to test; coverage is then not measured")
    server.add_argument("--plant", choices=MODEL_FAULTS, help="inject a bug into the nodes, which the run must detect")
    given = parser.parse_args()
    options = Options(
        given.seed, given.nodes, given.length, given.program, given.plant, given.low_thresholds, given.placement
    )
    try:
        print(run(options))
    except (Failure, ClusterError, TimeoutError) as failure:
        print(failure, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
