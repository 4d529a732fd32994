"""Changes of the constraints over existing data, on the nodes and on the model."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from http import HTTPStatus
from typing import Any, Final

from robustness.model_based.client import COLLECTIONS, Request
from robustness.model_based.data import NAMESPACE, Collection
from robustness.model_based.model.constraints import ForeignKey, UniqueIndex
from robustness.model_based.model.draft import Draft
from robustness.model_based.model.expressions import index_text
from robustness.model_based.oracle import Rows, is_reported_as
from robustness.model_based.related import GRAPH, GRAPH_ENDS, KNOWS
from robustness.model_based.session import WAIT_MAX_S, Mismatch, Session, judge
from tools.waiting import wait_for

_GRAPHS: Final = f"/namespaces/{NAMESPACE}/graphs"
_UNSETTLED: Final = ("building", "beginning", "checking")
_LISTED_MAX: Final = 10


class Catalog:
    """Each change waits until the existing documents have been examined, and judges the result."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._database = session.database

    @property
    def has_graph(self) -> bool:
        """Whether the graph with integrity exists."""
        return any(key.ids for key in self._database.foreign_keys)

    def create_unique(self, index: UniqueIndex, meanwhile: Callable[[], None] = lambda: None) -> list[str]:
        """Build a unique index; return the keys of documents that must change for it to succeed."""
        path = f"{COLLECTIONS}/{index.collection}/indexes"
        body = {"name": index.name, "fields": index.fields, "sparse": index.sparse, "unique": True}
        if (index.expression or index.where) and self._session.release < (0, 5):
            meanwhile()
            return []
        body |= {"fields": [index_text(index.expression)]} if index.expression else {}
        body |= {"where": index_text(index.where)} if index.where else {}
        created_at = self._session.demand(Request("POST", path, body), HTTPStatus.ACCEPTED).body["created_at"]
        meanwhile()
        # After a fault another node may answer, whose catalog still has an earlier build or none.
        describe = partial(
            self._session.demand, Request("GET", f"{path}/{index.name}"), HTTPStatus.OK, HTTPStatus.NOT_FOUND
        )
        wait_for(lambda: describe().body.get("created_at") == created_at, f"the index {index.name}", WAIT_MAX_S)
        request, found = self._settled(f"{path}/{index.name}")
        duplicates = index.duplicates(self._database.documents(index.collection), self._database.foreign_keys)
        listed = found.get("duplicates", [])
        are_real = all(
            len(set(one["keys"])) > 1
            and any(
                is_reported_as(value, one["values"]) and {*one["keys"]} <= {*keys}
                for keys in duplicates
                for value in keys.values()
            )
            for one in listed
        )
        is_complete = len(listed) == min(len(duplicates), _LISTED_MAX)
        if found["state"] != ("failed" if duplicates else "ready") or not are_real or not is_complete:
            raise Mismatch("the build has another result", request, found, list(map(list, duplicates)))
        self._session.note(f"unique build: {found['state']}")
        if not duplicates:
            self._database.unique_indexes.append(index)
        return list(dict.fromkeys(key for keys in duplicates for key in list(keys)[1:]))

    def verify(self, index: UniqueIndex) -> None:
        """Verify a unique index against the documents, since a stale claim would otherwise show only by chance."""
        request = Request("POST", f"{COLLECTIONS}/{index.collection}/indexes/{index.name}/verify")
        claims = self._session.demand(request).body["claims"]
        count = sum(len(index.values(one)) for one in self._database.documents(index.collection).values())
        judge(request, [claims], Rows([[{"values": count, "lacking": 0, "surplus": 0, "urns": []}]]))

    def drop_unique(self, index: UniqueIndex) -> None:
        """Drop a unique index. It may stay if a foreign key can have taken it for its own."""
        is_shared = any(
            (key.collection, key.fields) == (index.collection, index.fields) for key in self._database.foreign_keys
        )
        request = Request("DELETE", f"{COLLECTIONS}/{index.collection}/indexes/{index.name}")
        statuses = (HTTPStatus.OK, HTTPStatus.NOT_FOUND, *[HTTPStatus.CONFLICT] * is_shared)
        if self._session.demand(request, *statuses).status != HTTPStatus.CONFLICT:
            self._database.unique_indexes.remove(index)
            self._session.note("unique index dropped")

    def set_foreign_keys(self, collection: Collection, keys: Sequence[ForeignKey]) -> None:
        """Replace the foreign keys of a collection; without any, drop its schema."""
        path, database = f"{COLLECTIONS}/{collection.name}/schema", self._database
        database.foreign_keys = [*[key for key in database.foreign_keys if key.collection != collection.name], *keys]
        if not keys:
            self._session.demand(Request("DELETE", path), HTTPStatus.OK, HTTPStatus.NOT_FOUND)
            return
        definitions = [
            {"name": key.name, "fields": key.fields, "references": key.parents[0], "on_delete": key.on_delete}
            for key in keys
        ]
        self._session.demand(Request("PUT", path, {"schema": {}, "foreign_keys": definitions}))
        self._check_validation("schema", path, collection, keys)

    def create_graph(self) -> None:
        """Create the graph with integrity."""
        edges = {"collection": KNOWS.name, "from": GRAPH_ENDS["_from"], "to": GRAPH_ENDS["_to"]}
        request = Request("POST", _GRAPHS, {"name": GRAPH, "edge_definitions": [edges], "integrity": True})
        self._session.demand(request, HTTPStatus.CREATED, HTTPStatus.CONFLICT)
        keys = [
            ForeignKey(KNOWS.name, GRAPH, (end,), vertices, "cascade", self._database.vertex)
            for end, vertices in GRAPH_ENDS.items()
        ]
        self._database.foreign_keys += keys
        self._check_validation("graph", f"{_GRAPHS}/{GRAPH}", KNOWS, keys)

    def drop_graph(self) -> None:
        """Drop the graph."""
        self._session.demand(Request("DELETE", f"{_GRAPHS}/{GRAPH}"), HTTPStatus.OK, HTTPStatus.NOT_FOUND)
        self._database.foreign_keys = [key for key in self._database.foreign_keys if not key.ids]

    def drop(self, collection: Collection) -> bool:
        """Drop a collection, and return True; or see that a constraint prevents it."""
        if not self._database.is_required(collection.name):
            self._session.drop(collection)
            self._session.note("drop: done")
            return True
        request = Request("DELETE", f"{COLLECTIONS}/{collection.name}")
        code = self._session.demand(request, HTTPStatus.CONFLICT).body["code"]
        judge(request, [code], Rows([["required_by_constraint"]]))
        self._session.note(f"drop: {code}")
        return False

    def _check_validation(self, what: str, path: str, collection: Collection, keys: Sequence[ForeignKey]) -> None:
        request, found = self._settled(path)
        model = Draft(self._database)
        orphans = {child for key in keys for child in (*model.orphans(key), *model.rivals(key))}
        judge(request, found.get("violating", []), Rows([[collection.urn(one.partition("/")[2]) for one in orphans]]))
        summary = ["violated" if orphans else "valid", len(orphans)]
        judge(request, [[found["state"], found.get("violations", 0)]], Rows([[summary]]))
        self._session.note(f"{what}: {found['state']}")
        self._session.wait_for_indexes(collection)  # Until then a parent cannot be deleted.

    def _settled(self, path: str) -> tuple[Request, Any]:
        """Return the first settled description. A later one may be unsettled, because a new leader validates again."""
        request, found = Request("GET", path), dict[str, Any]()

        def is_settled() -> bool:
            nonlocal found
            found = self._session.demand(request).body
            return found["state"] not in _UNSETTLED

        wait_for(is_settled, path, WAIT_MAX_S)
        return request, found
