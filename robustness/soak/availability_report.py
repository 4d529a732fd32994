"""The result of an availability run, which is also the content of availability.json."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from statistics import median
from typing import Final

import msgspec

from robustness.checkers import Verdict, verdict
from robustness.soak.open_loop import RequestOutcome

REPORT_FILE: Final = "availability.json"
COLUMNS: Final = ("event", "requests", "late", "failed", "seconds lost", "median, ms", "slowest, s", "recovery, s")


class EventLoss(msgspec.Struct, frozen=True):
    """What the client saw of an event."""

    requests: int
    late: int
    failed: int
    seconds_lost: float
    """The length of a total outage that misses as many requests as one occurrence of the event did."""
    median_s: float
    slowest_s: float
    missed: list[RequestOutcome]

    @classmethod
    def of(cls, outcomes: Sequence[RequestOutcome], rate_per_s: float, repeats: int) -> EventLoss:
        """Summarize the requests sent during some occurrences of an event."""
        missed = [one for one in outcomes if one.is_missed]
        failed = sum(bool(one.error) for one in missed)
        latencies = [one.latency_s for one in outcomes]
        seconds_lost = len(missed) / rate_per_s / repeats
        return cls(len(outcomes), len(missed) - failed, failed, seconds_lost, median(latencies), max(latencies), missed)


class EventResult(msgspec.Struct, frozen=True):
    """One event of a run."""

    name: str
    about: str
    is_planned: bool
    began_at: datetime
    """When the first request was due, for comparison with the logs."""
    notes: list[str]
    recovery_s: float
    loss: EventLoss

    def cells(self) -> tuple[str, ...]:
        """Return the values of all `COLUMNS` but the first."""
        loss = self.loss
        return (
            f"{loss.requests:,}",
            f"{loss.late:,}",
            f"{loss.failed:,}",
            f"{loss.seconds_lost:.2f}",
            f"{loss.median_s * 1000:.0f}",
            f"{loss.slowest_s:.2f}",
            f"{self.recovery_s:.1f}",
        )


class AvailabilityReport(msgspec.Struct):
    """All events of a run."""

    rate_per_s: float
    availability: float | None = None
    """The share of all requests that succeeded in time."""
    events: list[EventResult] = []
    skipped: dict[str, str] = {}
    """What the machine lacks, by event."""
    verdicts: list[Verdict] = []

    def add(self, event: EventResult) -> None:
        """Include an event, and judge it if it was planned."""
        self.events.append(event)
        losses = [one.loss for one in self.events]
        self.availability = 1 - sum(len(loss.missed) for loss in losses) / sum(loss.requests for loss in losses)
        if event.is_planned:
            self.verdicts.append(verdict(f"{event.name}: no loss", map(repr, event.loss.missed), event.loss.requests))

    def __str__(self) -> str:
        rows = [COLUMNS, *((event.name, *event.cells()) for event in self.events)]
        lines = [f"{name:<12}" + "".join(f"{cell:>14}" for cell in cells) for name, *cells in rows]
        lines += [f"{name} was SKIPPED: it needs {lacking}" for name, lacking in self.skipped.items()]
        if self.availability is not None:
            lines.append(f"{self.availability:.3%} of the requests succeeded within a second.")
        return "\n".join([*lines, *map(str, self.verdicts)])
