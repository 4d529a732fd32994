"""Completes the console's login at an OpenID Connect provider (authorization code with PKCE).

The node exchanges the code, so the console's page needs no connection to the provider. It keeps no state: the console
then sends the ID token like any other.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from themis_server.admin.oidc_provider import OidcProvider, ProviderError
from themis_server.admin.passwords import FailureLimit, client_of
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, too_many_requests
from themis_server.gateway.request.access import AccessControl, AccessEvent
from themis_server.observability.log import get_logger
from themis_server.security.rights import Principal
from themis_server.security.tokens import TokenRefused

if TYPE_CHECKING:
    from themis_server.admin.oidc_tokens import OidcTokens

FAILURES_MAX: Final = 30
"""Per minute, from one address. Anybody may ask for a login, and each is a request to the provider."""
WAITING_MAX: Final = 16

_log = get_logger(__name__).limited()


class OidcLogins:
    """The logins at one provider. Event loop only."""

    def __init__(self, provider: OidcProvider, tokens: OidcTokens, access: AccessControl, clock: Clock) -> None:
        self.provider = provider
        self._tokens = tokens
        self._access = access
        self._failures = FailureLimit(FAILURES_MAX, clock, "failed logins")
        self._waiting = 0

    async def log_in(self, code: str, code_verifier: str, redirect_uri: str, address: str) -> tuple[str, Principal]:
        """Return the ID token for a code, and its principal.

        Raises:
            ThemisServerError: login_failed, oidc_unavailable or too_many_requests.
        """
        self._failures.check(client_of(address))
        if self._waiting >= WAITING_MAX:
            raise too_many_requests(f"too many logins are waiting for the provider (limit {WAITING_MAX}); retry later")
        self._waiting += 1
        try:
            token, principal = await self._exchange(code, code_verifier, redirect_uri)
        except (TokenRefused, ProviderError) as error:
            self._failures.count(client_of(address))
            self._access.report(AccessEvent("login_failed", "", address=address))
            _log.warning("oidc.login.failed", why=str(error))
            kind = ErrorCode.LOGIN_FAILED if isinstance(error, TokenRefused) else ErrorCode.OIDC_UNAVAILABLE
            raise ThemisServerError(kind, str(error)) from None
        finally:
            self._waiting -= 1
        self._access.report(AccessEvent("login", principal.user, address=address))
        return token, principal

    async def _exchange(self, code: str, code_verifier: str, redirect_uri: str) -> tuple[str, Principal]:
        token = await self.provider.exchange(code, code_verifier, redirect_uri)
        principal = await self._tokens.verify(token, is_login=True)
        if principal is None:
            raise TokenRefused("the provider's ID token is not a signed JWT; turn off its encryption")
        return token, principal
