"""A namespace of tickets that two tenants share, and every way of writing one of its documents."""

from __future__ import annotations

import itertools
import json
from collections.abc import Callable
from typing import Any

import httpx

from server.tests.access_client import Caller
from themis_server._generated.names import key_of
from tools.waiting import wait_for

Document = dict[str, Any]

SECRET = "s3cret"
"""It is in all hidden data, and in no request."""
ALL = ["read", "insert", "update", "delete"]
OWN = "doc.tenant == @auth.tenant"
MEMBER = {"allow": ALL, "where": OWN, "hide": ["note"]}
NOTE = b'{ "z": 1.10, "text": "\\u0073ecret s3cret" }'
"""Any encoder would write it differently."""

_numbers = itertools.count()


class HelpDesk:
    """`tickets` has a schema and constraints, and `plain` has neither. Both begin with `mine` and `theirs`."""

    def __init__(self, root: Caller, placement: str) -> None:
        self.root, self.name = root, f"desk_{placement}"
        self.path = f"/namespaces/{self.name}/collections"
        root.ok("POST", "/namespaces", {"name": self.name, "placement": placement})
        for name in ("plain", "tickets", "replies", "s3cret_files", "sessions", "priced"):
            root.ok("POST", self.path, {"name": name, "model": "document"})
        self._index("tickets", name="one_slug", fields=["slug"], unique=True, sparse=True)
        self._index("tickets", name="by_title", fields=["title"])
        self._index("plain", name="by_title", fields=["title"])
        self._index("sessions", name="ends", type="ttl", fields=["ends"], expire_after_s=0)
        self._schema("tickets", schema={"properties": {"title": {"type": "string"}, "state": {"default": "open"}}})
        keys = [_key("ticket", "cascade"), _key("quotes", "restrict"), _key("follows", "set_null")]
        self._schema("replies", foreign_keys=keys)
        self._schema("s3cret_files", foreign_keys=[_key("of", "cascade"), _key("pins", "restrict")])
        properties = {"note": {"default": f"{SECRET} default"}, "cost": {"type": "integer", "default": 7}}
        self._schema(
            "priced",
            schema={"properties": properties, "required": ["cost"], "x-null-removes": True},
            generated={"number": "sequence:priced"},
            checks={"profitable": "NEW.price >= NEW.cost"},
        )
        for name in ("plain", "tickets", "replies", "s3cret_files", "sessions"):
            wait_for(lambda name=name: self._is_indexed(name), f"the indexes of {name}", 30)
        self.member = self.user({"plain": MEMBER, "tickets": MEMBER, "replies": MEMBER})

    def _index(self, collection: str, **index: object) -> None:
        self.root.ok("POST", f"{self.path}/{collection}/indexes", index)

    def _schema(self, collection: str, **members: object) -> None:
        self.root.ok("PUT", f"{self.path}/{collection}/schema", {"schema": {}} | members)

    def _is_indexed(self, collection: str) -> bool:
        return all(one["state"] == "ready" for one in self.root.ok("GET", f"{self.path}/{collection}/indexes")["items"])

    def user(self, *roles: Document, tenant: str = "a") -> Writer:
        """Create a user with some roles, each given by its policies."""
        grants = [f"{self.root.new_role(role, self.name)} {self.name}" for role in roles]
        return Writer(self, self.root.new_user(*grants, attributes={"tenant": tenant}))

    def reset(self) -> None:
        """Remove all documents, and write the first ones."""
        for name in ("s3cret_files", "replies", "tickets", "plain", "sessions", "priced"):
            assert self.root.query(f"FOR d IN {name} REMOVE d IN {name}", self.name).is_success
        for name in ("plain", "tickets"):
            self.store(f"{name}/mine", b'{"tenant":"a","note":%b,"title":"old","slug":"m"}' % NOTE)
            self.store(f"{name}/theirs", {"tenant": "b", "title": SECRET, "slug": "t"})

    def at(self, entity: str) -> str:
        """Return the path of an `_id`."""
        return f"{self.path}/{entity.replace('/', '/entities/')}"

    def urn(self, entity: str) -> str:
        """Return the URN of an `_id`."""
        collection, key = entity.split("/")
        return f"urn:themis:document:{self.name}:{collection}:{key_of(key).uuid}"

    def store(self, entity: str, document: Document | bytes) -> None:
        """Write a document as the admin."""
        self.root.ok("PUT", self.at(entity), document, Content_Type="application/json")

    def store_all(self, documents: dict[str, Document]) -> None:
        """Write many, by `_id`."""
        items = [{"urn": self.urn(one), "name": one.split("/")[1], "doc": doc} for one, doc in documents.items()]
        assert "error" not in json.dumps(self.root.ok("POST", "/batch/put", {"items": items}))

    def stored(self, entity: str) -> bytes | None:
        """Return a document as it is stored."""
        found = self.root("GET", self.at(entity))
        return None if found.status_code == 404 else found.content

    def document(self, entity: str) -> Any:
        """Return it parsed."""
        return json.loads(self.stored(entity) or b"null")

    def state(self) -> Any:
        """Return all documents with their revisions."""
        names = ("plain", "tickets", "replies", "s3cret_files", "sessions", "priced")
        lists = ", ".join([f"(FOR d IN {name} RETURN d)" for name in names])
        return self.root.query(f"RETURN [{lists}]", self.name).json()["results"]


