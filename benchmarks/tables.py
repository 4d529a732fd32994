"""The tables that the READMEs and the manual quote. They take the names of figures from the scenarios."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from benchmarks import failover, replication_lag, report
from benchmarks.features import scenario as features
from benchmarks.figures import number
from benchmarks.load.large import READS
from benchmarks.models import combined, search_box, tasks
from benchmarks.peers.etcd import Etcd
from benchmarks.peers.postgres import Postgres
from benchmarks.records import ScenarioRecord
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
    sql,
    standby,
    tpcc,
    transfers,
    zone_loss,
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
        groups = [_values(record, names) for names in self.figures]
        return self.template.format(*map(_range, groups)) if all(groups) else NOT_MEASURED

    def first_values(self, record: ScenarioRecord) -> list[float]:
        """Return the values for the first `{}`; raises `UnknownFigureError`."""
        return _values(record, self.figures[0])


class Comparison(NamedTuple):
    """A row that states a ratio as our cost over the other's, so that lower is better in every row."""

    workload: str
    other: str
    scenario: str
    figures: str | list[str]
    """The name of the ratio. A list stands for the range of its figures."""
    is_throughput: bool = False
    """Whether the scenario records work per CPU-second, which is the inverse of a cost."""

    def cells(self, record: ScenarioRecord | None) -> tuple[str, ...]:
        """Return the row; raises `UnknownFigureError`."""
        costs = [1 / value if self.is_throughput else value for value in _values(record, self.figures)]
        if not costs:
            return self.workload, self.other, NOT_MEASURED, ""
        best, worst = _verdict(min(costs)), _verdict(max(costs))
        verdict = best if best == worst else f"{best} or {worst}"
        return self.workload, self.other, f"{_range(costs, digits=2)} ×", verdict


_BASIS: Final = ("release", "rounds")
_TIE: Final = 1.1
"""Costs within this factor of each other count as equal."""
_FAILOVER: Final = QuotedRow(
    f"first write after `kill -9` of a leader, over {secured.KILLS} kills",
    "secured",
    "{} s median, {} s p99",
    [f"{failover.FIRST_WRITE}, p50", f"{failover.FIRST_WRITE}, p99"],
)
_READ: Final = "read a 200-byte document"
_WRITE: Final = "durable write, three nodes"
COMPARISONS: Final = (
    Comparison("short reads and writes, with the Python client", "MongoDB", "features", features.MEANS["short"]),
    Comparison(
        "scans, bulk writes and index builds, with the Python client", "MongoDB", "features", features.MEANS["bulk"]
    ),
    Comparison(
        "import and export commands, with their start", "MongoDB's tools", "features", features.MEANS["command"]
    ),
    Comparison(
        f"an application's short queries and writes, {application.CONCURRENT}",
        "PostgreSQL",
        "application",
        application.MEAN.format(load=application.CONCURRENT),
    ),
    Comparison(
        "transfers between accounts, serializable",
        "PostgreSQL",
        "transfers",
        transfers.THROUGHPUT.format(accounts=max(transfers.ACCOUNTS)),
        is_throughput=True,
    ),
    Comparison(
        "transactions derived from TPC-C, colocated",
        "PostgreSQL",
        "tpcc",
        tpcc.THROUGHPUT.format(placement="colocated"),
        is_throughput=True,
    ),
    Comparison(_READ, "PostgreSQL", "peers", peers.READS.format(peer=Postgres.name), is_throughput=True),
    Comparison(
        "large sorts, groups and joins", "PostgreSQL", "large", [large.COST.format(query=query.name) for query in READS]
    ),
    Comparison(
        "queries derived from TPC-H in AQL, warm to cold caches (elapsed time)",
        "PostgreSQL on jsonb",
        "query-tpch",
        [query_tpch.WARM, query_tpch.COLD],
    ),
    Comparison("queries derived from TPC-H in SQL, warm", "PostgreSQL on jsonb", "sql", sql.ON_JSONB),
    Comparison("queries derived from TPC-H in SQL, warm", "PostgreSQL on typed columns", "sql", sql.ON_TYPED),
    Comparison("vector search tasks, on synthetic vectors", "pgvector", "models-vectors", tasks.MEAN),
    Comparison(
        "text, vectors and a permission graph in one query", "PostgreSQL with pgvector", "models-vectors", combined.COST
    ),
    Comparison(
        "a search box with filters and facets, with its client", "Meilisearch", "models-search-box", search_box.MEAN
    ),
    Comparison("time-series tasks", "VictoriaMetrics", "models-series", tasks.MEAN),
    Comparison("graph tasks", "Kuzu or NetworkX, without a server", "models-graphs", tasks.MEAN),
    Comparison(_READ, "etcd's JSON gateway", "peers", peers.READS.format(peer=Etcd.name), is_throughput=True),
    Comparison(_WRITE, "etcd's JSON gateway", "cluster-put", cluster_put.OVER_JSON, is_throughput=True),
    Comparison(_WRITE, "etcd over gRPC", "cluster-put", cluster_put.OVER_GRPC, is_throughput=True),
    Comparison(
        "reads and writes, encrypted at rest",
        "itself, unencrypted",
        "encryption",
        [
            encryption.RATIO.format(workload=name)
            for name in (encryption.READS, encryption.UNCACHED_READS, encryption.WRITES)
        ],
        is_throughput=True,
    ),
)
HEADLINE: Final = (
    QuotedRow("input of the large sorts, groups and joins above", "large", "{} documents", [large.SIZE]),
    QuotedRow("time-series ingestion", "points", "{} points per CPU-second", [points.INGESTION]),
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
        for name in (secured.READS, secured.MIX)
    ),
    QuotedRow(replication_lag.VISIBILITY, "secured", "{} ms", [replication_lag.VISIBILITY]),
    _FAILOVER,
)
LOSSES: Final = (
    *(
        QuotedRow(
            f"one of three zones {fault}",
            "zone-loss",
            "{} writes lost; writable after {} s",
            [zone_loss.LOST.format(fault=fault), zone_loss.WRITABLE.format(fault=fault)],
        )
        for fault in zone_loss.FAULTS
    ),
    QuotedRow(
        "the primary site is lost, 30 ms from its standby",
        "standby",
        "{} s of writes lost; writable {} s after the command",
        [standby.LOST, standby.WRITABLE],
    ),
)


