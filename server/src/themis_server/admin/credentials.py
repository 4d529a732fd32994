"""Issues, lists and revokes sessions and API tokens. The cluster stores only their hashes."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

import msgspec

from themis_server.admin.passwords import PasswordHasher
from themis_server.admin.saved_query_access import SavedQueryAccess
from themis_server.admin.users import Users, failed_login, over_limit, wrong_password
from themis_server.clock import Clock, RetentionClock
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.access import AccessEvent
from themis_server.metadata.catalog.access import CHANGED, TOKENS, TokenRecord, UserRecord
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.stores.limits import batches
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.observability.log import get_logger
from themis_server.security.passwords import is_same_password
from themis_server.security.rights import ALL, Principal, QueryScope, Scope
from themis_server.security.tokens import (
    API_TOKEN_PREFIX,
    QUERY_TOKEN_PREFIX,
    SESSION_PREFIX,
    id_of_hash,
    new_secret,
    token_hash,
)

SESSION_S: Final = 12 * 3600
TOKEN_DEFAULT_S: Final = 90 * 86_400
TOKENS_MAX: Final = 100
"""API tokens per user."""
SESSIONS_MAX: Final = 256
"""Per user; one more ends the oldest."""
_KEPT_MS: Final = 86_400_000
"""How long an expired token is kept. Deleting it stops the queries that it began."""
_SWEEP_S: Final = 60.0
_DELETES_MAX: Final = 100
"""Along with one new token."""

_log = get_logger(__name__).limited()


class Issued(NamedTuple):
    """A new session or API token, with the secret that is shown once."""

    token_id: str
    secret: str
    record: TokenRecord


class Credentials:
    """The sessions and API tokens of the cluster. Methods raise `ThemisServerError`. Event loop only."""

    def __init__(
        self, gateway: Gateway, users: Users, hasher: PasswordHasher, clock: Clock, retention_clock: RetentionClock
    ) -> None:
        self._gateway = gateway
        self._access = gateway.access
        self._records = gateway.access.records
        self._confirm = gateway.catalog_sync.confirm_access
        self._users = users
        self._hasher = hasher
        self._now_ms = clock.unix_ms
        self._retention_clock = retention_clock
        self._issuing = asyncio.Lock()

    async def log_in(self, name: str, password: str, address: str, new_password: str | None = None) -> Issued:
        """Exchange a password for a session, after replacing it if there is a `new_password`."""
        try:
            await self._confirm()
        except ThemisServerError as error:
            detail = f"nobody can log in now, although existing sessions and API tokens work: {error.detail}"
            raise ThemisServerError(error.code, detail, **error.fields) from None
        user = self._records.users.get(name)
        stored = None if user is None else user.password
        is_right = await self._hasher.verify(password, stored, name, address)
        if not is_right and new_password is not None:  # a retry, after the first attempt replaced the password
            is_right, new_password = await self._hasher.verify(new_password, stored, name, address), None
        if not is_right or user is None or stored is None:
            self._access.report(failed_login(self._records, name, address))
            raise wrong_password()
        if user.must_change_password and (new_password is None or is_same_password(password, new_password)):
            self._access.report(failed_login(self._records, name, address))
            detail = "this is a one-time password; log in again with a different new_password (themis-admin login)"
            raise ThemisServerError(ErrorCode.PASSWORD_CHANGE_REQUIRED, detail)
        if new_password is not None:
            stored = await self._users.replace_password(name, stored, new_password)
            self._access.report(
                AccessEvent("administration", name, operation="setPassword", address=address, status=200)
            )
        async with self._issuing:
            sessions = [token_id for token_id, token in self._valid(name).items() if token.is_session]
            surplus = sessions[: max(len(sessions) + 1 - SESSIONS_MAX, 0)][:_DELETES_MAX]
            issued = self._new(SESSION_PREFIX, name, user, self._now_ms() + SESSION_S * 1000)
            issued = issued._replace(record=msgspec.structs.replace(issued.record, password_salt=stored.salt))
            await self._commit([_put(issued), *[Delete(TOKENS + token_id) for token_id in surplus]])
        self._access.report(AccessEvent("login", name, issued.token_id, address=address))
        return issued

    async def log_out(self, caller: Principal) -> None:
        """End the caller's session."""
        token = self._records.tokens.get(caller.token_id)
        if token is None or not token.is_session:
            detail = "the request has no session to end; an API token is revoked by its id"
            raise ThemisServerError(ErrorCode.TOKEN_NOT_FOUND, detail)
        await self._commit([Delete(TOKENS + caller.token_id)])

    async def create(self, caller: Principal, name: str, ttl_s: int | None, scope: Scope, description: str) -> Issued:
        """Create an API token for a user: the caller, or any if the caller is the cluster's admin."""
        if scope.query is not None:
            scope = Scope(scope.namespaces, True, await self._pinned(caller, scope.namespaces[0], scope.query))
        async with self._issuing:
            await self._confirm()
            self._check_manages(caller, name)
            user = self._users.get(name)
            _require_roles(name, user, scope)
            if sum([not token.is_session for token in self._valid(name).values()]) >= TOKENS_MAX:
                raise over_limit(f"user {name!r} has too many API tokens", TOKENS_MAX)
            prefix = API_TOKEN_PREFIX if scope.query is None else QUERY_TOKEN_PREFIX
            issued = self._new(prefix, name, user, self._expiry_ms(caller, ttl_s))
            issued = issued._replace(
                record=msgspec.structs.replace(issued.record, scope=scope, description=description)
            )
            await self._commit([_put(issued), *self._expired_surplus(name)])
        return issued

    async def _pinned(self, caller: Principal, namespace: str, query: QueryScope) -> QueryScope:
        """Bind the scope of a new token to its saved query as that is now."""
        await self._access.require(caller, "use", namespace)
        await self._gateway.catalog_sync.confirm_all()
        catalog = self._gateway.catalog_sync.catalog
        catalog.namespace(namespace)
        saved = catalog.queries.get(namespace, query.name).record
        if not SavedQueryAccess(self._access, catalog, caller, namespace).sees(saved):
            raise catalog.queries.not_found(namespace, query.name)
        for at, parameter in enumerate(query.parameters):
            if (problem := saved.why_not_settable(parameter)) is not None:
                raise ThemisServerError(ErrorCode.INVALID_BODY, problem, pointer=f"/query_parameters/{at}")
        return msgspec.structs.replace(query, digest=saved.digest)

    def _expired_surplus(self, name: str) -> list[Delete]:
        """Return deletes for a user's expired tokens beyond the limit, or short-lived ones would fill the metadata."""
        now_ms = self._retention_clock.unix_ms()
        expired = sorted(
            (token.expires_ms, token_id)
            for token_id, token in self._records.tokens.items()
            if token.user == name and token.expires_ms <= now_ms
        )
        return [Delete(TOKENS + token_id) for _, token_id in expired[:-TOKENS_MAX][:_DELETES_MAX]]

    def _expiry_ms(self, caller: Principal, ttl_s: int | None) -> int:
        """Return when a new token expires. An API token must not prolong itself through another."""
        wanted_ms = self._now_ms() + (ttl_s or TOKEN_DEFAULT_S) * 1000
        own = self._records.tokens.get(caller.token_id)
        if own is None or own.is_session or wanted_ms <= own.expires_ms or self._access.allows(caller, "admin", ALL):
            return wanted_ms
        if ttl_s is not None:
            raise forbidden("a token cannot create one that outlives it; choose a shorter ttl_s, or log in")
        return own.expires_ms

    async def listing(self, caller: Principal, name: str | None) -> dict[str, TokenRecord]:
        """Return the valid tokens of a user by id, oldest first. Without a name: all that the caller manages."""
        await self._confirm()
        if name is None and not self._access.allows(caller, "admin", ALL):
            if caller.external is not None:
                return {}
            name = caller.user
        if name is not None:
            self._check_manages(caller, name)
            self._users.get(name)
        return self._valid(name)

    async def revoke(self, caller: Principal, token_id: str) -> TokenRecord:
        """Revoke a session or an API token, and return it; one that the caller does not manage looks absent."""
        await self._confirm()
        token = self._valid(None).get(token_id)
        if token is None or not (
            token_id == caller.token_id
            or self._users.is_self(caller, token.user)
            or self._access.admits(caller, "admin", ALL)
        ):
            raise ThemisServerError(ErrorCode.TOKEN_NOT_FOUND, f"there is no token with the id {token_id}")
        await self._users.revoke_token(token_id)
        return token

    async def sweep(self, is_controller: Callable[[], bool]) -> None:
        """Periodically delete the records of tokens that have ended, until canceled."""
        while True:
            await asyncio.sleep(_SWEEP_S)
            if is_controller():
                try:
                    await self.delete_ended()
                except ThemisServerError as error:
                    _log.warning("access.sweep.failed", why=str(error))

    async def delete_ended(self) -> None:
        """Delete the records of tokens that have long expired, or ended with their user or password."""
        records, kept_ms = self._records, self._retention_clock.unix_ms() - _KEPT_MS
        ended = [
            Delete(TOKENS + token_id)
            for token_id, token in records.tokens.items()
            if token.expires_ms <= kept_ms or records.holder(token) is None
        ]
        for batch in batches(ended):
            await self._commit(batch)

    def _check_manages(self, caller: Principal, name: str) -> None:
        if not self._users.is_self(caller, name):
            self._access.check(caller, "admin", ALL)

    def _valid(self, name: str | None) -> dict[str, TokenRecord]:
        records, now_ms = self._records, self._now_ms()
        found = [
            (token_id, token)
            for token_id, token in records.tokens.items()
            if name in (None, token.user) and now_ms < token.expires_ms and records.holder(token) is not None
        ]
        return dict(sorted(found, key=lambda pair: pair[1].created_ms))

    def _new(self, prefix: str, name: str, user: UserRecord, expires_ms: int) -> Issued:
        secret = new_secret(prefix)
        digest = token_hash(secret)
        return Issued(id_of_hash(digest), secret, TokenRecord(digest, name, user.id, self._now_ms(), expires_ms))

    async def _commit(self, ops: Sequence[Put | Delete]) -> None:
        await self._gateway.catalog_sync.catalog.commit({}, [*ops, Put(CHANGED, b"{}")], NO_EXTRAS)


def _require_roles(name: str, user: UserRecord, scope: Scope) -> None:
    """Refuse a token for a namespace in which it could do nothing."""
    held = {grant.namespace for grant in user.grants if grant.role != "operator"}
    if lacking := [namespace for namespace in scope.namespaces if held.isdisjoint((namespace, ALL))]:
        detail = (
            f"user {name!r} has no role in the namespace {lacking[0]!r}, so the token could do nothing there; "
            "grant one first, or leave the namespace out"
        )
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/namespaces")


def _put(issued: Issued) -> Put:
    return Put(TOKENS + issued.token_id, msgspec.json.encode(issued.record))
