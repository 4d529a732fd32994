"""Cases that change no document."""

from __future__ import annotations

import functools
import itertools
from collections.abc import Callable
from typing import Any, Final

from robustness.noninterference.client import Case, Client, urn
from robustness.noninterference.data import NAMESPACE
from robustness.noninterference.policies import Document
from robustness.noninterference.queries import ORDERED, UNORDERED, Pick
from robustness.noninterference.sql import SQL
from tools.waiting import wait_for

Family = Callable[[Pick], Case]
HERE: Final = {"namespace": NAMESPACE}
_TIMEOUT_S: Final = 120.0


def one(operation: str, body: object = None, query: Document | None = None, **at: str) -> Case:
    """Return the case of a single request."""
    return Case(lambda send: send(operation, body, query, None, **at))


def status_of(operation: str, body: object, **at: str) -> Case:
    """Return the case of a request whose answer is about the node, and so differs in all but its status."""

    def play(send: Client) -> None:
        send(operation, body, None, None, **at)
        send.forget()

    return Case(play)


def random_filter(pick: Pick) -> Document:
    """Return a filter of the document operations."""
    number = pick.random.randrange(9)
    filters: list[Document] = [
        {"salary": {"$gt": number}},
        {"salary": None},
        {"email": {"$exists": pick.choice([True, False])}},
        {"tenant": pick.choice(["acme", "cask"]), "rank": {"$gte": number}},
        {"kind": "post", "level": {"$ne": 1}},
        {"$or": [{"_key": pick.key()}, {"rank": number}]},
    ]
    return pick.choice(filters)


def _query(name: str, pick: Pick) -> Case:
    options = pick.choice(
        [{}, {}, {"full_count": True}, {"count": True}, {"cache": False}, {"consistency": "snapshot"}]
    )
    statement = HERE | {"query": (ORDERED | UNORDERED)[name](pick), "options": options}
    way = pick.choice(["queryAql"] * 4 + ["runScript", "queryInTransaction"])

    def play(send: Client) -> None:
        if way == "queryAql":
            for _ in range(3):  # later executions are prepared, inline or cached
                send(way, statement)
        else:
            plain = statement | {"options": {}}
            send(way, plain if way == "runScript" else {"statement": plain})

    return Case(play, is_unordered=name in UNORDERED)


def _get(pick: Pick) -> Case:
    collection, keys = pick.collection(), [pick.key() for _ in range(6)]
    conditions = [{}, pick.choice([{"If-None-Match": "*"}, {"If-Match": '"1"'}])]

    def play(send: Client) -> None:
        for verb, key, headers in itertools.product(("get", "head"), keys, conditions):
            send(f"{verb}ByKey", headers=headers, collection=collection, key=key)
            send(f"{verb}Entity", headers=headers, urn=urn(collection, key))

    return Case(play)


def _batch(pick: Pick) -> Case:
    return one("batchGet", {"urns": [urn(pick.choice([pick.collection(), "invoices"]), pick.key()) for _ in range(6)]})


def _multiplex(pick: Pick) -> Case:
    targets = [f"/entity/{urn(pick.collection(), pick.key())}" for _ in range(3)]

    def play(send: Client) -> None:
        send("multiplex", {"requests": [{"method": "GET", "target": target} for target in targets]})
        send.forget()  # the answers come as they are ready, with their headers

    return Case(play)


def _listing(pick: Pick) -> Case:
    collection, query = pick.collection(), {"limit": pick.choice([7, 1000]), "include": "doc"}

    def play(send: Client) -> None:
        first, items = len(send.answers), []
        page = send("listEntities", None, query, collection=collection)
        while page and page.get("cursor"):
            page = send("listEntities", None, query | {"cursor": page["cursor"]}, collection=collection)
        for answer in send.answers[first:]:
            items += answer.body.get("items", [answer.body])
        send.answers[first:] = [answer._replace(body={"results": items}) for answer in send.answers[first:]]

    return Case(play, is_unordered=True)


def _count(pick: Pick) -> Case:
    collection = pick.collection()

    def play(send: Client) -> None:
        if (counted := send("countCollection", collection=collection)) is not None:
            send.answers[-1].body["shards"] = sum([shard["count"] for shard in counted["shards"]]) <= counted["count"]

    return Case(play)


