"""Each kind of write is delivered again after it was taken back, and again after that was undone."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime
from uuid import NAMESPACE_OID, uuid5

import pytest

import themis
from server.tests.conformance import SpecClient
from server.tests.process import Fleet, Node
from tools.waiting import wait_for

pytestmark = pytest.mark.medium


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("replays")) as fleet:
        yield fleet.start()
        fleet.check_logs()


def writes_of(node: Node, db, namespace: str):
    """Return functions that each send one write under its own key."""
    docs = db.collection("docs")

    def send(operation, member, key, **members):
        urns = [f"urn:themis:document:{namespace}:docs:{uuid5(NAMESPACE_OID, key + one)}" for one in "ab"]
        body = {member: [{"urn": urn, "doc": {}, **members} for urn in urns]}
        return SpecClient(node.port).call(operation, body, headers={"Idempotency-Key": key}).json()

    return {
        "put": lambda key: docs.put("put", {"n": 1}, idempotency_key=key),
        "patch": lambda key: docs.patch("patched", {"n": 1}, idempotency_key=key),
        "delete": lambda key: docs.delete("deleted", idempotency_key=key),
        "insert": lambda key: docs.insert({"n": 1}, idempotency_key=key),
        "update": lambda key: docs.update("updated", inc={"n": 1}, idempotency_key=key),
        "batch": lambda key: send("batchPut", "items", key),
        "statement": lambda key: db.query("INSERT {_key: 'q'} INTO docs", idempotency_key=key),
        "script": lambda key: db.run_script("INSERT {_key: 's'} INTO docs", idempotency_key=key),
        "transaction": lambda key: send("commitTransaction", "operations", key, op="put"),
    }


def codes_of(write, key: str) -> set[str]:
    try:
        reply = write(key)
    except themis.Conflict as error:
        return {error.code}
    problems = [reply, *[item.get("error", {}) for item in reply.get("items", ())]] if isinstance(reply, dict) else []
    return {problem["code"] for problem in problems if "code" in problem}


def finished(db, undo) -> str:
    while undo.state == "running":
        undo = db.admin.get_undo(undo.job_id, max_wait_ms=10_000)
    assert undo.state == "done", undo
    return undo.write_id


def covering_time(db) -> datetime | None:
    try:
        preview = db.admin.revert_writes(to=(now := datetime.now(UTC)), dry_run=True)
    except themis.ApiError as error:
        if error.code != "history_unavailable":
            raise
        return None
    return None if preview.collections else now


@pytest.mark.parametrize("way", ["undo", "revert"])
def test_a_write_is_acknowledged_again_only_while_it_is_in_force(node: Node, way: str) -> None:
    def replay() -> dict[str, set[str]]:
        before = db.query("FOR d IN docs SORT d._key RETURN d")
        codes = {name: codes_of(write, f"{way}-{name}") for name, write in writes.items()}
        assert db.query("FOR d IN docs SORT d._key RETURN d") == before
        return codes

    with themis.connect(node.endpoint, namespace=way) as db:
        fill = "FOR k IN ['patched', 'deleted', 'updated'] INSERT {_key: k, n: 0} INTO docs"
        earlier, writes = db.query(fill, idempotency_key=f"{way}-earlier").stats.write_id, writes_of(node, db, way)
        then = wait_for(lambda: covering_time(db), "a restore point")
        assert not any([codes_of(write, f"{way}-{name}") for name, write in writes.items()])
        if way == "undo":
            newest = SpecClient(node.port).call("listWrites", namespace=way, expect=200).json()["items"][: len(writes)]
            undos = [finished(db, db.admin.undo_write(one["write_id"])) for one in newest]
        else:
            undos = [finished(db, db.admin.revert_writes(to=then))]
        assert replay() == {name: {"write_undone"} for name in writes}
        assert db.query(fill, idempotency_key=f"{way}-earlier").stats.write_id == earlier
        for undo in undos:
            finished(db, db.admin.undo_write(undo))
        assert replay() == {name: set() for name in writes}
