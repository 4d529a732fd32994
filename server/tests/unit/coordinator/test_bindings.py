"""A statement on five nodes whose collection is swapped or truncated at a chosen request of its worker."""

from functools import partial

import pytest

from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.gateway.ddl.test_collection_changes import commit_truncate
from server.tests.unit.gateway.references import Shop
from server.tests.unit.inprocess import refused
from themis_server.coordinator.workers.data_service import QueryDataService
from themis_server.coordinator.writes import committer
from themis_server.errors import ErrorCode
from themis_server.gateway.transactions.large.transaction import LargeTransaction
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import collection_changes
from themis_server.worker.protocol.messages import Gather
from themis_server.worker.protocol.write_messages import CommitRequest

pytestmark = pytest.mark.slow
LIVE = {f"k{n}": {"n": n} for n in range(12)}
INCREMENT = "FOR d IN live UPDATE d WITH {n: d.n + 1} IN live"
FILL = "FOR n IN 1..2500 INSERT {n} INTO live"


class Race(Shop):
    def __init__(self, nodes, monkeypatch):
        super().__init__(nodes[0].node, *[one.node for one in nodes])
        self.run, self._monkeypatch = nodes[-1].run, monkeypatch

    async def swap(self):
        catalog = self.node.catalog
        for old, new in (("live", "previous"), ("rebuilt", "live")):
            await collection_changes.rename(catalog, catalog.collection("app", old), new, NO_EXTRAS)

    async def truncate(self):
        await commit_truncate(self.node, "live")

    def before(self, kind, change, *, has_written=False):
        serve, pending = QueryDataService.serve, [change]

        async def interrupted(service, request):
            if pending and isinstance(request, kind) and bool(service.written) == has_written:
                await pending.pop()()
                for collection in list(self.node.catalog.by_id.values()):
                    await self.node.gateway.pending_fences.complete(collection)
            return await serve(service, request)

        self._monkeypatch.setattr(QueryDataService, "serve", interrupted)

    async def results(self, text):
        return (await self.run(text))["results"]


@pytest.fixture
async def race(tmp_path, monkeypatch):
    async with five_nodes(tmp_path) as (_, nodes):
        race = Race(nodes, monkeypatch)
        assert not await race.batch({"rebuilt/k0": {"n": 100}} | {f"live/{key}": row for key, row in LIVE.items()})
        yield race


async def test_an_atomic_write_starts_again(race):
    race.before(CommitRequest, race.swap)
    await race.run(INCREMENT)
    assert (await race.rows("previous"), await race.rows("live")) == (LIVE, {"k0": {"n": 101}})


async def test_a_large_write_starts_again_if_its_collection_is_renamed_while_it_stages(race, monkeypatch):
    monkeypatch.setattr(committer, "WRITES_MAX", 4)
    finish, pending = LargeTransaction.finish, [race.swap]

    async def interrupted(large):
        if pending:
            await pending.pop()()
            for collection in list(race.node.catalog.by_id.values()):
                await race.node.gateway.pending_fences.complete(collection)
        await finish(large)

    monkeypatch.setattr(LargeTransaction, "finish", interrupted)
    await race.run(INCREMENT)
    assert (await race.rows("previous"), await race.rows("live")) == (LIVE, {"k0": {"n": 101}})


async def test_a_write_in_parts_follows_a_rename_and_ends_at_a_truncate(race, monkeypatch):
    monkeypatch.setattr(committer, "WRITES_MAX", 8)
    between_parts = partial(race.before, CommitRequest, has_written=True)
    between_parts(race.swap)
    await race.run(FILL, in_batches=True)
    assert await race.results("RETURN [LENGTH(previous), LENGTH(live)]") == [[2512, 1]]

    between_parts(race.truncate)
    assert (await refused(race.run(FILL, in_batches=True), ErrorCode.QUERY_FAILED)).fields["writes_executed"]
    assert await race.rows("live") == {}


async def test_an_update_in_parts_changes_each_document_of_a_renamed_collection_once(race, monkeypatch):
    monkeypatch.setattr(committer, "WRITES_MAX", 1000)
    await race.run(FILL)
    race.before(CommitRequest, race.swap, has_written=True)
    await race.run("FOR d IN live UPDATE d WITH {n: d.n + 1} IN live", idempotency_key="key", in_batches=True)
    total = sum(range(1, 13)) + sum(range(2, 2502))
    assert await race.results("RETURN SUM(FOR d IN previous RETURN d.n)") == [total]
    assert await race.rows("live") == {"k0": {"n": 100}}


async def test_fragments_read_the_collection_of_their_query(race):
    race.before(Gather, race.swap)
    found = await race.results("FOR d IN live COLLECT AGGREGATE id = MIN(d._id), n = SUM(d.n) RETURN [id, n]")
    assert found == [["live/k0", 66]]
    assert await race.rows("previous") == LIVE
