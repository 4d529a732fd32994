"""Formats records as Markdown."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable, Sequence
from typing import Final

from benchmarks.figures import Figure, Series, number
from benchmarks.records import ScenarioRecord

NOT_MEASURED: Final = "not measured"


def full_report(records: Iterable[ScenarioRecord], overview: str) -> str:
    """Return a page with every figure."""
    introduction = "Generated from the records in this folder. [Benchmarks](../README.md) describes the method."
    return paragraphs("# Benchmark results", introduction, overview, *map(section, records)) + "\n"


def section(record: ScenarioRecord) -> str:
    """Return the figures of one run, with their rounds and the machine."""
    machine, figures = record.machine, record.figures
    series = dict.fromkeys(one for figure in figures for one in figure.series)
    return paragraphs(
        f"## {record.scenario}",
        f"{record.measured_at:%Y-%m-%d %H:%M} UTC, {commit(record)}, {rounds_of(record)}, {record.took_s:,.0f} s. "
        f"{processor(record)}, {machine.memory_gib} GiB, {machine.system} {machine.kernel}, {machine.python}, "
        f"{machine.syncs_per_s:,.0f} disk syncs per second, load average {machine.load_before} at the start.",
        record.only and f"It ran only the part that `--only '{record.only}'` selects.",
        record.failure and f"**Failed:**\n\n{textwrap.indent(record.failure, '    ')}",
        table(("figure", "result", "target", "verdict", "spread"), map(_figure_row, figures)),
        *(table(grid.head, grid.rows) for grid in record.grids),
        table(("series", "median", "minimum", "maximum", "unit", "rounds"), map(_series_row, series)),
        "\n".join(f"- {figure.name}: {figure.note}" for figure in figures if figure.note),
    )


def comparison(record: ScenarioRecord, previous: ScenarioRecord) -> str:
    """Return the figures that a run shares with one of the previous release, and their ratios."""
    earlier = {figure.name: figure for figure in previous.figures}
    rows = [
        (figure.name, result(other), result(figure), number(figure.value / other.value))
        for figure in record.figures
        if (other := earlier.get(figure.name)) and other.value and figure.value is not None
    ]
    return table(("figure", "previous release", "this tree", "ratio"), rows)


def provenance(records: Iterable[ScenarioRecord]) -> str:
    """Say when, on which code, on which machines and how often some records were measured."""
    ordered = sorted(records, key=lambda record: record.measured_at)
    if not ordered:
        return ""
    first, last = ordered[0].measured_at.date(), ordered[-1].measured_at.date()
    dates = f"on {first}" if first == last else f"from {first} to {last}"
    facts = "; ".join(fact for one in (processor, commit, rounds_of) for fact in dict.fromkeys(map(one, ordered)))
    return f"Measured {dates} ({facts}).{failures(ordered)}"


def failures(records: Iterable[ScenarioRecord]) -> str:
    """Return a sentence for each failed run, to follow another."""
    return "".join(f" The run of `{record.scenario}` failed." for record in records if record.failure)


def commit(record: ScenarioRecord) -> str:
    """Describe the code that was measured."""
    if record.revision is None:
        return "commit not recorded"
    release = f"release {record.revision.release}, " if record.revision.release else ""
    changes = " with uncommitted changes" if record.revision.is_dirty else ""
    return f"{release}commit `{record.revision.commit[:8]}`{changes}"


def release(record: ScenarioRecord) -> str:
    """Name the release that was measured."""
    return record.revision.release if record.revision and record.revision.release else "not recorded"


def rounds_of(record: ScenarioRecord) -> str:
    """Say how often the figures were measured."""
    return "one round" if record.rounds == 1 else f"{record.rounds} rounds"


def basis(record: ScenarioRecord) -> str:
    """Name the release and the rounds on which a figure rests."""
    return f"release {release(record)}, {rounds_of(record)}"


def processor(record: ScenarioRecord) -> str:
    """Describe the CPU of the machine."""
    return f"{record.machine.cores} cores, {record.machine.cpu}"


def result(figure: Figure) -> str:
    """Format a figure's value with its unit."""
    return NOT_MEASURED if figure.value is None else f"{number(figure.value)} {figure.unit}"


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Format a table, or nothing if it has no rows."""
    if not (body := list(rows)):
        return ""
    return "\n".join(f"| {' | '.join(cells)} |" for cells in (head, ["---"] * len(head), *body))


def paragraphs(*texts: str) -> str:
    """Join the texts that are not empty."""
    return "\n\n".join(filter(None, texts))


def _figure_row(figure: Figure) -> tuple[str, ...]:
    verdict = {"met": "met", "missed": "**missed**"}.get(figure.verdict, "")
    spread = f"{figure.spread:.0%}" if figure.series else ""
    return figure.name, result(figure), str(figure.target or ""), verdict, spread


def _series_row(series: Series) -> tuple[str, ...]:
    values = (series.median, min(series.rounds), max(series.rounds))
    return series.name, *map(number, values), series.unit, str(len(series.rounds))
