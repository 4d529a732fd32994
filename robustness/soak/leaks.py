"""Runs five nodes with encryption, access control, transactions, a feed, backups, moves and kills.

The run fails unless the memory, file descriptors and disk usage of every node level off. The data, the request rate
and all retentions are bounded, so whatever keeps growing is a leak.
"""

from __future__ import annotations

import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from pathlib import Path
from typing import Final

import msgspec

from robustness.checkers import Verdict, logs, verdict
from robustness.cluster import Cluster
from robustness.soak import curves
from robustness.soak.disruptions import disrupt
from robustness.soak.workload import SoakWorkload
from robustness.undo import Undo
from themis import ThemisClient, ThemisError
from themis_server.security.master_keys import create_key_file
from tools import ports, tree
from tools.cluster import access, forming, usage
from tools.cluster.state import ClusterError

MINUTES: Final = 60.0
RATE_PER_S: Final = 30.0
_SAMPLES: Final = 720
_PROGRESS_S: Final = 60.0
_PAUSE_S: Final = 60.0
_SETTINGS: Final = {
    # Every cache, log and retention must fill during the warm-up.
    "memory.budget_bytes": "256MiB",
    "storage.write_buffer_bytes": "1MiB",
    "storage.change_feed_retention_s": "180",
    "history.retention_s": "180",
    "storage.scrub_interval_s": "300",
    "idempotency.retention_s": "120",
    "raft.log_compact_entries": "500",
    "raft.log_compact_bytes": "1MiB",
    "raft.log_retain_bytes": "2MiB",
    "audit.data_access": "writes",
    "audit.log_bytes_max": "256KiB",
    "backup.interval_s": "30",
    "backup.full_interval_s": "120",
    "backup.retention_s": "240",
}


class SoakReport(msgspec.Struct):
    """The content of soak.json."""

    duration_s: float
    seed: int
    counts: dict[str, int] = {}
    verdicts: list[Verdict] = []
    usage: list[curves.UsageCurve] = []


def run(minutes: float, rate_per_s: float, out: Path) -> bool:
    """Print the verdicts, and write the curves and the logs to `out`; return whether every check passed."""
    report = SoakReport(minutes * 60, int(time.time()))
    try:
        with tempfile.TemporaryDirectory(prefix="soak-", dir=tree.CACHE) as scratch:
            _run(Path(scratch), rate_per_s, out, report)
    except (ClusterError, TimeoutError, ThemisError, KeyboardInterrupt) as error:
        report.verdicts.append(verdict("run", [repr(error)], 1))
    finally:
        report.verdicts.append(curves.check(report.usage, report.duration_s))
        _write(report, out)
    print(", ".join(f"{name}: {count:,}" for name, count in sorted(report.counts.items())))
    print(*report.verdicts, sep="\n")
    print(f"The curves and the logs are in {out}")
    return all(one.passed for one in report.verdicts)


def _run(scratch: Path, rate_per_s: float, out: Path, report: SoakReport) -> None:
    backups, key = scratch / "backups", scratch / "backup.key"
    backups.mkdir()
    create_key_file(key)
    settings = _SETTINGS | {"backup.destination": str(backups), "backup.key_file": str(key)}
    plan = forming.Plan(
        directory=scratch / "cluster",
        nodes=5,
        shards=5,  # so little data would stay in one, and leave two nodes and the commit protocol idle
        base_port=ports.block(),
        encrypted=True,
        settings=settings,
    )
    with Undo() as undo:
        state = forming.form(plan, print)
        cluster = Cluster(state, undo, disposable=True)
        try:
            with access.enforced(state), ThemisClient(cluster.endpoints) as db:
                _load(cluster, SoakWorkload(db, report.seed), backups, rate_per_s, out, report)
        finally:
            report.verdicts.append(logs.check({name: node.read_log(0) for name, node in cluster.nodes.items()}, ()))
            for node in cluster.nodes.values():
                node.kill()
                shutil.copyfile(node.log, out / node.log.name)
    report.verdicts.append(_check_backups(backups, key))


def _load(
    cluster: Cluster, workload: SoakWorkload, backups: Path, rate_per_s: float, out: Path, report: SoakReport
) -> None:
    stop, report.counts = threading.Event(), workload.counts
    threading.Thread(target=workload.follow, daemon=True).start()
    with ThreadPoolExecutor() as threads:
        tasks = [
            threads.submit(workload.send, rate_per_s, stop),
            threads.submit(disrupt, cluster, min(_PAUSE_S, report.duration_s / 6), stop, workload.counts),
        ]
        try:
            _sample(cluster, backups, tasks, report, out)
        finally:
            stop.set()
    problems = [repr(task.exception()) for task in tasks if task.exception()]
    problems += [f"there were no {name}" for name in ("moves", "kills") if not workload.counts[name]]
    problems += [f"{node.id} has exited" for node in cluster.nodes.values() if not node.running]
    report.verdicts.append(verdict("moves and kills", problems, workload.counts["kills"]))
    report.verdicts.append(workload.check())


def _sample(cluster: Cluster, backups: Path, tasks: Sequence[Future[None]], report: SoakReport, out: Path) -> None:
    """Record the curves until the time is over or a task has failed."""
    began_s, progress_s, known = time.monotonic(), 0.0, dict[tuple[str, str], curves.UsageCurve]()
    while (at_s := time.monotonic() - began_s) < report.duration_s:
        values: dict[tuple[str, str], float] = {}
        for node in [node for node in cluster.nodes.values() if node.running]:
            values[node.id, curves.MEMORY] = usage.memory_bytes(node.pid) / 2**20
            values[node.id, curves.DESCRIPTORS] = usage.descriptors(node.pid)
            values[node.id, curves.DISK] = usage.disk_bytes(node.data) / 2**20
        values["backups", curves.DISK] = usage.disk_bytes(backups) / 2**20
        for name, value in values.items():
            known.setdefault(name, curves.UsageCurve(*name)).points.append((round(at_s, 1), round(value, 1)))
        report.usage = list(known.values())
        if at_s >= progress_s:
            progress_s += _PROGRESS_S
            first = "; ".join(
                f"{resource}: {value:.0f}" for (owner, resource), value in values.items() if owner == "node-1"
            )
            print(f"{at_s / 60:.0f} min, node-1: {first}", flush=True)
            _write(report, out)
        if wait(tasks, max(report.duration_s / _SAMPLES, 1)).done:
            return


def _check_backups(folder: Path, key: Path) -> Verdict:
    newest_s = max((file.stat().st_mtime for file in folder.rglob("*")), default=0)
    problems = ["there is no recent backup"] if time.time() - newest_s > int(_SETTINGS["backup.retention_s"]) else []
    command = [str(tree.VENV / "bin" / "themis-admin"), "backup", "verify", str(folder), f"--backup-key-file={key}"]
    ended = subprocess.run(command, capture_output=True, text=True, check=False)
    return verdict("backups", [*problems, ended.stdout + ended.stderr] if ended.returncode else problems, 1)


def _write(report: SoakReport, out: Path) -> None:
    (out / "soak.json").write_bytes(msgspec.json.encode(report))
    (out / "soak.svg").write_text(curves.draw(report.usage, report.duration_s))
