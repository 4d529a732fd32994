"""Decides who a connection is, by the rules of the HTTP port. The password is a token."""

from __future__ import annotations

import socket
from collections.abc import Awaitable, Callable, Mapping
from http import HTTPStatus
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from themis_server.api.authentication import Authenticator
from themis_server.api.postgres import errors
from themis_server.api.postgres.errors import FatalError
from themis_server.config import Http
from themis_server.errors import ThemisServerError
from themis_server.gateway.request.access import AccessControl, AccessEvent, RequestLabel, current_request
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


class Logins:
    """Its methods raise `FatalError`."""

    def __init__(
        self, http: Http, access: AccessControl, authenticator: Authenticator, has_namespace: Callable[[str], bool]
    ) -> None:
        self._http, self._access, self._authenticator = http, access, authenticator
        self._has_namespace = has_namespace

    async def identify(self, peer: Peer, ask_password: Callable[[], Awaitable[str]]) -> Principal:
        """Return the principal of a connection. A password cannot be optional, so it is asked only where needed."""
        access = self._access
        # It holds in whatever mode the session lives to see.
        is_untrusted = self._http.trusts_only_owner and not is_from_owner(peer.socket)
        principal = await self._authenticator.of_certificate(peer.certificate)
        if not access.is_valid(principal):
            principal = NOBODY
            if access.is_enforced or is_untrusted:
                principal = await self._by_password(peer, ask_password)
        if principal.user:
            self._report(peer, AccessEvent("login", principal.user, principal.token_id))
        elif access.records.mode == "observe":
            self._report(peer, AccessEvent("would_refuse", ""))
        return replace(principal, is_untrusted=is_untrusted)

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
        self._report(peer, AccessEvent("refused", "", status=HTTPStatus.UNAUTHORIZED.value))
        raise FatalError("28P01", reason)

    def _report(self, peer: Peer, event: AccessEvent) -> None:
        self._access.report(event._replace(operation=OPERATION, address=peer.address))

    async def enter(self, peer: Peer, principal: Principal, namespace: str) -> None:
        """Require a namespace that the principal may use. One that it may not is as absent."""
        current_request.set(RequestLabel(principal, OPERATION, "", peer.address, ""))
        absent = FatalError("3D000", f'database "{namespace[:64]}" does not exist; name a namespace, such as default')
        try:
            await self._access.require(principal, "use", namespace)
        except ThemisServerError:
            raise absent from None
        if namespace != _DEFAULT_NAMESPACE and not self._has_namespace(namespace):
            await self._access.catch_up()
            if not self._has_namespace(namespace):
                raise absent

    def check(self, principal: Principal, address: str) -> None:
        """Require that a principal would still get in."""
        if self._access.enforces(principal) and not self._access.is_valid(principal):
            event = AccessEvent("refused", principal.user, principal.token_id, status=HTTPStatus.UNAUTHORIZED.value)
            self._access.report(event._replace(operation=OPERATION, address=address))
            why = "its credentials have expired or were revoked" if principal.user else "access is now enforced"
            raise FatalError(errors.NOT_AUTHORIZED, f"the session ends, because {why}; connect with a valid token")
