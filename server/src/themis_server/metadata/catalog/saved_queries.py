"""Catalog records of saved queries, which users store and share through the console."""

from __future__ import annotations

import hashlib

import msgspec

from themis_server.errors import ErrorCode
from themis_server.metadata.catalog.registry import Registry


class QueryRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """A saved query as stored."""

    title: str
    text: str
    params: str
    """The values of its parameters, as JSON."""
    view: str
    changed_ms: int
    owner: str = ""
    """The name of the user who saved it without being a writer."""
    owner_id: str = ""
    is_sql: bool = False

    @property
    def values(self) -> dict[str, msgspec.Raw]:
        """The values of its parameters by name."""
        return msgspec.json.decode(self.params, type=dict[str, msgspec.Raw]) if self.params.startswith("{") else {}

    @property
    def digest(self) -> str:
        """Identifies what it reads: its text, its values and its language."""
        parts = [self.text, self.values, *(["sql"] if self.is_sql else [])]
        return hashlib.sha256(msgspec.json.encode(parts, order="sorted")).hexdigest()

    def why_not_settable(self, parameter: str) -> str | None:
        """Return why a URL cannot give a parameter another value; None if it can."""
        if parameter.startswith("@"):
            return f"@{parameter[:64]} names a collection, which a URL cannot choose; save another query"
        if parameter not in self.values:
            return f"the query has no saved value for @{parameter[:64]}; check the spelling, or save it with one"
        return None


def query_registry() -> Registry[QueryRecord]:
    """Return an empty registry of saved queries."""
    return Registry("/catalog/queries/", QueryRecord, "saved query", ErrorCode.SAVED_QUERY_NOT_FOUND)
