"""The schedule of downsampling rules. Each run is a job on the controller, and replaces the record of the last."""

from __future__ import annotations

from typing import Final

from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, job_id
from themis_server.jobs.resumer import JobCanceledError, Resumer
from themis_server.maintenance.downsampling.progress import remove_obsolete
from themis_server.maintenance.downsampling.run import RuleRun, RunServices
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import DownsamplingRule

_KIND: Final = "downsampling"


def job_of(target: Collection, rule: DownsamplingRule) -> Job:
    """Return the job of a rule's runs."""
    return Job(
        job_id(_KIND, target.id, rule.created_ms),
        _KIND,
        f"windows of {rule.every} from {rule.source}",
        target.namespace,
        target.name,
        target.id,
        unit="points",
    )


class DownsamplingResumer(Resumer):
    """Runs each rule at its interval. Event loop only."""

    kind = paced_as = _KIND
    affinity = Affinity.CONTROLLER
    retry_s = (0.5, 60.0)
    restarts_after_pause = True

    def __init__(self, services: RunServices) -> None:
        self._services = services
        self._catalog = services.gateway.catalog_sync.catalog
        self._jobs = services.gateway.jobs
        self._generation = -1
        self._rules: dict[str, tuple[Job, Collection, DownsamplingRule]] = {}
        self._last_ms: dict[str, int] = {}
        """When each interval began. The registry may forget a job before that has passed."""
        self._is_swept = False

    def discover(self) -> list[Job]:
        """Return the runs that are due."""
        if self._jobs.membership.controller() != self._jobs.membership.me:
            return []
        return [job for job, _, rule in self._current().values() if self._is_due(job.id, rule)]

    def _is_due(self, run_id: str, rule: DownsamplingRule) -> bool:
        if (last := self._jobs.cached(run_id)) is not None:
            if last.is_active:
                return True
            self._last_ms[run_id] = last.ended_ms if last.state == "canceled" else last.started_ms
        # A run far in the future was timed by a wrong clock, and must not stop the schedule.
        return abs(self._services.clock.unix_ms() - self._last_ms.get(run_id, 0)) >= rule.interval_s * 1000

    def can_pause(self, job: Job) -> bool:
        """Whether its rule still exists."""
        return job.id in self._current()

    async def resume(self, execution: Execution) -> None:
        """Run the rule."""
        await self._catalog.confirm_all()
        found = self._current().get(execution.job.id)
        if not self._is_swept:
            await remove_obsolete(self._services.store, self._catalog)
            self._is_swept = True
        if found is None:
            raise JobCanceledError("its rule was dropped")
        await RuleRun(self._services, execution, *found[1:]).run()

    def _current(self) -> dict[str, tuple[Job, Collection, DownsamplingRule]]:
        """Return the rules by the ids of their jobs."""
        if self._generation != self._catalog.generation:
            found = [
                (job_of(target, rule), target, rule)
                for target in self._catalog.by_prefix.values()
                if (rule := target.record.downsampling) is not None and not target.record.staged_for
            ]
            rules = {one[0].id: one for one in found}
            self._is_swept &= rules.keys() == self._rules.keys()
            self._generation, self._rules = self._catalog.generation, rules
            self._last_ms = {one: at_ms for one, at_ms in self._last_ms.items() if one in rules}
        return self._rules
