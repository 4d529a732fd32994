"""`python -m benchmarks [NAME...] [--quick]`: run scenarios; exit 1 if a target is missed."""

from __future__ import annotations

import argparse
import datetime
import os
import shutil
import sys
import tempfile
import time
import traceback
from collections.abc import Sequence
from pathlib import Path

from benchmarks import pages, records, repeats, report, revision, rounds
from benchmarks.bench import Bench, IncompleteRunError, Scenario
from benchmarks.figures import Figure
from benchmarks.load import flights, wrk
from benchmarks.machine import examine
from benchmarks.peers.peer import PeerMissingError
from benchmarks.records import CapacitySize, MeasuredCommit, ScenarioRecord
from benchmarks.registry import FIXED_ROUNDS, GROUPS, SCENARIOS
from benchmarks.scenarios import growth
from benchmarks.servers import ServerError
from tools import node_keys, previous, tree
from tools.cluster.state import ClusterError

_STORED = 100_000
_STORED_QUICK = 20_000
_FLIGHTS_QUICK = 20_000
_DOCUMENTS = 1_000_000
_DOCUMENTS_QUICK = 50_000
_MEGABYTES = 2000
_MEGABYTES_QUICK = 20
_LONGER = ("features", "models-search", "models-series")
_OTHER_BUILDS = ("application", "capacity", "cluster-overload", "growth", "move-impact")
_RECORDED_IN_PART = ("capacity", "move-impact")
"""Their whole runs take so long that a part is worth a record."""


def main(arguments: Sequence[str]) -> int:
    """Run the named scenarios, and save each result as soon as it is known."""
    parser = _parser()
    options = parser.parse_args(arguments)
    names = list(dict.fromkeys(part for name in options.names for part in GROUPS.get(name, (name,))))
    if unknown := [name for name in names if name not in SCENARIOS]:
        parser.error(f"unknown scenario {', '.join(unknown)}; choose from {', '.join((*SCENARIOS, *GROUPS))}")
    if options.only and set(names) - {"application", "features", *GROUPS["models"], *_RECORDED_IN_PART}:
        parser.error(f"--only applies only to application, features, models, {', '.join(_RECORDED_IN_PART)}")
    if options.long and not set(_LONGER) & set(names):
        parser.error(f"--long applies only to {', '.join(_LONGER)}")
    if options.previous and set(names) - {"features", *_OTHER_BUILDS}:
        parser.error(f"--previous applies only to features, {', '.join(_OTHER_BUILDS)}")
    if (options.server or options.release) and set(names) - set(_OTHER_BUILDS):
        parser.error(f"--server and --release apply only to {', '.join(_OTHER_BUILDS)}")
    if options.release:
        options.server = previous.prepare(options.release).program
    if (options.nodes or options.no_baseline) and "capacity" not in names:
        parser.error("--nodes and --no-baseline apply only to capacity")
    if options.megabytes and not {"capacity", "growth"} & set(names):
        parser.error("--megabytes applies only to capacity and growth")
    try:
        wrk.require()
    except wrk.WrkError as error:
        print(error, file=sys.stderr)
        return 2
    scratch_root = tree.CACHE / "bench"
    scratch_root.mkdir(parents=True, exist_ok=True)
    if options.encrypted:
        os.environ[node_keys.VARIABLE] = "1"
    is_partial = options.only and set(names) - set(_RECORDED_IN_PART)
    is_trial = options.quick or is_partial or options.previous or options.server or node_keys.is_default()
    folder = scratch_root / "results" if is_trial else tree.ROOT / records.FOLDER
    code, has_missed = revision.current(tree.ROOT), False
    try:
        for name in names:
            record = _repeat(name, options, scratch_root, code)
            code, has_missed = record.revision, has_missed or record.missed
            print(f"    saved {records.save(record, folder).relative_to(tree.ROOT)}", file=sys.stderr)
            print(report.section(record), end="\n\n", flush=True)
            if options.previous and name in _OTHER_BUILDS:
                has_missed |= not _compare_with_previous(name, options, scratch_root, record)
    finally:
        if not is_trial:
            pages.write(tree.ROOT)
    return 1 if has_missed else 0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="./themis bench --",
        description="Benchmark real servers, save the results in benchmarks/results, and update the tables.",
    )
    parser.add_argument(
        "names",
        metavar="NAME",
        nargs="*",
        help=f"{', '.join(SCENARIOS)}; or a group: {', '.join(GROUPS)} (default: published)",
        default=["published"],
    )
    parser.add_argument("--quick", action="store_true", help="run short rounds; results stay in .cache/bench")
    parser.add_argument("--repeat", type=_positive, default=1, metavar="N", help="record the medians of N runs")
    parser.add_argument("--long", action="store_true", help=f"run {', '.join(_LONGER)} on more data")
    parser.add_argument(
        "--previous",
        action="store_true",
        help=f"compare features, {', '.join(_OTHER_BUILDS)} with the previous release; results stay in .cache/bench",
    )
    parser.add_argument("--encrypted", action="store_true", help="encrypt all nodes; results stay in .cache/bench")
    parser.add_argument("--documents", type=int, metavar="N", help=f"the size of `large` (default: {_DOCUMENTS:,})")
    parser.add_argument(
        "--megabytes",
        type=_positive,
        metavar="N",
        help=f"the size of `capacity` (default: {_MEGABYTES:,}) and `growth` (default: {growth.MEGABYTES:,})",
    )
    parser.add_argument("--nodes", type=_positive, metavar="N", help="the nodes of `capacity` (default: 1)")
    parser.add_argument("--no-baseline", action="store_true", help="run `capacity` without PostgreSQL")
    parser.add_argument(
        "--keep",
        type=Path,
        metavar="DIR",
        help="keep and reuse the data of `large`, `growth` and `models-memory` in this directory",
    )
    parser.add_argument(
        "--only",
        metavar="REGEX",
        default="",
        help=f"run only matching requests, tasks, steps or rows; recorded only for {', '.join(_RECORDED_IN_PART)}",
    )
    build = parser.add_mutually_exclusive_group()
    build.add_argument("--release", choices=[previous.PREVIOUS], help="like --server, with the previous release")
    build.add_argument(
        "--server",
        type=Path,
        metavar="FILE",
        help=f"run {', '.join(_OTHER_BUILDS)} on another themis-server; results stay in .cache/bench",
    )
    return parser


