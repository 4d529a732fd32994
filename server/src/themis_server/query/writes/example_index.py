"""The hash index through which an UPSERT searches a collection that has no suitable secondary index. It spills."""

from __future__ import annotations

import secrets
from collections.abc import Container, Iterator
from struct import Struct
from typing import Any, Final

from themis_server.query.buffers.compact import ABSENT, UuidMap, Vector
from themis_server.query.spill.space import SpillSpace
from themis_server.query.values.arrays import key_of
from themis_server.query.values.order import fingerprint
from themis_server.security.data_keys import KEY_BYTES
from themis_server.security.encrypted_files import cipher_at

_HALVES: Final = Struct("qq")


def example_key(values: list[Any]) -> tuple[Any, ...]:
    """Return a hashable key that is equal for equal examples."""
    return tuple([key_of(value) for value in values])


class ExampleIndex:
    """Documents by the values of the searched attributes.

    Each distinct example has a chain of entries, oldest first. An outdated entry is only marked, and skipped later.
    """

    def __init__(self, spill: SpillSpace | None, wanted: Container[tuple[Any, ...]] | None) -> None:
        """`wanted` has the `example_key` of all searches to come, if they are known. Other values are not indexed."""
        self._wanted = wanted
        self._secret = secrets.token_bytes(KEY_BYTES) if spill is not None and spill.is_encrypted else b""
        self._chains = UuidMap(spill)
        """By fingerprint, the position in `_heads` and `_tails`."""
        self._heads, self._tails = Vector(spill), Vector(spill)
        self._entries = UuidMap(spill)
        """By document, its latest position in the following vectors."""
        self._chain_of, self._next, self._uuids = Vector(spill), Vector(spill), Vector(spill, "q")

    def first(self, values: list[Any]) -> bytes | None:
        """Return the uuid of the document that has had these values for longest."""
        return next(self.matches(fingerprint(values)), None)

    def matches(self, digest: bytes) -> Iterator[bytes]:
        """Yield the uuids of the documents whose values have a fingerprint, oldest first."""
        chain = self._chains.get(digest)
        entry = ABSENT if chain == ABSENT else self._heads[chain]
        while entry != ABSENT:
            if self._chain_of[entry] == chain:
                yield self._crypt(_HALVES.pack(*self._uuids.slice(2 * entry, 2 * entry + 2)), entry)
            elif entry == self._heads[chain]:
                self._heads[chain] = self._next[entry]
            entry = self._next[entry]

    def put(self, uuid: bytes, values: list[Any] | None) -> None:
        """Record the values of a document; None if it does not exist."""
        chain = ABSENT if values is None else self._chain_for(values)
        if (earlier := self._entries.get(uuid)) != ABSENT:
            if self._chain_of[earlier] == chain:
                return
            self._chain_of[earlier] = ABSENT
        if chain == ABSENT:
            return
        self._entries.put(uuid, entry := len(self._next))
        self._chain_of.append(chain)
        self._next.append(ABSENT)
        self._uuids.extend(_HALVES.unpack(self._crypt(uuid, entry)))
        if self._heads[chain] == ABSENT:
            self._heads[chain] = entry
        else:
            self._next[self._tails[chain]] = entry
        self._tails[chain] = entry

    def _chain_for(self, values: list[Any]) -> int:
        if self._wanted is not None and example_key(values) not in self._wanted:
            return ABSENT
        if (chain := self._chains.get(digest := fingerprint(values))) == ABSENT:
            self._chains.put(digest, chain := len(self._heads))
            self._heads.append(ABSENT)
            self._tails.append(ABSENT)
        return chain

    def _crypt(self, uuid: bytes, entry: int) -> bytes:
        """Encrypt or decrypt the uuid of an entry on an encrypted node, since vectors spill in plaintext."""
        return cipher_at(self._secret, entry * _HALVES.size).update(uuid) if self._secret else uuid
