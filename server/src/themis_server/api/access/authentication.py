"""Authentication: finds the principal of a request.

The first of these that a request has decides: the principal on whose behalf a child process of the node connected, the
Authorization header, the client certificate of a user, a token in the password parameter of InfluxDB 1. The
operations that run a saved query also accept a query token.
"""

from __future__ import annotations

import base64
import hmac
from collections.abc import Awaitable, Callable, Mapping
from typing import Any, Final, TypeAlias

from aiohttp.hdrs import AUTHORIZATION

from themis_server.api.messages.request import Request
from themis_server.gateway.request.access import AccessControl
from themis_server.security.names import InvalidName, certificate_name
from themis_server.security.rights import NOBODY, Principal
from themis_server.security.tokens import (
    API_TOKEN_PREFIX,
    QUERY_TOKEN_PREFIX,
    SESSION_PREFIX,
    TokenRefused,
    id_of_hash,
    token_hash,
)

TokenVerifier: TypeAlias = Callable[[str], Awaitable[Principal | None]]
"""Returns the principal of a token; None if it is unknown or not of its kind. May raise TokenRefused to say why."""

_CACHED_MAX: Final = 4096


class Authenticator:
    """Identifies callers. Whether a principal is still valid is for `AccessControl` to say. Event loop only."""

    def __init__(self, access: AccessControl, cluster: str) -> None:
        """`cluster` is the name that client certificates must have."""
        self._access = access
        self._records = access.records
        self._cluster = cluster
        self._by_header: dict[str, Principal] = {}
        self.generation = 0
        """Grows with each `forget`."""
        self.verifiers: list[TokenVerifier] = [self._verify_stored]

    def known(self, request: Request) -> Principal:
        """Return the principal that these credentials had before; `NOBODY` if `identify` has to find out."""
        origin = request.origin
        if origin.delegate is not None:
            return origin.delegate
        header = request.headers.get(AUTHORIZATION)
        return origin.certified if header is None else self._by_header.get(header, NOBODY)

    async def identify(self, request: Request, password_parameter: str = "") -> Principal:
        """Return the principal of a request; `NOBODY` without valid credentials. Raises TokenRefused."""
        principal = self.known(request)
        if request.origin.delegate is None and not self._access.is_valid(principal):
            header = request.headers.get(AUTHORIZATION)
            principal = await (self._from_certificate(request) if header is None else self._from_header(header))
            if password_parameter and header is None and principal == NOBODY:
                principal = await self._from_header(f"Bearer {password_parameter}")
        return principal if self._access.is_valid(principal) else NOBODY

    async def identify_for_saved_query(self, request: Request, parameter: str) -> Principal:
        """Like `identify`, but accept a query token. It is never cached, or `known` would admit it to any operation."""
        token = parameter or _token_in(request.headers.get(AUTHORIZATION, ""))
        if not token.startswith(QUERY_TOKEN_PREFIX):
            if parameter:
                raise TokenRefused("a URL may hold only a token for one saved query; send others in Authorization")
            return await self.identify(request)
        principal = await self._look_up(token)
        if principal is None or not self._access.is_valid(principal):
            raise TokenRefused("the token is unknown, expired or revoked; create a new one for the saved query")
        return principal

    def forget(self) -> None:
        """Verify every token again at its next use."""
        self.generation += 1
        self._by_header.clear()

    async def of_token(self, token: str) -> Principal:
        """Return the principal of a token that came without HTTP, valid or not. Raises TokenRefused."""
        return await self._from_header(f"Bearer {token}")

    async def _from_header(self, header: str) -> Principal:
        token = _token_in(header)
        for verify in self.verifiers:
            if (principal := await verify(token)) is not None:
                if len(self._by_header) >= _CACHED_MAX:
                    self._by_header.clear()
                self._by_header[header] = principal
                return principal
        return NOBODY

    async def _verify_stored(self, token: str) -> Principal | None:
        if token.startswith(QUERY_TOKEN_PREFIX):
            raise TokenRefused("this token only fetches the rows of its saved query; use an API token")
        return await self._look_up(token) if token.startswith((API_TOKEN_PREFIX, SESSION_PREFIX)) else None

    async def _look_up(self, token: str) -> Principal | None:
        digest = token_hash(token)
        token_id = id_of_hash(digest)
        if token_id not in self._records.tokens:
            await self._access.catch_up()
        record = self._records.tokens.get(token_id)
        if record is None or not hmac.compare_digest(record.sha256, digest):
            return None
        return Principal(record.user, record.user_id, token_id)

    async def _from_certificate(self, request: Request) -> Principal:
        certificate = None if request.transport is None else request.transport.get_extra_info("peercert")
        request.origin.certified = await self.of_certificate(certificate)
        return request.origin.certified

    async def of_certificate(self, certificate: Mapping[str, Any] | None) -> Principal:
        """Return the user that a verified client certificate names, or `NOBODY`."""
        try:
            holder = certificate_name(certificate or {})
        except InvalidName:
            return NOBODY
        if holder.kind != "client" or holder.cluster != self._cluster:
            return NOBODY
        if holder.name not in self._records.users:
            await self._access.catch_up()
        user = self._records.users.get(holder.name)
        return NOBODY if user is None else Principal(holder.name, user.id)


def _token_in(header: str) -> str:
    """Return the token in an Authorization header, or "". InfluxDB's clients use `Token`, or a Basic password."""
    scheme, _, value = header.partition(" ")
    scheme, value = scheme.lower(), value.strip()
    if scheme == "basic":
        try:
            value = base64.b64decode(value, validate=True).decode()
        except ValueError:
            return ""
    elif scheme not in ("bearer", "token"):
        return ""
    return value if scheme == "bearer" else value.rpartition(":")[2]  # InfluxDB 1.8 has `Token user:password`
