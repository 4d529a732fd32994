"""Admits a request to its operation, by the operation's `x-themis-access`, before the body is read.

It checks the exact namespace only if the path has one. Otherwise the privilege must be held somewhere, and
`gateway.resolution` checks each name.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Coroutine
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, Final, NoReturn, TypeVar

from msgspec.structs import replace

from themis_server._generated.operations import OPERATIONS, Operation
from themis_server.admin.users import role_not_found
from themis_server.api.access.authentication import Authenticator
from themis_server.api.access.local_trust import LocalTrust
from themis_server.api.access.named_namespaces import named_namespaces
from themis_server.api.access.operation_privileges import privilege_for
from themis_server.api.calls.acting_header import acting_of, invalid_acting
from themis_server.api.calls.call import Call
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.gateway.request.access import AccessControl, AccessEvent
from themis_server.metadata.catalog.access import Mode
from themis_server.security.rights import ALL, NOBODY, Acting, Grant, Principal, Rights
from themis_server.security.roles import PREDEFINED, NamespacePrivilege, least_role
from themis_server.security.tokens import TokenRefused
from themis_server.statemachine.commands.pools import KeyOrigin

T = TypeVar("T")

_JOB_CONTROLS: Final = frozenset({"pauseJob", "resumeJob", "cancelJob"})
_ALSO_FOR_OPERATORS: Final = _JOB_CONTROLS | {"listJobs", "getJob", "queryRunning", "querySlow", "queryStop"}


@dataclass(frozen=True, slots=True)
class _Rule:
    is_public: bool
    privilege: NamespacePrivilege | None
    """None if any user may."""
    anywhere: NamespacePrivilege | None
    """The privilege, if holding it in any namespace is enough, as for a GET by URN."""
    is_cluster_wide: bool
    has_namespace: bool
    """Whether its first path parameter is the namespace."""
    admits_operators: bool
    changes: bool
    identifies: bool
    """Whether its handler needs the caller even in the mode open."""
    is_administration: bool
    takes_end_users: bool
    """Not if it handles the caller's credentials, or runs with the rights of another request."""

    @classmethod
    def of(cls, operation: Operation) -> _Rule:
        role, scope = operation.access
        changes = operation.method not in ("GET", "HEAD")
        identifies = operation.path.startswith("/access/") and role != "public"
        privilege = privilege_for(operation)
        has_namespace = operation.path.startswith("/namespaces/{namespace}")
        controls_job = operation.operation_id in _JOB_CONTROLS
        return cls(
            is_public=role == "public",
            privilege=privilege,
            anywhere=None if scope == "cluster" or has_namespace else privilege,
            is_cluster_wide=scope == "cluster",
            has_namespace=has_namespace,
            admits_operators=role == "operator" or operation.operation_id in _ALSO_FOR_OPERATORS,
            changes=changes,
            identifies=identifies,
            is_administration=changes and (identifies or role in ("admin", "operator") or controls_job),
            takes_end_users=operation.operation_id == "whoAmI"
            or not (operation.path.startswith("/access/") or operation.operation_id == "downloadExport"),
        )

    def missing_in(self, rights: Rights, namespace: str) -> str | None:
        """Return where a user lacks the privilege ("": everywhere); None if the user has it."""
        needed = self.privilege
        if needed is None or (self.admits_operators and rights.operates(changes=self.changes)):
            return None
        if self.is_cluster_wide:
            return None if needed != "operator" and rights.has(needed, ALL) else ALL
        if not rights.namespaces[needed]:
            return ""
        return namespace if self.has_namespace and not rights.has(needed, namespace) else None


_RULES: Final = {operation.operation_id: _Rule.of(operation) for operation in OPERATIONS}
ADMINISTRATION: Final = frozenset([name for name, rule in _RULES.items() if rule.is_administration])
"""The operations that `Gate.conclude` reports."""
_GENERATED_KEY_RETRIES_MS: Final = 300_000
"""An SDK uses a key of its own for one call, and this is ten times a call's default timeout."""


