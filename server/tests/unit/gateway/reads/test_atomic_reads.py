"""Reads of several requests to shards, between which a transaction commits."""

from __future__ import annotations

import json

import pytest

from server.tests.unit.gateway.transactions.test_unique import PUT, commit
from server.tests.unit.inprocess import InProcess, urn
from themis_server.gateway.request.context import RequestContext
from themis_server.shard.consistency.fractures import FractureDetector
from themis_server.shard.consistency.read_guard import STRONG, Level
from themis_server.statemachine.transactions.read_stamps import ReadStamp
from themis_server.storage import values


@pytest.mark.parametrize(("transactions", "levels"), [(0, 1), (1, 2), (2, 3), (9, 4)])
@pytest.mark.parametrize("other", [2, 3, 4, 5, 6])  # some share the shard of the first
async def test_a_read_is_repeated_until_it_has_whole_transactions(other, transactions, levels):
    async with InProcess() as node:
        await node.go_by_newest_rules()
        await commit(node, (PUT, 1, {"round": 0}), (PUT, other, {"round": 0}))
        seen = []

        async def read(consistency):
            seen.append(consistency.level)
            first, provenance = await node.batches.read(RequestContext(consistency), [urn(1)])
            if len(seen) <= transactions:
                await commit(node, (PUT, 1, {"round": len(seen)}), (PUT, other, {"round": len(seen)}))
            second, more = await node.batches.read(RequestContext(consistency), [urn(other)])
            provenance.merge(more)
            return [json.loads(values.document_of(stored))["round"] for _, stored, _ in first + second], provenance

        rounds, _ = await node.gateway.atomic_reads.read(STRONG, read)

        assert rounds == [min(transactions, 3)] * 2
        assert seen == [Level.STRONG, Level.STRONG, Level.STRONG, Level.SNAPSHOT][:levels]


@pytest.mark.parametrize(("group", "epoch", "is_whole"), [(1, 4, True), (1, 5, True), (1, 6, False), (2, 6, False)])
def test_a_read_of_ranges_that_moved_during_the_statement_is_not_trusted(group, epoch, is_whole):
    assert FractureDetector({1: 5}, rereads=False).accepts([ReadStamp(group, epoch, 10, [], [])]) == is_whole
