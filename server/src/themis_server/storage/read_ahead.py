"""Read-ahead for many lookups in random order: sorted together, their keys share disk blocks."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import chain
from typing import Final

from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import KeyReader, Pair, entities_at, values_within

_OVERHEAD_BYTES: Final = 200
"""The memory of a buffered entity beyond its stored form."""
_FILL: Final = 0.95
"""Windows are sized for this share of the buffer, since the next entities may be larger than the last."""


def read_ahead(
    reader: KeyReader, batches: Iterator[list[bytes] | None], bytes_max: int
) -> Iterator[Iterable[Pair] | None]:
    """Yield the entities at each batch of keys, or None for None.

    Batches are read a window at a time. Windows double up to `bytes_max`, so a caller that stops early wastes little.
    """
    keys_max = 1
    while window := list(_take(batches, keys_max)):
        keys = sorted(chain.from_iterable(filter(None, window)))
        room = bytes_max - len(keys) * _OVERHEAD_BYTES
        values, left = values_within(reader, keys, room)
        entity_bytes = _OVERHEAD_BYTES + (room - left) // max(len(values), 1)
        keys_max = min(2 * len(keys), int(_FILL * bytes_max / entity_bytes))
        buffer = dict(zip(keys, values, strict=False))
        del keys, values
        for batch in window:
            yield None if batch is None else _entities(reader, batch, buffer)
        del window, buffer


def _take(batches: Iterator[list[bytes] | None], keys: int) -> Iterator[list[bytes] | None]:
    """Yield at least one batch, and more until they have this many keys."""
    for batch in batches:
        yield batch
        keys -= len(batch or ())
        if keys <= 0:
            return


def _entities(reader: KeyReader, keys: list[bytes], buffer: dict[bytes, bytes | None]) -> Iterable[Pair]:
    """Take a batch out of the buffer, or read it again if the buffer lacks any of it."""
    pairs = [(key[-UUID_BYTES:], stored) for key in keys if (stored := buffer.pop(key, None)) is not None]
    return pairs if len(pairs) == len(keys) else entities_at(reader, keys)
