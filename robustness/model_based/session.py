"""One read or write at a time, on the nodes and on the model. Whatever disagrees raises `Mismatch`."""

from __future__ import annotations

import json
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from http import HTTPStatus
from typing import Any, Final

from robustness.model_based.builder import Query
from robustness.model_based.client import COLLECTIONS, Request, Response, entity_path, send
from robustness.model_based.coverage import Coverage
from robustness.model_based.data import Collection, Index, vertex_ids
from robustness.model_based.model.database import Database
from robustness.model_based.model.values import Document, identity
from robustness.model_based.nodes import Nodes
from robustness.model_based.oracle import Expectation, Rows, shown
from robustness.model_based.writes import Write
from robustness.processes import wait_for

_PATIENCE_S: Final = 90.0
_RETRY_S: Final = 0.1
_NO_SUCH_COLLECTION: Final = 1203


class Mismatch(Exception):
    """A node answered what the model does not allow; the text has the request and both answers."""

    def __init__(self, problem: str, request: Request, answer: Any, expected: Any) -> None:
        body = dict(request.body) if isinstance(request.body, dict) else {}
        lines = [problem, f"  request:  {request.method} {request.path} {json.dumps(dict(request.headers))}"]
        if "query" in body:
            lines.append(f"  query:    {body.pop('query')}")
        lines += [f"  body:     {shown(body)}", f"  server:   {shown(answer)}", f"  model:    {shown(expected)}"]
        super().__init__("\n".join(lines))