def _key(field: str, on_delete: str) -> Document:
    return {"fields": [field], "references": "tickets", "on_delete": on_delete}


class Writer:
    """A restricted caller. No answer to it may hold the `SECRET`."""

    def __init__(self, desk: HelpDesk, caller: Caller) -> None:
        self.desk, self.caller = desk, caller

    def __call__(self, method: str, path: str, body: object = None, **headers: str) -> httpx.Response:
        response = self.caller(method, path, body, **headers)
        assert SECRET not in response.text
        return response

    def query(
        self, text: str, path: str = "/query/aql", key: str = "", params: Document | None = None, **options: object
    ) -> httpx.Response:
        """Run a query or a script."""
        headers = {"Idempotency_Key": key} if key else {}
        body = {"query": text, "namespace": self.desk.name, "params": params or {}, "options": options}
        return self("POST", path, body, **headers)

    def statement(self, text: str, *operations: Document) -> httpx.Response:
        """Run a statement after some writes of a transaction."""
        body = {"statement": {"query": text, "namespace": self.desk.name}, "operations": operations}
        return self("POST", "/transactions/query", body)

    def commit(self, *operations: Document, **members: object) -> httpx.Response:
        """Commit a transaction."""
        return self("POST", "/transactions", {"operations": operations, **members})

    def interactive(self, text: str) -> httpx.Response:
        """Run a statement in a transaction, and commit that."""
        if not (ran := self.statement(text)).is_success:
            return ran
        effects = ran.json()["transaction"]
        return self.commit(*effects["writes"], reads=[effects["reads"]] if "reads" in effects else [])

    def step(self, op: str, entity: str, document: Document | None = None, **members: object) -> Document:
        """Return an operation of a transaction."""
        named = {"name": entity.split("/")[1]} if op == "put" else {}
        return {"op": op, "urn": self.desk.urn(entity), **named, **members} | ({"doc": document} if document else {})

    def documents(self, entity: str, **members: object) -> httpx.Response:
        """Send an operation on the documents of the collection of an `_id`."""
        body = {"namespace": self.desk.name, "collection": entity.split("/", maxsplit=1)[0], **members}
        return self("POST", "/documents/write", body)


def code(response: httpx.Response) -> str:
    """Return the error of a response or of its first item; `ok` if there is none."""
    if "Themis-Error" in response.headers:
        return response.headers["Themis-Error"]
    (first, *_) = (response.json() if response.content else {}).get("items") or [{}]
    return first["error"]["code"] if "error" in first else "ok"


Way = Callable[[Writer, str, Document], httpx.Response]


def _key_header() -> dict[str, str]:
    return {"Idempotency_Key": f"key{next(_numbers)}"}


