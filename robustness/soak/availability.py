"""Plays events on three nodes with default settings, and measures what a client with default settings loses."""

from __future__ import annotations

import asyncio
import random
import shutil
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import UTC, datetime
from itertools import groupby
from pathlib import Path
from typing import Final

import msgspec

from robustness.checkers import logs, verdict
from robustness.cluster import Cluster, StartFailed
from robustness.faults import FaultContext
from robustness.faults.registry import missing
from robustness.network import NetworkUnavailable
from robustness.soak.availability_report import REPORT_FILE, AvailabilityReport, EventLoss, EventResult
from robustness.soak.events import UPGRADE, Event, wait_recovered
from robustness.soak.open_loop import OpenLoop
from robustness.undo import Undo
from themis import ThemisClient, ThemisError, connect_async
from tools import ports, previous, tree
from tools.cluster import forming
from tools.cluster.state import ClusterError

RATE_PER_S: Final = 100.0
_COLLECTION: Final = "soak"
_CALLS_IN_FLIGHT: Final = 500
_SATURATED_EVENTS: Final = ("kill", "freeze")
"""They are played once more, because at the steady rate a fault hits only a few calls."""
_BEFORE_S: Final = 2.0
_AFTER_S: Final = 5.0
"""The load goes on while leaders return to the recovered node."""
_RUN_ERRORS: Final = (ClusterError, NetworkUnavailable, previous.PreviousError, StartFailed, ThemisError, TimeoutError)


def run(events: Sequence[Event], rate_per_s: float, out: Path, *, may_skip: bool = False) -> AvailabilityReport:
    """Write the report and the logs to `out`. Unless `may_skip`, an event that cannot be played here is a failure."""
    report = AvailabilityReport(rate_per_s)
    try:
        # An upgraded cluster keeps the shards of its release, so the other events get a new one.
        for is_upgrade, played in groupby(events, lambda event: event.name == UPGRADE):
            program = str(previous.prepare().program) if is_upgrade else ""
            with _cluster(program, report, out / (UPGRADE if is_upgrade else "availability")) as context:
                _play(played, context, report)
    except _RUN_ERRORS as error:
        report.verdicts.append(verdict("run", [repr(error)], 1))
    if report.skipped and not may_skip:
        report.verdicts.append(verdict("run", [f"{name} was skipped" for name in report.skipped], 1))
    (out / REPORT_FILE).write_bytes(msgspec.json.encode(report))
    return report


def _play(events: Iterable[Event], context: FaultContext, report: AvailabilityReport) -> None:
    lacking, load = missing(context.cluster), OpenLoop(report.rate_per_s)
    for event in events:
        if reasons := [lacking[need] for need in event.needs if need in lacking]:
            report.skipped[event.name] = ", ".join(reasons)
            continue
        print(f"{event.name}: {event.about}", flush=True)
        if event.prepare is not None:
            event.prepare(context)
        wait_recovered(context.cluster)
        # A new loop each time, because only new threads follow this one into a network namespace.
        asyncio.run(_measure(event, replace(context, notes=[]), load, report))
        if event.name in _SATURATED_EVENTS:
            asyncio.run(_saturate(event, replace(context, notes=[]), report))


@contextmanager
def _cluster(program: str, report: AvailabilityReport, log_prefix: Path) -> Iterator[FaultContext]:
    with tempfile.TemporaryDirectory(prefix="soak-", dir=tree.CACHE) as scratch, Undo() as undo:
        plan = forming.Plan(
            directory=Path(scratch),
            base_port=ports.block(),
            shards=0,
            hosts="each",
            program=program,
            encrypted=False,
        )
        cluster = Cluster(forming.form(plan, print), undo, disposable=True)
        context = FaultContext(cluster, undo, random.Random())
        try:
            with ThemisClient(cluster.endpoints) as db:
                db.create_collection(_COLLECTION, "document")
            yield context
        finally:
            report.verdicts.append(logs.check({name: node.read_log(0) for name, node in cluster.nodes.items()}, ()))
            for node in cluster.nodes.values():
                node.kill()
                shutil.copyfile(node.log, f"{log_prefix}-{node.log.name}")
            for proxy in context.proxies.values():
                proxy.stop()
            if context.network is not None:
                context.network.leave()


async def _saturate(event: Event, context: FaultContext, report: AvailabilityReport) -> None:
    async with connect_async(context.cluster.endpoints) as db:
        await db.admin.create_collection("saturation", "document")
        collection, stop, load = db.collection("saturation"), asyncio.Event(), OpenLoop(report.rate_per_s)
        sending = asyncio.create_task(load.saturate(collection, _CALLS_IN_FLIGHT, stop))
        try:
            await asyncio.sleep(_BEFORE_S)
            await event.play(context)
        finally:
            stop.set()
            calls = await sending
        for one in (calls, await load.verify(collection)):
            report.verdicts.append(replace(one, checker=f"{event.name}, saturated: {one.checker}"))
        await db.admin.drop_collection("saturation", purge=True)  # its data would slow later recoveries


async def _measure(event: Event, context: FaultContext, load: OpenLoop, report: AvailabilityReport) -> None:
    async with connect_async(context.cluster.endpoints) as db:
        collection, stop, recovery_s = db.collection(_COLLECTION), asyncio.Event(), 0.0
        began_at = datetime.now(UTC)
        sending = asyncio.create_task(load.send(collection, stop))
        try:
            await asyncio.sleep(_BEFORE_S)
            for _ in range(event.repeats):
                recovery_s = max(recovery_s, await event.play(context))
                await asyncio.sleep(_AFTER_S)
        finally:
            stop.set()
            outcomes = await sending
        loss = EventLoss.of(outcomes, load.rate_per_s, event.repeats)
        report.add(EventResult(event.name, event.about, event.is_planned, began_at, context.notes, recovery_s, loss))
        writes = await load.verify(collection)
        report.verdicts.append(replace(writes, checker=f"{event.name}: {writes.checker}"))
