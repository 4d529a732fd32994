"""The context passed to a scenario: effort level, scratch directory and progress output."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from benchmarks.figures import Figure
from benchmarks.rounds import Effort


@dataclass(frozen=True, slots=True)
class Bench:
    """The settings and directories of one scenario run."""

    effort: Effort
    scratch: Path
    """A directory of its own, on the disk that is measured; removed afterwards."""
    programs: Path
    """Where peers are installed; kept from run to run."""
    stored: int
    """How many entities are in the store where a scenario needs a full one."""
    flights: int
    """How many of the demo's flights are loaded."""
    documents: int = 1_000_000
    """How many orders the `large` scenario stores."""
    kept: Path | None = None
    """Where it, `growth` and `models-memory` keep the loaded data for later runs."""
    only: str = ""
    """A regular expression for the requests, tasks, steps or rows of the scenarios that can run only some."""
    server: Path | None = None
    """The `themis-server` of another build, for the scenarios that can run one."""
    megabytes: int = 2000
    """How much `capacity` and `growth` store."""
    nodes: int = 1
    """On how many nodes `capacity` runs."""
    has_baseline: bool = True
    """Whether it repeats its steps in PostgreSQL."""
    is_long: bool = False
    """Whether `features`, `models-search` and `models-series` have five times the data."""
    has_previous: bool = False
    """Whether `features` compares with the previous release, and not with MongoDB."""

    def selects(self, name: str) -> bool:
        """Whether `only` matches a name."""
        return re.search(self.only, name) is not None

    def say(self, text: str) -> None:
        """Print a progress message."""
        print(f"    {text}", file=sys.stderr, flush=True)


class IncompleteRunError(Exception):
    """A scenario failed after it had measured some figures."""

    def __init__(self, reason: str, figures: list[Figure]) -> None:
        super().__init__(reason)
        self.figures = figures


Scenario = Callable[[Bench], list[Figure]]