def _positive(text: str) -> int:
    if not text.isdecimal() or not int(text):
        raise argparse.ArgumentTypeError(f"must be a positive integer, got {text}")
    return int(text)


def _repeat(name: str, options: argparse.Namespace, scratch_root: Path, code: MeasuredCommit | None) -> ScenarioRecord:
    runs = [_run(name, options, scratch_root, code)]
    while len(runs) < options.repeat and runs[-1].is_complete:
        runs.append(_run(name, options, scratch_root, runs[-1].revision))
    return repeats.combined(runs)


def _compare_with_previous(name: str, options: argparse.Namespace, scratch_root: Path, record: ScenarioRecord) -> bool:
    """Run a scenario again on the previous release, print the ratios, and return whether that run was complete."""
    chosen = argparse.Namespace(**vars(options) | {"server": previous.prepare().program, "keep": None})
    earlier = _repeat(name, chosen, scratch_root, None)
    print(f"# Release {previous.PREVIOUS}", report.section(earlier), report.comparison(record, earlier), sep="\n\n")
    return earlier.is_complete


def _run(name: str, options: argparse.Namespace, scratch_root: Path, code: MeasuredCommit | None) -> ScenarioRecord:
    quick = options.quick
    print(f"{name}:", file=sys.stderr, flush=True)
    scratch = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=scratch_root))
    bench = Bench(
        rounds.QUICK if quick else rounds.FULL,
        scratch,
        scratch_root / "programs",
        _STORED_QUICK if quick else _STORED,
        _FLIGHTS_QUICK if quick else flights.ALL,
        options.documents or (_DOCUMENTS_QUICK if quick else _DOCUMENTS),
        options.keep,
        options.only,
        options.server and options.server.absolute(),
        options.megabytes or (_MEGABYTES_QUICK if quick else growth.MEGABYTES if name == "growth" else _MEGABYTES),
        options.nodes or 1,
        not (options.no_baseline or options.previous),
        options.long,
        options.previous,
    )
    machine = examine(scratch_root)
    begun_at, begun_s = datetime.datetime.now(datetime.UTC), time.monotonic()
    try:
        figures, failure = _measure(SCENARIOS[name], bench)
    finally:
        shutil.rmtree(scratch)
    return ScenarioRecord(
        CapacitySize(bench.nodes, bench.megabytes).record_name if name == "capacity" else name,
        code and revision.rechecked(tree.ROOT, code),
        begun_at,
        time.monotonic() - begun_s,
        machine,
        tuple(figures),
        failure.replace(str(tree.ROOT), "."),
        FIXED_ROUNDS.get(name, bench.effort.rounds),
        options.only,
    )


def _measure(scenario: Scenario, bench: Bench) -> tuple[list[Figure], str]:
    """Return the figures of a scenario, and the reason if it failed."""
    try:
        return scenario(bench), ""
    except IncompleteRunError as error:
        return error.figures, str(error)
    except (ServerError, ClusterError, TimeoutError, PeerMissingError, wrk.WrkError) as error:
        return [], str(error)
    except Exception as error:  # recorded, so that the remaining scenarios of a long run are still measured
        traceback.print_exc()
        return [], f"{type(error).__name__}: {error}"


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
