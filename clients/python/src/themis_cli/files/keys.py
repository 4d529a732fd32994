"""Assigns keys to imported documents: from key columns, from `_key` or `_id`, or as a UUID derived from the row.

That also depends on the file, so equal rows of two files are two documents.
"""

from __future__ import annotations

import struct
from collections.abc import Callable, Sequence
from hashlib import sha1
from typing import Any, Final, TypeAlias
from unicodedata import normalize
from uuid import UUID

from themis._flows.primary_keys import join_key
from themis_cli import exact_json
from themis_cli.files.series import is_point

__all__ = ["EdgeBuilder", "FileIdentity", "KeyExtractor", "MissingKeyError", "no_identity"]

_NAMESPACE: Final = UUID("0d6bb0c5-2d0c-5b61-8d1c-6a3d2b8f8f0e").bytes
_VARIANT: Final = {digit: "89ab"[int(digit, 16) & 3] for digit in "0123456789abcdef"}
_BITS_PER_ROW: Final = 32
_BITS_MIN: Final = 1 << 23
_encode: Final = exact_json.encode_canonically

FileIdentity: TypeAlias = Callable[[], bytes]
"""Returns what tells a file from all others. It is called only for rows without a key."""


def no_identity() -> bytes:
    """The identity of a preview, and of every file that a release before 0.8 has imported."""
    return b""


class MissingKeyError(Exception):
    """A row has no usable key or edge endpoint."""


class KeyExtractor:
    """Extracts or generates the key of each document.

    Args:
        columns: The key columns; several are joined with colons.
        rows: The estimated number of documents.
        identity: That of their file.
        primary_key: The collection's primary key, used for documents without a `_key`.
        has_points: Whether the collection stores points, which have no key.
    """

    def __init__(
        self,
        columns: Sequence[str],
        rows: int,
        identity: FileIdentity = no_identity,
        *,
        primary_key: Sequence[str] = (),
        has_points: bool = False,
    ) -> None:
        self._columns, self.primary_key, self._has_points = columns, primary_key, has_points
        self._is_primary = sorted(columns) == sorted(primary_key)
        self._identity = identity
        self._seen = _DuplicateCounter(rows)

    def extract(self, document: dict[str, Any]) -> str:
        """Return the key (empty for a point) and remove `_key`, `_id` and `_rev`. Raises MissingKeyError."""
        if self._has_points and is_point(document):
            return ""
        key = self._explicit_key(document)
        for name in ("_key", "_id", "_rev"):
            document.pop(name, None)
        if key is not None:
            return key
        try:
            row = _encode(document)
        except UnicodeEncodeError:
            raise MissingKeyError("a string contains invalid Unicode (a lone surrogate)") from None
        # Normalize, so that the UUID does not depend on how accents are composed.
        return self._uuid(self._identity() + (row if row.isascii() else normalize("NFC", row.decode()).encode()))

    def _explicit_key(self, document: dict[str, Any]) -> str | None:
        if self._columns and not self._is_primary:
            return ":".join([_key_string(document.get(column), column) for column in self._columns])
        if not self._columns and document.get("_key") is not None:
            return _key_string(document["_key"], "_key")
        if self._columns or (self.primary_key and all(column in document for column in self.primary_key)):
            return join_key([_key_string(document.get(column), column) for column in self.primary_key])
        return None if document.get("_id") is None else _key_string(document["_id"], "_id")

    def _uuid(self, row: bytes) -> str:
        """Derive a version 5 UUID from a row. Duplicate rows include their ordinal, so none is lost."""
        digest = sha1(_NAMESPACE + row, usedforsecurity=False).digest()
        if number := self._seen.count_and_add(digest):
            digest = sha1(b"%b%b#%d" % (_NAMESPACE, row, number), usedforsecurity=False).digest()
        h = digest.hex()
        return f"{h[:8]}-{h[8:12]}-5{h[13:16]}-{_VARIANT[h[16]]}{h[17:20]}-{h[20:32]}"


class _DuplicateCounter:
    """Counts earlier occurrences of a digest in little memory: a Bloom filter, plus exact counts of its hits.

    A false positive is harmless: the row gets a different UUID, which is still the same in every run.
    """

    def __init__(self, rows: int) -> None:
        self._bits = max(rows * _BITS_PER_ROW, _BITS_MIN)
        self._filter = bytearray(self._bits // 8 + 1)
        self._counts: dict[bytes, int] = {}

    def count_and_add(self, digest: bytes) -> int:
        known, bits = True, self._filter
        for number in struct.unpack_from(">2Q", digest):
            byte, bit = divmod(number % self._bits, 8)
            if not bits[byte] >> bit & 1:
                known = False
                bits[byte] |= 1 << bit
        if not known:
            return 0
        count = self._counts[digest] = self._counts.get(digest, 0) + 1
        return count


class EdgeBuilder:
    """Turns rows into edges by setting `_from` and `_to` from two columns.

    Args:
        columns: The two columns. `airports/origin` means that `origin` holds keys of `airports`.
    """

    def __init__(self, columns: Sequence[str]) -> None:
        self._ends = [
            (member, *column.rpartition("/")[::2]) for member, column in zip(("_from", "_to"), columns, strict=True)
        ]

    def add(self, document: dict[str, Any]) -> None:
        """Set the endpoints of an edge. Raises MissingKeyError."""
        for member, collection, column in self._ends:
            key = _key_string(document.get(column), column)
            if collection:
                key = f"{collection}/{key}"
            elif "/" not in key and not key.lower().startswith("urn:"):
                raise MissingKeyError(f"{column}: {key!r} has no collection prefix; use --edge COLLECTION/{column}")
            document[member] = key


def _key_string(value: Any, column: str) -> str:
    if value is None or value == "":
        raise MissingKeyError(f"key column {column} is empty")
    if isinstance(value, str):
        return value if value.isascii() else normalize("NFC", value)
    return value.text if isinstance(value, exact_json.QuotedNumber) else _encode(value).decode()
