"""What the documents of a file are called: by columns, by their own `_key` or `_id`, or by a uuid made from the row."""

from __future__ import annotations

import struct
from collections.abc import Sequence
from hashlib import sha1
from typing import Any, Final
from unicodedata import normalize
from uuid import UUID

import msgspec

from themis.documents import joined_key
from themis.files.series import is_point

__all__ = ["Ends", "Keys", "Nameless"]

_NAMESPACE: Final = UUID("0d6bb0c5-2d0c-5b61-8d1c-6a3d2b8f8f0e").bytes
_VARIANT: Final = {digit: "89ab"[int(digit, 16) & 3] for digit in "0123456789abcdef"}
_BITS_PER_ROW: Final = 32
_BITS_MIN: Final = 1 << 23
_encode: Final = msgspec.json.Encoder(order="sorted").encode


class Nameless(Exception):
    """A document that cannot be stored, for its key, or an end of an edge, is missing; the text says which."""


class Keys:
    """Takes the key out of each document, or makes one.

    Args:
        columns: What names a document; if there are several, they are joined by colons.
        rows: About how many documents there will be.
        primary_key: That of the collection, by which documents are named that have no `_key`.
        has_points: Whether the collection takes points, which have no key.
    """

    def __init__(
        self, columns: Sequence[str], rows: int, *, primary_key: Sequence[str] = (), has_points: bool = False
    ) -> None:
        self._columns, self._primary_key, self._has_points = columns, primary_key, has_points
        self._seen = _Seen(rows)

    def take(self, document: dict[str, Any]) -> str:
        """The key of a document, which loses its `_key`, `_id` and `_rev`; empty for a point. Raises Nameless."""
        if self._has_points and is_point(document):
            return ""
        key = self._given(document)
        for name in ("_key", "_id", "_rev"):
            document.pop(name, None)
        if key is not None:
            return key
        try:
            row = _encode(document)
        except UnicodeEncodeError:
            raise Nameless("a text has half a character (a lone surrogate)") from None
        # A row has the same uuid however its accents are composed.
        return self._uuid(row if row.isascii() else normalize("NFC", row.decode()).encode())

    def _given(self, document: dict[str, Any]) -> str | None:
        is_primary = sorted(self._columns) == sorted(self._primary_key)
        if self._columns and not is_primary:
            return ":".join([_text(document.get(column), column) for column in self._columns])
        if not self._columns and document.get("_key") is not None:
            return _text(document["_key"], "_key")
        if self._columns or (self._primary_key and all(column in document for column in self._primary_key)):
            return joined_key([_text(document.get(column), column) for column in self._primary_key])
        return None if document.get("_id") is None else _text(document["_id"], "_id")

    def _uuid(self, row: bytes) -> str:
        """A uuid (version 5) of a row. Equal rows have their number in it, so that none is lost."""
        digest = sha1(_NAMESPACE + row, usedforsecurity=False)
        if number := self._seen.before(digest.digest()):
            digest = sha1(b"%b%b#%d" % (_NAMESPACE, row, number), usedforsecurity=False)
        h = digest.hexdigest()
        return f"{h[:8]}-{h[8:12]}-5{h[13:16]}-{_VARIANT[h[16]]}{h[17:20]}-{h[20:32]}"


class _Seen:
    """How often a digest came before, in little memory: a Bloom filter, and counts of what it has seen.

    Once in a while it takes a new one for known. That costs nothing: the row gets another uuid, the same in each run.
    """

    def __init__(self, rows: int) -> None:
        self._bits = max(rows * _BITS_PER_ROW, _BITS_MIN)
        self._filter = bytearray(self._bits // 8 + 1)
        self._counts: dict[bytes, int] = {}

    def before(self, digest: bytes) -> int:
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


class Ends:
    """Makes edges: the values of two columns become `_from` and `_to`.

    Args:
        columns: The two; `airports/origin` says that `origin` has keys of `airports`.
    """

    def __init__(self, columns: Sequence[str]) -> None:
        self._ends = [
            (member, *column.rpartition("/")[::2]) for member, column in zip(("_from", "_to"), columns, strict=True)
        ]

    def add(self, document: dict[str, Any]) -> None:
        """Give an edge its ends; raises Nameless."""
        for member, collection, column in self._ends:
            key = _text(document.get(column), column)
            if collection:
                key = f"{collection}/{key}"
            elif "/" not in key and not key.lower().startswith("urn:"):
                raise Nameless(f"{column}: {key!r} does not say its collection; --edge COLLECTION/{column} does")
            document[member] = key


def _text(value: Any, column: str) -> str:
    if value is None or value == "":
        raise Nameless(f"{column} is empty, and names the document")
    if isinstance(value, str):
        return value if value.isascii() else normalize("NFC", value)
    return _encode(value).decode()
