"""What a caller may call an entity by, and what it stands for.

Where the collection is known, a *key* does: its name (`alice`), its uuid as text or `uuid.UUID`, its id as AQL has it
(`users/alice`), or its URN. Where it is not, an *address*: a URN or an id. An id does not tell the model, which a URN
has; the client's `model` does, or else the collection, which is asked once in a while.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import lru_cache
from typing import Any, Final, NamedTuple, TypeAlias, cast
from uuid import UUID

from themis._generated.models import Collection, Model
from themis.calls import ask, timeout_of
from themis.core import Core
from themis.errors import CollectionNotFound, NamespaceNotFound
from themis.flow import Flow
from themis.names import InvalidName, key_of, looks_like_uuid
from themis.urn import InvalidUrn, Urn, UrnPrefix, check_texts, parse_prefix

__all__ = ["Address", "EntityKey"]

EntityKey: TypeAlias = str | UUID | Urn
"""A name, a uuid, an id as AQL has it (`users/alice`), or a URN."""

_UUID_CHARS: Final = 36
# For so long a collection is taken to have the model that it had: it may be dropped, and made anew with another one.
_MODEL_KNOWN_S: Final = 60.0
_MODELS_MAX: Final = 1000
_MODEL_OF_NEW: Final = "document"


class Address(NamedTuple):
    """An entity, and the name it was called by; empty if it was none."""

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


class CollectionKeys:
    """Reads the keys of one collection; `keys_in` remembers those of late."""

    __slots__ = ("_prefix", "_text")

    def __init__(self, model: str, namespace: str, collection: str) -> None:
        check_texts(model, namespace, collection)
        self._prefix = parse_prefix(UrnPrefix(model, namespace, collection).text)
        self._text = self._prefix.text

    @property
    def collection(self) -> str:
        """The collection's name."""
        return self._prefix.collection

    def address(self, key: Any) -> Address:
        """What a key stands for; raises InvalidUrn, of names InvalidName. A forgotten value is no key: not "None"."""
        if isinstance(key, str) and len(key) == _UUID_CHARS:
            # Most are uuids.
            try:
                return Address(Urn.parse(self._text + key))
            except InvalidUrn:
                return self._read(key)
        return self._read(key)

    def _read(self, key: Any) -> Address:
        if isinstance(key, Address):
            # Read already, by `put_many`, perhaps before its handle knew the model.
            return (
                key if key.urn.model == self._prefix.model else Address(Urn.parse(self._text + key.urn.uuid), key.name)
            )
        if isinstance(key, UUID):
            return Address(Urn.parse(f"{self._text}{key}"))
        if isinstance(key, Urn) or (isinstance(key, str) and is_urn(key)):
            urn = as_urn(key)
            if urn.prefix != self._prefix:
                raise InvalidName(f"{urn} is no entity of {self._text.removesuffix(':')}")
            return Address(urn)
        if not isinstance(key, str):
            raise InvalidName(f"a key is a text, a UUID or a URN, not {type(key).__name__}")
        text = key.removeprefix(f"{self._prefix.collection}/")
        try:
            uuid, name = key_of(text)
        except InvalidName:
            if looks_like_uuid(text):
                # It was meant to be one: this says where it is not.
                Urn.parse(f"{self._text}{text}")
            raise
        return Address(Urn.parse(f"{self._text}{uuid}"), name)


@lru_cache(maxsize=1024)
def keys_in(model: str, namespace: str, collection: str) -> CollectionKeys:
    """The keys of a collection. Raises InvalidUrn when it cannot be one."""
    return CollectionKeys(model, namespace, collection)


def is_urn(text: str) -> bool:
    """Whether a text is meant to be a URN of ours, right or wrong; others are names like any text."""
    return text[:11].lower() == "urn:themis:"


def as_urn(urn: Urn | str) -> Urn:
    """A URN from either form; raises InvalidUrn."""
    return urn if isinstance(urn, Urn) else Urn.parse(urn)


def located(core: Core, where: Urn | str, timeout_s: float | None) -> Flow[tuple[Address, float]]:
    """What an address stands for, and what is left of the time; raises InvalidUrn."""
    began, allowed_s = core.clock(), timeout_of(core, timeout_s)
    read = yield from reader(core, [where], timeout_s)
    return read(where), allowed_s - (core.clock() - began)


def reader(core: Core, addresses: Iterable[Any], timeout_s: float | None) -> Flow[Callable[[Any], Address]]:
    """A function that reads these addresses: the models of the collections that ids name are found out before."""
    began = core.clock()
    keys: dict[str, CollectionKeys] = {}
    for address in addresses:
        collection = _collection_of(address)
        if collection and collection not in keys:
            model = yield from _model_of(core, collection, timeout_s, began)
            keys[collection] = keys_in(model, core.options.namespace, collection)

    def read(address: Any) -> Address:
        collection = _collection_of(address)
        return keys[collection].address(address) if collection else Address(as_urn(address))

    return read


def _collection_of(address: Any) -> str:
    """The collection that an id names; empty for a URN."""
    if not isinstance(address, str) or is_urn(address) or "/" not in address:
        return ""
    return address.partition("/")[0]


def _model_of(core: Core, collection: str, timeout_s: float | None, began: float) -> Flow[Model]:
    """The model for ids of a collection; that of a new one, if there is none yet."""
    if core.options.model is not None:
        return cast(Model, core.options.model)
    namespace = core.options.namespace
    known = core.models.get((namespace, collection))
    if known is not None and core.clock() < known[1]:
        return cast(Model, known[0])
    path = {"namespace": namespace, "collection": collection}
    # A collection that cannot be one is refused here, not asked for.
    keys_in(_MODEL_OF_NEW, namespace, collection)
    try:
        found = yield from ask(core, "getCollection", Collection, timeout_s, path=path, began=began)
    except (CollectionNotFound, NamespaceNotFound):
        return _MODEL_OF_NEW
    if len(core.models) >= _MODELS_MAX:
        core.models.clear()
    core.models[namespace, collection] = (found.model, core.clock() + _MODEL_KNOWN_S)
    return cast(Model, found.model)
