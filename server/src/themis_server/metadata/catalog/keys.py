"""The keys of namespaces and collections in the metadata store. A stored format."""

from __future__ import annotations

from themis_server.metadata.catalog.collection import Collection
from themis_server.metadata.catalog.schemas import SCHEMAS

NAMESPACES = "/catalog/namespaces/"
COLLECTIONS = "/catalog/collections/"
STAGED = "/catalog/staged/"
INDEXES = "/catalog/indexes/"


def namespace_key(name: str) -> str:
    """Return the key of a namespace."""
    return NAMESPACES + name


def collection_key(collection: Collection) -> str:
    """Return the key of a collection; changes to its indexes or schema compare this key's revision."""
    if collection.record.replaces:
        return f"{STAGED}{collection.id}/{collection.namespace}"
    return f"{COLLECTIONS}{collection.namespace}/{collection.name}"


def indexes_key(collection: Collection) -> str:
    """Return the key of a collection's indexes."""
    return f"{INDEXES}{collection.id}"


def schema_key(collection: Collection) -> str:
    """Return the key of a collection's schema."""
    return f"{SCHEMAS}{collection.id}"
