"""The stored users, roles, tokens and access mode, and this node's copy of them.

    /catalog/access/mode           the mode; rewritten with every change of a user or role, so that those are serialized
    /catalog/access/mode_changed   the Unix time in ms at which the mode of a cluster with data last changed
    /catalog/access/users/{name}   UserRecord
    /catalog/access/tokens/{id}    TokenRecord of a session or an API token
    /catalog/access/roles/{namespace}/{name}   CustomRole, with its FormerPolicies
    /catalog/access/removed/{name} tombstone of a removed user, or as roles/{id} of a role, which no restore brings back
    /catalog/access/sealing_key    the key of `gateway.request.token_cipher` in hex, from its first use on; in no backup
    /catalog/access/changed        written with every change, so that one read tells whether a copy is current

They are part of the catalog to share its watch, its copy on disk and its write-back to etcd.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable, Set
from typing import Any, Final, Literal, TypeAlias

import msgspec

from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.security.passwords import PasswordHash
from themis_server.security.rights import (
    CLUSTER_ADMIN,
    NO_RIGHTS,
    NOBODY,
    UNSCOPED,
    Acting,
    Grant,
    Principal,
    Rights,
    Scope,
)
from themis_server.security.role_history import FormerPolicies
from themis_server.security.roles import ACTABLE, PREDEFINED, CustomRole

Mode: TypeAlias = Literal["open", "observe", "enforced"]

ROOT: Final = "/catalog/access/"
MODE: Final = ROOT + "mode"
MODE_CHANGED: Final = ROOT + "mode_changed"
USERS: Final = ROOT + "users/"
TOKENS: Final = ROOT + "tokens/"
ROLES: Final = ROOT + "roles/"
REMOVED: Final = ROOT + "removed/"
TOKEN_KEY: Final = ROOT + "sealing_key"
CHANGED: Final = ROOT + "changed"

TOKEN_WRITES_MAX: Final = 32
"""Per transaction, since all tokens together may exceed its size limit."""
USERS_MAX: Final = 1000
GRANTS_MAX: Final = 256
"""Per user."""
ROLES_MAX: Final = 100
"""Per namespace."""

_CACHED_MAX: Final = 16_384
_END_USER_WEIGHT: Final = 4
"""In that limit, because its attributes may have kilobytes."""
_SYSTEM_RIGHTS: Final = Rights([CLUSTER_ADMIN])


class UserRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """A user as stored."""

    id: str
    created_ms: int
    password: PasswordHash | None = None
    grants: tuple[Grant, ...] = ()
    must_change_password: bool = False
    """Whether it is a one-time password, which opens no session."""
    revoked: tuple[tuple[Grant, int], ...] = ()
    """When each grant was last revoked, in Unix ms. A restore skips a grant whose revocation its backup lacks."""
    attributes: str = "{}"
    """What policies read as `@auth`, as JSON."""

    def with_grants(self, grants: Set[Grant], now_ms: int) -> UserRecord:
        """Return it with other grants, and a note of those that it loses."""
        revoked = dict(self.revoked)
        for grant in set(self.grants) - grants:
            revoked[grant] = max(now_ms, revoked.get(grant, 0) + 1)
        return msgspec.structs.replace(self, grants=tuple(sorted(grants)), revoked=tuple(revoked.items()))


class TokenRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """A session or an API token as stored. It ends with its user, and a session also with the user's password."""

    sha256: str
    user: str
    user_id: str
    created_ms: int
    expires_ms: int
    scope: Scope = UNSCOPED
    description: str = ""
    password_salt: bytes = b""
    """For a session, identifies the password that opened it."""

    @property
    def is_session(self) -> bool:
        """Whether a login created it."""
        return bool(self.password_salt)


_mode_decoder: Final[msgspec.json.Decoder[Mode]] = msgspec.json.Decoder(Mode)
_user_decoder: Final = msgspec.json.Decoder(UserRecord)
_token_decoder: Final = msgspec.json.Decoder(TokenRecord)
_role_decoder: Final = msgspec.json.Decoder(CustomRole)
_role_history_decoder: Final = msgspec.json.Decoder(FormerPolicies)


def role_key(namespace: str, name: str) -> str:
    """Return the key of a custom role."""
    return f"{ROLES}{namespace}/{name}"


def decode_mode(data: bytes | None) -> Mode:
    """Return the mode that the value of `MODE`, or its absence, stands for."""
    return "open" if data is None else _mode_decoder.decode(data)


