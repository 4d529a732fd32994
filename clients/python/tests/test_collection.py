"""Handles of collections, and `put_many`: both clients against the scripted server."""

from __future__ import annotations

import asyncio
import json
import pickle
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any
from uuid import UUID, uuid4

import msgspec
import pytest

from clients.python.tests.conftest import Connect, bare
from clients.python.tests.scripted_server import Fault, ScriptedServer, item_error
from themis import (
    AsyncThemisClient,
    ConfigurationError,
    EncodingError,
    InvalidUrn,
    PreconditionFailed,
    PutManyError,
    ThemisClient,
    TransportError,
    Urn,
)
from themis.names import uuid_of_name
from themis.testing import FakeTransport, Request, Response, json_response


def urn(key: str) -> str:
    return str(Urn("document", "default", "users", uuid_of_name(key)))


def stored(server: ScriptedServer) -> list[dict[str, Any]]:
    return [document for _, document in server.store.values()]


def test_a_handle_does_what_the_client_does_with_a_collection(server: ScriptedServer, connect: Connect) -> None:
    client = connect(server.urls)
    users = client.collection("users")
    assert (users.count(), users.get("alice")) == (0, None)
    assert users.put("alice", {"name": "Alice"}).rev == str(client.get_entity("document", "users", "alice").version)
    assert bare(users.get("alice")) == client.get("document", "users", "alice") == {"name": "Alice"}
    key = users.insert({"name": "Bob"}).key
    assert UUID(key).version == 4
    revision = users.patch("alice", {"name": "Alicia"}).rev
    assert users.count() == 2
    assert users.get_many(["alice", "cem"]) == [{"_key": "alice", "_rev": revision, "name": "Alicia"}, None]
    assert (users.delete("alice"), users.delete("alice")) == (True, False)


def test_a_handle_has_its_own_model_and_namespace(server: ScriptedServer, connect: Connect) -> None:
    client = connect(server.urls, namespace="shop")
    client.collection("rows", model="relational").put("1", {"_from": "a/1", "_to": "a/2"})
    client.collection("rows", namespace="old").put("1", {})
    assert [Urn.parse(each).prefix for each in server.store] == [
        ("relational", "shop", "rows"),
        ("document", "old", "rows"),
    ]
    with pytest.raises(InvalidUrn):
        client.collection("no collection")


def test_what_was_read_can_be_written_again(server: ScriptedServer, connect: Connect) -> None:
    client = connect(server.urls)
    users = client.collection("users")
    users.put("alice", {"age": 30})
    user = users.get("alice")
    users.put(user["_key"], {**user, "_id": "users/alice", "age": 31})
    client.put("document", "users", "alice", user)
    users.patch(uuid_of_name("alice"), {**user, "age": 32})
    assert stored(server) == [{"age": 32}]
    with pytest.raises(ConfigurationError, match="own key is alice, but it is written as bob"):
        client.put("document", "users", "bob", msgspec.Raw(b'{"_key":"alice"}'))


def test_insert_takes_the_key_that_a_document_has(server: ScriptedServer, connect: Connect) -> None:
    users = connect(server.urls).collection("users")
    assert users.insert({"_key": "alice", "age": 30}).key == "alice"
    with pytest.raises(PreconditionFailed):
        users.insert({"_id": "users/alice", "age": 31})
    assert bare(users.get("alice")) == {"age": 30}


@pytest.mark.medium
def test_put_many_writes_what_any_iterable_gives(server: ScriptedServer, connect: Connect) -> None:
    users = connect(server.urls).collection("users")
    assert users.put_many({"_id": f"user-{n}", "n": n} for n in range(2500)) == 2500
    assert bare(users.get("user-7")) == {"n": 7}
    assert sorted(document["n"] for document in stored(server)) == list(range(2500))
    assert len([seen for seen in server.entity_requests() if seen.target == "/batch/put"]) == 3


