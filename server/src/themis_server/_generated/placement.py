# Copied from clients/python/src/themis/placement.py by `python -m tools.codegen`: do not edit.
"""Which shard owns a key: the hash, the ring and the token table.

One definition for the server and for this SDK. The key hash is XXH64 (seed 0) of the uuid's 36 lower-case bytes: the
same uuid in any collection lands on the same shard. Servers build the ring once and publish it as the *token table* in
the topology. Moving a range edits the table, so clients bisect the published one, never a ring of their own. Its packed
form lists only how it differs from the ring.

Invariant: a table covers the whole circle of 2^64 hashes; each hash has exactly one owner.

This module knows neither HTTP nor asyncio.
"""

from __future__ import annotations

import base64
import struct
from bisect import bisect_left
from collections.abc import Iterable, Sequence
from io import BytesIO
from operator import lt
from typing import Final

from xxhash import xxh64_intdigest

__all__ = ["HASH_MAX", "VIRTUAL_NODES", "TokenTable", "build_token_table", "key_hash", "ring_tokens"]

HASH_MAX: Final = (1 << 64) - 1
VIRTUAL_NODES: Final = 150

_RING_TOKENS_MAX: Final = 1 << 22


def key_hash(uuid: str) -> int:
    """XXH64 (seed 0) of the uuid's lower-case text: its place on the circle, 0 to 2^64 - 1, unsigned."""
    return xxh64_intdigest(uuid.lower().encode())


def ring_tokens(shard_id: str, virtual_nodes: int = VIRTUAL_NODES) -> list[int]:
    """The tokens of one shard: XXH64 (seed 0) of `{shard_id}#{i}` for i in 0..virtual_nodes-1, in that order."""
    return [xxh64_intdigest(f"{shard_id}#{i}".encode()) for i in range(virtual_nodes)]


def build_token_table(shard_ids: Iterable[str], virtual_nodes: int = VIRTUAL_NODES) -> list[tuple[int, str]]:
    """All tokens of all shards, ascending; where two shards hash to one token, the smaller shard id keeps it."""
    owners: dict[int, str] = {}
    for shard_id in shard_ids:
        for token in ring_tokens(shard_id, virtual_nodes):
            owner = owners.get(token)
            if owner is None or shard_id < owner:
                owners[token] = shard_id
    return sorted(owners.items())


def shard_name(number: int) -> str:
    """The id of the shard with a number."""
    return f"shard_{number:03}"


def ring_order(shards: int, virtual_nodes: int) -> list[int]:
    """The ring tokens in the order of the packed form: shard by shard, and ascending within each."""
    return [token for n in range(1, shards + 1) for token in sorted(ring_tokens(shard_name(n), virtual_nodes))]


def read_packed(packed: str) -> tuple[int, int, list[str], list[tuple[int, str]]]:
    """Parse a packed table; raises ValueError if it is invalid.

    Returns the ring's shards and virtual nodes, the owners of its tokens in `ring_order`, and the other tokens.
    """
    data = BytesIO(base64.b64decode(packed, validate=True))
    shards, virtual_nodes = _read_varint(data), _read_varint(data)
    if shards * max(virtual_nodes, 1) > _RING_TOKENS_MAX:
        raise ValueError(f"a ring of {shards} x {virtual_nodes} tokens exceeds the limit of {_RING_TOKENS_MAX}")
    owners: list[str] = []
    for shard in range(1, shards + 1):
        owners += [shard_name(shard)] * virtual_nodes
    at = 0
    while at < len(owners):
        owner, has_length = divmod(_read_varint(data), 2)
        length = _read_varint(data) if has_length else 1
        if at + length > len(owners):
            raise ValueError("the packed token table has more owners than ring tokens")
        if owner:
            owners[at : at + length] = [shard_name(owner)] * length
        at += length
    splits: list[tuple[int, str]] = []
    while token := data.read(8):
        splits.append((int.from_bytes(token, "big"), shard_name(_read_varint(data))))
    return shards, virtual_nodes, owners, splits


def _read_varint(data: BytesIO) -> int:
    value = 0
    for shift in (0, 7, 14, 21):
        byte = data.read(1)
        if not byte:
            break
        value |= (byte[0] & 0x7F) << shift
        if byte[0] < 0x80:
            return value
    raise ValueError("the packed token table is truncated, or has a number of more than 4 bytes")


