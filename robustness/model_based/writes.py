"""Writes of every kind, each with the changes that the model expects of it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final

from robustness.model_based.builder import AQL, Builder
from robustness.model_based.client import Request, entity_path
from robustness.model_based.data import Collection, is_uuid
from robustness.model_based.model import clauses
from robustness.model_based.model.clauses import Clause
from robustness.model_based.model.database import as_queried, content
from robustness.model_based.model.expressions import Expression, field, object_of
from robustness.model_based.model.values import Document, merged
from robustness.model_based.oracle import Rows

Change = tuple[str, Document | None]
"""A key and its new document; None deletes it."""
ETags = Callable[[Collection, str], str | None]
"""Reads the ETag of a document from a node."""

_MERGE_PATCH: Final = {"Content-Type": "application/merge-patch+json"}


@dataclass(frozen=True)
class Write:
    """A request, the changes that it makes in their order, and its answer.

    Attributes:
        expected: The rows of the answer, where it has any; `rows` takes them from its body.
    """

    collection: Collection
    request: Request
    changes: Sequence[Change]
    status: int = HTTPStatus.OK
    expected: Rows | None = None
    rows: Callable[[Any], list[Any]] = lambda answer: list(answer["results"])


def put_many(collection: Collection, documents: Sequence[tuple[str, Document]]) -> Write:
    """Return a batch of unconditional puts."""
    items = [_item(collection, key, document) for key, document in documents]
    return _batch(collection, Request("POST", "/batch/put", {"items": items}), documents, ["ok"] * len(items))


def _item(collection: Collection, key: str, document: Document) -> dict[str, Any]:
    return {"urn": collection.urn(key), "doc": document} | ({} if is_uuid(key) else {"name": key})


def _batch(collection: Collection, request: Request, changes: Sequence[Change], outcomes: Sequence[str]) -> Write:
    return Write(
        collection,
        request,
        changes,
        expected=Rows([[outcome] for outcome in outcomes]),
        rows=lambda answer: [item["error"]["code"] if "error" in item else "ok" for item in answer["items"]],
    )


class Writes:
    """Builds one random write to the builder's collection, for the present state of the model."""

    def __init__(self, build: Builder, etags: ETags) -> None:
        self._build = build
        self._etags = etags
        self._collection = build.collection
        self._random = build.values
        self._changes: list[Change] = []
        self._pending: dict[str, Document | None] = {}

    def kinds(self) -> Mapping[str, Callable[[], Write]]:
        """Return what builds each kind of write, by name; only one of them may be called."""
        kinds = (
            *(self.put, self.patch, self.delete, self.conditional, self.batch_put, self.batch_delete),
            *(self.aql_insert, self.aql_update, self.aql_replace, self.aql_remove, self.aql_upsert, self.aql_by_key),
            self.aql_failing,
        )
        return {kind.__name__: kind for kind in kinds}

    # Single documents

    def put(self) -> Write:
        """PUT."""
        return self._put(self._key(), {})

    def patch(self) -> Write:
        """PATCH with a merge patch."""
        return self._patch(self._key(), {})

    def delete(self) -> Write:
        """DELETE."""
        return self._delete(self._key(), {})

    def conditional(self) -> Write:
        """One of these with a precondition, which holds or does not."""
        key, kind = self._key(), self._random.choice((self._put, self._patch, self._delete))
        holds, only_new = self._random.random() < 0.5, self._random.random() < 0.3
        etag = self._etags(self._collection, key)
        if etag is None or only_new:
            write, holds = self._put(key, {"If-None-Match": "*"}), etag is None
        else:
            write = kind(key, {"If-Match": etag if holds else '"1"'})
        return write if holds else Write(self._collection, write.request, [], HTTPStatus.PRECONDITION_FAILED)

    def _put(self, key: str, headers: Mapping[str, str]) -> Write:
        document = self._document(key)
        status = HTTPStatus.CREATED if self._current(key) is None else HTTPStatus.OK
        request = Request("PUT", entity_path(self._collection, key), document, headers)
        return Write(self._collection, request, [(key, document)], status)

    def _patch(self, key: str, headers: Mapping[str, str]) -> Write:
        patch, old = self._some_attributes(), self._current(key)
        request = Request("PATCH", entity_path(self._collection, key), patch, {**headers, **_MERGE_PATCH})
        return self._if_present(key, request, merged(old or {}, patch, keep_null=False))

    def _delete(self, key: str, headers: Mapping[str, str]) -> Write:
        return self._if_present(key, Request("DELETE", entity_path(self._collection, key), None, headers), None)

    def _if_present(self, key: str, request: Request, new: Document | None) -> Write:
        if self._current(key) is None:
            return Write(self._collection, request, [], HTTPStatus.NOT_FOUND)
        return Write(self._collection, request, [(key, new)])

    # Batches

    def batch_put(self) -> Write:
        """A batch in which keys recur, and some items must not exist yet. A large one outdates files of columns."""
        items, outcomes = [], []
        for key in self._keys(self._random.choice((3, 10, 30, min(self._collection.size // 2, 1500)))):
            document, only_new = self._document(key), self._random.random() < 0.2
            items.append(_item(self._collection, key, document) | ({"if_match": 0} if only_new else {}))
            is_refused = only_new and self._current(key) is not None
            outcomes.append("precondition_failed" if is_refused else "ok")
            if not is_refused:
                self._change(key, document)
        return _batch(self._collection, Request("POST", "/batch/put", {"items": items}), self._changes, outcomes)

    def batch_delete(self) -> Write:
        """A batch of deletions."""
        keys, outcomes = self._keys(5), []
        for key in keys:
            outcomes.append("entity_not_found" if self._current(key) is None else "ok")
            self._change(key, None)
        request = Request("POST", "/batch/delete", {"urns": [self._collection.urn(key) for key in keys]})
        return _batch(self._collection, request, self._changes, outcomes)

    # AQL

    def aql_insert(self) -> Write:
        """INSERT, with each way to treat a key that exists."""
        mode = self._random.choice(("ignore", "replace", "update"))
        documents = [(key, self._document(key)) for key in self._keys(8)]
        for key, document in documents:
            old = self._current(key)
            if old is None or mode == "replace":
                self._change(key, document)
            elif mode == "update":
                self._change(key, merged(old, document, keep_null=True))
        given = self._build.parameter([{"_key": key, **document} for key, document in documents])
        return self._aql(f'FOR x IN {given.text} INSERT x INTO {self._name} OPTIONS {{overwriteMode: "{mode}"}}')

    def aql_update(self) -> Write:
        """UPDATE of what a filter chooses, with values of the document itself."""
        build, keep_null, deep = self._build, self._build.chance(0.7), self._build.chance(0.7)
        members = {name: build.parameter(value) for name, value in self._some_attributes().items()}
        if "mixed" in self._collection.attributes:
            members["mixed"] = build.operand("d", self._collection)
        patch = object_of(members)
        options = f"OPTIONS {{keepNull: {str(keep_null).lower()}, mergeObjects: {str(deep).lower()}}}"
        return self._for_chosen(
            f"UPDATE d WITH {patch.text} IN {self._name} {options}",
            lambda old: merged(content(old), patch.evaluate({"d": old}), keep_null=keep_null, deep=deep),
        )

    def aql_replace(self) -> Write:
        """REPLACE of what a filter chooses."""
        members: dict[str, Expression] = {
            name: self._build.parameter(value) for name, value in self._document("0").items()
        }
        new = object_of(members | {name: field("d", name) for name in ("n", "id") if name in members})
        return self._for_chosen(f"REPLACE d WITH {new.text} IN {self._name}", lambda old: new.evaluate({"d": old}))

    def aql_remove(self) -> Write:
        """REMOVE of what a filter chooses."""
        return self._for_chosen(f"REMOVE d IN {self._name}", lambda _: None)

    def aql_upsert(self) -> Write:
        """UPSERT by key, of keys that recur, by itself or in a subquery whose rows nobody uses."""
        documents, patch = [(key, self._document(key)) for key in self._keys(6)], self._some_attributes()
        for key, fresh in documents:
            old = self._current(key)
            self._change(key, fresh if old is None else merged(old, patch, keep_null=True))
        given = self._build.parameter([{"_key": key, **document} for key, document in documents]).text
        upsert = f"UPSERT {{_key: x._key}} INSERT x UPDATE {self._build.parameter(patch).text} IN {self._name}"
        if self._build.chance(0.3):
            return self._aql(f"FOR x IN {given} LET unused = ({upsert}) RETURN x._key", [key for key, _ in documents])
        return self._aql(f"FOR x IN {given} {upsert} RETURN NEW", [self._queried(*one) for one in self._changes])

    def aql_by_key(self) -> Write:
        """UPDATE or REMOVE of keys, of which those that do not exist are ignored."""
        keys, patch, removes = self._keys(4), self._some_attributes(), self._build.chance(0.3)
        for key in keys:
            if (old := self._current(key)) is not None:
                self._change(key, None if removes else merged(old, patch, keep_null=True))
        given = self._build.parameter(keys).text
        change = "REMOVE k" if removes else f"UPDATE k WITH {self._build.parameter(patch).text}"
        return self._aql(f"FOR k IN {given} {change} IN {self._name} OPTIONS {{ignoreErrors: true}}")

    def aql_failing(self) -> Write:
        """UPSERT or REMOVE of some keys in a query that then fails, and so changes nothing."""
        given = self._build.parameter([{"_key": key, **self._document(key)} for key in self._keys(8)]).text
        change = self._random.choice(("UPSERT {_key: x._key} INSERT x REPLACE x", "REMOVE x"))
        text = f"FOR x IN {given} {change} IN {self._name} OPTIONS {{ignoreErrors: true}} COLLECT WITH COUNT INTO n"
        request = Request("POST", AQL, self._build.body(f"{text} RETURN FAIL(n)"))
        return Write(self._collection, request, [], HTTPStatus.BAD_REQUEST)

    def _for_chosen(self, change: str, make: Callable[[Document], Document | None]) -> Write:
        build = self._build
        body: list[Clause] = [build.scan(), build.few("d", self._collection, min(12, self._collection.size // 6))]
        body += build.filters("d", self._collection, 1)
        rows = []
        for row in clauses.rows_of(body):
            old, new = row["d"], make(row["d"])
            self._change(old["_key"], new)
            rows.append([old, self._queried(old["_key"], new)])
        new_text = "null" if change.startswith("REMOVE") else "NEW"
        return self._aql(f"{clauses.text_of(body)} {change} RETURN [OLD, {new_text}]", rows)

    def _aql(self, text: str, rows: Sequence[Any] = ()) -> Write:
        request = Request("POST", AQL, self._build.body(text))
        return Write(self._collection, request, self._changes, expected=Rows([rows]))

    # What all kinds share

    @property
    def _name(self) -> str:
        return self._collection.name

    def _key(self) -> str:
        return self._collection.any_key(self._random)

    def _keys(self, count: int) -> list[str]:
        return [self._key() for _ in range(count)]

    def _document(self, key: str) -> Document:
        return self._collection.document(self._random, key)

    def _some_attributes(self) -> Document:
        names = self._random.sample(self._collection.attributes, self._random.randint(1, 3))
        made = {name: self._collection.value(self._random, name) for name in names}
        if self._collection.vertices and self._random.random() < 0.5:
            made[self._random.choice(("_from", "_to"))] = self._collection.any_end(self._random)
        return made

    def _current(self, key: str) -> Document | None:
        return self._pending[key] if key in self._pending else self._build.database.stored(self._name, key)

    def _change(self, key: str, document: Document | None) -> None:
        self._changes.append((key, document))
        self._pending[key] = document

    def _queried(self, key: str, document: Document | None) -> Document | None:
        return None if document is None else as_queried(self._name, key, document)