def _find(pick: Pick) -> Case:
    body = HERE | {"collection": pick.collection(), "filter": random_filter(pick)}
    page = body | {"op": "find", "sort": [pick.choice(["", "-"]) + pick.field(), "_key"], "limit": 4}

    def play(send: Client) -> None:
        if (first := send("readDocuments", page)) and first.get("next"):
            send("readDocuments", page | {"after": first["next"]})
        send("readDocuments", body | {"op": "count"})
        send("readDocuments", body | {"op": "find_one", "sort": page["sort"], "fields": ["email", "rank"]})

    return Case(play)


def _search(pick: Pick) -> Case:
    extras: list[Document] = [
        {},
        {"fields": {"title": 3, "body": 1}, "highlight": True},
        {"fields": {"title": 3, "body": 1}, "facets": [pick.field(), "tags"]},
        {"fields": {"body": 1}, "filter": random_filter(pick), "operator": "and"},
        {"fields": {"title": 1}, "vector": pick.vector(), "vector_field": "embedding", "facets": ["kind"]},
        {"fields": {"email": 1}, "facets": ["level"]},
    ]
    body = HERE | {"collection": "notes", "query": pick.choice([pick.text()] * 5 + [""]), "limit": 1000}
    return Case(lambda send: [send("search", body | extra) for extra in extras], is_unordered=True)


def _vectors(pick: Pick) -> Case:
    extras: list[Document] = [{}, {"collection": "notes"}, {"collection": "notes", "filter": random_filter(pick)}]
    body = HERE | {"embedding": pick.vector(), "k": 3}
    return Case(lambda send: [send("vectorSearch", body | extra) for extra in extras])


def _traverse(pick: Pick) -> Case:
    body = {"start": urn("notes", pick.key()), "max_depth": 3, "direction": "any"}
    return one("graphTraverse", body)._replace(is_unordered=True)


def _paths(pick: Pick) -> Case:
    ends = {"start": urn("notes", pick.key()), "target": urn("notes", pick.key())}

    def play(send: Client) -> None:
        if (found := send("graphPaths", ends | {"k": 2, "direction": "any"})) is not None:
            send.answers[-1].body["paths"] = [path["weight"] for path in found["paths"]]  # ties are in any order

    return Case(play)


def _cursor(pick: Pick) -> Case:
    statement = HERE | {"query": f"FOR d IN {pick.collection()} SORT d._key RETURN d", "batch_size": 2}

    def play(send: Client) -> None:
        if (first := send("queryAql", statement | {"query_id": "open"})) and first.get("cursor"):
            send("queryNext", {}, cursor=first["cursor"])
            send("queryClose", cursor=first["cursor"])
        send("queryStop", query_id="ended")

    return Case(play)


def _await(send: Client, operation: str, **at: str) -> None:
    def has_ended() -> bool:
        state = (send(operation, None, None, None, **at) or {}).get("state")
        send.answers.pop()
        return state not in ("waiting", "running")

    wait_for(has_ended, f"the end of {at}", _TIMEOUT_S)
    send(operation, None, None, None, **at)


def _download(send: Client, export: Any) -> None:
    if export is not None:
        send("downloadExport", ticket=export["path"].rsplit("/", 1)[1])
        for operation in ("getExport", "cancelExport"):
            send(operation, export_id=export.get("export_id", f"export-{'0' * 16}"))
            send.forget()


def _detached(pick: Pick) -> Case:
    statement = HERE | {"query": ORDERED["page"](pick)}

    def play(send: Client) -> None:
        if (started := send("startQuery", statement)) is not None:
            send.forget()
            _await(send, "getDetachedQuery", query_id=started["query_id"])
            send("listDetachedQueryRows", query_id=started["query_id"])
            _download(send, send("exportDetachedQuery", {"format": "ndjson"}, query_id=started["query_id"]))
            for operation in ("getJob", "pauseJob", "resumeJob", "cancelJob"):
                send(operation, job_id=started["query_id"])
                send.forget()

    return Case(play, has_twin=False)


