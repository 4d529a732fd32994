"""Documents of 200 KB, 140 MB together: what a query or a batch holds at a time is bounded in bytes."""

from __future__ import annotations

import json
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from server.tests.rawhttp import exchange, request
from themis_server._generated.names import key_of
from tools.waiting import wait_for

_COUNT = 700
_LENGTH = 200_000
_MEMORY_BYTES = 80 << 20
_KEYS = [f"k{n}" for n in range(_COUNT)]
_SUM = "COLLECT AGGREGATE sum = SUM(LENGTH(d.text)) RETURN sum"
_ALL = [_COUNT * _LENGTH]


def _urn(key: str) -> str:
    return f"urn:themis:document:{NAMESPACE}:books:{key_of(key).uuid}"


@pytest.fixture(scope="module")
def library(fleet: Fleet) -> Asking:
    library = Asking(fleet.start(settings={"shards.count": 1}))
    call = library.client.call
    for start in range(0, _COUNT, 35):
        items = [
            {
                "urn": _urn(key),
                "name": key,
                "doc": {"n": n, "shelf": 1, "title": "same words", "embedding": [1, 2], "text": "x" * _LENGTH},
            }
            for n, key in enumerate(_KEYS[start : start + 35], start)
        ]
        call("batchPut", {"items": items}, expect=200)
    call("createCollection", {"name": "cites", "model": "graph"}, namespace=NAMESPACE, expect=201)
    library.ask(
        "FOR key IN @keys INSERT {_from: 'books/k0', _to: CONCAT('books/', key)} INTO cites", params={"keys": _KEYS}
    )
    place: dict[str, Any] = {"namespace": NAMESPACE, "collection": "books"}
    call("createIndex", {"fields": ["shelf"], "name": "shelf"}, **place, expect=202)
    wait_for(lambda: call("getIndex", **place, index="shelf").json()["state"] == "ready", "the index", every_s=0.1)
    return library


@pytest.mark.parametrize(
    ("query", "rows"),
    [
        ("FOR d IN books COLLECT AGGREGATE last = MAX(d.n) RETURN last", [_COUNT - 1]),
        ("FOR d IN books FILTER LENGTH(d) > 1 " + _SUM, _ALL),
        ("FOR d IN books FILTER d._key IN @keys " + _SUM, _ALL),
        ("FOR key IN @keys LET d = DOCUMENT('books', key) " + _SUM, _ALL),
        ("FOR d IN books FILTER d.shelf == 1 " + _SUM, _ALL),
        ("FOR d IN books FILTER d.shelf > 0 SORT d.shelf LIMIT 1 RETURN d.shelf", [1]),
        (
            "FOR key IN @keys LET d = DOCUMENT('books', key) SORT d.n DESC LIMIT 1 RETURN d.n + LENGTH(d) * 0",
            [_COUNT - 1],
        ),
        ("FOR d IN books SORT COSINE_SIMILARITY(d.embedding, [2, 1]) DESC LIMIT 1 RETURN d.shelf", [1]),
        ("FOR d IN books SEARCH ANALYZER(d.title == 'same', 'text_en') SORT BM25(d) DESC LIMIT 1 RETURN d.shelf", [1]),
        ("FOR d IN OUTBOUND 'books/k0' cites " + _SUM, _ALL),
        ("FOR d IN OUTBOUND 'books/k0' cites PRUNE d.n > 0 " + _SUM, _ALL),
    ],
)
def test_a_query_goes_through_more_than_it_may_hold(library: Asking, query: str, rows: list[Any]) -> None:
    params = {"keys": _KEYS} if "@keys" in query else {}

    assert library.rows(query, params=params, options={"memory_limit": _MEMORY_BYTES}) == rows


def test_keys_that_are_not_there_say_nothing_of_the_size_of_the_others(library: Asking) -> None:
    query, keys = "FOR d IN books FILTER d._key IN @keys " + _SUM, [*(f"none{n}" for n in range(40)), *_KEYS]

    assert library.rows(query, params={"keys": keys}, options={"memory_limit": _MEMORY_BYTES}) == _ALL


def test_a_batch_reads_little_more_than_its_answer_has_room_for(library: Asking) -> None:
    urns = [_urn(key) for key in _KEYS] * 10
    before_mib = library.node.peak_mib()

    items = exchange(library.node.port, request("POST", "/batch/get", json.dumps({"urns": urns}).encode())).json()[
        "items"
    ]

    assert library.node.peak_mib() - before_mib < 400, "all of them have 1,335 MiB"
    assert [item["urn"] for item in items] == urns
    whole = sum("doc" in item for item in items)
    assert whole == (32 << 20) // _LENGTH
    assert {item["error"]["code"] for item in items[whole:]} == {"batch_response_limit"}
