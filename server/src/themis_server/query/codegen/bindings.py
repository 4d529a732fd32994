"""Maps plan variables to Python names: one name for a value, several for a lazily decoded document."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Protocol

from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.planner.projection import Projection


class Binding(Protocol):
    """The representation of a variable in generated code."""

    def value(self) -> str:
        """Return the expression of its value."""
        ...

    def attribute(self, name: str) -> str | None:
        """Return the expression for an attribute, if there is a cheaper one than a lookup in the value."""
        ...

    def text(self) -> str:
        """Return the expression for its value in the query result."""
        ...

    def names(self, projection: Projection) -> list[str]:
        """Return the Python names that a projection of it needs."""
        ...

    def retain(self, names: frozenset[str]) -> None:
        """Record that only these Python names stay live."""
        ...


class LocalBinding:
    """A variable held in a single Python local."""

    def __init__(self, name: str) -> None:
        self._name = name

    def value(self) -> str:
        """Return the name."""
        return self._name

    def attribute(self, name: str) -> str | None:
        """Return None: its attributes are looked up in its value."""
        return None

    def text(self) -> str:
        """Return the name."""
        return self._name

    def names(self, projection: Projection) -> list[str]:
        """Return the name."""
        return [self._name]

    def retain(self, names: frozenset[str]) -> None:
        """Do nothing: the name is either live or never used again."""


class DocumentBinding:
    """A scanned document: its uuid and stored value, and whatever has been decoded from them so far.

    If only some attributes are needed, the scan yields just those.
    """

    def __init__(
        self, number: int, documents: str, positions: Mapping[str, int] | None, *, is_projected: bool = False
    ) -> None:
        """Create the binding.

        Args:
            number: makes its Python names unique.
            documents: the Python name of the collection's `DocumentReader`.
            positions: the position of each projected attribute; None if the entire document is decoded.
            is_projected: whether the scan yields only the decoded attributes.
        """
        self._number = number
        self.uuid, self.stored, self.document = f"u{number}", f"s{number}", f"d{number}"
        self._fields = {name: f"p{number}_{at}" for name, at in (positions or {}).items()}
        self.documents = documents
        self.positions = positions
        self.is_projected = is_projected
        self.has_fields = is_projected
        self.has_document = False

    def fresh_copy(self) -> DocumentBinding:
        """Return a binding of the same document with nothing decoded yet."""
        return DocumentBinding(self._number, self.documents, self.positions, is_projected=self.is_projected)

    @property
    def fields(self) -> str:
        """The Python names that are set when attributes are read."""
        return "".join([f"{name}, " for name in self._fields.values()])

    def target(self) -> str:
        """Return the Python names that a loop over documents sets."""
        return self.fields if self.is_projected else f"{self.uuid}, {self.stored}"

    def value(self) -> str:
        """Return the whole document."""
        return self.document

    def attribute(self, name: str) -> str | None:
        """Return the expression for an attribute, from whichever form is available."""
        if name in SYSTEM_ATTRIBUTES:
            return f"{self.documents}.{name[1:]}({self.uuid}, {self.stored})"
        if self.has_document:
            return f"{self.document}.get({name!r})"
        return self._fields[name]

    def needs_document(self, projection: Projection) -> bool:
        """Whether a projection needs the entire document decoded."""
        return projection.whole or (self.positions is None and bool(projection.fields))

    def text(self) -> str:
        """Return the expression for the document's raw JSON."""
        return f"{self.documents}.text({self.uuid}, {self.stored})"

    def names(self, projection: Projection) -> list[str]:
        """Return the Python names that a projection of it needs."""
        found: set[str] = set()
        if self.needs_document(projection):
            found |= {self.document} if self.has_document else {self.uuid, self.stored}
        elif projection.fields:
            if self.has_fields:
                found |= {self._fields[name] for name in projection.fields}
            else:
                found |= {self.document} if self.has_document else {self.uuid, self.stored}
        if projection.entity:
            found |= {self.uuid, self.stored}
        return sorted(found)

    def retain(self, names: frozenset[str]) -> None:
        """Forget the decoded forms whose names are no longer live."""
        self.has_fields = self.has_fields and not names.isdisjoint(self._fields.values())
        self.has_document = self.has_document and self.document in names
