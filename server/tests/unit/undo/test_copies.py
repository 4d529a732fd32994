"""Copies of earlier states, compared with the states that the test has seen."""

import asyncio
import random

import orjson
import pytest

from server.tests.unit.gateway.references import CASCADE, foreign_key
from server.tests.unit.inprocess import refused
from server.tests.unit.undo.undoing import undoing
from themis_server._generated.names import key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.security.rights import SYSTEM
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.storage import values
from themis_server.undo import copy_job
from themis_server.undo.copies import Copies, CopyRequest

pytestmark = pytest.mark.medium


async def documents_in(node, namespace):
    found = {}
    for name, collection in node.catalog.collections[namespace].items():
        page = await node.scanner.page(node.handle(collection), None, 1000)
        found |= {f"{name}/{key}": orjson.loads(text) for _, key, text in values.unpack_all(page.entities)}
    return found


def copies_of(node):
    return Copies(node.gateway, node.changes, node.store, node.clock)


async def finished(node, started):
    execution = node.gateway.jobs.executions[(await started)[0].id]
    builder = IndexBuilder(node.replicas, node.catalog, StepSizes())
    async with asyncio.timeout(60):
        while not (await asyncio.wait([execution.task], timeout=0.01))[0]:
            async for _ in builder.steps():
                pass
    return execution.job


@pytest.mark.parametrize("is_colocated", [False, True])
async def test_a_copy_is_the_state_of_its_point_whatever_is_written_meanwhile(is_colocated, monkeypatch):
    monkeypatch.setattr(copy_job, "_PAGE_DOCUMENTS", 3)
    chance, states = random.Random(1), []
    async with undoing(is_colocated=is_colocated, is_related=False) as db:
        node, copies, page = db.node, copies_of(db.node), db.node.scanner.page

        async def write():
            names = [f"{chance.choice(['users', 'teams'])}/k{number}" for number in chance.sample(range(20), 6)]
            await db.commit({name: None if chance.random() < 0.3 else {"n": chance.randrange(10)} for name in names})

        async def page_after_a_write(*arguments):
            await write()
            return await page(*arguments)

        await db.commit({"users/first": {"n": 0}, "teams/first": {"n": 0}})
        for _ in range(3):
            for _ in range(3):
                await write()
            states.append((await db.mark(), await documents_in(node, "app")))
        monkeypatch.setattr(node.scanner, "page", page_after_a_write)
        requests = [CopyRequest("app", states[0][0], "all"), CopyRequest("app", states[1][0], "few", "", "doc.n < 5")]
        for request in (*requests, CopyRequest("app", states[2][0], "earlier", "users")):
            job = await finished(node, copies.start(SYSTEM, request))
            assert job.state == "done", job.error
        monkeypatch.undo()
        assert await documents_in(node, "all") == states[0][1]
        assert await documents_in(node, "few") == {name: one for name, one in states[1][1].items() if one["n"] < 5}
        beside = await documents_in(node, "app")
        assert {name.replace("earlier/", "users/"): one for name, one in beside.items() if "earlier/" in name} == {
            name: one for name, one in states[2][1].items() if "users/" in name
        }


async def test_a_copy_says_what_it_leaves_out():
    async with undoing(is_related=False) as db:
        node, copies = db.node, copies_of(db.node)
        await db.define("users", foreign_key("team", "teams"))
        await db.commit({"teams/t": {}, "users/a": {"team": "t"}, "users/b": {"team": "t"}})
        target = await db.mark()
        await db.commit({"users/a": None, "orders/o": {}})
        await node.gateway.erase_history((await db.collection("users")).id, uuid_to_bytes(key_of("a").uuid))
        whole = await finished(node, copies.start(SYSTEM, CopyRequest("app", target, "whole")))
        assert await documents_in(node, "whole") == {"teams/t": {}, "users/b": {"team": "t"}}
        assert "orders did not exist" in whole.notes
        assert "users lacks 1 document whose history was erased" in whole.notes
        assert node.catalog.collection("whole", "users").schema.record.foreign_keys
        alone = await finished(node, copies.start(SYSTEM, CopyRequest("app", target, "alone", "users")))
        assert "no foreign keys" in alone.notes
        assert not node.catalog.collection("app", "alone").schema.record.foreign_keys
        await refused(copies.start(SYSTEM, CopyRequest("app", target, "whole")), ErrorCode.NAMESPACE_EXISTS)
        await refused(copies.start(SYSTEM, CopyRequest("app", target, "teams", "users")), ErrorCode.COLLECTION_EXISTS)


async def test_a_copy_reports_the_children_of_an_erased_parent():
    async with undoing(is_related=False) as db:
        await db.define("orders", foreign_key("user", "users", CASCADE))
        orders = {f"orders/o{n}": {"user": "a" if n else "b"} for n in range(4)}
        await db.commit({"teams/t": {}, "users/a": {}, "users/b": {}, **orders})
        node, target = db.node, await db.mark()
        await db.commit({"users/a": None})
        await node.gateway.erase_history((await db.collection("users")).id, uuid_to_bytes(key_of("a").uuid))
        job = await finished(node, copies_of(node).start(SYSTEM, CopyRequest("app", target, "whole")))
        (note,) = [one for one in job.notes.splitlines() if one.startswith("the copy violates foreign key")]
        assert note.endswith("orders has 3 documents whose parent was erased")


@pytest.mark.parametrize("loss", ["drop", "recovery"])
async def test_a_copy_that_loses_its_history_leaves_nothing(loss):
    async with undoing(is_related=False) as db:
        node, copies = db.node, copies_of(db.node)
        await db.commit({"teams/t": {}, "users/a": {}})
        job, _ = await copies.start(SYSTEM, CopyRequest("app", await db.mark(), "earlier"))
        execution = node.gateway.jobs.executions[job.id]
        execution.task.cancel()
        await asyncio.wait([execution.task])
        if loss == "drop":
            await node.changes.drop_collection("app", "users", NO_EXTRAS)
        else:
            await node.gateway.restore_points.discard()
        execution.ensure_running()
        await asyncio.wait_for(execution.task, 60)
        assert (execution.job.state, "earlier" in node.catalog.namespaces) == ("failed", False)
        assert execution.job.error.endswith("there is no backup either")
