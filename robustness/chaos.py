"""`python -m robustness.chaos`: injects faults one by one into a real cluster under load and checks each round.

It creates a temporary cluster and removes it afterwards, or (--data) uses a running one and leaves it running. With
root, iproute2 and nftables, each node runs in its own network namespace.
"""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import random
import shutil
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from robustness import network_setup, rounds
from robustness import report as reports
from robustness.checkers import Verdict, second_opinion
from robustness.cluster import Cluster
from robustness.faults import Fault, FaultContext, Requirement
from robustness.faults.moves import Moves
from robustness.faults.registry import all_faults, missing
from robustness.history import Recorder, now
from robustness.model_based.coverage import PLANTED_RANGE_FAULTS, Coverage
from robustness.model_based.data import NAMESPACE as MODEL_NAMESPACE
from robustness.model_based.nodes import SharedNodes
from robustness.model_based.run import LENGTHS, Options
from robustness.placement import PLACEMENTS, create_namespace
from robustness.report import Report
from robustness.suites import RoundSetup, Suite, moves
from robustness.suites.keys import KeySuite
from robustness.suites.predicates import PredicateSuite
from robustness.suites.transactions import TransactionSuite
from robustness.timeline import Timeline, watch
from robustness.undo import Undo
from robustness.workloads.callers import NAMESPACE
from tools import node_keys, ports, tree
from tools.cluster import access, forming, state
from tools.cluster.state import ClusterError
from tools.progress import Step

RESULTS = tree.CACHE / "chaos"
_ROUND_S = 20.0
_MOVES = 50
_BASE_PORT = 8180
_SUITES: dict[str, Callable[[RoundSetup], Suite]] = {
    "keys": KeySuite,
    "transactions": TransactionSuite,
    "predicates": PredicateSuite,
}


def main(arguments: list[str] | None = None) -> int:
    """Run; returns 0 if every round that was tried passed."""
    options = parser().parse_args(arguments)
    if options.list:
        for fault in all_faults().values():
            print(f"{fault.name:<20} {fault.about}" + (f" [{', '.join(fault.needs)}]" if fault.needs else ""))
        return 0
    unknown = set(options.faults) - set(all_faults())
    if unknown:
        print(f"Unknown fault {', '.join(sorted(unknown))}; see --list.", file=sys.stderr)
        return 2
    has_moves = options.suite == "moves" or (options.suite == "predicates" and options.moves)
    if has_moves and (options.data or options.faults or options.minutes or options.enforced):
        print("A run with moves does not accept --data, --faults, --minutes or --enforced.", file=sys.stderr)
        return 2
    if (not has_moves and (options.moves or options.no_crashes)) or (options.length and options.suite != "moves"):
        print(
            "--moves, --no-crashes and --length need --suite moves; --suite predicates takes --moves too.",
            file=sys.stderr,
        )
        return 2
    if (options.encrypted or options.enforced or options.plant) and options.data:
        print(
            "--encrypted, --enforced and --plant are for a new cluster and cannot be combined with --data.",
            file=sys.stderr,
        )
        return 2
    try:
        found = _run_moves(options) if has_moves else _run_faults(options)
    except (ClusterError, TimeoutError) as error:
        print(error, file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    print(reports.table(found))
    print(f"\nThe history, the report and the timeline are in {options.out}")
    return 0 if found.passed else 1


def parser() -> argparse.ArgumentParser:
    """Return the parser of the flags."""
    made = argparse.ArgumentParser(prog="python -m robustness.chaos", description=__doc__)
    made.add_argument(
        "--suite",
        choices=[*_SUITES, "moves"],
        default="keys",
        help="operations on single keys (default); transactions, snapshots and the change feed; "
        "queries in transactions; or range moves",
    )
    made.add_argument(
        "--moves",
        metavar="N",
        type=int,
        help=f"number of range moves (default: {_MOVES}); with --suite predicates, run moves instead of faults",
    )
    made.add_argument(
        "--no-crashes", action="store_true", help="moves: do not kill nodes, and require every request to succeed"
    )
    made.add_argument("--length", choices=LENGTHS, help="moves: data size of the model-based tester (default: small)")
    made.add_argument(
        "--minutes", metavar="N", type=float, default=0.0, help="total duration of all faults (default: 20 s each)"
    )
    made.add_argument(
        "--faults", metavar="LIST", type=_names, default=[], help="comma-separated fault names (default: all)"
    )
    made.add_argument(
        "--nodes", metavar="N", type=int, default=3, help="number of nodes in the new cluster (default: 3)"
    )
    made.add_argument("--shards", metavar="N", type=int, default=6, help="number of shards (default: 6)")
    made.add_argument(
        "--placement", choices=PLACEMENTS, help="placement of the test namespaces (default: the cluster's)"
    )
    made.add_argument("--encrypted", action="store_true", help="enable encryption at rest")
    made.add_argument("--enforced", action="store_true", help="enforce access control; the clients get a token")
    made.add_argument("--data", metavar="DIR", type=Path, help="use the running cluster in DIR")
    made.add_argument("--seed", metavar="N", type=int, default=0, help="random seed (default: derived from the time)")
    made.add_argument(
        "--out", metavar="DIR", type=Path, default=RESULTS, help="output directory (default: .cache/chaos)"
    )
    made.add_argument(
        "--set",
        dest="settings",
        action="append",
        default=[],
        metavar="NAME=VALUE",
        help="override a setting on all nodes",
    )
    made.add_argument(
        "--plant", choices=PLANTED_RANGE_FAULTS, help="inject a bug into the nodes, which the run must detect"
    )
    made.add_argument("--no-porcupine", action="store_true", help="skip the independent second check of the history")
    made.add_argument("--list", action="store_true", help="list the faults and exit")
    return made


def _names(text: str) -> list[str]:
    return [name for name in text.split(",") if name]


def _run_faults(options: argparse.Namespace) -> Report:
    with Undo() as undo, _cluster(options, undo) as cluster:
        if options.placement:
            create_namespace(cluster, NAMESPACE, options.placement)
        return asyncio.run(_chaos(options, cluster, undo))


def _run_moves(options: argparse.Namespace) -> Report:
    tree.CACHE.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="probes-", dir=tree.CACHE) as probes, Undo() as undo:
        coverage = Coverage(Path(probes), options.nodes, options.placement or "hashed")

        def adjusted(plan: forming.Plan) -> forming.Plan:
            program = str(coverage.instrumented_server(options.plant))
            settings = {**moves.SETTINGS, **plan.settings}
            return replace(plan, hosts="one", base_port=ports.block(), program=program, settings=settings)

        with _cluster(options, undo, adjusted) as cluster:
            if options.placement:
                for namespace in (NAMESPACE, MODEL_NAMESPACE) if options.suite == "moves" else (NAMESPACE,):
                    create_namespace(cluster, namespace, options.placement)
            return asyncio.run(_moves(options, cluster, undo, coverage))


