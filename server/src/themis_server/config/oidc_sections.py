"""The `[oidc]` settings. The conventions of `sections` apply."""

from __future__ import annotations

import re
from typing import Annotated, Final

from msgspec import Meta, Struct

from themis_server.config.cluster_sections import PATH

_NAME: Final = r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}"
GROUP_GRANT: Final = re.compile(
    rf"(?P<group>.+)=(?:operator|(?!operator:)(?P<role>reader|writer|admin|{_NAME}(?!:\*)):(?P<namespace>\*|{_NAME}))"
)
"""An item of `oidc.grants`. A custom role cannot be held in all namespaces."""
ATTRIBUTE_CLAIM: Final = re.compile(r"(?!user\b)(?P<name>[A-Za-z_][A-Za-z0-9_]*)(?:=(?P<claim>.+))?")
"""An item of `oidc.attributes`."""


class Oidc(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Tokens of an OpenID Connect provider. Give all nodes the same settings."""

    issuer: Annotated[str, Meta(description="The provider's URL, exactly as in its tokens' `iss`. Empty: none.")] = ""
    audience: Annotated[str, Meta(description="What a token's `aud` must contain.")] = ""
    user_claim: Annotated[
        str, Meta(min_length=1, description="The claim that names the user in listings and logs; without it, `sub`.")
    ] = "sub"
    groups_claim: Annotated[
        str, Meta(min_length=1, description="The claim that lists the user's groups; dots reach into objects.")
    ] = "groups"
    grants: Annotated[
        tuple[str, ...],
        Meta(
            description="What the members of a group may do: `GROUP=ROLE:NAMESPACE` (`*` for all) or `GROUP=operator`."
        ),
    ] = ()
    attributes: Annotated[
        tuple[str, ...],
        Meta(description="The claims that policies read as `@auth.NAME`, each as `NAME` or `NAME=CLAIM`."),
    ] = ()
    client_id: Annotated[
        str,
        Meta(description="The console's client at the provider; its ID tokens are accepted too. Empty: none."),
    ] = ""
    client_secret: Annotated[
        str, Meta(extra={"secret": True}, description="The secret of client_id. Empty: it is a public client.")
    ] = ""
    trusted_clients: Annotated[
        tuple[str, ...],
        Meta(description="Other clients (`azp`) whose tokens may have client_id in `aud` in place of audience."),
    ] = ()
    trust_unverified_email: Annotated[
        bool,
        Meta(description="Use the claim `email` although `email_verified` is false. Safe only if users cannot set it."),
    ] = False
    scopes: Annotated[tuple[str, ...], Meta(description="The scopes that the console asks for, besides `openid`.")] = (
        "profile",
    )
    ca_file: Annotated[
        str, Meta(extra=PATH, description="PEM file with the CA certificates of the provider. Empty: the system's.")
    ] = ""
