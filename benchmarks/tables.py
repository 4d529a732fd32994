"""The tables that the READMEs and the manual quote. They take the names of figures from the scenarios."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from benchmarks import failover, registry, replication_lag, report
from benchmarks.figures import number
from benchmarks.load.large import READS
from benchmarks.peers.etcd import Etcd
from benchmarks.peers.postgres import Postgres
from benchmarks.records import CapacitySize, ScenarioRecord
from benchmarks.report import NOT_MEASURED
from benchmarks.scenarios import (
    application,
    cluster_put,
    encryption,
    large,
    peers,
    points,
    query_tpch,
    secured,
    tpcc,
    transfers,
    vectors,
)


class UnknownFigureError(LookupError):
    """A table names a figure that a complete run of its scenario did not produce."""


class QuotedRow(NamedTuple):
    """A row that quotes figures of one scenario."""

    workload: str
    scenario: str
    template: str
    figures: Sequence[str | list[str]]
    """The name of the figure for each `{}` of the template. A list stands for the range of its figures."""

    def result(self, record: ScenarioRecord | None) -> str:
        """Fill in the template; raises `UnknownFigureError`."""
        if record is None:
            return NOT_MEASURED
        values = {figure.name: figure.value for figure in record.figures if figure.value is not None}
        groups = [[names] if isinstance(names, str) else names for names in self.figures]
        if absent := [name for names in groups for name in names if name not in values]:
            if record.is_complete:
                raise UnknownFigureError(
                    f"the record of {self.scenario} lacks {absent}; correct the name, or run it again"
                )
            return NOT_MEASURED
        return self.template.format(*(_range([values[name] for name in names]) for names in groups))


_FAILOVER: Final = QuotedRow(
    f"first write after `kill -9` of a leader, over {secured.KILLS} kills",
    "secured",
    "{} s median, {} s p99",
    [f"{failover.FIRST_WRITE}, p50", f"{failover.FIRST_WRITE}, p99"],
)
HEADLINE: Final = (
    QuotedRow(
        "read a 200-byte document",
        "peers",
        "{} times etcd's throughput per CPU-second (JSON gateway), {} times PostgreSQL's",
        [peers.READS.format(peer=name) for name in (Etcd.name, Postgres.name)],
    ),
    QuotedRow(
        "durable write, three nodes",
        "cluster-put",
        "{} times etcd's throughput per CPU-second over its JSON gateway, {} times over gRPC",
        [cluster_put.OVER_JSON, cluster_put.OVER_GRPC],
    ),
    QuotedRow(
        "22 queries derived from TPC-H",
        "query-tpch",
        "{} times PostgreSQL's time on jsonb with warm caches, {} times with cold ones",
        [query_tpch.WARM, query_tpch.COLD],
    ),
    QuotedRow(
        f"an application's short queries and writes, {application.CONCURRENT}",
        "application",
        "{} times PostgreSQL's CPU time per request",
        [application.MEAN.format(load=application.CONCURRENT)],
    ),
    QuotedRow(
        "vector top 10 of 300,000 synthetic, clustered vectors, under writes",
        "vectors",
        "{} times pgvector's CPU time",
        [vectors.SEARCH],
    ),
    QuotedRow(
        "transfers between accounts, serializable",
        "transfers",
        "{} times PostgreSQL's throughput per CPU-second",
        [transfers.THROUGHPUT.format(accounts=max(transfers.ACCOUNTS))],
    ),
    QuotedRow(
        "transactions derived from TPC-C, colocated",
        "tpcc",
        "{} times PostgreSQL's throughput per CPU-second",
        [tpcc.THROUGHPUT.format(placement="colocated")],
    ),
    QuotedRow("time-series ingestion", "points", "{} points per CPU-second", [points.INGESTION]),
    QuotedRow(
        "large sorts, groups and joins",
        "large",
        "{} times PostgreSQL's CPU time, over {} documents",
        [[large.COST.format(query=query.name) for query in READS], large.SIZE],
    ),
    QuotedRow(
        "encryption at rest",
        "encryption",
        "{} times the plaintext throughput for reads, {} times for durable writes",
        [encryption.RATIO.format(workload=name) for name in (encryption.READS, encryption.WRITES)],
    ),
    _FAILOVER,
)
CLUSTER: Final = (
    *(
        QuotedRow(
            name,
            "secured",
            "{} requests per second, {} per CPU-second of all nodes; p99 {} ms",
            [name, f"{name}, per core of the nodes", f"{name}, p99"],
        )
        for name in (secured.READS, secured.MIX, secured.MIX_WITH_LEASES)
    ),
    QuotedRow(replication_lag.VISIBILITY, "secured", "{} ms", [replication_lag.VISIBILITY]),
    _FAILOVER,
)


def headline(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the table of the README."""
    return _quote(HEADLINE, results)


def cluster(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the throughput, replication lag and failover time of three secured nodes."""
    return _quote(CLUSTER, results)


def grids(results: Mapping[str, ScenarioRecord], scenario: str) -> str:
    """Return the tables that a scenario produced itself, with their notes."""
    record = results.get(scenario)
    if record is None or not record.grids:
        if record is not None and record.is_complete:
            raise UnknownFigureError(f"the record of {scenario} has no table")
        return f"Not measured: run `./themis bench {scenario}`."
    notes = [f"Note: {figure.note}." for figure in record.figures if figure.grid and figure.note]
    return report.paragraphs(
        *(report.table(grid.head, grid.rows) for grid in record.grids), *notes, report.provenance([record])
    )


def runs(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the latest run of every scenario."""
    rows = []
    for scenario in registry.SCENARIOS:
        found = [
            record for name, record in results.items() if scenario == ("capacity" if CapacitySize.parse(name) else name)
        ]
        rows += [_run_row(record) for record in found] or [(scenario, NOT_MEASURED, "", "", "")]
    return report.table(("scenario", "targets met", "date", "code", "machine"), rows)


def missed(results: Mapping[str, ScenarioRecord]) -> str:
    """Return every figure that misses its target."""
    rows = [
        (f"`{name}`", figure.name, report.result(figure), str(figure.target))
        for name, record in results.items()
        for figure in record.figures
        if figure.verdict == "missed"
    ]
    return report.table(("scenario", "figure", "result", "target"), rows) or "No recorded figure misses its target."


def _run_row(record: ScenarioRecord) -> tuple[str, ...]:
    verdicts = [figure.verdict for figure in record.figures if figure.target]
    met = f"{verdicts.count('met')} of {len(verdicts)}" if verdicts else "no targets"
    return (
        f"[{record.scenario}](results/latest.md#{record.scenario})",
        met if record.is_complete else "**incomplete run**",
        str(record.measured_at.date()),
        report.commit(record),
        report.processor(record),
    )


def _quote(rows: Sequence[QuotedRow], results: Mapping[str, ScenarioRecord]) -> str:
    cells = [(row.workload, row.result(results.get(row.scenario))) for row in rows]
    sources = [record for name, record in results.items() if any(row.scenario == name for row in rows)]
    return report.paragraphs(report.table(("workload", "result"), cells), report.provenance(sources))


def _range(values: Sequence[float]) -> str:
    texts = (number(float(f"{value:.3g}")) for value in (min(values), max(values)))
    low, high = (f"{text}.0" if len(text) == 1 else text for text in texts)  # not "1 times"
    return low if low == high else f"{low} to {high}"
