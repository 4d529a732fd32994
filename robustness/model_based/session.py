"""One read or write at a time, on the nodes and on the model. Whatever disagrees raises `Mismatch`."""

from __future__ import annotations

import re
from collections import Counter, deque
from collections.abc import Callable, Mapping, Sequence
from functools import cached_property
from http import HTTPStatus
from random import Random
from typing import Any, Final

from robustness.model_based.builder import Query
from robustness.model_based.client import COLLECTIONS, IDEMPOTENCY_KEY, Request, Response, entity_path, resend, send
from robustness.model_based.coverage import Coverage
from robustness.model_based.data import Collection, Index, vertex_ids
from robustness.model_based.model.database import Database
from robustness.model_based.model.draft import Draft, Edits
from robustness.model_based.model.expressions import index_text, literal, misordered
from robustness.model_based.model.values import Document, identity, to_json
from robustness.model_based.nodes import Nodes
from robustness.model_based.oracle import Expectation, Rows, names_violation, shown
from robustness.model_based.parts import OversizedWrite
from robustness.model_based.related import related_ids
from robustness.model_based.transactions import TRANSACTIONS
from robustness.model_based.writes import Prediction, Write
from tools.waiting import wait_for

_INDEX_POLL_S: Final = 0.25
"""A listing asks every shard about every index, and builds yield to such requests."""
WAIT_MAX_S: Final = 90.0
_RETRY_S: Final = 0.1
NO_SUCH_COLLECTION: Final = 1203
_MISORDERED: Final = 1561
_REACHES_OTHER_ROWS: Final = re.compile(r"\b(LIMIT|SEARCH|OUTBOUND|INBOUND|ANY|ALL|NONE)\b|\|\|")
_REPLAYABLE_MAX: Final = 40


class Mismatch(Exception):
    """A response contradicts the model; the message has the request and both results."""

    def __init__(self, problem: str, request: Request, answer: Any, expected: Any) -> None:
        body = dict(request.body) if isinstance(request.body, dict) else {}
        lines = [problem, f"  request:  {request.method} {request.path} {to_json(dict(request.headers))}"]
        if "query" in body:
            lines.append(f"  query:    {body.pop('query')}")
        lines += [f"  body:     {shown(body)}", f"  server:   {shown(answer)}", f"  model:    {shown(expected)}"]
        super().__init__("\n".join(lines))
        self.answer = answer


class _CursorLost(Exception):
    """A cursor was lost with its node, or a page with its connection."""


