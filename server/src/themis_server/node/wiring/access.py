"""Builds the access control of a node."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass

from themis_server.admin.credentials import Credentials
from themis_server.admin.oidc_logins import OidcLogins
from themis_server.admin.oidc_provider import OidcProvider
from themis_server.admin.passwords import PasswordHasher
from themis_server.admin.refusals import Refusals
from themis_server.admin.roles import Roles
from themis_server.admin.users import Users
from themis_server.api.access.authentication import Authenticator
from themis_server.api.access.gate import Gate
from themis_server.api.access.local_trust import LocalTrust
from themis_server.api.handlers.access import AccessHandlers
from themis_server.api.handlers.oidc import OidcHandlers
from themis_server.api.handlers.roles import RoleHandlers
from themis_server.clock import Clock, RetentionClock
from themis_server.config import Config
from themis_server.gateway.facade import Gateway
from themis_server.gateway.routing.node_calls import NodeCalls


@dataclass(frozen=True)
class AccessServices:
    """The parts of access control above the gateway."""

    gate: Gate
    authenticator: Authenticator
    users: Users
    credentials: Credentials
    refusals: Refusals
    handlers: AccessHandlers
    role_handlers: RoleHandlers
    oidc_handlers: OidcHandlers
    jobs: Mapping[str, Callable[[], Awaitable[None]]]


def build_access(
    config: Config, gateway: Gateway, calls: NodeCalls, clock: Clock, retention_clock: RetentionClock
) -> AccessServices:
    """Build authentication, the management of users and tokens, and their handlers."""
    hasher = PasswordHasher(clock)
    users = Users(gateway, hasher, clock, has_certificates=bool(config.http.tls_client_ca))
    credentials = Credentials(gateway, users, hasher, clock, retention_clock)
    refusals = Refusals(config.node.id, gateway.access, gateway.routing.topology, calls, clock)
    authenticator = Authenticator(gateway.access, config.node.cluster)
    logins, jobs = None, {}
    if config.oidc.issuer:
        from themis_server.admin.oidc_tokens import OidcTokens  # other nodes start without PyJWT and X.509

        provider = OidcProvider(config.oidc, clock)
        provider.on_key_withdrawn = authenticator.forget
        tokens = OidcTokens(config.oidc, provider, clock, gateway.access.records.has_role)
        authenticator.verifiers.append(tokens.verify)
        gateway.access.oidc_namespaces = tokens.namespaces
        logins = OidcLogins(provider, tokens, gateway.access, clock) if config.oidc.client_id else None
        jobs = {"oidc-keys": provider.keep_current}
    oidc_handlers = OidcHandlers(config, gateway.access.records, logins)
    trust = LocalTrust(config.http)
    gate = Gate(gateway.access, authenticator, trust, clock, config.idempotency.retention_ms)
    handlers = AccessHandlers(gateway, users, credentials, refusals, strict_json=config.limits.strict_json)
    role_handlers = RoleHandlers(gateway, users, Roles(gateway, users, clock))
    return AccessServices(
        gate, authenticator, users, credentials, refusals, handlers, role_handlers, oidc_handlers, jobs
    )
