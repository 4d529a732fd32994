"""The registries of three nodes on one store, with a kind of job that counts."""

import asyncio

import pytest

from server.tests.unit.inprocess import InProcess, refused
from themis_server.errors import ErrorCode, not_ready
from themis_server.jobs import execution, ownership, registry, retention
from themis_server.jobs.ownership import Affinity, Membership
from themis_server.jobs.record import Job
from themis_server.jobs.resumer import JobFailedError, Resumer

JOB = Job("count-1", "count", unit="rows")


class Counting(Resumer):
    """Counts to three, one step for each item of `steps`; an item that is an error is raised."""

    kind, affinity, paced_as = "count", Affinity.CLUSTER, "backup"

    def __init__(self):
        self.steps, self.cleaned = asyncio.Queue(), 0

    async def resume(self, execution):
        for done in range(execution.job.done, 3):
            if error := await self.steps.get():
                raise error
            await execution.checkpoint(done + 1, 3)

    async def clean_up(self, execution):
        self.cleaned += 1


class Cluster:
    """The nodes a, b and c; c is the controller."""

    def __init__(self, node):
        self.node, self.kind, self.members, self.running = node, Counting(), set("abc"), {}
        self.a, self.b, self.c = map(self.start, "abc")

    def start(self, name):
        node, is_down = self.node, lambda one: one not in self.running
        membership = Membership(name, lambda: "c", self.members.__contains__, is_down)
        jobs = self.running[name] = registry.JobRegistry(
            node.store, node.catalog, membership, node.routing.pacer, node.clock
        )
        jobs.register(self.kind)
        return jobs

    async def settle(self, *steps, after_s=registry.PROGRESS_EVERY_S):
        """Allow some steps; return the job as b sees it then."""
        for step in steps:
            self.kind.steps.put_nowait(step)
        for seconds in (0, after_s):
            self.node.clock.advance(seconds)
            for jobs in self.running.values():
                await jobs.all()
                jobs.adopt()
                for _ in range(10):
                    await asyncio.sleep(0)
                await jobs.flush()
        await self.b.all()
        return self.b.cached(JOB.id)


@pytest.fixture
async def cluster(monkeypatch):
    monkeypatch.setattr(execution, "POLL_S", 0)
    monkeypatch.setattr(Resumer, "retry_s", (0, 0))
    async with InProcess() as node:
        yield (cluster := Cluster(node))
        for jobs in (cluster.a, *cluster.running.values()):
            await jobs.stop()


async def test_progress_and_the_last_error_reach_other_nodes_but_not_the_catalog(cluster):
    generation = cluster.node.catalog.generation
    cluster.a.start(JOB)
    job = await cluster.settle(None, not_ready("no shard"))
    assert (job.state, job.node, job.done, job.error) == ("running", "a", 1, "no shard")
    job = await cluster.settle(None)
    assert (job.done, job.total, job.eta_s, job.error) == (2, 3, 2, "")
    revision = (await cluster.node.store.list("/jobs/")).revision
    await cluster.settle()
    assert (await cluster.node.store.list("/jobs/")).revision == revision
    assert (await cluster.settle(None)).state == "done"
    assert (cluster.node.catalog.generation, cluster.a.executions) == (generation, {})
    await refused(cluster.b.steer(JOB.id, "cancel"), ErrorCode.JOB_CONFLICT)
    await refused(cluster.b.get("count-2"), ErrorCode.JOB_NOT_FOUND)


async def test_progress_does_not_overwrite_a_pause_that_the_owner_has_not_seen(cluster):
    running = cluster.a.start(JOB)
    await cluster.settle()
    await cluster.b.steer(JOB.id, "pause")
    running.report(1)
    cluster.node.clock.advance(registry.PROGRESS_EVERY_S)
    await cluster.a.flush()
    job = await cluster.settle(None, None, None)
    assert (job.state, job.done) == ("paused", 1)
    await cluster.b.steer(JOB.id, "resume")
    assert (await cluster.settle()).state == "done"


async def test_a_job_that_one_node_has_listed_is_found_by_all(cluster):
    cluster.a.start(JOB)
    (listed,) = await cluster.a.all()
    assert (await cluster.b.steer(listed.id, "pause")).state == "paused"


