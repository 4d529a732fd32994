"""Verifies the JWTs of an OpenID Connect provider, and turns their claims into a principal."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Callable, Container
from typing import Any, Final

import jwt
import msgspec

from themis_server.admin.oidc_provider import Jwk, OidcProvider, ProviderError
from themis_server.admin.role_definitions import ATTRIBUTES_BYTES_MAX
from themis_server.clock import Clock
from themis_server.config.oidc_sections import ATTRIBUTE_CLAIM, GROUP_GRANT, Oidc
from themis_server.observability.log import get_logger
from themis_server.security.rights import ALL, ExternalRights, Grant, Principal
from themis_server.security.tokens import TokenRefused

NAME_CHARS_MAX: Final = 190
"""With the prefix, the audit log still records it whole."""
_PREFIX: Final = "oidc:"
"""Begins the name and the id of each of the provider's users. Those of local users have no colon."""
_CLOCK_SKEW_S: Final = 60
"""How far the provider's clock may be ahead."""
_YEAR_9999_S: Final = 253_370_764_800
_KEY_TYPES: Final = {
    **dict.fromkeys(("RS256", "RS384", "RS512", "PS256", "PS384", "PS512"), "RSA"),
    **dict.fromkeys(("ES256", "ES384", "ES512"), "EC"),
    "EdDSA": "OKP",
}
"""The accepted algorithms. With a symmetric one, whoever can verify a token can forge one."""
_ISSUER_ALIASES: Final = {"https://accounts.google.com": "accounts.google.com"}
"""Google documents both spellings of `iss`."""
_LOGOUT_EVENT: Final = "http://schemas.openid.net/event/backchannel-logout"
_MALFORMED: Final = (jwt.PyJWTError, ValueError, TypeError, RecursionError)

_log = get_logger(__name__).limited()


class OidcTokens:
    """The tokens of one issuer. Event loop only."""

    def __init__(self, settings: Oidc, provider: OidcProvider, clock: Clock, has_role: Callable[[Grant], bool]) -> None:
        self._has_role = has_role
        self._settings = settings
        self._provider = provider
        self._now_ms = clock.unix_ms
        self._issuers = settings.issuer, _ISSUER_ALIASES.get(settings.issuer, settings.issuer)
        self._audiences = [name for name in (settings.audience, settings.client_id) if name]
        named = filter(None, map(ATTRIBUTE_CLAIM.fullmatch, settings.attributes))
        self._attribute_claims = {item["name"]: item["claim"] or item["name"] for item in named}
        self._grants: dict[str, set[Grant]] = defaultdict(set)
        for item in filter(None, map(GROUP_GRANT.fullmatch, settings.grants)):
            self._grants[item["group"]].add(Grant(item["namespace"] or ALL, item["role"] or "operator"))

    @property
    def namespaces(self) -> frozenset[str]:
        """The namespaces in which some group has a role."""
        return frozenset([grant.namespace for grants in self._grants.values() for grant in grants])

    async def verify(self, token: str, *, is_login: bool = False) -> Principal | None:
        """Return the principal of a token; None if it is no JWT. A login needs an ID token. Raises TokenRefused."""
        try:
            unverified = jwt.decode_complete(token, options={"verify_signature": False})
        except _MALFORMED:
            return None
        algorithm = unverified["header"].get("alg")
        if not isinstance(algorithm, str) or algorithm not in _KEY_TYPES:
            raise TokenRefused(f"the token must be signed with one of {', '.join(_KEY_TYPES)}")
        if (issuer := unverified["payload"].get("iss")) not in self._issuers:
            raise TokenRefused(f"the token's issuer is not {self._settings.issuer} but {issuer!a:.200}")
        key = await self._key(unverified["header"].get("kid"), algorithm)
        claims = self._claims(token, key, algorithm)
        if isinstance(events := claims.get("events"), dict) and _LOGOUT_EVENT in events:
            raise TokenRefused("the token is a logout token; send an access token or an ID token")
        audiences = {claims["aud"]} if isinstance(claims["aud"], str) else set(claims["aud"])
        is_for_api = self._settings.audience in audiences or claims.get("azp") in self._settings.trusted_clients
        if is_login or not is_for_api:
            self._check_id_token(claims, audiences)
        return self._principal(claims)

    def _check_id_token(self, claims: dict[str, Any], audiences: set[str]) -> None:
        """Refuse a token that was not issued to the console (OpenID Connect Core, section 3.1.3.7)."""
        client_id = self._settings.client_id
        if client_id not in audiences:
            raise TokenRefused(f"the ID token's audience is not {client_id} (oidc.client_id)")
        if claims.get("azp", client_id) != client_id:
            raise TokenRefused(f"the token was issued to the client {claims['azp']!a:.200}, not to {client_id}")
        # Zitadel lists all clients of a project, and names the one that asked in azp.
        if "azp" not in claims and not audiences.issubset(self._audiences):
            raise TokenRefused(f"the ID token has other audiences besides {client_id}, and lacks the claim azp")
        if "iat" not in claims:
            raise TokenRefused("the ID token lacks the claim iat")

    async def _key(self, key_id: str | None, algorithm: str) -> Jwk:
        try:
            keys = await self._provider.keys(key_id)
        except ProviderError as error:
            raise TokenRefused(f"the token cannot be checked: {error}; retry later") from None
        keys = [
            key for key in keys if (key.get("kty"), key.get("alg", algorithm)) == (_KEY_TYPES[algorithm], algorithm)
        ]
        if len(keys) != 1:
            raise TokenRefused("the token's kid and alg do not name a key of the provider; get a new token")
        return keys[0]

    def _claims(self, token: str, key: Jwk, algorithm: str) -> dict[str, Any]:
        try:
            return jwt.decode(
                token,
                jwt.PyJWK(key, algorithm),
                [algorithm],
                {"require": ["exp", "sub", "aud"], "verify_exp": False, "enforce_minimum_key_length": True},
                audience=self._audiences,
                leeway=_CLOCK_SKEW_S,
            )
        except jwt.InvalidAudienceError:
            problem = f"the token's audience is not {' or '.join(self._audiences)}"
        except jwt.MissingRequiredClaimError as error:
            problem = f"the token lacks the claim {error.claim}"
        except jwt.ImmatureSignatureError:
            problem = "the token is not valid yet; check the clocks of the node and the provider"
        except _MALFORMED:
            problem = "the token's signature, key or claims are not valid"
        raise TokenRefused(problem)

    def _principal(self, claims: dict[str, Any]) -> Principal:
        settings, expires_s = self._settings, claims["exp"]
        if not isinstance(expires_s, int | float) or not expires_s < _YEAR_9999_S or not claims["sub"]:
            raise TokenRefused("the token's exp or sub is not valid")
        if expires_s * 1000 <= self._now_ms():
            raise TokenRefused("the token has expired; get a new one from the provider")
        if claims.get("email_verified") in (False, "false") and not settings.trust_unverified_email:
            claims = {**claims, "email": None}  # it may be somebody else's
        name = _claim(claims, settings.user_claim)
        if name in (None, ""):  # a service has no e-mail address
            name = claims["sub"]
        if not isinstance(name, str) or not 0 < len(name) <= NAME_CHARS_MAX or not name.isprintable():
            rule = f"1 to {NAME_CHARS_MAX} printable characters"
            raise TokenRefused(f"the token's claim {settings.user_claim} (oidc.user_claim) must have {rule}")
        groups = _groups(claims, settings.groups_claim, self._grants)
        grants = {grant for group in groups for grant in self._grants.get(group, ())}
        for grant in grants:
            if not self._has_role(grant):  # it may be created after the start, so the settings cannot be checked then
                remedy = "create the role, or correct oidc.grants"
                _log.warning("oidc.role.missing", role=grant.role, namespace=grant.namespace, remedy=remedy)
        # Only `sub` is unique and stable: people can often choose their other names.
        user_id = hashlib.sha256(ascii((settings.issuer, claims["sub"])).encode()).hexdigest()[:32]
        rights = ExternalRights(tuple(sorted(grants)), int(expires_s * 1000), self._attributes(claims))
        return Principal(_PREFIX + name, _PREFIX + user_id, external=rights)

    def _attributes(self, claims: dict[str, Any]) -> bytes:
        found = {name: _claim(claims, claim) for name, claim in self._attribute_claims.items()}
        try:
            encoded = msgspec.json.encode({name: one for name, one in found.items() if one is not None}, order="sorted")
            msgspec.json.decode(encoded)
        except _MALFORMED:
            raise TokenRefused("the token's claims in oidc.attributes are not valid") from None
        if len(encoded) > ATTRIBUTES_BYTES_MAX:
            raise TokenRefused(
                f"the token's claims in oidc.attributes exceed {ATTRIBUTES_BYTES_MAX:,} bytes; list fewer"
            )
        return encoded


