"""The sizing guide's derivations agree with a calculation by hand."""

from __future__ import annotations

from datetime import UTC, datetime
from unittest.mock import Mock

import pytest

from benchmarks import availability_tables
from benchmarks.bench import IncompleteRunError
from benchmarks.figures import Figure
from benchmarks.scenarios import availability
from robustness.soak.availability_report import AvailabilityReport, EventLoss, EventResult
from robustness.soak.events import all_events
from robustness.soak.open_loop import RequestOutcome


def figures(*losing_a_second: str) -> list[Figure]:
    report = AvailabilityReport(1)
    for name, event in all_events().items():
        loss = EventLoss.of([RequestOutcome(0, 2 if name in losing_a_second else 0.1, is_write=True)], 1, 1)
        report.add(EventResult(name, event.about, event.is_planned, datetime.now(UTC), [], 2168, loss))
    return availability.figures(report)


def test_a_year_adds_up_the_events_and_their_overlaps() -> None:
    table = availability_tables.yearly({"availability": Mock(figures=figures("kill", "freeze"))})

    # Each node is out for 8.2 of 8,760 hours, so each of three pairs for 27.6 s. Add 36 + 6 s.
    assert "125 s a year, or an availability of 99.9996%" in table


def test_durability_follows_from_the_slowest_repair() -> None:
    rates = [Figure("capacity: replace a node", rate, "MB/s") for rate in (50, 10)]
    results = {"availability": Mock(figures=figures()), "capacity-9mb-on-5": Mock(figures=rates)}

    # 3,600 + 2,168 + 10,000 s are 1/2,000 of a year, in which one volume in 100,000 fails.
    assert "| 100 GB | 4.4 h | 1 in 830,000 | 1 in 170,000,000,000 |" in availability_tables.durability(results)


@pytest.mark.parametrize("planned", ["upgrade", "restart"])
def test_one_late_request_in_a_planned_event_fails_the_run(planned: str) -> None:
    with pytest.raises(IncompleteRunError, match=f"{planned}: no loss: fail"):
        figures(planned)
