"""For each trait, the requests that show whether it still holds. They use the documents that an action has left."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from typing import Any, Final

from robustness.model_based.client import Request
from robustness.model_based.model.values import Document
from robustness.model_based.session import WAIT_MAX_S, Mismatch
from robustness.model_based.traits import definitions, writes
from robustness.model_based.traits.definitions import HIDDEN, ITEMS
from robustness.model_based.traits.pairs import Trait
from robustness.model_based.traits.subject import (
    POLL_S,
    Repetition,
    Subject,
    Write,
    Written,
    expect,
    expect_documents,
    has_error,
)
from robustness.model_based.traits.writes import GROUPS, KEYS, item, new_id, put
from tools.waiting import wait_for


def check(subject: Subject) -> set[Trait]:
    """Compare the documents and the definitions, and try each trait. Return those that had something to show."""
    subject.compare()
    _check_definitions(subject)
    checked = {trait for trait, holds in _CHECKS.items() if trait in subject.traits and holds(subject)}
    subject.compare()
    return checked


def as_clerk(subject: Subject) -> dict[str, str]:
    """Return the headers of a caller from whom secrets are hidden."""
    return {"Themis-Act-As": json.dumps({"namespace": subject.namespace, "roles": ["clerk"], "user": "ann"})}


def _check_definitions(subject: Subject) -> None:
    listing = subject.request("GET", f"collections/{subject.items}/indexes")

    def listed() -> list[Document]:
        return [one for one in subject.demand(listing).body["items"] if one["name"].startswith("by_")]

    wait_for(lambda: all(one["state"] != "building" for one in listed()), listing.path, WAIT_MAX_S, POLL_S)
    found, indexes = {one["name"]: one for one in listed()}, definitions.indexes(subject.traits)
    expect("the indexes differ", listing, sorted(found), sorted(one["name"] for one in indexes))
    for index in indexes:
        _expect_members("an index differs", listing, found[index["name"]], index | {"state": "ready"})
        verify = subject.request("POST", f"{listing.path}/{index['name']}/verify")
        _expect_members("an index is not sound", verify, subject.demand(verify).body, {"sound": True})
    for collection in definitions.collections(subject.traits):
        if schema := definitions.schema(subject.traits, collection):
            request = subject.request("GET", f"collections/{subject.name(collection)}/schema")
            stored = subject.outcome(request.path, ("valid", "violated"))
            names = [sorted(key["name"] for key in one.get("foreign_keys", ())) for one in (stored, schema)]
            expect("the foreign keys differ", request, *names)
            wanted = {"schema": schema["schema"], "generated": schema.get("generated", {}), "state": "valid"}
            _expect_members("the schema differs", request, stored, wanted)
    for graph in definitions.graphs(subject.traits):
        request = subject.request("GET", f"graphs/{graph['name']}")
        stored = subject.outcome(request.path, ("valid", "violated"))
        _expect_members("the graph differs", request, stored, graph | {"state": "valid"})


def _expect_members(problem: str, request: Request, found: Document, members: Document) -> None:
    expect(problem, request, found, found | members)


def _old_items(subject: Subject) -> list[str]:
    """Return the keys of the items that the action has met, in random order."""
    keys = sorted(subject.documents().keys() & KEYS)
    return subject.random.sample(keys, len(keys))


def _keys(subject: Subject) -> bool:
    """Repeat the writes, the latest first: all that the action has affected, and some others."""
    affected = [one for one in subject.written if one.repetitions != {"replayed"}]
    first = [one for one in subject.written if f"{ITEMS}/{KEYS[0]}" in one.changes][:1]
    others = [*first, *subject.random.sample(subject.written, min(4, len(subject.written)))]
    for written in [*reversed(affected), *[one for one in others if one.repetitions == {"replayed"}]]:
        repeat(subject, written)
    return bool(subject.written)


def repeat(subject: Subject, written: Written) -> bytes:
    """Send a write again under its key, judge what it does, and return the response."""
    request, versions = written.write.request, _versions(subject)
    response = subject.send(request)
    has_written = _versions(subject) != versions
    outcome: Repetition = "applied" if has_written else "refused" if has_error(response) else "replayed"
    if outcome not in written.repetitions or (has_written and has_error(response)):
        raise Mismatch(f"a repeated write is {outcome}", request, response.body, sorted(written.repetitions))
    if outcome == "applied":
        subject.commit(written.write.edits())
    elif outcome == "replayed":
        answers = [_lasting(one.body) for one in (response, written.response)]
        expect("a replay has another answer", request, *answers)
    return response.raw


def _versions(subject: Subject) -> list[Any]:
    names = map(subject.name, definitions.collections(subject.traits))
    loops = ", ".join(f"(FOR d IN {name} SORT d._key RETURN [d._key, d._rev])" for name in names)
    return subject.rows(subject.query(f"RETURN [{loops}]"))


def _lasting(body: Document | None) -> Document:
    return {name: value for name, value in (body or {}).items() if name not in ("query_id", "extra")}


def _new_input(subject: Subject) -> bool:
    """The model fills in a new item, and the last comparison shows that the nodes have done so."""
    subject.write(put(subject, new_id(subject), item(subject)))
    return True


def _large_documents(subject: Subject) -> bool:
    large = [key for key in _old_items(subject) if "blob" in subject.documents()[key]]
    for key in large[:1]:
        subject.write(writes.patch(subject, f"{ITEMS}/{key}", {"seen": next(subject.numbers)}))
    return bool(large)


def _unique_index(subject: Subject) -> bool:
    """The present values are taken, and those that only the past has are free."""
    documents = subject.documents()
    for key in _old_items(subject):
        subject.refuse(put(subject, new_id(subject), item(subject, code=documents[key]["code"])))
    changes = [change for written in subject.written for change in written.changes.values()]
    past = {side["code"] for change in changes for side in change if side and "code" in side}
    free = sorted(past - {document["code"] for document in documents.values()})
    for code in subject.random.sample(free, min(2, len(free))):
        subject.write(put(subject, new_id(subject), item(subject, code=code)))
    return bool(_old_items(subject))


def _global_index(subject: Subject) -> bool:
    subject.write(writes.patch(subject, f"{ITEMS}/{_old_items(subject)[0]}", {"group": GROUPS[0]}))
    for group in GROUPS:
        request = subject.query(f"FOR d IN {subject.items} FILTER d.group == @group RETURN d", group=group)
        members = {key: document for key, document in subject.documents().items() if document["group"] == group}
        expect_documents(request, subject.rows(request), members)
    return b"by_group" in subject.demand(request._replace(path="/query/explain")).raw


def _hidden_fields(subject: Subject) -> bool:
    documents, clerk = subject.documents(), as_clerk(subject)
    visible = {key: {name: one[name] for name in one if name not in HIDDEN} for key, one in documents.items()}
    request = subject.query(f"FOR d IN {ITEMS} FILTER d.secret == null RETURN d", clerk)
    expect_documents(request, subject.rows(request), visible)
    keys = [key for key in _old_items(subject) if "secret" in documents[key]]
    for key in keys[:1]:
        identifier, seen = f"{ITEMS}/{key}", {"seen": next(subject.numbers)}
        request = subject.request("PUT", subject.path(identifier), visible[key] | seen, clerk)
        edits = {identifier: subject.completed(identifier, documents[key] | seen)}
        subject.write(Write(request, edits.copy))
    return bool(keys)


def _graph(subject: Subject) -> bool:
    edges = subject.documents("links").values()
    text = f"FOR d IN {ITEMS} FOR v IN OUTBOUND d GRAPH 'net' RETURN [d._id, v._id]"
    request = subject.query(text)
    expect("a traversal differs", request, sorted(subject.rows(request)), sorted([e["_from"], e["_to"]] for e in edges))
    start = f"{ITEMS}/{_old_items(subject)[0]}"
    subject.refuse(put(subject, new_id(subject, "links"), {"_from": start, "_to": new_id(subject)}))
    for edge in list(edges)[:1]:
        subject.write(writes.delete(subject, edge["_to"]))
    return bool(edges)


def _foreign_keys(subject: Subject) -> bool:
    subject.refuse(put(subject, new_id(subject), item(subject, owner="nobody")))
    subject.refuse(put(subject, new_id(subject, "parts"), {"item": "nothing"}))
    owners = sorted({subject.documents()[part["item"]]["owner"] for part in subject.documents("parts").values()})
    for owner in owners[:1]:
        subject.write(writes.delete(subject, f"owners/{owner}"))
    return bool(owners)


def _ttl(subject: Subject) -> bool:
    keys = _old_items(subject)
    for key in keys[:1]:
        writes.expire(subject, key)
    return bool(keys)


_CHECKS: Final[Mapping[Trait, Callable[[Subject], bool]]] = {
    "idempotency-keys": _keys,
    "defaults": _new_input,
    "generated": _new_input,
    "large-documents": _large_documents,
    "unique-index": _unique_index,
    "global-index": _global_index,
    "hidden-fields": _hidden_fields,
    "graph": _graph,
    "foreign-keys": _foreign_keys,
    "ttl": _ttl,
}
"""Those that delete documents come last."""
