"""Admission control in simulated time, against nodes that are M/M/1 queues."""

import asyncio
import random
import selectors
import threading
from contextlib import contextmanager
from statistics import fmean
from time import perf_counter

import pytest

from themis_server.admission import controller
from themis_server.admission.controller import AdmissionController
from themis_server.admission.limiter import WINDOW_S, QueueLoad
from themis_server.admission.probes import LoopProbe, probing
from themis_server.clock import ManualClock

pytestmark = pytest.mark.medium

SERVICE_S, STEP_S, SHARE_MIN = 0.001, 0.004, 0.2


class QueueingNode:
    """One thread that serves random requests and background steps in order of arrival."""

    def __init__(self, clock, load):
        self.load, self.waits, self.is_measuring = load, [], False
        self.controller = AdmissionController(clock)
        self._now_s, self._random = clock.monotonic_s, random.Random(1)
        self._arrival_s = self._free_s = 0.0
        self.noise_s = 0.0
        """The mean of a further delay that has nothing to do with the jobs."""
        self.has_serial_client = False

    def serve_requests(self):
        while self.has_serial_client and self._arrival_s < self._now_s():
            self.waits.append(max(self._free_s - self._arrival_s, 0))
            self._arrival_s = self._free_s = self._arrival_s + self.waits[-1] + SERVICE_S
        while self._arrival_s < self._now_s():
            if self._random.random() < self.load:
                self.waits.append(max(self._free_s - self._arrival_s, 0))
                self._free_s = self._arrival_s + self.waits[-1] + self._random.expovariate(1 / SERVICE_S)
            self._arrival_s += self._random.expovariate(1 / SERVICE_S)

    def enqueue_step(self):
        """Return in how many seconds the step ends."""
        self.serve_requests()
        self._free_s = max(self._free_s, self._now_s()) + STEP_S
        return self._free_s - self._now_s()

    @contextmanager
    def sensor(self):
        def collect():
            nonlocal seen
            self.serve_requests()
            waits, seen = self.waits[seen:], len(self.waits)
            probes = self._random.choices(waits or [0], k=10)
            return [QueueLoad(len(waits), fmean([one + self.noise_s * self._random.expovariate(1) for one in probes]))]

        seen, self.is_measuring = len(self.waits), True
        yield collect
        self.is_measuring = False


class QueueingCluster:
    """Nodes with some loads; jobs run on the first."""

    def __init__(self, runner, clock, loads):
        self.run, self.clock = runner.run, clock
        self.nodes = {name: QueueingNode(clock, load) for name, load in loads.items()}
        self.home = next(iter(self.nodes.values()))
        self._tasks = [
            runner.get_loop().create_task(node.controller.run(node.sensor, self._fetch_share, SHARE_MIN))
            for node in self.nodes.values()
        ]

    async def _fetch_share(self, name):
        return self.nodes[name].controller.share_with()

    def used_shares(self, jobs=1, others=(), seconds=8, warm_up_s=4):
        """Run jobs, and return the share of a thread that each got after the warm-up."""
        from_s, touched = self.clock.monotonic_s() + warm_up_s, [self.home, *map(self.nodes.get, others)]

        async def job():
            pacer, steps = self.home.controller.pacer("move", lambda: others), 0
            while self.clock.monotonic_s() < from_s + seconds:
                steps += self.clock.monotonic_s() >= from_s
                await asyncio.sleep(max([node.enqueue_step() for node in touched]))
                await pacer.pause()
            return steps * STEP_S / seconds

        async def all_jobs():
            return await asyncio.gather(*[job() for _ in range(jobs)])

        return self.run(all_jobs())


@pytest.fixture
def cluster_with(monkeypatch):
    clock = ManualClock()

    class SkippingSelector(selectors.SelectSelector):
        def select(self, timeout=None):
            clock.advance(timeout + 1e-9)
            return []

    loop = asyncio.SelectorEventLoop(SkippingSelector())
    loop.time = clock.monotonic_s
    monkeypatch.setattr(controller, "sleep", lambda seconds: None)
    with asyncio.Runner(loop_factory=lambda: loop) as runner:
        yield lambda **loads: QueueingCluster(runner, clock, loads)


