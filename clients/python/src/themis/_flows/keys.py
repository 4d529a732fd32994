"""Resolves the ways in which a caller can identify an entity.

Within a known collection, a *key* is a name (`alice`), a UUID (string or `uuid.UUID`), an AQL ID (`users/alice`) or a
URN. Without a collection, an *address* is a URN or an ID. Unlike a URN, an ID lacks the model, which comes from the
client's `model` option or from a cached lookup of the collection.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache
from numbers import Integral
from typing import Any, Final, NamedTuple, TypeAlias, cast
from uuid import UUID

from themis._core.core import Core
from themis._core.flow import Flow
from themis._flows.calls import call_operation, timeout_of
from themis._flows.primary_keys import find_schema, row_key
from themis._generated.models import Collection, Model
from themis.errors import CollectionNotFound, NamespaceNotFound
from themis.names import InvalidName, Key, key_of, looks_like_uuid
from themis.urn import InvalidUrn, Urn, UrnPrefix, check_texts, parse_prefix

__all__ = ["Address", "EntityKey"]

EntityKey: TypeAlias = str | int | UUID | Urn
"""A name, an integer (its decimal text), a primary key value, a uuid, an id as AQL has it (`users/alice`), or a URN."""

_UUID_CHARS: Final = 36
_SURELY_VALID: Final = re.compile(r"[\w-]{1,33}|(?!0{8})[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.ASCII)
# The cached model expires because a collection can be dropped and recreated with another model.
_MODEL_CACHE_TTL_S: Final = 60.0
_MODELS_MAX: Final = 1000
_DEFAULT_MODEL: Final = "document"


class Address(NamedTuple):
    """An entity's URN, and the name it was addressed by (empty if none)."""

    urn: Urn
    name: str = ""

    @property
    def key(self) -> str:
        """The name, or the uuid where there is none: what queries call `_key`."""
        return self.name or self.urn.uuid

    @property
    def label(self) -> str:
        """What messages call it: `users/alice`, or its URN where it has no name."""
        return f"{self.urn.collection}/{self.name}" if self.name else str(self.urn)


class PrimaryKeyValue(NamedTuple):
    """A string that cannot be a name. It addresses a row if the collection turns out to have a primary key."""

    keys: CollectionKeys
    value: str


class CollectionKeys:
    """Parses the keys of one collection. `keys_in` caches instances."""

    __slots__ = ("_id_prefix", "_may_have_primary_key", "_prefix", "_text")

    def __init__(self, model: str, namespace: str, collection: str, may_have_primary_key: bool = False) -> None:
        self._may_have_primary_key = may_have_primary_key or model == "relational"
        check_texts(model, namespace, collection)
        self._prefix = parse_prefix(UrnPrefix(model, namespace, collection).text)
        self._text = self._prefix.text
        self._id_prefix = f"{collection}/"

    @property
    def collection(self) -> str:
        """The collection's name."""
        return self._prefix.collection

    @property
    def prefix(self) -> str:
        """What precedes the UUID in its URNs."""
        return self._text

    def parse(self, key: Any) -> Key:
        """Like `address`, for a caller that needs no `Urn`, which is costly to create."""
        if isinstance(key, str) and (":" not in key or not is_urn(key)):
            return self._parse_text(key)
        urn, name = self._read(key)
        return Key(urn.uuid, name)

    def locate(self, key: Key) -> Address:
        """The address of a parsed key."""
        return Address(Urn.parse(self._text + key.uuid), key.name)

    def address(self, key: Any) -> Address:
        """Resolve a key. Raises InvalidUrn, or InvalidName for a name. None is rejected, not read as "None"."""
        if not isinstance(key, str):
            return self._read(key)
        if len(key) == _UUID_CHARS:
            # Most are uuids.
            try:
                return Address(Urn.parse(self._text + key))
            except InvalidUrn:
                return self._read(key)
        return self._read(key) if is_urn(key) else self.locate(self._parse_text(key))

    def reference(self, key: Any) -> Address | PrimaryKeyValue:
        """Resolve a key as far as that is possible without a request. Raises InvalidUrn."""
        try:
            return self.address(key)
        except InvalidUrn:
            if self._may_have_primary_key and self._is_invalid_name(key):
                return PrimaryKeyValue(self, key)
            raise

    def row_address(self, key: Any) -> Address:
        """Resolve a key of a collection that has a primary key."""
        return self.address(row_key(key) if self._is_invalid_name(key) else key)

    def resolver(self, core: Core, keys: Sequence[Any], timeout_s: float | None) -> Flow[Callable[[Any], Address]]:
        """Return the function that resolves these keys. Looks up the schema only if one of them cannot be a name."""
        if self._may_have_primary_key and any(map(self._is_invalid_name, keys)):
            schema = yield from find_schema(core, self._prefix.namespace, self.collection, timeout_s)
            if schema is not None and schema.primary_key:
                return self.row_address
        return self.address

    def _is_invalid_name(self, key: Any) -> bool:
        if not isinstance(key, str) or _SURELY_VALID.fullmatch(key) or is_urn(key):
            return False
        name = key.removeprefix(self._id_prefix)
        return row_key(name) != name

    def _read(self, key: Any) -> Address:
        if isinstance(key, Address):
            # Already resolved, possibly before its handle knew the model.
            return (
                key if key.urn.model == self._prefix.model else Address(Urn.parse(self._text + key.urn.uuid), key.name)
            )
        if isinstance(key, UUID):
            return Address(Urn.parse(f"{self._text}{key}"))
        if isinstance(key, Urn) or (isinstance(key, str) and is_urn(key)):
            urn = as_urn(key)
            if urn.prefix != self._prefix:
                raise InvalidName(f"{urn} does not belong to {self._text.removesuffix(':')}")
            return Address(urn)
        if not isinstance(key, bool) and isinstance(key, Integral):
            key = str(int(key))
        if not isinstance(key, str):
            raise InvalidName(f"a key must be a string, an integer, a UUID or a URN, not {type(key).__name__}")
        return self.locate(self._parse_text(key))

    def _parse_text(self, key: str) -> Key:
        text = key.removeprefix(self._id_prefix)
        try:
            return key_of(text)
        except InvalidName:
            if looks_like_uuid(text):
                # A malformed UUID: raise the error that gives the position.
                Urn.parse(f"{self._text}{text}")
            raise