async def _moves(options: argparse.Namespace, cluster: Cluster, undo: Undo, coverage: Coverage) -> Report:
    """Play all moves as one round, so that the same data goes through all of them."""
    begun_s, seed, crashes = time.monotonic(), options.seed or int(time.time()), not options.no_crashes
    nodes, timeline = SharedNodes(cluster, coverage), Timeline(now())
    fault = Moves(nodes, options.moves or _MOVES, crashes=crashes)
    model = Options(seed, options.nodes, options.length or "small")
    suite = _SUITES.get(options.suite) or partial(
        moves.MoveSuite, nodes=nodes, coverage=coverage, model=model, crashes=crashes
    )
    context = FaultContext(cluster, undo, random.Random(seed))
    timing = rounds.RoundTiming(warm_s=0.5, recover_s=0)
    if options.suite == "moves":
        timing = replace(timing, pause_s=moves.PAUSE_S)
    with Recorder(_new_history(options.out)) as recorder:
        cluster.wait_settled()
        done = await _round(1, 1, fault, context, recorder, timeline, timing, suite)
        done.counts.update(fault.counts)
        found = Report(len(cluster.nodes), seed, time.monotonic() - begun_s, [done], {}, [], reports.machine())
        reports.write(found, timeline, recorder.entries, options.out)
    return found


def _new_history(out: Path) -> Path:
    out.mkdir(parents=True, exist_ok=True)
    history = out / "history.jsonl"
    history.unlink(missing_ok=True)
    return history


@contextlib.contextmanager
def _cluster(
    options: argparse.Namespace, undo: Undo, adjusted: Callable[[forming.Plan], forming.Plan] = lambda plan: plan
) -> Iterator[Cluster]:
    """Yield the running cluster, or a temporary one."""
    if options.data is not None:
        running = Cluster(state.load(options.data.absolute()), undo)
        yield running
        running.detach()
        return
    tree.CACHE.mkdir(exist_ok=True)
    directory = Path(tempfile.mkdtemp(prefix="chaos-", dir=tree.CACHE))
    try:
        plan = forming.Plan(
            directory=directory / "cluster",
            nodes=options.nodes,
            shards=options.shards,
            base_port=_BASE_PORT,
            hosts="each",
            encrypted=options.encrypted or node_keys.is_default(),
            settings=dict(setting.split("=", 1) for setting in options.settings),
        )
        if options.plant:
            plan = replace(plan, program=str(Coverage(directory, options.nodes).instrumented_server(options.plant)))
        step = Step("forming the cluster", number=1, total=2)
        formed = forming.form(adjusted(plan), step.tick)
        step.done(f"{options.nodes} nodes")
        cluster = Cluster(formed, undo, disposable=True)
        try:
            with access.enforced(formed) if options.enforced else contextlib.nullcontext():
                yield cluster
        finally:
            if cluster.network is not None:
                cluster.network.leave()
            for node in cluster.nodes.values():
                node.kill()
            _keep_logs(cluster, options.out)
    finally:
        shutil.rmtree(directory, ignore_errors=True)


