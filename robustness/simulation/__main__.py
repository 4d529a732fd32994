"""The command: `python -m robustness.simulation --seeds N [--from K] [--jobs J] [--trace]`."""

from __future__ import annotations

import argparse
import math
import os
import sys
import time
from collections.abc import Sequence

from robustness.simulation.plan import PLACEMENTS
from robustness.simulation.run import Outcome, RunStatistics, run, run_many


def main(argv: Sequence[str] | None = None) -> int:
    """Run seeds from the command line; 1 if an invariant did not hold in any of them."""
    parser = argparse.ArgumentParser(prog="python -m robustness.simulation", description="Simulate seeded clusters.")
    parser.add_argument("--seeds", type=int, default=2000, help="number of seeds to run (default: 2000)")
    parser.add_argument("--from", dest="first", type=int, default=1, help="first seed (default: 1)")
    parser.add_argument("--minutes", type=float, default=math.inf, help="time limit for the run")
    parser.add_argument(
        "--jobs", type=int, default=os.cpu_count() or 1, help="number of processes (default: one per core)"
    )
    parser.add_argument("--keep-going", action="store_true", help="continue after a failing seed")
    parser.add_argument("--trace", action="store_true", help="print the event trace of each run")
    parser.add_argument(
        "--placement",
        choices=PLACEMENTS,
        default="",
        help="simulate only range moves, on five nodes with this placement",
    )
    parser.add_argument("--history", action="store_true", help="simulate restore points, undos and reverts")
    arguments = parser.parse_args(argv)
    started_s = time.monotonic()
    tally, failed = RunStatistics(), []
    if arguments.trace or arguments.placement or arguments.history:
        outcomes = (
            run(
                arguments.first + at,
                whole_trace=arguments.trace,
                placement=arguments.placement,
                history=arguments.history,
            )
            for at in range(arguments.seeds)
        )
    else:
        outcomes = run_many(arguments.first, arguments.seeds, arguments.jobs)  # type: ignore[assignment]
    for outcome in outcomes:
        tally.add(outcome)
        if outcome.broken or arguments.trace:
            _show(
                outcome,
                f" --placement {arguments.placement}" * bool(arguments.placement) + " --history" * arguments.history,
            )
        if outcome.broken:
            failed.append(outcome)
            if not arguments.keep_going:
                break
        if time.monotonic() - started_s > arguments.minutes * 60:
            break
    duration_s = time.monotonic() - started_s
    print(
        f"{tally.seeds} seeds in {duration_s:.1f} s ({tally.seeds / duration_s:.1f} a second): {tally.faults} faults, "
        f"{tally.changes} changes of the topology, {tally.installs} snapshots installed, "
        f"{tally.acknowledged} acknowledged writes, {tally.transactions} committed transactions, {tally.reads} reads, "
        f"{tally.moves} moves done and {tally.canceled_moves} canceled, {tally.events} events; {len(failed)} failed"
    )
    for outcome in failed:
        print(f"  seed {outcome.seed}: {outcome.broken}")
    return 1 if failed else 0


def _show(outcome: Outcome, flags: str) -> None:
    print(f"seed {outcome.seed}: {outcome.broken or 'everything held'} (trace {outcome.digest})")
    for line in outcome.trace:
        print(line)
    if outcome.broken:
        print(f"seed {outcome.seed}: {outcome.broken}: {outcome.detail}")
        print(f"to reproduce: python -m robustness.simulation --from {outcome.seed} --seeds 1 --trace{flags}")


if __name__ == "__main__":
    sys.exit(main())
