"""The node's client of an OpenID Connect provider: discovery, signing keys, and the exchange of a login's code.

Keys are fetched in the background, so a token with a known key never waits for the provider, and they are kept while
it is down. An unknown key causes a fetch, but not more often than every `FETCH_PAUSE_S`.
"""

from __future__ import annotations

import asyncio
import base64
import math
import re
import ssl
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import Any, Final, Literal, TypeAlias, TypeVar
from urllib.parse import quote_plus, urlsplit
from urllib.request import getproxies, proxy_bypass

import aiohttp
import msgspec

from themis_server.clock import Clock
from themis_server.config.oidc_checks import is_secure_url
from themis_server.config.oidc_sections import Oidc
from themis_server.observability.log import get_logger
from themis_server.observability.redaction import HIDDEN
from themis_server.security.tokens import TokenRefused

T = TypeVar("T")
Jwk: TypeAlias = dict[str, Any]
_ClientStyle: TypeAlias = Literal["client_secret_basic", "client_secret_post", "public", "single_page_app"]
"""How the node presents itself at the token endpoint. Entra ID requires an Origin header from a single-page
application, and refuses it from any other."""

REFRESH_S: Final = 300
FETCH_PAUSE_S: Final = 10
TIMEOUT_S: Final = 3
RESPONSE_BYTES_MAX: Final = 1 << 20
_REASON_CHARS_MAX: Final = 400
_ORIGIN: Final = re.compile(r"https?://[\w.:\[\]-]+", re.ASCII)
_REFUSALS: Final = (HTTPStatus.BAD_REQUEST, HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)

_log = get_logger(__name__).limited()


class ProviderError(Exception):
    """The provider did not answer as it should. The text is fit for clients."""


class Discovery(msgspec.Struct, frozen=True):
    """What the node uses of the provider's configuration. Providers for machines have no login endpoints."""

    issuer: str
    jwks_uri: str
    authorization_endpoint: str = ""
    token_endpoint: str = ""
    token_endpoint_auth_methods_supported: tuple[str, ...] | None = None


class _KeySet(msgspec.Struct):
    keys: list[Jwk]


class _TokenResponse(msgspec.Struct):
    id_token: str


class _ErrorResponse(msgspec.Struct):
    error: str
    error_description: str | None = None


