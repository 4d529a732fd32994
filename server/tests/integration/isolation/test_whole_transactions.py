"""On a single node, a default query sees a transaction entirely or not at all, whichever way it reads."""

from __future__ import annotations

import asyncio
from contextlib import asynccontextmanager
from random import Random
from unittest.mock import Mock

import pytest
import pytest_asyncio

from server.tests.unit.inprocess import uuid
from themis import AsyncThemisClient
from themis_server.coordinator.inline import store as inline_store
from themis_server.coordinator.inline.executor import InlineExecutor
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.recovery import TransactionRecovery
from themis_server.shard import replica
from themis_server.shard.node_guard import NodeGuard
from themis_server.shard.snapshots import views as snapshot_views
from themis_server.statemachine.commands.command import Resolve

pytestmark = pytest.mark.asyncio(loop_scope="module")

KEYS = [uuid(number) for number in range(1, 13)]
READS = {
    "scan": "FOR a IN accounts RETURN a.round",
    "index": "FOR a IN accounts FILTER a.round >= 0 RETURN a.round",
    "index entry": "FOR a IN accounts FILTER a.bank == 'b' RETURN a.round",
    "ordered index": "FOR a IN accounts SORT a.round DESC LIMIT 20 RETURN a.round",
    "unique index": "FOR n IN 0..11 FOR a IN accounts FILTER a.number == n RETURN a.round",
    "keys": f"FOR a IN DOCUMENT(accounts, {KEYS}) RETURN a.round",
    "three keys": f"LET r = {KEYS[:3]}[* RETURN DOCUMENT(accounts, CURRENT).round] FOR n IN 0..11 RETURN r[n % 3]",
    "join": "FOR o IN owns FOR a IN accounts FILTER a._id == o._to RETURN a.round",
    "traversal": f"FOR a IN OUTBOUND 'accounts/{KEYS[0]}' owns RETURN a.round",
    "count": "FOR a IN accounts RETURN a.number % 2 ? a.round : LENGTH(entries) / 4",
    "full text": "FOR a IN accounts SEARCH ANALYZER(a.word == CONCAT('r', LENGTH(entries) / 4), 'text_en') "
    "SORT BM25(a) RETURN a.round",
}
"""Each returns the number of the last transaction once for each account."""


class Bank:
    """Each transaction gives all accounts its number, and adds four entries."""

    def __init__(self, db: AsyncThemisClient) -> None:
        self.db, self.round = db, 0

    async def advance(self) -> None:
        async with self.db.transaction() as tx:
            for number, key in enumerate(KEYS):
                account = {"round": self.round + 1, "number": number, "bank": "b", "word": f"r{self.round + 1}"}
                await tx.collection("accounts").put(key, account)
            for number in range(4):
                await tx.collection("entries").put(f"e{self.round}-{number}", {})
        self.round += 1


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def bank(inline_endpoint):
    async with AsyncThemisClient(inline_endpoint, "bank", model="document") as db:
        await (bank := Bank(db)).advance()
        await db.create_collection("owns", "graph")
        await db.query(
            "FOR key IN @keys INSERT {_from: @first, _to: CONCAT('accounts/', key)} INTO owns",
            keys=KEYS,
            first=f"accounts/{KEYS[0]}",
        )
        await db.create_index("accounts", ["round"])
        await db.create_index("accounts", ["bank"])
        await db.create_index("accounts", ["number"], unique=True)
        yield bank


@pytest.fixture(params=["worker", "inline"])
def executor(request, monkeypatch):
    if request.param == "worker":
        monkeypatch.setattr(InlineExecutor, "history", lambda *_: None)
    return request.param


@asynccontextmanager
async def half_resolved(write):
    """Commit a transaction, and resolve none of its intents until the block ends.

    Barriers do not wait for them, as if they had been prepared just after the barrier.
    """
    transact, resume = Shards.transact, asyncio.Event()

    async def delayed(shards, commands, *rest):
        if any(isinstance(command, Resolve) for _, command in commands):
            await resume.wait()
        return await transact(shards, commands, *rest)

    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setattr(Shards, "transact", delayed)
        monkeypatch.setattr(TransactionRecovery, "resolve_once", lambda _: asyncio.sleep(0))
        try:
            await write()
            monkeypatch.setattr(replica, "blocking_intents", lambda *_: [])
            yield
        finally:
            resume.set()


