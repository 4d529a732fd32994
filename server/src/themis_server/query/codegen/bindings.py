"""What stands for a variable in the program: one Python name, or for a document several, as far as it was read."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Protocol

from themis_server.query.codegen.projection import Projection
from themis_server.query.execution.documents import SYSTEM_ATTRIBUTES


class Binding(Protocol):
    """A variable in the program."""

    def value(self) -> str:
        """Return the expression of its value."""
        ...

    def attribute(self, name: str) -> str | None:
        """Return the expression of an attribute, if that is had more cheaply than from the value."""
        ...

    def text(self) -> str:
        """Return the expression of its value for an answer."""
        ...

    def names(self, needs: Projection) -> list[str]:
        """Return the Python names that what is needed of it is made of."""
        ...

    def passed(self, names: frozenset[str]) -> None:
        """Note that only these Python names go on."""
        ...


class Local:
    """A variable that is a Python name."""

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

    def names(self, needs: Projection) -> list[str]:
        """Return the name."""
        return [self._name]

    def passed(self, names: frozenset[str]) -> None:
        """Do nothing: it goes on, or nobody needs it."""


class Entity:
    """A document of a collection: its uuid and its stored form, and once needed what was read from it.

    Where nothing but some attributes is needed, these are all that ever comes.
    """

    def __init__(
        self, number: int, documents: str, positions: Mapping[str, int] | None, *, comes_read: bool = False
    ) -> None:
        """Begin.

        Args:
            number: tells its Python names from those of others.
            documents: the Python name of what reads documents of its collection.
            positions: from the attributes that are read to where they stand; None if the document is read as a whole.
            comes_read: whether only these attributes come.
        """
        self._number = number
        self.uuid, self.stored, self.document = f"u{number}", f"s{number}", f"d{number}"
        self._fields = {name: f"p{number}_{at}" for name, at in (positions or {}).items()}
        self.documents = documents
        self.positions = positions
        self.comes_read = comes_read
        self.has_fields = comes_read
        self.has_document = False

    def twin(self) -> Entity:
        """Return the same document where nothing of it was read yet."""
        return Entity(self._number, self.documents, self.positions, comes_read=self.comes_read)

    @property
    def fields(self) -> str:
        """The Python names that are set when attributes are read."""
        return "".join([f"{name}, " for name in self._fields.values()])

    def target(self) -> str:
        """Return the Python names that a loop over documents sets."""
        return self.fields if self.comes_read else f"{self.uuid}, {self.stored}"

    def value(self) -> str:
        """Return the whole document."""
        return self.document

    def attribute(self, name: str) -> str | None:
        """Return an attribute from wherever it is."""
        if name in SYSTEM_ATTRIBUTES:
            return f"{self.documents}.{name[1:]}({self.uuid}, {self.stored})"
        if self.has_document:
            return f"{self.document}.get({name!r})"
        return self._fields[name]

    def wants_document(self, needs: Projection) -> bool:
        """Whether what is needed takes the whole document."""
        return needs.whole or (self.positions is None and bool(needs.fields))

    def text(self) -> str:
        """Return the document as text."""
        return f"{self.documents}.text({self.uuid}, {self.stored})"

    def names(self, needs: Projection) -> list[str]:
        """Return the Python names that what is needed later is made of."""
        found: set[str] = set()
        if self.wants_document(needs):
            found |= {self.document} if self.has_document else {self.uuid, self.stored}
        elif needs.fields:
            if self.has_fields:
                found |= {self._fields[name] for name in needs.fields}
            else:
                found |= {self.document} if self.has_document else {self.uuid, self.stored}
        if needs.entity:
            found |= {self.uuid, self.stored}
        return sorted(found)

    def passed(self, names: frozenset[str]) -> None:
        """Forget what does not go on."""
        self.has_fields = self.has_fields and not names.isdisjoint(self._fields.values())
        self.has_document = self.has_document and self.document in names
