"""The catalog names of a restore point: the id that each name in the catalog had.

A drop, a truncate, a conversion and a restore all end an id, and a collection that is being loaded has no name yet. So
a collection can be taken back to a point exactly if its id is among them, and is live or retained.
"""

from __future__ import annotations

from typing import Final, TypeAlias

import cramjam
import msgspec

from themis_server.metadata.catalog.catalog import Catalog

CatalogNames: TypeAlias = dict[str, dict[str, int]]
"""By namespace and name."""

_decode: Final = msgspec.msgpack.Decoder(CatalogNames).decode


def names_of(catalog: Catalog) -> CatalogNames:
    """Return the names of a catalog as it is now."""
    return {
        namespace: {name: one.id for name, one in collections.items() if not one.record.staged_for}
        for namespace, collections in catalog.collections.items()
    }


def encode_names(names: CatalogNames) -> bytes:
    """Return the stored form, which is the same on all nodes."""
    return bytes(cramjam.zstd.compress(msgspec.msgpack.encode(names, order="deterministic"), level=1))


def decode_names(stored: bytes) -> CatalogNames:
    """Decode the result of `encode_names`."""
    return _decode(cramjam.zstd.decompress(stored))
