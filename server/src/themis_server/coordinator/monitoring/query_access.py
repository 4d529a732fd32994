"""Who may see and stop a query: its user, an admin of its namespace, and an operator, who does not see its text."""

from __future__ import annotations

from collections.abc import Iterable

import msgspec

from themis_server.coordinator.monitoring.query_info import QueryInfo
from themis_server.errors import ThemisServerError, forbidden
from themis_server.gateway.request.access import AccessControl
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.security.rights import ALL, Principal
from themis_server.security.roles import NamespacePrivilege


def visible(access: AccessControl, principal: Principal, queries: Iterable[QueryInfo]) -> list[QueryInfo]:
    """Return the queries of a listing as a principal may see them."""
    shown = []
    for query in queries:
        if _is_own(access, principal, query) or _holds(access, principal, "admin", query):
            shown.append(query)
        elif access.allows(principal, "operator", ALL):
            shown.append(msgspec.structs.replace(query, query=""))
    return shown


def may_read_text(access: AccessControl, principal: Principal, query: QueryInfo) -> bool:
    """Whether a principal sees a query as its user or an admin does."""
    return visible(access, principal, [query]) == [query]


def may_stop(access: AccessControl, principal: Principal, query: QueryInfo, *, of_others: bool) -> bool:
    """Whether a query is the principal's own or, with `of_others`, one that it supervises."""
    if not of_others:
        return _is_own(access, principal, query)
    return _holds(access, principal, "admin", query) or access.records.rights(principal).operates(changes=True)


def supervises(access: AccessControl, principal: Principal) -> bool:
    """Whether a principal may stop queries beyond those that count as its own."""
    rights = access.records.rights(principal)
    return access.enforces(principal) and (bool(rights.namespaces["admin"]) or rights.operates(changes=True))


def rights_revoked() -> ThemisServerError:
    """Return the error for rows that their caller may no longer have."""
    return forbidden(
        "the caller may no longer read a namespace that the query has read, or its roles have changed; "
        "run the query again, or ask an admin for a grant"
    )


def _is_own(access: AccessControl, principal: Principal, query: QueryInfo) -> bool:
    return access.owns(principal, query.principal) and _holds(access, principal, "use", query)


def _holds(access: AccessControl, principal: Principal, privilege: NamespacePrivilege, query: QueryInfo) -> bool:
    """Whether a principal has a privilege in the namespace in which a query began."""
    return access.allows_in(principal, privilege, NamespaceId(query.namespace, query.namespace_created_ms))