@pytest.mark.parametrize("noise_s", [0, 0.01])
@pytest.mark.parametrize(("load", "of_spare"), [(0, 0.99), (0.1, 0.8), (0.5, 0.6), (0.9, 0.3)])
def test_a_job_uses_the_spare_capacity_whatever_else_delays_requests(cluster_with, load, of_spare, noise_s):
    cluster = cluster_with(home=load)
    cluster.home.noise_s = noise_s

    assert cluster.used_shares()[0] > of_spare * (1 - load)


@pytest.mark.parametrize(
    ("load", "jobs", "added_s"), [(0.3, 4, 0.004), (0.5, 1, 0.004), (0.7, 4, 0.005), (0.9, 1, 0.015)]
)
def test_jobs_add_little_to_the_delay_that_queueing_theory_predicts(cluster_with, load, jobs, added_s):
    cluster = cluster_with(home=load)
    shares = cluster.used_shares(jobs, seconds=16)

    assert fmean(cluster.home.waits) < SERVICE_S * load / (1 - load) + added_s
    assert min(shares) > 0.8 * max(shares)


@pytest.mark.parametrize("jobs", [1, 4])
def test_a_client_that_sends_requests_one_by_one_keeps_most_of_its_throughput(cluster_with, jobs):
    cluster = cluster_with(home=0)
    cluster.home.has_serial_client = True

    assert 0.1 < sum(cluster.used_shares(jobs)) < 0.3


def test_a_job_yields_to_the_nodes_that_it_touches_and_to_no_others(cluster_with):
    cluster = cluster_with(source=0, target=0, follower=0)
    cluster.nodes["follower"].has_serial_client = True

    assert cluster.used_shares(others=["target", "follower"])[0] < 0.3
    assert cluster.used_shares(others=["target"], seconds=1, warm_up_s=1)[0] > 0.99


def test_the_share_follows_the_load_within_seconds(cluster_with):
    cluster, used = cluster_with(home=0), []
    for cluster.home.has_serial_client, warm_up_s in ((False, 2), (True, 4), (False, 4)):
        used += cluster.used_shares(seconds=2, warm_up_s=warm_up_s)

    assert used == pytest.approx([1, SHARE_MIN, 1], abs=0.07)


def test_a_small_job_never_pauses_and_a_rate_limit_always_holds(cluster_with):
    cluster = cluster_with(home=0.9)
    cluster.used_shares(seconds=1)
    pacer, began_s = cluster.home.controller.pacer("scrub"), cluster.clock.monotonic_s()
    cluster.clock.advance(0.09)
    cluster.run(pacer.pause())
    cluster.run(pacer.pause(at_least_s=7))

    assert cluster.clock.monotonic_s() - began_s == pytest.approx(7.09, abs=0.001)


def test_a_step_that_was_held_up_does_not_stall_its_job(cluster_with):
    cluster = cluster_with(home=0.9)
    pacer = cluster.home.controller.pacer("backup")
    cluster.used_shares(seconds=1)
    cluster.run(pacer.pause())

    assert 0.99 < cluster.home.controller.paused_s["backup"] < 1.01 + WINDOW_S


def test_a_job_with_long_steps_is_paced_although_the_node_has_stopped_measuring(cluster_with):
    cluster = cluster_with(home=0.9)
    pacer = cluster.home.controller.pacer("reclamation")
    cluster.run(asyncio.sleep(6))
    cluster.run(pacer.pause(at_most_s=3))

    assert cluster.home.controller.paused_s["reclamation"] == pytest.approx(3, abs=0.01)


def test_nodes_stop_measuring_when_the_jobs_have_ended(cluster_with):
    cluster = cluster_with(home=0, other=0.9)
    cluster.used_shares(others=["other"], seconds=1)
    assert all(node.is_measuring for node in cluster.nodes.values())
    cluster.run(asyncio.sleep(10))

    assert not any(node.is_measuring for node in cluster.nodes.values())


async def test_a_probe_reports_how_long_the_loop_was_blocked_and_the_new_requests():
    probe, sent, blocked_s = LoopProbe(asyncio.get_running_loop(), iter([5, 12]).__next__), threading.Event(), 60
    send = probe.send
    probe.send = lambda due_s: (send(due_s - blocked_s), sent.set())
    began_s = perf_counter()
    with probing([probe]) as collect:
        assert await asyncio.to_thread(sent.wait, 30)
        ((requests, delay_s),) = collect()

    assert requests == 7
    assert blocked_s - 0.001 < delay_s < blocked_s + perf_counter() - began_s
