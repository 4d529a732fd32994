"""Token validation and the code exchange, against a mock issuer that imitates the common providers."""

from __future__ import annotations

import base64
import time
from collections.abc import AsyncIterator, Callable
from types import SimpleNamespace
from typing import Any

import jwt
import pytest
from aiohttp import test_utils, web
from cryptography.hazmat.primitives.asymmetric import ec

from themis_server.admin.oidc_logins import OidcLogins
from themis_server.admin.oidc_provider import OidcProvider
from themis_server.admin.oidc_tokens import OidcTokens
from themis_server.clock import SystemClock
from themis_server.config.oidc_sections import Oidc
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.access import AccessRecords
from themis_server.security.rights import Grant
from themis_server.security.tokens import TokenRefused

pytestmark = pytest.mark.medium

KEY, OTHER_KEY = (ec.generate_private_key(ec.SECP256R1()) for _ in range(2))
SECRET = "s3:cr+t"
LOGIN = ("code", "v" * 43, "https://db.example.org:8080/console/", "192.0.2.1")


class MockIssuer:
    def __init__(self) -> None:
        self.url = ""
        self.discovery: dict[str, Any] = {}
        self.key = jwt.algorithms.ECAlgorithm.to_jwk(KEY.public_key(), as_dict=True)
        self.id_claims: dict[str, Any] = {"aud": "console"}
        self.credentials: dict[str, str] = {}
        self.exchanges = 0

    async def serve(self, request: web.BaseRequest) -> web.Response:
        if request.path == "/keys":
            return web.json_response({"keys": [self.key]})
        if request.path != "/token":
            endpoints = dict.fromkeys(("authorization_endpoint", "token_endpoint"), self.url + "/token")
            return web.json_response({"issuer": self.url, "jwks_uri": self.url + "/keys"} | endpoints | self.discovery)
        self.exchanges += 1
        sent = {**request.headers, **await request.post()}
        given = {name: sent[name] for name in ("Origin", "Authorization", "client_secret") if name in sent}
        if given != self.credentials:
            return web.json_response({"error": "invalid_client", "error_description": f"E17\n{given}"}, status=401)
        return web.json_response({"id_token": self.sign(**self.id_claims)})

    def sign(self, key: Any = KEY, algorithm: str = "ES256", **changes: Any) -> str:
        claims = {"iss": self.url, "aud": "themis", "sub": "u1", "iat": 1, "exp": time.time() + 3600} | changes
        return jwt.encode({name: value for name, value in claims.items() if value is not None}, key, algorithm)

    def settings(self, **changes: Any) -> Oidc:
        grants = ("staff=reader:shop", "ida@example.org=reader:shop", "dba=admin:*")
        return Oidc(**{"issuer": self.url, "audience": "themis", "client_id": "console", "grants": grants} | changes)

    def tokens(self, **changes: Any) -> OidcTokens:
        """The keys come from the mock, whichever issuer the tokens must name."""
        provider = OidcProvider(self.settings(), SystemClock())
        return OidcTokens(self.settings(**changes), provider, SystemClock(), AccessRecords().has_role)

    def logins(self, secret: str = "") -> OidcLogins:
        provider = OidcProvider(self.settings(client_secret=secret), SystemClock())
        return OidcLogins(provider, self.tokens(), SimpleNamespace(report=lambda _: None), SystemClock())


@pytest.fixture
async def issuer() -> AsyncIterator[MockIssuer]:
    mock = MockIssuer()
    async with test_utils.RawTestServer(mock.serve) as server:
        mock.url = f"http://127.0.0.1:{server.port}"
        yield mock


REFUSED: dict[str, tuple[dict[str, Any], str]] = {
    "signature": ({"key": OTHER_KEY}, "signature"),
    "symmetric": ({"key": "k" * 32, "algorithm": "HS256"}, "must be signed"),
    "issuer": ({"iss": "accounts.google.com"}, "issuer is not"),
    "audience": ({"aud": "wiki"}, "audience is not themis"),
    "expired": ({"exp": 2}, "expired"),
    "early": ({"nbf": 1 << 33}, "not valid yet"),
    "subject": ({"sub": "", "email": "a@b"}, "exp or sub"),
    "name": ({"sub": "a\nb"}, "printable"),
    "party": ({"aud": ["wiki", "console"], "azp": "wiki"}, "issued to the client 'wiki'"),
    "audiences": ({"aud": ["wiki", "console"]}, "other audiences"),
    "iat": ({"aud": "console", "iat": None}, "claim iat"),
    "logout": ({"events": {"http://schemas.openid.net/event/backchannel-logout": {}}}, "logout token"),
    "overage": ({"_claim_names": {"groups": "src1"}}, "overage"),
    "hasgroups": ({"hasgroups": True}, "overage"),
    "clients": ({"groups": {"dba": {"roles": ["view"]}}}, "no list of names"),
}


@pytest.mark.parametrize("fault", REFUSED)
async def test_refused_tokens(issuer: MockIssuer, fault: str) -> None:
    changes, reason = REFUSED[fault]
    with pytest.raises(TokenRefused, match=reason):
        await issuer.tokens().verify(issuer.sign(**changes))


async def test_a_misspelled_role_is_logged(issuer: MockIssuer, caplog: pytest.LogCaptureFixture) -> None:
    tokens = issuer.tokens(grants=("staff=reader:shop", "staff=operator", "guests=raeder:shop"))
    await tokens.verify(issuer.sign(groups=["staff"]))
    assert "oidc.role.missing" not in caplog.messages
    await tokens.verify(issuer.sign(groups=["guests"]))
    assert "oidc.role.missing" in caplog.messages


