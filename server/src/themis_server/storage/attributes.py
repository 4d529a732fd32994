"""Extracts attributes from stored entities, or writes them as response JSON, without decoding whole documents.

`themis_native` does the work and calls back here for rare cases: nested, escaped or very large values, and storage
formats that it does not know, which may be rejected.
"""

from __future__ import annotations

from collections.abc import Container, Sequence
from functools import partial
from typing import Any, Final

import msgspec

from themis_native import AttributeReader, DocumentWriter, EntryWriter, is_ordinary_document, read_samples
from themis_server.storage import exact_json, values

__all__ = ["entry_writer", "is_ordinary_document", "read_samples", "reader", "text_reader", "writer"]

_NULL: Final = b"null"
_decode_rounded: Final = msgspec.json.Decoder().decode
_texts: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def reader(names: Sequence[str], vectors: Container[str] = ()) -> AttributeReader:
    """Return a reader of decoded attributes (None if missing); the reader raises `UnreadableValue`.

    Fractions in `vectors` need not keep their digits, which is several times as fast for those such as `0.120`.
    """
    overrides = [(at, _decode_rounded) for at, name in enumerate(names) if name in vectors]
    return AttributeReader(names, exact_json.decode, partial(_values_of, names), overrides)


def text_reader(names: Sequence[str]) -> AttributeReader:
    """Return a reader of attributes as raw JSON (`null` if missing)."""
    return AttributeReader(names, None, partial(_texts_of, names))


def writer(collection: str) -> DocumentWriter:
    """Return a writer that serializes a collection's entities as documents; it raises `UnreadableValue`."""
    return DocumentWriter(collection, values.parse_header)


def entry_writer(indexes: Sequence[tuple[bytes, Sequence[str], bool, bool]]) -> EntryWriter:
    """Return a writer that maintains index entries, given each index's key prefix, attributes and flags."""
    names = list(dict.fromkeys([name for _, attributes, *_ in indexes for name in attributes]))
    numbered = [
        (prefix, list(map(names.index, attributes)), is_sparse, is_legacy)
        for prefix, attributes, is_sparse, is_legacy in indexes
    ]
    return EntryWriter(text_reader(names), numbered)


def _values_of(names: Sequence[str], stored: bytes) -> list[Any]:
    document = exact_json.decode_object(values.document_of(stored))
    return [document.get(name) for name in names]


def _texts_of(names: Sequence[str], stored: bytes) -> list[bytes]:
    document = _texts(values.document_of(stored))
    return [bytes(document.get(name, _NULL)) for name in names]