class Session:
    """Keeps the model in step with the nodes. `node` is the number of the node that requests go to."""

    def __init__(self, nodes: Nodes, coverage: Coverage) -> None:
        self.database = Database(vertex_ids())
        self.counts: Counter[str] = Counter()
        self.node = 0
        self._nodes = nodes
        self._coverage = coverage

    # Reads

    def check(self, query: Query, variants: Sequence[Mapping[str, Any]]) -> None:
        """Run a query once for each variant, which is added to its body, and judge every answer."""
        expected, accepted = query.expected(), ""
        for variant in variants:
            request = Request("POST", query.path, {**query.body, **variant})
            rows, last = self._all_rows(request, query)
            if (text := json.dumps(rows)) != accepted:  # Large answers take long to judge.
                _judge(request, rows, expected)
                accepted = text
            extra = last.get("extra", {})
            if variant.get("options", {}).get("full_count") and extra["stats"].get("full_count") != expected.total:
                raise Mismatch("full_count is wrong", request, extra["stats"], expected.total)
            self._coverage.add_rules(extra.get("plan", {}).get("rules", ()))
            self.counts["answers"] += 1
            self.counts["answers with rows"] += bool(rows)

    def check_absent(self, query: Query) -> None:
        """Run a query on a collection that was dropped."""
        request = Request("POST", query.path, query.body)
        problem = self.demand(request, HTTPStatus.BAD_REQUEST).body
        if problem.get("error_num") != _NO_SUCH_COLLECTION:
            raise Mismatch("the collection was dropped", request, problem, {"error_num": _NO_SUCH_COLLECTION})

    def check_contents(self, collection: Collection) -> None:
        """Compare all documents of a collection, as they are listed without a query."""
        first = Request("GET", f"{COLLECTIONS}/{collection.name}/entities?limit=1000")
        page, found = self.demand(first).body, []
        while True:
            found += [[item.get("name") or item["urn"].rpartition(":")[2], item["doc"]] for item in page["items"]]
            if not page.get("cursor"):
                break
            page = self.demand(Request("GET", f"{first.path}&cursor={page['cursor']}")).body
        keys = self.database.documents(collection.name)
        _judge(first, found, Rows([[[key, self.database.stored(collection.name, key)] for key in keys]]))

    def etag(self, collection: Collection, key: str) -> str | None:
        """Read a document, judge it, and return its ETag."""
        request, stored = Request("GET", entity_path(collection, key)), self.database.stored(collection.name, key)
        response = self.demand(request, HTTPStatus.NOT_FOUND if stored is None else HTTPStatus.OK)
        if stored is None:
            return None
        _judge(request, [response.body], Rows([[stored]]))
        return response.etag

    def _all_rows(self, request: Request, query: Query) -> tuple[list[Any], Any]:
        """Return the rows of all pages, and the last page. Each page is fetched from another node."""
        page = self.demand(request).body
        rows, node = query.rows(page), self.node
        while page.get("cursor"):
            node += 1
            page = self.demand(Request("POST", f"/query/cursor/{page['cursor']}", {}), node=node, origin=request).body
            rows += query.rows(page)
            self.counts["cursor pages"] += 1
        return rows, page

    # Writes

    def write(self, write: Write, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Send a write once. If its outcome is unknown, heal the cluster and read what has become of it."""
        response = send(self._nodes.endpoint(self.node), write.request, meanwhile)
        self.counts["writes"] += 1
        if response.is_transient:
            self.counts["writes with an unknown outcome"] += 1
            self._nodes.heal()
            self._resolve(write)
            return
        if response.status != write.status:
            raise Mismatch(f"the status is {response.status}", write.request, response.body, write.status)
        if write.expected is not None:
            _judge(write.request, write.rows(response.body), write.expected)
        self.database.apply(write.collection.name, dict(write.changes))

    def _resolve(self, write: Write) -> None:
        """Each document must be as it was, or as one of the write's changes left it."""
        collection = write.collection
        allowed = {key: [self.database.stored(collection.name, key)] for key, _ in write.changes}
        for key, document in write.changes:
            allowed[key].append(document)
        if not allowed:
            return
        items = self.demand(Request("POST", "/batch/get", {"urns": list(map(collection.urn, allowed))})).body["items"]
        for (key, states), item in zip(allowed.items(), items, strict=True):
            if identity(item.get("doc")) not in map(identity, states):
                raise Mismatch(f"after an unknown outcome {key!r} is neither old nor new", write.request, item, states)
            self.database.apply(collection.name, {key: item.get("doc")})

    def insert(self, collection: Collection, document: Document, idempotency_key: str) -> None:
        """Insert a document under a key that the server chooses; the request is repeated, and must count once."""
        path = f"{COLLECTIONS}/{collection.name}/entities"
        request = Request("POST", path, document, {"Idempotency-Key": idempotency_key})
        urn, again = (self.demand(request, HTTPStatus.CREATED).body["urn"] for _ in range(2))
        if urn != again:
            raise Mismatch("a repeated insert made another document", request, again, urn)
        self.counts["writes"] += 1
        self.database.apply(collection.name, {urn.rpartition(":")[2]: document})

    # The catalogue. A request that is retried may find its own work done, hence the second status.

    def create(self, collection: Collection) -> None:
        """Create a collection, with its schema if it is a table."""
        request = Request("POST", COLLECTIONS, {"name": collection.name, "model": collection.model})
        self.demand(request, HTTPStatus.CREATED, HTTPStatus.CONFLICT)
        if collection.is_table:
            path = f"{COLLECTIONS}/{collection.name}/schema"
            self.demand(Request("PUT", path, {"schema": {"type": "object"}, "primary_key": ["id"]}))
            wait_for(lambda: self.demand(Request("GET", path)).body["state"] == "valid", "a valid schema", _PATIENCE_S)

    def drop(self, collection: Collection) -> None:
        """Drop a collection."""
        self.demand(Request("DELETE", f"{COLLECTIONS}/{collection.name}"), HTTPStatus.OK, HTTPStatus.NOT_FOUND)
        self.database.drop(collection.name)
        self.counts["drops"] += 1

    def create_index(self, collection: Collection, index: Index) -> None:
        """Begin to build an index."""
        body: dict[str, Any] = {"name": index.name, "fields": index.fields, "type": index.type, "sparse": index.sparse}
        request = Request("POST", _indexes(collection), body | ({"stored": index.stored} if index.stored else {}))
        self.demand(request, HTTPStatus.ACCEPTED, HTTPStatus.CONFLICT)
        self.counts["index builds"] += 1

    def drop_index(self, collection: Collection, index: Index) -> None:
        """Drop an index."""
        self.demand(Request("DELETE", f"{_indexes(collection)}/{index.name}"), HTTPStatus.OK, HTTPStatus.NOT_FOUND)

    def wait_for_indexes(self, collection: Collection) -> None:
        """Wait until all indexes of a collection are built."""
        listing = Request("GET", _indexes(collection))
        wait_for(
            lambda: all(index["state"] == "ready" for index in self.demand(listing).body["items"]),
            f"the indexes of {collection.name}",
            _PATIENCE_S,
        )

    def demand(
        self, request: Request, *statuses: int, node: int | None = None, origin: Request | None = None
    ) -> Response:
        """Send a request until its answer is definite, which must have one of some statuses: by default 200."""
        deadline_s, allowed = time.monotonic() + _PATIENCE_S, statuses or (HTTPStatus.OK,)
        while True:
            response = send(self._nodes.endpoint(self.node if node is None else node), request)
            if not response.is_transient or time.monotonic() > deadline_s:
                break
            self.counts["retries"] += 1
            time.sleep(_RETRY_S)
        if response.is_transient or response.status not in allowed:
            raise Mismatch(f"{request.path} answers {response.status}", origin or request, response.body, allowed)
        return response


def _indexes(collection: Collection) -> str:
    return f"{COLLECTIONS}/{collection.name}/indexes"


def _judge(request: Request, rows: Sequence[Any], expected: Expectation) -> None:
    objection = expected.objection(rows)
    if objection is not None:
        raise Mismatch(f"wrong answer: {objection}", request, rows, expected.example())
