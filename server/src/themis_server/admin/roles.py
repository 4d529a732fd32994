"""Sets and removes the custom roles of a namespace."""

from __future__ import annotations

from collections.abc import Mapping

import msgspec

from themis_server.admin.role_definitions import check_fit
from themis_server.admin.users import Users, over_limit, role_not_found
from themis_server.clock import Clock
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.access import REMOVED, ROLES_MAX, USERS, role_key, tombstone_of
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.security.rights import Principal
from themis_server.security.role_history import FormerPolicies, encode_role
from themis_server.security.roles import CustomRole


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

    async def set(self, caller: Principal, namespace: str, name: str, role: CustomRole) -> None:
        """Create a role, or replace its definition and keep its identity and its grants."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", namespace)
            existing = self.of(namespace)
            if name not in existing and len(existing) >= ROLES_MAX:
                raise over_limit(f"namespace {namespace!r} has too many roles", ROLES_MAX)
            check_fit(role, self._catalog.collections.get(namespace, {}))
            stored = msgspec.structs.replace(role, id=existing.get(name, role).id)
            history = FormerPolicies(now_ms := self._clock.unix_ms())
            if name in existing:
                history = self._access.records.role_histories[namespace, name].after_change(
                    existing[name], role, now_ms
                )
            return [Put(role_key(namespace, name), encode_role(stored, history))]

        await self._users.change(plan, namespace=namespace)

    async def remove(self, caller: Principal, namespace: str, name: str) -> None:
        """Remove a role, and revoke its grants."""

        def plan() -> list[Put | Delete]:
            self._access.check(caller, "admin", namespace)
            tombstone = Put(REMOVED + tombstone_of(self.get(namespace, name)), b"{}")
            ops: list[Put | Delete] = [Delete(role_key(namespace, name)), tombstone]
            for holder, user in self._access.records.users.items():
                kept = {grant for grant in user.grants if (grant.namespace, grant.role) != (namespace, name)}
                if len(kept) < len(user.grants):
                    ops.append(Put(USERS + holder, msgspec.json.encode(user.with_grants(kept, self._clock.unix_ms()))))
            return ops

        await self._users.change(plan, namespace=namespace)
