"""The public endpoints that a login page needs: how one can log in, and the end of a login at an OIDC provider."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.oidc_logins import OidcLogins
from themis_server.admin.oidc_provider import ProviderError
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.config import Config
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.access import AccessRecords

_encode: Final = msgspec.json.Encoder().encode
_login: Final = msgspec.json.Decoder(models.OidcLogin)


class OidcHandlers:
    """Serves the login page. `logins` is None unless `oidc.client_id` is set."""

    def __init__(self, config: Config, records: AccessRecords, logins: OidcLogins | None) -> None:
        self._settings = config.oidc
        self._strict_json = config.limits.strict_json
        self._records = records
        self._logins = logins

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"getLoginMethods": self.login_methods, "logInWithOidc": self.log_in}

    async def login_methods(self, call: Call) -> Response:
        """Describe the mode and the provider. It answers while the provider is down, since passwords still work."""
        call.query()
        client = None
        if self._logins is not None:
            settings = self._settings
            scope = " ".join(dict.fromkeys(["openid", *settings.scopes]))
            client = models.OidcClient(issuer=settings.issuer, client_id=settings.client_id, scope=scope)
            try:
                endpoint = (await self._logins.provider.login_endpoints()).authorization_endpoint
                client = msgspec.structs.replace(client, authorization_endpoint=endpoint)
            except ProviderError as error:
                client = msgspec.structs.replace(client, problem=str(error))
        return Response(200, _encode(models.LoginMethods(mode=call.access_mode(), oidc=client)))

    async def log_in(self, call: Call) -> Response:
        """Exchange an authorization code for a token."""
        call.query()
        body = decode_body(_login, await call.body(), strict=self._strict_json)
        if self._logins is None:
            detail = "this node has no oidc.client_id; log in with a password"
            raise ThemisServerError(ErrorCode.LOGIN_FAILED, detail)
        address = call.request.origin.address
        token, principal = await self._logins.log_in(body.code, body.code_verifier, body.redirect_uri, address)
        expires_at = time_of(int(self._records.rights(principal).expires_ms))
        return Response(200, _encode(models.OidcToken(token=token, user=principal.user, expires_at=expires_at)))
