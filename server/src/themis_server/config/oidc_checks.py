"""Validation of the `[oidc]` settings."""

from __future__ import annotations

import ssl
from urllib.parse import urlsplit

from themis_server.config.files import check_readable
from themis_server.config.oidc_sections import ATTRIBUTE_CLAIM, GROUP_GRANT, Oidc
from themis_server.config.sections import is_loopback


def check_oidc(oidc: Oidc) -> list[str]:
    """Return the problems of the settings. The issuer is not quoted, since a wrong one may hold a password."""
    if not oidc.issuer:
        return [] if oidc == Oidc() else ["oidc.issuer: is empty although other oidc settings are given"]
    problems = []
    if not is_secure_url(oidc.issuer) or {"?", "#"} & set(oidc.issuer):
        problems.append("oidc.issuer: must be an https URL (http on loopback only), without credentials or parameters")
    if not oidc.audience:
        problems.append("oidc.audience: must be set, or tokens for any other application would be accepted")
    if oidc.client_secret and not oidc.client_id:
        problems.append("oidc.client_id: is empty although oidc.client_secret is set")
    problems += [
        f"oidc.grants: {item!r} is not like analysts=reader:shop, dba=admin:* or ops=operator"
        for item in oidc.grants
        if not GROUP_GRANT.fullmatch(item)
    ]
    problems += [
        f"oidc.attributes: {item!r} is not like tenant or tenant=org.id, with a name other than user"
        for item in oidc.attributes
        if not ATTRIBUTE_CLAIM.fullmatch(item)
    ]
    return problems + (check_readable("oidc", {"ca_file": oidc.ca_file}) or _check_certificates(oidc.ca_file))


def is_secure_url(url: str) -> bool:
    """Whether nobody on the network can read or forge what a URL serves."""
    try:
        parts = urlsplit(url)
        if not parts.hostname or parts.port == 0 or "@" in parts.netloc:
            return False
    except ValueError:
        return False
    return parts.scheme == "https" or (parts.scheme == "http" and is_loopback(parts.hostname))


def _check_certificates(path: str) -> list[str]:
    try:
        if path:
            ssl.create_default_context(cafile=path)
    except ssl.SSLError:
        return [f"oidc.ca_file: {path} holds no PEM certificate"]
    return []
