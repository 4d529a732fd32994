"""The report of a run: a terminal table, a machine-readable file and a chart (robustness.chart)."""

from __future__ import annotations

import platform
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import msgspec

from robustness.chart import draw
from robustness.checkers import Verdict, worst
from robustness.rounds import Round
from robustness.timeline import Timeline

_PROBLEMS_SHOWN = 6
_MARKS = {"pass": "pass", "fail": "FAIL", "void": "void", "unknown": "unknown"}


class Report(msgspec.Struct):
    """A whole run.

    Attributes:
        nodes: How many nodes the cluster had.
        seed: The random seed.
        took_s: How long it took.
        rounds: The result of each fault.
        skipped: Faults that could not be tried, and why.
        overall: Verdicts on the history of the whole run, e.g. Porcupine's.
        machine: What it ran on.
    """

    nodes: int
    seed: int
    took_s: float
    rounds: list[Round]
    skipped: dict[str, str]
    overall: list[Verdict]
    machine: str

    @property
    def passed(self) -> bool:
        """Whether at least one round ran and all passed. Skipped rounds do not count."""
        return bool(self.rounds) and worst([*_all(self.rounds), *self.overall]) == "pass"


def _all(rounds: Sequence[Round]) -> list[Verdict]:
    return [verdict for each in rounds for verdict in each.verdicts]


def machine() -> str:
    """Describe this machine in a line."""
    return f"{platform.system()} {platform.release()} {platform.machine()}, Python {platform.python_version()}"


def table(report: Report) -> str:
    """Format the verdicts as one line per fault, followed by the problems."""
    head = (
        f"{'fault':<20} {'ops':>6} {'ok':>6} {'conflict':>8} {'refused':>7} {'unknown':>7}  {'longest gap':<22} verdict"
    )
    lines = [head, "-" * len(head)]
    for each in report.rounds:
        counts = [each.outcomes.get(name, 0) for name in ("ok", "conflict", "refused", "unknown")]
        lines.append(
            f"{each.fault:<20} {each.operations:>6,} {counts[0]:>6,} {counts[1]:>8,} {counts[2]:>7,} {counts[3]:>7,}  "
            f"{_gap(each.gaps_s):<22} {_summary(each.verdicts)}"
        )
    lines += [f"{name:<20} skipped: needs {why}" for name, why in report.skipped.items()]
    lines += ["", *(str(verdict) for verdict in report.overall)]
    lines += [problem for each in report.rounds for problem in problems(each)]
    totals = Counter[str]()
    for each in report.rounds:
        totals.update(each.counts)
    lines += [f"{count:>10,} {name}" for name, count in sorted(totals.items())]
    tried = f"{sum(each.result == 'pass' for each in report.rounds)} of {len(report.rounds)} rounds passed"
    operations = sum(each.operations for each in report.rounds)
    if operations:
        served = sum(each.outcomes.get(name, 0) for each in report.rounds for name in ("ok", "conflict"))
        lines.append(f"availability: {served / operations:.3%} of the operations were ok or conflicts, after retries")
    lines.append(f"{tried}, {len(report.skipped)} skipped; {operations:,} operations in {report.took_s:,.0f} s")
    return "\n".join(lines)


def problems(done: Round) -> list[str]:
    """Describe each verdict of a round that is not a pass."""
    return [f"{done.fault}: {_first_problems(verdict)}" for verdict in done.verdicts if not verdict.passed]


def _gap(gaps_s: Mapping[str, float]) -> str:
    if not gaps_s:
        return "-"
    shard = max(gaps_s, key=lambda name: gaps_s[name])
    return f"{gaps_s[shard]:6.2f} s in {shard}"


def _summary(verdicts: Sequence[Verdict]) -> str:
    result = worst(verdicts)
    if result == "pass":
        return f"pass ({', '.join(f'{each.checker} {each.checked}' for each in verdicts if each.checked > 1)})"
    bad = ", ".join(f"{each.checker} {_MARKS[each.result]}" for each in verdicts if not each.passed)
    return f"{_MARKS[result]}: {bad}"


def _first_problems(verdict: Verdict) -> str:
    shown = verdict.problems[:_PROBLEMS_SHOWN]
    more = len(verdict.problems) - len(shown)
    return (
        f"{verdict.checker} {verdict.result}"
        + "".join(f"\n    {problem}" for problem in shown)
        + (f"\n    and {more} more" if more > 0 else "")
    )


def write(report: Report, timeline: Timeline, history: Sequence[Any], directory: Path) -> list[Path]:
    """Write report.json, report.txt and timeline.svg; returns where they are."""
    directory.mkdir(parents=True, exist_ok=True)
    files = [directory / name for name in ("report.json", "report.txt", "timeline.svg")]
    encoded = msgspec.json.encode({"passed": report.passed, **msgspec.to_builtins(report)})
    files[0].write_bytes(msgspec.json.format(encoded) + b"\n")
    files[1].write_text(table(report) + "\n")
    files[2].write_text(draw(timeline, history))
    return files
