"""Records a run of `./themis soak --events all`, from which the sizing guide derives availability and durability."""

from __future__ import annotations

import subprocess
import sys
from typing import Final

import msgspec

from benchmarks.bench import Bench, IncompleteRunError
from benchmarks.figures import Figure, Grid
from robustness.soak.availability_report import COLUMNS, REPORT_FILE, AvailabilityReport
from tools import tree

LOST: Final = "availability: {}, lost"
RECOVERY: Final = "availability: {}, recovery"


def run(bench: Bench) -> list[Figure]:
    """Play all events, in a process that may enter other network namespaces."""
    out = tree.CACHE / "soak"
    (out / REPORT_FILE).unlink(missing_ok=True)
    bench.say("./themis soak --events all")
    command = [sys.executable, "-m", "robustness.soak", "--events=all", f"--out={out}"]
    subprocess.run(command, cwd=tree.ROOT, stdout=sys.stderr, check=False)
    return figures(msgspec.json.decode((out / REPORT_FILE).read_bytes(), type=AvailabilityReport))


def figures(report: AvailabilityReport) -> list[Figure]:
    """Return the figures of a run; raises `IncompleteRunError` with them if one of its checks failed."""
    found = []
    if report.availability is not None:
        grid = Grid(COLUMNS, tuple((event.about, *event.cells()) for event in report.events))
        note = f"{report.availability:.2%} of all requests succeeded in time, although one event followed another"
        found.append(Figure("availability: during all events", 100 * report.availability, "%", note=note, grid=grid))
    for event in report.events:
        found.append(Figure(LOST.format(event.name), event.loss.seconds_lost, "s"))
        found.append(Figure(RECOVERY.format(event.name), event.recovery_s, "s"))
    if failures := [str(verdict) for verdict in report.verdicts if not verdict.passed]:
        raise IncompleteRunError("\n".join(failures), found)
    return found