class OidcProvider:
    """One issuer. Event loop only."""

    def __init__(self, settings: Oidc, clock: Clock) -> None:
        self._settings = settings
        self._now_s = clock.monotonic_s
        self._tls = ssl.create_default_context(cafile=settings.ca_file or None)
        self._discovery: Discovery | None = None
        self._keys: list[Jwk] = []
        self._accepted_style: _ClientStyle | None = None
        self._problem = ""
        self._fetched_s = -math.inf
        self._fetching = asyncio.Lock()
        self.on_key_withdrawn: Callable[[], None] = lambda: None

    async def keep_current(self) -> None:
        """Fetch the keys now and periodically, until canceled."""
        while True:
            await self.refresh()
            await asyncio.sleep(FETCH_PAUSE_S if self._problem else REFRESH_S)

    async def keys(self, key_id: str | None) -> list[Jwk]:
        """Return the signing keys with an id, or all for None; raises ProviderError if it cannot tell."""
        if not self._keys_with(key_id):
            await self.refresh()
        found = self._keys_with(key_id)
        if not found and self._problem:
            raise ProviderError(self._problem)
        return found

    def _keys_with(self, key_id: str | None) -> list[Jwk]:
        return [key for key in self._keys if key_id in (None, key.get("kid"))]

    async def login_endpoints(self) -> Discovery:
        """Return the configuration of a provider at which people can log in; raises ProviderError."""
        if self._discovery is None:
            await self.refresh()
        if self._discovery is None:
            raise ProviderError(self._problem)
        if not (self._discovery.authorization_endpoint and self._discovery.token_endpoint):
            raise self._error("has no authorization_endpoint or no token_endpoint")
        return self._discovery

    async def exchange(self, code: str, code_verifier: str, redirect_uri: str) -> str:
        """Return the ID token for an authorization code. Raises TokenRefused or ProviderError.

        Discovery does not tell how the client was registered, so a refusal of the client is retried in the other style.
        """
        discovery, reasons = await self.login_endpoints(), list[str]()
        form = {"grant_type": "authorization_code", "client_id": self._settings.client_id}
        form |= {"code": code, "code_verifier": code_verifier, "redirect_uri": redirect_uri}
        for style in sorted(self._client_styles(discovery), key=lambda one: one != self._accepted_style):
            status, body = await self._request_token(discovery.token_endpoint, form, style)
            if status not in _REFUSALS:
                token = self._decode(status, body, _TokenResponse, "an ID token").id_token
                self._accepted_style = style
                return token
            reasons.append(self._reason(body))
            if reasons[-1].startswith("invalid_grant"):  # about the code, which the first attempt may have used up
                self._accepted_style = style
                break
        raise TokenRefused(f"the provider refused the login: {'; then '.join(dict.fromkeys(reasons))}")

    def _client_styles(self, discovery: Discovery) -> list[_ClientStyle]:
        if not self._settings.client_secret:
            return ["public", "single_page_app"]
        styles: list[_ClientStyle] = ["client_secret_basic", "client_secret_post"]
        return [one for one in styles if one in (discovery.token_endpoint_auth_methods_supported or ())] or styles

    async def _request_token(self, url: str, form: Mapping[str, str], style: _ClientStyle) -> tuple[int, bytes]:
        headers = {"Accept": "application/json"}
        if style == "client_secret_basic":
            headers["Authorization"] = f"Basic {self._basic_credentials()}"
        elif style == "client_secret_post":
            form = {**form, "client_secret": self._settings.client_secret}
        elif style == "single_page_app" and (origin := _ORIGIN.match(form["redirect_uri"])):
            headers["Origin"] = origin[0]
        return await self._request(url, form, headers)

    def _basic_credentials(self) -> str:
        """Both parts are form-encoded first (RFC 6749, section 2.3.1)."""
        pair = f"{quote_plus(self._settings.client_id)}:{quote_plus(self._settings.client_secret)}"
        return base64.b64encode(pair.encode()).decode()

    async def refresh(self) -> None:
        """Fetch the configuration and the keys, unless that has just been tried. Concurrent callers share a fetch."""
        async with self._fetching:
            if self._now_s() < self._fetched_s + FETCH_PAUSE_S:
                return
            try:
                await self._fetch()
                self._problem = ""
            except ProviderError as error:
                self._problem = str(error)
                _log.warning("oidc.fetch.failed", why=self._problem)
            finally:
                self._fetched_s = self._now_s()

    async def _fetch(self) -> None:
        issuer = self._settings.issuer
        url = issuer.rstrip("/") + "/.well-known/openid-configuration"
        found = self._decode(*await self._request(url), Discovery, "its configuration")
        if found.issuer != issuer:
            raise self._error(f"calls itself {found.issuer!r:.200}; set oidc.issuer to exactly that")
        for endpoint in filter(None, (found.jwks_uri, found.authorization_endpoint, found.token_endpoint)):
            if not is_secure_url(endpoint) or (issuer.startswith("https:") and not endpoint.startswith("https:")):
                raise self._error("names an endpoint that does not use https")
        listed = self._decode(*await self._request(found.jwks_uri), _KeySet, "its keys").keys
        keys = [
            key for key in listed if key.get("use", "sig") == "sig" and "d" not in key
        ]  # a published `d` is no secret
        is_withdrawn = any(key not in keys for key in self._keys)
        self._discovery, self._keys = found, keys
        if is_withdrawn:
            self.on_key_withdrawn()

    async def _request(
        self, url: str, form: Mapping[str, str] | None = None, headers: Mapping[str, str] | None = None
    ) -> tuple[int, bytes]:
        method, body = "GET" if form is None else "POST", bytearray()
        try:
            async with (
                asyncio.timeout(TIMEOUT_S),
                aiohttp.ClientSession() as session,
                session.request(
                    method, url, data=form, headers=headers, ssl=self._tls, allow_redirects=False, proxy=_proxy_for(url)
                ) as response,
            ):
                async for chunk in response.content.iter_any():
                    body += chunk
                    if len(body) > RESPONSE_BYTES_MAX:
                        raise self._error(f"sent more than {RESPONSE_BYTES_MAX:,} bytes")
                return response.status, bytes(body)
        except TimeoutError:
            raise self._error(f"did not answer within {TIMEOUT_S} s") from None
        except (aiohttp.ClientProxyConnectionError, aiohttp.ClientHttpProxyError):
            raise self._error("cannot be reached through this node's HTTPS_PROXY; check it, or set NO_PROXY") from None
        except aiohttp.ClientConnectorCertificateError:
            raise self._error("has a certificate that this node does not trust; see oidc.ca_file") from None
        except (aiohttp.ClientError, OSError, ValueError) as error:
            raise self._error(f"cannot be reached ({type(error).__name__})") from None

    def _decode(self, status: int, body: bytes, kind: type[T], what: str) -> T:
        if status != HTTPStatus.OK:
            raise self._error(f"answered {status} when asked for {what}: {self._reason(body)}")
        try:
            return msgspec.json.decode(body, type=kind)
        except (ValueError, RecursionError):
            raise self._error(f"sent something else when asked for {what}") from None

    def _reason(self, body: bytes) -> str:
        """Return the provider's own error (RFC 6749, section 5.2) as one line, without the client secret."""
        try:
            response = msgspec.json.decode(body, type=_ErrorResponse)
        except (ValueError, RecursionError):
            return "no reason given"
        text = f"{response.error} ({response.error_description})" if response.error_description else response.error
        if secret := self._settings.client_secret:
            for spelling in (self._basic_credentials(), quote_plus(secret), secret):
                text = text.replace(spelling, HIDDEN)
        return "".join([one if one.isprintable() else " " for one in text[:_REASON_CHARS_MAX]])

    def _error(self, problem: str) -> ProviderError:
        return ProviderError(f"the OIDC provider {self._settings.issuer} {problem}")


def _proxy_for(url: str) -> str | None:
    """Apply HTTPS_PROXY and NO_PROXY. aiohttp's `trust_env` would also send the credentials in ~/.netrc."""
    target, proxy = urlsplit(url), getproxies().get("https")
    if proxy is None or target.scheme != "https" or proxy_bypass(target.netloc):
        return None
    return proxy if "://" in proxy else f"http://{proxy}"
