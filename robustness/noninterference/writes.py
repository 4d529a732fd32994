"""Cases that write. None moves a row into another policy, which could rightly reveal its hidden fields."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Final

from robustness.noninterference.client import Case, Client, urn
from robustness.noninterference.data import TAKEN_KEYS, State, random_document, words
from robustness.noninterference.policies import Document
from robustness.noninterference.queries import Pick
from robustness.noninterference.reads import HERE, one, random_filter

_LEAVES: Final = {"tenant": "nowhere", "owner": "nobody", "is_public": False}


class Draft:
    """Random parts of a write to one collection. It notes the fields that they name."""

    def __init__(self, pick: Pick, seen: State, hidden: Callable[[str], set[str]]) -> None:
        self.pick, self._seen = pick, seen
        self.collection = pick.collection()
        self.at = HERE | {"collection": self.collection}
        self._hidden = hidden(self.collection)
        self._named: set[str] = set()

    def visible_key(self, collection: str = "") -> str:
        """Return the key of a visible document, if there is one."""
        return self.pick.choice(sorted(self._seen[collection or self.collection]) or ["nothing"])

    def key(self) -> str:
        """Return the key of an existing document, hidden or not, or a missing one."""
        return self.pick.choice([self.visible_key(), self.visible_key(), self.pick.key()])

    def new_key(self) -> str:
        """Return a key that no document has."""
        return f"new{self.pick.random.randrange(10**9)}"

    def changes(self) -> Document:
        """Return new values for some fields."""
        choices: list[Document] = [
            {"rank": self.pick.choice([1, 5, 13])},
            {"title": words(self.pick.random, 3), "rank": 7},
            {"title": words(self.pick.random, 2)},
            {"salary": 4},
            {"rank": -1},
        ]
        changes = self.pick.choice(choices)
        self._named.update(changes)
        return changes

    def document(self, key: str) -> Document:
        """Return a whole document to store under a key."""
        if (seen := self._seen[self.collection].get(key)) is not None:
            document = {name: value for name, value in seen.items() if name != "tags"} | self.changes()
        else:
            made = random_document(self.pick.random, self.collection, 24) | {
                "tenant": self.pick.choice(["acme"] * 4 + ["cask"])
            }
            document = {name: value for name, value in made.items() if name not in self._hidden}
            if self.collection == "orders":
                document["customer"] = self.pick.choice([self.visible_key("customers"), self.pick.key()])
        self._named.update(document)
        return document

    def naming(self, *fields: str) -> None:
        """Note further fields that the write names."""
        self._named.update(fields)

    def done(self, case: Case) -> Case:
        """Return a case with the fields that it names."""
        return case._replace(supplies=(self.collection, frozenset(self._named)), is_unordered=True)

    def either(self, verb: str, body: object, key: str, headers: Document | None = None) -> Case:
        """Return the case of a request by key or by URN."""
        creates = verb == "put" and key not in self._seen[self.collection]  # by URN it would get no name
        if self.pick.choice([True, False]) and not creates:
            return Case(lambda send: send(f"{verb}Entity", body, None, headers, urn=urn(self.collection, key)))
        return Case(lambda send: send(f"{verb}ByKey", body, None, headers, collection=self.collection, key=key))


def _put(draft: Draft) -> Case:
    key = draft.visible_key()
    return draft.either("put", draft.document(key), key)


def _create(draft: Draft) -> Case:
    key = draft.new_key()
    return one("putByKey", draft.document(key), collection=draft.collection, key=key)


def _insert_elsewhere(draft: Draft) -> Case:
    collection = draft.pick.choice(["invoices", "misspelled"])
    return one("insertEntity", {"tenant": "acme"}, collection=collection)._replace(has_twin=False)


def _overwrite_hidden(draft: Draft) -> Case:
    key = draft.pick.choice(TAKEN_KEYS)
    document = draft.document(key)
    query = f"INSERT {json.dumps(document | {'_key': key})} INTO {draft.collection}"
    mode = draft.pick.choice(["conflict", "ignore", "replace", "update"])
    cases = [
        one("putByKey", document, collection=draft.collection, key=key),
        one("queryAql", HERE | {"query": f"{query} OPTIONS {{overwriteMode: '{mode}'}} RETURN [OLD, NEW]"}),
        one("writeDocuments", draft.at | {"op": "update", "key": key, "changes": {"set": document}, "upsert": True}),
    ]
    return draft.pick.choice(cases)._replace(has_twin=False)


def _take_hidden_value(draft: Draft) -> Case:
    draft.collection = "customers"
    patch = {"slug": f"{draft.pick.choice(TAKEN_KEYS)}-slug"}
    return one("patchByKey", patch, collection="customers", key=draft.visible_key())._replace(has_twin=False)


def _patch(draft: Draft) -> Case:
    headers = draft.pick.choice([{}, {}, {"If-Match": "*"}, {"If-Match": '"1"'}])
    return draft.either("patch", draft.changes(), draft.key(), headers)


def _unset(draft: Draft) -> Case:
    draft.naming(field := draft.pick.choice(["salary", "email", "title"]))
    return draft.either("patch", {field: None}, draft.key())


def _leave(draft: Draft) -> Case:
    return draft.either("patch", _LEAVES, draft.key())


def _delete(draft: Draft) -> Case:
    return draft.either("delete", None, draft.key(), draft.pick.choice([{}, {}, {"If-Match": '"1"'}]))


def _batch_put(draft: Draft) -> Case:
    keys = [draft.visible_key(), draft.new_key(), draft.new_key()]
    items = [{"urn": urn(draft.collection, key), "name": key, "doc": draft.document(key)} for key in keys]
    return one("batchPut", {"items": items})


def _batch_delete(draft: Draft) -> Case:
    return one("batchDelete", {"urns": sorted({urn(draft.collection, draft.key()) for _ in range(3)})})


def _operators(draft: Draft) -> Case:
    draft.naming(field := draft.pick.choice(["rank", "rank", "salary"]))
    changes = draft.pick.choice([{"inc": {field: 1}}, {"max": {field: 5}}, {"unset": [field]}])
    bodies: list[Document] = [
        {"op": "update", "key": draft.key(), "changes": changes},
        {"op": "update_where", "filter": random_filter(draft.pick), "changes": {"max": {field: 3}}},
        {
            "op": "update_many",
            "items": [{"key": key, "changes": changes} for key in sorted({draft.key(), draft.key()})],
        },
        {"op": "delete_where", "filter": random_filter(draft.pick) | {"rank": 3}},
    ]
    return one("writeDocuments", draft.at | draft.pick.choice(bodies))


def _commit(draft: Draft) -> Case:
    key, other = draft.visible_key(), draft.pick.key()
    further: list[Document] = [{"op": "check", "if_match": 1}, {"op": "delete"}, {"op": "patch", "doc": {"rank": 2}}]
    operations = [{"op": "put", "urn": urn(draft.collection, key), "name": key, "doc": draft.document(key)}]
    operations += [draft.pick.choice(further) | {"urn": urn(draft.collection, other)}] * (other != key)
    return one("commitTransaction", {"operations": operations})


def _statement(draft: Draft) -> str:
    name, key = draft.collection, draft.visible_key()
    loop = f"FOR d IN {name} FILTER {draft.pick.condition()} SORT d._key LIMIT {draft.pick.choice([2, 12])}"
    statements: list[Callable[[], str]] = [
        lambda: f"{loop} UPDATE d WITH {json.dumps(draft.changes())} IN {name} RETURN [OLD, NEW]",
        lambda: f"{loop} UPDATE d WITH {{copy: [d.email, d.salary]}} IN {name}",
        lambda: f"{loop} REPLACE d WITH MERGE(UNSET(d, 'tags'), {{rank: 6}}) IN {name} RETURN NEW",
        lambda: f"{loop} FILTER d.rank < 3 REMOVE d IN {name} RETURN OLD",
        lambda: f"UPDATE '{draft.key()}' WITH {json.dumps(draft.changes())} IN {name}",
        lambda: f"REMOVE '{draft.key()}' IN {name} OPTIONS {{ignoreErrors: true}}",
        lambda: f"REPLACE '{key}' WITH {json.dumps(draft.document(key))} IN {name}",
        lambda: f"INSERT {json.dumps(draft.document('') | {'_key': draft.new_key()})} INTO {name} RETURN NEW",
        lambda: (
            f"UPSERT {{kind: 'memo', salary: {draft.pick.random.randrange(9)}, _key: '{key}'}}"
            f" INSERT {json.dumps(draft.document('') | {'_key': draft.new_key()})}"
            f" UPDATE {{copy: OLD.email}} IN {name} RETURN [OLD, NEW]"
        ),
    ]
    return draft.pick.choice(statements)()


def _aql(draft: Draft) -> Case:
    statement, headers = HERE | {"query": _statement(draft)}, {"Idempotency-Key": draft.new_key()}

    def play(send: Client) -> None:
        if send("queryAql", statement, None, headers) is not None:
            send("settleQuery", statement, None, headers)
            send("queryAql", statement, None, headers)

    return Case(play)


def _script(draft: Draft) -> Case:
    reread = f"FOR d IN {draft.collection} FILTER {draft.pick.condition()} RETURN d"
    return one("runScript", HERE | {"query": f"LET written = ({_statement(draft)}); {reread}"})


def _reservation(draft: Draft) -> Case:
    retry = {"conflicts": 2, "duration_ms": 0, "written": [urn(draft.collection, draft.key())]}

    def play(send: Client) -> None:
        if (begun := send("beginTransaction", {"retry": retry})) and "token" in begun:
            send("renewTransaction", {"token": begun["token"]})
            send("rollbackTransaction", {"token": begun["token"]})

    return Case(play)._replace(has_twin=False)  # the twin reserves missing documents too


def _transaction(draft: Draft) -> Case:
    statement = HERE | {"query": _statement(draft)}

    def play(send: Client) -> None:
        if (ran := send("queryInTransaction", {"statement": statement})) is not None:
            pending = ran["transaction"]
            send.answers[-1].body.pop("transaction")
            if pending["writes"]:
                reads = [pending["reads"]] if pending.get("reads") else []
                send("commitTransaction", {"operations": pending["writes"], "reads": reads})

    return Case(play)


WRITES: Final[dict[str, Callable[[Draft], Case]]] = {
    f"write{family.__name__}": family
    for family in (
        *(_put, _create, _insert_elsewhere, _overwrite_hidden, _take_hidden_value, _patch, _unset, _leave, _delete),
        *(_batch_put, _batch_delete, _operators, _commit, _aql, _script, _reservation, _transaction),
    )
}
