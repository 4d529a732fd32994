"""The stored results: one JSON file with the latest run of each scenario. Earlier runs are in git."""

from __future__ import annotations

import datetime
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from benchmarks.figures import Figure, Grid
from benchmarks.machine import Machine

FOLDER: Final = "benchmarks/results"


@dataclass(frozen=True, slots=True)
class MeasuredCommit:
    """The code that was measured."""

    commit: str
    is_dirty: bool
    """Whether the tree differed from the commit, apart from results and generated tables."""
    release: str = ""
    """The `major.minor` that the commit was developed for."""


@dataclass(frozen=True, slots=True)
class ScenarioRecord:
    """One run of a scenario. After a `failure`, some or all figures are missing."""

    scenario: str
    revision: MeasuredCommit | None
    """None if it is unknown."""
    measured_at: datetime.datetime
    took_s: float
    machine: Machine
    figures: tuple[Figure, ...]
    failure: str = ""
    rounds: int = 1
    """How often each figure was measured, at least."""
    only: str = ""
    """The regular expression that selected a part of the scenario."""

    @property
    def missed(self) -> bool:
        """Whether a target was missed, or the scenario failed."""
        return bool(self.failure) or any(figure.verdict == "missed" for figure in self.figures)

    @property
    def is_complete(self) -> bool:
        """Whether the scenario ran to its end, with all its baselines."""
        return not self.failure and all(figure.value is not None for figure in self.figures)

    @property
    def grids(self) -> list[Grid]:
        """The tables of its figures."""
        return [figure.grid for figure in self.figures if figure.grid]


class CapacitySize(NamedTuple):
    """A size of the `capacity` scenario. Each has a record of its own."""

    nodes: int
    megabytes: int

    @property
    def record_name(self) -> str:
        """The name of its record."""
        return f"capacity-{self.megabytes}mb-on-{self.nodes}"

    @classmethod
    def parse(cls, record_name: str) -> CapacitySize | None:
        """Return the size of a record, or None if it belongs to another scenario."""
        found = re.fullmatch(r"capacity-(\d+)mb-on-(\d+)", record_name)
        return cls(int(found[2]), int(found[1])) if found else None

    def __str__(self) -> str:
        return f"{self.megabytes:,} MB on {self.nodes} node{'s' if self.nodes > 1 else ''}"


def save(record: ScenarioRecord, folder: Path) -> Path:
    """Replace the record of a scenario, and return its file."""
    folder.mkdir(parents=True, exist_ok=True)
    temporary = folder / f"{record.scenario}.tmp"
    temporary.write_bytes(msgspec.json.format(msgspec.json.encode(record), indent=1) + b"\n")
    return temporary.replace(temporary.with_suffix(".json"))


def load(folder: Path) -> dict[str, ScenarioRecord]:
    """Read all records, by scenario."""
    found = (msgspec.json.decode(file.read_bytes(), type=ScenarioRecord) for file in sorted(folder.glob("*.json")))
    return {record.scenario: record for record in found}