def test_put_many_takes_keys_from_where_they_are(server: ScriptedServer, connect: Connect) -> None:
    users, uuid = connect(server.urls).collection("users"), uuid4()

    @dataclass
    class User:
        _key: str
        age: int

    users.put_many({"a": {"n": 1}, "b": {"n": 2}})
    users.put_many([("users/c", {"n": 3}), (uuid, {"n": 4})])
    assert [user["n"] for user in users.get_many(["a", "b", "c", uuid])] == [1, 2, 3, 4]
    users.put_many([{"_key": uuid, "_id": "old/x", "_rev": "1"}, {"_id": "users/d"}, User("e", 5), {"n": 6}])
    assert list(map(bare, users.get_many([uuid, "d"]))) == [{}, {}]
    assert [UUID(each[-36:]).version for each, (_, document) in server.store.items() if document == {"n": 6}] == [4]
    assert bare(users.get("e")) == {"age": 5}
    assert users.put_many([]) == 0


@pytest.mark.medium
def test_put_many_raises_what_was_not_written_once_all_has_ended(server: ScriptedServer, connect: Connect) -> None:
    users = connect(server.urls).collection("users")
    documents: list[Any] = [{"_key": f"user-{n}", "n": n} for n in range(3000)]
    documents[7] = {"_key": "user-7", "n": float("nan")}
    documents[8] = {"_id": "planes/N1", "n": 8}
    server.item_errors[urn("user-1500")] = [item_error(413, "document_too_large")]
    with pytest.raises(PutManyError, match=r"^3 of 3,000 documents were not written: user-7: ") as caught:
        users.put_many(documents)
    error = caught.value
    assert [(failure.index, failure.key) for failure in error.failures] == [(7, "user-7"), (8, ""), (1500, "user-1500")]
    assert "number 9: _id 'planes/N1' does not belong to the collection users" in str(error)
    assert "user-1500: 413 document_too_large: scripted" in str(error)
    assert isinstance(error.failures[0].error, EncodingError)
    assert (error.written.written, len(error.written.keys), len(server.store)) == (2997, 2997, 2997)
    again = pickle.loads(pickle.dumps(error))
    assert (str(again), again.written) == (str(error), error.written)


@pytest.mark.parametrize(
    ("item", "why"),
    [
        ({"_key": 17}, "_key must be a string or a UUID, not 17"),
        ({"_key": "a/b"}, "has a slash"),
        ((None, {}), "a key must be a string, an integer, a UUID or a URN, not NoneType"),
        ({"_key": "a", "_id": "users/b"}, "own key is b, but it is written as a"),
    ],
)
def test_what_cannot_be_meant_is_named(server: ScriptedServer, connect: Connect, item: Any, why: str) -> None:
    with pytest.raises(PutManyError, match="1 of 2 documents") as caught:
        connect(server.urls).collection("users").put_many([item, {"n": 1}])
    assert why in str(caught.value)
    assert stored(server) == [{"n": 1}]


@pytest.mark.parametrize(("item", "why"), [(("a", {}, 0), r"a \(key, document\) tuple"), ("text", "not a str")])
def test_what_is_no_document_fails_alone(server: ScriptedServer, connect: Connect, item: Any, why: str) -> None:
    with pytest.raises(PutManyError, match=why):
        connect(server.urls).collection("users").put_many([item, {"n": 1}])
    assert stored(server) == [{"n": 1}]


def test_an_endless_source_is_left_after_many_failures(server: ScriptedServer, connect: Connect) -> None:
    taken = 0

    def endless() -> Iterator[dict[str, Any]]:
        nonlocal taken
        while True:
            taken += 1
            yield {"_key": "a/b"} if taken % 2 == 0 else {"n": taken}

    with pytest.raises(PutManyError) as caught:
        connect(server.urls).collection("users").put_many(endless())
    assert (caught.value.failed, caught.value.asked, taken) == (1001, 2002, 2002)
    assert caught.value.written.written == len(server.store) == 1001


def test_put_many_gives_up_when_no_node_responds(server: ScriptedServer, connect: Connect) -> None:
    users = connect(server.urls, max_retries=0).collection("users")
    server.faults = [Fault("close_before", path="/batch", times=99)]
    with pytest.raises(PutManyError) as caught:
        users.put_many({"n": n} for n in range(1_000_000))
    assert isinstance(caught.value.__cause__, TransportError)
    assert caught.value.failed == caught.value.asked < 20_000
    assert "the write may have happened" in str(caught.value)


