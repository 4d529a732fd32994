"""The change feed against a real node: both clients, and the `themis changes` command."""

from __future__ import annotations

import asyncio
import json
import signal
import subprocess
import sys
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path

import pytest

from clients.python.tests.conftest import Connect
from themis import AsyncThemisClient, BadRequest, ConfigurationError, PositionExpired, ThemisClient
from themis.transport.message import FailureKind, Request, Response, TransportFailure
from themis.transport.sockets import SocketTransport


@pytest.fixture
def db(endpoint: str, namespace: str) -> Iterator[ThemisClient]:
    with ThemisClient(endpoint, namespace) as client:
        client.collection("users").put_many({"alice": {"age": 30}, "bob": {"age": 17}})
        yield client


@pytest.mark.slow
def test_a_feed_begins_at_the_start_now_or_at_a_position(connect: Connect, endpoint: str, db: ThemisClient) -> None:
    client = connect(endpoint, db.namespace)
    first, second = client.changes("users", since="start", follow=False)
    assert {first.key: first.document, second.key: second.document} == {"alice": {"age": 30}, "bob": {"age": 17}}
    assert list(client.changes("users", since=first.position, follow=False)) == [second]
    live = client.changes("users")
    written = db.put("document", "users", "carol", {"age": 5})
    change = next(live)
    assert (change.type, change.key, change.version, change.urn) == ("put", "carol", written.version, written.urn)


def test_filters_reach_the_server(connect: Connect, endpoint: str, db: ThemisClient) -> None:
    client = connect(endpoint, db.namespace)

    def keys(**options: object) -> list[str]:
        return [change.key for change in client.changes("users", since="start", follow=False, **options)]

    assert keys(filter={"age": {"$gte": 18}}) == keys(key_prefix="al") == keys(filter={"_key": "alice"}) == ["alice"]
    assert keys(types=["delete"]) == []
    with pytest.raises(BadRequest, match="insert"):
        keys(types=["insert"])
    for wrong in ({"types": "delete"}, {"types": []}, {"since": None}):
        with pytest.raises(ConfigurationError):
            client.changes("users", **wrong)


def test_an_expired_position_is_a_typed_error(connect: Connect, endpoint: str, db: ThemisClient) -> None:
    position = db.changes("users").position
    db.drop_collection("users")
    db.create_collection("users", "document")
    with pytest.raises(PositionExpired, match="start over"):
        connect(endpoint, db.namespace).changes("users", since=position)


def test_the_position_of_a_feed_passes_only_changes_that_were_handled(db: ThemisClient) -> None:
    feed = db.changes("users", since="start", follow=False)
    first, second = next(feed), next(feed)
    assert feed.position == first.position
    assert list(feed) == []
    assert list(db.changes("users", since=feed.position, follow=False)) == []
    assert first.key != second.key


class FailingTransport(SocketTransport):
    """Loses the next `failures` responses of the feed."""

    failures = 0

    def send(self, request: Request, timeout_s: float) -> Response:
        response = super().send(request, timeout_s)
        if self.failures and "/changes" in request.target:
            self.failures -= 1
            raise TransportFailure(FailureKind.LOST, "lost", sent=True)
        return response


def test_a_feed_outlasts_more_failures_than_a_call(endpoint: str, db: ThemisClient) -> None:
    transport = FailingTransport()
    with ThemisClient(endpoint, db.namespace, max_retries=0, transport=transport) as client:
        feed = client.changes("users")
        transport.failures = 3
        db.collection("users").delete("bob")
        assert next(feed).key == "bob"
        assert transport.failures == 0


async def test_closing_ends_a_waiting_task_and_cancelling_loses_nothing(endpoint: str, db: ThemisClient) -> None:
    async with AsyncThemisClient(endpoint, db.namespace) as client, client.collection("users").changes() as feed:
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(anext(feed), 0.05)
        await client.collection("users").delete("bob")
        assert (await anext(feed)).key == "bob"
        waiting = asyncio.ensure_future(anext(feed, "ended"))
        await asyncio.sleep(0)
        await feed.aclose()
        assert await waiting == "ended"


def command(db: ThemisClient, *arguments: str) -> list[str]:
    program = str(Path(sys.executable).with_name("themis"))
    return [program, "changes", *arguments, "--url", db.endpoints[0], "--namespace", db.namespace]


def test_the_command_prints_json_lines_and_after_ctrl_c_the_position(db: ThemisClient) -> None:
    arguments = command(db, "users", "--since", "start")
    with subprocess.Popen(arguments, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as following:
        assert following.stdout is not None
        changes = [json.loads(following.stdout.readline()) for _ in range(2)]
        following.send_signal(signal.SIGINT)
        _, said = following.communicate(timeout=30)
    assert following.returncode == 130
    assert {change["key"]: change["document"] for change in changes} == {"alice": {"age": 30}, "bob": {"age": 17}}
    assert changes[0]["urn"].startswith("urn:themis:document:")

    db.collection("users").put("carol", {"note": "\x9b2J", "n": Decimal("0.12345678901234567890123")})
    resumed = command(db, "users", *said.split()[-2:], "--no-follow", "--format", "text", "--key-prefix", "c")
    printed = subprocess.run(resumed, capture_output=True, text=True, check=True, timeout=30).stdout
    assert printed.startswith('put     carol  {"note":')
    assert "\x9b" not in printed
    assert "0.12345678901234567890123" in printed

    failed = subprocess.run(command(db, "users", "--since", "x"), capture_output=True, text=True, check=False)
    assert (failed.returncode, failed.stdout) == (1, "")
    assert "is not a position" in failed.stderr


@pytest.mark.slow
def test_a_position_saved_during_the_first_change_is_followed_by_its_delete(db: ThemisClient) -> None:
    with db.changes("users", since="start") as feed:
        listed, saved = next(feed), feed.position
    db.collection("users").delete(listed.key)
    resumed = [(change.type, change.key) for change in db.changes("users", since=saved, follow=False)]
    assert ("delete", listed.key) in resumed
