"""The collections, and random documents that differ between two namespaces only where the caller cannot see."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Final

from robustness.noninterference.policies import USER, Document, Roles

State = dict[str, dict[str, Document]]
"""Documents by collection and key."""

NAMESPACE: Final = "world_x"
"""Stands for the namespace in requests and recorded answers."""
MARKER: Final = "zqxsecret"
"""It is in all hidden text, and in no request of the caller."""
NEAR_MARKER: Final = ("zqxsecrat", "zqxsec")
"""A typo and a prefix, which a search would expand to the marker."""
WORDS: Final = ("merger", "manger", "budget", "running", "runs", "orchid", "harbor", "quick", "brown", "fox", "plan")
RARE_KEYS: Final = tuple([f"rare{number}" for number in range(6)])
"""Each is hidden or missing, and not alike in A and B."""
TAKEN_KEYS: Final = ("taken0", "taken1")
"""Each is hidden in both A and B, if the roles hide any row. A write may reveal that it exists."""

DEFINITIONS: Final[list[tuple[str, str, Document]]] = [
    ("POST", "collections", {"name": "notes", "model": "document"}),
    ("POST", "collections", {"name": "customers", "model": "document"}),
    ("POST", "collections", {"name": "orders", "model": "document", "options": {"change_images": True}}),
    ("POST", "collections", {"name": "links", "model": "graph"}),
    ("POST", "collections", {"name": "cpu", "model": "timeseries"}),
    ("POST", "collections/notes/indexes", {"name": "by_rank", "fields": ["tenant", "rank"]}),
    ("POST", "collections/notes/indexes", {"name": "by_kind", "fields": ["kind", "rank"], "stored": ["email"]}),
    ("POST", "collections/notes/indexes", {"name": "by_salary", "fields": ["salary"]}),
    ("POST", "collections/notes/indexes", {"name": "by_email", "fields": ["LOWER(email)"], "expressions": True}),
    ("POST", "collections/notes/indexes", {"name": "by_tag", "fields": ["tags[*]"]}),
    ("POST", "collections/notes/indexes", {"name": "by_place", "fields": ["place"], "type": "geo"}),
    (
        "POST",
        "collections/notes/indexes",
        {"name": "by_text", "fields": ["title", "body"], "type": "fulltext", "analyzer": "text_en"},
    ),
    ("POST", "collections/customers/indexes", {"name": "one_slug", "fields": ["slug"], "unique": True, "sparse": True}),
    ("POST", "collections/orders/indexes", {"name": "by_customer", "fields": ["customer"]}),
    (
        "PUT",
        "collections/orders/schema",
        {
            "schema": {"type": "object", "properties": {"rank": {"type": "integer", "minimum": 0}}},
            "foreign_keys": [{"fields": ["customer"], "references": "customers", "on_delete": "cascade"}],
        },
    ),
    (
        "POST",
        "graphs",
        {"name": "net", "edge_definitions": [{"collection": "links", "from": ["notes"], "to": ["notes"]}]},
    ),
    ("PUT", "queries/saved", {"query": "FOR d IN notes SORT d.salary, d._key LIMIT 9 RETURN d"}),
]
"""Requests below the path of a namespace."""
UNNAMED: Final[list[tuple[str, str, Document]]] = [
    ("PUT", "collections/invoices/entities/k1", {"title": MARKER, "embedding": [1, 1, 1]}),
    ("POST", "collections", {"name": MARKER, "model": "document"}),
    (
        "PUT",
        f"collections/{MARKER}/schema",
        {"schema": {}, "foreign_keys": [{"fields": ["of"], "references": "customers", "on_delete": "cascade"}]},
    ),
    ("PUT", f"collections/{MARKER}/entities/k1", {"of": "k1"}),
    ("PUT", "collections/ties/entities/k1?model=graph", {"_from": "notes/k1", "_to": "notes/k2", "of": MARKER}),
    (
        "POST",
        "graphs",
        {"name": "web", "edge_definitions": [{"collection": "ties", "from": ["notes"], "to": ["notes"]}]},
    ),
]
"""What only A has, and no role names."""

_ATTEMPTS: Final = 50


def words(random: Random, count: int) -> str:
    """Return some text."""
    return " ".join(random.choices(WORDS, k=count))


def random_document(random: Random, collection: str, size: int) -> Document:
    """Return a document; its references are to `size` keys and the rare ones."""
    document: Document = {
        "tenant": random.choice(["acme", "acme", "acme", "brio", "cask"]),
        "owner": random.choice([USER, "bob", "cy"]),
        "is_public": random.choice([True, False, False, False]),
        "level": random.randrange(4),
        "kind": random.choice(["draft", "memo", "post", "post"]),
        "rank": random.randrange(12),
        "salary": random.choice([random.randrange(9), random.randrange(9), None, "unpaid"]),
        "email": f"{random.choice(WORDS)}@example.org",
        "title": words(random, random.randint(1, 4)),
    }
    if collection == "notes":
        document["body"] = words(random, random.randint(0, 12))
        document["tags"] = random.sample(WORDS[:4], random.randrange(3))
        document["embedding"] = [round(random.uniform(-1, 1), 4) for _ in range(3)]
        document["place"] = {"type": "Point", "coordinates": [random.uniform(8, 9), random.uniform(47, 48)]}
    elif collection == "links":
        ends = [f"k{number}" for number in range(min(size, 24))] + list(RARE_KEYS[:3])
        document["_from"], document["_to"] = [f"notes/{key}" for key in random.sample(ends, 2)]
        document["weight"] = round(random.uniform(1, 2), 6)
    return document


def with_other_hidden_fields(random: Random, roles: Roles, collection: str, document: Document) -> Document:
    """Return a visible document with new values where the caller cannot see them."""
    hidden = roles.hidden_fields(collection, document) or set()
    for _ in range(_ATTEMPTS):
        other = _marked(random_document(random, collection, 2))
        changed = document | {field: other[field] for field in sorted(hidden)}
        if roles.admitting(collection, changed) == roles.admitting(collection, document):
            return changed
    return document


def hidden_document(random: Random, roles: Roles, collection: str, size: int) -> Document | None:
    """Return a document that the caller cannot see; None if it sees them all."""
    for _ in range(_ATTEMPTS):
        document = _marked(random_document(random, collection, size))
        if not roles.admitting(collection, document):
            return document | {"tags": [MARKER], "kind": random.choice(["post", MARKER])}
    return None


def random_states(random: Random, roles: Roles, size: int) -> tuple[State, State]:
    """Return the documents of A and of B."""
    states: tuple[State, State] = ({}, {})
    for collection in ("notes", "customers", "orders", "links"):
        shared = {f"k{number}": random_document(random, collection, size) for number in range(size)}
        # The twin has the foreign key too, so a visible order needs a visible customer.
        parents: Sequence[str | None] = sorted(visible_state(roles, states[0]).get("customers", ()))[:9] or (None,)
        for number, document in enumerate(shared.values()):
            document |= _constrained(random, collection, f"slug{number}", parents)
        for side, state in enumerate(states):
            documents = state[collection] = {}
            extra = [*TAKEN_KEYS, *RARE_KEYS[side::2], *[f"more{number}" for number in range(side * size)]]
            for key in [*shared, *extra]:
                if key in shared and roles.admitting(collection, shared[key]):
                    documents[key] = with_other_hidden_fields(random, roles, collection, shared[key])
                elif (hidden := hidden_document(random, roles, collection, size)) is not None:
                    documents[key] = hidden | _constrained(random, collection, f"{key}-slug", parents)
    return states


def visible_state(roles: Roles, state: State) -> State:
    """Return what the caller sees of a namespace."""
    return {
        collection: {key: seen for key, one in documents.items() if (seen := roles.visible(collection, one))}
        for collection, documents in state.items()
    }


def _constrained(random: Random, collection: str, slug: str, parents: Sequence[str | None]) -> Document:
    fields: dict[str, Document] = {"customers": {"slug": slug}, "orders": {"customer": random.choice(parents)}}
    return fields.get(collection, {})


def _marked(document: Document) -> Document:
    return document | {key: f"{document[key]} {MARKER}" for key in ("email", "title", "body") if key in document}
