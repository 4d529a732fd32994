"""Document references packed into 20 bytes each: the uuid, then the index of its prefix (`airports/`).

Equivalent to `references.canonical_reference`, but independent of the namespace: a URN keeps its prefix.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from hashlib import sha1
from typing import Any, Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server._generated import names
from themis_server._generated.urn import NIL_UUID, InvalidUrn, split_urn, uuid_to_bytes

PACKED: Final = np.dtype([("uuid", "V16"), ("prefix", ">u4")])

_PLAIN: Final = re.compile(r"^([\w.-]+/)([\w-][\w@.-]{0,32})$", re.ASCII | re.MULTILINE)
"""Matches `collection/name` where the name needs no further validation."""
_WITH_UUID: Final = re.compile(
    rf"^([\w.-]+/)(?!{NIL_UUID})([0-9a-f]{{8}}(?:-[0-9a-f]{{4}}){{3}}-[0-9a-f]{{12}})$", re.ASCII | re.MULTILINE
)


class PackedReferences(NamedTuple):
    """An array of packed references and its prefix table."""

    members: npt.NDArray[np.void]
    """Of dtype `PACKED`; all zeros for a value that is not a reference."""
    prefixes: Sequence[str]
    """The prefix table; entry 0 is empty."""


class ReferencePacker:
    """Packs references in batches."""

    def __init__(self, before: PackedReferences | None = None) -> None:
        """Start empty, or append to `before`."""
        self._prefixes = {prefix: at for at, prefix in enumerate([""] if before is None else before.prefixes)}
        self._bytes = bytearray(b"" if before is None else before.members.tobytes())

    def __len__(self) -> int:
        return len(self._bytes) // PACKED.itemsize

    def add(self, ends: Collection[Any]) -> None:
        """Append `_from` or `_to` values of any type; `ends` must not be empty."""
        plain = _match_all(_PLAIN, ends)
        prefixes, keys = zip(*(plain or _match_all(_WITH_UUID, ends) or map(_split, ends)), strict=True)
        for prefix in dict.fromkeys(prefixes):
            self._prefixes.setdefault(prefix, len(self._prefixes))
        members = np.empty(len(ends), PACKED)
        members["uuid"] = np.frombuffer(_uuids_of(keys) if plain else uuid_to_bytes("".join(keys)), PACKED["uuid"])
        members["prefix"] = np.fromiter(map(self._prefixes.__getitem__, prefixes), np.uint32, len(ends))
        self._bytes += members.tobytes()

    def finish(self) -> PackedReferences:
        """Return the references in insertion order. Nothing can be added afterwards."""
        return PackedReferences(np.frombuffer(self._bytes, PACKED), list(self._prefixes))


def _split(end: Any) -> tuple[str, str]:
    """Return the prefix and the uuid of a reference."""
    if end.__class__ is not str:
        return "", NIL_UUID
    try:
        if end.startswith("urn:"):
            return split_urn(end)
        collection, _, key = end.partition("/")  # without a slash the key is empty, hence invalid
        return collection + "/", names.exact_key_of(key).uuid
    except InvalidUrn:
        return "", NIL_UUID


def _match_all(pattern: re.Pattern[str], ends: Collection[Any]) -> list[tuple[str, str]] | None:
    """Split all references into prefix and key with one regex call; None unless all match `pattern`."""
    try:
        lines = "\n".join(ends)
    except TypeError:
        return None
    found = pattern.findall(lines) if pattern.match(lines) else []
    return found if len(found) == len(ends) == lines.count("\n") + 1 else None


def _uuids_of(plain: Sequence[str]) -> bytes:
    """Compute `names.uuid_of_name` for plain names in a third of the time; the first graph search waits for this."""
    before = names._NAMESPACE
    digests = b"".join([sha1(before + f'["{name}"]'.encode(), usedforsecurity=False).digest() for name in plain])
    uuids = np.frombuffer(digests, np.uint8).reshape(len(plain), -1)[:, :16].copy()
    uuids[:, 6] = uuids[:, 6] & 0x0F | 0x50  # version 5
    uuids[:, 8] = uuids[:, 8] & 0x3F | 0x80  # the variant of RFC 9562
    return uuids.tobytes()
