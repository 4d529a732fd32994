"""Aliases of a unique value: the values that refer to the same parents in other spellings, such as 41 for "41".

A document claims its value as written, so claims do not depend on foreign keys, which come and go. A unique index over
a foreign key therefore accepts a value only if no other document holds one of its aliases. Writers of all spellings
exclude each other by a lock on the canonical one, which is cheaper than a check of every alias at the commit.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import product
from math import prod
from typing import Any, Final, NamedTuple

from themis_server._generated.names import key_of
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.foreign_keys.children import spellings_in_use
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.unique.claims import Value
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.foreign_keys import ForeignKey, InvalidReference, Reference
from themis_server.storage import values

_ALIASES_MAX: Final = 1_000_000
_UNFILTERED_MAX: Final = 16
"""Each foreign key multiplies the aliases of a value. Beyond this many, spellings that no child uses are left out."""
_READ_MAX: Final = 5000
_YIELD_EVERY: Final = 200

_Read = Callable[[Sequence[bytes]], Awaitable[Sequence[bytes | None]]]
"""Returns the stored forms of entities."""
_Spellings = dict[ForeignKey, list[tuple[Any, ...]]]


class _Group(NamedTuple):
    """The given claims that are aliases of each other; the value of one of them, and the references in it."""

    claims: list[bytes]
    value: Value
    references: dict[ForeignKey, Reference]


class AliasFinder:
    """Finds the claims of aliases. A claim is among its own aliases; one without a foreign key has no entry."""

    def __init__(self, catalog: Catalog, shards: Shards) -> None:
        self._catalog = catalog
        self._shards = shards

    async def lock(self, transaction: Transaction, claimed: Mapping[bytes, Value]) -> dict[bytes, list[bytes]]:
        """Return the aliases of claims, which no other transaction can claim until this one ends."""
        groups = await self._groups(claimed)
        await transaction.lock(groups)
        return await self._aliases(list(groups.values()), transaction.read, is_complete=transaction.has_relocked)

    async def find(self, claimed: Mapping[bytes, Value], read: _Read) -> dict[bytes, list[bytes]]:
        """Return the aliases of claims, without locking them."""
        return await self._aliases(list((await self._groups(claimed)).values()), read)

    def canonical(self, claim: bytes, value: Value) -> bytes:
        """Return what a claim has in common with its aliases, and with no other claim."""
        keys = self._catalog.foreign_keys.by_child.get(value.claims.collection.id)
        return _canonical(value, references) if keys and (references := dict(_references(keys, value))) else claim

    async def _groups(self, claimed: Mapping[bytes, Value]) -> dict[bytes, _Group]:
        """Group claims by the claim of their canonical spelling."""
        groups: dict[bytes, _Group] = {}
        by_child = self._catalog.foreign_keys.by_child
        for count, (claim, value) in enumerate(claimed.items() if by_child else (), 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
            if (keys := by_child.get(value.claims.collection.id)) and (references := dict(_references(keys, value))):
                groups.setdefault(_canonical(value, references), _Group([], value, references)).claims.append(claim)
        return groups

    async def _aliases(
        self, groups: Sequence[_Group], read: _Read, *, is_complete: bool = False
    ) -> dict[bytes, list[bytes]]:
        """`is_complete`: a spelling may be in use by a staged document, which no index has."""
        spellings = await _spellings(groups, read)
        if not is_complete:
            await self._drop_unused([one for one in spellings if _combinations(one) > _UNFILTERED_MAX])
        if (total := sum(map(_combinations, spellings))) > _ALIASES_MAX:
            raise too_large(f"has unique foreign keys that are spelled in {total} ways", _ALIASES_MAX)
        aliases, count = dict[bytes, list[bytes]](), 0
        for group, by_key in zip(groups, spellings, strict=True):
            claims = set(group.claims)
            for combination in product(*by_key.values()):
                claims.add(_respelled(group.value, zip(by_key, combination, strict=True)))
                if (count := count + 1) % _YIELD_EVERY == 0:
                    await asyncio.sleep(0)
            aliases |= dict.fromkeys(group.claims, sorted(claims))
        return aliases

    async def _drop_unused(self, spellings: Sequence[_Spellings]) -> None:
        for key in {key for by_key in spellings for key in by_key}:
            concerned = [by_key for by_key in spellings if key in by_key]
            used = await spellings_in_use(self._shards, key, list({one for by_key in concerned for one in by_key[key]}))
            for by_key in concerned:
                by_key[key] = [one for one in by_key[key] if one in used]


async def read_claims(
    transaction: Transaction, claims: Sequence[bytes], aliases: Mapping[bytes, Sequence[bytes]]
) -> dict[bytes, bytes | None]:
    """Return the stored forms of claims, and of those of their aliases that exist."""
    stored = dict(zip(claims, await transaction.read(claims), strict=True))
    others = list({alias for each in aliases.values() for alias in each} - stored.keys())
    for start in range(0, len(others), _READ_MAX):
        step = others[start : start + _READ_MAX]
        stored |= {alias: one for alias, one in zip(step, await transaction.read(step), strict=True) if one}
    return stored


def is_within(key: ForeignKey, fields: Sequence[str]) -> bool:
    """Whether a foreign key gives aliases to the values of an index. The ends of edges are indexed canonically."""
    return not key.graph and all([field in fields for field in key.fields])


def _references(keys: Iterable[ForeignKey], value: Value) -> Iterator[tuple[ForeignKey, Reference]]:
    fields = value.claims.index.fields
    for key in keys:
        if is_within(key, fields):
            with suppress(InvalidReference):  # it refers to nothing, which the foreign key reports
                if reference := key.reference_of(tuple([value.parts[fields.index(one)] for one in key.fields])):
                    yield key, reference


async def _spellings(groups: Sequence[_Group], read: _Read) -> list[_Spellings]:
    parent_keys = list({one.parent for group in groups for one in group.references.values()})
    parents = dict(zip(parent_keys, await read(parent_keys), strict=True))
    found: list[_Spellings] = [{} for _ in groups]
    for count, (group, by_key) in enumerate(zip(groups, found, strict=True), 1):
        if count % _YIELD_EVERY == 0:
            await asyncio.sleep(0)
        for key, reference in group.references.items():
            stored = parents[reference.parent] or values.pack(0, b"{}")
            name = values.name_of(stored) or key_of(reference.id.partition("/")[2]).name
            by_key[key] = list(product(*key.spellings(reference.parent, name, values.document_of(stored))))
    return found


def _canonical(value: Value, references: Mapping[ForeignKey, Reference]) -> bytes:
    return _respelled(value, [(key, [one.parent.hex()] * len(key.fields)) for key, one in references.items()])


def _combinations(spellings: _Spellings) -> int:
    return prod(map(len, spellings.values()))


def _respelled(value: Value, spellings: Iterable[tuple[ForeignKey, Sequence[Any]]]) -> bytes:
    """Return the claim of a value with other contents in the fields of some foreign keys."""
    changed = {field: part for key, parts in spellings for field, part in zip(key.fields, parts, strict=True)}
    pairs = zip(value.claims.index.fields, value.parts, strict=True)
    return value.claims.claim_of([changed.get(field, part) for field, part in pairs])
