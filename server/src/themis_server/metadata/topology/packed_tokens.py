"""The token table as it is stored and sent: the parameters of the ring, and how the table differs from it. Pure.

Tokens are random, so no encoding of the tokens themselves gets below 6 bytes each. But nearly all are ring tokens,
which a reader can compute; only their owners and the tokens of split ranges are written. spec/vectors/ring.json
defines the format. Recent tables are cached, so a topology change that leaves the table alone does not touch it.
"""

from __future__ import annotations

import base64
from bisect import bisect_left
from collections import deque
from collections.abc import Container, Iterator
from functools import lru_cache
from itertools import groupby
from typing import Final, TypeAlias

from xxhash import xxh64_hexdigest

from themis_server._generated.placement import HASH_MAX, read_packed, ring_order, shard_name
from themis_server.storage.hash_ranges import HashRanges

Tokens: TypeAlias = tuple[tuple[str, str], ...]
"""(16 hex digits, shard id), ascending."""

_recent: Final[deque[tuple[Tokens, str]]] = deque(maxlen=4)


class _Ring:
    """The ring tokens of the first shards."""

    def __init__(self, shards: int, virtual_nodes: int) -> None:
        self.shards = shards
        self.virtual_nodes = virtual_nodes
        self.listed = [f"{token:016x}" for token in ring_order(shards, virtual_nodes)]
        """In the order of the packed form."""
        self.positions = {token: position for position, token in enumerate(self.listed)}
        self.ascending = sorted(self.positions)
        self.ascending_positions = [self.positions[token] for token in self.ascending]


_ring: Final = lru_cache(maxsize=2)(_Ring)


def pack(tokens: Tokens) -> str:
    """Return the packed form of a table."""
    for known, packed in tuple(_recent):
        if known is tokens:
            return packed
    packed = base64.b64encode(b"".join(_fields(tokens))).decode()
    _recent.appendleft((tokens, packed))
    return packed


def unpack(packed: str) -> Tokens:
    """Return the table of a packed form; raises ValueError if it is invalid."""
    for tokens, known in tuple(_recent):
        if known == packed:
            return tokens
    shards, virtual_nodes, owners, splits = read_packed(packed)
    ring = _ring(shards, virtual_nodes)
    entries = list(zip(ring.ascending, map(owners.__getitem__, ring.ascending_positions), strict=True))
    if splits:
        entries += [(f"{token:016x}", owner) for token, owner in splits]
        entries.sort()
    tokens = tuple(entries)
    _recent.appendleft((tokens, packed))
    return tokens


def reassigned(tokens: Tokens, ranges: HashRanges, owner: str) -> Tokens:
    """Return a table in which `owner` has `ranges` too.

    Ring tokens always stay, because they take no space when packed. Others stay only where the owner changes.
    """
    ring = _ring(*_ring_parameters(_Members(tokens))).positions
    entries = list(tokens)
    edges = []
    for start, end in ranges.pairs:
        before, last = f"{(start - 1) & HASH_MAX:016x}", f"{end:016x}"
        _split(entries, before)
        _split(entries, last)
        for at in range(bisect_left(entries, (f"{start:016x}",)), bisect_left(entries, (last,)) + 1):
            entries[at] = entries[at][0], owner
            edges.append(entries[at][0])
        edges.append(before)
    for token in sorted({token for token in edges if token not in ring}):
        at = bisect_left(entries, (token,))
        if len(entries) > 1 and entries[at][1] == entries[(at + 1) % len(entries)][1]:
            del entries[at]
    return tuple(entries)


def _split(entries: list[tuple[str, str]], token: str) -> None:
    """Add a token, unless it exists, without changing the owner of any hash."""
    at = bisect_left(entries, (token,))
    following, owner = entries[at % len(entries)]
    if following != token:
        entries.insert(at, (token, owner))


class _Members:
    """Tests whether a table has a token, without indexing it."""

    def __init__(self, tokens: Tokens) -> None:
        self._tokens = tokens

    def __contains__(self, token: object) -> bool:
        at = bisect_left(self._tokens, (str(token),))
        return at < len(self._tokens) and self._tokens[at][0] == token


def _ring_parameters(tokens: Container[str]) -> tuple[int, int]:
    """Infer the shards and virtual nodes of the ring that a table began as; topologies do not record them."""

    shards, virtual_nodes, first = 0, 0, shard_name(1)
    while xxh64_hexdigest(f"{shard_name(shards + 1)}#0".encode()) in tokens:
        shards += 1
    while xxh64_hexdigest(f"{first}#{virtual_nodes}".encode()) in tokens:
        virtual_nodes += 1
    return shards, virtual_nodes


def _fields(tokens: Tokens) -> Iterator[bytes]:
    splits = dict(tokens)
    ring = _ring(*_ring_parameters(splits))
    if not ring.positions.keys() <= splits.keys():
        ring = _ring(0, 0)
    yield _varint(ring.shards) + _varint(ring.virtual_nodes)
    owners = list(map(splits.__getitem__, ring.listed))
    runs = []
    for shard in range(ring.shards):
        own = shard_name(shard + 1)
        for owner, run in groupby(owners[shard * ring.virtual_nodes : (shard + 1) * ring.virtual_nodes]):
            runs.append((0 if owner == own else _number(owner), len(list(run))))
    for number, joined in groupby(runs, key=lambda run: run[0]):
        length = sum([length for _, length in joined])
        yield _varint(2 * number) if length == 1 else _varint(2 * number + 1) + _varint(length)
    if len(splits) > len(ring.positions):
        for token in sorted(splits.keys() - ring.positions.keys()):
            yield bytes.fromhex(token) + _varint(_number(splits[token]))


def _number(shard_id: str) -> int:
    return int(shard_id.removeprefix("shard_"))


def _varint(value: int) -> bytes:
    return bytes([value]) if value < 0x80 else bytes([value & 0x7F | 0x80]) + _varint(value >> 7)