def _queries(statement: Callable[[str, str, str], str]) -> dict[str, Way]:
    def text(entity: str, document: Document) -> str:
        return statement(*entity.split("/"), json.dumps(document))

    return {
        "query": lambda by, entity, doc: by.query(text(entity, doc)),
        "query with rows": lambda by, entity, doc: by.query(f"{text(entity, doc)} RETURN OLD"),
        "query with a key": lambda by, entity, doc: by.query(text(entity, doc), key=f"key{next(_numbers)}"),
        "query after a scan": lambda by, entity, doc: by.query(
            f"LET seen = (FOR d IN {entity.split('/')[0]} RETURN d) FILTER LENGTH(seen) >= 0 {text(entity, doc)}"
        ),
        "atomic query": lambda by, entity, doc: by.query(text(entity, doc), atomic=True),
        "query in batches": lambda by, entity, doc: by.query(text(entity, doc), in_batches=True),
        "script": lambda by, entity, doc: by.query(f"{text(entity, doc)}; RETURN 1", "/transactions/script"),
        "interactive": lambda by, entity, doc: by.interactive(text(entity, doc)),
    }


def _steps(op: str) -> dict[str, Way]:
    def twice(by: Writer, entity: str, document: Document) -> httpx.Response:
        return by.commit(*[by.step(op, entity, document)] * 2, mode="sequential")

    def pending(by: Writer, entity: str, document: Document) -> httpx.Response:
        step = by.step(op, entity, document)
        ran = by.statement(f"FOR d IN {entity.split('/', maxsplit=1)[0]} RETURN d", step)
        return by.commit(step, reads=[ran.json()["transaction"]["reads"]]) if ran.is_success else ran

    return {"commit": lambda by, entity, doc: by.commit(by.step(op, entity, doc)), "steps": twice, "pending": pending}


def _batch_put(by: Writer, entity: str, document: Document, **headers: str) -> httpx.Response:
    item = {"urn": by.desk.urn(entity), "name": entity.split("/")[1], "doc": document}
    return by("POST", "/batch/put", {"items": [item]}, **headers)


PUTS: dict[str, Way] = {
    "put": lambda by, entity, doc: by("PUT", by.desk.at(entity), doc),
    "put with a key": lambda by, entity, doc: by("PUT", by.desk.at(entity), doc, **_key_header()),
    "batch": _batch_put,
    "batch with a key": lambda by, entity, doc: _batch_put(by, entity, doc, **_key_header()),
    **_steps("put"),
    **_queries(
        lambda name, key, doc: (
            f"INSERT MERGE({doc}, {{_key: '{key}'}}) INTO {name} OPTIONS {{overwriteMode: 'replace'}}"
        )
    ),
    "upsert": lambda by, entity, doc: by.query(
        "UPSERT {_key: @key} INSERT MERGE(@doc, {_key: @key}) REPLACE @doc IN @@in RETURN [OLD, NEW]",
        params={"key": entity.split("/")[1], "doc": doc, "@in": entity.split("/")[0]},
    ),
}
PATCHES: dict[str, Way] = {
    "patch": lambda by, entity, doc: by("PATCH", by.desk.at(entity), doc),
    "operators": lambda by, entity, doc: by.documents(
        entity, op="update", key=entity.split("/")[1], changes={"set": doc}
    ),
    "update_many": lambda by, entity, doc: by.documents(
        entity, op="update_many", items=[{"key": entity.split("/")[1], "changes": {"set": doc}}]
    ),
    **_steps("patch"),
    **_queries(lambda name, key, doc: f"UPDATE '{key}' WITH {doc} IN {name}"),
}
DELETES: dict[str, Way] = {
    "delete": lambda by, entity, _: by("DELETE", by.desk.at(entity)),
    "delete with a key": lambda by, entity, _: by("DELETE", by.desk.at(entity), **_key_header()),
    "batch": lambda by, entity, _: by("POST", "/batch/delete", {"urns": [by.desk.urn(entity)]}),
    **_steps("delete"),
    **_queries(lambda name, key, _: f"REMOVE '{key}' IN {name}"),
}
