"""References by the million, 20 bytes each: the uuid, then the number of the prefix before it (`airports/`).

They say what `references.reference_of` does, but are the same from every namespace: the prefix of a URN stays one.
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
"""A collection, and a name that is certainly one."""
_WITH_UUID: Final = re.compile(
    rf"^([\w.-]+/)(?!{NIL_UUID})([0-9a-f]{{8}}(?:-[0-9a-f]{{4}}){{3}}-[0-9a-f]{{12}})$", re.ASCII | re.MULTILINE
)


class Packed(NamedTuple):
    """Many references."""

    members: npt.NDArray[np.void]
    """Of the type `PACKED`; all zeros for what is no reference."""
    prefixes: Sequence[str]
    """By their numbers; the first one is empty."""


class Packer:
    """Packs references, some at a time."""

    def __init__(self, before: Packed | None = None) -> None:
        """Begin with none, or behind some."""
        self._prefixes = {prefix: at for at, prefix in enumerate([""] if before is None else before.prefixes)}
        self._bytes = bytearray(b"" if before is None else before.members.tobytes())

    def __len__(self) -> int:
        return len(self._bytes) // PACKED.itemsize

    def add(self, ends: Collection[Any]) -> None:
        """Take whatever edges have in `_from` or `_to`, one at least."""
        plain = _all_like(_PLAIN, ends)
        prefixes, keys = zip(*(plain or _all_like(_WITH_UUID, ends) or map(_split, ends)), strict=True)
        for prefix in dict.fromkeys(prefixes):
            self._prefixes.setdefault(prefix, len(self._prefixes))
        members = np.empty(len(ends), PACKED)
        members["uuid"] = np.frombuffer(_uuids_of(keys) if plain else uuid_to_bytes("".join(keys)), PACKED["uuid"])
        members["prefix"] = np.fromiter(map(self._prefixes.__getitem__, prefixes), np.uint32, len(ends))
        self._bytes += members.tobytes()

    def packed(self) -> Packed:
        """Return all, in the order in which they came; no more can be added."""
        return Packed(np.frombuffer(self._bytes, PACKED), list(self._prefixes))


def _split(end: Any) -> tuple[str, str]:
    """Return the prefix and the uuid of a reference."""
    if end.__class__ is not str:
        return "", NIL_UUID
    try:
        if end.startswith("urn:"):
            return split_urn(end)
        collection, _, key = end.partition("/")  # without a slash the key is empty, which is no name
        return collection + "/", names.exact_key_of(key).uuid
    except InvalidUrn:
        return "", NIL_UUID


def _all_like(pattern: re.Pattern[str], ends: Collection[Any]) -> list[tuple[str, str]] | None:
    """Return the prefixes and the keys of references if all are spelled in one usual way: no call is made for each."""
    try:
        lines = "\n".join(ends)
    except TypeError:
        return None
    found = pattern.findall(lines) if pattern.match(lines) else []
    return found if len(found) == len(ends) == lines.count("\n") + 1 else None


def _uuids_of(plain: Sequence[str]) -> bytes:
    """Return what `names.uuid_of_name` does for plain names, in a third of the time: a first search waits for it."""
    before = names._NAMESPACE
    digests = b"".join([sha1(before + f'["{name}"]'.encode(), usedforsecurity=False).digest() for name in plain])
    uuids = np.frombuffer(digests, np.uint8).reshape(len(plain), -1)[:, :16].copy()
    uuids[:, 6] = uuids[:, 6] & 0x0F | 0x50  # version 5
    uuids[:, 8] = uuids[:, 8] & 0x3F | 0x80  # the variant of RFC 9562
    return uuids.tobytes()
