"""Concurrent first executions on a node that lacks some shards."""

from __future__ import annotations

import asyncio
from unittest.mock import Mock

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.query_cluster import five_nodes
from themis_server.query import planning


@pytest.mark.medium
async def test_new_statements_are_planned_once_each_and_need_no_worker(tmp_path, monkeypatch):
    async with five_nodes(tmp_path) as (cluster, nodes):
        database = Database(nodes[0].node, *cluster.nodes.values())
        await database.batch({f"notes/k{n}": {"n": n} for n in range(10)})
        monkeypatch.setattr(planning, "_build_plan", build := Mock(wraps=planning._build_plan))
        texts = [f"LET first{n % 5} = DOCUMENT(notes, @key) RETURN first{n % 5}.n" for n in range(300)]
        results = await asyncio.gather(*[nodes[4].run(text, {"key": f"k{n % 10}"}) for n, text in enumerate(texts)])
        assert [one["results"] for one in results] == [[n % 10] for n in range(300)]
        assert (nodes[4].count("brief"), build.call_count) == (300, 5)