@pytest.mark.parametrize("read", READS)
async def test_a_transaction_that_is_half_resolved_is_seen_whole(bank, executor, read):
    for _ in range(3):  # fills the caches
        assert await bank.db.query(READS[read]) == [bank.round] * len(KEYS)
    async with half_resolved(bank.advance):
        rows = await bank.db.query(READS[read])
    assert rows == [bank.round] * len(KEYS)
    if read != "full text":
        assert bool(rows.stats.memory_bytes_max) == (executor == "worker")


@pytest.mark.parametrize("reads_written", [False, True])
async def test_lookups_pay_only_for_the_intents_on_their_keys(bank, reads_written, monkeypatch):
    async def mark():
        await bank.db.query("FOR key IN @keys UPDATE key WITH {mark: true} IN notes", keys=KEYS[2:])

    text = "LET first = DOCUMENT(notes, @first) RETURN [first[*].mark, DOCUMENT(notes, @then)[*].mark]"
    params = {"first": KEYS[:1], "then": KEYS[2:] if reads_written else KEYS[1:2]}
    await bank.db.collection("notes").put_many({key: {"mark": False} for key in KEYS})
    for _ in range(3):
        await bank.db.query(text, params)
    async with half_resolved(mark):
        monkeypatch.setattr(inline_store, "with_committed", overlay := Mock(wraps=inline_store.with_committed))
        monkeypatch.setattr(NodeGuard, "has_passed", lambda *_: False)  # no background write counts
        assert await bank.db.query(text, params) == [[[False], [reads_written] * len(params["then"])]]
    assert overlay.called == reads_written


async def test_a_column_file_is_read_with_the_whole_transaction(bank, tmp_path_factory):
    async def mark():
        await bank.db.query("FOR n IN 1..20 UPDATE CONCAT('k', n) WITH {marked: 1} IN large")

    text = "FOR d IN large COLLECT AGGREGATE marked = SUM(d.marked) RETURN marked + 0 * RAND()"
    await bank.db.collection("large").put_many({f"k{number}": {"marked": 0} for number in range(10_000)})
    earlier = set(tmp_path_factory.getbasetemp().glob("node*/columns/*"))
    async with asyncio.timeout(60):
        while len(set(tmp_path_factory.getbasetemp().glob("node*/columns/*")) - earlier) < 2:  # with its manifest
            assert await bank.db.query(text) == [0]
    async with half_resolved(mark):
        assert await bank.db.query(text) == [20]


@pytest.mark.parametrize("has_files", [True, False])
async def test_the_batches_of_a_cursor_agree_without_a_free_snapshot(bank, has_files, monkeypatch):
    monkeypatch.setattr(snapshot_views, "VIEWS_MAX", 0)
    if not has_files:
        monkeypatch.setattr(ReadSession, "snapshot_shards", lambda _: {})
    text = f"FOR key IN {KEYS} RETURN [DOCUMENT(accounts, key).round, LENGTH(entries) / 4]"
    first, rows = bank.round, []
    async for row in bank.db.with_options(batch_size=2).stream(text):
        rows.append(row)
        await bank.advance()
    assert rows == [[first, first]] * len(KEYS)


async def test_readers_beside_steady_transactions_see_only_whole_ones(bank, executor):
    async def write():
        while not readers.done():
            await bank.advance()

    async def read(random):
        for name in random.sample([*READS] * 2, 2 * len(READS)):
            acknowledged, rows = bank.round, await bank.db.query(READS[name])
            assert rows == rows[:1] * len(KEYS), name
            assert rows[0] >= acknowledged, name

    readers = asyncio.gather(*[read(Random(seed)) for seed in range(2)])
    await write()
    await readers
