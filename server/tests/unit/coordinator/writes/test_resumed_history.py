"""A query that is resumed under its idempotency key is one write, which the history has whole or refuses."""

import pytest

from server.tests.unit.coordinator.query_cluster import five_nodes
from server.tests.unit.coordinator.test_transaction_queries import App
from server.tests.unit.gateway.history.test_history_reader import close, collect, maintain
from server.tests.unit.inprocess import refused
from themis_server.coordinator.writes import committer
from themis_server.coordinator.writes.committer import Committer
from themis_server.errors import ErrorCode, outcome_unknown
from themis_server.statemachine.history_commands import TrimHistory

pytestmark = pytest.mark.medium

ROWS = 1010
"""Two batches."""


@pytest.mark.parametrize("has_constraint", [False, True])
async def test_a_resumed_query_is_refused_once_its_first_attempt_is_trimmed(tmp_path, monkeypatch, has_constraint):
    async def lost(*arguments):
        monkeypatch.setattr(Committer, "stream", stream)
        await stream(*arguments)
        raise outcome_unknown("the response was lost")

    def attempt():
        text = f"FOR n IN 1..{ROWS} INSERT {{_key: CONCAT('k', n), n}} INTO docs"
        return node.run(text, idempotency_key="key", in_batches=True)

    async with five_nodes(tmp_path) as (cluster, nodes):
        app, node, stream = App(cluster, nodes, None), nodes[0], Committer.stream
        await app.collection("docs")
        if has_constraint:
            await app.unique("docs", "v")
        monkeypatch.setattr(committer, "WRITES_MAX", 1000)
        monkeypatch.setattr(Committer, "stream", lost)
        await refused(attempt(), ErrorCode.OUTCOME_UNKNOWN)
        await close(node.node)
        node.node.clock.advance(1)
        write_id, history = bytes.fromhex((await attempt())["extra"]["stats"]["write_id"]), node.node.gateway.history
        assert len(await collect(history.of_write(write_id))) == ROWS
        await maintain(node.node, TrimHistory)
        await refused(collect(history.of_write(write_id)), ErrorCode.HISTORY_UNAVAILABLE)
