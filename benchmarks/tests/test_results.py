"""Results are saved with their commit, and the generated tables show only what was recorded."""

import datetime
import os
import subprocess
from dataclasses import replace
from unittest.mock import Mock

import pytest

from benchmarks import __main__ as runner
from benchmarks import capacity_tables, pages, records, registry, report, revision, rounds, tables
from benchmarks.bench import Bench
from benchmarks.capacity.steps import NodeUsage
from benchmarks.figures import Figure, Grid, Series, Threshold
from benchmarks.machine import Machine
from benchmarks.records import CapacitySize, MeasuredCommit, ScenarioRecord
from benchmarks.scenarios import capacity, growth, points
from benchmarks.tests.instant_steps import mock_operations
from themis_server import __version__
from tools import node_keys, tree

MACHINE = Machine(2, "AMD EPYC", 23.5, "Linux", "6.18.44", "CPython 3.11.7", 5_000, 0.3)
PAGE = "Text\n\n<!-- benchmark: headline -->\nstale\n<!-- end benchmark -->\n\nMore text\n"
INGESTION = Figure(points.INGESTION, 123_456, "points", Threshold(150_000), (Series("ours", "1/s", (90, 100, 120)),))


def record(scenario, *figures, failure=""):
    at = datetime.datetime(2026, 11, 23, tzinfo=datetime.UTC)
    return ScenarioRecord(scenario, MeasuredCommit("0123abcd" * 5, is_dirty=False), at, 12, MACHINE, figures, failure)


