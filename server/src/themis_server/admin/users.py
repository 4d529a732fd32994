"""Changes users, grants and the access mode. Each change checks its caller against the state that it replaces."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from themis_server.admin.passwords import PasswordHasher
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.access import AccessEvent
from themis_server.metadata.catalog.access import (
    CHANGED,
    GRANTS_MAX,
    MODE,
    MODE_CHANGED,
    REMOVED,
    TOKENS,
    USERS,
    USERS_MAX,
    AccessRecords,
    Mode,
    UserRecord,
)
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.observability.redaction import redact_text
from themis_server.security.admin_files import ADMIN
from themis_server.security.passwords import PasswordHash
from themis_server.security.rights import ALL, CLUSTER_ADMIN, UNSCOPED, Grant, Principal
from themis_server.security.roles import PREDEFINED

RESET_ADMIN: Final = "resetAdmin"
"""The operation in the audit log for `reset_admin`, which is none of the API."""
_ID_BYTES: Final = 8

_encode: Final = msgspec.json.Encoder().encode


class Users:
    """The users of the cluster. Methods raise `ThemisServerError`. Event loop only."""

    def __init__(self, gateway: Gateway, hasher: PasswordHasher, clock: Clock, *, has_certificates: bool) -> None:
        """`has_certificates`: whether clients present certificates, so that a user needs no password or token."""
        self._gateway = gateway
        self._access = gateway.access
        self._records = gateway.access.records
        self._hasher = hasher
        self._clock = clock
        self._has_certificates = has_certificates
        self._changing = asyncio.Lock()

    def get(self, name: str) -> UserRecord:
        """Return a user, or raise user_not_found."""
        user = self._records.users.get(name)
        if user is None:
            raise ThemisServerError(ErrorCode.USER_NOT_FOUND, f"there is no user {redact_text(name)!r}")
        return user

    def is_self(self, caller: Principal, name: str) -> bool:
        """Whether the caller is this user, with credentials that are not narrowed and so may manage others."""
        return caller.user == name and self._access.is_valid(caller) and self._records.rights(caller).scope == UNSCOPED

    async def create(self, caller: Principal, name: str, password: str | None) -> UserRecord:
        """Create a user without grants."""
        hashed = None if password is None else await self._hasher.hash(password)
        user = UserRecord(secrets.token_hex(_ID_BYTES), self._clock.unix_ms(), hashed)

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", ALL)
            if name in self._records.users:
                raise ThemisServerError(ErrorCode.USER_EXISTS, f"the user {name!r} already exists")
            if len(self._records.users) >= USERS_MAX:
                raise over_limit("the cluster has too many users", USERS_MAX)
            return [Put(USERS + name, _encode(user))]

        await self.change(plan)
        return user

    async def remove(self, caller: Principal, name: str) -> None:
        """Remove a user, which ends its sessions and tokens."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", ALL)
            if CLUSTER_ADMIN in self.get(name).grants and self._access.is_enforced:
                self._require_admin(besides=name)
            return [Delete(USERS + name), Put(REMOVED + name, b"{}")]

        await self.change(plan)

    async def set_password(
        self, caller: Principal, name: str, password: str, current: str | None, address: str
    ) -> None:
        """Set a password, which ends the user's sessions. Users who set their own must give the `current` one."""
        is_own = current is not None and self.is_self(caller, name)
        if not is_own:
            if self.is_self(caller, name) and not self._access.allows(caller, "admin", ALL):
                raise forbidden("give current_password to change your own password")
            await self._access.require(caller, "admin", ALL)
        await self._gateway.catalog_sync.confirm_access()
        before = self.get(name).password
        if current is not None and not await self._hasher.verify(current, before, name, address):
            self._access.report(failed_login(self._records, name, address))
            raise forbidden("current_password is wrong")
        hashed = await self._hasher.hash(password)

        def plan() -> list[Put | Delete]:
            if not (is_own and self.is_self(caller, name) and self.get(name).password == before):
                self._access.check(caller, "admin", ALL)
            return [self._with_password(name, hashed)]

        await self.change(plan)

    async def replace_password(self, name: str, verified: PasswordHash, password: str) -> PasswordHash:
        """Replace a password that the caller has just proved to know. Of concurrent calls only one succeeds."""
        hashed = await self._hasher.hash(password)

        def plan() -> list[Put | Delete]:
            user = self._records.users.get(name)
            if user is None or user.password != verified:
                raise wrong_password()
            return [self._with_password(name, hashed)]

        await self.change(plan)
        return hashed

    async def reset_admin(self, password: str, *, enforce: bool, is_one_time: bool = True) -> None:
        """Make `admin` an admin of all namespaces with a new password, for the owner of a data directory."""
        hashed = await self._hasher.hash(password)
        new = UserRecord(secrets.token_hex(_ID_BYTES), self._clock.unix_ms())

        def plan() -> list[Put | Delete]:
            user = self._records.users.get(ADMIN, new)
            grants = tuple(sorted({*user.grants, CLUSTER_ADMIN}))
            user = msgspec.structs.replace(user, password=hashed, grants=grants, must_change_password=is_one_time)
            return [Put(USERS + ADMIN, _encode(user))]

        await self.change(plan, "enforced" if enforce else None)
        self._access.report(AccessEvent("administration", ADMIN, operation=RESET_ADMIN, status=200))

    def _with_password(self, name: str, hashed: PasswordHash) -> Put:
        user = msgspec.structs.replace(self.get(name), password=hashed, must_change_password=False)
        return Put(USERS + name, _encode(user))

    async def grant(self, caller: Principal, name: str, grant: Grant) -> None:
        """Add a grant, unless the user has it. The namespace of a predefined role need not exist yet."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", grant.namespace)
            if grant.role not in PREDEFINED and grant.role not in self._records.roles.get(grant.namespace, {}):
                raise role_not_found(grant.namespace, grant.role)
            grants = {*self.get(name).grants, grant}
            if len(grants) > GRANTS_MAX:
                raise over_limit(f"user {name!r} has too many grants", GRANTS_MAX)
            return [self._with_grants(name, grants)]

        await self.change(plan)

    async def revoke(self, caller: Principal, name: str, grant: Grant) -> None:
        """Remove a grant."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", grant.namespace)
            grants = set(self.get(name).grants)
            if grant not in grants:
                detail = f"user {name!r} has no grant of the role {grant.role} in {grant.namespace!r}"
                if msgspec.structs.replace(grant, act_as=not grant.act_as) in grants:
                    detail += f" {'with' if grant.act_as else 'without'} act_as; it has the other kind"
                raise ThemisServerError(ErrorCode.GRANT_NOT_FOUND, detail)
            if grant == CLUSTER_ADMIN and self._access.is_enforced:
                self._require_admin(besides=name)
            return [self._with_grants(name, grants - {grant})]

        await self.change(plan)

    def _with_grants(self, name: str, grants: set[Grant]) -> Put:
        return Put(USERS + name, _encode(self.get(name).with_grants(grants, self._clock.unix_ms())))

    async def set_attributes(self, caller: Principal, name: str, attributes: str) -> None:
        """Replace the attributes of a user, which are a JSON object."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", ALL)
            return [Put(USERS + name, _encode(msgspec.structs.replace(self.get(name), attributes=attributes)))]

        await self.change(plan)

    async def set_mode(self, caller: Principal, mode: Mode) -> None:
        """Set the access mode of the cluster."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", ALL)
            if mode == "enforced":
                self._require_admin()
            return []

        await self.change(plan, mode)

    async def revoke_token(self, token_id: str) -> None:
        """Delete a token, unless it is the last way in for an admin. The caller has checked who may do so."""

        def plan() -> list[Put | Delete]:
            if self._access.is_enforced and self._has_admin():
                self._require_admin(without_token=token_id)
            return [Delete(TOKENS + token_id)]

        await self.change(plan)

    def _require_admin(self, besides: str = "", without_token: str = "") -> None:
        if not self._has_admin(besides, without_token):
            remedy = (
                "create another token for this admin, or set a password"
                if without_token
                else "give a user who has a password or a token the role admin in '*'"
            )
            raise ThemisServerError(ErrorCode.ADMIN_REQUIRED, f"nobody could manage the cluster: first {remedy}")

    def _has_admin(self, besides: str = "", without_token: str = "") -> bool:
        """Whether an admin of all namespaces can get in."""
        records, now_ms = self._records, self._clock.unix_ms()
        with_token = {
            token.user
            for token_id, token in records.tokens.items()
            if token_id != without_token
            and token.scope == UNSCOPED
            and now_ms < token.expires_ms
            and records.holder(token) is not None
        }
        for name, user in records.users.items():
            can_enter = self._has_certificates or user.password is not None or name in with_token
            if name != besides and CLUSTER_ADMIN in user.grants and can_enter:
                return True
        return False

    async def change(
        self, plan: Callable[[], Sequence[Put | Delete]], mode: Mode | None = None, *, namespace: str = ""
    ) -> None:
        """Commit what `plan` returns, provided that no user, role, grant, mode or `namespace` has changed meanwhile."""
        catalog_sync, records = self._gateway.catalog_sync, self._records

        async def attempt() -> None:
            await (catalog_sync.confirm_all() if namespace else catalog_sync.confirm_access())
            ops = [*plan(), Put(MODE, _encode(mode or records.mode)), Put(CHANGED, b"{}")]
            if mode not in (None, records.mode) and catalog_sync.catalog.by_id:
                ops.append(Put(MODE_CHANGED, _encode(self._clock.unix_ms())))
            compares = {MODE: records.revision}
            if namespace:
                compares[namespace_key(namespace)] = catalog_sync.catalog.namespace(namespace).revision
            await catalog_sync.catalog.commit(compares, ops, NO_EXTRAS)

        async with self._changing:
            await retry_conflicts(attempt)


def over_limit(problem: str, limit: int) -> ThemisServerError:
    """Return the error for too many users, grants or tokens."""
    return ThemisServerError(ErrorCode.ACCESS_LIMIT, f"{problem} (limit {limit:,}); remove some", limit=limit)


def role_not_found(namespace: str, name: str) -> ThemisServerError:
    """Return the error for a missing custom role."""
    detail = f"there is no custom role {redact_text(name)!r} in namespace {namespace!r}; see `themis-admin role list`"
    return ThemisServerError(ErrorCode.ROLE_NOT_FOUND, detail)


def wrong_password() -> ThemisServerError:
    """Return the error of a failed login."""
    return ThemisServerError(ErrorCode.LOGIN_FAILED, "the user name or the password is wrong")


def failed_login(records: AccessRecords, name: str, address: str) -> AccessEvent:
    """Return the event for a failed login. An unknown name is left out: it may be a password in the wrong field."""
    return AccessEvent("login_failed", name if name in records.users else "", address=address)
