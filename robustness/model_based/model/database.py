"""The state of the model: documents by collection and key."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping

from robustness.model_based.model.constraints import ForeignKey, UniqueIndex
from robustness.model_based.model.values import Document

Changes = dict[str, Document | None]
"""The new documents by key; None deletes one."""


def content(document: Document) -> Document:
    """Return a document as it is stored, without the attributes that queries add."""
    return {name: value for name, value in document.items() if name not in ("_key", "_id", "_rev")}


def as_queried(collection: str, key: str, document: Document) -> Document:
    """Return a document as queries see it."""
    return {**document, "_key": key, "_id": f"{collection}/{key}"}


class Database:
    """All collections, and the constraints that hold for them. `version` grows with every change."""

    def __init__(self, ids: Mapping[str, str]) -> None:
        """Begin empty; `ids` has the `_id` of each URN that an edge may name."""
        self._ids = ids
        self._collections: defaultdict[str, dict[str, Document]] = defaultdict(dict)
        self.version = 0
        self.writes_max = 10_000
        """Of a transaction, cascades included."""
        self.drops: Counter[str] = Counter()
        self.unique_indexes: list[UniqueIndex] = []
        self.foreign_keys: list[ForeignKey] = []

    def copy(self) -> Database:
        """Return a database with the same documents and constraints, which changes on its own."""
        other = Database(self._ids)
        other._collections.update({name: dict(documents) for name, documents in self._collections.items()})
        other.unique_indexes, other.foreign_keys = list(self.unique_indexes), list(self.foreign_keys)
        return other

    def documents(self, collection: str) -> Mapping[str, Document]:
        """Return the documents of a collection by key, as queries see them."""
        return self._collections[collection]

    def stored(self, collection: str, key: str) -> Document | None:
        """Return a document as it is stored."""
        found = self._collections[collection].get(key)
        return None if found is None else content(found)

    def vertex(self, end: str) -> str:
        """Return the `_id` that the end of an edge stands for."""
        return self._ids.get(end, end)

    def by_id(self, identifier: str) -> Document | None:
        """Return the document with an `_id`."""
        collection, _, key = identifier.partition("/")
        return self._collections[collection].get(key)

    def apply(self, collection: str, changes: Changes) -> None:
        """Write and delete documents."""
        self.version += 1
        documents = self._collections[collection]
        for key, document in changes.items():
            if document is None:
                documents.pop(key, None)
            else:
                documents[key] = as_queried(collection, key, document)

    @property
    def constrained(self) -> set[str]:
        """The collections in which a write may meet a constraint."""
        related = {name for key in self.foreign_keys for name in (key.collection, *key.parents)}
        return related | {index.collection for index in self.unique_indexes}

    def is_required(self, collection: str) -> bool:
        """Whether a graph with integrity, or a foreign key of another collection, prevents a drop."""
        return any(
            collection in (key.collection, *key.parents) if key.ids else collection in {*key.parents} - {key.collection}
            for key in self.foreign_keys
        )

    def drop(self, collection: str) -> None:
        """Forget all documents of a collection, and its constraints."""
        self.version += 1
        self.drops[collection] += 1
        self.unique_indexes = [index for index in self.unique_indexes if index.collection != collection]
        self.foreign_keys = [key for key in self.foreign_keys if key.collection != collection]
        self._collections[collection].clear()
