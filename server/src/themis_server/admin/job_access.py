"""Who may see and control a job. Nobody can do more through a job than through the operations of its kind."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.errors import forbidden
from themis_server.gateway.request.access import AccessControl, AccessEvent
from themis_server.jobs.record import Job, JobAction
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.security.rights import ALL, Principal
from themis_server.security.roles import NamespacePrivilege, least_role

_PERSONAL: Final[dict[str, NamespacePrivilege]] = {"query": "use", "import": "write_all"}
"""The kinds whose jobs belong to a user, while that has a privilege."""
_OF_OPERATORS: Final = frozenset({"rebalance", "conversion", "backup", "repair", "key_rotation"})
_WITHHELD: Final = "the reason may quote data, so ask an admin for it"


class JobAccess:
    """The rights of one caller."""

    def __init__(self, access: AccessControl, principal: Principal) -> None:
        self._access = access
        self._principal = principal

    def visible(self, job: Job) -> Job | None:
        """Return a job as the caller may see it."""
        needs_admin = not job.namespace or (job.kind in _PERSONAL and not self._is_own(job))
        if self._access.allows(self._principal, "admin" if needs_admin else "read_all", self._scope(job)):
            return job
        if job.kind == "query" and self._is_own(job) and self._access.allows(self._principal, "use", self._scope(job)):
            return job
        if not self._access.allows(self._principal, "operator", ALL):
            return None
        if job.kind in _OF_OPERATORS:
            return job
        return replace(job, description="", collection="", notes="", error=job.error and _WITHHELD)

    def permits(self, job: Job, action: JobAction) -> bool:
        """Whether `check` would pass."""
        return not self._access.enforces(self._principal) or self._missing_role(job, action) is None

    def check(self, job: Job, action: JobAction) -> None:
        """Raise forbidden unless the caller may control a job that it sees; in the mode observe, only report that."""
        principal, is_enforced = self._principal, self._access.enforces(self._principal)
        if not (is_enforced or principal.user) or (missing := self._missing_role(job, action)) is None:
            return
        privilege, scope = missing
        role = least_role(privilege)
        if not is_enforced:
            self._access.report(AccessEvent("would_refuse", principal.user, principal.token_id, role, scope))
            return
        where = "" if role == "operator" else " in all namespaces" if scope == ALL else f" in namespace {scope!r}"
        error = forbidden(
            f"user {principal.user!r} needs the role {role}{where} to {action} this job; ask an admin for a grant, "
            "or use a token with a wider scope"
        )
        raise self._access.refuse(principal, privilege, scope, error)

    def _missing_role(self, job: Job, action: JobAction) -> tuple[NamespacePrivilege, str] | None:
        rights = self._access.records.rights(self._principal)
        is_operator = rights.operates(changes=True)
        if job.kind in _OF_OPERATORS:
            return None if is_operator else ("operator", ALL)
        # Canceling any other kind drops something: an index, or the collections of a restore.
        if is_operator and (action != "cancel" or job.kind in _PERSONAL):
            return None
        needed = _PERSONAL[job.kind] if self._is_own(job) else "admin"
        return None if rights.has(needed, self._scope(job)) else (needed, self._scope(job))

    def _is_own(self, job: Job) -> bool:
        return job.kind in _PERSONAL and bool(job.user_id) and job.user_id == self._principal.user_id

    def _scope(self, job: Job) -> str:
        """Return where a role is needed. A later namespace of the same name is another tenant."""
        is_current = self._access.is_current(NamespaceId(job.namespace, job.namespace_created_ms))
        return job.namespace if job.namespace and is_current else ALL