UNTRUSTED: dict[str, tuple[Callable[[MockIssuer], None], str]] = {
    "issuer": (lambda one: one.discovery.update(issuer=one.url + "/other"), "calls itself"),
    "endpoint": (lambda one: one.discovery.update(authorization_endpoint="javascript:0"), "https"),
    "use": (lambda one: one.key.update(use="enc"), "do not name a key"),
    "alg": (lambda one: one.key.update(alg="ES384"), "do not name a key"),
}


@pytest.mark.parametrize("fault", UNTRUSTED)
async def test_refused_metadata(issuer: MockIssuer, fault: str) -> None:
    change, reason = UNTRUSTED[fault]
    change(issuer)
    with pytest.raises(TokenRefused, match=reason):
        await issuer.tokens().verify(issuer.sign())


ACCEPTED: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "entra": ({"groups_claim": "roles"}, {"roles": ["staff"], "_claim_names": {"groups": "src1"}}),
    "google": (
        {"issuer": "https://accounts.google.com", "groups_claim": "email"},
        {"iss": "accounts.google.com", "email": "ida@example.org", "email_verified": True},
    ),
    "keycloak": ({"user_claim": "email"}, {"aud": ["themis", "account"], "azp": "job", "groups": ["staff"]}),
    "trusted client": ({"trusted_clients": ("wiki",)}, {"aud": "console", "azp": "wiki", "groups": ["staff"]}),
    "trusted address": (
        {"groups_claim": "email", "trust_unverified_email": True},
        {"email": "ida@example.org", "email_verified": False},
    ),
    "zitadel": (
        {"grants": ("staff@17=reader:shop",)},
        {"aud": ["wiki", "console"], "azp": "console", "groups": {"staff": {"17": "example.org"}}},
    ),
}


@pytest.mark.parametrize("provider", ACCEPTED)
async def test_accepted_tokens(issuer: MockIssuer, provider: str) -> None:
    settings, claims = ACCEPTED[provider]
    principal = await issuer.tokens(**settings).verify(issuer.sign(**claims))
    assert (principal.user, principal.external.grants) == ("oidc:u1", (Grant("shop", "reader"),))


async def test_a_role_of_zitadel_counts_only_from_the_named_organization(issuer: MockIssuer) -> None:
    token = issuer.sign(groups={"dba": {"99": "other.example"}, "staff": {"99": "other.example"}})
    principal = await issuer.tokens(grants=("dba@17=admin:*", "staff@*=reader:shop")).verify(token)
    assert principal.external.grants == (Grant("shop", "reader"),)
    with pytest.raises(TokenRefused, match="write dba@ORGANIZATION_ID"):
        await issuer.tokens(grants=("dba=admin:*",)).verify(token)


async def test_an_unverified_address_gives_no_name_or_grant(issuer: MockIssuer) -> None:
    tokens = issuer.tokens(user_claim="email", groups_claim="email")
    principal = await tokens.verify(issuer.sign(email="ida@example.org", email_verified=False))
    assert (principal.user, principal.external.grants) == ("oidc:u1", ())


@pytest.mark.parametrize(
    ("aud", "azp", "is_login"), [("wiki", "wiki", False), ("console", "blog", False), ("console", "wiki", True)]
)
async def test_a_trusted_client_admits_no_other_token(issuer: MockIssuer, aud: str, azp: str, is_login: bool) -> None:
    with pytest.raises(TokenRefused):
        await issuer.tokens(trusted_clients=("wiki",)).verify(issuer.sign(aud=aud, azp=azp), is_login=is_login)


async def test_a_login_needs_a_token_for_the_console(issuer: MockIssuer) -> None:
    issuer.id_claims = {"aud": "themis"}
    with pytest.raises(ThemisServerError, match="audience is not console"):
        await issuer.logins().log_in(*LOGIN)


@pytest.mark.parametrize(
    ("secret", "methods", "credentials", "retries"),
    [
        ("", None, {}, 0),
        ("", None, {"Origin": "https://db.example.org:8080"}, 1),
        (SECRET, None, {"Authorization": "Basic " + base64.b64encode(b"console:s3%3Acr%2Bt").decode()}, 0),
        (SECRET, None, {"client_secret": SECRET}, 1),
        (SECRET, ["client_secret_post"], {"client_secret": SECRET}, 0),
    ],
)
async def test_the_registered_client_style_is_found_once(
    issuer: MockIssuer, secret: str, methods: list[str] | None, credentials: dict[str, str], retries: int
) -> None:
    issuer.discovery, issuer.credentials = {"token_endpoint_auth_methods_supported": methods}, credentials
    logins = issuer.logins(secret)
    assert [(await logins.log_in(*LOGIN))[1].user for _ in range(2)] == ["oidc:u1"] * 2
    assert issuer.exchanges == 2 + retries


async def test_the_error_of_the_provider_is_shown_without_the_secret(issuer: MockIssuer) -> None:
    with pytest.raises(ThemisServerError, match=r"invalid_client \(E17 .*Basic \(redacted\).*client_secret") as refused:
        await issuer.logins(SECRET).log_in(*LOGIN)
    assert SECRET not in refused.value.detail


async def test_only_the_listed_claims_become_attributes(issuer: MockIssuer) -> None:
    tokens = issuer.tokens(grants=("staff=member:shop",), attributes=("tenant=org.id", "teams", "absent"))
    principal = await tokens.verify(issuer.sign(groups=["staff"], org={"id": 7}, teams=["a"], nickname="x"))
    assert principal.external.grants == (Grant("shop", "member"),)
    assert principal.external.attributes == b'{"teams":["a"],"tenant":7}'
    with pytest.raises(TokenRefused, match="exceed 4,096 bytes"):
        await tokens.verify(issuer.sign(teams=["a"] * 2000))
