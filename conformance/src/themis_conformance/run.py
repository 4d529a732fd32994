"""Runs cases in parallel; each worker reuses its own adapter process from case to case."""

from __future__ import annotations

import asyncio
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass

from themis_conformance.adapter import Adapter, AdapterBroken, Hello
from themis_conformance.judge.environment import Certificates
from themis_conformance.judge.exchange_client import run_for_client
from themis_conformance.judge.exchange_server import run_for_server
from themis_conformance.judge.live import run_live_for_client, run_live_for_server
from themis_conformance.judge.scenario import run_scenario
from themis_conformance.judge.vector import run_vector
from themis_conformance.known_failing import KnownFailing
from themis_conformance.live.cluster import LiveCluster
from themis_conformance.live.http import NoResponse
from themis_conformance.live.state import LiveServer
from themis_conformance.model import LiveCase, ProtocolCase, ScenarioCase, VectorCase
from themis_conformance.outcome import CaseFailed, Result, Status
from themis_conformance.selection import Job

__all__ = ["Report", "SdkRun", "run_sdk", "run_server"]

_STDERR_LINES_SHOWN = 30
# Limits restarts: an SDK that hangs in every case would otherwise take hours.
_STARTS_MAX = 25

Report = Callable[[Result], None]
"""A callback that receives each result."""


@dataclass
class SdkRun:
    """An adapter and its jobs."""

    name: str
    command: str
    hello: Hello
    jobs: list[Job]
    known_failing: KnownFailing


@dataclass
class _JobResult:
    """How a job ended."""

    status: Status
    failures: tuple[str, ...] = ()
    context: tuple[str, ...] = ()


class _Worker:
    """Runs jobs from a shared queue, replacing a broken adapter before the next job."""

    def __init__(
        self,
        run: SdkRun,
        queue: deque[Job],
        certificates: Certificates,
        live: LiveServer | LiveCluster | None,
    ) -> None:
        self._run = run
        self._queue = queue
        self._certificates = certificates
        self._live = live
        self._adapter: Adapter | None = None
        self._starts = 0
        self.exit_errors: list[str] = []

    async def work(self, report: Report) -> None:
        """Run jobs and report their results."""
        try:
            while self._queue:
                job = self._queue.popleft()
                began = time.monotonic()
                ended = await self._handle_one(job)
                report(_result(self._run, job, ended, time.monotonic() - began))
        finally:
            if self._adapter is not None:
                reason = await self._adapter.close()
                if reason is not None:
                    self.exit_errors.append(reason)

    async def _handle_one(self, job: Job) -> _JobResult:
        try:
            if self._adapter is not None and self._adapter.broken is not None:
                # It broke after the previous case was reported, so fail the run instead.
                self.exit_errors.append(str(self._adapter.broken))
                await self._discard(self._adapter)
            adapter = await self._ready()
        except AdapterBroken as broken:
            return _JobResult(Status.FAILED, (str(broken),))
        stderr_from = adapter.stderr_position
        context: list[str] = []
        try:
            async with asyncio.timeout(job.case.limit_s):
                return _JobResult(await self._execute(job, adapter, context))
        except CaseFailed as failed:
            failures = failed.failures
        except NoResponse as error:
            failures = [f"the live server did not respond: {error}"]
        except AdapterBroken as broken:
            failures = [str(broken)]
        except TimeoutError:
            failures = [f"timed out after {job.case.limit_s:g} s; the adapter was killed"]
            await adapter.kill()
        if adapter.broken is not None:
            await self._discard(adapter)
        context += [f"stderr: {line}" for line in adapter.stderr_since(stderr_from)[-_STDERR_LINES_SHOWN:]]
        return _JobResult(Status.FAILED, tuple(failures), tuple(context))

    async def _discard(self, adapter: Adapter) -> None:
        await adapter.kill()
        self._adapter = None

    async def _ready(self) -> Adapter:
        if self._adapter is None:
            if self._starts >= _STARTS_MAX:
                raise AdapterBroken(f"the adapter exited prematurely {_STARTS_MAX} times; not restarting it")
            self._starts += 1
            self._adapter = await Adapter.start(self._run.command)
        return self._adapter

    async def _execute(self, job: Job, adapter: Adapter, context: list[str]) -> Status:
        case = job.case
        if isinstance(case, VectorCase):
            return Status.PASSED if await run_vector(case, adapter) else Status.ABSENT
        if isinstance(case, ScenarioCase):
            live = self._live if job.live else None
            await run_scenario(case, job.mode, adapter, self._certificates, live, context)
        elif isinstance(case, LiveCase):
            assert isinstance(self._live, LiveServer)
            await run_live_for_client(case, job.mode, adapter, self._live, context)
        else:
            assert isinstance(case, ProtocolCase)
            await run_for_client(case, job.mode, adapter, self._certificates, context)
        return Status.PASSED


