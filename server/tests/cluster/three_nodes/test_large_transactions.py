"""A statement that is too large for one log entry is whole for every reader, whichever node is killed and when."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import chain, cycle, groupby
from typing import Any

import httpx
import pytest

from server.tests.cluster.harness import Cluster, until
from themis import ForeignKeyDefinition, ThemisClient
from tools.cluster.state import NodeState

pytestmark = [pytest.mark.slow, pytest.mark.timeout(300)]

ROWS = 12_000
LOAD = f"FOR n IN 1..{ROWS} INSERT {{_key: TO_STRING(n), serial: n, round: 0, owner: 'ann'}} INTO parts"
ADVANCE = "FOR p IN parts UPDATE p WITH {round: p.round + 1, serial: p.serial + 1} IN parts"
"""Each document takes the unique value of the next."""
COUNT = "FOR p IN parts COLLECT round = p.round WITH COUNT INTO n RETURN [round, n]"
SAMPLE = f"FOR n IN 1..20 RETURN DISTINCT DOCUMENT('parts', TO_STRING(n * {ROWS // 20})).round"


def _rows(cluster: Cluster, node: NodeState, query: str) -> list[Any] | None:
    body = {"query": query, "options": {"max_runtime_ms": 120_000, "cache": False}}
    with suppress(httpx.TransportError):
        return cluster.ask(node, "POST", "/query/aql", json=body, timeout_s=150).json().get("results")
    return None


@pytest.fixture(scope="module")
def parts(cluster: Cluster) -> None:
    with ThemisClient([cluster.nodes[0].endpoint], timeout=120) as db:
        db.collection("owners").put("ann", {})
        db.create_collection("parts", "document")
        db.set_schema("parts", {}, foreign_keys=[ForeignKeyDefinition(fields=["owner"], references="owners")])
        db.create_index("parts", ["serial"], unique=True)
    assert _rows(cluster, cluster.nodes[0], LOAD) == []


@pytest.mark.usefixtures("parts")
@pytest.mark.parametrize("victim", [0, 1], ids=["coordinator", "participant"])
@pytest.mark.parametrize("is_committed", [False, True], ids=["staging", "applying"])
def test_a_kill_leaves_all_or_nothing(cluster: Cluster, victim: int, is_committed: bool) -> None:
    first, reader = cluster.nodes[0], cluster.nodes[2]
    cluster.whole()
    [[before, _]] = _rows(cluster, reader, COUNT) or []
    began = _entries(cluster, reader)

    with ThreadPoolExecutor(2) as pool:
        statement = pool.submit(_rows, cluster, first, ADVANCE)
        samples = pool.submit(lambda: [_rows(cluster, reader, SAMPLE) for _ in iter(statement.done, True)])
        if is_committed:
            until(lambda: _weak_round(cluster, first) > before or statement.done(), "the first piece", 120)
        else:
            until(lambda: _entries(cluster, reader) > began + 10, "staged rows", 120)
        cluster.kill(cluster.nodes[victim])
        is_acknowledged = statement.result() == []
    until(lambda: _rows(cluster, reader, COUNT), "the outcome", 120)
    [[after, count]] = _rows(cluster, reader, COUNT) or []
    cluster.start(cluster.nodes[victim])

    assert all(sample in (None, [before], [after]) for sample in samples.result())
    assert count == ROWS
    assert after == before + 1 if is_committed or is_acknowledged else after in (before, before + 1)
    assert _rows(cluster, reader, f"FOR p IN parts FILTER p.serial == {after + 1} RETURN p._key") == ["1"]
    until(lambda: _rows(cluster, reader, "UPDATE '1' WITH {seen: true} IN parts") == [], "released locks", 60)


@pytest.mark.usefixtures("parts")
def test_every_kind_of_read_is_whole_and_succeeds_meanwhile(cluster: Cluster) -> None:
    cluster.whole()
    [[before, _]] = _rows(cluster, cluster.nodes[0], COUNT) or []
    keys = [str(n) for n in range(1, ROWS, ROWS // 20)]

    def in_transaction(db: ThemisClient) -> list[int]:
        return db.run_transaction(lambda tx: [tx.query(SAMPLE)[0], tx.query(COUNT)[0][0]], read_only=True)

    reads = [
        lambda db: [part["round"] for part in db.collection("parts").get_many(keys)],
        lambda db: db.query(SAMPLE),
        lambda db: [number for number, _ in db.query(COUNT)],
        lambda db: [number for number, _ in db.with_options(consistency="snapshot").query(COUNT)],
        lambda db: db.query("FOR p IN parts FILTER p.serial >= 100 && p.serial < 400 RETURN p.round"),
        lambda db: db.query("FOR o IN owners FOR p IN parts FILTER p.owner == o._key RETURN DISTINCT p.round"),
        in_transaction,
    ]

    def rounds(read: Callable[[ThemisClient], list[int]], node: NodeState) -> list[list[int]]:
        with ThemisClient([node.endpoint], timeout=120) as db:
            return [sorted(set(read(db))) for _ in chain(iter(statement.done, True), ["afterwards"])]

    with ThreadPoolExecutor(len(reads) + 1) as pool:
        statement = pool.submit(_rows, cluster, cluster.nodes[0], ADVANCE)
        for seen in list(pool.map(rounds, reads, cycle(cluster.nodes))):
            assert [found for found, _ in groupby(seen)] in ([[before], [before + 1]], [[before + 1]])
    assert statement.result() == []


def _entries(cluster: Cluster, node: NodeState) -> float:
    return cluster.metric(node, "themis_log_batch_entries_sum")  # the retained ones fall when a log is compacted


def _weak_round(cluster: Cluster, node: NodeState) -> int:
    body = {"query": "FOR p IN parts LIMIT 1 RETURN p.round", "options": {"consistency": "eventual", "cache": False}}
    return cluster.ask(node, "POST", "/query/aql", json=body, timeout_s=60).json()["results"][0]
