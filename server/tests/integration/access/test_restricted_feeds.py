"""Feeds under row policies and hidden fields: no change, image or position tells of what is hidden."""

from __future__ import annotations

import base64
import itertools
import json
from uuid import UUID

import httpx
import pytest

from server.tests.access_client import enforce, outcome

pytestmark = pytest.mark.core

MEMBER = {"allow": ["read"], "where": "doc.tenant == @auth.tenant", "hide": ["secret"]}
SUPPORT = {"allow": ["read"], "hide": ["secret"]}
_numbers = itertools.count()


@pytest.fixture(scope="module")
def root(node):
    with httpx.Client(base_url=node.endpoint, timeout=30, verify=False) as http:
        yield enforce(http)


class Feed:
    """A new collection, and a consumer of the tenant a."""

    def __init__(self, root, policy, **options):
        self.root, self.name = root, f"notes{next(_numbers)}"
        self.path = f"/namespaces/shop/collections/{self.name}"
        root.ok("POST", "/namespaces/shop/collections", {"name": self.name, "model": "document", "options": options})
        self.set_policy(policy)
        self.caller = root.new_user(f"{self.name} shop")
        self.set_attributes(tenant="a")
        self.since = "now"

    def set_policy(self, policy):
        self.root.ok("PUT", f"/namespaces/shop/roles/{self.name}", {"collections": {self.name: policy}})

    def set_attributes(self, **attributes):
        self.root.ok("PUT", f"/access/users/{self.caller.name}/attributes", {"attributes": attributes})

    def put(self, key, **document):
        self.root.ok("PUT", f"{self.path}/entities/{key}", document)

    def delete(self, key):
        self.root.ok("DELETE", f"{self.path}/entities/{key}")

    def poll(self, caller=None, **query):
        return (caller or self.caller)("GET", f"{self.path}/changes?{httpx.QueryParams(since=self.since, **query)}")

    def drain(self, **query):
        changes = []
        while True:
            response = self.poll(**query)
            assert response.is_success, response.text
            batch = response.json()
            self.since, changes = batch["position"], changes + batch["changes"]
            if batch["caught_up"]:
                return changes


def shown(changes):
    """Without change images, only the changes of each key are in order."""
    in_order = sorted(changes, key=lambda one: one["key"])
    return [(one["type"], one["key"], one.get("before"), one.get("document")) for one in in_order]


def a(n):
    return {"tenant": "a", "n": n}


@pytest.mark.parametrize("has_images", [True, False], ids=["images", "events"])
def test_both_images_are_filtered_and_a_document_that_leaves_the_policy_leaves(root, has_images):
    feed = Feed(root, MEMBER, change_images=has_images)
    feed.drain()
    start = feed.since
    for tenant, n, secret in [
        ("b", 1, 1),
        ("a", 2, 1),
        ("a", 2, 2),
        ("a", 2, 2),
        ("a", 3, 3),
        ("b", 4, 3),
        ("b", 5, 3),
    ]:
        feed.put("x", tenant=tenant, n=n, secret=secret)
    feed.delete("x")
    feed.put("y", **a(6), secret=1)
    feed.delete("y")
    changes = feed.drain(limit=2)
    assert shown(changes) == [
        ("put", "x", None, a(2)),
        ("put", "x", a(2), a(3)),
        ("leave", "x", a(3), None),
        ("put", "y", None, a(6)),
        ("delete", "y", a(6), None),
    ]
    feed.since = changes[1]["position"]
    assert shown(feed.drain()) == shown(changes[2:])
    feed.since = start
    assert shown(feed.drain(types="leave")) == [("leave", "x", a(3), None)]


@pytest.mark.parametrize("policy", [MEMBER, {"allow": ["read"]}], ids=["rows", "whole"])
def test_a_transaction_ends_with_its_last_visible_change_and_has_no_size(root, policy):
    feed = Feed(root, policy, change_images=True)
    feed.drain()
    tenants = "abab" if policy is MEMBER else "ab"
    assert root.query(f"FOR t IN @all INSERT {{tenant: t}} INTO {feed.name}", params={"all": [*tenants]}).is_success
    if policy is MEMBER:
        feed.put("later", tenant="b")
    batch = feed.poll(limit=2).json()
    assert [(one["ends_transaction"], one.get("transaction_size")) for one in batch["changes"]] == [
        (False, None),
        (True, None),
    ]
    assert batch["caught_up"]


