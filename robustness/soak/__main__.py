"""Measure availability during failures and restarts (five minutes), then check for resource leaks (an hour).

With --events or --minutes, only that part runs.
"""

from __future__ import annotations

import argparse
import math
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from robustness.soak import availability, leaks
from robustness.soak.availability_report import REPORT_FILE
from robustness.soak.events import Event, all_events
from tools import tree


def main(arguments: Sequence[str]) -> int:
    """Run; returns 0 if every check passed."""
    options = _parser().parse_args(arguments)
    runs_both = options.events is None and options.minutes is None
    for folder in (tree.CACHE, options.out):
        folder.mkdir(parents=True, exist_ok=True)
    passed = True
    if options.events or runs_both:
        events, rate_per_s = options.events or _events("all"), options.rate or availability.RATE_PER_S
        try:
            report = availability.run(events, rate_per_s, options.out, may_skip=runs_both)
        except KeyboardInterrupt:
            return 130
        print(f"\n{report}\n{REPORT_FILE} and the logs are in {options.out}", flush=True)
        passed = all(one.passed for one in report.verdicts)
    if options.minutes or runs_both:
        passed &= leaks.run(options.minutes or leaks.MINUTES, options.rate or leaks.RATE_PER_S, options.out)
    return 0 if passed else 1


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="./themis soak", description=__doc__)
    parser.add_argument(
        "--events", metavar="LIST", type=_events, help=f"all, or some of these, with commas: {', '.join(all_events())}"
    )
    parser.add_argument(
        "--minutes", metavar="N", type=_positive, help=f"duration of the leak check (default: {leaks.MINUTES:g})"
    )
    parser.add_argument(
        "--rate",
        metavar="N",
        type=_positive,
        help=f"operations per second (default: {availability.RATE_PER_S:g}; in the leak check {leaks.RATE_PER_S:g})",
    )
    parser.add_argument(
        "--out", metavar="DIR", type=Path, default=tree.CACHE / "soak", help="output directory (default: .cache/soak)"
    )
    return parser


def _events(text: str) -> list[Event]:
    known = all_events()
    names = list(known) if text == "all" else text.split(",")
    if unknown := [name for name in names if name not in known]:
        raise argparse.ArgumentTypeError(f"unknown event {unknown[0]!r}; choose all, or from {', '.join(known)}")
    return [event for event in known.values() if event.name in names]


def _positive(text: str) -> float:
    with suppress(ValueError):
        if 0 < float(text) < math.inf:
            return float(text)
    raise argparse.ArgumentTypeError(f"must be a positive number, got {text}")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
