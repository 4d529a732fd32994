"""The history and the idempotency keys that the previous release has recorded serve under this one's rules.

Each test has a namespace of its own, in which real nodes of that release have made the same writes.
"""

from __future__ import annotations

import secrets
import uuid
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any, NamedTuple

import pytest

import themis
from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.test_stored_before import SHARDS, has_gone_on
from themis.errors import ApiError
from themis_server.api.calls.call import _GENERATED_PREFIX
from themis_server.api.parsers.document_requests import parse_key
from tools import previous
from tools.waiting import wait_for

pytestmark = pytest.mark.slow

_NAMESPACES = ("listed", "undone", "merged", "reverted", "copied", "followed", "replayed", "erased")
_KEYS = [f"d{n}" for n in range(12)]
_RAISE = "FOR d IN docs FILTER d._key LIKE 'd%' UPDATE d WITH {price: d.price + 100} IN docs"

State = dict[str, dict[str, Any]]


class Step(NamedTuple):
    write_id: str
    before: State
    after: State


class Keyed(NamedTuple):
    method: str
    path: str
    body: Any
    key: str


@dataclass
class Past:
    """What was written in a namespace, oldest first."""

    cluster: Cluster
    db: themis.Database
    steps: dict[str, Step] = field(default_factory=dict)
    answers: list[tuple[Keyed, tuple[Any, ...]]] = field(default_factory=list)
    position: str = ""
    """Of the change feed, after the first step."""
    filled_at: datetime | None = None
    """A time between the first two steps."""

    def state(self, collection: str = "docs") -> State:
        return dict(self.db.query("FOR d IN @@c RETURN [d._key, UNSET(d, '_key', '_id', '_rev')]", {"@c": collection}))

    def send(self, request: Keyed) -> tuple[tuple[Any, ...], bool]:
        """Return what a write was told, and whether that was a replay."""
        node, headers = self.cluster.nodes[0], {"Idempotency-Key": request.key}
        answer = self.cluster.ask(node, request.method, request.path, json=request.body, headers=headers)
        body = answer.raise_for_status().json()
        if request.path == "/query/aql":
            told = body["extra"]["stats"]["write_id"], body["results"]
        else:
            told = answer.headers["Themis-Write-Id"], body
        return told, answer.headers.get("Idempotency-Replayed") == "true"

    def write(self, name: str, method: str, path: str, body: Any = None, *, is_generated: bool = True) -> None:
        """Make a step, with a key as an SDK generates it, or with one of the caller's."""
        key = (_GENERATED_PREFIX + secrets.token_hex(16))[:32] if is_generated else f"key-{uuid.uuid4()}"
        request, before = Keyed(method, path, body, key), self.state() if self.steps else {}
        told, _ = self.send(request)
        self.answers.append((request, told))
        self.steps[name] = Step(told[0], before, self.state())

    def entity(self, key: str) -> str:
        return f"/namespaces/{self.db.namespace}/collections/docs/entities/{key}"

    def item(self, key: str, document: Any) -> dict[str, Any]:
        urn = f"urn:themis:document:{self.db.namespace}:docs:{parse_key(key).uuid}"
        return {"urn": urn, "name": key, "doc": document}

    def run(self, name: str, query: str, *, is_generated: bool = True) -> None:
        body = {"namespace": self.db.namespace, "query": query}
        self.write(name, "POST", "/query/aql", body, is_generated=is_generated)

    def finished(self, undo: Any) -> Any:
        undo = self.db.admin.get_undo(undo.job_id, max_wait_ms=20_000)
        assert undo.state == "done", undo
        return undo


def _covering_time(past: Past) -> datetime | None:
    """Return the present time, if a restore point has all writes up to it."""
    now = datetime.now(UTC)
    try:
        preview = past.db.admin.revert_writes(to=now, dry_run=True)
    except ApiError as error:
        if error.code != "history_unavailable":
            raise
        return None
    return None if preview.collections or preview.notes else now