class Gate:
    """Sets `Call.principal`, and refuses callers. Event loop only."""

    def __init__(
        self,
        access: AccessControl,
        authenticator: Authenticator,
        trust: LocalTrust,
        clock: Clock,
        key_retention_ms: int,
    ) -> None:
        self._trust = trust
        self._key_retention_ms = key_retention_ms
        self._access = access
        self._records = access.records
        self.tenant_of = access.tenant_of
        self._authenticator = authenticator
        self._now_ms = clock.unix_ms

    def mode_for(self, call: Call) -> Mode:
        """Return the access mode that applies to a caller."""
        return "enforced" if self._is_untrusted(call) else self._records.mode

    def _is_untrusted(self, call: Call) -> bool:
        return self._records.mode != "enforced" and not self._trust.covers(call.request)

    def passes(self, call: Call) -> bool:
        """Admit a call if that needs no waiting; False: call `admit`."""
        rule = _RULES[call.operation.operation_id]
        if call.is_acting:
            return self._passes_acting(call, rule)
        mode = self._records.mode
        is_untrusted = mode != "enforced" and not rule.is_public and not self._trust.covers(call.request)
        if (mode == "open" and not is_untrusted) or rule.is_public:
            return not (rule.identifies or (rule.changes and self._lacks_key_owner(call)))
        principal = self._authenticator.known(call.request)
        rights = self._records.rights(principal)
        if self._now_ms() >= rights.expires_ms:
            return False
        if rule.anywhere is None or not rights.namespaces[rule.anywhere]:
            # An undecoded namespace can match a grant only if it has no escapes.
            namespace = call.raw_path_values[0] if rule.has_namespace else ""
            if rule.missing_in(rights, namespace) is not None:
                return False
        call.principal = replace(principal, is_untrusted=True) if is_untrusted else principal
        return True

    def _passes_acting(self, call: Call, rule: _Rule) -> bool:
        acting, mode = acting_of(call.request), self._records.mode
        if not rule.takes_end_users:
            raise invalid_acting(f"{call.operation.operation_id} cannot be called for an end user; leave it out")
        is_untrusted = self._is_untrusted(call)
        if acting.is_view or (not is_untrusted and (mode == "observe" or self._lacks_key_owner(call))):
            return False
        actor = NOBODY if mode == "open" and not is_untrusted else self._authenticator.known(call.request)
        principal = _acting_for(replace(actor, is_untrusted=True) if is_untrusted else actor, acting)
        rights = self._records.rights(principal)
        if self._now_ms() >= rights.expires_ms or not rights.grants:
            return False
        if rule.missing_in(rights, call.raw_path_values[0] if rule.has_namespace else "") is not None:
            return False
        call.principal = principal
        return True

    async def _admit_acting(self, call: Call) -> None:
        """Check the caller by the access mode, and then the end user, whose roles hold in every mode."""
        acting, reason = acting_of(call.request), ""
        if self._records.mode == "open" and not self._is_untrusted(call):
            call.principal = NOBODY
        else:
            reason = await self._identify(call)
        actor = call.principal
        is_enforced, is_valid = self._access.enforces(actor), self._access.is_valid(actor)
        if is_enforced and not is_valid:
            self._refuse(call, event_of(call), self._unauthenticated(call, reason))
        call.principal = _acting_for(actor, acting)
        if not self._records.rights(call.principal).grants or self._missing_in(call) is not None:
            await self._access.catch_up()
        event = event_of(call)._replace(namespace=acting.namespace)
        if (lacking := self._records.rights(actor).lacks_for(acting)) is not None:
            event = event._replace(role=f"act as {lacking.role}" if lacking.act_as else lacking.role)
            if is_enforced:
                self._refuse(call, event, _may_not_act(actor, lacking))
            if self._records.mode == "observe" and not call.would_be_refused:
                call.would_be_refused = True
                self._access.report(event._replace(kind="would_refuse", role=event.role if is_valid else ""))
        if role := self._records.missing_role(acting):
            raise invalid_acting(role_not_found(acting.namespace, role).detail)
        if not self._records.rights(call.principal).grants:
            raise invalid_acting(
                f"no user {acting.user!r:.80} has a role in namespace {acting.namespace!r}; for an end user, name roles"
            )
        if (refusal := self._check(call, reason)) is not None:
            self._refuse(call, *refusal)

    def may_predate_mode(self, origin: KeyOrigin) -> bool:
        """Whether the first request with an idempotency key may have come under another access mode."""
        if not (changed_ms := self._records.mode_changed_ms):
            return False
        if origin is KeyOrigin.GENERATED:
            return self._now_ms() < changed_ms + _GENERATED_KEY_RETRIES_MS
        return self._access.may_have_keys_of_former_mode(self._key_retention_ms)

    def _lacks_key_owner(self, call: Call) -> bool:
        if not self._records.mode_changed_ms or "Idempotency-Key" not in call.headers:
            return False
        return call.key_owner is None and self._records.mode == "open" and self.may_predate_mode(KeyOrigin.CALLER)

    async def admit(self, call: Call) -> None:
        """Admit a call that `passes` did not.

        Raises:
            ThemisServerError: unauthenticated, forbidden, or namespace_not_found for another tenant's namespace.
        """
        if self._lacks_key_owner(call):
            call.key_owner = NOBODY
            with suppress(TokenRefused):
                call.key_owner = await self._authenticator.identify(call.request)
            if self.passes(call):
                return
        if call.is_acting:
            await self._admit_acting(call)
            if (acting := call.principal.acting) is not None and acting.is_view:
                self._access.report(event_of(call)._replace(kind="view", namespace=acting.namespace))
            return
        reason = await self._identify(call)
        if call.principal.user and self._access.enforces(call.principal) and self._missing_in(call) is not None:
            await self._access.catch_up()
        if (refusal := self._check(call, reason)) is not None:
            if call.principal.user:
                await call.receive_small_body()  # for the namespaces of the event
            self._refuse(call, *refusal)

    async def _identify(self, call: Call) -> str:
        """Set the principal of a call; returns why its token is refused, if that is known."""
        reason = ""
        try:
            if (token := call.token_parameter()) is not None:
                call.principal = await self._authenticator.identify_for_saved_query(call.request, token)
            else:
                call.principal = await self._authenticator.identify(call.request, call.password_parameter())
        except TokenRefused as refusal:
            call.principal, reason = NOBODY, str(refusal)
        self._mark(call)
        return reason

    def _mark(self, call: Call) -> None:
        if self._is_untrusted(call):
            call.principal = replace(call.principal, is_untrusted=True)

    async def recheck(self, call: Call) -> None:
        """Raise as `admit` if a call that has waited would not be admitted now."""
        if self.passes(call):
            return
        if call.is_acting:
            await self._admit_acting(call)
            return
        # It may have arrived in another mode.
        self._mark(call)
        if (refusal := self._check(call, "" if call.principal.user else await self._identify(call))) is not None:
            self._refuse(call, *refusal)

    async def guard(self, call: Call, work: Coroutine[Any, Any, T]) -> T:
        """Await a read, and cancel it as soon as its call would no longer be admitted; raises as `admit`."""
        task = asyncio.ensure_future(work)
        try:
            while True:
                await self.recheck(call)
                self._check_view(call)
                if task.done():
                    return task.result()
                left_s = (self._records.rights(call.principal).expires_ms - self._now_ms()) / 1000
                timeout_s = left_s if self._access.enforces(call.principal) and math.isfinite(left_s) else None
                either: list[asyncio.Future[Any]] = [task, self._records.next_change()]
                await asyncio.wait(either, timeout=timeout_s, return_when=asyncio.FIRST_COMPLETED)
        finally:
            if not task.cancel() and not task.cancelled():
                task.exception()  # a refusal takes its place

    def _check_view(self, call: Call) -> None:
        """Raise forbidden if the custom roles or the attributes under which a call began to read have changed."""
        if not _RULES[call.operation.operation_id].has_namespace:
            return
        if call.rights_digest is None:
            call.rights_digest = self._access.rights_digest(call.principal)
        namespace = call.path_values()[0]
        if not self._access.still_reads(call.principal, {self._access.namespace_id(namespace)}, call.rights_digest):
            error = forbidden("the caller's roles or attributes have changed; repeat the request")
            raise self._access.refuse(call.principal, "use", namespace, error)

    def conclude(self, call: Call, status: int) -> None:
        """Report the outcome of an operation in `ADMINISTRATION`."""
        self._access.report(event_of(call)._replace(status=status))

    def _missing_in(self, call: Call) -> str | None:
        rule = _RULES[call.operation.operation_id]
        return rule.missing_in(
            self._records.rights(call.principal), call.path_values()[0] if rule.has_namespace else ""
        )

    def _check(self, call: Call, reason: str) -> tuple[AccessEvent, ThemisServerError] | None:
        """Return the event and the error if a call is refused; in the mode observe, only report it."""
        is_enforced = self._access.enforces(call.principal)
        if self._records.mode == "open" and not is_enforced:
            return None
        needed, namespace = _RULES[call.operation.operation_id].privilege, ""
        if not self._access.is_valid(call.principal):
            needed, error = None, self._unauthenticated(call, reason)
        elif needed is not None and (missing := self._missing_in(call)) is not None:
            named = tuple(named_namespaces(call))
            namespace, error = missing, self._access.refusal(call.principal, needed, missing, named)
        else:
            return None
        event = event_of(call)._replace(role=least_role(needed) if needed else "", namespace=namespace)
        if is_enforced:
            return event, error
        if not call.would_be_refused:  # `recheck` comes here again
            call.would_be_refused = True
            self._access.report(event._replace(kind="would_refuse", named=tuple(named_namespaces(call))))
        return None

    def _refuse(self, call: Call, event: AccessEvent, error: ThemisServerError) -> NoReturn:
        self._access.report(event._replace(kind="refused", status=error.status, named=tuple(named_namespaces(call))))
        raise error

    def _unauthenticated(self, call: Call, reason: str) -> ThemisServerError:
        if reason:
            detail = reason
        elif "Authorization" in call.headers or call.request.origin.delegate is not None:
            detail = "the token is unknown, expired or revoked; log in again, or ask an admin for a new one"
        elif call.password_parameter():
            detail = "the parameter p is not a valid token; give an API token as the password"
        elif call.principal.is_untrusted:
            detail = self._trust.refusal(call.request)
        else:
            detail = (
                "this cluster requires a token (THEMIS_TOKEN, or Authorization: Bearer) or the certificate of a user"
            )
        return ThemisServerError(ErrorCode.UNAUTHENTICATED, detail)


@lru_cache(maxsize=1024)
def _acting_for(actor: Principal, acting: Acting) -> Principal:
    return actor.acting_for(acting)


def _may_not_act(actor: Principal, lacking: Grant) -> ThemisServerError:
    namespace = lacking.namespace
    if lacking.role in PREDEFINED:
        purpose = f"act as {lacking.role}" if lacking.act_as else "view it as another"
        return forbidden(f"user {actor.user!r} needs the role admin in namespace {namespace!r} to {purpose}")
    return forbidden(
        f"user {actor.user!r} may not act as {lacking.role} in namespace {namespace!r}; check the spelling of the "
        "role. If it is right, the user needs a token for that namespace, and "
        f"`themis-admin grant USER {lacking.role} --namespace {namespace} --act-as`"
    )


def event_of(call: Call) -> AccessEvent:
    """Describe a call as an event of the kind administration."""
    return AccessEvent(
        "administration",
        call.principal.user,
        call.principal.token_id,
        operation=call.operation.operation_id,
        target=call.redacted_target(),
        address=call.request.origin.address,
        request_id=call.request_id,
        acting=call.principal.acting,
    )
