"""Unique indexes, foreign keys and the integrity of graphs, as the manual states them."""

from __future__ import annotations

import unicodedata
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from itertools import product
from typing import Any, Final, NamedTuple

from robustness.model_based.model.expressions import Expression
from robustness.model_based.model.values import Document, Key, is_number, is_true, merged, order_key

UNIQUE: Final = "unique_violation"
FOREIGN_KEY: Final = "foreign_key_violation"
INVALID: Final = ""
"""The parent of a document whose fields do not hold a valid key."""


class Violation(NamedTuple):
    """A reason to refuse a write.

    Attributes:
        subject: The `_id` of the document that was to get the value, or of the child.
        other: The key of the document that has the value, or the `_id` of the parent.
        value: The duplicate value of each field, as by `order_key`.
    """

    code: str
    constraint: str
    subject: str
    other: str
    value: Key = ()


def _at(value: Any, path: str) -> Any:
    for name in filter(None, path.split(".")):
        value = value.get(name) if isinstance(value, dict) else None
    return value


@dataclass(frozen=True)
class UniqueIndex:
    """No two documents have the same values in the fields."""

    collection: str
    name: str
    fields: tuple[str, ...]
    sparse: bool = False
    expression: Expression | None = None
    """On the document `d`. It takes the place of the only field, and a fresh value there makes it unique."""
    where: Expression | None = None

    def values(self, document: Document) -> set[Key]:
        """Return the values that a document holds: one, or one for each element of an array."""
        if self.where and not is_true(self.where.evaluate({"d": document})):
            return set()
        if self.expression:
            return {(order_key(self.expression.evaluate({"d": document})),)}
        found = product(*[_field_values(document, path) for path in self.fields])
        return {tuple(map(order_key, value)) for value in found if not (self.sparse and None in value)}

    def duplicates(self, documents: Mapping[str, Document], keys: Sequence[ForeignKey]) -> list[dict[str, Key]]:
        """Return the groups of documents that share a value, with each one's spelling. References count by parent."""
        holders, within = defaultdict[Any, dict[str, Key]](dict), list(filter(self.includes, keys))
        for name, document in documents.items():
            parents = {field: key.parent(document) for key in within for field in key.fields}
            for value in self.values(document):
                meant = tuple(parents.get(field) or part for field, part in zip(self.fields, value, strict=True))
                holders[meant][name] = value
        return [group for group in holders.values() if len(group) > 1]

    def includes(self, key: ForeignKey) -> bool:
        """Whether it has all fields of a foreign key."""
        return key.collection == self.collection and {*key.fields} <= {*self.fields}


def _field_values(document: Document, path: str) -> list[Any]:
    array, expands, inner = path.partition("[*]")
    found = _at(document, array)
    if not expands:
        return [found]
    return [_at(element, inner) for element in found] if isinstance(found, list) else []


@dataclass(frozen=True)
class ForeignKey:
    """The fields of a child name a parent. With `ids`, which resolves URNs, it is one end of the edges of a graph."""

    collection: str
    name: str
    fields: tuple[str, ...]
    parents: tuple[str, ...]
    on_delete: str = "restrict"
    ids: Callable[[str], str] | None = None

    def reference(self, child: Document) -> Key:
        """Return a value that changes exactly when the reference does."""
        return (self.parent(child),) if self.ids else tuple(order_key(_at(child, path)) for path in self.fields)

    def parent(self, child: Document) -> str | None:
        """Return the `_id` that a child refers to, None if it refers to nothing, or `INVALID`."""
        values = [_at(child, path) for path in self.fields]
        if self.ids:
            end = self.ids(values[0])
            return end if end.partition("/")[0] in self.parents else INVALID
        if None in values:
            return None
        parts = [str(int(value)) if is_number(value) and value == int(value) else value for value in values]
        if not all(isinstance(part, str) for part in parts) or parts == [""]:
            return INVALID
        return f"{self.parents[0]}/{unicodedata.normalize('NFC', ','.join(parts))}"

    def without_reference(self, child: Document) -> Document:
        """Return a child after `set_null`."""
        for path in self.fields:
            patch: Any = None
            for name in reversed(path.split(".")):
                patch = {name: patch}
            child = merged(child, patch, keep_null=False)
        return child