def _groups(claims: dict[str, Any], name: str, granted: Container[str]) -> list[str]:
    """Return the groups in a claim: a name, Zitadel's object of roles and their organizations, or a list of either."""
    found = _claim(claims, name)
    if found is None and _has_overage(claims, name):
        raise TokenRefused(
            f"the user has too many groups, so the provider left the claim {name} out of the token (group overage); "
            "let it send only the groups assigned to the application, or set oidc.groups_claim to application roles"
        )
    groups = []
    for item in [] if found is None else found if isinstance(found, list) else [found]:
        if isinstance(item, str):
            groups.append(item)
        elif isinstance(item, dict) and all(map(_is_organizations, item.values())):
            groups += _qualified_roles(item, granted)
        else:
            raise TokenRefused(f"the token's claim {name} (oidc.groups_claim) is no list of names")
    return groups


def _qualified_roles(roles: dict[str, dict[str, str]], granted: Container[str]) -> list[str]:
    """Return Zitadel's roles as ROLE@ID and ROLE@*. Every organization that shares a project can give out its roles."""
    for role in roles:
        if role in granted:
            raise TokenRefused(
                f"oidc.grants names the role {role!a:.200} without the organization that may give it out; "
                f"write {role}@ORGANIZATION_ID there, or {role}@* to trust every organization"
            )
    return [f"{role}@{one}" for role, organizations in roles.items() if organizations for one in (*organizations, "*")]


def _is_organizations(value: object) -> bool:
    """Whether it maps ids to domains, unlike the objects of Keycloak's `resource_access`, whose keys are no roles."""
    return isinstance(value, dict) and all(isinstance(domain, str) for domain in value.values())


def _has_overage(claims: dict[str, Any], name: str) -> bool:
    """Whether a claim is distributed (OpenID Connect Core, section 5.6.2), or replaced by Entra ID's `hasgroups`."""
    distributed = claims.get("_claim_names")
    return (isinstance(distributed, dict) and name in distributed) or (
        name == "groups" and bool(claims.get("hasgroups"))
    )


def _claim(claims: dict[str, Any], name: str) -> object:
    """Return a claim by its name, which may be a URL, or else by a path such as `realm_access.roles`."""
    if name in claims:
        return claims[name]
    found: object = claims
    for part in name.split("."):
        found = found.get(part) if isinstance(found, dict) else None
    return found