class TokenTable:
    """Sorted tokens and their owners. A hash belongs to the first token >= it, wrapping past the last one.

    Where a token is given twice, the smaller shard id keeps it.
    """

    __slots__ = ("_owners", "_ranges", "_tokens")

    def __init__(self, tokens: Iterable[tuple[int, str]]) -> None:
        entries = list(tokens)
        owners = dict(entries)
        if len(owners) < len(entries):
            # Of equal tokens the last in this order stays: the smaller shard id's.
            owners = dict(sorted(entries, reverse=True))
        ascending = sorted(owners)
        self._set(ascending, list(map(owners.__getitem__, ascending)))

    def _set(self, ascending: list[int], owners: list[str]) -> None:
        if not ascending:
            raise ValueError("a token table needs at least one token")
        if ascending[0] < 0 or ascending[-1] > HASH_MAX:
            raise ValueError("tokens are unsigned 64-bit integers")
        self._tokens = ascending
        # One owner more than tokens: a hash past the last token bisects to that place and finds the first owner.
        self._owners = [*owners, owners[0]]
        self._ranges: dict[str, list[tuple[int, int]]] | None = None

    @classmethod
    def from_wire(cls, tokens: Sequence[Sequence[str]]) -> TokenTable:
        """Read `[["16 lower-case hex digits", shard_id], ...]`; raises ValueError when it is not that."""
        # Whole columns are converted at once, because nodes do this while a moving range is held.
        texts, owners = [text for text, _ in tokens], [owner for _, owner in tokens]
        digits = "".join(texts)
        raw = bytes.fromhex(digits)
        if raw.hex() != digits or set(map(len, texts)) - {16}:
            raise ValueError("a token is 16 lower-case hex digits")
        values = list(struct.unpack(f">{len(texts)}Q", raw))
        if not all(map(lt, values, values[1:])):
            return cls(zip(values, owners, strict=True))
        table = cls.__new__(cls)
        table._set(values, owners)
        return table

    @classmethod
    def from_packed(cls, packed: str) -> TokenTable:
        """Read the topology's `token_table.packed`; raises ValueError if it is invalid."""
        shards, virtual_nodes, owners, splits = read_packed(packed)
        return cls([*zip(ring_order(shards, virtual_nodes), owners, strict=True), *splits])

    def to_wire(self) -> list[list[str]]:
        """The table as the topology carries it."""
        return [[f"{token:016x}", owner] for token, owner in self.items()]

    def items(self) -> list[tuple[int, str]]:
        """(token, shard id) in ascending order of (token, shard id)."""
        return list(zip(self._tokens, self._owners, strict=False))

    def shard_for_hash(self, value: int) -> str:
        """The owner of a hash."""
        return self._owners[bisect_left(self._tokens, value)]

    def shards_for_hashes(self, values: Iterable[int]) -> list[str]:
        """The owner of each of some hashes."""
        owners, tokens = self._owners, self._tokens
        return [owners[bisect_left(tokens, value)] for value in values]

    def shard_for_uuid(self, uuid: str) -> str:
        """The owner of a key, from its uuid's text in any case."""
        return self._owners[bisect_left(self._tokens, xxh64_intdigest(uuid.lower().encode()))]

    def shard_ids(self) -> list[str]:
        """The shards that own tokens, sorted."""
        return sorted(set(self._owners))

    def ranges(self, shard_id: str) -> list[tuple[int, int]]:
        """What a shard owns: inclusive (start, end) hash ranges, ascending and merged, empty for an unknown shard.

        The range that wraps past 2^64 - 1 is reported as its two halves.
        """
        if self._ranges is None:
            self._ranges = self._all_ranges()
        return list(self._ranges.get(shard_id, ()))

    def _all_ranges(self) -> dict[str, list[tuple[int, int]]]:
        """Compute the ranges of all shards in one pass; a pass per shard takes seconds with hundreds of shards."""
        owned: dict[str, list[tuple[int, int]]] = {}
        start = 0
        for end, owner in zip([*self._tokens, HASH_MAX], self._owners, strict=True):
            if start > HASH_MAX:
                break
            found = owned.setdefault(owner, [])
            if found and found[-1][1] + 1 == start:
                found[-1] = (found[-1][0], end)
            else:
                found.append((start, end))
            start = end + 1
        return owned

    def __len__(self) -> int:
        return len(self._tokens)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, TokenTable):
            return NotImplemented
        return self._tokens == other._tokens and self._owners == other._owners

    __hash__ = None  # type: ignore[assignment]  # compared by content, and 1,200 entries are no dictionary key

    def __repr__(self) -> str:
        return f"<TokenTable of {len(self)} tokens, {len(self.shard_ids())} shards>"
