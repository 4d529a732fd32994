"""The edges of a namespace that gets another name lead to its own vertices, however their ends are written."""

import asyncio

import pytest

from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.inprocess import InProcess
from server.tests.unit.undo.dropping import Dropping
from server.tests.unit.undo.test_copies import copies_of, documents_in, finished
from themis_server._generated.names import key_of
from themis_server.backup.edge_ends import with_own_ends
from themis_server.backup.repository import open_repository
from themis_server.backup.selection import Selection
from themis_server.security.rights import SYSTEM
from themis_server.undo.copies import CopyRequest

pytestmark = pytest.mark.medium

USER = key_of("u").uuid
OWN, FOREIGN = [f"urn:themis:document:{namespace}:users:{USER}" for namespace in ("app", "other")]


@pytest.mark.parametrize("way", ["restore", "copy", "undo"])
async def test_urns_of_the_former_name_become_ids(way, tmp_path):
    async with InProcess() as node:
        db = Dropping(node)
        await db.commit({"users/u": {}, "teams/t": {}})
        await db.graph(("users",), ("teams",))
        await db.put("knows/e", _from=OWN, _to="teams/t", about=OWN)
        if way == "restore":
            repository, selection = open_repository(str(tmp_path)), Selection(namespace="app", new_name="new")
            restoring = asyncio.create_task(restore(node, repository, await back_up(node, repository), selection))
            async with asyncio.timeout(20):
                while not (await asyncio.wait([restoring], timeout=0.01))[0]:
                    await db.build_indexes()
            await restoring
        elif way == "copy":
            job = await finished(node, copies_of(node).start(SYSTEM, CopyRequest("app", await db.mark(), "new")))
            assert job.state == "done", job.error
        else:
            await db.undrop(await db.drop_namespace(), new_name="new")
        found = await documents_in(node, "new")
        assert found["knows/e"] == {"_from": f"users/{USER}", "_to": "teams/t", "about": OWN}
        edges = node.catalog.collection("new", "knows")
        assert {one.indexes(edges.id).namespace for one in node.replicas.by_shard.values()} == {"new"}


def test_a_urn_of_another_namespace_stays():
    edge = f'{{"_from":"{FOREIGN}","n":1.10,"_to":"{OWN}"}}'
    assert with_own_ends(edge.encode(), "app") == edge.replace(OWN, f"users/{USER}").encode()
