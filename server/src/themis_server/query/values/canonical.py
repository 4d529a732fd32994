"""Canonical forms of keys and IDs: two spellings name the same document if their canonical forms are equal.

    key    the UUID of `41`, `"41"`, a name in any Unicode form, a UUID in any case, or a hashed primary key
    part   the text of one value of a composite key
    id     `collection/uuid` for an `_id` with any spelling of its key, or for a URN

A value that cannot be such a reference is its own canonical form.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import lru_cache, partial
from typing import Any, Final, Literal, NamedTuple

import msgspec

from themis_server._generated.names import NAME_BYTES_MAX, normalized
from themis_server.schema.keys import key_of_text
from themis_server.storage.references import canonical_reference, normalized_reference

Kind = Literal["key", "part", "id"]
Selector = str | int | None
"""An attribute name, an array position, or `EACH`."""
EACH: Final = None
Path = tuple[Selector, ...]
Converter = Callable[[Any, str], Any]
"""Returns the canonical form of a value in a namespace."""


class Conversion(NamedTuple):
    """The kind of reference at a path within a value, and the collection of its document, if that is known."""

    path: Path
    kind: Kind
    collection: str = ""
    is_address: bool = False
    """Whether it has the spellings that `get` accepts: these include an `_id` or URN in place of a key."""
    child: str = ""
    """For a foreign key, the collection that declares it."""


Form = tuple[Conversion, ...]
"""All references within a value."""


def form_text(form: Form) -> str:
    """Return a form as the argument of `CANONICAL`."""
    return msgspec.json.encode(form).decode()


@lru_cache(1024)
def parse_form(text: str) -> Form:
    """Read a `form_text`, or the name of a kind; raises `msgspec.DecodeError`."""
    return msgspec.json.decode(f'[[[], "{text}"]]' if text in _SCALARS else text, type=tuple[Conversion, ...])


def inner_form(form: Form, selector: Selector) -> Form:
    """Return the form of an attribute or element."""
    matching = (selector, EACH) if isinstance(selector, int) else (selector,)
    return tuple([one._replace(path=one.path[1:]) for one in form if one.path and one.path[0] in matching])


def array_form(form: Iterable[Conversion]) -> Form:
    """Return the form of an array whose elements have a form."""
    return tuple([one._replace(path=(EACH, *one.path)) for one in form])


def key_as_text(value: Any) -> str | None:
    """Return a string, or the digits of a whole number; None for any other value."""
    if value.__class__ is str:
        return value
    is_whole = value.__class__ is int or (isinstance(value, float) and value.is_integer())
    return str(int(value)) if is_whole else None


def canonical_key(value: Any, _namespace: str = "") -> Any:
    """Return the UUID that a key stands for."""
    if (text := value if value.__class__ is str else key_as_text(value)) is None:
        return value
    return _cached_uuid(text) if len(text) <= NAME_BYTES_MAX else key_of_text(text).uuid


@lru_cache(16_384)
def _cached_uuid(text: str) -> str:
    return key_of_text(text).uuid


def canonical_part(value: Any, _namespace: str = "") -> Any:
    """Return the text that a value contributes to a composite key."""
    return value if (text := key_as_text(value)) is None else normalized(text)


def canonical_id(value: Any, namespace: str) -> Any:
    """Return the canonical form of an `_id` or URN, or of each one in an array."""
    if value.__class__ is str:
        return canonical_reference(value if value.isascii() else normalized_reference(value), namespace) or value
    return [canonical_id(item, namespace) for item in value] if value.__class__ is list else value


def key_in(collection: str, value: Any, namespace: str) -> Any:
    """Return the key within an `_id` or URN of a collection; any other value unchanged."""
    if value.__class__ is not str:
        return value
    id = (canonical_reference(f"urn:{value[4:]}", namespace) or "") if value[:4].lower() == "urn:" else value
    name, slash, key = id.partition("/")
    return key if slash and name == collection else value


def _key_of_address(collection: str, value: Any, namespace: str) -> Any:
    if value.__class__ is str and "/" not in value and ":" not in value and len(value) <= NAME_BYTES_MAX:
        return _cached_uuid(value)
    return canonical_key(key_in(collection, value, namespace))


def _id_of_address(collection: str, value: Any, namespace: str) -> Any:
    key = key_in(collection, value, namespace)
    return value if key is value else f"{collection}/{canonical_key(key)}"


def _scalar_converter(reference: Conversion) -> Converter:
    if reference.is_address:
        return partial(_id_of_address if reference.kind == "id" else _key_of_address, reference.collection)
    return _SCALARS[reference.kind]


_SCALARS: Final[dict[str, Converter]] = {"key": canonical_key, "part": canonical_part, "id": canonical_id}


@lru_cache(1024)
def converter(form: Form) -> Converter:
    """Return the function that replaces the references of a form by their canonical forms."""
    scalar: Converter = next((_scalar_converter(one) for one in form if not one.path), _unchanged)
    inner = {name: converter(inner_form(form, name)) for name in {one.path[0] for one in form if one.path}}
    each = inner.get(EACH, _unchanged)

    def convert(value: Any, namespace: str) -> Any:
        if value.__class__ is list:
            value = [inner.get(at, each)(item, namespace) for at, item in enumerate(value)]
        elif value.__class__ is dict:
            value = value | {name: one(value[name], namespace) for name, one in inner.items() if name in value}
        return scalar(value, namespace)

    return convert if inner else scalar


def _unchanged(value: Any, _namespace: str) -> Any:
    return value