def headline(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the tables of the README. Their rows come from many runs, so each names its release."""
    found = [(row, results.get(row.scenario)) for row in COMPARISONS]
    quoted = [(row, results.get(row.scenario)) for row in HEADLINE]
    machines = dict.fromkeys(report.processor(record) for _, record in (*found, *quoted) if record)
    return report.paragraphs(
        report.table(
            ("workload", "compared with", "relative CPU time (lower is better)", "ThemisDB is", *_BASIS),
            [(*row.cells(record), *_basis(record)) for row, record in found],
        ),
        report.table(
            ("workload", "result", *_BASIS),
            [(row.workload, row.result(record), *_basis(record)) for row, record in quoted],
        ),
        f"Machines: {'; '.join(machines)}." if machines else "",
    )


def cluster(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the throughput, replication lag and failover time of three secured nodes."""
    return report.paragraphs(_quote(CLUSTER, results), _provenance(CLUSTER, results))


def losses(results: Mapping[str, ScenarioRecord]) -> str:
    """Return what the loss of a zone and of a site costs."""
    return report.paragraphs(_quote(LOSSES, results), _provenance(LOSSES, results))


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
    """Return a row for each record."""
    return report.table(("scenario", "targets met", "date", "code", "rounds"), map(_run_row, results.values()))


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
        f"[{record.scenario}](#{record.scenario})",
        met if record.is_complete else "**incomplete run**",
        str(record.measured_at.date()),
        report.commit(record),
        str(record.rounds),
    )


def _basis(record: ScenarioRecord | None) -> tuple[str, str]:
    if record is None:
        return "", ""
    return report.release(record) + (", failed run" if record.failure else ""), str(record.rounds)


def _quote(rows: Sequence[QuotedRow], results: Mapping[str, ScenarioRecord]) -> str:
    cells = [(row.workload, row.result(results.get(row.scenario))) for row in rows]
    return report.table(("workload", "result"), cells)


def _provenance(rows: Sequence[QuotedRow], results: Mapping[str, ScenarioRecord]) -> str:
    return report.provenance([record for name, record in results.items() if any(row.scenario == name for row in rows)])


def _values(record: ScenarioRecord | None, figures: str | list[str]) -> list[float]:
    """Return the values of all the figures, or nothing if one was not measured."""
    if record is None:
        return []
    names = [figures] if isinstance(figures, str) else figures
    values = {figure.name: figure.value for figure in record.figures if figure.value is not None}
    if absent := [name for name in names if name not in values]:
        if record.is_complete and not record.only:
            raise UnknownFigureError(
                f"the record of {record.scenario} lacks {absent}; correct the name, or run it again"
            )
        return []
    return [values[name] for name in names]


def _verdict(cost: float) -> str:
    if cost > _TIE:
        return "slower"
    return "faster" if cost < 1 / _TIE else "as fast"


def _range(values: Sequence[float], digits: int = 3) -> str:
    texts = (number(float(f"{value:.{digits}g}")) for value in (min(values), max(values)))
    low, high = (f"{text}.0" if len(text) == 1 and text != "0" else text for text in texts)  # not "1 times"
    return low if low == high else f"{low} to {high}"
