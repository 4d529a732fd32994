"""A year's availability and durability of three nodes, from measured times and assumed failure rates.

docs/operate/sizing.md states the formulas and the assumptions.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final, NamedTuple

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
    if not (causes := _causes(results)):
        return "Not derived: this needs a complete run of `./themis bench availability`."
    total_s = sum(causes.values())
    rows = [(*cause, number(lost_s)) for cause, lost_s in causes.items()]
    return report.paragraphs(
        report.table(("cause", "assumed times a year", "assumed minutes each", "seconds lost a year"), rows),
        f"That is {total_s:,.0f} s a year, or an availability of {available_share(results):.4%}. "
        f"A target of 99.9% allows {_YEAR_S / 1000:,.0f} s.",
    )


def available_share(results: Mapping[str, ScenarioRecord]) -> float | None:
    """Return the availability of a year, if it can be derived."""
    return 1 - sum(causes.values()) / _YEAR_S if (causes := _causes(results)) else None


def durability(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the yearly odds of losing further volumes before the first is replaced."""
    if (repair := _repair(results)) is None:
        return "Not derived: this needs complete runs of `./themis bench availability capacity`."
    rows = [
        (f"{gigabytes:,} GB", f"{repair.seconds(gigabytes) / _HOUR_S:.1f} h", *map(odds, repair.losses(gigabytes)))
        for gigabytes in _NODE_GIGABYTES
    ]
    return report.paragraphs(
        report.table(("data per node", "repair time", "two volumes lost, per year", "all three, per year"), rows),
        f"This assumes that {_VOLUME_LOSSES_PER_YEAR:.0%} of volumes fail in a year, and that an operator reacts in "
        f"{_REACTION_S / 60:g} minutes. The node then takes the measured {repair.rejoin_s:.0f} s to rejoin, and copies "
        f"at {number(repair.megabytes_per_s)} MB/s, the slowest measured replacement ({repair.basis}).",
    )


def losses_per_year(results: Mapping[str, ScenarioRecord], gigabytes: int) -> tuple[float, float] | None:
    """Return how often two and three volumes of a size are lost together, if that can be derived."""
    return repair.losses(gigabytes) if (repair := _repair(results)) else None


def odds(probability: float) -> str:
    """Format a small probability."""
    return f"1 in {float(f'{1 / probability:.2g}'):,.0f}"


class _Repair(NamedTuple):
    rejoin_s: float
    megabytes_per_s: float
    basis: str

    def seconds(self, gigabytes: int) -> float:
        return _REACTION_S + self.rejoin_s + gigabytes * 1000 / self.megabytes_per_s

    def losses(self, gigabytes: int) -> tuple[float, float]:
        first, further = _NODES * _VOLUME_LOSSES_PER_YEAR, _VOLUME_LOSSES_PER_YEAR * self.seconds(gigabytes) / _YEAR_S
        return first * 2 * further, first * further**2


def _repair(results: Mapping[str, ScenarioRecord]) -> _Repair | None:
    measured = _measured(results)
    rates = [
        (figure.value, report.basis(record))
        for name, record in results.items()
        for figure in record.figures
        if CapacitySize.parse(name) and figure.name.endswith(": replace a node") and figure.value
    ]
    return _Repair(measured[RECOVERY.format("lost-volume")], *min(rates)) if measured and rates else None


def _causes(results: Mapping[str, ScenarioRecord]) -> dict[tuple[str, str, str], float]:
    """Return the seconds lost in a year, by the cells that describe a cause."""
    if not (measured := _measured(results)):
        return {}
    causes = {
        (label, str(count), f"{lasts_s / 60:g}" if lasts_s else ""): count * measured[LOST.format(name)]
        for name, (label, count, lasts_s) in _EVENTS.items()
    }
    out_s = sum(count * lasts_s for _, count, lasts_s in _EVENTS.values())
    return causes | {("two nodes out at once", "", ""): 3 * (out_s / _NODES / _YEAR_S) ** 2 * _YEAR_S}


def _measured(results: Mapping[str, ScenarioRecord]) -> dict[str, float]:
    record = results.get("availability")
    if record is None or not record.is_complete:
        return {}
    return {figure.name: figure.value for figure in record.figures if figure.value is not None}
