"""Batches of inline evaluations, and the time that each may take. Clocks and the timer are simulated."""

from __future__ import annotations

import asyncio
import signal
from contextvars import ContextVar
from functools import partial
from types import SimpleNamespace

import pytest

from themis_server.coordinator.inline import scheduler as inline_scheduler
from themis_server.coordinator.inline import time_slice
from themis_server.coordinator.inline.scheduler import BATCH_S, InlineScheduler
from themis_server.coordinator.inline.time_slice import SliceExpired, TimeSlice


class Machine:
    def __init__(self):
        self.now_s, self.cpu_s, self.timers = 1.0, 0.0, []

    def work(self, seconds):
        self.now_s += seconds
        self.cpu_s += seconds

    def seconds_until_expiry(self, slices, *limits, cpu_share=1):
        slices.begin(*limits)
        slices.start_counting()
        began_s = self.now_s
        while not slices.is_expired:
            self.now_s += 0.5
            self.cpu_s += 0.5 * cpu_share
            signal.raise_signal(signal.SIGALRM)
        return self.now_s - began_s


@pytest.fixture
def machine(monkeypatch):
    machine, handler = Machine(), signal.getsignal(signal.SIGALRM)
    clocks = SimpleNamespace(monotonic=lambda: machine.now_s, thread_time=lambda: machine.cpu_s)
    monkeypatch.setattr(time_slice, "time", clocks)
    monkeypatch.setattr(inline_scheduler, "monotonic", clocks.monotonic)
    signals = SimpleNamespace(**vars(signal) | {"setitimer": lambda _, due_s, *__: machine.timers.append(due_s)})
    monkeypatch.setattr(time_slice, "signal", signals)
    yield machine
    signal.signal(signal.SIGALRM, handler)


async def test_ready_requests_pass_each_stage_together_under_one_timer(machine):
    scheduler, stages = InlineScheduler(TimeSlice(1)), []

    async def request():
        stages.append("parse")
        await scheduler.submit("app", partial(stages.append, "evaluate"))
        stages.append("respond")

    await asyncio.gather(*[request() for _ in range(3)])
    assert stages == ["parse"] * 3 + ["evaluate"] * 3 + ["respond"] * 3
    assert machine.timers == [1, 0]


@pytest.mark.parametrize(("other_work_s", "sizes"), [(0, [3, 3, 3, 3]), (3 * BATCH_S, [3, 8, 1])])
async def test_a_batch_is_bounded_but_other_work_cannot_starve_it(machine, other_work_s, sizes):
    scheduler, found = InlineScheduler(TimeSlice(1)), []
    steps = [scheduler.submit("app", partial(machine.work, 0.4 * BATCH_S)) for _ in range(12)]
    while sum(found) < len(steps):
        await asyncio.sleep(0)
        found.append(sum(step.done() for step in steps) - sum(found))
        machine.work(other_work_s)
    assert found == sizes


async def test_only_the_first_of_an_iteration_need_not_wait(machine):
    scheduler = InlineScheduler(TimeSlice(1))
    for _ in range(2):
        assert [scheduler.open_batch() for _ in range(3)] == [True, False, False]
        await asyncio.sleep(0)


async def test_namespaces_take_turns(machine):
    scheduler, order = InlineScheduler(TimeSlice(1)), []
    await asyncio.gather(*[scheduler.submit(name, partial(order.append, name)) for name in "aaaabbc"])
    assert "".join(order) == "abcabaa"


async def test_steps_have_their_own_context_failure_and_cancellation(machine):
    scheduler, caller, seen, steps = InlineScheduler(TimeSlice(1)), ContextVar("caller"), [], []

    def step():
        seen.append(caller.get())
        if caller.get() == "slow":
            raise SliceExpired

    for name in ("gone", "slow", "quick"):
        caller.set(name)
        steps.append(scheduler.submit("app", step))
    steps[0].cancel()
    await steps[2]
    assert seen == ["slow", "quick"]
    assert isinstance(steps[1].exception(), SliceExpired)


def test_overtime_is_limited_for_each_query_and_for_all(machine):
    slices = TimeSlice(1)
    assert machine.seconds_until_expiry(slices, 3, 0) == 3
    taken = [machine.seconds_until_expiry(slices, 1, 3) for _ in range(200)]
    assert taken[:40] == [4] * 40
    assert (sum(taken[100:]) - 100) / sum(taken[100:]) == pytest.approx(0.25, abs=0.01)
    machine.now_s += 12
    assert machine.seconds_until_expiry(slices, 1, 3) == 4


def test_waiting_for_a_core_or_a_disk_counts_a_tenth(machine):
    assert machine.seconds_until_expiry(TimeSlice(1), 1, 3, cpu_share=0) == 40
