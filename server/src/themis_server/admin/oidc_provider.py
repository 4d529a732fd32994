"""The node's client of an OpenID Connect provider: discovery, signing keys, and the exchange of a login's code.

Keys are fetched in the background, so a token with a known key never waits for the provider, and they are kept while
it is down. An unknown key causes a fetch, but not more often than every `FETCH_PAUSE_S`.
"""

from __future__ import annotations

import asyncio
import math
import ssl
from collections.abc import Callable, Mapping
from http import HTTPStatus
from typing import Any, Final, TypeAlias, TypeVar

import aiohttp
import msgspec

from themis_server.clock import Clock
from themis_server.config.oidc_checks import is_secure_url
from themis_server.config.oidc_sections import Oidc
from themis_server.observability.log import get_logger

T = TypeVar("T")
Jwk: TypeAlias = dict[str, Any]

REFRESH_S: Final = 300
FETCH_PAUSE_S: Final = 10
TIMEOUT_S: Final = 3
RESPONSE_BYTES_MAX: Final = 1 << 20

_log = get_logger(__name__).limited()


class ProviderError(Exception):
    """The provider did not answer as it should. The text is fit for clients."""


class Discovery(msgspec.Struct, frozen=True):
    """What the node uses of the provider's configuration. Providers for machines have no login endpoints."""

    issuer: str
    jwks_uri: str
    authorization_endpoint: str = ""
    token_endpoint: str = ""


class _KeySet(msgspec.Struct):
    keys: list[Jwk]


class _TokenResponse(msgspec.Struct):
    id_token: str


class OidcProvider:
    """One issuer. Event loop only."""

    def __init__(self, settings: Oidc, clock: Clock) -> None:
        self._settings = settings
        self._now_s = clock.monotonic_s
        self._tls = ssl.create_default_context(cafile=settings.ca_file or None)
        self._discovery: Discovery | None = None
        self._keys: list[Jwk] = []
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

    async def exchange(self, code: str, code_verifier: str, redirect_uri: str) -> str | None:
        """Return the ID token for an authorization code; None if the provider refuses. Raises ProviderError."""
        form = {"grant_type": "authorization_code", "client_id": self._settings.client_id}
        form |= {"code": code, "code_verifier": code_verifier, "redirect_uri": redirect_uri}
        status, body = await self._request((await self.login_endpoints()).token_endpoint, form)
        if status in (HTTPStatus.BAD_REQUEST, HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN):
            return None
        return self._decode(status, body, _TokenResponse, "an ID token").id_token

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

    async def _request(self, url: str, form: Mapping[str, str] | None = None) -> tuple[int, bytes]:
        method, body = "GET" if form is None else "POST", bytearray()
        try:
            async with (
                asyncio.timeout(TIMEOUT_S),
                aiohttp.ClientSession() as session,
                session.request(method, url, data=form, ssl=self._tls, allow_redirects=False) as response,
            ):
                async for chunk in response.content.iter_any():
                    body += chunk
                    if len(body) > RESPONSE_BYTES_MAX:
                        raise self._error(f"sent more than {RESPONSE_BYTES_MAX:,} bytes")
                return response.status, bytes(body)
        except TimeoutError:
            raise self._error(f"did not answer within {TIMEOUT_S} s") from None
        except aiohttp.ClientConnectorCertificateError:
            raise self._error("has a certificate that this node does not trust; see oidc.ca_file") from None
        except (aiohttp.ClientError, OSError, ValueError) as error:
            raise self._error(f"cannot be reached ({type(error).__name__})") from None

    def _decode(self, status: int, body: bytes, kind: type[T], what: str) -> T:
        if status != HTTPStatus.OK:
            raise self._error(f"answered {status} when asked for {what}")
        try:
            return msgspec.json.decode(body, type=kind)
        except (ValueError, RecursionError):
            raise self._error(f"sent something else when asked for {what}") from None

    def _error(self, problem: str) -> ProviderError:
        return ProviderError(f"the OIDC provider {self._settings.issuer} {problem}")
