"""Uncommitted writes on top of the database, with their cascades and constraint checks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from robustness.model_based.model.constraints import FOREIGN_KEY, INVALID, UNIQUE, ForeignKey, Violation
from robustness.model_based.model.database import Database
from robustness.model_based.model.values import Document

Edits = Mapping[str, Document | None]
"""The new documents by `_id`; None deletes one."""


class Draft:
    """A state that differs from its base by `edits`. `actions` says what constraints have done: "cascade" and so on."""

    def __init__(self, database: Database, base: Draft | None = None) -> None:
        self.edits: dict[str, Document | None] = {}
        self.actions: set[str] = set()
        self._database = database
        self._base = base

    def get(self, identifier: str) -> Document | None:
        """Return a document as it is stored."""
        return self.edits[identifier] if identifier in self.edits else self._before(identifier)

    def count(self, collection: str) -> int:
        """Return how many documents a collection has."""
        return len(self._documents(collection))

    def commit(self, edits: Edits) -> set[Violation]:
        """Make some edits as one transaction, with their cascades; or none, and return why."""
        transaction = self._transaction(edits)
        violations = transaction._violations()
        if not violations:
            self.edits |= transaction.edits
            self.actions |= transaction.actions
        return violations

    def violations(self, edits: Edits) -> set[Violation]:
        """Return what `commit` would, and change nothing."""
        return self._transaction(edits)._violations()

    def with_cascades(self, edits: Edits) -> dict[str, Document | None]:
        """Return some edits and those that follow from them, whatever they violate."""
        return self._transaction(edits).edits

    def is_too_large(self, edits: Edits) -> bool:
        """Whether some edits exceed a transaction."""
        return len(self.with_cascades(edits)) > self._database.writes_max

    def rivals(self, key: ForeignKey) -> list[str]:
        """Return the `_id` of each child that shares its parent against a unique index."""
        documents, keys = self._documents(key.collection), self._database.foreign_keys
        indexes = [index for index in self._database.unique_indexes if index.includes(key)]
        return [child for index in indexes for group in index.duplicates(documents, keys) for child in group]

    def orphans(self, key: ForeignKey) -> list[str]:
        """Return the `_id` of each child that lacks its parent."""
        parents = {child: key.parent(document) for child, document in self._documents(key.collection).items()}
        return [child for child, parent in parents.items() if parent is not None and self.get(parent) is None]

    def _before(self, identifier: str) -> Document | None:
        if self._base is not None:
            return self._base.get(identifier)
        collection, _, key = identifier.partition("/")
        return self._database.stored(collection, key)

    def _documents(self, collection: str) -> dict[str, Document]:
        found: dict[str, Document | None]
        if self._base is None:
            found = {one["_id"]: one for one in self._database.documents(collection).values()}
        else:
            found = dict(self._base._documents(collection))
        found |= {name: document for name, document in self.edits.items() if name.startswith(f"{collection}/")}
        return {name: document for name, document in found.items() if document is not None}

    def _transaction(self, edits: Edits) -> Draft:
        draft = Draft(self._database, self)
        draft.edits |= edits
        while cascaded := draft._orphaned("cascade"):
            draft.edits |= {child: None for _, child in cascaded}
            draft.actions |= {"edge removal" if key.ids else "cascade" for key, _ in cascaded}
            if any(key.parents == (key.collection,) for key, _ in cascaded):
                draft.actions.add("cascade in one collection")
        for key, child in draft._orphaned("set_null"):
            draft.edits[child] = key.without_reference(draft.get(child) or {})
            draft.actions.add("set_null")
        return draft

    def _orphaned(self, on_delete: str) -> list[tuple[ForeignKey, str]]:
        """Return the children that keep their reference to a parent which is deleted."""
        deleted = self._deleted()
        return [
            (key, child)
            for key in self._foreign_keys()
            if key.on_delete == on_delete and deleted
            for child, document in self._documents(key.collection).items()
            if key.parent(document) in deleted and self._keeps_reference(key, child, document)
        ]

    def _foreign_keys(self) -> list[ForeignKey]:
        """Return those that the edits may concern."""
        edited = {identifier.partition("/")[0] for identifier in self.edits}
        return [key for key in self._database.foreign_keys if not edited.isdisjoint((key.collection, *key.parents))]

    def _deleted(self) -> set[str]:
        return {one for one, document in self.edits.items() if document is None and self._before(one) is not None}

    def _keeps_reference(self, key: ForeignKey, child: str, document: Document) -> bool:
        before = self._before(child)
        return before is not None and key.reference(before) == key.reference(document)

    def _violations(self) -> set[Violation]:
        return {*self._broken_references(), *self._duplicates()}

    def _broken_references(self) -> Iterator[Violation]:
        deleted = self._deleted()
        for key in self._foreign_keys():
            for child, document in self._documents(key.collection).items():
                parent = key.parent(document) if deleted or child in self.edits else None
                if parent is None or self.get(parent) is not None:
                    continue
                is_old_orphan = parent != INVALID and self._keeps_reference(key, child, document)
                if parent in deleted or (child in self.edits and not is_old_orphan):
                    yield Violation(FOREIGN_KEY, key.name, child, parent)

    def _duplicates(self) -> Iterator[Violation]:
        edited = {identifier.partition("/")[0] for identifier in self.edits}
        for index in self._database.unique_indexes:
            if index.collection in edited:
                for holders in index.duplicates(self._documents(index.collection), self._database.foreign_keys):
                    for holder, value in holders.items():
                        if (before := self._before(holder)) is None or value not in index.values(before):
                            others = [other.partition("/")[2] for other in holders if other != holder]
                            yield from (Violation(UNIQUE, index.name, holder, other, value) for other in others)