@pytest.mark.parametrize("is_listed", [False, True])
async def test_an_end_that_one_node_has_reported_is_known_to_all(cluster, is_listed):
    running = cluster.a.start(JOB)
    await cluster.settle(None, None)
    cluster.kind.steps.put_nowait(None)
    await running.task
    (job,) = await cluster.a.all() if is_listed else [await cluster.a.get(JOB.id)]
    assert job.state == "done"
    await refused(cluster.b.steer(JOB.id, "pause"), ErrorCode.JOB_CONFLICT)


async def test_a_job_is_found_as_soon_as_the_catalog_has_it(cluster):
    cluster.kind.discover = lambda: [JOB]
    assert (await cluster.b.get(JOB.id)).state == "running"


async def test_a_cancellation_interrupts_a_step_that_hangs(cluster):
    cluster.a.start(JOB)
    await cluster.settle()
    await cluster.b.steer(JOB.id, "cancel")
    assert ((await cluster.settle()).state, cluster.kind.cleaned) == ("canceled", 1)


@pytest.mark.parametrize(
    ("affinity", "error"), [(Affinity.CLUSTER, JobFailedError("why")), (Affinity.PROCESS, not_ready("why"))]
)
async def test_a_failure_is_cleaned_up(cluster, affinity, error):
    cluster.kind.affinity = affinity
    cluster.a.start(JOB)
    job = await cluster.settle(error)
    assert (job.state, job.error, cluster.kind.cleaned) == ("failed", "why", 1)


@pytest.mark.parametrize(
    ("affinity", "fate", "expected"),
    [
        (Affinity.CLUSTER, "down", ("done", "c")),
        (Affinity.CLUSTER, "restarted", ("done", "a")),
        (Affinity.NODE, "down", ("running", "a")),
        (Affinity.NODE, "restarted", ("done", "a")),
        (Affinity.NODE, "removed", ("failed", "a")),
        (Affinity.PROCESS, "down", ("failed", "a")),
        (Affinity.PROCESS, "restarted", ("failed", "a")),
    ],
)
async def test_a_job_outlives_its_node_where_its_input_does(cluster, affinity, fate, expected):
    cluster.kind.affinity = affinity
    cluster.a.start(JOB)
    before = await cluster.settle(None)
    await cluster.running.pop("a").stop()
    assert await cluster.settle(None, None) == before
    if fate == "restarted":
        cluster.start("a")
    elif fate == "removed":
        cluster.members.remove("a")
    job = await cluster.settle(after_s=ownership.GRACE_S)
    assert (job.state, job.node) == expected
    assert ("at least 1 row," in job.error) == (job.state == "failed")


@pytest.mark.parametrize(("affinity", "node"), [(Affinity.CLUSTER, "c"), (Affinity.PROCESS, "a")])
async def test_a_node_that_was_only_cut_off_keeps_just_the_jobs_that_cannot_move(cluster, affinity, node):
    cluster.kind.affinity = affinity
    cluster.a.start(JOB)
    await cluster.settle(None)
    del cluster.running["a"]
    await cluster.settle(after_s=ownership.GRACE_S)
    cluster.running["a"] = cluster.a
    await cluster.settle()
    assert [name for name, jobs in cluster.running.items() if jobs.executions] == [node]
    job = await cluster.settle(None, None)
    assert (job.state, job.node) == ("done", node)


async def test_a_job_runs_while_the_store_takes_nothing(cluster):
    cluster.node.held = True
    running, flush = cluster.a.start(JOB), asyncio.create_task(cluster.a.flush())
    for _ in range(3):
        cluster.kind.steps.put_nowait(None)
    await running.task
    assert not flush.done()
    cluster.node.release()
    await flush
    assert (await cluster.settle()).state == "done"


async def test_a_busy_tenant_displaces_only_its_own_finished_jobs(cluster, monkeypatch):
    monkeypatch.setattr(retention, "FINISHED_MAX", 10)
    cluster.a.start(JOB)
    cluster.a.start(Job("quiet", "count", namespace="quiet", done=3))
    await cluster.settle()
    for number in range(130):
        cluster.a.start(Job(f"busy-{number}", "count", namespace="busy", done=3))
    await cluster.settle(after_s=100)
    assert [job.namespace for job in await cluster.b.all()] == ["busy"] * 9 + ["", "quiet"]
    await cluster.settle(after_s=retention.RETENTION_S)
    assert [job.id for job in await cluster.b.all()] == [JOB.id]