def _keep_logs(cluster: Cluster, out: Path) -> None:
    out.mkdir(parents=True, exist_ok=True)
    for node in cluster.nodes.values():
        if node.log.exists():
            shutil.copyfile(node.log, out / f"{node.id}.log")


async def _chaos(options: argparse.Namespace, cluster: Cluster, undo: Undo) -> Report:
    begun_s = time.monotonic()
    seed = options.seed or int(time.time())
    chosen, skipped = choose(all_faults(), options.faults, cluster)
    each_s = options.minutes * 60 / max(len(chosen), 1) if options.minutes else _ROUND_S
    context = FaultContext(cluster, undo, random.Random(seed))
    timing, suite = rounds.RoundTiming.within(each_s), _SUITES[options.suite]
    history = _new_history(options.out)
    timeline = Timeline(now())
    done: list[rounds.Round] = []
    with Recorder(history) as recorder:
        cluster.wait_settled()  # Use this thread: existing threads would not enter the network namespace.
        if any(Requirement.NETWORK in fault.needs or Requirement.PROXIES in fault.needs for fault in chosen):
            network_setup.enter_namespaces(context)
        watcher = asyncio.create_task(watch(cluster, timeline))
        try:
            for number, fault in enumerate(chosen, start=1):
                if Requirement.PROXIES in fault.needs and not context.proxies:
                    await asyncio.to_thread(network_setup.insert_proxies, context)
                elif Requirement.PROXIES not in fault.needs and context.proxies:
                    await asyncio.to_thread(network_setup.remove_proxies, context)
                done.append(await _round(number, len(chosen), fault, context, recorder, timeline, timing, suite))
        finally:
            watcher.cancel()
            await asyncio.wait([watcher])
            await asyncio.to_thread(network_setup.remove_proxies, context)
        overall = [] if options.no_porcupine or options.suite != "keys" else [_second_opinion(history, recorder)]
        found = Report(len(cluster.nodes), seed, time.monotonic() - begun_s, done, skipped, overall, reports.machine())
        reports.write(found, timeline, recorder.entries, options.out)
    return found


def choose(faults: dict[str, Fault], wanted: Sequence[str], cluster: Cluster) -> tuple[list[Fault], dict[str, str]]:
    """Return the faults that can be tried here, and why the others cannot."""
    lacking = missing(cluster)
    chosen: list[Fault] = []
    skipped: dict[str, str] = {}
    for name in wanted or list(faults):
        reasons = [f"{need} ({lacking[need]})" for need in faults[name].needs if need in lacking]
        if reasons:
            skipped[name] = ", ".join(reasons)
        else:
            chosen.append(faults[name])
    # Group the faults that need proxies, because inserting proxies restarts all nodes.
    return sorted(chosen, key=lambda fault: Requirement.PROXIES in fault.needs), skipped


async def _round(
    number: int,
    total: int,
    fault: Fault,
    context: FaultContext,
    recorder: Recorder,
    timeline: Timeline,
    timing: rounds.RoundTiming,
    suite: Callable[[RoundSetup], Suite],
) -> rounds.Round:
    step = Step(fault.name, number=number, total=total)
    done = await rounds.run(fault, context, recorder, timeline, timing, f"{number}-{fault.name}", step.tick, suite)
    notes = "; ".join(done.notes)[:80]
    if done.result == "pass":
        step.done(notes)
    else:
        step.failed(f"{done.result}: {notes}")
        # At once, because a long run may be interrupted before its report.
        print("\n".join(reports.problems(done)), file=sys.stderr)
    return done


def _second_opinion(history: Path, recorder: Recorder) -> Verdict:
    recorder.close()
    try:
        return second_opinion.check(history)
    except second_opinion.PorcupineUnavailable as reason:
        return Verdict(second_opinion.NAME, "unknown", (f"skipped: {reason}",), 0)


if __name__ == "__main__":
    sys.exit(main())
