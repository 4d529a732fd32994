"""Answers to look-ups by a key or an index are those of a worker: whole answers, whatever is asked beside the text."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from tools.waiting import wait_for

TEXT = "FOR d IN guests FILTER d._key == @key RETURN d"
UUID = "3F0C1D52-7B1E-4C57-9D3B-0A6E5C1B2A10"
REQUESTS: list[dict[str, Any]] = [
    {},
    {"batch_size": 1},
    {"query_id": "mine"},
    {"params": {"key": UUID.lower()}},
    {"params": {"key": UUID}},
    {"params": {"key": "nobody"}},
    {"params": {"key": 'Ö "x"'}},
    {"params": {"key": None}},
    {"params": {"key": "alice", "more": 1}},
    {"params": {"key": [1 << 64]}},
    {"params": {}},
    {"params": []},
    {"namespace": "nowhere"},
    {"batch_size": 0},
    {"what": 1},
    *[
        {"options": options}
        for options in (
            {"cache": False},
            {"count": True},
            {"full_count": True},
            {"stream": False},
            {"fail_on_warning": True, "max_warning_count": 0},
            {"optimizer": {"rules": ["-all"]}, "cache": False},
            {"consistency": "eventual"},
            {"consistency": "bounded", "max_lag_ms": 0},
            {"memory_limit": 1},
            {"what": 1},
        )
    ],
]


@pytest.fixture(scope="module")
def guests(shop: Asking) -> Asking:
    keys = ["alice", 'Ö "x"', UUID]
    shop.ask("FOR key IN @keys INSERT {_key: key, name: key} INTO guests", params={"keys": keys})
    return shop


def _answer(shop: Asking, text: str, request: dict[str, Any]) -> tuple[Any, ...]:
    """Return an answer without what differs each time."""
    body = {"namespace": NAMESPACE, "query": text, "params": {"key": "alice"}, **request}
    if "options" in body:
        # An answer from memory, which a slow machine may keep of these, has asked all shards for their versions.
        body["options"] = {"cache": False, **body["options"]}
    reply = shop.client.call("queryAql", body)
    answer = reply.json()
    if reply.status == 200:
        if "query_id" not in request:
            del answer["query_id"]
        del answer["extra"]["stats"]["execution_time_s"], answer["extra"]["stats"]["memory_bytes_max"]
    answer.pop("request_id", None)
    ours = ("date", "x-request-id", "content-length")
    return reply.status, [header for header in reply.headers if header[0] not in ours], answer


@pytest.mark.parametrize("number", range(len(REQUESTS)))
def test_whole_answers_are_those_of_a_worker(guests: Asking, number: int) -> None:
    for _ in range(3):
        assert _answer(guests, TEXT, {})[0] == 200
    # A text that nobody has asked yet goes to a worker.
    by_worker = _answer(guests, TEXT + " " * (number + 1), REQUESTS[number])
    assert [_answer(guests, TEXT, REQUESTS[number]) for _ in range(3)] == [by_worker] * 3


_LONG = "x" * 1100
"""Longer than an entry of an index."""
_VALUES: list[Any] = ["alice", "alice", 1, 1.0, True, "1", [1], 0, -1, None, 2**53, 2**53 + 1, _LONG, _LONG + "y"]


@pytest.fixture(scope="module")
def visits(shop: Asking) -> Asking:
    shop.ask("FOR v IN @all INSERT {a: v, b: v, c: 1} INTO visits", params={"all": [*_VALUES, *["many"] * 40]})
    at = {"namespace": NAMESPACE, "collection": "visits"}
    for fields in (["a"], ["b", "c"]):
        shop.client.call("createIndex", {"fields": fields}, at=at, expect=202)
    wait_for(
        lambda: {one["state"] for one in shop.client.call("listIndexes", at=at).json()["items"]} == {"ready"},
        "the indexes",
    )
    return shop


@pytest.mark.parametrize(
    "rest",
    [
        "d.a == @key RETURN d",
        "@key == d.b RETURN {is: d.a}",
        "d.a == @key LIMIT 1 RETURN d",
        "d.a == @key RETURN DISTINCT d.c",
    ],
)
def test_what_an_index_leads_to_is_what_a_scan_finds(visits: Asking, rest: str) -> None:
    text = f"FOR d IN visits FILTER {rest}"
    for value in [*_VALUES, "nobody", "many"]:
        scanned = visits.rows(f"{text} ", params={"key": value}, options={"optimizer": {"rules": ["-all"]}})
        for _ in range(2):
            assert visits.rows(text, params={"key": value}, options={"cache": False}) == scanned


def test_a_look_up_by_an_index_keeps_to_what_is_asked_beside_the_text(visits: Asking) -> None:
    text = "FOR d IN visits FILTER d.a == @key RETURN d.b"
    request = {"options": {"count": True}}
    for _ in range(4):
        _, headers, answer = _answer(visits, text, request)
        assert (answer["results"], answer["count"]) == (["alice", "alice"], 2)
        assert dict(headers)["themis-session"]
    assert _answer(visits, text, {**request, "params": {"key": 1 << 64}})[2]["code"] == "integer_out_of_range"
    for _ in range(2):
        assert _answer(visits, text, {"batch_size": 1})[2]["results"] == ["alice"]
