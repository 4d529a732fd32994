"""The change feed of a real node: server-sent events, every way of deleting, and shutdown."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta, timezone
from typing import Any

import pytest

from server.tests.conformance import SpecClient, check_problem, check_reply, operations, violations
from server.tests.integration.cases import name
from server.tests.process import Fleet, Node
from server.tests.rawhttp import RawConnection, exchange, request
from themis import ThemisClient
from themis_server.api.handlers.changes import STREAMS_MAX
from tools.waiting import wait_for


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("changes")) as fleet:
        yield fleet.start(settings={"limits.connections_per_address_max": 2 * STREAMS_MAX})
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient(node.endpoint) as client:
        yield client


def target(collection: str, query: str = "") -> str:
    return f"/namespaces/default/collections/{collection}/changes/stream?{query}"


class EventStream(RawConnection):
    """A stream, parsed as the HTML standard says."""

    def __init__(self, node: Node, collection: str, query: str = "", headers: dict[str, str] | None = None) -> None:
        super().__init__(node.port)
        self.send(request("GET", target(collection, query), headers=headers or {}))
        self.head = self.reply(head=True)
        self._events = self._parse()

    def _parse(self) -> Iterator[dict[str, Any]]:
        fields: dict[str, Any] = {}
        for chunk in iter(self._chunk, b""):
            for line in chunk.splitlines():
                if line:
                    field, _, value = line.decode().partition(": ")
                    assert field in ("id", "event", "data", "retry"), line
                    fields[field] = value
                    continue
                if "data" in fields:
                    yield {"event": "message", **fields, "data": json.loads(fields["data"])}
                fields = {}

    def next(self, kind: str) -> dict[str, Any]:
        return next(event for event in self._events if event["event"] == kind)


def test_a_stream_delivers_changes_and_resumes_from_the_last_event_id(node: Node, db: ThemisClient) -> None:
    users = db.collection(name())
    users.put("old", {})
    with EventStream(node, users.name) as stream:
        check_reply(operations()["streamChanges"], stream.head)
        stream.next("heartbeat")
        document = b'{\r\n"text":\n\n"a\\n\\nid: x \xe2\x80\xa8"}'
        SpecClient(node.port).call(
            "putByKey", document, namespace="default", collection=users.name, key="a", expect=201
        )
        event = stream.next("message")
    assert not violations({"$ref": "#/components/schemas/ChangeRecord"}, event["data"])
    assert (event["data"]["key"], event["data"]["document"]) == ("a", json.loads(document))
    users.delete("old")
    with EventStream(node, users.name, "since=start", {"Last-Event-ID": event["id"]}) as stream:
        change = stream.next("message")["data"]
    assert (change["type"], change["key"]) == ("delete", "old")


def test_an_idle_stream_has_heartbeats_and_a_drop_ends_it(node: Node, db: ThemisClient) -> None:
    collection = db.create_collection(name(), "document").name
    with EventStream(node, collection, "heartbeat_ms=100") as stream:
        for _ in range(3):
            heartbeat = stream.next("heartbeat")
            assert heartbeat["id"] == heartbeat["data"]["position"]
        db.drop_collection(collection)
        problem = stream.next("problem")["data"]
        assert problem["code"] == "collection_not_found"
        assert not violations({"$ref": "#/components/schemas/Problem"}, problem)
        with pytest.raises(StopIteration):
            stream.next("heartbeat")


def test_the_number_of_streams_is_limited(node: Node, db: ThemisClient) -> None:
    collection = db.create_collection(name(), "document").name
    with ExitStack() as stack:
        for _ in range(STREAMS_MAX):
            assert stack.enter_context(EventStream(node, collection)).head.status == 200
        check_problem(exchange(node.port, request("GET", target(collection))), "too_many_requests")


@pytest.mark.parametrize("model", ["document", "relational", "graph", "vector"])
def test_every_way_of_deleting_names_the_key(db: ThemisClient, model: Any) -> None:
    things = db.collection(name(), model=model)
    document = {"_from": "v/a", "_to": "v/b"} if model == "graph" else {"n": 1}
    things.put_many({key: document for key in ("single", "batch", "query ü")})
    unnamed = db.insert(model, things.name, document)
    with things.changes(follow=True, types=["delete"]) as feed:
        things.delete("single")
        db.batch_delete(model, things.name, ["batch"]).raise_for_errors()
        db.query("FOR d IN @@c REMOVE d IN @@c", {"@c": things.name})
        assert {next(feed).key for _ in range(4)} == {"single", "batch", "query ü", unnamed}


def test_an_expired_document_is_a_delete_with_its_key(db: ThemisClient) -> None:
    sessions = db.collection(name())
    sessions.put("alice", {"at": 1})
    with sessions.changes() as feed:
        db.create_index(sessions.name, ["at"], type="ttl", expire_after_s=1)
        change = next(feed)
    assert (change.type, change.key) == ("delete", "alice")


def test_followers_neither_fill_the_memory_nor_delay_a_shutdown(fleet: Fleet) -> None:
    node = fleet.start(settings={"limits.drain_timeout_s": 120})
    with ThemisClient(node.endpoint) as db, ExitStack() as stack:
        db.collection("large").put_many({f"k{number}": {"text": "x" * 500_000} for number in range(80)})
        db.create_collection("idle", "document")
        position, before_mib = db.changes("idle").position, node.rss_mib()
        for _ in range(10):
            stack.enter_context(EventStream(node, "large", "since=start"))  # never read
        poll = stack.enter_context(RawConnection(node.port))
        poll.send(request("GET", f"/namespaces/default/collections/idle/changes?since={position}&wait_ms=20000"))
        idle = stack.enter_context(EventStream(node, "idle", "heartbeat_ms=20000"))
        assert sum(1 for _ in db.changes("large", since="start", follow=False)) == 80
        assert node.rss_mib() - before_mib < 200  # the ten streams have 400 MB to send
        assert node.stop(timeout_s=15) == 0
        assert poll.reply().json()["changes"] == []
        assert idle.next("problem")["data"]["code"] == "shutting_down"
    fleet.check_logs()


def test_a_stream_and_an_old_position_continue_when_a_shard_is_split_and_removed(fleet: Fleet) -> None:
    node = fleet.start(settings={"shards.count": 1})
    client, keys = SpecClient(node.port), [f"k{number}" for number in range(30)]
    with ThemisClient(node.endpoint) as db:
        users = db.create_collection(name(), "document")
        with EventStream(node, users.name) as stream:
            since = stream.next("heartbeat")["id"]
            for step, (operation, body) in enumerate(
                [("adminSplitShard", {}), ("adminMergeShard", {"target": "shard_002"})]
            ):
                written = {f"{step}-{key}": {"step": step} for key in keys}
                client.call(operation, {"mode": "fast", **body}, shard_id="shard_001", expect=200)
                wait_for(lambda: client.call("adminRebalanceStatus").json()["state"] == "done", operation, 60)
                db.collection(users.name).put_many(written)
                changes = [stream.next("message")["data"] for _ in keys]
                assert {change["key"]: change["document"] for change in changes} == written
        lagging = [change.key for change in db.changes(users.name, since=since, follow=False)]
    assert sorted(lagging) == sorted(f"{step}-{key}" for step in range(2) for key in keys)


def test_a_feed_starts_at_a_time(db: ThemisClient) -> None:
    db.put("document", "timed", "early", {})

    def since_now() -> datetime | None:
        now = datetime.now(UTC)
        return None if list(db.changes("timed", since=now, follow=False)) else now

    since = wait_for(since_now, "a restore point")
    wait_for(lambda: datetime.now(UTC) - since > timedelta(milliseconds=5), "a later time")
    db.put("document", "timed", "late", {})
    for spelling in since, since.replace(tzinfo=None), since.astimezone(timezone(timedelta(hours=2))).isoformat():
        assert [change.key for change in db.changes("timed", since=spelling, follow=False)] == ["late"]
