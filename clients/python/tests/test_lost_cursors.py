"""Reads through `connect` whose cursor is lost with its node."""

from typing import Any
from unittest import mock

import pytest

import themis
from clients.python.tests.scripted_queries import query_response
from themis._core.router import Router
from themis._flows import document_readers
from themis.testing import FakeTransport, problem_response
from themis.transport.message import FailureKind, Request, Response, TransportFailure

NO_RETRIES = themis.RetryPolicy(retries_max=0)


def serving(*runs: str, loss: tuple[int, str] | None = (404, "cursor_not_found")) -> dict[str, Any]:
    """Options for a node that gives each query a run of batches: letters are keys, capitals changed, and ! the loss."""
    left, batches = list(runs), []

    def answer(request: Request) -> Response:
        if not request.target.startswith("/query/cursor/"):
            batches[:] = left.pop(0).split()
        if batches[0] == "!":
            if loss is None:
                raise TransportFailure(FailureKind.LOST, "the node is gone", sent=True)
            return problem_response(*loss)
        rows = [{"_key": key.lower(), "_rev": key} for key in batches.pop(0)]
        return query_response(rows, cursor="node-1-7f-2" if batches else None)

    return {"target": "http://fake", "transport": FakeTransport(answer), "retry": NO_RETRIES}


def keys(rows: Any) -> str:
    return "".join(row["_key"] for row in rows)


@pytest.mark.parametrize("loss", [None, (404, "cursor_not_found"), (503, "node_unreachable")])
@pytest.mark.parametrize(
    ("sort", "runs", "expected"),
    [
        (None, ["ab c !", "dA b ec"], "abcde"),
        (None, ["a !", "ab !", "abc !", "abcd !", "abcde"], "abcde"),
        ("n", ["bc d !", "a c !", "a cd B e"], "bcde"),
        ("n", ["a !", "a b !", "ab"], "ab"),
    ],
)
def test_an_iteration_resumes_in_order_and_repeats_nothing(loss, sort, runs, expected) -> None:
    with themis.connect(**serving(*runs, loss=loss)) as db:
        assert keys(db.collection("c").iterate(sort=sort)) == expected


async def test_an_async_iteration_resumes() -> None:
    async with themis.connect_async(**serving("ab !", "b ca")) as db:
        assert keys([row async for row in db.collection("c").iterate()]) == "abc"


def test_a_whole_result_comes_from_one_run() -> None:
    with themis.connect(**serving(*["ab !", "b c"] * 2)) as db:
        assert keys(db.collection("c").find()) == keys(db.query("FOR d IN c RETURN d")) == "bc"


@pytest.mark.parametrize(
    ("read", "runs"),
    [
        (lambda db: db.collection("c").iterate(), ["a !"] * 4),
        (lambda db: db.collection("c").iterate(), ["abc de !"]),
        (lambda db: db.collection("c").iterate(sort="n"), ["ab !", "ac Bd"]),
        (lambda db: db.collection("c").iterate(consistency="snapshot"), ["a !"]),
        (lambda db: db.collection("c").find(), ["a !"] * 4),
        (lambda db: db.stream("FOR d IN c RETURN d"), ["a !"]),
        (lambda db: db.query("FOR d IN c REMOVE d IN c RETURN OLD"), ["a !"]),
    ],
)
def test_a_read_that_cannot_resume_fails(read, runs, monkeypatch) -> None:
    monkeypatch.setattr(document_readers, "_KEYS_MAX", 4)
    with themis.connect(**serving(*runs)) as db, pytest.raises(themis.NotFound, match="cursor_not_found"):
        list(read(db))


def test_a_lost_cursor_counts_as_closed() -> None:
    with themis.connect(**serving("ab !", loss=None)) as db:
        with db.collection("c").iterate() as rows:
            next(rows)
        assert list(rows) == []


def test_a_silent_node_is_left_only_by_a_read_that_can_run_again() -> None:
    def answer(request: Request) -> Response:
        if request.target.startswith("/query/cursor/"):
            raise TransportFailure(FailureKind.TIMEOUT, "the node stopped responding", sent=True)
        return query_response([{"_key": "a"}], cursor=cursors.pop())

    cursors, transport = ["node-1-7f-2", None, "node-1-7f-2"], FakeTransport(answer)
    with (
        themis.connect("http://fake", transport=transport, retry=NO_RETRIES) as db,
        mock.patch.object(Router, "is_cluster", True),
    ):
        assert keys(db.collection("c").iterate()) == "a"
        with pytest.raises(themis.TimeoutError):
            list(db.stream("FOR d IN c RETURN d"))
    assert [request.silence_s for request in transport.requests[:5]] == [None, 10, None, None, None]
