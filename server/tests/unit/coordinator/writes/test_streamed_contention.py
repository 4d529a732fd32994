"""A statement that streams its writes gets its turn at a document that others keep writing."""

from __future__ import annotations

import pytest

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.inprocess import InProcess


@pytest.mark.parametrize("key", [None, "once"])
@pytest.mark.parametrize("options", ["", "OPTIONS {ignoreErrors: true}"])
async def test_a_streamed_update_that_would_lose_every_race_loses_only_three(options, key):
    async def rival(request):
        is_reserved = any(one.is_reservation for replica in replicas for one in replica.view.intents)
        if is_commit(request) and not is_reserved:
            await db.query("FOR d IN items FILTER d._key == 'k1' UPDATE d WITH {n: d.n + 100} IN items")

    async with InProcess() as node:
        db, replicas = Database(node), node.replicas.by_shard.values()
        await db.query("FOR n IN 1..9 INSERT {_key: CONCAT('k', n), n: 0} INTO items")
        text = f"FOR d IN items UPDATE d WITH {{n: d.n + 1}} IN items {options}"
        await db.query(text, writes_max=2, on_request=rival, idempotency_key=key)
        assert (await db.query("FOR d IN items SORT d._key RETURN d.n")).rows == [301] + [1] * 8
