"""An in-process node with its real background loops, in simulated time, which can be killed at any step."""

import asyncio
import selectors
from functools import partial
from types import SimpleNamespace

import pytest

from server.tests.unit import inprocess
from server.tests.unit.conversion.converting import Tenant
from themis_server.clock import ManualClock
from themis_server.node.tasks import cancel_all, run_forever
from themis_server.node.wiring.shard_jobs import build_shard_jobs
from themis_server.shard.background.step_sizes import StepSizes

_COMMIT_S = 0.05
_TURN_S = 0.00001


class _SkippingLoop(asyncio.SelectorEventLoop):
    """Advances a clock instead of waiting, and has no threads."""

    def __init__(self, clock):
        class Selector(selectors.SelectSelector):
            def select(self, timeout=None):
                clock.advance(timeout + _TURN_S)
                return []

        super().__init__(Selector())
        self.time = clock.monotonic_s

    def run_in_executor(self, _executor, function, *arguments):
        async def call():
            await self.on_blocking_call()
            return function(*arguments)

        return self.create_task(call())


class World(inprocess.InProcess):
    """`scenario.wire` adds its kind after each start. `entries` counts log entries, and steps that write none."""

    def __init__(self, scenario, clock):
        super().__init__(clock=clock, page_bytes_max=1 << 24)
        self.scenario, self.clock, self.entries, self.last_entry = scenario, clock, 0, None
        self.is_dead, self.restarts = False, 0
        self.on_proposal = lambda command: None

    def propose(self, group, command, handle):
        if not self.is_dead:
            self.count_step()
            if group:
                self.on_proposal(command)
            asyncio.get_running_loop().call_later(_COMMIT_S, super().propose, group, command, handle)

    def count_step(self):
        self.entries += 1
        self.is_dead |= self.entries == self.last_entry

    async def _on_blocking_call(self):
        if self.scenario.works_in_threads:
            self.count_step()
            await asyncio.sleep(4 * _COMMIT_S)

    async def open(self):
        asyncio.get_running_loop().on_blocking_call = self._on_blocking_call
        await super().open()
        self.jobs, self.db, self._tasks = self.gateway.jobs, Tenant(self), []
        components = SimpleNamespace(catalog=self.catalog, clock=self.clock, step_sizes=StepSizes())
        self._loops = [
            self.jobs.run,
            self.gateway.transaction_recovery.resolve_intents,
            self.changes.finish_drops,
            *build_shard_jobs(components, self.gateway, self.changes, self.scenario.search_builds(self)).tasks.values(),
            *self.scenario.wire(self),
        ]

    def run_loops(self):
        self._tasks += [asyncio.create_task(run_forever("loop", work)) for work in self._loops]

    async def restart(self):
        """Kill the node once what it has proposed is committed, and start it again."""
        self.is_dead = True
        self.restarts += 1
        await cancel_all(asyncio.all_tasks() - {asyncio.current_task()})
        await asyncio.sleep(2 * _COMMIT_S)
        await cancel_all(asyncio.all_tasks() - {asyncio.current_task()})
        self.is_dead = False
        await self.crash()
        self.run_loops()

    @property
    def job(self):
        """The scenario's job; None until it is known."""
        return next((job for job in self.jobs.all_cached() if job.kind == self.scenario.kind), None)

    async def until(self, condition):
        for _ in range(2000):
            if self.is_dead:
                await self.restart()
            elif condition():
                return
            await asyncio.sleep(_COMMIT_S)
        raise AssertionError(f"it never happened: {self.jobs.all_cached()}")

    async def settle(self):
        """Wait until every job has ended and is stored, and the node has written nothing for a while."""
        before = None
        while before != self.entries:
            before = self.entries
            await asyncio.sleep(1.5)
            await self.until(lambda: not self.jobs.executions and not any(j.is_active for j in self.jobs.all_cached()))


def simulate(scenario, body):
    """Begin a scenario's work without a record, as release 0.5 does, and return the result of `body(world)`."""

    async def main(world):
        await scenario.begin(world)
        world.entries = 0
        world.run_loops()
        return await body(world)

    return in_simulated_time(scenario, World, main)


def in_simulated_time(scenario, make_world, body):
    """Start the world that `make_world(scenario, clock)` returns, and return the result of `body(world)`."""

    async def main():
        async with asyncio.timeout(600), make_world(scenario, clock) as world:
            return await body(world)

    clock = ManualClock()
    with pytest.MonkeyPatch.context() as patch, asyncio.Runner(loop_factory=partial(_SkippingLoop, clock)) as runner:
        patch.setattr(inprocess, "SystemClock", lambda: clock)
        for name, value in scenario.thresholds.items():
            patch.setattr(f"themis_server.{name}", value)
        with scenario.resources:
            return runner.run(main())
