"""Who sees, runs and changes a saved query.

A query that a writer saved is shared. One saved under a custom role belongs to its owner: its text may quote the
owner's tenant, and its owner must not choose what runs with the rights of another caller.
"""

from __future__ import annotations

import re
from typing import Final

from themis_server.errors import forbidden
from themis_server.gateway.request.access import AccessControl
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.security.rights import Principal

_NOTHING: Final = re.compile("(?!)")


class SavedQueryAccess:
    """The rights of one caller to the saved queries of one namespace, as of one moment."""

    def __init__(self, access: AccessControl, catalog: Catalog, principal: Principal, namespace: str) -> None:
        self._principal = principal
        self._reads_all = access.allows(principal, "read_all", namespace)
        self.is_writer = access.allows(principal, "write_all", namespace)
        scope = access.records.rights(principal).scope.query
        self._checks_owner = access.enforces(principal) and scope is None  # a query token pins the text instead
        absent = "|".join(
            map(re.escape, () if self._reads_all else _absent_names(access, catalog, principal, namespace))
        )
        # A query need not parse. In AQL a name after a dot is an attribute; in SQL it may be a table, in any case.
        self._absent_in_aql = re.compile(rf"(?<![\w.@])(?:{absent})(?!\w)") if absent else _NOTHING
        self._absent_in_sql = re.compile(rf"(?<![\w$])(?:{absent})(?!\w)", re.IGNORECASE) if absent else _NOTHING

    def owns(self, record: QueryRecord) -> bool:
        """Whether the caller saved a query under a custom role."""
        return bool(record.owner_id) and record.owner_id == self._principal.user_id

    def sees(self, record: QueryRecord) -> bool:
        """Whether a query exists for the caller. Any thread may ask."""
        if self._reads_all or self.owns(record):
            return True
        absent = self._absent_in_sql if record.is_sql else self._absent_in_aql
        return not record.owner_id and not any(map(absent.search, (record.text, record.params)))

    def check_run(self, name: str, record: QueryRecord) -> None:
        """Raise forbidden if another user's query would run with the caller's rights."""
        if record.owner_id and self._checks_owner and not self.owns(record):
            raise forbidden(
                f"the saved query {name!r} belongs to {record.owner!r}, who could rewrite it; "
                "review it, and let a writer save it again"
            )

    def check_change(self, name: str, record: QueryRecord) -> None:
        """Raise forbidden unless the caller may replace or drop a query."""
        if not self.is_writer and not self.owns(record):
            raise forbidden(f"the name {name!r} is that of another user's saved query; choose another")


def _absent_names(access: AccessControl, catalog: Catalog, principal: Principal, namespace: str) -> list[str]:
    """Return the collections and graphs that a caller does not see."""
    names = [name for name in catalog.collections.get(namespace, {}) if not access.sees(principal, namespace, name)]
    for name, graph in catalog.graphs.in_namespace(namespace).items():
        if not access.sees(principal, namespace, *graph.record.edge_collections, *graph.record.vertex_collections):
            names.append(name)
    return names
