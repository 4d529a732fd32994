"""Decides who a connection is, by the rules of the HTTP port. The password is a token."""

from __future__ import annotations

import socket
from collections.abc import Awaitable, Callable, Mapping
from http import HTTPStatus
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from themis_server.api.access.authentication import Authenticator
from themis_server.api.postgres import errors
from themis_server.api.postgres.errors import FatalError
from themis_server.config import Http
from themis_server.errors import ThemisServerError
from themis_server.gateway.request.access import AccessControl, AccessEvent, RequestOrigin, current_request
from themis_server.portability import is_from_owner
from themis_server.security.rights import NOBODY, Principal
from themis_server.security.tokens import TokenRefused
from themis_server.sql.sessions import OPERATION

_DEFAULT_NAMESPACE: Final = "default"
_NOT_A_TOKEN: Final = (
    "the password is not a valid token; give an API token, as `themis-admin token create --user NAME` prints it"
)


class Peer(NamedTuple):
    """What the transport tells of a client."""

    socket: socket.socket
    address: str
    has_tls: bool
    certificate: Mapping[str, Any] | None


class Login(NamedTuple):
    """A client that has got in."""

    principal: Principal
    address: str
    generation: int
    """Of the authenticator."""


class Logins:
    """Its methods raise `FatalError`."""

    def __init__(
        self, http: Http, access: AccessControl, authenticator: Authenticator, has_namespace: Callable[[str], bool]
    ) -> None:
        self._http, self._access, self._authenticator = http, access, authenticator
        self._has_namespace = has_namespace

    async def identify(self, peer: Peer, user: str, ask_password: Callable[[], Awaitable[str]]) -> Login:
        """Find who connects. A password cannot be optional, so a certificate counts if `user` is its holder."""
        access = self._access
        # It holds in whatever mode the session lives to see.
        is_untrusted = self._http.trusts_only_owner and not is_from_owner(peer.socket)
        principal = await self._authenticator.of_certificate(peer.certificate)
        if principal.user != user or not access.is_valid(principal):
            principal = NOBODY
            if access.is_enforced or is_untrusted:
                principal = await self._by_password(peer, ask_password)
        if principal.user:
            self._report(peer.address, AccessEvent("login", principal.user, principal.token_id))
        elif access.records.mode == "observe":
            self._report(peer.address, AccessEvent("would_refuse", ""))
        return Login(replace(principal, is_untrusted=is_untrusted), peer.address, self._authenticator.generation)

    async def _by_password(self, peer: Peer, ask_password: Callable[[], Awaitable[str]]) -> Principal:
        if not (peer.has_tls or self._http.loopback):
            raise FatalError(errors.NOT_AUTHORIZED, "a token is accepted only over TLS; the node needs http.tls_cert")
        try:
            principal = await self._authenticator.of_token(await ask_password())
        except TokenRefused as refusal:
            reason = str(refusal)
        else:
            if self._access.is_valid(principal):
                return principal
            reason = _NOT_A_TOKEN
        self._report(peer.address, AccessEvent("refused", "", status=HTTPStatus.UNAUTHORIZED.value))
        raise FatalError("28P01", reason)

    def _report(self, address: str, event: AccessEvent) -> None:
        self._access.report(event._replace(operation=OPERATION, address=address))

    async def enter(self, login: Login, namespace: str) -> None:
        """Require a namespace that the client may use. One that it may not is as absent."""
        current_request.set(RequestOrigin(login.principal, OPERATION, "", login.address, ""))
        absent = FatalError("3D000", f'database "{namespace[:64]}" does not exist; name a namespace that you may use')
        try:
            await self._access.require(login.principal, "use", namespace)
        except ThemisServerError:
            raise absent from None
        if namespace != _DEFAULT_NAMESPACE and not self._has_namespace(namespace):
            await self._access.catch_up()
            if not self._has_namespace(namespace):
                raise absent

    def check(self, login: Login) -> None:
        """Require that a client would still get in."""
        principal = login.principal
        if not self._access.enforces(principal):
            return
        if not self._access.is_valid(principal):
            why = "its credentials have expired or were revoked" if principal.user else "access is now enforced"
        elif principal.external is not None and login.generation != self._authenticator.generation:
            why = "the OIDC provider has withdrawn a signing key"
        else:
            return
        event = AccessEvent("refused", principal.user, principal.token_id, status=HTTPStatus.UNAUTHORIZED.value)
        self._report(login.address, event)
        raise FatalError(errors.NOT_AUTHORIZED, f"the session ends, because {why}; connect with a valid token")
