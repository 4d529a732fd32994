"""Writes results: JSON with every round, and a human-readable table."""

from __future__ import annotations

import datetime
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

import msgspec

from benchmarks.figures import Figure, Series, number
from benchmarks.machine import Machine
from benchmarks.rounds import Effort

LATEST = "latest.md"


@dataclass(frozen=True, slots=True)
class Outcome:
    """What one scenario came to; `failure` says why it has no figures."""

    scenario: str
    measured_at: datetime.datetime
    took_s: float
    effort: Effort
    figures: tuple[Figure, ...]
    failure: str = ""

    @property
    def missed(self) -> bool:
        """Whether a bar was not cleared, or the scenario failed."""
        return bool(self.failure) or any(figure.verdict == "missed" for figure in self.figures)


@dataclass(frozen=True, slots=True)
class Record:
    """A results file."""

    machine: Machine
    scenarios: dict[str, Outcome]


def write(machine: Machine, outcomes: Sequence[Outcome], folder: Path) -> list[Path]:
    """Write the day's JSON file, and the table; returns both paths.

    Scenarios that were measured earlier on the same day and kind of machine, and not now, stay in both with their own
    time; the table has those of other days and machines as well.
    """
    folder.mkdir(parents=True, exist_ok=True)
    today = max(outcome.measured_at for outcome in outcomes).date()
    file = folder / f"{today}-{machine.slug}.json"
    scenarios = read(file).scenarios if file.exists() else {}
    scenarios |= {outcome.scenario: outcome for outcome in outcomes}
    record = Record(machine, scenarios)
    file.write_bytes(msgspec.json.format(msgspec.json.encode(record), indent=1) + b"\n")
    table = folder / LATEST
    others = [read(other) for other in sorted(folder.glob("*.json")) if other != file]
    table.write_text(markdown(record, others), encoding="utf-8")
    return [file, table]


def read(file: Path) -> Record:
    """Read a results file."""
    return msgspec.json.decode(file.read_bytes(), type=Record)


def markdown(record: Record, others: Sequence[Record] = ()) -> str:
    """Draw the figures, their rounds, and the machine; of each scenario the latest that any record has."""
    latest: dict[str, tuple[Outcome, Machine]] = {}
    for each in (*others, record):
        for name, outcome in each.scenarios.items():
            if name not in latest or latest[name][0].measured_at <= outcome.measured_at:
                latest[name] = outcome, each.machine
    parts = [
        "# Benchmarks",
        "",
        "Made by `./themis bench`; how each figure is taken is written in benchmarks/README.md.",
        "",
        *_table(
            ("figure", "measured", "bar", "", "spread of the rounds"),
            [_line(figure) for outcome, _ in latest.values() for figure in outcome.figures],
        ),
        "",
    ]
    for outcome, machine in latest.values():
        parts += [f"## {outcome.scenario}", "", _how(outcome, _difference(machine, record.machine)), ""]
        rows = [_rounds(series) for figure in outcome.figures for series in figure.series]
        if rows:
            parts += [*_table(("series", "median", "least", "greatest", "unit", "rounds"), rows), ""]
        for grid in (figure.grid for figure in outcome.figures if figure.grid):
            parts += [*_table(grid.head, grid.rows), ""]
        parts += [f"- {figure.name}: {figure.note}" for figure in outcome.figures if figure.note]
        parts += [""] if parts[-1] else []
    parts += ["## Machine", "", *_table(("fact", ""), _facts(record.machine)), ""]
    return "\n".join(parts)


def _line(figure: Figure) -> tuple[str, ...]:
    measured = "-" if figure.value is None else f"{number(figure.value)} {figure.unit}"
    bar = str(figure.bar) if figure.bar else ""
    verdict = f"**{figure.verdict}**" if figure.verdict == "missed" else figure.verdict
    return figure.name, measured, bar, verdict, f"{figure.spread:.0%}" if figure.series else ""


def _rounds(series: Series) -> tuple[str, ...]:
    values = (series.median, min(series.rounds), max(series.rounds))
    return series.name, *map(number, values), series.unit, str(len(series.rounds))


def _difference(machine: Machine, usual: Machine) -> str:
    """Name the facts of a machine that are not those of the usual one."""
    facts = [(_cpu(machine), _cpu(usual)), (machine.python, usual.python)]
    return "".join([f"{fact}, " for fact, other in facts if fact != other])


def _cpu(machine: Machine) -> str:
    return f"{machine.cores} cores, {machine.cpu}"


def _how(outcome: Outcome, machine: str) -> str:
    text = f"{outcome.measured_at:%Y-%m-%d %H:%M} UTC, {machine}{outcome.took_s:.0f} s in all."
    return f"{text} **Failed:** {outcome.failure}" if outcome.failure else text


def _facts(machine: Machine) -> list[tuple[str, ...]]:
    return [
        ("CPU", _cpu(machine)),
        ("memory", f"{machine.memory_gib} GiB"),
        ("system", f"{machine.system} {machine.kernel}"),
        ("Python", machine.python),
        ("disk", f"{machine.syncs_per_s:,.0f} appends with fdatasync per second"),
        ("load average before", str(machine.load_before)),
    ]


def _table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> list[str]:
    return [f"| {' | '.join(cells)} |" for cells in (head, ["---"] * len(head), *rows)]
