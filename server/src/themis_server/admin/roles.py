"""Sets and removes the custom roles of a namespace."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from typing import Any

import msgspec

from themis_server._generated import models
from themis_server.admin.role_definitions import parse_policies
from themis_server.admin.users import Users, over_limit, role_not_found
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.features import Feature
from themis_server.metadata.catalog.access import ROLES_MAX, USERS, role_key
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.security.rights import Principal
from themis_server.security.roles import PREDEFINED, CustomRole


class Roles:
    """The custom roles of the cluster. Methods raise `ThemisServerError`. Event loop only."""

    def __init__(self, gateway: Gateway, users: Users, clock: Clock) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._access = gateway.access
        self._users = users
        self._clock = clock

    def of(self, namespace: str) -> Mapping[str, CustomRole]:
        """Return the roles of a namespace by name."""
        self._catalog.namespace(namespace)
        return self._access.records.roles.get(namespace, {})

    def get(self, namespace: str, name: str) -> CustomRole:
        """Return a role."""
        if (role := self.of(namespace).get(name)) is None:
            raise role_not_found(namespace, name)
        return role

    async def set(
        self,
        caller: Principal,
        namespace: str,
        name: str,
        allow: list[models.RolePrivilege],
        collections: Mapping[str, Any],
    ) -> CustomRole:
        """Create a role, or replace its definition and keep its grants."""
        if name.lower() in PREDEFINED:
            detail = f"{name.lower()} is a predefined role, which cannot be changed; choose another name"
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="role")
        self._gateway.require(Feature.CUSTOM_ROLES)
        role = CustomRole(secrets.token_hex(8))

        def plan() -> list[Put | Delete]:
            nonlocal role
            self._access.check(caller, "admin", namespace)
            existing = self.of(namespace)
            if name not in existing and len(existing) >= ROLES_MAX:
                raise over_limit(f"namespace {namespace!r} has too many roles", ROLES_MAX)
            policies = parse_policies(collections, self._catalog.collections.get(namespace, {}))
            role = CustomRole(existing.get(name, role).id, tuple(sorted(set(allow))), policies)
            return [Put(role_key(namespace, name), msgspec.json.encode(role))]

        await self._users.change(plan, namespace=namespace)
        return role

    async def remove(self, caller: Principal, namespace: str, name: str) -> None:
        """Remove a role, and revoke its grants."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", namespace)
            self.get(namespace, name)
            ops: list[Put | Delete] = [Delete(role_key(namespace, name))]
            for holder, user in self._access.records.users.items():
                kept = {grant for grant in user.grants if (grant.namespace, grant.role) != (namespace, name)}
                if len(kept) < len(user.grants):
                    ops.append(Put(USERS + holder, msgspec.json.encode(user.with_grants(kept, self._clock.unix_ms()))))
            return ops

        await self._users.change(plan, namespace=namespace)
