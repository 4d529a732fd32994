"""Writes of every kind, each with the changes that the model expects of it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from http import HTTPStatus
from typing import Any, Final, NamedTuple

from robustness.model_based import thresholds
from robustness.model_based.builder import AQL, Builder
from robustness.model_based.client import IDEMPOTENCY_KEY, Request, entity_path
from robustness.model_based.data import Collection, is_uuid
from robustness.model_based.model import clauses
from robustness.model_based.model.clauses import Clause
from robustness.model_based.model.constraints import FOREIGN_KEY, UNIQUE, Violation
from robustness.model_based.model.database import Database, as_queried, content
from robustness.model_based.model.draft import Draft, Edits
from robustness.model_based.model.expressions import Expression, field, object_of
from robustness.model_based.model.values import Document, merged
from robustness.model_based.oracle import Rows

Change = tuple[str, Document | None]
"""A key and its new document; None deletes it."""
ETags = Callable[[Collection, str], str | None]
"""Reads the ETag of a document from a node."""

_MERGE_PATCH: Final = {"Content-Type": "application/merge-patch+json"}


class Prediction(NamedTuple):
    """What a write does: its edits with their cascades, or else the violations of which its error names one.

    Attributes:
        outcomes: For the coverage: the codes of its errors or else "done", and the actions of constraints.
    """

    edits: Edits
    violations: set[Violation]
    outcomes: set[str]


@dataclass(frozen=True)
class Write:
    """A request, the changes that it asks for in their order, and its answer unless a constraint refuses it.

    Attributes:
        expected: The rows of the answer, where it has any; `rows` takes them from its body.
        further: Its changes in any collection, besides `changes`.
        errors: The code of its error, or those of the items that fail, which are not among the changes.
        source_rows: Of a statement, the changes that follow from each row, even if it fails.
        steps: Of a sequential transaction or a script, which has no other changes.
    """

    collection: Collection
    request: Request
    changes: Sequence[Change]
    status: int = HTTPStatus.OK
    expected: Rows | None = None
    rows: Callable[[Any], list[Any]] = lambda answer: list(answer["results"])
    further: Edits | None = None
    errors: Sequence[str] = ()
    is_atomic: bool = True
    kind: str = "fill"
    source_rows: Sequence[Edits] = ()
    steps: Sequence[Edits] = ()

    @property
    def transactions(self) -> list[Edits]:
        """The changes that are made together."""
        if self.steps:
            return list(self.steps)
        edits = [(f"{self.collection.name}/{key}", document) for key, document in self.changes]
        edits += (self.further or {}).items()
        return [dict(edits)] if self.is_atomic else [dict([edit]) for edit in edits]

    def predict(self, database: Database) -> Prediction:
        """Return what it does to the model in its present state."""
        draft = Draft(database)
        for edits in self.transactions:
            if violations := draft.commit(edits):
                assert self.is_atomic, violations
                return Prediction({}, violations, {violation.code for violation in violations})
        is_done = bool(draft.edits) and not self.errors
        return Prediction(draft.edits, set(), {*self.errors, *draft.actions, *["done"] * is_done})


def put_many(collection: Collection, documents: Sequence[tuple[str, Document]]) -> Write:
    """Return a batch of unconditional puts."""
    items = [batch_item(collection, key, document) for key, document in documents]
    return batch_write(collection, Request("POST", "/batch/put", {"items": items}), documents, ["ok"] * len(items))


def batch_item(collection: Collection, key: str, document: Document) -> dict[str, Any]:
    """Return an item of a batch of puts."""
    return {"urn": collection.urn(key), "doc": document} | ({} if is_uuid(key) else {"name": key})


def batch_write(collection: Collection, request: Request, changes: Sequence[Change], outcomes: Sequence[str]) -> Write:
    """Return a batch whose items end with some outcomes: "ok", or the code of an error."""
    return Write(
        collection,
        request,
        changes,
        expected=Rows([[outcome] for outcome in outcomes]),
        rows=lambda answer: [item["error"]["code"] if "error" in item else "ok" for item in answer["items"]],
        errors=[outcome for outcome in outcomes if outcome != "ok"],
        is_atomic=False,
    )


class Writes:
    """Builds one random write to the builder's collection, for the present state of the model."""

    def __init__(self, build: Builder, etags: ETags) -> None:
        self._build = build
        self._etags = etags
        self._collection = build.collection
        self._random = build.values
        self._changes: list[Change] = []
        self._draft = Draft(build.database)

    def kinds(self) -> Mapping[str, Callable[[], Write]]:
        """Return the builder of each kind of write, by name; only one of them may be called."""
        kinds = (
            *(self.put, self.patch, self.delete, self.conditional, self.batch_put, self.batch_delete),
            *(self.aql_insert, self.aql_update, self.aql_replace, self.aql_remove, self.aql_upsert, self.aql_by_key),
            self.aql_failing,
        )
        return {kind.__name__: kind for kind in kinds}

    def build(self, kind: str) -> Write:
        """Return a write of some kind, often with an idempotency key.

        A batch that meets constraints always has one, since its items depend on each other: only a retry tells what
        an unknown outcome was.
        """
        write, database = replace(self.kinds()[kind](), kind=kind), self._build.database
        request = write.request
        if request.path == AQL and database.writes_max == thresholds.WRITES_MAX and self._random.random() < 0.5:
            write = replace(write, request=request._replace(body=request.body | {"options": {"in_batches": True}}))
        if self._random.random() < 0.6 and (write.is_atomic or self._name not in database.constrained):
            return write
        return self.with_key(write)

    def with_key(self, write: Write) -> Write:
        """Return a write with an idempotency key."""
        headers = {**write.request.headers, IDEMPOTENCY_KEY: f"write-{self._random.getrandbits(64)}"}
        return replace(write, request=write.request._replace(headers=headers))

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

    def batch_put(self, keys: Sequence[str] = ()) -> Write:
        """A batch in which keys recur, and some items must not exist yet. A large one outdates files of columns."""
        keys = keys or self._keys(self._random.choice((3, 10, 30, min(self._collection.size // 2, 1500))))
        items, outcomes, changes = [], [], [(key, self._document(key)) for key in keys]
        for at, (key, document) in enumerate(changes):
            only_new = self._random.random() < 0.2
            is_refused = only_new and self._current(key) is not None
            if outcome := "precondition_failed" if is_refused else self._attempt(changes, at, (FOREIGN_KEY,)):
                items.append(batch_item(self._collection, key, document) | ({"if_match": 0} if only_new else {}))
                outcomes.append(outcome)
        if not items:
            return self.put()
        return batch_write(self._collection, Request("POST", "/batch/put", {"items": items}), self._changes, outcomes)

    def batch_delete(self) -> Write:
        """A batch of deletions. None is of a document that an earlier one has cascaded to: it may come first."""
        urns, outcomes, changes = [], [], [(key, None) for key in self._keys(5)]
        for at, (key, _) in enumerate(changes):
            if self._current(key) is not None:
                outcome = self._attempt(changes, at)
            else:
                is_cascaded = self._build.database.stored(self._name, key) and (key, None) not in self._changes
                outcome = None if is_cascaded else "entity_not_found"
            if outcome:
                urns.append(self._collection.urn(key))
                outcomes.append(outcome)
        if not urns:
            return self.delete()
        return batch_write(self._collection, Request("POST", "/batch/delete", {"urns": urns}), self._changes, outcomes)

    def _attempt(
        self, changes: Sequence[Change], at: int, deferred: Sequence[str] = (FOREIGN_KEY, UNIQUE)
    ) -> str | None:
        """Make one of some changes that fail on their own, and return "ok" or the code of its error.

        None means that the manual leaves this open, so the change must not be sent: it has two reasons to fail, or its
        error is one that may be `deferred`, and the later changes would remove the reason. Nor is one sent whose
        cascades exceed a transaction: it takes effect after the later ones.
        """
        key, document = changes[at]
        edit = {f"{self._name}/{key}": document}
        if document is None and self._draft.is_too_large(edit):
            return None
        violations = self._draft.commit(edit)
        if not violations:
            self._changes.append((key, document))
            return "ok"
        code, *others = {violation.code for violation in violations}
        together = {f"{self._name}/{later}": new for later, new in changes[at:]} | edit
        is_open = others or (code in deferred and violations.isdisjoint(self._draft.violations(together)))
        return None if is_open else code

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
        options = f"keepNull: {str(keep_null).lower()}", f"mergeObjects: {str(deep).lower()}"
        return self._for_chosen(
            f"UPDATE d WITH {patch.text} IN {self._name}",
            lambda old: merged(content(old), patch.evaluate({"d": old}), keep_null=keep_null, deep=deep),
            *options,
        )

    def aql_replace(self) -> Write:
        """REPLACE of what a filter chooses."""
        members: dict[str, Expression] = {
            name: self._build.parameter(value) for name, value in self._document(self._collection.key(0)).items()
        }
        new = object_of(members | {name: field("d", name) for name in ("n", *self._collection.primary_key)})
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
        """UPDATE or REMOVE of keys, of which those that do not exist or violate a constraint are ignored."""
        keys, patch, removes = self._keys(4), self._some_attributes(), self._build.chance(0.3)
        found = [(key, old) for key in keys if (old := self._current(key)) is not None]
        changes = [(key, None if removes else merged(old, patch, keep_null=True)) for key, old in found]
        outcomes = [self._attempt(changes, at) for at in range(len(changes))]
        if None in outcomes:
            return Writes(self._build, self._etags).aql_by_key()
        given = self._build.parameter(keys).text
        change = "REMOVE k" if removes else f"UPDATE k WITH {self._build.parameter(patch).text}"
        write = self._aql(f"FOR k IN {given} {change} IN {self._name} OPTIONS {{ignoreErrors: true}}")
        return replace(write, errors=[outcome for outcome in outcomes if outcome and outcome != "ok"])

    def aql_failing(self) -> Write:
        """UPSERT or REMOVE of some keys in a query that then fails, and so changes nothing."""
        given = self._build.parameter([{"_key": key, **self._document(key)} for key in self._keys(8)]).text
        change = self._random.choice(("UPSERT {_key: x._key} INSERT x REPLACE x", "REMOVE x"))
        text = f"FOR x IN {given} {change} IN {self._name} OPTIONS {{ignoreErrors: true}} COLLECT WITH COUNT INTO n"
        request = Request("POST", AQL, self._build.body(f"{text} RETURN FAIL(n)"))
        return Write(self._collection, request, [], HTTPStatus.BAD_REQUEST)

    def _for_chosen(self, change: str, make: Callable[[Document], Document | None], *options: str) -> Write:
        build = self._build
        body: list[Clause] = [build.scan(), build.few("d", self._collection, min(12, self._collection.size // 6))]
        body += build.filters("d", self._collection, 1)
        rows = []
        for row in clauses.rows_of(body):
            old, new = row["d"], make(row["d"])
            self._change(old["_key"], new)
            rows.append([old, self._queried(old["_key"], new)])
        new_text = "null" if change.startswith("REMOVE") else "NEW"
        # The filters order numbers against numeric strings on purpose.
        change += f" OPTIONS {{{', '.join([*options, 'compareByType: true'])}}}"
        return self._aql(f"{clauses.text_of(body)} {change} RETURN [OLD, {new_text}]", rows)

    def _aql(self, text: str, rows: Sequence[Any] = ()) -> Write:
        request = Request("POST", AQL, self._build.body(text))
        source_rows = [{f"{self._name}/{key}": document} for key, document in self._changes]
        return Write(self._collection, request, self._changes, expected=Rows([rows]), source_rows=source_rows)

    def _failing(self, text: str) -> Write:
        return replace(self._aql(text), changes=[], status=HTTPStatus.BAD_REQUEST, errors=["query_failed"])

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
        return self._collection.some_attributes(self._random)

    def _current(self, key: str) -> Document | None:
        return self._draft.get(f"{self._name}/{key}")

    def _change(self, key: str, document: Document | None) -> None:
        self._changes.append((key, document))
        self._draft.edits[f"{self._name}/{key}"] = document

    def _queried(self, key: str, document: Document | None) -> Document | None:
        return None if document is None else as_queried(self._name, key, document)
