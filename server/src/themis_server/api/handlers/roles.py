"""The endpoints of custom roles, and the explanation of a user's rights."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.access_explanation import explain
from themis_server.admin.role_definitions import warnings_of
from themis_server.admin.roles import Roles
from themis_server.admin.users import Users
from themis_server.api.call import Call
from themis_server.api.codec import decode_body, members_of
from themis_server.api.response import Response
from themis_server.api.routes import Handler
from themis_server.files.messages import or_default
from themis_server.gateway.facade import Gateway
from themis_server.security.rights import Principal
from themis_server.security.roles import CustomRole

_encode: Final = msgspec.json.Encoder().encode
_definition: Final = msgspec.json.Decoder(models.RoleDefinition)


class RoleHandlers:
    """Serves custom roles."""

    def __init__(self, gateway: Gateway, users: Users, roles: Roles) -> None:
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
            "removeRole": self.remove_role,
            "explainAccess": self.explain_access,
        }

    async def list_roles(self, call: Call) -> Response:
        """List the roles of a namespace by name."""
        call.query()
        (namespace,) = call.path_values()
        await self._confirm()
        items = [self._model(namespace, name, role) for name, role in sorted(self._roles.of(namespace).items())]
        return Response(200, _encode(models.CustomRoleList(items=items)))

    async def get_role(self, call: Call) -> Response:
        """Show a role."""
        call.query()
        namespace, name = call.path_values()
        await self._confirm()
        return Response(200, _encode(self._model(namespace, name, self._roles.get(namespace, name))))

    async def set_role(self, call: Call) -> Response:
        """Create or replace a role."""
        call.query()
        namespace, name = call.path_values()
        # Always strict: of two policies for a collection, one would be dropped.
        body = decode_body(_definition, await call.body(), strict=True)
        given = members_of(or_default(body.collections, msgspec.Raw(b"{}")), "/collections")
        policies = {collection: msgspec.json.decode(raw) for collection, raw in given.items()}
        role = await self._roles.set(call.principal, namespace, name, or_default(body.allow, []), policies)
        return Response(200, _encode(self._model(namespace, name, role)))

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

    def _model(self, namespace: str, name: str, role: CustomRole) -> models.CustomRole:
        return models.CustomRole(
            name=name,
            namespace=namespace,
            allow=list(role.allow),
            collections=msgspec.Raw(_encode(role.collections)),
            warnings=list(warnings_of(role, self._catalog.collections.get(namespace, {}))),
        )
