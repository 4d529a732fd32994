"""Resolves document references, such as an edge's `_from` and `_to`, in any of their forms."""

from __future__ import annotations

from typing import Any

from themis_server._generated.urn import InvalidUrn, parse_prefix, split_urn, uuid_to_bytes
from themis_server.query.documents.scan import uuid_of
from themis_server.query.run import Run
from themis_server.query.store import Collection

Reference = tuple[tuple[str | None, str], bytes]
"""The namespace (None: that of the query) and name of a collection, and a uuid."""


def resolve_reference(run: Run, address: Any) -> tuple[Collection, bytes] | None:
    """Return the collection and uuid for an `_id`, a URN or a document; None if it does not resolve."""
    reference = parse_reference(address)
    if reference is None:
        return None
    (namespace, name), uuid = reference
    collection = run.store.collection(name, namespace)
    return None if collection is None else (collection, uuid)


def parse_reference(address: Any) -> Reference | None:
    """Like `resolve_reference`, without consulting the catalog."""
    if address.__class__ is dict:
        address = address.get("_id")
    if address.__class__ is not str:
        return None
    if address.startswith("urn:"):
        try:
            prefix, uuid = split_urn(address)
        except InvalidUrn:
            return None
        named = parse_prefix(prefix)
        return (named.namespace, named.collection), uuid_to_bytes(uuid)
    name, slash, key = address.partition("/")
    uuid_bytes = uuid_of(key) if slash else None
    return None if uuid_bytes is None else ((None, name), uuid_bytes)