def git(root, *arguments):
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com"]
    return subprocess.check_output(["git", *identity, *arguments], cwd=root, text=True).strip()


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    for name in [node_keys.VARIABLE, *(name for name in os.environ if name.startswith("GIT_"))]:
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("GIT_CONFIG_GLOBAL", os.devnull)
    for name in (*pages.ALL, "server.py"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(PAGE)
    (tmp_path / ".gitignore").write_text(".cache\n")
    for command in ("init -q", "add .", "commit -qm First"):
        git(tmp_path, *command.split())
    monkeypatch.setattr(tree, "ROOT", tmp_path)
    monkeypatch.setattr(tree, "CACHE", tmp_path / ".cache")
    monkeypatch.setattr(runner, "examine", lambda _: MACHINE)
    monkeypatch.setattr(runner.wrk, "require", lambda: None)
    monkeypatch.setitem(registry.SCENARIOS, "points", lambda _: [INGESTION])
    return tmp_path


def test_a_run_continues_after_a_failure_and_keeps_its_results_when_interrupted(checkout, monkeypatch):
    monkeypatch.setitem(registry.SCENARIOS, "history", Mock(side_effect=OSError(f"{checkout}/data is full")))
    monkeypatch.setitem(registry.SCENARIOS, "sql", Mock(side_effect=KeyboardInterrupt))

    with pytest.raises(KeyboardInterrupt):
        runner.main(["history", "points", "sql"])

    failed, measured = records.load(checkout / records.FOLDER).values()
    assert (failed.failure, failed.missed) == ("OSError: ./data is full", True)
    assert measured.figures == (INGESTION,)
    assert measured.revision == MeasuredCommit(
        git(checkout, "rev-parse", "HEAD"), False, __version__.rpartition(".")[0]
    )
    assert f"| 123,000 points per CPU-second | {measured.revision.release} |" in (checkout / "README.md").read_text()
    assert revision.current(checkout) == measured.revision


def test_repeated_runs_give_medians_but_hide_no_failed_request(checkout, monkeypatch):
    def figures(seconds, failed):
        grid = Grid(("step", "s", "failed"), (("load", f"{seconds:,}", str(failed)),))
        return [Figure("load", seconds, "s", grid=grid), Figure("failed", failed, "requests", Threshold(1, False))]

    runs = [figures(1100, 0), figures(80, 2), figures(900, 0)]
    monkeypatch.setitem(registry.SCENARIOS, "cluster-rebalance", Mock(side_effect=runs))

    assert runner.main(["cluster-rebalance", "points", "--repeat=3"]) == 1

    once, often = records.load(checkout / records.FOLDER).values()
    assert (once.rounds, often.rounds) == (3, 3 * rounds.FULL.rounds)
    assert [figure.value for figure in once.figures] == [900, 2]
    assert once.grids[0].rows == (("load", "900", "2"),)
    assert once.figures[0].series[0].rounds == (1100, 80, 900)
    assert "; 3 rounds)" in report.provenance([once])


@pytest.mark.parametrize(("value", "status"), [(1, 1), (200_000, 0), (None, 0)])
def test_a_quick_run_reports_a_missed_target_but_is_not_recorded(checkout, monkeypatch, value, status):
    monkeypatch.setitem(registry.SCENARIOS, "points", lambda _: [replace(INGESTION, value=value)])

    assert runner.main(["points", "--quick"]) == status
    assert git(checkout, "status", "--porcelain") == ""


@pytest.mark.parametrize("name", ["server.py", "untracked.py", "README.md"])
def test_any_other_change_makes_the_tree_dirty(checkout, name):
    before = revision.current(checkout)
    (checkout / name).write_text(PAGE + "changed")
    assert revision.current(checkout) == replace(before, is_dirty=True)

    git(checkout, "add", ".")
    git(checkout, "commit", "-qm", "During the run")
    assert revision.rechecked(checkout, before) == replace(before, is_dirty=True)


def test_an_unknown_or_dirty_revision_is_shown(tmp_path):
    runs = [replace(record("get"), revision=one) for one in (revision.current(tmp_path), MeasuredCommit("abc", True))]

    assert "commit not recorded; commit `abc` with uncommitted changes" in report.provenance(runs)


def test_a_record_replaces_only_that_of_its_scenario(tmp_path):
    for one in (record("get"), record("points"), record("points", INGESTION)):
        records.save(one, tmp_path)

    assert records.load(tmp_path) == {"get": record("get"), "points": record("points", INGESTION)}


def test_a_missed_target_is_listed_and_reported_with_its_rounds():
    run = record("points", INGESTION, Figure("other", 2, "s", Threshold(1)))

    assert "| 123,456 points | >= 150,000 | **missed** | 30% |" in report.section(run)
    assert "| ours | 100 | 90 | 120 | 1/s | 3 |" in report.section(run)
    assert tables.missed({"points": run}).endswith("| 123,456 points | >= 150,000 |")
    assert "| 1 of 2 | 2026-11-23 | commit `0123abcd` |" in tables.runs({"points": run})


@pytest.mark.parametrize(
    "runs", [[], [record("points", failure="crashed")], [record("points", replace(INGESTION, value=None))]]
)
def test_a_figure_without_a_value_is_shown_as_not_measured(runs):
    results = {run.scenario: run for run in runs}
    page = pages.with_tables(PAGE, results)

    assert "| time-series ingestion | not measured |" in page
    assert "stale" not in page
    assert pages.with_tables(page, results) == page


@pytest.mark.parametrize("page", [PAGE.replace("headline", "typo"), "<!-- benchmark: runs -->\n" + PAGE])
def test_a_wrong_marker_is_an_error(page):
    with pytest.raises(ValueError, match="benchmark"):
        pages.with_tables(page, {})


@pytest.mark.parametrize(
    ("table", "scenario"),
    [("headline", "points"), ("move-impact", "move-impact"), ("capacity", "capacity-9mb-on-1")],
)
def test_quoting_a_figure_that_the_scenario_did_not_produce_is_an_error(table, scenario):
    with pytest.raises(tables.UnknownFigureError, match=scenario):
        pages.TABLES[table]({scenario: record(scenario, Figure("renamed", 1, "s"))})


def test_the_tables_and_the_stored_records_name_existing_scenarios_and_figures():
    results = records.load(tree.ROOT / records.FOLDER)

    assert {name for name in results if not CapacitySize.parse(name)} <= set(registry.SCENARIOS)
    assert all(render(results) for render in pages.TABLES.values())
    assert {row.scenario for row in tables.COMPARISONS} <= set(registry.GROUPS["published"])
    for row in (*tables.HEADLINE, *tables.CLUSTER):
        assert row.scenario in registry.GROUPS["published"]
        assert row.template.count("{}") == len(row.figures)


@pytest.mark.parametrize(
    ("ratios", "is_throughput", "expected"),
    [
        ([4], False, ("4.0 ×", "slower")),
        ([4], True, ("0.25 ×", "faster")),
        ([0.99], True, ("1.0 ×", "as fast")),
        ([0.5, 2], True, ("0.5 to 2.0 ×", "faster or slower")),
    ],
)
def test_every_comparison_is_stated_as_a_cost(ratios, is_throughput, expected):
    figures = [Figure(f"ratio {ratio}", ratio, "×") for ratio in ratios]
    row = tables.Comparison("reads", "another", "peers", [figure.name for figure in figures], is_throughput)

    assert row.cells(record("peers", *figures))[2:] == expected


def test_the_capacity_tables_quote_what_the_scenario_produces(tmp_path, monkeypatch):
    mock_operations(monkeypatch, tmp_path)
    bench = Bench(rounds.QUICK, tmp_path, tmp_path, 0, 0)
    steps = list(capacity._steps(bench, Mock(), 0))
    figures = capacity._figures(bench, steps, {"load": 7})
    runs = [
        record("capacity-2000mb-on-1", *figures),
        record("capacity-20000mb-on-1", *figures),
        record("capacity-4000mb-on-5", *capacity._figures(bench, steps[:1], {}), failure="crashed"),
    ]
    results = {run.scenario: run for run in runs}

    assert "| **1.67 MB/s**, 1,800 s (PostgreSQL: 7 s) | not measured |" in capacity_tables.measured(results)
    assert "`capacity-4000mb-on-5` failed" in capacity_tables.measured(results)


def test_the_model_of_a_terabyte_predicts_each_run_from_another(tmp_path, monkeypatch):
    mock_operations(monkeypatch, tmp_path)
    bench = Bench(rounds.QUICK, tmp_path, tmp_path, 0, 0)
    small = [one._replace(processed_bytes=5 * 10**9) for one in capacity._steps(bench, Mock(), 0)]
    large = [small[0]._replace(took_s=20_000, processed_bytes=50 * 10**9, used=NodeUsage(10_000, 5000, 200e9))]
    trial = growth._Trial(replace(bench, megabytes=5000), None)
    trial.results = [small[-1]._replace(name=growth.ADD, took_s=500)]
    runs = [
        record("capacity-5000mb-on-1", *capacity._figures(bench, small, {})),
        replace(record("capacity-50000mb-on-1", *capacity._figures(bench, large, {})), only="load"),
        record("growth", *trial.figures()),
    ]
    shown = {name: render({run.scenario: run for run in runs}) for name, render in pages.TABLES.items()}

    # Two levels at 5 GB, three at 50, and 3.7 at 250: (10,000 + 5,000 × 0.233) × 5 CPU-s on half a core.
    assert "| load it through the SDK | 31 h | its cores | 200 CPU-s and 4 GB written" in shown["terabyte"]
    # (900 + 300 × 0.85) × 200 CPU-s, from the only run that has a restore.
    assert "| restore it | 130 h | its cores |" in shown["terabyte"]
    assert "| 50,000 MB on 1 node | load | 5,000 MB | 10,000 | +5% | 20,000 | +5% |" in shown["terabyte-errors"]
    assert "| 5,000 MB on 1 node | load | 50,000 MB | 900 | -7% |" in shown["terabyte-errors"]
    assert "| growth, 5,000 MB | add two nodes | 5,000 MB | 900 | +0% | 500 | -10% |" in shown["terabyte-errors"]
    assert "| restore |" not in shown["terabyte-errors"]
    assert "| add two nodes | 500 | 5,000 | 10 | 900 |" in shown["growth"]
    assert "| no downtime while it grows | 0 of 1.0 requests failed | met |" in shown["targets"]
