"""Authorization: decides whether a principal may act, under the cluster's access mode.

open        everything is allowed, and nobody is identified
observe     everything is allowed, and what would be refused is reported
enforced    only what a grant allows

For a principal that `is_untrusted`, the mode is always enforced.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence, Set
from contextlib import suppress
from contextvars import ContextVar
from typing import Final, Literal, NamedTuple

import msgspec

from themis_server.admission.fair_share import Tenant
from themis_server.clock import Clock
from themis_server.errors import ThemisServerError, forbidden, namespace_not_found
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.security.restrictions import Restriction, Restrictions
from themis_server.security.rights import ALL, Acting, Principal
from themis_server.security.roles import NamespacePrivilege, least_role

_EVERYTHING: Final = frozenset([ALL])
_IN_CUSTOM_ROLES: Final = {
    "write_some": "insert, update or delete",
    "save_queries": "save_queries",
    "use_sequences": "use_sequences",
}


class CollectionUse(NamedTuple):
    """A collection that a request has opened for reading or for writing."""

    namespace: str
    collection: str
    is_write: bool


class AccessEvent(NamedTuple):
    """A login, a refusal, an administrative request or an access to data. It never holds a secret."""

    kind: Literal["login", "login_failed", "refused", "would_refuse", "administration", "data", "view"]
    user: str
    """Empty if the caller is not known."""
    token_id: str = ""
    role: str = ""
    """The least predefined role with the privilege that was missing; empty if it was the credentials."""
    namespace: str = ""
    operation: str = ""
    """For a refusal below the HTTP layer, this and the next three come from `current_request`."""
    target: str = ""
    address: str = ""
    request_id: str = ""
    status: int = 0
    collections: tuple[CollectionUse, ...] = ()
    named: tuple[str, ...] = ()
    """The namespaces that a request names, if the gate has refused it."""
    acting: Acting | None = None


class RequestOrigin(msgspec.Struct, frozen=True, array_like=True):
    """Which request some work is for. It is small, because the work may outlive the request. Sent between nodes."""

    principal: Principal
    operation: str
    path: str
    address: str
    request_id: str


current_request: Final[ContextVar[RequestOrigin | None]] = ContextVar("current_request", default=None)
"""The last request of a user that this task, or the one that started it, has served."""


def unsupported_under_restriction(collection: str, operation: str = "") -> ThemisServerError:
    """Return the error of a path that cannot enforce a restriction. `operation` defaults to the current request's."""
    label = current_request.get()
    operation = operation or ("this request" if label is None else label.operation)
    return forbidden(
        f"{operation} is not available on {collection!r} to a caller whose roles restrict that collection; "
        "use a query, or ask an admin for a role without the restriction"
    )


