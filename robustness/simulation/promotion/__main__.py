"""The command: `python -m robustness.simulation.promotion --seeds N [--from K] [--job NAME]`."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence

from robustness.simulation.promotion.run import run
from robustness.simulation.promotion.workloads import WORKLOADS


def main(argv: Sequence[str] | None = None) -> int:
    """Run seeds from the command line; 1 if an invariant did not hold in any of them."""
    parser = argparse.ArgumentParser(
        prog="python -m robustness.simulation.promotion", description="Simulate promotions."
    )
    parser.add_argument("--seeds", type=int, default=300, help="number of seeds to run (default: 300)")
    parser.add_argument("--from", dest="first", type=int, default=1, help="first seed (default: 1)")
    parser.add_argument("--job", choices=WORKLOADS, default="", help="run only this workload")
    arguments = parser.parse_args(argv)
    failed = 0
    for seed in range(arguments.first, arguments.first + arguments.seeds):
        if (outcome := run(seed, arguments.job)).broken:
            failed += 1
            print(f"seed {seed} ({outcome.about}): {outcome.broken}: {outcome.detail}", flush=True)
    print(f"{arguments.seeds} promotions; {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main())