def _export(pick: Pick) -> Case:
    collection, statement = pick.collection(), HERE | {"query": UNORDERED["scan"](pick), "format": "ndjson"}

    def play(send: Client) -> None:
        _download(send, send("createExport", statement))
        _download(send, send("exportCollection", {"format": "ndjson"}, collection=collection))

    return Case(play, is_unordered=True)


def _saved(pick: Pick) -> Case:
    text = ORDERED["groups"](pick)

    def play(send: Client) -> None:
        send("saveQuery", {"query": text}, name="mine")
        send.forget()
        for name in ("saved", "mine"):
            send("getSavedQueryJson", name=name)
        send("getSavedQueryCsv", name="mine")
        send("dropSavedQuery", name="mine")

    return Case(play)


def _preview(pick: Pick) -> Case:
    return one("previewDelete", {"keys": [pick.key(), "k1"]}, collection="customers")._replace(has_twin=False)


def _definitions(pick: Pick) -> Case:
    collections = [pick.collection(), "customers", "orders", "invoices"]

    def play(send: Client) -> None:
        for operation in ("getNamespace", "listCollections", "listGraphs", "listSavedQueries", "listNamespaces"):
            send(operation)
        for operation, collection in itertools.product(("getCollection", "listIndexes", "getSchema"), collections):
            send(operation, collection=collection)
        send("getIndex", collection="notes", index="by_salary")
        send("checkSchema", {"schema": {"required": ["nothing"]}}, collection="notes")
        send("checkIndex", {"fields": ["salary"], "unique": True}, collection="notes")
        for graph in ("net", "web"):
            send("getGraph", graph=graph)

    return Case(play, has_twin=False)


def _activity(_: Pick) -> Case:
    def play(send: Client) -> None:
        for operation in ("queryRunning", "querySlow", "listDetachedQueries", "listJobs", "listSchemaChanges"):
            send(operation)
            send.forget()  # they depend on time

    return Case(play, has_twin=False)


def _points(pick: Pick) -> Case:
    series = [{"time": [pick.random.randrange(10**6)], "values": {"load": [pick.random.randrange(9)]}}]

    def play(send: Client) -> None:
        for collection in ("cpu", "invoices", "misspelled"):
            send("appendPoints", HERE | {"collection": collection, "series": series})
            send("queryPoints", HERE | {"collection": collection})
            send("writeLines", f"{collection} load=1 1", {"bucket": NAMESPACE})
            send("writeLinesV1", f"{collection} load=1 1", {"db": NAMESPACE})
        send("downsamplePoints", HERE | {"collection": "cpu", "into": "hours", "every": "1h", "aggregates": ["avg"]})
        send("showInfluxdbDatabases", None, {"q": "SHOW DATABASES"})

    return Case(play, has_twin=False)


def _refused(pick: Pick) -> Case:
    statement = HERE | {"query": "FOR d IN notes FILTER d.salary > 1 RETURN d"}
    cases = [
        one("queryExplain", statement),
        one("queryAql", statement | {"options": {"profile": True}}),
        one("sampleFields", collection="notes"),
        one("getCollectionSize", collection="notes"),
    ]
    pick.random.shuffle(cases)
    return Case(lambda send: [case.play(send) for case in cases], has_twin=False, is_refused=True)


def _import(_: Pick) -> Case:
    def play(send: Client) -> None:
        created = send("createImport", {"file_name": "a.json", "size": 7})
        at = {"import_id": created["import_id"] if created else "0" * 32}
        for operation in ("getImport", "listImportRejects", "cancelImport", "deleteImport"):
            send(operation, None, None, None, **at)
        send.forget(5)

    return Case(play, has_twin=False)


READS: Final[dict[str, Family]] = {
    **{name: functools.partial(_query, name) for name in ORDERED | UNORDERED},
    **SQL,
    **{
        family.__name__.replace("_", "http_", 1): family
        for family in (
            *(_get, _batch, _multiplex, _listing, _count, _find, _search, _vectors, _traverse, _paths, _cursor),
            *(_detached, _export, _saved, _preview, _definitions, _activity, _points, _refused, _import),
        )
    },
}
