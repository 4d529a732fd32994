"""Vector and full-text indexes that `createIndex` declares."""

from __future__ import annotations

from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from server.tests.process import Fleet
from tools.waiting import wait_for

AT = {"namespace": NAMESPACE, "collection": "notes"}
VECTOR = {"fields": ["embedding"], "type": "vector", "dimensions": 2}
TEXT = {"fields": ["title", "body"], "type": "fulltext"}
INSERT = 'FOR n IN @from..@to INSERT {_key: CONCAT("n", n), embedding: [n, 1], body: CONCAT("foxes w", n)} INTO notes'
NEAREST = "FOR d IN notes SORT L2_DISTANCE(d.embedding, [@n, 1]) LIMIT 1 RETURN d._key"
WORDED = 'FOR d IN notes SEARCH ANALYZER(d.body == CONCAT("w", @n), "text_en") RETURN d._key'


def test_declared_indexes_are_built_before_the_first_search_and_follow_writes(fleet: Fleet) -> None:
    node = fleet.start()
    shop = Asking(node)
    shop.ask(INSERT, params={"from": 1, "to": 500})

    def listed() -> list[Any]:
        items = shop.client.call("listIndexes", at=AT, expect=200).json()["items"]
        return [
            (one["type"], one["state"], one["progress"], one.get("dimensions"), one.get("analyzer")) for one in items
        ]

    def files() -> set[str]:
        return {path.name.partition(".")[0] for kind in ("vectors", "words") for path in (node.data / kind).glob("*")}

    for body in (VECTOR, TEXT, VECTOR):
        shop.client.call("createIndex", body, at=AT, expect=202)
    shop.client.call("createIndex", {**VECTOR, "dimensions": 3}, at=AT, expect="index_exists")
    shop.client.call("verifyIndex", at={**AT, "index": "embedding"}, expect="invalid_parameter")
    ready = [("vector", "ready", 1, 2, None), ("fulltext", "ready", 1, None, "text_en")]
    wait_for(lambda: listed() == ready, "the builds")
    built = files()
    assert len(built) == 2

    shop.ask(INSERT, params={"from": 501, "to": 7000})  # more than a search reads without a flush
    for number in (7, 6999):
        for query in (NEAREST, WORDED):
            answer = shop.ask(query, params={"n": number}).json()
            assert (answer["results"], answer["extra"]["stats"]["documents_scanned"]) == ([f"n{number}"], 0)
    assert files() == built

    for name in ("embedding", "title_body"):
        shop.client.call("dropIndex", at={**AT, "index": name}, expect=200)
    wait_for(lambda: not files(), "the files to be deleted")
    assert shop.rows(NEAREST, params={"n": 8}) == ["n8"]


@pytest.mark.parametrize(
    ("body", "pointer"),
    [
        ({"fields": ["v"], "type": "vector"}, "/dimensions"),
        ({**VECTOR, "dimensions": 0}, "/dimensions"),
        ({**VECTOR, "fields": ["a", "b"]}, "/fields"),
        ({**VECTOR, "fields": ["a.b"]}, "/fields/0"),
        ({**VECTOR, "analyzer": "text_en"}, "/analyzer"),
        ({**VECTOR, "unique": True}, "/unique"),
        ({**VECTOR, "sparse": True}, "/sparse"),
        ({**TEXT, "fields": ["a", "b[*]"]}, "/fields/1"),
        ({**TEXT, "analyzer": "text_xx"}, "/analyzer"),
        ({**TEXT, "analyzer": "identity"}, "/analyzer"),
        ({**TEXT, "dimensions": 2}, "/dimensions"),
        ({**TEXT, "stored": ["a"]}, "/stored"),
        ({**TEXT, "expire_after_s": 1}, "/expire_after_s"),
        ({"fields": ["a"], "dimensions": 2}, "/dimensions"),
    ],
)
def test_an_option_that_cannot_be_honored_is_an_error(shop: Asking, body: dict[str, Any], pointer: str) -> None:
    assert shop.client.call("createIndex", body, at=AT, expect="invalid_body").json()["pointer"] == pointer
