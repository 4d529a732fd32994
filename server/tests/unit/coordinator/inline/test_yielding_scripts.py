"""A long inline script yields between its statements, and stays serializable whatever happens meanwhile."""

from __future__ import annotations

import asyncio

import pytest

from server.tests.unit.coordinator.inline.test_executor import node as node
from themis_server.coordinator.inline.scheduler import InlineScheduler
from themis_server.coordinator.inline.time_slice import TimeSlice

AGE = "DOCUMENT('users/alice').age"
READING = f"LET a = {AGE}; LET b = {AGE}; FOR u IN users FILTER u._key == 'alice' FOR n IN [a, b, u.age] RETURN n"
WRITING = (
    f"LET a = {AGE}; UPDATE 'alice' WITH {{age: a + 1}} IN users; INSERT {{_key: 'log', a}} INTO users; RETURN {AGE}"
)


@pytest.fixture
def between(monkeypatch):
    """Scripts yield before every statement. Each action in this list happens before one of their slices."""
    actions, submit, open_batch = [], InlineScheduler.submit, InlineScheduler.open_batch

    async def act_and_submit(scheduler, namespace, step):
        if actions and (action := actions.pop(0)):
            await action()
        await submit(scheduler, namespace, step)

    monkeypatch.setattr(InlineScheduler, "open_batch", lambda scheduler: open_batch(scheduler) and False)
    monkeypatch.setattr(TimeSlice, "try_renew", lambda *_: True)
    monkeypatch.setattr(InlineScheduler, "submit", act_and_submit)
    yield actions
    assert not actions


@pytest.mark.parametrize("slices", [1, 2])
async def test_a_script_that_reads_sees_one_state(node, between, slices):
    async def write():
        node.cache.writes_begun += 1  # this node's driver does not tell the cache
        await node.put("alice", b'{"age": 10}')

    between += [*[None] * slices, write]
    assert await node.run(READING, {}, is_script=True) == [1.5] * 3
    assert await node.run(READING, {}, is_script=True) == [10] * 3


@pytest.mark.parametrize("slices", [1, 2, 3])
async def test_a_script_that_writes_loses_no_update(node, between, slices):
    between += [*[None] * slices, lambda: node.put("alice", b'{"age": 10}')]
    assert await node.run(WRITING, {}, is_script=True, validates_reads=True) == [11]
    assert await node.run(f"RETURN [{AGE}, DOCUMENT('users/log').a]", {}) == [[11, 10]]


async def test_a_change_of_the_catalog_starts_it_again(node, between):
    async def recreate():
        await node.server.catalog.begin_drop_collection("app", "users")
        await node.put("alice", b'{"age": 10}')

    between += [None, recreate]
    assert await node.run(READING, {}, is_script=True) is None  # its names are bound to the dropped collection


async def test_a_canceled_script_releases_its_view(node, between):
    async def cancel():
        assert node.server.state.views_held
        raise asyncio.CancelledError

    between += [None, cancel]
    with pytest.raises(asyncio.CancelledError):
        await node.run(READING, {}, is_script=True)
    assert not node.server.state.views_held


async def test_it_yields_a_bounded_number_of_times(node, between):
    between += [None] * 10
    assert await node.run("".join(f"LET a{n} = {AGE};" for n in range(20)) + "RETURN a19", {}, is_script=True) == [1.5]
    assert between.pop() is None
