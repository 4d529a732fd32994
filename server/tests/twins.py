"""Callers with row policies and hidden fields, each beside a twin namespace that never held what is hidden from it."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from itertools import zip_longest
from random import Random
from typing import Any, NamedTuple
from uuid import UUID

import httpx

from server.tests.access_client import Caller
from tools.waiting import wait_for

Document = dict[str, Any]

WORDS = ["merger", "marker", "market", "fox", "foxglove", "budget", "quarter", "report", "launch", "review"]
OWN = {"allow": ["read"], "where": "doc.tenant == @auth.tenant"}
_MODELS = {"articles": "document", "links": "graph", "vault": "document"}


def _without(document: Document, *names: str) -> Document:
    return {name: value for name, value in document.items() if name not in names}


def _of_two_roles(_key: str, document: Document) -> Document | None:
    if document["level"] > 7 and document.get("tenant") != "t3":
        return document
    return _without(document, "notes", "embedding", "weight") if document.get("tenant") == "t1" else None


class Viewer(NamedTuple):
    """The policy of each of its roles, in `articles` and `links`, and the same in Python."""

    policies: list[Document]
    sees: Callable[[str, Document], Document | None]
    tenant: str = "t1"


VIEWERS = {
    "member": Viewer([OWN], lambda _, one: one if one.get("tenant") == "t1" else None),
    "rival": Viewer([OWN], lambda _, one: one if one.get("tenant") == "t2" else None, "t2"),
    "mixed": Viewer(
        [
            OWN | {"hide": ["notes", "embedding", "weight"]},
            {"allow": ["read"], "where": "doc.level > 7 AND doc.tenant != 't3'"},
        ],
        _of_two_roles,
    ),
    "keyed": Viewer(
        [{"allow": ["read"], "where": "doc._key < '4' AND doc.brand != 'b0'", "hide": ["brand", "notes"]}],
        lambda key, one: _without(one, "brand", "notes") if key < "4" and one.get("brand") != "b0" else None,
    ),
}


def key_of(n: int) -> str:
    """Return the uuid of a document."""
    return str(UUID(int=Random(n).getrandbits(128), version=4))


def article(n: int, seed: int = 0) -> Document:
    """Only the tenant t3 spells `merger` as `merget`, which for the others is a typo."""
    random = Random(f"{n} {seed}")
    tenant = "t1" if n < 30 and n % 4 else random.choice(["t1", "t2", "t3", "t3", None])
    words = [*WORDS, *["merget"] * (tenant == "t3"), *["merger"] * 5 * (tenant == "t2")]
    title, body, notes = [" ".join(random.choices(words, k=random.randint(1, most))) for most in (3, 12, 4)]
    vector = [round(random.gauss(0, 1), 3) for _ in range(4)]
    found = {"n": n, "level": random.randrange(10), "brand": f"b{random.randrange(4)}", "embedding": vector}
    return found | {"title": title, "body": body, "notes": notes} | ({"tenant": tenant} if tenant else {})


def link(n: int) -> Document:
    """An edge among the first articles. A few lead to a collection that no role names."""
    random = Random(f"link {n}")
    begin, end = [key_of(random.randrange(30)) for _ in range(2)]
    ends = {"_from": f"articles/{begin}", "_to": f"{'articles' if n % 15 else 'vault'}/{end}"}
    return ends | {"n": n, "tenant": f"t{n % 3 + 1}", "level": n % 10, "weight": round(random.uniform(1, 9), 6)}


class Twins:
    """The namespace `whole`, a caller for each of `VIEWERS`, and its twin, which has its name."""

    def __init__(self, http: httpx.Client, articles: int) -> None:
        self.root = root = Caller(http).new_user("admin *")
        self.callers: dict[str, Caller] = {}
        self._stored: set[tuple[str, str, int]] = set()
        self.write("articles", {n: article(n) for n in range(articles)})
        self.write("links", {n: link(n) for n in range(300)})
        self.write("vault", {n: {"n": -n} for n in range(30)})
        for namespace in ("whole", *VIEWERS):
            definition = {"collection": "links", "from": ["articles"], "to": ["articles"]}
            root.ok("POST", f"/namespaces/{namespace}/graphs", {"name": "net", "edge_definitions": [definition]})
            indexes = f"/namespaces/{namespace}/collections/articles/indexes"
            root.ok("POST", indexes, {"fields": ["title", "body", "notes"], "type": "fulltext"})
            root.ok("POST", indexes, {"fields": ["brand", "level"]})
        for namespace in ("whole", *VIEWERS):
            self._await_indexes(namespace)
        for name, viewer in VIEWERS.items():
            roles = [f"{name}{at}" for at in range(len(viewer.policies))]
            for role, policy in zip(roles, viewer.policies, strict=True):
                root.ok(
                    "PUT", f"/namespaces/whole/roles/{role}", {"collections": {"articles": policy, "links": policy}}
                )
            self.callers[name] = caller = root.new_user(*[f"{role} whole" for role in roles])
            root.ok("PUT", f"/access/users/{caller.name}/attributes", {"attributes": {"tenant": viewer.tenant}})
        root.ok("PUT", "/access/mode", {"mode": "enforced"})

    def _await_indexes(self, namespace: str) -> None:
        path = f"/namespaces/{namespace}/collections/articles/indexes"
        wait_for(lambda: {one["state"] for one in self.root.ok("GET", path)["items"]} == {"ready"}, "the indexes")

    def write(self, collection: str, documents: Mapping[int, Document | None]) -> None:
        """Put or delete documents, and in each twin what its viewer sees of them."""
        puts, deletes = [], []
        for n, document in documents.items():
            forms = {"whole": document}
            if collection != "vault":
                forms |= {name: document and one.sees(key_of(n), document) for name, one in VIEWERS.items()}
            for namespace, form in forms.items():
                urn = f"urn:themis:{_MODELS[collection]}:{namespace}:{collection}:{key_of(n)}"
                if form is not None:
                    puts.append({"urn": urn, "doc": form})
                    self._stored.add((namespace, collection, n))
                elif (namespace, collection, n) in self._stored:
                    deletes.append(urn)
        for start in range(0, len(puts), 1000):
            assert "error" not in json.dumps(self.root.ok("POST", "/batch/put", {"items": puts[start : start + 1000]}))
        for urn in deletes:
            assert self.root("DELETE", f"/entity/{urn}").status_code in (200, 204, 404)

    def compare(self, path: str, body: Document) -> list[Any]:
        """Assert that each viewer gets the response of its twin, and return those."""
        found = []
        for name, caller in self.callers.items():
            ours = _comparable(caller("POST", path, body | {"namespace": "whole"}), "whole")
            theirs = _comparable(self.root("POST", path, body | {"namespace": name}), name)
            assert ours == theirs, f"{name} and its twin: {_first_difference(str(ours), str(theirs))}"
            found.append(ours)
        return found


def _comparable(response: httpx.Response, namespace: str) -> Any:
    text = re.sub(rf"(?<=[:']){namespace}(?=[:'/])|{namespace}(?=/)", "", response.text)
    body = json.loads(re.sub(r'"_rev":"[^"]*"', '"_rev":""', text))
    if not response.is_success:
        return response.status_code, body["code"], body["detail"]
    if "results" in body and "extra" in body:
        return body["results"], body["extra"]["warnings"]
    return _without(body, "stats")


def _first_difference(*texts: str) -> str:
    at = next(at for at, (ours, theirs) in enumerate(zip_longest(*texts)) if ours != theirs)
    return "".join([f"\n{text[max(at - 100, 0) : at + 200]}" for text in texts])


def _aql(text: str, **params: Any) -> tuple[str, Document]:
    return "/query/aql", {"query": text, "params": params}


def _search(query: str, **members: Any) -> tuple[str, Document]:
    return "/documents/search", {"collection": "articles", "query": query, **members}


def _vectors(**members: Any) -> tuple[str, Document]:
    return "/vector/search", {"collection": "articles", "embedding": _NEAR, **members}


_NEAR = [1, 0.5, -1, 2]
_FOXES = "FOR a IN articles SEARCH ANALYZER(a.{} IN TOKENS('fox merger', 'text_en'), 'text_en')"
_BEST = "SORT BM25(a) DESC, a.n LIMIT 5 RETURN [a.n, BM25(a)]"
_NEAREST = "SORT COSINE_SIMILARITY(a.embedding, @near) DESC, a.n LIMIT 5 RETURN a"
_START, _TARGET = f"articles/{key_of(1)}", f"articles/{key_of(2)}"
_VERTICES = [f"articles/{key_of(n)}" for n in range(30)]

SEARCHES = {
    "ranked": _aql(f"{_FOXES.format('body')} {_BEST}"),
    "ranked_in_a_hidden_field": _aql(f"{_FOXES.format('notes')} {_BEST}"),
    "filtered_by_a_hidden_field": _aql(f"{_FOXES.format('body')} FILTER a.brand == null {_BEST}"),
    "filtered_by_an_index": _aql(f"{_FOXES.format('body')} FILTER a.brand == 'b1' AND a.level == 8 {_BEST}"),
    "scored_one_by_one": _aql(f"{_FOXES.format('notes')} SORT a.n LIMIT 9 RETURN [BM25(a), TFIDF(a), a]"),
    "negated": _aql(f"{_FOXES.format('title')} AND NOT PHRASE(a.notes, 'fox', 'text_en') SORT a.n RETURN a.n"),
    "counted": _aql(f"RETURN LENGTH({_FOXES.format('notes')} RETURN 1)"),
    "facet": _aql(f"{_FOXES.format('body')} COLLECT t = a.tenant WITH COUNT INTO n RETURN [t, n]"),
    "typo": _search("merget ", highlight=True),
    "prefix": _search("budget mar", facets=["level", "tenant"]),
    "phrase": _search('"fox report" -launch', fields={"notes": 2, "body": 1}, highlight=True),
    "facet_of_a_hidden_field": _search("fox", facets=["brand"], limit=3),
    "blank": _search("", facets=["tenant"], sort=["-n"]),
    "sorted_by_a_hidden_field": _search("review", sort=["brand", "n"], offset=4),
    "grouped": _search("quarter", group_by="level"),
    "only_in_a_hidden_field": _search("market", fields={"notes": 1}),
    "hybrid": _search("launch", vector=_NEAR, facets=["level"]),
    "nearest": _aql(f"FOR a IN articles {_NEAREST}", near=_NEAR),
    "nearest_that_match": _aql(f"{_FOXES.format('notes')} FILTER a.level > 3 {_NEAREST}", near=_NEAR),
    "vector_endpoint": _vectors(k=7, filter={"level": {"$gt": 2}}),
    "vectors_of_another_size": _vectors(embedding=[1, 2]),
    "vector_endpoint_with_a_text": _vectors(text="fox", text_attributes=["body"]),
}
TRAVERSALS = {
    "paths": _aql("FOR v, e, p IN 1..2 ANY @v links RETURN [v, e, p.vertices[*].n]", v=_START),
    "named_graph": _aql("FOR s IN @all FOR v, e IN OUTBOUND s GRAPH 'net' RETURN [v.n, e.n, e.weight]", all=_VERTICES),
    "distinct": _aql("FOR v IN 1..4 OUTBOUND @v links RETURN DISTINCT v._id", v=_START),
    "breadth_first": _aql(
        "FOR v IN 1..5 ANY @v links OPTIONS {order: 'bfs', uniqueVertices: 'global'} RETURN v.n", v=_START
    ),
    "degrees": _aql("FOR s IN @all RETURN LENGTH(FOR v IN ANY s links RETURN 1)", all=_VERTICES),
    "merged_paths": _aql("FOR v IN 3..4 OUTBOUND @v links COLLECT n = v.n WITH COUNT INTO c RETURN [n, c]", v=_START),
    "pruned_by_a_hidden_field": _aql(
        "FOR v, e IN 1..3 OUTBOUND @v links PRUNE v.notes != null FILTER e.weight < 5 RETURN e.n", v=_START
    ),
    "lightest_edges": _aql("FOR v, e IN ANY @v links SORT e.weight, e.n LIMIT 3 RETURN e", v=_START),
    "shortest": _aql(
        "FOR v, e IN ANY SHORTEST_PATH @v TO @to links OPTIONS {weightAttribute: 'weight'} RETURN [v.n, e.n]",
        v=_START,
        to=_TARGET,
    ),
    "pagerank": _aql("FOR v, s IN PAGERANK(ANY links) OPTIONS {weightAttribute: 'weight'} RETURN [v.n, s]"),
    "components": _aql("FOR v, c IN STRONG_COMPONENTS(GRAPH 'net') RETURN [v.n, c]"),
    "traverse_endpoint": ("/graph/traverse", {"start": _START, "direction": "any", "ids": True}),
    "paths_endpoint": ("/graph/paths", {"start": _START, "target": _TARGET, "direction": "any", "k": 2}),
    "unnamed_edges": ("/graph/traverse", {"start": _START, "edge_type": "vault"}),
}
REFUSED = {"vectors_of_another_size", "unnamed_edges"}


def check(twins: Twins, name: str) -> None:
    """Compare one request, which must tell the viewers apart."""
    found = twins.compare(*(SEARCHES | TRAVERSALS)[name])
    assert (found[0][0] in (400, 404) if isinstance(found[0], tuple) else False) == (name in REFUSED), found[0]
    assert name in REFUSED or any(one != found[0] for one in found)


def change(twins: Twins, seed: int) -> None:
    """Move articles between tenants without a change of their texts, and rewrite, add and delete others."""
    numbers = Random(seed).sample(range(30, 300), 30)
    moved = {n: article(n) | {"tenant": f"t{(n + seed) % 3 + 1}"} for n in numbers[:20]}
    rewritten = {n: article(n, seed) for n in (*numbers[20:27], 5000 + seed)}
    twins.write("articles", {**moved, **rewritten, **dict.fromkeys(numbers[27:])})
