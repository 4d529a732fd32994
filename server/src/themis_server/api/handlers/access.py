"""The /access endpoints: logins, users, grants, tokens and the access mode."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Final, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.admin.access_explanation import grant_model
from themis_server.admin.credentials import Credentials, Issued
from themis_server.admin.refusals import Refusals
from themis_server.admin.role_definitions import parse_attributes
from themis_server.admin.users import Users
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import check_count, decode_body, members_of
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.files.messages import or_default
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.access import TokenRecord, UserRecord
from themis_server.security.rights import ALL, Grant, QueryScope, Scope
from themis_server.security.roles import PREDEFINED

T = TypeVar("T")

_QUERY_PARAMETERS_MAX: Final = 32
_SCOPE_NAMESPACES_MAX: Final = 64
_encode: Final = msgspec.json.Encoder().encode
_login: Final = msgspec.json.Decoder(models.Login)
_user_create: Final = msgspec.json.Decoder(models.UserCreate)
_password_change: Final = msgspec.json.Decoder(models.PasswordChange)
_attributes_change: Final = msgspec.json.Decoder(models.UserAttributesChange)
_token_create: Final = msgspec.json.Decoder(models.AccessTokenCreate)
_mode_change: Final = msgspec.json.Decoder(models.AccessSetting)


class AccessHandlers:
    """Serves access control."""

    def __init__(
        self, gateway: Gateway, users: Users, credentials: Credentials, refusals: Refusals, *, strict_json: bool
    ) -> None:
        self._access = gateway.access
        self._records = gateway.access.records
        self._confirm = gateway.catalog_sync.confirm_access
        self._users = users
        self._credentials = credentials
        self._refusals = refusals
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "logIn": self.log_in,
            "logOut": self.log_out,
            "whoAmI": self.who_am_i,
            "listUsers": self.list_users,
            "createUser": self.create_user,
            "removeUser": self.remove_user,
            "setPassword": self.set_password,
            "setUserAttributes": self.set_attributes,
            "listGrants": self.list_grants,
            "grantRole": self.grant,
            "revokeRole": self.revoke,
            "listTokens": self.list_tokens,
            "createToken": self.create_token,
            "revokeToken": self.revoke_token,
            "setAccessMode": self.set_mode,
            "listRefusals": self.list_refusals,
        }

    # The caller

    async def log_in(self, call: Call) -> Response:
        """Exchange a password for a session."""
        body = await self._body(call, _login)
        address, new_password = call.request.origin.address, or_default(body.new_password, None)
        return _issued(await self._credentials.log_in(body.user, body.password, address, new_password))

    async def log_out(self, call: Call) -> Response:
        """End the caller's session."""
        call.query()
        await self._credentials.log_out(call.principal)
        return Response(200, _encode(models.AccessTokenRevoked(revoked=call.principal.token_id)))

    async def who_am_i(self, call: Call) -> Response:
        """Describe the caller and its rights."""
        call.query()
        await self._access.catch_up()
        caller, rights = call.principal, self._records.rights(call.principal)
        if caller.acting is not None:
            grants, name = _grants(caller.acting.user, rights.grants), caller.user or None
            body = models.Caller(mode="enforced", user=name, acting_for=caller.acting.user, grants=grants)
            return Response(200, _encode(body))
        token = self._records.tokens.get(caller.token_id)
        user = self._records.users.get(caller.user)
        own = b"{}" if user is None else user.attributes.encode()
        body = models.Caller(
            mode=call.access_mode(),
            user=caller.user or None,
            grants=_grants(caller.user, rights.grants + rights.acts_as),
            attributes=_attributes(own if caller.external is None else caller.external.attributes),
            credential=None if token is None else models.AccessToken(**_token_fields(caller.token_id, token)),
            expires_at=None if caller.external is None else time_of(caller.external.expires_ms),
        )
        return Response(200, _encode(body))

    # Users

    async def list_users(self, call: Call) -> Response:
        """List the users by name."""
        call.query()
        await self._confirm()
        items = [_user(name, user) for name, user in sorted(self._records.users.items())]
        return Response(200, _encode(models.UserList(items=items)))

    async def create_user(self, call: Call) -> Response:
        """Create a user."""
        body = await self._body(call, _user_create)
        user = await self._users.create(call.principal, body.name, or_default(body.password, None))
        return Response(201, _encode(_user(body.name, user)))

    async def remove_user(self, call: Call) -> Response:
        """Remove a user."""
        call.query()
        (name,) = call.path_values()
        await self._users.remove(call.principal, name)
        return Response(200, _encode(models.UserRemoved(dropped=name)))

    async def set_password(self, call: Call) -> Response:
        """Set the password of a user."""
        (name,) = call.path_values()
        body = await self._body(call, _password_change)
        current = or_default(body.current_password, None)
        await self._users.set_password(call.principal, name, body.password, current, call.request.origin.address)
        return Response(200, _encode(_user(name, self._users.get(name))))

    async def set_attributes(self, call: Call) -> Response:
        """Replace the attributes of a user."""
        (name,) = call.path_values()
        body = await self._body(call, _attributes_change)
        attributes = parse_attributes(members_of(body.attributes, "/attributes"))
        call.details = {"attributes": attributes}
        await self._users.set_attributes(call.principal, name, attributes)
        return Response(200, _encode(_user(name, self._users.get(name))))

    # Grants

    async def list_grants(self, call: Call) -> Response:
        """List the grants that the caller manages."""
        call.query()
        await self._confirm()
        return self._grant_list(call, sorted(self._records.users))

    async def grant(self, call: Call) -> Response:
        """Give a user a role."""
        name, grant = _named_grant(call)
        await self._users.grant(call.principal, name, grant)
        return self._grant_list(call, [name])

    async def revoke(self, call: Call) -> Response:
        """Take a role from a user."""
        name, grant = _named_grant(call)
        await self._users.revoke(call.principal, name, grant)
        return self._grant_list(call, [name])

    def _grant_list(self, call: Call, names: Iterable[str]) -> Response:
        items = [
            grant
            for name in names
            for grant in _grants(name, self._users.get(name).grants)
            if self._access.allows(call.principal, "admin", grant.namespace)
        ]
        return Response(200, _encode(models.GrantList(items=items)))

    # Tokens

    async def list_tokens(self, call: Call) -> Response:
        """List sessions and API tokens."""
        name = call.query().get("user")
        tokens = await self._credentials.listing(call.principal, None if name is None else str(name))
        items = [models.AccessToken(**_token_fields(*pair)) for pair in tokens.items()]
        return Response(200, _encode(models.AccessTokenList(items=items)))

    async def create_token(self, call: Call) -> Response:
        """Create an API token."""
        body = await self._body(call, _token_create)
        name = or_default(body.user, "" if call.principal.external else call.principal.user)
        if not name:
            detail = "the request does not come from a local user, so it must name the user of the token"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/user")
        if body.namespaces is not msgspec.UNSET:  # an empty list must not become "all namespaces"
            check_count(body.namespaces, "/namespaces", _SCOPE_NAMESPACES_MAX)
        scope = Scope(tuple(sorted(set(or_default(body.namespaces, [])))), body.read_only is True, _query_scope(body))
        ttl_s, description = or_default(body.ttl_s, None), or_default(body.description, "")
        return _issued(await self._credentials.create(call.principal, name, ttl_s, scope, description))

    async def revoke_token(self, call: Call) -> Response:
        """Revoke a session or an API token."""
        call.query()
        (token_id,) = call.path_values()
        call.namespaces = (await self._credentials.revoke(call.principal, token_id)).scope.namespaces
        return Response(200, _encode(models.AccessTokenRevoked(revoked=token_id)))

    # The mode

    async def set_mode(self, call: Call) -> Response:
        """Set the access mode."""
        body = await self._body(call, _mode_change)
        await self._users.set_mode(call.principal, body.mode)
        return Response(200, _encode(models.AccessState(mode=body.mode)))

    async def list_refusals(self, call: Call) -> Response:
        """List what the nodes have refused, or would have."""
        call.query()
        refusals, missing = await self._refusals.of_cluster()
        items = [
            models.AccessRefusal(
                user=one.user or None,
                role=one.role or None,
                namespace=one.namespace or None,
                operation=one.operation or None,
                address=one.address or None,
                count=one.count,
                last_at=time_of(one.last_ms),
            )
            for one in refusals
        ]
        return Response(200, _encode(models.AccessRefusalList(items=items, missing=missing)))

    async def _body(self, call: Call, decoder: msgspec.json.Decoder[T]) -> T:
        call.query()
        return decode_body(decoder, await call.body(), strict=self._strict_json)


