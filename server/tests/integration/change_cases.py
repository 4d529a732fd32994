"""The change feed, each way its operations can end: part of the table of `cases`."""

from __future__ import annotations

from urllib.parse import quote

from server.tests.integration.cases import Call, Case, Stage, call, name

_DOCS = {"namespace": "spec", "collection": "docs"}


def _created(stage: Stage, **members: object) -> dict[str, str]:
    body = {"name": name(), "model": "document", **members}
    stage.client.call("createCollection", body, namespace="spec", expect=201)
    return {"namespace": "spec", "collection": str(body["name"])}


def _from_a_dropped_collection(stage: Stage, *, in_body: bool = False) -> Call:
    at = _created(stage)
    position = stage.client.call("readChanges", at=at, expect=200).json()["position"]
    stage.client.call("dropCollection", at=at, expect=200)
    _created(stage, name=at["collection"])
    return call({"since": position}, **at) if in_body else call(query=f"since={position}", **at)


_BAD_FILTERS = ["{", "[]", '{"a":{"$near":1}}', '{"_rev":"1"}', '{"a":1,"a":2}', '{"a":' * 400 + "1" + "}" * 399]
_BAD_QUERIES = ["types=insert", "types=put,", "types=leave", *[f"filter={quote(text)}" for text in _BAD_FILTERS]]

_NOW = {"since": "now"}

CHANGE_CASES = [
    Case("pollChanges", 200, lambda _: call({"since": "start"}, query="types=put", **_DOCS)),
    Case("pollChanges", "namespace_not_found", lambda _: call(_NOW, namespace="nowhere", collection="docs")),
    Case("pollChanges", "collection_not_found", lambda _: call(_NOW, namespace="spec", collection="nowhere")),
    Case("pollChanges", "invalid_position", lambda _: call({"since": "." * 100_000}, **_DOCS)),
    Case("pollChanges", "position_expired", lambda stage: _from_a_dropped_collection(stage, in_body=True)),
    Case("pollChanges", "change_feed_unavailable", lambda stage: call(_NOW, **_created(stage, model="timeseries"))),
    Case("pollChanges", "invalid_parameter", lambda _: call(_NOW, query="types=insert", **_DOCS)),
    Case("readChanges", 200, lambda _: call(query="since=start&types=put&filter=%7B%22a%22:1%7D", **_DOCS)),
    *[
        case
        for operation in ("readChanges", "streamChanges")
        for case in (
            Case(operation, "namespace_not_found", lambda _: call(namespace="nowhere", collection="docs")),
            Case(operation, "collection_not_found", lambda _: call(namespace="spec", collection="nowhere")),
            Case(operation, "invalid_position", lambda _: call(query="since=yesterday", **_DOCS)),
            Case(operation, "position_expired", _from_a_dropped_collection),
            Case(operation, "change_feed_unavailable", lambda stage: call(**_created(stage, model="timeseries"))),
            Case(
                operation,
                "change_feed_unavailable",
                lambda stage: call(**_created(stage, options={"change_feed": False})),
            ),
            *[
                Case(operation, "invalid_parameter", lambda _, q=query: call(query=q, **_DOCS))
                for query in _BAD_QUERIES
            ],
        )
    ],
]