def _fill(past: Past) -> None:
    past.db.admin.create_namespace(past.db.namespace, placement="hashed")
    items = [past.item(key, {"price": n, "tag": "a"}) for n, key in enumerate(_KEYS)]
    past.write("batch", "POST", "/batch/put", {"items": items})
    past.position = past.db.collection("docs").changes().position


def _change(past: Past) -> None:
    past.write("replace", "PUT", past.entity("d0"), {"price": 50, "tag": "b"})
    past.write("insert", "PUT", past.entity("new"), {"price": 1}, is_generated=False)
    past.run("statement", _RAISE, is_generated=False)
    operations = [{"op": "put", **past.item(key, {"price": -1})} for key in _KEYS[1:6]]
    past.write("transaction", "POST", "/transactions", {"operations": operations})
    past.write("patch", "PATCH", past.entity("d6"), {"tag": "c"})
    past.write("delete", "DELETE", past.entity("d7"))


def _change_meanwhile(past: Past) -> None:
    """Write through a node of this release, under the old rules."""
    past.write("unfinalized patch", "PATCH", past.entity("d9"), {"tag": "d"})
    past.run("unfinalized statement", "FOR k IN ['d9', 'd10', 'd11'] UPDATE k WITH {tag: 'e'} IN docs")


def _change_again(past: Past) -> None:
    """Write the same documents, and the deleted one, under the new rules."""
    past.write("later patch", "PATCH", past.entity("d0"), {"tag": "later"})
    past.run("later statement", "FOR d IN docs UPDATE d WITH {seen: true} IN docs")
    past.write("later insert", "PUT", past.entity("d7"), {"price": 70})
    past.write("later delete", "DELETE", past.entity("new"))


@pytest.fixture(scope="module", params=[pytest.param(1, marks=pytest.mark.core), 3], ids=["single", "replicated"])
def pasts(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Past]]:
    plan = {"nodes": request.param, "shards": SHARDS, "program": str(previous.prepare().program)}
    with Cluster.formed(tmp_path_factory.mktemp("history"), **plan) as cluster, ExitStack() as stack:
        endpoints = [node.endpoint for node in cluster.nodes]
        made = {
            name: Past(cluster, stack.enter_context(themis.connect(endpoints, namespace=name, timeout=60)))
            for name in _NAMESPACES
        }
        for past in made.values():
            _fill(past)
        filled_at = wait_for(lambda: _covering_time(made[_NAMESPACES[-1]]), "a restore point", 60)
        for past in made.values():
            past.filled_at = filled_at
            _change(past)
        assert made["erased"].db.admin.erase_history("docs", "d7").found

        for node in cluster.nodes:
            cluster.stop(node)
            cluster.install(node)
            cluster.start(node)
            cluster.whole()
            if node is cluster.nodes[0]:
                for past in made.values():
                    _change_meanwhile(past)
                until(lambda: cluster.admin("verify-shards", "--checksums").returncode == 0, "equal replicas", 60)
        until(lambda: cluster.admin("upgrade", "finalize").returncode == 0, "the upgrade to be finalized")
        until(lambda: all(map(has_gone_on, cluster.nodes)), "the newer rules in every shard")
        yield made


def _counts(step: Step) -> tuple[int, int, int]:
    before, after = step.before, step.after
    updated = [key for key in before.keys() & after.keys() if before[key] != after[key]]
    return len(after.keys() - before.keys()), len(updated), len(before.keys() - after.keys())


def test_writes_of_both_releases_are_listed_in_order(pasts: dict[str, Past]) -> None:
    past = pasts["listed"]
    _change_again(past)
    expected = [(step.write_id, True, _counts(step)) for step in reversed(past.steps.values())]

    def listed(**options: Any) -> list[tuple[Any, ...]]:
        found, following = [], None
        while True:
            page = past.db.admin.list_writes(page=following, **options)
            for write in page.items:
                (counts,) = write.collections
                found.append((write.write_id, write.complete, (counts.inserted, counts.updated, counts.deleted)))
            if (following := page.next_page) is None:
                return found

    assert listed() == expected
    assert listed(min_documents=5) == [one for one in expected if sum(one[2]) >= 5]


