"""An in-memory registry of catalog records of one type, keyed by namespace and name.

/catalog/graphs/{namespace}/{name}     GraphRecord
/catalog/queries/{namespace}/{name}    QueryRecord
/registries/{namespace}                written with each new record or collection, so that a concurrent drop conflicts
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Generic, NamedTuple, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.protocol import Delete

R = TypeVar("R")


def marker_key(namespace: str) -> str:
    """Return the key that changes whenever a namespace gets a record or a collection."""
    return f"/registries/{namespace}"


class Entry(NamedTuple, Generic[R]):
    """A cached record with its name and revision."""

    namespace: str
    name: str
    record: R
    revision: int


class Registry(Generic[R]):
    """The cached records of one type."""

    def __init__(self, root: str, kind: type[R], label: str, missing: ErrorCode) -> None:
        """Start empty. `root` is the key prefix; `label` and `missing` make up the not-found error."""
        self.root = root
        self._decode = msgspec.json.Decoder(kind).decode
        self._label = label
        self._missing = missing
        self._entries: dict[str, dict[str, Entry[R]]] = {}

    def key(self, namespace: str, name: str) -> str:
        """Return the key under which a record is stored."""
        return f"{self.root}{namespace}/{name}"

    def in_namespace(self, namespace: str) -> Mapping[str, Entry[R]]:
        """Return the records of a namespace, by name."""
        return self._entries.get(namespace, {})

    def get(self, namespace: str, name: str) -> Entry[R]:
        """Return a record; raises `ThemisServerError` if there is none."""
        found = self.in_namespace(namespace).get(name)
        if found is None:
            raise self.not_found(namespace, name)
        return found

    def not_found(self, namespace: str, name: str) -> ThemisServerError:
        """Return the error for a record that is missing, or is to appear so."""
        return ThemisServerError(self._missing, f"there is no {self._label} {name!r} in namespace {namespace!r}")

    def keys(self) -> Iterator[str]:
        """Yield the keys of all records."""
        return (self.key(namespace, name) for namespace, entries in self._entries.items() for name in entries)

    def deletes(self, namespace: str) -> list[Delete]:
        """Return the operations that remove the records of a namespace."""
        return [Delete(self.key(namespace, name)) for name in self.in_namespace(namespace)]

    def revision_of(self, key: str) -> int | None:
        """Return at which revision a key was last written; None if there is no such record."""
        namespace, _, name = key.removeprefix(self.root).partition("/")
        found = self.in_namespace(namespace).get(name)
        return found and found.revision

    def apply(self, key: str, data: bytes | None, revision: int) -> None:
        """Apply a change of a key; `data` is None for a deletion."""
        namespace, _, name = key.removeprefix(self.root).partition("/")
        if data is None:
            self._entries.get(namespace, {}).pop(name, None)
        else:
            entries = self._entries.setdefault(namespace, {})
            entries[name] = Entry(namespace, name, self._decode(data), revision)
