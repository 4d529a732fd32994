"""The endpoints of custom roles, and the explanation of a user's rights."""

from __future__ import annotations

import asyncio
import hashlib
from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.access_explanation import explain
from themis_server.admin.role_attributes import (
    KnownAttributes,
    attribute_warnings,
    known_attributes,
    require_attributes,
)
from themis_server.admin.role_definitions import parse_role, warnings_of
from themis_server.admin.roles import Roles
from themis_server.admin.users import Users
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body, members_of
from themis_server.api.messages.response import Response
from themis_server.files.messages import or_default
from themis_server.gateway.facade import Gateway
from themis_server.security.rights import Principal
from themis_server.security.roles import CustomRole

_encode: Final = msgspec.json.Encoder().encode
_definition: Final = msgspec.json.Decoder(models.RoleDefinition)


class RoleHandlers:
    """Serves custom roles."""

    def __init__(self, gateway: Gateway, users: Users, roles: Roles) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._confirm = gateway.catalog_sync.confirm_all
        self._users = users
        self._roles = roles

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "listRoles": self.list_roles,
            "getRole": self.get_role,
            "setRole": self.set_role,
            "checkRole": self.check_role,
            "removeRole": self.remove_role,
            "explainAccess": self.explain_access,
        }

    async def list_roles(self, call: Call) -> Response:
        """List the roles of a namespace by name."""
        call.query()
        (namespace,) = call.path_values()
        await self._confirm()
        roles = dict(self._roles.of(namespace))
        known = await known_attributes(self._gateway, call.principal, namespace, roles.values())
        items = [self._described(namespace, name, role, known) for name, role in sorted(roles.items())]
        return Response(200, _encode(models.CustomRoleList(items=items)))

    async def get_role(self, call: Call) -> Response:
        """Show a role."""
        call.query()
        namespace, name = call.path_values()
        await self._confirm()
        role = self._roles.get(namespace, name)
        known = await known_attributes(self._gateway, call.principal, namespace, [role])
        return Response(200, _encode(self._described(namespace, name, role, known)))

    async def set_role(self, call: Call) -> Response:
        """Create or replace a role."""
        query = call.query()
        namespace, name = call.path_values()
        role = await _role_in(call, name)
        known = await known_attributes(self._gateway, call.principal, namespace, [role])
        if query["check_attributes"]:
            former = self._catalog.access.roles.get(namespace, {}).get(name)
            await require_attributes(self._gateway, call.principal, namespace, role, former, known)
        await self._roles.set(call.principal, namespace, name, role)
        call.details = _audited(role)
        return Response(200, _encode(self._described(namespace, name, role, known)))

    async def check_role(self, call: Call) -> Response:
        """Validate a role without setting it. What a schema rules out is a warning: it may be about to change."""
        call.query()
        namespace, name = call.path_values()
        role = await _role_in(call, name)
        known = await known_attributes(self._gateway, call.principal, namespace, [role])
        return Response(200, _encode(_model(namespace, name, role, list(attribute_warnings(role, known)))))

    async def remove_role(self, call: Call) -> Response:
        """Remove a role with its grants."""
        call.query()
        namespace, name = call.path_values()
        await self._roles.remove(call.principal, namespace, name)
        return Response(200, _encode(models.Dropped(dropped=name)))

    async def explain_access(self, call: Call) -> Response:
        """Tell what a user may do in a namespace."""
        call.query()
        namespace, name = call.path_values()
        await self._confirm()
        self._catalog.namespace(namespace)
        return Response(200, _encode(explain(self._catalog, Principal(name, self._users.get(name).id), namespace)))

    def _described(
        self, namespace: str, name: str, role: CustomRole, known: Mapping[str, KnownAttributes]
    ) -> models.CustomRole:
        collections = self._catalog.collections.get(namespace, {})
        return _model(namespace, name, role, [*attribute_warnings(role, known), *warnings_of(role, collections)])


async def _role_in(call: Call, name: str) -> CustomRole:
    # Always strict: of two policies for a collection, one would be dropped.
    body = decode_body(_definition, await call.body(), strict=True)
    policies = members_of(or_default(body.collections, msgspec.Raw(b"{}")), "/collections")
    return await asyncio.to_thread(parse_role, name, or_default(body.allow, []), policies)


def _model(namespace: str, name: str, role: CustomRole, warnings: list[str]) -> models.CustomRole:
    policies = msgspec.Raw(_encode(role.collections))
    return models.CustomRole(
        name=name, namespace=namespace, allow=list(role.allow), collections=policies, warnings=warnings
    )


def _audited(role: CustomRole) -> dict[str, str]:
    """Describe a role for the audit log, which cuts long details. The digest covers what is cut."""
    digest = hashlib.sha256(_encode([role.allow, role.collections])).hexdigest()[:16]
    policies = {f"collections.{name}": _encode(policy).decode() for name, policy in role.collections.items()}
    return {"digest": digest, "collections": ", ".join(role.collections), **policies}
