"""Workers that all claim the oldest free job take turns, however they send the statement."""

from __future__ import annotations

import asyncio
import secrets
from uuid import UUID

import pytest

from themis import AsyncThemisClient
from themis_server.coordinator.inline.executor import InlineExecutor
from themis_server.coordinator.writes.committer import Committer
from themis_server.gateway.transactions import contender
from themis_server.shard.proposals.lock_queue import LockQueue
from themis_server.statemachine.commands.command import Mutate

pytestmark = pytest.mark.asyncio(loop_scope="module")

WORKERS, CLAIMS = 4, 60
CLAIM = "FOR j IN jobs FILTER j.state == 'free' SORT j.at LIMIT 1 UPDATE j WITH {state: 'taken'} IN jobs RETURN NEW.at"
SENDERS = {
    "plain": lambda db: db.query(CLAIM),
    "atomic": lambda db: db.with_options(atomic=True).query(CLAIM),
    "key": lambda db: db.with_options(query_idempotency_key=secrets.token_hex()).query(CLAIM),
    "transaction": lambda db: db.run_transaction(lambda tx: tx.query(CLAIM)),
}


async def fill(db, placement):
    await db.create_namespace(db.namespace, placement=placement)
    await db.query("FOR at IN 1..@count INSERT {state: 'free', at} INTO jobs", count=CLAIMS + 2 * WORKERS)
    await db.create_index("jobs", ["state", "at"], wait=True)


@pytest.mark.parametrize(("sender", "placement"), [*[(one, "hashed") for one in SENDERS], ("key", "colocated")])
async def test_no_claim_is_overtaken_without_end(inline_endpoint, sender, placement):
    async def work():
        while (before := len(claimed)) < CLAIMS:
            (job,) = await SENDERS[sender](db)
            overtaken.append(len(claimed) - before)
            claimed.append(job)

    has_keys = sender not in ("plain", "atomic")
    async with AsyncThemisClient(inline_endpoint, f"{sender}-{placement}", idempotency_keys=has_keys) as db:
        await fill(db, placement)
        claimed, overtaken = [*await SENDERS[sender](db)], []
        await asyncio.gather(*[work() for _ in range(WORKERS)])
    assert sorted(claimed) == list(range(1, len(claimed) + 1))
    assert max(overtaken) <= 10 * WORKERS


@pytest.mark.parametrize("is_inline", [True, False])
async def test_a_claim_that_would_lose_every_race_loses_only_three(inline_endpoint, is_inline, monkeypatch):
    """Before each of its commits a rival removes the job, or waits for a lock. The schema rules out plain writes."""
    commit, queue, blocked, rivals = Committer.commit, LockQueue.propose_when_free, asyncio.Event(), []

    async def observed_queue(locks, command, *rest):
        if isinstance(command, Mutate):
            blocked.set()
        return await queue(locks, command, *rest)

    async def overtaken_commit(committer, request, provenance):
        blocked.clear()
        rivals.append(asyncio.create_task(db.collection("jobs").delete(str(UUID(bytes=request.writes[0].uuid)))))
        rivals[-1].add_done_callback(lambda _: blocked.set())
        await blocked.wait()
        return await commit(committer, request, provenance)

    async with AsyncThemisClient(inline_endpoint, f"loser-{is_inline:d}", model="document") as db:
        await fill(db, "hashed")
        await db.set_schema("jobs", {"properties": {"at": {"type": "integer"}}})
        assert await db.query(CLAIM) == [1]
        if not is_inline:
            monkeypatch.setattr(InlineExecutor, "history", lambda *_: None)
        monkeypatch.setattr(contender, "LEASE_MS", 16_000)
        monkeypatch.setattr(LockQueue, "propose_when_free", observed_queue)
        monkeypatch.setattr(Committer, "commit", overtaken_commit)
        rows = await db.query(CLAIM)
        await asyncio.gather(*rivals)
    assert (rows, not rows.stats.memory_bytes_max) == ([5], is_inline)