@pytest.mark.parametrize("policy", [MEMBER, SUPPORT])
@pytest.mark.parametrize("has_images", [True, False])
def test_listings_filters_and_streams_see_only_visible_forms(root, policy, has_images):
    feed = Feed(root, policy, change_images=has_images)
    feed.put("listed", **a(1), secret=1)
    feed.put("foreign", tenant="b", secret=1)
    feed.since = "start"
    start = feed.since = feed.poll().json()["position"]
    feed.put("written", **a(2), secret=1)
    feed.put("listed", **a(1), secret=2)
    expected = {"listed": a(1), "written": a(2)} | ({"foreign": {"tenant": "b"}} if policy is SUPPORT else {})
    for condition, documents in [({}, expected), ({"secret": 1}, {}), ({"secret": {"$exists": False}}, expected)]:
        feed.since = start
        assert {one["key"]: one["document"] for one in feed.drain(filter=json.dumps(condition))} == documents
    with root.http.stream("GET", f"{feed.path}/changes/stream?since={start}", headers=feed.caller.headers) as stream:
        events = (json.loads(line[6:]) for line in stream.iter_lines() if line.startswith('data: {"type"'))
        assert {one["key"]: one["document"] for one in itertools.islice(events, len(expected))} == expected


def test_a_position_names_no_document_and_does_not_tell_whether_it_has_moved(root):
    feed, keys = Feed(root, MEMBER, change_images=True), [UUID(int=n << 100 | 7) for n in range(1, 4)]
    for key in keys:
        feed.put(key, tenant="a")
    feed.since = "start"
    texts = [one["position"] for one in feed.drain()] + [feed.poll().json()["position"] for _ in range(2)]
    assert len(set(texts)) == len(texts)
    assert len(set(map(len, texts))) == 1
    assert not any(key.bytes in base64.urlsafe_b64decode(text + "==") for key in keys for text in texts)
    feed.since = texts[0][:-9] + "AAAAAAAAA"
    assert outcome(feed.poll()) == "invalid_position"


def test_a_position_expires_when_what_its_consumer_sees_changes(root):
    feed = Feed(root, MEMBER, change_images=True)
    feed.since = feed.poll(root).json()["position"]
    assert outcome(feed.poll()) == "position_expired"
    feed.since = "now"
    feed.drain()
    assert outcome(feed.poll(root)) == "position_expired"
    feed.set_attributes(tenant="a", desk=4)
    feed.set_policy(MEMBER | {"allow": ["read", "insert"], "check": "NEW.desk == @auth.desk"})
    assert outcome(feed.poll()) == 200
    feed.set_attributes(tenant="b")
    assert outcome(feed.poll()) == "position_expired"


def test_a_waiting_stream_delivers_nothing_under_a_former_policy(root):
    feed = Feed(root, {"allow": ["read"]}, change_images=True)
    with root.http.stream(
        "GET", f"{feed.path}/changes/stream?heartbeat_ms=20000", headers=feed.caller.headers
    ) as stream:
        feed.set_policy(MEMBER)
        feed.put("x", tenant="b", secret=1)
        events = stream.read()
    assert b"event: problem" in events
    assert b"secret" not in events


def test_a_row_policy_cannot_follow_a_write_that_the_history_lacks(root):
    feed = Feed(root, MEMBER)
    feed.put("x", **a(1))
    feed.drain()
    root.ok("PATCH", feed.path, {"options": {"history": False}})
    feed.put("x", tenant="b")
    root.ok("PATCH", feed.path, {"options": {"history": True}})
    assert outcome(feed.poll()) == "position_expired"


def test_without_before_images_a_row_policy_is_refused(root):
    response = Feed(root, MEMBER, history=False).poll()
    assert outcome(response) == "forbidden"
    assert "change_images" in response.json()["detail"]


def test_a_restricted_feed_cannot_start_at_a_time(root):
    feed = Feed(root, MEMBER)
    feed.since = "2020-01-01T00:00:00Z"
    assert (outcome(feed.poll()), outcome(feed.poll(root))) == ("forbidden", 200)


@pytest.mark.parametrize("role", ["reader", "writer"])
def test_only_an_admin_gets_values_from_before_its_feed(root, role):
    feed = Feed(root, SUPPORT)
    feed.caller, forged = root.new_user(f"{role} shop"), feed.poll(root).json()["position"]
    for key, n in [("x", 1), ("x", 2), ("y", 3)]:
        feed.put(key, n=n)
    feed.delete("y")
    signature = feed.poll().json()["position"].partition("~")[2]
    feed.since = forged
    assert len(feed.poll(root).json()["changes"]) == 4
    for since in (forged, f"{forged}~{signature}"):
        feed.since = since
        assert shown(feed.drain(limit=1)) == [("put", "x", None, {"n": 2}), ("delete", "y", None, None)]

    for n in (4, 5):
        feed.put("x", n=n)
    changes = feed.drain()
    assert shown(changes) == [("put", "x", {"n": 2}, {"n": 4}), ("put", "x", {"n": 4}, {"n": 5})]
    feed.since = changes[0]["position"]
    assert shown(feed.drain()) == shown(changes[1:])
    feed.since = "2020-01-01T00:00:00Z"
    assert "~" not in feed.poll().json()["position"]


@pytest.mark.parametrize("has_images", [True, False])
def test_a_custom_role_cannot_write_its_own_position(root, has_images):
    feed = Feed(root, {"allow": ["read"]}, change_images=has_images)
    feed.since = feed.poll(root).json()["position"]
    assert outcome(feed.poll()) == "position_expired"
