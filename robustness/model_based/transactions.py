"""Writes to several collections at once: transactions, and AQL statements that do the same."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from http import HTTPStatus
from typing import Any, Final

from robustness.model_based.builder import AQL, Builder
from robustness.model_based.client import Request
from robustness.model_based.data import Collection, is_uuid
from robustness.model_based.model.values import Document, merged, order_key
from robustness.model_based.oracle import Rows
from robustness.model_based.related import KNOWS, ORDERS, TEAMS, USERS
from robustness.model_based.writes import ETags, Write, Writes, batch_item, batch_write

TRANSACTIONS: Final = "/transactions"
_NEW_VERSION: Final = "a new version"


class Transactions(Writes):
    """Adds the kinds that begin in the builder's collection and go on in some others."""

    def __init__(self, build: Builder, etags: ETags, others: Sequence[Collection]) -> None:
        super().__init__(build, etags)
        self._others = others

    def kinds(self) -> Mapping[str, Callable[[], Write]]:
        """Return the builder of each kind of write, by name; only one of them may be called."""
        kinds = [self.transaction, self.conditional_transaction, self.aql_statement]
        if "email" in self._collection.attributes:
            kinds += [self.swap, self.aql_upsert_by_value, self.batch_of_family]
        return {**super().kinds(), **{kind.__name__: kind for kind in kinds}}

    def transaction(self) -> Write:
        """Puts, patches and deletes without preconditions."""
        return self._transaction(lambda: False)

    def conditional_transaction(self) -> Write:
        """Also checks, and preconditions that hold or do not."""
        return self._transaction(lambda: self._random.random() < 0.7)

    def swap(self) -> Write:
        """Two documents exchange their contents, and so their unique values."""
        collection, keys = self._collection, list(self._build.database.documents(self._name))
        if len(keys) < 2:
            return self.transaction()
        pair, operations = self._random.sample(keys, 2), []
        for key, other in zip(pair, pair[::-1], strict=True):
            own, taken = self._current(key) or {}, self._current(other) or {}
            document = taken | {name: own[name] for name in collection.primary_key}
            operations.append(operation_of("put", collection, key, document))
            self._changes.append((key, document))
        return Write(collection, Request("POST", TRANSACTIONS, {"operations": operations}), self._changes)

    def batch_of_family(self) -> Write:
        """A batch with a team, a user in it, an order by that user and an edge between the first two."""
        random, items, outcomes, edits = self._random, [], [], dict[str, Document | None]()
        team, user = TEAMS.any_key(random), USERS.any_key(random)
        region, number = team.split(",")
        for collection, key, references in (
            (TEAMS, team, {}),
            (USERS, user, {"team_region": region, "team_number": number, "favorite": None}),
            (ORDERS, ORDERS.any_key(random), {"buyer": user}),
            (KNOWS, KNOWS.any_key(random), {"_from": f"users/{user}", "_to": f"teams/{team}"}),
        ):
            edit = {f"{collection.name}/{key}": (document := collection.document(random, key) | references)}
            codes = {violation.code for violation in self._draft.commit(edit)}
            if len(codes) <= 1:
                items.append(batch_item(collection, key, document))
                edits |= {} if codes else edit
                outcomes.append(min(codes, default="ok"))
        write = batch_write(self._collection, Request("POST", "/batch/put", {"items": items}), [], outcomes)
        return self.with_key(replace(write, further=edits))

    def aql_statement(self) -> Write:
        """One INSERT or REMOVE for each of several collections."""
        parts, edits = [], dict[str, Document | None]()
        for collection in dict.fromkeys((self._collection, *self._random.sample(self._others, 2))):
            keys = list(dict.fromkeys(collection.any_key(self._random) for _ in range(2)))
            documents: dict[str, Document | None]
            if self._random.random() < 0.4:
                documents = {key: None for key in keys if self._build.database.stored(collection.name, key)}
                given, change = self._build.parameter(list(documents)), f"REMOVE x IN {collection.name}"
            else:
                documents = {key: collection.document(self._random, key) for key in keys}
                given = self._build.parameter([{"_key": key, **(new or {})} for key, new in documents.items()])
                change = f'INSERT x INTO {collection.name} OPTIONS {{overwriteMode: "replace"}}'
            parts.append(f"LET in_{collection.name} = (FOR x IN {given.text} {change})")
            edits |= {f"{collection.name}/{key}": document for key, document in documents.items()}
        request = Request("POST", AQL, self._build.body(f"{' '.join(parts)} RETURN 1"))
        rows = [dict([edit]) for edit in edits.items()]
        return Write(self._collection, request, [], expected=Rows([[1]]), further=edits, source_rows=rows)

    def aql_upsert_by_value(self) -> Write:
        """UPSERT on an attribute that may have a unique index, of values that recur."""
        documents = self._build.database.documents(self._name)
        free = [key for key in map(self._collection.key, range(2 * self._collection.size)) if key not in documents]
        values = [self._collection.value(self._random, "email"), *[one.get("email") for one in documents.values()]]
        given, values = [], [values[0], self._random.choice(values)]
        for key in free[:3]:
            value, patch = self._random.choice(values), {"n": self._collection.value(self._random, "n")}
            found = [
                one
                for one in dict.fromkeys([*documents, *free])
                if (old := self._current(one)) is not None and order_key(old.get("email")) == order_key(value)
            ]
            if len(found) > 1:  # Any of them might be updated.
                continue
            new = self._document(key) | {"email": value}
            given.append({"new": {"_key": key, **new}, "patch": patch})
            self._change(*((found[0], (self._current(found[0]) or {}) | patch) if found else (key, new)))
        upsert = f"UPSERT {{email: x.new.email}} INSERT x.new UPDATE x.patch IN {self._name} RETURN NEW"
        rows = [self._queried(*change) for change in self._changes]
        return self._aql(f"FOR x IN {self._build.parameter(given).text} {upsert}", rows)

    def _transaction(self, has_condition: Callable[[], bool]) -> Write:
        random, operations, edits, versions, errors = self._random, [], {}, [], set()
        collections = [self._collection, *random.choices([self._collection, *self._others], k=random.randrange(6))]
        targets = dict.fromkeys((one, one.any_key(random)) for one in collections)
        for collection, key in targets:
            old, is_conditional = self._build.database.stored(collection.name, key), has_condition()
            op = random.choice(("put", "put", "patch", "delete", *["check"] * is_conditional))
            given = collection.some_attributes(random) if op == "patch" else collection.document(random, key)
            operation, version = operation_of(op, collection, key, given), 0
            if is_conditional:
                version = int((self._etags(collection, key) or "0").strip('"'))
                operation["if_match"] = version
                if random.random() < 0.1:
                    operation["if_match"] = random.choice((0, version - 1, version + 1)) if version else 1
                    errors.add("transaction_conflict")
            if op == "patch" and old is None:
                errors.add("entity_not_found")
            elif op != "check":
                new = merged(old or {}, given, keep_null=False) if op == "patch" else given
                edits[f"{collection.name}/{key}"] = None if op == "delete" else new
            operations.append(operation)
            versions.append(version if op == "check" or (op == "delete" and old is None) else _NEW_VERSION)
        request = Request("POST", TRANSACTIONS, {"operations": operations})
        if "transaction_conflict" in errors:
            return Write(self._collection, request, [], HTTPStatus.CONFLICT, errors=["transaction_conflict"])
        if errors and (self._draft.violations(edits) or self._draft.is_too_large(edits)):  # Either may be reported.
            return self._transaction(has_condition)
        if errors:
            return Write(self._collection, request, [], HTTPStatus.NOT_FOUND, errors=["entity_not_found"])
        written = self._draft.with_cascades(edits)
        for at, (collection, key) in enumerate(targets):
            if operations[at]["op"] == "check" and f"{collection.name}/{key}" in written:
                versions[at] = _NEW_VERSION

        def rows(answer: Any) -> list[Any]:
            return [[item["urn"], _newer(one, item)] for one, item in zip(operations, answer["items"], strict=True)]

        expected = Rows([[[one["urn"], version]] for one, version in zip(operations, versions, strict=True)])
        return Write(self._collection, request, [], expected=expected, rows=rows, further=edits)


def operation_of(op: str, collection: Collection, key: str, document: Document) -> dict[str, Any]:
    """Return an operation of a transaction."""
    operation: dict[str, Any] = {"op": op, "urn": collection.urn(key)}
    if op in ("put", "patch"):
        operation["doc"] = document
    if op == "put" and not is_uuid(key):
        operation["name"] = key
    return operation


def _newer(operation: Mapping[str, Any], item: Mapping[str, Any]) -> Any:
    return _NEW_VERSION if item["version"] > operation.get("if_match", 0) else item["version"]