def test_an_error_of_the_source_is_raised_after_what_is_on_its_way(server: ScriptedServer, connect: Connect) -> None:
    def broken() -> Iterator[dict[str, Any]]:
        yield from ({"n": n} for n in range(1000))
        raise KeyError("column")

    with pytest.raises(KeyError, match="column") as caught:
        connect(server.urls).collection("users").put_many(broken())
    assert caught.value.__notes__ == ["put_many stopped after reading 1,000 documents: 1,000 were written, 0 failed"]
    assert len(server.store) == 1000


@pytest.mark.medium
def test_of_two_with_one_name_the_later_one_stays(server: ScriptedServer, connect: Connect) -> None:
    """The first is slow: sent beside it, the second would be there before it."""
    server.faults = [Fault("delay", path="/batch", delay_s=0.2)]
    documents = [{"_key": "twice", "n": 1}, *({"n": 0} for _ in range(1500)), {"_key": uuid_of_name("twice"), "n": 2}]
    users = connect(server.urls).collection("users")
    assert users.put_many(documents) == 1502
    assert bare(users.get("twice")) == {"n": 2}


@pytest.mark.medium
def test_a_few_batches_are_on_their_way_at_once() -> None:
    """Each but the first is answered when another one is there, too."""
    both = threading.Barrier(2, timeout=60)

    def answer(request: Request) -> Response:
        if b'{"n":0}' not in request.body:
            both.wait()
        return written(request)

    with ThemisClient(["http://fake"], transport=FakeTransport(answer), parallel=2) as client:
        assert client.collection("users").put_many({"n": n} for n in range(5000)) == 5000


async def test_a_few_batches_are_on_their_way_at_once_in_asyncio() -> None:
    class Pairs(FakeTransport):
        async def asend(self, request: Request, timeout: float) -> Response:
            response = self.send(request, timeout)
            if request.target == "/batch/put" and b'{"n":0}' not in request.body:
                async with asyncio.timeout(60):
                    await both.wait()
            return response

    both = asyncio.Barrier(2)
    async with AsyncThemisClient(["http://fake"], transport=Pairs(written), parallel=2) as client:
        assert (await client.collection("users").put_many({"n": n} for n in range(5000))) == 5000


def written(request: Request) -> Response:
    return json_response(
        200, {"items": [{"urn": item["urn"], "version": 1} for item in json.loads(request.body)["items"]]}
    )


async def test_put_many_takes_an_async_iterable(server: ScriptedServer) -> None:
    async def rows() -> Any:
        for n in range(3):
            yield {"n": n}

    async with AsyncThemisClient(server.urls) as client:
        assert (await client.collection("users").put_many(rows())) == 3


@pytest.mark.medium
async def test_put_many_ends_when_it_is_cancelled(server: ScriptedServer) -> None:
    server.faults = [Fault("delay", path="/batch", delay_s=60, skip=1, times=9)]
    async with AsyncThemisClient(server.urls) as client:
        loading = asyncio.ensure_future(client.collection("users").put_many({"n": n} for n in range(9000)))
        while len(server.entity_requests()) < 5:
            await asyncio.sleep(0.01)
        loading.cancel()
        with pytest.raises(asyncio.CancelledError):
            await loading
    assert len(server.entity_requests()) == 5


def test_batch_results_show_their_failures(server: ScriptedServer, connect: Connect) -> None:
    client = connect(server.urls)
    result = client.batch_put("document", "users", {f"user-{n}": {"n": float("nan")} for n in range(5)})
    assert repr(result).startswith("<BatchResult: 0 ok, 0 missing, 5 failed: user-0: the document cannot be encoded")
    assert repr(result).endswith("; and 2 more>")
    assert repr(client.batch_put("document", "users", {"a": {}})) == "<BatchResult: 1 ok, 0 missing, 0 failed>"
