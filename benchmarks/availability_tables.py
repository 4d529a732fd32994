"""A year's availability and durability of three nodes, from measured times and assumed failure rates.

docs/operate/sizing.md states the formulas and the assumptions.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from benchmarks import report
from benchmarks.figures import number
from benchmarks.records import CapacitySize, ScenarioRecord
from benchmarks.scenarios.availability import LOST, RECOVERY

_HOUR_S: Final = 3600
_YEAR_S: Final = 365 * 24 * _HOUR_S
_NODES: Final = 3
_EVENTS: Final = {
    "upgrade": ("rolling upgrade", 4, 0),
    "restart": ("rolling restart", 12, 0),
    "kill": ("crash of a process", 36, 60),
    "freeze": ("power failure", 6, _HOUR_S),
    "partition": ("partition of a node", 6, _HOUR_S),
    "slow-disk": ("slow disk", 6, _HOUR_S),
    "lost-volume": ("lost volume", 1, 6 * _HOUR_S),
}
"""The label, the occurrences in a year, and the seconds for which each takes a node out."""
_VOLUME_LOSSES_PER_YEAR: Final = 0.02
_REACTION_S: Final = _HOUR_S
_NODE_GIGABYTES: Final = (10, 100, 1000)


def yearly(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the seconds lost in a year, by cause."""
    measured = _measured(results)
    if not measured:
        return "Not derived: this needs a complete run of `./themis bench availability`."
    rows, total_s, out_s = [], 0.0, 0.0
    for name, (label, count, lasts_s) in _EVENTS.items():
        lost_s = count * measured[LOST.format(name)]
        rows.append((label, str(count), f"{lasts_s / 60:g}" if lasts_s else "", number(lost_s)))
        total_s += lost_s
        out_s += count * lasts_s
    overlap_s = 3 * (out_s / _NODES / _YEAR_S) ** 2 * _YEAR_S
    total_s += overlap_s
    rows.append(("two nodes out at once", "", "", number(overlap_s)))
    return report.paragraphs(
        report.table(("cause", "assumed times a year", "assumed minutes each", "seconds lost a year"), rows),
        f"That is {total_s:,.0f} s a year, or an availability of {1 - total_s / _YEAR_S:.4%}. "
        f"A target of 99.9% allows {_YEAR_S / 1000:,.0f} s.",
    )


def durability(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the yearly odds of losing further volumes before the first is replaced."""
    measured = _measured(results)
    rates = [
        (figure.value, report.basis(record))
        for name, record in results.items()
        for figure in record.figures
        if CapacitySize.parse(name) and figure.name.endswith(": replace a node") and figure.value
    ]
    if not (measured and rates):
        return "Not derived: this needs complete runs of `./themis bench availability capacity`."
    rows, rejoin_s = [], measured[RECOVERY.format("lost-volume")]
    slowest, basis = min(rates)
    first = _NODES * _VOLUME_LOSSES_PER_YEAR
    for gigabytes in _NODE_GIGABYTES:
        repair_s = _REACTION_S + rejoin_s + gigabytes * 1000 / slowest
        further = _VOLUME_LOSSES_PER_YEAR * repair_s / _YEAR_S
        odds = map(_odds, (first * 2 * further, first * further**2))
        rows.append((f"{gigabytes:,} GB", f"{repair_s / _HOUR_S:.1f} h", *odds))
    return report.paragraphs(
        report.table(("data per node", "repair time", "two volumes lost, per year", "all three, per year"), rows),
        f"This assumes that {_VOLUME_LOSSES_PER_YEAR:.0%} of volumes fail in a year, and that an operator reacts in "
        f"{_REACTION_S / 60:g} minutes. The node then takes the measured {rejoin_s:.0f} s to rejoin, and copies at "
        f"{number(slowest)} MB/s, the slowest measured replacement ({basis}).",
    )


def _measured(results: Mapping[str, ScenarioRecord]) -> dict[str, float]:
    record = results.get("availability")
    if record is None or not record.is_complete:
        return {}
    return {figure.name: figure.value for figure in record.figures if figure.value is not None}


def _odds(probability: float) -> str:
    return f"1 in {float(f'{1 / probability:.2g}'):,.0f}"