def test_each_write_is_undone_in_turn_and_an_undo_is_undone(pasts: dict[str, Past]) -> None:
    past = pasts["undone"]
    _change_again(past)

    for name, step in reversed(past.steps.items()):
        undo = past.finished(past.db.admin.undo_write(step.write_id))
        assert past.state() == step.before, name

    past.finished(past.db.admin.undo_write(undo.write_id))
    assert past.state() == past.steps["batch"].after


def test_an_undo_keeps_the_later_edits_of_both_releases(pasts: dict[str, Past]) -> None:
    past = pasts["merged"]
    _change_again(past)
    past.write("later price", "PATCH", past.entity("d8"), {"price": 0})
    expected = past.state()
    for key in ("d0", "d6", "d9", "d10", "d11"):
        expected[key]["price"] -= 100

    undo = past.finished(past.db.admin.undo_write(past.steps["statement"].write_id, skip_conflicts=True))

    assert past.state() == expected
    assert sorted(one.key for one in undo.conflicts) == ["d1", "d2", "d3", "d4", "d5", "d7", "d8"]


def test_a_revert_returns_to_a_restore_point_of_the_previous_release(pasts: dict[str, Past]) -> None:
    past = pasts["reverted"]
    _change_again(past)
    latest = past.state()

    revert = past.finished(past.db.admin.revert_writes(to=past.filled_at))
    assert past.state() == past.steps["batch"].after

    past.finished(past.db.admin.undo_write(revert.write_id))
    assert past.state() == latest
    past.finished(past.db.admin.revert_writes(before=past.steps["replace"].write_id))
    assert past.state() == past.steps["batch"].after


def test_a_copy_has_the_state_of_such_a_point(pasts: dict[str, Past]) -> None:
    past = pasts["copied"]
    _change_again(past)

    job = past.db.admin.copy_from_history("then", to=past.filled_at, collection="docs").job_id

    until(lambda: past.db.admin.get_job(job).state == "done", "the copy", 60)
    assert past.state("then") == past.steps["batch"].after


def _body(document: Any) -> dict[str, Any] | None:
    return document and {name: value for name, value in document.items() if not name.startswith("_")}


def test_a_feed_delivers_every_revision_with_the_one_before_it(pasts: dict[str, Past]) -> None:
    past = pasts["followed"]
    _change_again(past)
    expected: dict[str, list[tuple[Any, Any]]] = {}
    for _, before, after in list(past.steps.values())[1:]:
        for key in before | after:
            if before.get(key) != after.get(key):
                expected.setdefault(key, []).append((before.get(key), after.get(key)))

    for since in (past.position, past.filled_at):
        found: dict[str, list[tuple[Any, Any]]] = {}
        for change in past.db.collection("docs").changes(since=since, follow=False):
            found.setdefault(change.key, []).append((_body(change.before), _body(change.document)))
        assert found == expected, since


def test_every_idempotency_key_replays_its_answer_and_writes_nothing(pasts: dict[str, Past]) -> None:
    past = pasts["replayed"]

    def replay() -> None:
        state, listed = past.state(), past.db.admin.list_writes().items
        for request, told in past.answers:
            assert past.send(request) == (told, True), request
        assert (past.state(), past.db.admin.list_writes().items) == (state, listed)

    replay()
    _change_again(past)
    replay()


def test_what_either_release_has_erased_never_comes_back(pasts: dict[str, Past]) -> None:
    past = pasts["erased"]
    past.write("later delete", "DELETE", past.entity("d1"))
    assert past.db.admin.erase_history("docs", "d1").found

    revert = past.finished(past.db.admin.revert_writes(to=past.filled_at, skip_conflicts=True))

    assert [one.kind for one in revert.conflicts] == ["erased"] * 2
    assert past.state() == {key: body for key, body in past.steps["batch"].after.items() if key not in ("d1", "d7")}
    changes = past.db.collection("docs").changes(since=past.position, follow=False)
    assert not [one for one in changes if one.key in ("d1", "d7") and (one.before or one.document)]
