"""An open transaction as one of its statements gets it. Sent between nodes: fields are only ever appended.

An inline statement shares these containers with the node's cache of write sets, and must not change them.
"""

from __future__ import annotations

import msgspec

from themis_server.query.commit.reads import CollectionReads


class OverlayEntries(msgspec.Struct, array_like=True, frozen=True):
    """The index entries of an `Overlay`, for another one over the same images."""

    by_index: dict[int, list[bytes]] = {}
    ranks: dict[bytes, int] = {}


class PendingCollection(msgspec.Struct, array_like=True, frozen=True):
    """The written documents of a collection, by uuid."""

    namespace: str
    name: str
    model: str
    id: int
    """0 if it does not exist."""
    images: dict[bytes, bytes | None] = {}
    """Their stored forms, with a placeholder as the version; None if deleted."""
    entries: OverlayEntries = msgspec.field(default_factory=OverlayEntries)
    bases: dict[bytes, int] = {}
    """The committed versions that some were derived from, unless the client has them among its reads."""
    defaulted: set[bytes] = set()
    """Those with defaults that the client lacks. Generated again at the commit, they would differ."""


class OpenTransaction(msgspec.Struct, array_like=True, frozen=True):
    """The uncommitted writes of a transaction, and how much of `READS_MAX` it has used."""

    prefix: int
    """Of the placeholders for uncommitted versions: a random one of `placeholders.PREFIXES`."""
    collections: list[PendingCollection] = []
    read_count: int = 0
    cascade_reads: list[CollectionReads] = []
    """What the cascades of its deletes have read, unless the client has that already."""
    cache_key: str = ""
    """Set if the node caches the writes for the next statement."""
    has_custom_roles: bool = False
    """If so, its caller may lack the privileges to write what its cascades do."""


def write_set_name(cache_key: str, has_reported_bases: list[bool]) -> str:
    """Return the `write_set` of a statement, given for each collection whether its reads include all `bases`."""
    return f"{cache_key}.{''.join(['1' if one else '0' for one in has_reported_bases])}"


def parse_write_set_name(name: str) -> tuple[str, list[bool]]:
    """Return the arguments of `write_set_name`."""
    cache_key, _, flags = name.partition(".")
    return cache_key, [flag == "1" for flag in flags]
