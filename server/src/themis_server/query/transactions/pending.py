"""An open transaction as one of its statements gets it. Sent between nodes: fields are only ever appended."""

from __future__ import annotations

import msgspec


class PendingDocument(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """A document as the transaction's writes so far leave it."""

    document: bytes | None
    name: str = ""
    base_version: int | None = None
    """Set if it was derived from the committed document in this version."""
    has_new_defaults: bool = False
    """Whether it has defaults that the client lacks. Generated again at the commit, they would differ."""


class PendingCollection(msgspec.Struct, array_like=True, frozen=True):
    """The written documents of a collection, by uuid."""

    namespace: str
    name: str
    model: str
    documents: dict[bytes, PendingDocument]


class OpenTransaction(msgspec.Struct, array_like=True, frozen=True):
    """The uncommitted writes of a transaction, and how much of `READS_MAX` it has used."""

    prefix: int
    """Of the placeholders for uncommitted versions: a random one of `write_buffer.PREFIXES`."""
    collections: list[PendingCollection] = []
    read_count: int = 0
    has_cascades: bool = False
    """Whether it deletes a parent, so that the documents of one collection depend on those of others."""