class AccessControl:
    """Checks principals against this node's copy of the grants. Event loop only."""

    def __init__(self, catalog_sync: CatalogSync, clock: Clock) -> None:
        self._catalog_sync = catalog_sync
        self._now_ms = clock.unix_ms
        self.records = catalog_sync.catalog.access
        self.listeners: list[Callable[[AccessEvent], None]] = []
        """Called with every event, on the event loop; they must neither block nor raise."""
        self.oidc_namespaces: frozenset[str] = frozenset()
        """Those that `oidc.grants` names. No drop can revoke these grants."""

    @property
    def is_enforced(self) -> bool:
        """Whether all callers need credentials."""
        return self.records.mode == "enforced"

    def enforces(self, principal: Principal) -> bool:
        """Whether a principal has only what its grants allow."""
        return self.records.mode == "enforced" or principal.is_untrusted

    def report(self, event: AccessEvent) -> None:
        """Pass an event to the listeners."""
        label = None if event.operation else current_request.get()
        caller = event.user, event.token_id, event.acting
        if label is not None and (label.principal.user, label.principal.token_id, label.principal.acting) == caller:
            event = event._replace(
                operation=label.operation, target=label.path, address=label.address, request_id=label.request_id
            )
        for listener in self.listeners:
            listener(event)

    def may_have_keys_of_former_mode(self, retention_ms: int) -> bool:
        """Whether idempotency keys from before the last change of the access mode may still hold."""
        records, catalog = self.records, self._catalog_sync.catalog
        return catalog.may_have_keys(records.mode_changed_at, records.mode_changed_ms + retention_ms, self._now_ms())

    def is_valid(self, principal: Principal) -> bool:
        """Whether the credentials of a principal are neither revoked nor expired."""
        return self._now_ms() < self.records.rights(principal).expires_ms

    def allows(self, principal: Principal, privilege: NamespacePrivilege, namespace: str) -> bool:
        """Whether a principal has a privilege. Use it to filter; it reports nothing."""
        return not self.enforces(principal) or self.records.rights(principal).has(privilege, namespace)

    def namespace_id(self, name: str) -> NamespaceId:
        """Return the identity of the namespace that has a name now."""
        namespace = self._catalog_sync.catalog.namespaces.get(name)
        return NamespaceId(name, 0 if namespace is None else namespace.record.created_ms)

    def is_current(self, namespace: NamespaceId) -> bool:
        """Whether a name still means the same namespace."""
        return namespace == self.namespace_id(namespace.name)

    def allows_in(self, principal: Principal, privilege: NamespacePrivilege, namespace: NamespaceId) -> bool:
        """Like `allows`, for what may have outlived its namespace. That needs the privilege in all namespaces."""
        return self.allows(principal, privilege, namespace.name if self.is_current(namespace) else ALL)

    def holds(self, principal: Principal, privilege: NamespacePrivilege, namespace: str) -> bool:
        """Like `allows`, but the mode observe gives nothing."""
        records = self.records
        if records.mode == "open" and not principal.is_untrusted:
            return True
        held = records.rights(principal).namespaces[privilege]
        return namespace in held or ALL in held  # `Rights.has`, without the call: every read comes here

    def admits(self, principal: Principal, privilege: NamespacePrivilege, namespace: str) -> bool:
        """Like `allows`, for an attempt to act: in the mode observe, a missing privilege is reported."""
        if self.holds(principal, privilege, namespace):
            return True
        if self.enforces(principal):
            return False
        if principal.user:  # a request without credentials was reported when it arrived
            role = least_role(privilege)
            self.report(AccessEvent("would_refuse", principal.user, principal.token_id, role, namespace))
        return True

    def sees(self, principal: Principal, namespace: str, *collections: str) -> bool:
        """Whether none of some collections is to appear absent to a principal."""
        if not self.enforces(principal):
            return True
        rights = self.records.rights(principal)
        return rights.has("use", namespace) and all([rights.sees(namespace, name) for name in collections])

    def restriction(
        self, principal: Principal, namespace: str, collection: str, *, writes: bool = False
    ) -> Restriction | None:
        """Return `Rights.restriction`; None where access is not enforced."""
        if not self.enforces(principal):
            return None
        return self.records.rights(principal).restriction(namespace, collection, writes=writes)

    def restrictions(self, principal: Principal) -> Restrictions | None:
        """Return `Rights.restrictions`; None where access is not enforced."""
        records = self.records
        return records.rights(principal).restrictions if records.mode == "enforced" or principal.is_untrusted else None

    def reads_whole(self, principal: Principal, namespace: str, *collections: str) -> bool:
        """Whether a principal may read every row and field of some collections."""
        return all([self.restriction(principal, namespace, name) is None for name in collections])

    def rights_digest(self, principal: Principal) -> str:
        """Return a value that differs between two callers, or two moments, if they may see other data."""
        return self.records.rights(principal).rights_digest if self.enforces(principal) else ""

    def check(self, principal: Principal, privilege: NamespacePrivilege, namespace: str) -> None:
        """Raise `refusal` unless a principal has a privilege."""
        if not self.admits(principal, privilege, namespace):
            raise self.refuse(principal, privilege, namespace, self.refusal(principal, privilege, namespace))

    def refuse(
        self, principal: Principal, privilege: NamespacePrivilege, namespace: str, error: ThemisServerError
    ) -> ThemisServerError:
        """Report a refusal, and return its error."""
        role = least_role(privilege)
        event = AccessEvent("refused", principal.user, principal.token_id, role, namespace, status=error.status)
        self.report(event._replace(acting=principal.acting))
        return error

    async def require(self, principal: Principal, privilege: NamespacePrivilege, namespace: str) -> None:
        """Like `check`, but a grant that another node has just acknowledged counts."""
        if not self.admits(principal, privilege, namespace):
            await self.catch_up()
            self.check(principal, privilege, namespace)

    async def catch_up(self) -> None:
        """Bring the grants and tokens up to date before a refusal, which stands if the metadata is unavailable."""
        with suppress(ThemisServerError):
            await self._catalog_sync.confirm_access()

    def refusal(
        self, principal: Principal, privilege: NamespacePrivilege, namespace: str, named: Sequence[str] = ()
    ) -> ThemisServerError:
        """Return the error for a missing privilege; an empty `namespace` means any, such as those `named` by a request.

        It is namespace_not_found where the principal has no role at all, whether or not the namespace exists.
        """
        rights = self.records.rights(principal)
        if namespace not in ("", ALL) and not rights.has("use", namespace):
            return namespace_not_found(namespace)
        shown = namespace or (named[0] if len(named) == 1 else "")
        where = {"": " in a namespace", ALL: " in all namespaces"}.get(shown, f" in namespace {shown!r:.80}")
        narrowed = rights.scope.read_only or rights.scope.namespaces
        remedy = "ask an admin for a grant" + (", or use a token with a wider scope" if narrowed else "")
        needed = f"the role {least_role(privilege)}{'' if privilege == 'operator' else where}"
        if rights.custom and privilege in _IN_CUSTOM_ROLES:
            needed += f", or a custom role that allows {_IN_CUSTOM_ROLES[privilege]}"
        if (acting := principal.acting) is not None:
            why = "this request may only read" if rights.scope.read_only else "the caller's own rights do not count"
            return forbidden(f"the end user {acting.user!r:.80} needs {needed}; {why}")
        if rights.acts_as:
            remedy += ", or act for an end user (acting_as): a grant with --act-as gives no rights of its own"
        elif not rights.grants and namespace != ALL:
            remedy += ". A service that acts for end users needs one with --act-as, and calls acting_as"
        return forbidden(f"user {principal.user!r} needs {needed}; {remedy}")

    def readable(self, principal: Principal) -> frozenset[str]:
        """Return the namespaces of which a principal may read all or a part; they include `ALL` if it may read any."""
        if not self.enforces(principal):
            return _EVERYTHING
        return self.records.rights(principal).namespaces["use"]

    def tenant_of(self, principal: Principal, namespace: str = "") -> Tenant:
        """Return whose share of the node a caller's work in a namespace uses; never that of a foreign namespace."""
        readable = self.readable(principal)
        is_confined = ALL not in readable
        if is_confined and namespace not in readable:
            namespace = min(self.records.rights(principal).namespaces["write_some"] or readable, default="")
        quota = self._catalog_sync.catalog.quotas.get(namespace)
        queries_max = None if quota is None else quota.concurrent_queries
        return Tenant(*self.namespace_id(namespace), is_confined or quota is not None, queries_max)

    def still_reads(self, principal: Principal, namespaces: Set[NamespaceId], rights_digest: str) -> bool:
        """Whether a principal may have rows that were read from some namespaces under a `rights_digest`.

        One that reads none has no rows at all.
        """
        now = self.readable(principal)
        if ALL in now:
            return True
        needed: NamespacePrivilege = "use" if rights_digest == self.rights_digest(principal) else "read_all"
        return bool(now) and all([self.allows_in(principal, needed, one) for one in namespaces])

    def owns(self, principal: Principal, creator: Principal) -> bool:
        """Whether a principal may use a cursor or an import: it belongs to the user who created it."""
        if not self.enforces(principal) or principal.is_system:
            return True
        return bool(principal.user_id) and principal.user_id == creator.user_id
