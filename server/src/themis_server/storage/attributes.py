"""Stored entities without decoding them: some attributes of each, or all as the JSON of an answer.

`themis_native` does it, and asks here for what is rare: a value that is nested, escaped or very large, and entities of
a
form that it does not know, which may be refused.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any, Final

import msgspec

from themis_native import AttributeReader, DocumentWriter, EntryWriter, read_samples
from themis_server.storage import values

__all__ = ["entry_writer", "read_samples", "reader", "text_reader", "writer"]

_NULL: Final = b"null"
_value: Final = msgspec.json.Decoder().decode
_document: Final = msgspec.json.Decoder(dict[str, Any]).decode
_texts: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def reader(names: Sequence[str]) -> AttributeReader:
    """Return what reads attributes, None where there is none; it raises `UnreadableValue`."""
    return AttributeReader(names, _value, partial(_values_of, names))


def text_reader(names: Sequence[str]) -> AttributeReader:
    """Return what reads attributes as the JSON that they are written in, `null` where there is none."""
    return AttributeReader(names, None, partial(_texts_of, names))


def writer(collection: str) -> DocumentWriter:
    """Return what writes entities of a collection as documents; it raises `UnreadableValue`."""
    return DocumentWriter(collection, values.opened)


def entry_writer(indexes: Sequence[tuple[bytes, Sequence[str], bool]]) -> EntryWriter:
    """Return what keeps indexes, given what their keys begin with, their attributes, and whether they are sparse."""
    names = list(dict.fromkeys([name for _, some, _ in indexes for name in some]))
    numbered = [(prefix, list(map(names.index, some)), is_sparse) for prefix, some, is_sparse in indexes]
    return EntryWriter(text_reader(names), numbered)


def _values_of(names: Sequence[str], stored: bytes) -> list[Any]:
    document = _document(values.document_of(stored))
    return [document.get(name) for name in names]


def _texts_of(names: Sequence[str], stored: bytes) -> list[bytes]:
    document = _texts(values.document_of(stored))
    return [bytes(document.get(name, _NULL)) for name in names]