class Session:
    """Keeps the model in step with the nodes. `node` is the number of the node that requests go to."""

    def __init__(self, nodes: Nodes, coverage: Coverage, collections: Sequence[Collection]) -> None:
        self.database = Database(vertex_ids() | related_ids())
        self.counts: Counter[str] = Counter()
        self.requests = 0
        self.failures: list[str] = []
        """The requests that failed in a way that only a fault explains."""
        self.node = 0
        self._nodes = nodes
        self._coverage = coverage
        self._collections = {collection.name: collection for collection in collections}
        self._replayable: deque[tuple[Write, Response]] = deque(maxlen=_REPLAYABLE_MAX)

    @cached_property
    def release(self) -> tuple[int, int]:
        """The major and minor version of the nodes."""
        major, minor, *_ = self.demand(Request("GET", "/version")).body["server"].split(".")
        return int(major), int(minor)

    def note(self, outcome: str) -> None:
        """Record in the coverage an outcome on which the nodes and the model agreed."""
        self._coverage.add_outcome(outcome)

    # Reads

    def check(
        self, query: Query, variants: Sequence[Mapping[str, Any]], between_pages: Callable[[], None] = lambda: None
    ) -> None:
        """Run a query once for each variant, which is added to its body, and check every answer."""
        misordered.clear()
        expected, accepted = query.expected(), ""
        met = frozenset(misordered)
        for variant in variants:
            request = Request("POST", query.path, {**query.body, **variant})
            try:
                rows, last = self._all_rows(request, query, between_pages)
            except _CursorLost:
                self.counts["cursors lost in a crash"] += 1
                return
            except Mismatch as mismatch:
                if not self._refuses_numeric_string(request, mismatch.answer, met):
                    raise
                self.counts["reads refused for a numeric string"] += 1
                continue
            if (text := to_json(rows)) != accepted:  # Large answers take long to judge.
                judge(request, rows, expected)
                accepted = text
            extra = last.get("extra", {})
            if variant.get("options", {}).get("full_count") and extra["stats"].get("full_count") != expected.total:
                raise Mismatch("full_count is wrong", request, extra["stats"], expected.total)
            self._coverage.add_rules(extra.get("plan", {}).get("rules", ()))
            if variant.get("options", {}).get("consistency") == "snapshot":
                self.note("snapshot: query")
            self.counts["answers"] += 1
            self.counts["answers with rows"] += bool(rows)

    def _refuses_numeric_string(self, request: Request, problem: Any, met: frozenset[str]) -> bool:
        """Whether a read fails at a string of digits that the model has `met` in a comparison with a number.

        Where a plan may reach other rows than the model, the string need only exist.
        """
        if not isinstance(problem, dict) or problem.get("error_num") != _MISORDERED:
            return False
        quoted = re.match(r'the string ("[0-9]+") is ordered against the number', problem["detail"])
        stored = [self.database.documents(name) for name in self._collections]
        query = request.body.get("query", "").replace("'", '"')
        if quoted is not None and query.count("FOR ") == 1 and not _REACHES_OTHER_ROWS.search(query):
            return quoted[1].strip('"') in met
        return quoted is not None and quoted[1] in query + to_json([request.body, *map(dict, stored)])

    def check_absent(self, query: Query) -> None:
        """Run a query on a collection that was dropped."""
        request = Request("POST", query.path, query.body)
        problem = self.demand(request, HTTPStatus.BAD_REQUEST).body
        if problem.get("error_num") != NO_SUCH_COLLECTION:
            raise Mismatch("the collection was dropped", request, problem, {"error_num": NO_SUCH_COLLECTION})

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
        judge(first, found, Rows([[[key, self.database.stored(collection.name, key)] for key in keys]]))

    def check_documents(self, ids: Sequence[str]) -> None:
        """Compare some documents, or their absence."""
        request, found = self._read(ids)
        model = Draft(self.database)
        judge(request, [list(item) for item in found.items()], Rows([[[one, model.get(one)]] for one in ids]))

    def _read(self, ids: Sequence[str]) -> tuple[Request, Edits]:
        urns = [self._collections[name].urn(key) for name, _, key in (one.partition("/") for one in ids)]
        request = Request("POST", "/batch/get", {"urns": urns})
        items = self.demand(request).body["items"]
        return request, {one: item.get("doc") for one, item in zip(ids, items, strict=True)}

    def etag(self, collection: Collection, key: str) -> str | None:
        """Read a document, judge it, and return its ETag."""
        request, stored = Request("GET", entity_path(collection, key)), self.database.stored(collection.name, key)
        response = self.demand(request, HTTPStatus.NOT_FOUND if stored is None else HTTPStatus.OK)
        if stored is None:
            return None
        judge(request, [response.body], Rows([[stored]]))
        return response.etag

    def _all_rows(self, request: Request, query: Query, between_pages: Callable[[], None]) -> tuple[list[Any], Any]:
        """Return the rows of all pages, and the last page. Each page is fetched from another node."""
        crashes = self._nodes.crashes
        page = self.demand(request).body
        rows, node = query.rows(page), self.node
        while page.get("cursor"):
            between_pages()
            node += 1
            following = Request("POST", f"/query/cursor/{page['cursor']}", {})
            response = self._send(following, node)
            if response.status != HTTPStatus.OK and (crashes % 2 or crashes != self._nodes.crashes):
                raise _CursorLost
            if response.is_transient:
                response = self.demand(following, node=node, origin=request)
            if response.status != HTTPStatus.OK:
                raise Mismatch(f"{following.path} answers {response.status}", request, response.body, HTTPStatus.OK)
            page = response.body
            rows += query.rows(page)
            self.counts["cursor pages"] += 1
        return rows, page

    # Writes

    def write(self, write: Write, fault: Callable[[], None] | None = None) -> None:
        """Send a write. If its outcome is unknown, heal the cluster; then retry it under its key, or read."""
        prediction, has_key = write.predict(self.database), IDEMPOTENCY_KEY in write.request.headers
        oversized = OversizedWrite(self.database, write, prediction) if write.is_atomic else None
        response = self._send(write.request, self.node, fault or (lambda: None))
        self.counts["writes"] += 1
        if response.is_transient:
            self.counts["writes with an unknown outcome"] += 1
            self._nodes.heal()
        if oversized is not None and oversized.applies:
            self._finish_oversized(write, prediction, oversized, response, had_fault=fault is not None)
        elif response.is_transient and not has_key:
            self._resolve(write, prediction)
        else:
            self._finish(write, prediction, self.retry(write.request) if response.is_transient else response)

    def _finish(self, write: Write, prediction: Prediction, response: Response, size: str = "") -> None:
        status = HTTPStatus.CONFLICT if prediction.violations else write.status
        if response.status != status or response.is_transient:
            raise Mismatch(
                f"the status is {response.status}", write.request, response.body, [status, *prediction.violations]
            )
        self._judge_answer(write, prediction, response)
        self._apply(prediction.edits)
        for outcome in prediction.outcomes & {response.body["code"]} if prediction.violations else prediction.outcomes:
            self.note(f"{size}{write.kind}: {outcome}")
        is_recorded = status < HTTPStatus.BAD_REQUEST or write.request.path == TRANSACTIONS
        if is_recorded and IDEMPOTENCY_KEY in write.request.headers:
            self._replayable.append((write, response))

    def _finish_oversized(
        self, write: Write, prediction: Prediction, oversized: OversizedWrite, response: Response, *, had_fault: bool
    ) -> None:
        """A statement has the result of one transaction; in batches, an error tells which source rows are written."""
        if response.is_transient and IDEMPOTENCY_KEY in write.request.headers:
            response = self.retry(write.request, final="outcome_unknown")
        if response.is_transient or response.status >= HTTPStatus.BAD_REQUEST:
            if response.is_transient:
                wait_for(self._deletes_have_ended, "the end of large deletes", WAIT_MAX_S)
            found = self._read(oversized.ids)[1]
            if discrepancy := oversized.discrepancy(found, None if response.is_transient else response.body):
                raise Mismatch(discrepancy, write.request, [response.body, found], write.source_rows)
            is_refused = response.code == "transaction_too_large" and oversized.may_be_refused
            self._apply(found)
            self.counts[f"large writes {'refused' if is_refused else 'failed'}"] += 1
            if is_refused or response.is_transient or (had_fault and response.code == "query_failed"):
                return
        else:
            in_parts = response.body.get("extra", {}).get("stats", {}).get("writes_in_parts")
            if in_parts and not oversized.in_batches:
                raise Mismatch("it wrote in parts unasked", write.request, response.body, None)
            self.counts["statements in parts" if in_parts else "large transactions"] += 1
        self._finish(write, prediction, response, "large ")

    def _deletes_have_ended(self) -> bool:
        names = sorted({name for key in self.database.foreign_keys for name in key.parents})
        return not any("pending_deletes" in self.demand(Request("GET", f"{COLLECTIONS}/{one}")).body for one in names)

    def _judge_answer(self, write: Write, prediction: Prediction, response: Response) -> None:
        if prediction.violations:
            problem = response.body | {"parent": self.database.vertex(response.body.get("parent", ""))}
            if not any(names_violation(problem, violation) for violation in prediction.violations):
                raise Mismatch("the error names another violation", write.request, problem, [*prediction.violations])
        elif response.status >= HTTPStatus.BAD_REQUEST:
            judge(write.request, [response.body["code"]] * len(write.errors), Rows([write.errors]))
        elif write.expected is not None:
            judge(write.request, write.rows(response.body), write.expected)

    def replay(self, random: Random) -> None:
        """Repeat an earlier write under its key, whatever has happened since: it must only give its first answer."""
        if not self._replayable:
            return
        write, first = random.choice(self._replayable)
        again = self.demand(write.request, first.status)
        judge(write.request, [_replayed_part(again.body)], Rows([[_replayed_part(first.body)]]))
        if ids := list(dict.fromkeys(one for edits in write.transactions for one in edits)):
            self.check_documents(ids)
        self.note(f"replay: {'failure' if first.status >= HTTPStatus.BAD_REQUEST else write.request.path}")

    def _resolve(self, write: Write, prediction: Prediction) -> None:
        """An atomic write has made all of its edits or none; of a batch, each document is in one of its states."""
        if not prediction.edits:
            return
        model, found = Draft(self.database), self._read(list(prediction.edits))[1]
        before = {one: model.get(one) for one in found}
        if write.is_atomic and identity(found) not in (identity(before), identity(prediction.edits)):
            problem = "after an unknown outcome the write is neither undone nor complete"
            raise Mismatch(problem, write.request, found, [before, prediction.edits])
        states = {one: [before[one], prediction.edits[one]] for one in found}
        for edits in write.transactions:
            for one, document in edits.items():
                states[one].append(document)
        for one, document in found.items():
            if identity(document) not in map(identity, states[one]):
                problem = f"after an unknown outcome {one!r} is neither old nor new"
                raise Mismatch(problem, write.request, document, states[one])
        self._apply(found)

    def _apply(self, edits: Edits) -> None:
        for identifier, document in edits.items():
            collection, _, key = identifier.partition("/")
            self.database.apply(collection, {key: document})

    def insert(self, collection: Collection, document: Document, idempotency_key: str) -> None:
        """Insert a document under a key that the server chooses; the request is repeated, and must count once."""
        path = f"{COLLECTIONS}/{collection.name}/entities"
        request = Request("POST", path, document, {IDEMPOTENCY_KEY: idempotency_key})
        urn, again = (self.demand(request, HTTPStatus.CREATED).body["urn"] for _ in range(2))
        if urn != again:
            raise Mismatch("a repeated insert made another document", request, again, urn)
        self.counts["writes"] += 1
        self.database.apply(collection.name, {urn.rpartition(":")[2]: document})

    # The catalog. A request that is retried may find its own work done, hence the second status.

    def create(self, collection: Collection) -> None:
        """Create a collection, with its schema if it is a table."""
        request = Request("POST", COLLECTIONS, {"name": collection.name, "model": collection.model})
        self.demand(request, HTTPStatus.CREATED, HTTPStatus.CONFLICT)
        if collection.is_table:
            path = f"{COLLECTIONS}/{collection.name}/schema"
            self.demand(Request("PUT", path, {"schema": {"type": "object"}, "primary_key": collection.primary_key}))
            wait_for(lambda: self.demand(Request("GET", path)).body["state"] == "valid", "a valid schema", WAIT_MAX_S)

    def drop(self, collection: Collection) -> None:
        """Drop a collection."""
        self.demand(Request("DELETE", f"{COLLECTIONS}/{collection.name}"), HTTPStatus.OK, HTTPStatus.NOT_FOUND)
        self.database.drop(collection.name)
        self._replayable.clear()  # Keys belong to their collection.
        self.counts["drops"] += 1

    def create_index(self, collection: Collection, index: Index) -> None:
        """Begin to build an index."""
        body: dict[str, Any] = {"name": index.name, "fields": index.fields, "type": index.type, "sparse": index.sparse}
        body |= {"scope": "global"} if index.is_global and self.release >= (0, 5) else {}
        body |= {"unique": True} if index.is_unique else {}
        if index.expression and self.release >= (0, 5):
            body["fields"] = [index_text(index.expression), *index.fields[1:]]
        if index.where and self.release >= (0, 5):
            path, comparison, value = index.where
            body["where"] = f"{path} {comparison} {literal(value).text}"
        request = Request("POST", _indexes(collection), body | ({"stored": index.stored} if index.stored else {}))
        self.demand(request, HTTPStatus.ACCEPTED, HTTPStatus.CONFLICT)
        self.counts["index builds"] += 1

    def drop_index(self, collection: Collection, index: Index) -> None:
        """Drop an index."""
        self.demand(Request("DELETE", f"{_indexes(collection)}/{index.name}"), HTTPStatus.OK, HTTPStatus.NOT_FOUND)

    def wait_for_indexes(self, collection: Collection) -> None:
        """Wait until no index of a collection is being built."""
        listing = Request("GET", _indexes(collection))
        wait_for(
            lambda: all(index["state"] != "building" for index in self.demand(listing).body["items"]),
            f"the indexes of {collection.name}",
            WAIT_MAX_S,
            _INDEX_POLL_S,
        )

    def demand(
        self, request: Request, *statuses: int, node: int | None = None, origin: Request | None = None
    ) -> Response:
        """Send a request until its answer is definite, which must have one of some statuses: by default 200."""
        response, allowed = self.retry(request, node), statuses or (HTTPStatus.OK,)
        if response.is_transient or response.status not in allowed:
            raise Mismatch(f"{request.path} answers {response.status}", origin or request, response.body, allowed)
        return response

    def retry(self, request: Request, node: int | None = None, final: str | None = None) -> Response:
        """Send a request until its answer is definite or has the `final` code, or time runs out."""

        def should_repeat(response: Response) -> bool:
            if not response.is_transient or response.code == final:
                return False
            self.counts["retries"] += 1
            return True

        return resend(
            lambda: self._send(request, self.node if node is None else node), should_repeat, WAIT_MAX_S, _RETRY_S
        )

    def _send(self, request: Request, node: int, meanwhile: Callable[[], None] = lambda: None) -> Response:
        response = send(self._nodes.endpoint(node), request, meanwhile)
        self.requests += 1
        if response.is_transient:
            self.failures.append(f"{request.method} {request.path} {shown(request.body)}: {shown(response.body)}")
        return response


def _indexes(collection: Collection) -> str:
    return f"{COLLECTIONS}/{collection.name}/indexes"


def _replayed_part(body: Any) -> Any:
    """Return what a replay must repeat: not the ids of the request, or statistics."""
    return {name: value for name, value in body.items() if name not in ("request_id", "query_id", "extra")}


def judge(request: Request, rows: Sequence[Any], expected: Expectation) -> None:
    """Raise `Mismatch` unless the model allows some rows."""
    discrepancy = expected.discrepancy(rows)
    if discrepancy is not None:
        raise Mismatch(f"wrong answer: {discrepancy}", request, rows, expected.example())