def _result(run: SdkRun, job: Job, ended: _JobResult, seconds: float) -> Result:
    return run.known_failing.judge(
        Result(
            subject=run.name,
            mode=job.mode,
            case_id=job.case_id,
            layer=job.case.layer,
            suite=job.case.suite,
            features=job.case.requires.features,
            status=ended.status,
            seconds=seconds,
            failures=ended.failures,
            about=job.case.about,
            context=ended.context,
        )
    )


async def run_sdk(
    run: SdkRun, workers: int, live: LiveServer | None, report: Report, fault_cluster: LiveCluster | None = None
) -> list[str]:
    """Run all jobs of an adapter and return messages about abnormal exits.

    Cases that start hundreds of calls, or inject faults into a real cluster, run last, one at a time.
    """
    queue: deque[Job] = deque()
    heavy: deque[Job] = deque()
    disruptive: deque[Job] = deque()
    for job in run.jobs:
        if job.skipped:
            report(_result(run, job, _JobResult(Status.SKIPPED, (job.skipped,)), 0.0))
        else:
            (disruptive if job.is_disruptive else heavy if job.is_heavy else queue).append(job)
    certificates = Certificates()
    pool = [_Worker(run, queue, certificates, live) for _ in range(max(1, min(workers, len(queue))))]
    try:
        async with asyncio.TaskGroup() as group:
            for worker in pool:
                group.create_task(worker.work(report))
        for alone in (_Worker(run, heavy, certificates, live), _Worker(run, disruptive, certificates, fault_cluster)):
            pool.append(alone)
            await alone.work(report)
    finally:
        certificates.close()
    return [f"{run.name}: an adapter exited abnormally: {reason}" for worker in pool for reason in worker.exit_errors]


async def run_server(
    name: str, jobs: list[Job], workers: int, live: LiveServer, known: KnownFailing, report: Report
) -> None:
    """Run the cases that test a server."""
    queue = deque(jobs)

    async def work() -> None:
        while queue:
            job = queue.popleft()
            began = time.monotonic()
            ended = await _ask(job, live)
            result = Result(
                subject=name,
                mode="",
                case_id=job.case_id,
                layer=job.case.layer,
                suite=job.case.suite,
                features=frozenset(),
                status=ended.status,
                seconds=time.monotonic() - began,
                failures=ended.failures,
                about=job.case.about,
                context=ended.context,
            )
            report(known.judge(result))

    async with asyncio.TaskGroup() as group:
        for _ in range(max(1, workers)):
            group.create_task(work())


async def _ask(job: Job, live: LiveServer) -> _JobResult:
    context: list[str] = []
    try:
        async with asyncio.timeout(job.case.limit_s):
            if isinstance(job.case, LiveCase):
                await run_live_for_server(job.case, live)
            else:
                assert isinstance(job.case, ProtocolCase)
                await run_for_server(job.case, live, context)
    except CaseFailed as failed:
        return _JobResult(Status.FAILED, tuple(failed.failures), tuple(context))
    except NoResponse as error:
        return _JobResult(Status.FAILED, (f"no response: {error}",), tuple(context))
    except TimeoutError:
        return _JobResult(Status.FAILED, (f"timed out after {job.case.limit_s:g} s",), tuple(context))
    return _JobResult(Status.PASSED)
