"""Recognizes the keys that `get(type=...)` has filled in, so that a copy of an object cannot replace its original.

Release 0.4 left such a field empty, so writing the object created a document. Release 0.5 replaced the original.
A key is recognized by identity, which survives `dataclasses.replace`, `model_copy` and the like. A subclass of `str`
would be simpler, but JSON libraries refuse to encode one.
"""

from __future__ import annotations

import sys
import threading
from typing import Any, Final

from msgspec.structs import force_setattr

from themis.declared_fields import declared_fields

__all__ = ["AMBIGUOUS_WRITE", "fetched_key", "is_changed_copy", "mark_fetched"]

AMBIGUOUS_WRITE: Final = (
    "its _key was filled by get(type=...), and that document exists: to replace it, pass {key: document} or create "
    "the client with fill_keys=True; to store a copy, clear _key or use fill_keys=False"
)
_SWEEP_MIN: Final = 1024


class _KeyRegistry:
    """What each key was filled into, by identity. Strings have no weak references, hence the sweep."""

    def __init__(self) -> None:
        self.entries: dict[int, tuple[object, type, str, int]] = {}
        self._lock = threading.Lock()
        self._sweep_at = _SWEEP_MIN

    def add(self, key: object, owner: type, prefix: str, fingerprint: int) -> None:
        with self._lock:
            if len(self.entries) >= self._sweep_at:
                probe = (object(), owner)
                unused = sys.getrefcount(probe[0])
                self.entries = {at: entry for at, entry in self.entries.items() if sys.getrefcount(entry[0]) > unused}
                self._sweep_at = max(_SWEEP_MIN, 2 * len(self.entries))
            self.entries[id(key)] = key, owner, prefix, fingerprint


_registry: Final = _KeyRegistry()


def mark_fetched(document: Any, prefix: str = "") -> None:
    """Record that a read has filled the key of a document, if that is an optional field."""
    name, value = _optional_field(document)
    if value is None:
        return
    if value.__class__ is str:
        value = "".join([value, ""])  # a new object: decoders share short strings
        if document.__class__ is dict:
            document[name] = value
        elif name in (getattr(document, "__pydantic_private__", None) or ()):
            document.__pydantic_private__[name] = value
        elif hasattr(document, "__struct_fields__"):
            force_setattr(document, name, value)
        else:
            object.__setattr__(document, name, value)  # it may be frozen
    _registry.add(value, document.__class__, prefix, _fingerprint(document))


def fetched_key(document: Any) -> object | None:
    """Return the key of a document if a read has filled it in. All copies of one result share that object."""
    if not _registry.entries:
        return None
    key = _optional_field(document)[1]
    entry = _registry.entries.get(id(key))
    return key if entry is not None and document.__class__ in (entry[1], dict) else None


def is_changed_copy(document: Any, prefix: str) -> bool:
    """Whether an object was fetched from the collection of this URN prefix, and has been changed since."""
    if (key := fetched_key(document)) is None:
        return False
    origin, fingerprint = _registry.entries[id(key)][2:]
    return origin == prefix and fingerprint != _fingerprint(document)


def _fingerprint(document: Any) -> int:
    # A class's own `repr` may leave fields out.
    return hash(repr(getattr(document, "__dict__", document)))


def _optional_field(document: Any) -> tuple[str, Any]:
    if document.__class__ is dict:
        return "_key", document.get("_key")
    for field in declared_fields(document.__class__):
        if field.stored_name == "_key" and not field.is_required:
            return field.name, getattr(document, field.name, None)
    return "_key", None
