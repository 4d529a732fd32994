"""What an undo promises beyond the contract of jobs."""

import asyncio
from functools import partial

import pytest

from server.tests.unit.jobs.test_contract import finish
from server.tests.unit.jobs.undo_scenarios import UNDO_SCENARIOS
from server.tests.unit.jobs.world import simulate
from tools.matrices import sample


@pytest.mark.slow
@pytest.mark.parametrize("kind", UNDO_SCENARIOS)
def test_a_cancellation_at_any_log_entry_reports_exactly_what_was_written(kind):
    async def run(entry, world):
        def cancel(_):
            if world.entries >= entry and (execution := world.jobs.executions.get(world.job.id)):
                asyncio.get_running_loop().call_soon(execution.cancel)

        world.on_proposal = cancel
        await world.settle()
        assert world.job.state in ("canceled", "done")
        await world.scenario.check(world, is_done=world.job.state == "done")

    for entry in sample(range(simulate(kind(), finish))):
        simulate(kind(), partial(run, entry + 1))
