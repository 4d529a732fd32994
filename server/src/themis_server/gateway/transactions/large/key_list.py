"""A compact list of entity keys, each with the position of the requested write that it follows from."""

from __future__ import annotations

from array import array
from collections.abc import Awaitable, Callable, Iterator, Mapping
from typing import Final, Protocol

from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import Collection

BATCH_KEYS: Final = 1000
_KEY_BYTES: Final = 20

Origins = Mapping[bytes, int]
"""Entity keys with their origins."""


class KeyList:
    """It may grow while it is read."""

    def __init__(self) -> None:
        self._keys = bytearray()
        self._origins = array("i")

    def __len__(self) -> int:
        return len(self._origins)

    def __getitem__(self, at: int) -> tuple[bytes, int]:
        return bytes(self._keys[at * _KEY_BYTES : (at + 1) * _KEY_BYTES]), self._origins[at]

    def append(self, entity_key: bytes, origin: int) -> None:
        """Add a key."""
        self._keys += entity_key
        self._origins.append(origin)

    def batches(self) -> Iterator[Origins]:
        """Yield the keys in order."""
        start = 0
        while start < (end := min(start + BATCH_KEYS, len(self))):
            yield dict(map(self.__getitem__, range(start, end)))
            start = end


Fill = Callable[[Transaction, Origins], Awaitable[None]]
"""Buffers the writes for some entities in a piece."""


class Pieces(Protocol):
    """What the constraints need of their large transaction."""

    async def stage(self, entities: Origins, fill: Fill) -> None:
        """Stage what `fill` buffers, in several pieces if that is too large for one."""
        ...

    async def enforce(self, piece: Transaction) -> None:
        """Apply the constraints to the documents that a piece has buffered."""
        ...

    async def committed(self, entities: Origins) -> list[bytes | None]:
        """Return the stored forms of entities without the transaction's writes."""
        ...

    def collection(self, entity_key: bytes) -> Collection:
        """Return the collection of an entity; raises `Retry` if it has been dropped."""
        ...
