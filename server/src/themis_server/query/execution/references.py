"""Resolves document references, such as an edge's `_from` and `_to`, in any of their forms."""

from __future__ import annotations

from typing import Any

from themis_server._generated.urn import InvalidUrn, parse_prefix, split_urn, uuid_to_bytes
from themis_server.query.execution.scan import uuid_of
from themis_server.query.run import Run
from themis_server.query.store import Collection


def resolve_reference(run: Run, address: Any) -> tuple[Collection, bytes] | None:
    """Return the collection and uuid for an `_id`, a URN or a document; None if it does not resolve."""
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
        collection = run.store.collection(named.collection, named.namespace)
        return None if collection is None else (collection, uuid_to_bytes(uuid))
    name, slash, key = address.partition("/")
    uuid_bytes = uuid_of(key) if slash else None
    if uuid_bytes is None:
        return None
    collection = run.store.collection(name)
    return None if collection is None else (collection, uuid_bytes)
