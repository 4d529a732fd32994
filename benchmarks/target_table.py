"""The targets for sharding and replication that ThemisDB was designed to, beside its figures."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from benchmarks import availability_tables, failover, replication_lag, report
from benchmarks.figures import Threshold, number
from benchmarks.records import CapacitySize, ScenarioRecord
from benchmarks.report import NOT_MEASURED
from benchmarks.scenarios import growth, move_impact, secured
from benchmarks.tables import QuotedRow

_HALF_LOAD: Final = [f"50%, {setup}" for setup in move_impact.P99_MAX]
_MEASURED: Final = (
    (QuotedRow("10,000 requests a second", "secured", "{} strong reads", [secured.READS]), secured.RATE_TARGET),
    (QuotedRow("the same with 10% writes", "secured", "{} requests", [secured.MIX]), secured.RATE_TARGET),
    (
        QuotedRow(
            "a rebalance costs less than 1% of the throughput",
            "move-impact",
            "at half load, {} times the throughput, and {} times the p99",
            [[goal.format(name) for name in _HALF_LOAD] for goal in (move_impact.THROUGHPUT, move_impact.P99)],
        ),
        Threshold(0.99),
    ),
    (
        QuotedRow("no downtime while it grows", "growth", "{} of {} requests failed", [growth.FAILED, growth.SENT]),
        Threshold(1, at_least=False),
    ),
    (
        QuotedRow("failover within 3 s", "secured", "{} s at p99", [f"{failover.FIRST_WRITE}, p99"]),
        Threshold(3, at_least=False),
    ),
    (
        QuotedRow("replication lag below 100 ms", "secured", "{} ms at p99", [replication_lag.VISIBILITY]),
        replication_lag.TARGET,
    ),
)
"""Each row, and the target of its first figure."""
_AVAILABILITY: Final = 0.999
_LOSSES_PER_YEAR: Final = 1e-11
_NODE_GIGABYTES: Final = 100


def render(results: Mapping[str, ScenarioRecord]) -> str:
    """Return a row for each target."""
    rows = [("1 TB of data", _largest(results), "not shown", "")]
    for row, target in _MEASURED:
        record = results.get(row.scenario)
        if record is None or not (values := row.first_values(record)):
            rows.append((row.workload, NOT_MEASURED, "", ""))
            continue
        verdict = "**the run failed**" if record.failure else _verdict(all(map(target.is_met_by, values)))
        rows.append((row.workload, row.result(record), verdict, report.release(record)))
    if (share := availability_tables.available_share(results)) is not None:
        rows.append(("99.9% availability", f"{share:.4%}", f"{_verdict(share >= _AVAILABILITY)} in the model", ""))
    if losses := availability_tables.losses_per_year(results, _NODE_GIGABYTES):
        two, three = map(availability_tables.odds, losses)
        text = f"with {_NODE_GIGABYTES} GB a node, {three} for all copies, but {two} for the last writes"
        verdict = f"{_verdict(max(losses) <= _LOSSES_PER_YEAR)} in the model"
        rows.append(("a loss in 1 of 100,000,000,000 years", text, verdict, ""))
    return report.table(("target", "result", "verdict", "release"), rows)


def _largest(results: Mapping[str, ScenarioRecord]) -> str:
    sizes = [size for name, record in results.items() if not record.failure and (size := CapacitySize.parse(name))]
    if not sizes:
        return NOT_MEASURED
    return f"the largest run holds {number(max(size.megabytes for size in sizes) / 1000)} GB"


def _verdict(is_met: bool) -> str:
    return "met" if is_met else "**missed**"
