"""Catalog records of saved queries, which users store and share through the console."""

from __future__ import annotations

import msgspec

from themis_server.errors import ErrorCode
from themis_server.metadata.registry import Registry


class QueryRecord(msgspec.Struct, frozen=True):
    """A saved query as stored."""

    title: str
    text: str
    params: str
    """The values of its parameters, as JSON."""
    view: str
    changed_ms: int


def query_registry() -> Registry[QueryRecord]:
    """Return an empty registry of saved queries."""
    return Registry("/catalog/queries/", QueryRecord, "saved query", ErrorCode.SAVED_QUERY_NOT_FOUND)