def tombstone_of(role: CustomRole) -> str:
    """Return what stands for a removed role among the names of removed users, which have no slash."""
    return f"roles/{role.id}"


class _RightsCache(dict[Principal, Rights]):
    """Computes rights on a miss, so that a hit runs no Python code."""

    def __init__(self, compute: Callable[[Principal], Rights]) -> None:
        super().__init__()
        self._compute = compute
        self._weight = 0

    def clear(self) -> None:
        """Forget all rights."""
        super().clear()
        self._weight = 0

    def __missing__(self, principal: Principal) -> Rights:
        rights = self._compute(principal)
        if self._weight >= _CACHED_MAX:  # each OIDC token and each end user is another principal
            self.clear()
        if rights is not NO_RIGHTS:
            self._weight += 1 if principal.acting is None else _END_USER_WEIGHT
            self[principal] = rights
        return rights


class AccessRecords:
    """The cached records; the catalog's watch keeps them current. Event loop only."""

    def __init__(self) -> None:
        self.mode: Mode = "open"
        self.mode_changed_ms = self.mode_changed_at = 0
        """When the mode last changed, and at which revision."""
        self.revision = 0
        """The revision of `MODE`: it changes with the mode, a user, a role or a grant."""
        self.users: dict[str, UserRecord] = {}
        self.roles: dict[str, dict[str, CustomRole]] = {}
        """By namespace and name."""
        self.role_histories: dict[tuple[str, str], FormerPolicies] = {}
        self.tokens: dict[str, TokenRecord] = {}
        self._token_revisions: dict[str, int] = {}
        self.removed: set[str] = set()
        self.token_key = b""
        self._rights = _RightsCache(self._compute_rights)
        self.rights: Callable[[Principal], Rights] = self._rights.__getitem__
        """Returns the current rights of a principal, whatever the mode. Every request calls it twice."""
        self._changed: asyncio.Future[None] | None = None

    def clear(self) -> None:
        """Forget everything, before the catalog is loaded again."""
        self.mode, self.revision, self.users, self.tokens = "open", 0, {}, {}
        self.mode_changed_ms, self.mode_changed_at, self._token_revisions = 0, 0, {}
        self.removed, self.roles, self.role_histories, self.token_key = set(), {}, {}, b""
        self.invalidate()

    def apply(self, key: str, data: bytes | None, revision: int) -> None:
        """Apply a change of a key; `data` is None for a deletion."""
        if key == MODE:
            self.mode, self.revision = decode_mode(data), 0 if data is None else revision
        elif key == MODE_CHANGED:
            self.mode_changed_ms, self.mode_changed_at = int(data or 0), revision
        elif key == TOKEN_KEY:
            self.token_key = b"" if data is None else bytes.fromhex(msgspec.json.decode(data))
        elif key.startswith(USERS):
            if data is None:
                self.users.pop(key.removeprefix(USERS), None)
            else:
                self.users[key.removeprefix(USERS)] = _user_decoder.decode(data)
        elif key.startswith(TOKENS):
            if data is None:
                self.tokens.pop(key.removeprefix(TOKENS), None)
                self._token_revisions.pop(key, None)
            else:
                self.tokens[key.removeprefix(TOKENS)] = _token_decoder.decode(data)
                self._token_revisions[key] = revision
        elif key.startswith(ROLES):
            namespace, _, name = key.removeprefix(ROLES).partition("/")
            if data is None:
                self.roles.get(namespace, {}).pop(name, None)
                self.role_histories.pop((namespace, name), None)
            else:
                self.roles.setdefault(namespace, {})[name] = _role_decoder.decode(data)
                self.role_histories[namespace, name] = _role_history_decoder.decode(data)
        elif key.startswith(REMOVED):
            self.removed.add(key.removeprefix(REMOVED))
        self.invalidate()

    def invalidate(self) -> None:
        """Forget the cached rights, and wake those who wait for `next_change`."""
        self._rights.clear()
        changed, self._changed = self._changed, None
        if changed is not None:
            changed.set_result(None)

    def next_change(self) -> asyncio.Future[None]:
        """Return a future for the next change. It is shared, so pass it to `asyncio.wait`, which does not cancel it."""
        if self._changed is None:
            self._changed = asyncio.get_running_loop().create_future()
        return self._changed

    def revocations(self, namespace: str) -> list[Put | Delete]:
        """Return the writes that take a namespace's roles and grants away. They hold while `revision` is current."""
        puts: list[Put | Delete] = [Delete(role_key(namespace, name)) for name in self.roles.get(namespace, {})]
        for name, user in self.users.items():
            kept = tuple([grant for grant in user.grants if grant.namespace != namespace])
            if kept != user.grants:
                puts.append(Put(USERS + name, msgspec.json.encode(msgspec.structs.replace(user, grants=kept))))
        return [*puts, Put(MODE, msgspec.json.encode(self.mode)), Put(CHANGED, b"{}")] if puts else []

    def scope_revocations(
        self, namespace: str, before_ms: float = math.inf
    ) -> tuple[dict[str, int], list[Put | Delete]]:
        """Return the comparisons and writes that take a namespace from the scopes of up to `TOKEN_WRITES_MAX` tokens.

        A token with no other namespace is deleted. Only tokens created before `before_ms` count.
        """
        ops: list[Put | Delete] = []
        for token_id, token in self.tokens.items():
            if namespace in token.scope.namespaces and token.created_ms < before_ms and len(ops) < TOKEN_WRITES_MAX:
                kept = tuple([name for name in token.scope.namespaces if name != namespace])
                narrowed = msgspec.structs.replace(token, scope=msgspec.structs.replace(token.scope, namespaces=kept))
                ops.append(Put(TOKENS + token_id, msgspec.json.encode(narrowed)) if kept else Delete(TOKENS + token_id))
        return {op.key: self._token_revisions[op.key] for op in ops}, [*ops, Put(CHANGED, b"{}")] if ops else []

    def holder(self, token: TokenRecord) -> UserRecord | None:
        """Return the user of a token; None if the token has ended with its user or password."""
        user = self.users.get(token.user)
        if user is None or user.id != token.user_id:
            return None
        if token.is_session and (user.password is None or user.password.salt != token.password_salt):
            return None
        return user

    def _compute_rights(self, principal: Principal) -> Rights:
        if principal.is_system:
            return _SYSTEM_RIGHTS
        if principal.acting is not None:
            return self._acted_rights(principal.actor or NOBODY, principal.acting)
        if (external := principal.external) is not None:
            attributes = _auth(principal.user, external.attributes)
            return Rights(external.grants, UNSCOPED, external.expires_ms, self.roles, attributes)
        user = self.users.get(principal.user)
        if user is None or user.id != principal.user_id:
            return NO_RIGHTS
        if not principal.token_id:
            return Rights(user.grants, roles=self.roles, attributes=_auth(principal.user, user.attributes))
        token = self.tokens.get(principal.token_id)
        if token is None or self.holder(token) is not user:
            return NO_RIGHTS
        return Rights(user.grants, token.scope, token.expires_ms, self.roles, _auth(principal.user, user.attributes))

    def _acted_rights(self, actor: Principal, acting: Acting) -> Rights:
        """Return the rights of an end user: none, unless the caller may act so now. Its token narrows them."""
        if acting.roles and acting.user:  # all end users in these roles share the rights of a nameless one
            shared = self.rights(actor.acting_for(Acting(acting.namespace, "", acting.roles, is_view=acting.is_view)))
            return shared if shared is NO_RIGHTS else shared.with_attributes(_auth(acting.user, acting.attributes))
        own = self.rights(actor) if self.mode == "enforced" or actor.is_untrusted else _SYSTEM_RIGHTS
        if own is NO_RIGHTS:
            return NO_RIGHTS
        grants, attributes = [Grant(acting.namespace, role) for role in acting.roles], acting.attributes
        if own.lacks_for(acting) is not None or self.missing_role(acting):
            grants = []
        elif not acting.roles and (user := self.users.get(acting.user)) is not None:
            grants, attributes = [grant for grant in user.grants if not grant.act_as], user.attributes
        scope = Scope((acting.namespace,), own.scope.read_only or acting.is_view)
        return Rights(grants, scope, own.expires_ms, self.roles, _auth(acting.user, attributes))

    def has_role(self, grant: Grant) -> bool:
        """Whether the role of a grant exists."""
        return grant.role in PREDEFINED or grant.role in self.roles.get(grant.namespace, ())

    def missing_role(self, acting: Acting) -> str:
        """Return a role of an end user that does not exist, or ""."""
        custom = self.roles.get(acting.namespace, {})
        return next((role for role in acting.roles if role not in custom and role not in ACTABLE), "")


def _auth(user: str, attributes: str | bytes) -> dict[str, Any]:
    """Return the value of `@auth`. Its members stay JSON, so that numbers keep their digits."""
    return {"user": user, **msgspec.json.decode(attributes, type=dict[str, msgspec.Raw])}
