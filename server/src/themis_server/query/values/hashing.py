"""A stable hash of AQL values: equal values hash alike in every process and on every machine."""

from __future__ import annotations

from typing import Any, Final

from xxhash import xxh64_intdigest

from themis_server.query.values.casts import narrowed
from themis_server.storage import exact_json
from themis_server.storage.time_keys import time_key

_SEED: Final = 0xDEADBEEF
_SHORT_MAX: Final = 126
_encode: Final = exact_json.canonical_encoder("deterministic")


def hash_of(value: Any) -> int:
    """Return a 64-bit hash that is the same for values equal in AQL.

    A string is hashed in its VelocyPack encoding, so that MINHASH signatures of strings match ArangoDB's.
    """
    if value.__class__ is str:
        raw = time_key(value).encode()
        head = bytes([0x40 + len(raw)]) if len(raw) <= _SHORT_MAX else b"\xbf" + len(raw).to_bytes(8, "little")
        return xxh64_intdigest(head + raw, _SEED)
    return xxh64_intdigest(_encode(_canonical(value)), _SEED)


def _canonical(value: Any) -> Any:
    """Canonicalize a value: drop null attributes and trailing nulls, and write whole floats as integers."""
    kind = value.__class__
    if kind is float:
        return narrowed(value)
    if kind is list:
        elements = [_canonical(element) for element in value]
        while elements and elements[-1] is None:
            elements.pop()
        return elements
    if kind is dict:
        return {name: _canonical(element) for name, element in value.items() if element is not None}
    return time_key(value)
