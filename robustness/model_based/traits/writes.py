"""The data of a scenario, and the mistakes that damage it.

Items have the same attributes whatever their traits. The mistakes reach a document of every kind: with and without
its defaults and generated values, large, with children and with edges.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from robustness.model_based.model.draft import Draft, Edits
from robustness.model_based.model.history import Change
from robustness.model_based.model.values import Document, merged
from robustness.model_based.session import WAIT_MAX_S
from robustness.model_based.traits.definitions import DEFAULTS, GENERATORS, ITEMS
from robustness.model_based.traits.subject import POLL_S, Subject, Write, Written
from tools.waiting import wait_for

KEYS: Final = tuple(f"k{number}" for number in range(10))
DELETED: Final = KEYS[::3]
"""The items of the owner `o0`."""
GROUPS: Final = ("g0", "g1", "wrong")
_BARE: Final = ("k0", "k1", "k4", "k9")
_BLOB_BYTES: Final = 900_000
"""Ten of them exceed a batch and a small transaction."""
_ALL_LARGE_SHARE: Final = 0.15
_SWAPPED: Final = 8
"""So many large items fit into a transaction."""
_FAR_FUTURE_S: Final = 4_000_000_000


def item(subject: Subject, *, is_large: bool = False, **given: object) -> Document:
    """Return an item whose values no other has had, apart from its group and owner."""
    number = next(subject.numbers)
    document: Document = {
        "n": number,
        "dims": {"w": number, "h": number},
        "code": f"c{number}",
        "group": GROUPS[number % 2],
        "owner": "o3",
        "secret": f"secret-{number}-",
        "expires": _FAR_FUTURE_S + number,
    }
    if is_large and "large-documents" in subject.traits:
        document["blob"] = subject.random.randbytes(_BLOB_BYTES // 200).hex() * 100
    return document | given


def new_id(subject: Subject, collection: str = ITEMS) -> str:
    """Return an `_id` that no document has had."""
    return f"{collection}/new{next(subject.numbers)}"


def put(subject: Subject, identifier: str, document: Document) -> Write:
    """Return a put, in one of the forms that have their own record of idempotency keys."""
    collection, _, key = identifier.partition("/")
    entry = {"urn": subject.urn(identifier), "name": key, "doc": document}
    statement = f"INSERT @d INTO {subject.name(collection)} OPTIONS {{overwriteMode: 'replace'}}"
    request = subject.random.choice(
        [
            subject.request("PUT", subject.path(identifier), document),
            subject.request("POST", "/transactions", {"operations": [{"op": "put", **entry}]}),
            subject.query(statement, d={"_key": key, **document}),
        ]
    )
    return Write(request, lambda: {identifier: subject.completed(identifier, document)})


def put_many(subject: Subject, documents: Mapping[str, Document]) -> Write:
    """Return a batch of puts, by `_id`."""
    items = [{"urn": subject.urn(one), "name": one.partition("/")[2], "doc": doc} for one, doc in documents.items()]
    request = subject.request("POST", "/batch/put", {"items": items})
    return Write(request, lambda: {one: subject.completed(one, document) for one, document in documents.items()})


def patch(subject: Subject, identifier: str, changes: Document) -> Write:
    """Return a merge patch, which fills in nothing."""
    headers = {"Content-Type": "application/merge-patch+json"}
    request = subject.request("PATCH", subject.path(identifier), changes, headers)
    return Write(request, lambda: _patched(subject, {identifier: changes}))


def delete(subject: Subject, identifier: str) -> Write:
    """Return a delete."""
    return Write(subject.request("DELETE", subject.path(identifier)), lambda: {identifier: None})


def remove(subject: Subject, keys: Sequence[str]) -> Write:
    """Return a statement that deletes items, and returns their secrets."""
    text = f"FOR d IN {subject.items} FILTER d._key IN @keys REMOVE d IN {subject.items} RETURN OLD.secret"
    return Write(subject.query(text, keys=keys), lambda: {f"{ITEMS}/{key}": None for key in keys})


def expire(subject: Subject, key: str) -> dict[str, Change]:
    """Give an item a time in the past, and wait until it has expired. Return the changes of the expiry."""
    identifier = f"{ITEMS}/{key}"
    subject.write(patch(subject, identifier, {"expires": 1}))
    request = subject.request("GET", subject.path(identifier))
    wait_for(
        lambda: subject.send(request).code == "entity_not_found", f"the expiry of {request.path}", WAIT_MAX_S, POLL_S
    )
    return subject.commit({identifier: None})


def fill(subject: Subject) -> None:
    """Write the documents that a scenario begins with. Most others of earlier scenarios stay."""
    if "foreign-keys" in subject.traits:
        subject.write(put_many(subject, {f"owners/o{n}": {"n": next(subject.numbers)} for n in range(4)}))
    large = KEYS if subject.random.random() < _ALL_LARGE_SHARE else KEYS[:2]
    for number, key in enumerate(KEYS):
        subject.write(put(subject, f"{ITEMS}/{key}", item(subject, is_large=key in large, owner=f"o{number % 3}")))
    if subject.traits & {"defaults", "generated"}:
        for key in _BARE:
            subject.write(patch(subject, f"{ITEMS}/{key}", dict.fromkeys([*DEFAULTS, *GENERATORS])))
    neighbors = list(zip(KEYS, KEYS[1:] + KEYS[:1], strict=True))
    if "foreign-keys" in subject.traits:
        subject.write(put_many(subject, {f"parts/of-{a}": {"item": a, "spare": b} for a, b in neighbors}))
    if "graph" in subject.traits:
        edges = {f"links/from-{a}": {"_from": f"{ITEMS}/{a}", "_to": f"{ITEMS}/{b}"} for a, b in neighbors}
        subject.write(put_many(subject, edges))


def make_mistakes(subject: Subject) -> list[Written]:
    """Change items of `KEYS` in one write, and delete those of `DELETED` in another."""
    changing = subject.random.choice((update, _replace, _swap))
    deletes = [remove(subject, DELETED), _delete_many(subject)]
    deletes += [delete(subject, "owners/o0")] * ("foreign-keys" in subject.traits)
    return [subject.write(changing(subject)), subject.write(subject.random.choice(deletes))]


def update(subject: Subject) -> Write:
    """Return an `UPDATE`, which also fills in what an item lacks."""
    text = (
        f"FOR d IN {subject.items} FILTER d._key IN {list(KEYS)} UPDATE d WITH {{n: d.n - 0.5, dims: {{w: -1}}, "
        f"code: CONCAT(d.code, 'x'), group: 'wrong', secret: CONCAT(d.secret, 'x')}} IN {subject.items}"
    )

    def updated(old: Document) -> Document:
        changes = {"n": old["n"] - 0.5, "dims": {"w": -1}, "code": old["code"] + "x", "secret": old["secret"] + "x"}
        return merged(old, changes | {"group": "wrong"}, keep_null=True)

    return Write(
        subject.query(text), lambda: {one: subject.completed(one, updated(old)) for one, old in _olds(subject)}
    )


def _replace(subject: Subject) -> Write:
    """It keeps only the owner, and so loses the large values."""
    rows = [{"_key": one.partition("/")[2], **item(subject, owner=old["owner"])} for one, old in _olds(subject)]
    text = f"FOR row IN @rows FOR d IN {subject.items} FILTER d._key == row._key REPLACE row IN {subject.items}"
    new = {f"{ITEMS}/{row['_key']}": {name: row[name] for name in row if name != "_key"} for row in rows}
    return Write(
        subject.query(text, rows=rows), lambda: {one: subject.completed(one, new[one]) for one, _ in _olds(subject)}
    )


def _swap(subject: Subject) -> Write:
    """A transaction passes each unique value on to the next item, and inserts one."""
    olds, inserted, document = _olds(subject)[:_SWAPPED], new_id(subject), item(subject)
    patches = {
        one: {"code": other["code"], "n": -old["n"], "dims": {"w": None}, "group": "wrong", "secret": None}
        for (one, old), (_, other) in zip(olds, olds[1:] + olds[:1], strict=True)
    }
    operations = [{"op": "patch", "urn": subject.urn(one), "doc": changes} for one, changes in patches.items()]
    operations.append({"op": "put", "urn": subject.urn(inserted), "name": inserted.partition("/")[2], "doc": document})
    request = subject.request("POST", "/transactions", {"operations": operations})
    return Write(request, lambda: {**_patched(subject, patches), inserted: subject.completed(inserted, document)})


def _delete_many(subject: Subject) -> Write:
    ids = [f"{ITEMS}/{key}" for key in DELETED]
    request = subject.request("POST", "/batch/delete", {"urns": [subject.urn(one) for one in ids]})
    return Write(request, lambda: dict.fromkeys(ids))


def _olds(subject: Subject) -> list[tuple[str, Document]]:
    return [(f"{ITEMS}/{key}", document) for key, document in sorted(subject.documents().items()) if key in KEYS]


def _patched(subject: Subject, patches: Mapping[str, Document]) -> Edits:
    live = Draft(subject.database)
    return {one: merged(live.get(one) or {}, changes, keep_null=False) for one, changes in patches.items()}