def _named_grant(call: Call) -> tuple[str, Grant]:
    """Return the user and the grant that a request names."""
    name, role = call.path_values()
    namespace = call.query().get("namespace", ALL if role == "operator" else None)
    if namespace is None or (role == "operator" and namespace != ALL):
        detail = (
            f"the role {role} needs a namespace, or * for all"
            if namespace is None
            else "the role operator is held in the whole cluster; leave the namespace out"
        )
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="namespace")
    if namespace == ALL and role not in PREDEFINED:
        detail = "a custom role belongs to one namespace; name that, or use reader, writer or admin"
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="namespace")
    act_as = call.query().get("act_as") is True
    if act_as and role in PREDEFINED:  # release 0.7 would restore it from a backup as the role itself
        detail = f"a grant to act for end users needs a custom role, not {role}; see `themis-admin role set`"
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="act_as")
    return name, Grant(str(namespace), role, act_as)


def _grants(name: str, grants: Iterable[Grant]) -> list[models.Grant]:
    return [grant_model(name, grant) for grant in grants]


def _user(name: str, user: UserRecord) -> models.User:
    return models.User(
        name=name,
        has_password=user.password is not None,
        grants=_grants(name, user.grants),
        attributes=_attributes(user.attributes.encode()),
        created_at=time_of(user.created_ms),
    )


def _attributes(encoded: bytes) -> msgspec.Raw | msgspec.UnsetType:
    return msgspec.UNSET if encoded == b"{}" else msgspec.Raw(encoded)


def _query_scope(body: models.AccessTokenCreate) -> QueryScope | None:
    if parameters := or_default(body.query_parameters, []):
        check_count(parameters, "/query_parameters", _QUERY_PARAMETERS_MAX)
    if body.saved_query is msgspec.UNSET:
        if parameters:
            detail = "query_parameters applies only to a token with saved_query"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/query_parameters")
        return None
    if len(or_default(body.namespaces, [])) != 1:
        detail = "a token for a saved query needs exactly one namespace: that of the query"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/namespaces")
    return QueryScope(body.saved_query, tuple(parameters))


def _token_fields(token_id: str, token: TokenRecord) -> dict[str, Any]:
    query = token.scope.query
    return {
        "token_id": token_id,
        "user": token.user,
        "kind": "session" if token.is_session else "api",
        "description": token.description,
        "namespaces": list(token.scope.namespaces) or None,
        "read_only": token.scope.read_only,
        "saved_query": None if query is None else query.name,
        "query_parameters": None if query is None else list(query.parameters),
        "created_at": time_of(token.created_ms),
        "expires_at": time_of(token.expires_ms),
    }


def _issued(issued: Issued) -> Response:
    body = models.AccessTokenCreated(token=issued.secret, **_token_fields(issued.token_id, issued.record))
    return Response(201, _encode(body))
