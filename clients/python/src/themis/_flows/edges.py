"""Recognizes edges, so that their first write creates a collection of the model `graph`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

import msgspec

from themis._codec.json_codec import encode_document
from themis._flows.keys import is_urn
from themis.urn import Urn

__all__ = ["is_edge"]

_ENDS: Final = ("_from", "_to")


def is_edge(document: Any) -> bool:
    """Whether `_from` and `_to` name documents, and not the sender and recipient of a message, for example."""
    if not issubclass(document.__class__, dict | Mapping):
        encoded = document if isinstance(document, bytes) else encode_document(document)
        if b'"_from"' not in encoded:
            return False
        try:
            document = msgspec.json.decode(encoded)
        except msgspec.DecodeError:  # the server reports it
            return False
    return all(_is_reference(document.get(end)) for end in _ENDS)


def _is_reference(value: object) -> bool:
    if isinstance(value, msgspec.Raw):
        value = bytes(value).decode().strip('"')
    return isinstance(value, Urn) or (isinstance(value, str) and ("/" in value or is_urn(value)))
