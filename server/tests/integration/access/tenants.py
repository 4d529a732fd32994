"""Two tenants on a cluster that enforces access, and the callers of the access table."""

from __future__ import annotations

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

import httpx

from server.tests.access_client import Caller, urn
from server.tests.cluster.harness import until
from server.tests.conformance import check_reply, operations
from server.tests.integration.agent_cases import MESSAGE, SAMPLE
from server.tests.rawhttp import RawConnection, Reply, request

MARKER = "s3cret"
"""It is in all that shop stores, and in no request of a stranger."""
PASSWORD = "correct horse battery"
STRANGERS = ("nobody", "guest", "operator", "scraper", "foreigner", "elsewhere", "outsider")
"""The callers who may not read shop."""
SETTINGS = {"files.exports_max": 64, "files.imports_max": 64, "query.slow_s": 0.005}
DOCS = "/namespaces/shop/collections/docs"


@dataclass(frozen=True)
class Request:
    """A valid request. `at` has its path parameters."""

    body: object = None
    query: str = ""
    headers: dict[str, str] = field(default_factory=dict)
    at: dict[str, str] = field(default_factory=dict)
    error: str = ""
    """The code that a permitted caller gets, if the request cannot succeed on one node."""


class Tenants:
    """Fills the namespaces shop and rival, creates the callers and switches to enforced."""

    def __init__(self, http: httpx.Client) -> None:
        self.port = http.base_url.port or 0
        anybody = Caller(http)
        for namespace, text in (("shop", MARKER), ("rival", "public")):
            _fill(anybody, namespace, text)
        self.root = root = anybody.new_user("admin *")
        operator = root.new_user("operator *")
        root.ok("POST", "/namespaces", {"name": "bare"})
        self.callers = {
            "nobody": anybody,
            "guest": root.new_user(),
            **{role: root.new_user(f"{role} shop") for role in ("reader", "writer", "admin")},
            "operator": operator,
            "scraper": root.new_token(operator.name, read_only=True),
            "cluster": root,
            "read_only": root.new_token(root.name, read_only=True),
            "narrowed": root.new_token(root.name, namespaces=["shop"]),
            "neighbor": root.new_user("admin rival", "reader shop"),
            "foreigner": root.new_user("admin rival"),
            "elsewhere": root.new_token(root.name, namespaces=["rival"]),
            "member": root.new_user(_custom(root, "shop", "docs", "links", "vectors", "cpu", "prometheus", "spare")),
            "outsider": root.new_user(_custom(root, "shop", "other"), _custom(root, "bare", "other")),
        }
        self.bystander = root.new_user("reader shop", password=PASSWORD)
        self.node_id = root.ok("GET", "/api/admin/status")["node_id"]
        root.ok("PUT", "/access/mode", {"mode": "enforced"})

    def __getitem__(self, name: str) -> Caller:
        return self.callers[name]

    def state(self) -> dict[str, Any]:
        """Return what a refused request must leave as it is."""

        def read(path: str, body: object = None) -> Any:
            raw = None if body is None else json.dumps(body).encode()
            connection.send(request("GET" if body is None else "POST", path, raw, self.root.headers))
            reply = connection.reply()
            return reply.code or reply.json()

        shop = "/namespaces/shop"
        paths = [f"{shop}/{part}" for part in ("collections", "graphs", "queries", "roles")]
        paths += ["/namespaces", f"{DOCS}/entities", "/access/users", "/access/tokens", "/api/admin/join-tokens"]
        with RawConnection(self.port) as connection:
            state = {path: read(path) for path in paths}
            for name in ("cpu", "hours", "prometheus"):
                state[name] = read("/timeseries/query", {"namespace": "shop", "collection": name})
            spare = f"{shop}/collections/spare"
            indexes, schema = read(f"{spare}/indexes"), read(f"{spare}/schema")
            # Their states change in the background.
            state["indexes"] = indexes if isinstance(indexes, str) else [one["name"] for one in indexes["items"]]
            state["schema"] = schema if isinstance(schema, str) else schema["schema"]
            state["quotas"] = [quota["limits"] for quota in read("/access/quotas")["items"]]
            state["mode"] = read("/access/caller")["mode"]
        return state


def send(port: int, caller: Caller, operation_id: str, made: Request) -> Reply:
    """Send a request; an error must be one that the specification declares."""
    operation = operations()[operation_id]
    raw = made.body if made.body is None or isinstance(made.body, bytes) else json.dumps(made.body).encode()
    with RawConnection(port) as connection:
        target = operation.target(made.at, made.query)
        connection.send(request(operation.method, target, raw, made.headers | caller.headers))
        is_endless = operation_id == "streamChanges"
        reply = connection.reply(head=operation.method == "HEAD" or is_endless)
        if is_endless and reply.status != 200:
            reply = Reply(reply.status, reply.headers, connection.take(int(reply.header("content-length") or 0)))
    if reply.status >= 400 and operation.method != "HEAD":
        check_reply(operation, reply)
    return reply


def _custom(root: Caller, namespace: str, *collections: str) -> str:
    """Create a role with every privilege, and return its grant."""
    policies = {name: {"allow": ["read", "insert", "update", "delete"]} for name in collections}
    return f"{root.new_role(policies, namespace, ['save_queries', 'use_sequences'])} {namespace}"


def _fill(caller: Caller, namespace: str, text: str) -> None:
    here = f"/namespaces/{namespace}"
    items = [{"urn": urn(namespace, number), "doc": {"of": text, text: number}} for number in range(1, 21)]
    edge = {"_from": urn(namespace), "_to": urn(namespace, 2), "of": text}
    items.append({"urn": urn(namespace, 1, "links", "graph"), "doc": edge})
    items.append({"urn": urn(namespace, 1, "vectors", "vector"), "doc": {"embedding": [1, 2], "of": text}})
    assert "error" not in json.dumps(caller.ok("POST", "/batch/put", {"items": items}))
    caller.ok("PUT", f"{here}/collections/docs/entities/named", {"of": text})
    caller.ok("PUT", f"{here}/collections/docs/schema", {"schema": {"title": text}})
    caller.ok("POST", f"{here}/collections/docs/indexes", {"name": "by_text", "fields": [text]})
    caller.ok("PUT", f"{here}/queries/saved", {"query": f"RETURN '{text}' // of docs"})
    definition = {"collection": "links", "from": ["docs"], "to": ["docs"]}
    caller.ok("POST", f"{here}/graphs", {"name": "net", "edge_definitions": [definition]})
    caller.ok("POST", f"/write?db={namespace}", f"cpu,host={text} v=1 1000000000".encode())
    caller.ok("POST", f"/api/v1/write?namespace={namespace}", SAMPLE, **MESSAGE)


@contextmanager
def running_query(caller: Caller) -> Iterator[None]:
    """Keep a query running in shop inside the context."""
    with ThreadPoolExecutor(1) as pool:
        pool.submit(caller.query, "RETURN SLEEP(25)", query_id="sleeper")
        until(lambda: "sleeper" in caller("GET", "/query/running").text, "the query runs")
        try:
            yield
        finally:
            caller.ok("DELETE", "/query/running/sleeper")