@lru_cache(maxsize=1024)
def keys_in(model: str, namespace: str, collection: str, *, may_have_primary_key: bool = False) -> CollectionKeys:
    """The keys of a collection. A relational one always may have a primary key. Raises InvalidUrn."""
    return CollectionKeys(model, namespace, collection, may_have_primary_key)


def is_urn(text: str) -> bool:
    """Whether a string has the ThemisDB URN prefix, valid or not. Other URNs are ordinary names."""
    return text[:11].lower() == "urn:themis:"


def as_urn(urn: Urn | str) -> Urn:
    """A URN from either form; raises InvalidUrn."""
    return urn if isinstance(urn, Urn) else Urn.parse(urn)


def resolve_address(
    core: Core, where: PrimaryKeyValue | Urn | str, timeout_s: float | None
) -> Flow[tuple[Address, float]]:
    """Resolve a URN, an ID or a primary key value, and return it with the remaining timeout. Raises InvalidUrn."""
    began, allowed_s = core.clock(), timeout_of(core, timeout_s)
    if isinstance(where, PrimaryKeyValue):
        address = (yield from where.keys.resolver(core, [where.value], timeout_s))(where.value)
    else:
        address = (yield from address_resolver(core, [where], timeout_s))(where)
    return address, allowed_s - (core.clock() - began)


def address_resolver(core: Core, addresses: Iterable[Any], timeout_s: float | None) -> Flow[Callable[[Any], Address]]:
    """Look up the models of the collections that the IDs name, and return a function that resolves the addresses."""
    began = core.clock()
    keys: dict[str, CollectionKeys] = {}
    for address in addresses:
        collection = _collection_of(address)
        if collection and collection not in keys:
            namespace = core.options.namespace
            model = core.options.model or (yield from find_model(core, namespace, collection, timeout_s, began))
            keys[collection] = keys_in(model, namespace, collection)

    def read(address: Any) -> Address:
        collection = _collection_of(address)
        return keys[collection].address(address) if collection else Address(as_urn(address))

    return read


def _collection_of(address: Any) -> str:
    """The collection that an id names; empty for a URN."""
    if not isinstance(address, str) or is_urn(address) or "/" not in address:
        return ""
    return address.partition("/")[0]


def find_model(
    core: Core,
    namespace: str,
    collection: str,
    timeout_s: float | None,
    began: float | None,
    default: Model = _DEFAULT_MODEL,
) -> Flow[Model]:
    """Return the model of a collection, or the default model if it does not exist yet."""
    known = core.models.get((namespace, collection))
    if known is not None and core.clock() < known[1]:
        return cast(Model, known[0])
    path = {"namespace": namespace, "collection": collection}
    # Validate the name before sending a request.
    keys_in(_DEFAULT_MODEL, namespace, collection)
    try:
        found = yield from call_operation(core, "getCollection", Collection, timeout_s, path=path, began=began)
    except (CollectionNotFound, NamespaceNotFound):
        return default
    if len(core.models) >= _MODELS_MAX:
        core.models.clear()
    core.models[namespace, collection] = (found.model, core.clock() + _MODEL_CACHE_TTL_S)
    return cast(Model, found.model)
