"""Restores users, roles, grants, API tokens and the access mode. It only adds, and never what was revoked.

A user comes back, with its password and tokens, only if the cluster never had that name. So a live user's credentials
stay as they are. Such a user gets back only grants that nobody revoked, which are those lost with a dropped namespace.
Likewise a live role stays as it is, a removed one stays removed, and a grant comes back only for the very same role.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence, Set
from typing import Final, get_args

import msgspec
from msgspec.structs import replace

from themis_server.backup.definitions import Access
from themis_server.backup.errors import listed
from themis_server.metadata.catalog.access import (
    CHANGED,
    GRANTS_MAX,
    MODE,
    REMOVED,
    ROLES_MAX,
    TOKENS,
    USERS,
    USERS_MAX,
    Mode,
    TokenRecord,
    UserRecord,
    role_key,
    tombstone_of,
)
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.stores.limits import batches
from themis_server.metadata.stores.protocol import Delete, Put
from themis_server.security.rights import ALL, Grant
from themis_server.security.roles import PREDEFINED

_STRICTNESS: Final = get_args(Mode)

_ADDED: Final = "users restored with their passwords and API tokens; revoke again what was revoked after the backup"
_WAS_REMOVED: Final = "users that stay removed"
_NAMESAKES: Final = "users not restored, since the cluster has others of their names"
_TOO_MANY: Final = f"users not restored, since the cluster has {USERS_MAX:,} (the limit); remove some"
_WAS_REVOKED: Final = "grants that stay revoked"
_FOREIGN: Final = (
    "grants not restored, since their namespace may be another tenant's; give them with `themis-admin grant`"
)
_NARROWED: Final = (
    "users whose grants on all namespaces cover only the restored ones, since the cluster has other data; "
    "widen them with `themis-admin grant`, or restore with --with-access"
)
_TOO_MANY_GRANTS: Final = f"grants not restored, since their user has {GRANTS_MAX} (the limit); revoke some"
_LOST_TOKENS: Final = "users with API tokens that stay revoked or narrowed; `themis-admin token create` issues new ones"
_ROLES_ADDED: Final = "roles restored as they were in the backup; narrow again what was narrowed after it"
_ROLES_KEPT: Final = "roles that differ from the backup, and stay as they are"
_ROLES_REMOVED: Final = "roles that stay removed"
_ROLES_FOREIGN: Final = "roles not restored, since their namespace may be another tenant's"
_TOO_MANY_ROLES: Final = f"roles not restored, since their namespace has {ROLES_MAX} (the limit); remove some"
_OTHER_ROLE: Final = "grants not restored, since their role is gone, or is a later one of that name"


class AccessRestore:
    """One attempt to restore the access records of a backup. It can be repeated. Event loop only."""

    def __init__(self, catalog: Catalog, access: Access, namespaces: Set[str], *, keeps_global_grants: bool) -> None:
        """`namespaces`: those in the cluster that belong to the tenants of the backup.

        Unless `keeps_global_grants`, new users get no access to the protected data of other tenants.
        """
        self._catalog = catalog
        self._live = catalog.access
        self._access = access
        self._namespaces = {ALL, *namespaces}
        has_others = any([one.namespace not in namespaces for one in catalog.by_id.values()])
        self._narrows = has_others and self._live.mode == "enforced" and not keeps_global_grants
        self._notes: defaultdict[str, list[str]] = defaultdict(list)

    async def restore_users(self) -> list[str]:
        """Add the missing roles, users and grants; return notes for the operator."""
        # These keep an older backup from bringing back users that this one knows as removed.
        tombstones = [Put(REMOVED + name, b"{}") for name in self._access.removed if name not in self._live.removed]
        for batch in batches(tombstones):
            await self._commit(batch)
        for namespace, roles in self._access.roles.items():
            for name in roles:
                await self._restore_role(namespace, name)
        tokens: defaultdict[str, dict[str, TokenRecord]] = defaultdict(dict)
        for token_id, token in self._access.tokens.items():
            tokens[token.user][token_id] = token
        for name, user in self._access.users.items():
            plan = self._update if name in self._live.users else self._add
            if puts := plan(name, self._with_same_roles(name, user), tokens[name]):
                await self._commit(puts)
        return [f"{note}: {listed(names)}" for note, names in self._notes.items()]

    async def restore_mode(self, *, may_change: bool) -> list[str]:
        """Set the mode of the backup if that is stricter; return notes for the operator."""
        mode = self._access.mode
        if _STRICTNESS.index(mode) <= _STRICTNESS.index(self._live.mode):
            return []
        if not may_change:
            return [
                f"the access mode was {mode}, but this cluster stays {self._live.mode}: "
                "the restored data needs no login until you run `themis-admin access enforce`"
            ]
        await self._commit([], mode)
        return [f"the access mode is {mode} again; log in as a restored user, or run `themis-server reset-admin`"]

    async def _restore_role(self, namespace: str, name: str) -> None:
        role, live = self._access.roles[namespace][name], self._live.roles.get(namespace, {})
        if live.get(name) == role:
            return
        if namespace not in self._namespaces or namespace not in self._catalog.namespaces:
            note = _ROLES_FOREIGN
        elif name in live:
            note = _ROLES_KEPT
        elif tombstone_of(role) in self._live.removed:
            note = _ROLES_REMOVED
        elif len(live) >= ROLES_MAX:
            note = _TOO_MANY_ROLES
        else:
            note = _ROLES_ADDED
            await self._commit([Put(role_key(namespace, name), msgspec.json.encode(role))], namespace=namespace)
        self._notes[note].append(f"{name} in {namespace}")

    def _with_same_roles(self, name: str, user: UserRecord) -> UserRecord:
        """Return a user of the backup without the grants whose custom role is not the cluster's."""
        kept = []
        for grant in user.grants:
            then, now = [one.roles.get(grant.namespace, {}).get(grant.role) for one in (self._access, self._live)]
            if grant.role in PREDEFINED or (then is not None and now is not None and then.id == now.id):
                kept.append(grant)
            else:
                self._note_grant(_OTHER_ROLE, name, grant)
        return replace(user, grants=tuple(kept))

    def _add(self, name: str, user: UserRecord, tokens: dict[str, TokenRecord]) -> list[Put]:
        if name in self._live.removed or len(self._live.users) >= USERS_MAX:
            self._notes[_WAS_REMOVED if name in self._live.removed else _TOO_MANY].append(name)
            return []
        self._notes[_ADDED].append(name)
        grants = tuple([grant for grant in user.grants if not self._is_foreign(grant.namespace)])
        for grant in sorted(set(user.grants) - set(grants)):
            self._note_grant(_FOREIGN, name, grant)
        if self._narrows and any([grant.namespace == ALL for grant in grants]):
            grants = self._narrowed(name, grants)
        kept = {}
        for token_id, token in tokens.items():
            scope = tuple([namespace for namespace in token.scope.namespaces if not self._is_foreign(namespace)])
            if scope or not token.scope.namespaces:  # an empty scope would mean all namespaces
                kept[token_id] = replace(token, scope=replace(token.scope, namespaces=scope))
        if kept != tokens:
            self._notes[_LOST_TOKENS].append(name)
        puts = [Put(TOKENS + token_id, msgspec.json.encode(token)) for token_id, token in kept.items()]
        return [Put(USERS + name, msgspec.json.encode(replace(user, grants=grants))), *puts]

    def _narrowed(self, name: str, grants: Sequence[Grant]) -> tuple[Grant, ...]:
        """Replace each grant on all namespaces by one on each restored namespace. An operator's has no such form."""
        self._notes[_NARROWED].append(name)
        own = [grant for grant in grants if grant.namespace != ALL]
        roles = [grant.role for grant in grants if grant.namespace == ALL and grant.role != "operator"]
        own += sorted({Grant(namespace, role) for namespace in self._namespaces - {ALL} for role in roles} - set(own))
        for grant in own[GRANTS_MAX:]:
            self._note_grant(_TOO_MANY_GRANTS, name, grant)
        return tuple(sorted(own[:GRANTS_MAX]))

    def _update(self, name: str, user: UserRecord, tokens: dict[str, TokenRecord]) -> list[Put]:
        live = self._live.users[name]
        if live.id != user.id:
            self._notes[_NAMESAKES].append(name)
            return []
        if any([self._live.tokens.get(token_id) != token for token_id, token in tokens.items()]):
            self._notes[_LOST_TOKENS].append(name)
        revoked_since = {grant for grant, _ in set(live.revoked) - set(user.revoked)}
        grants = set(live.grants)
        for grant in sorted(set(user.grants) - grants):
            if grant in revoked_since:
                self._note_grant(_WAS_REVOKED, name, grant)
            elif grant.namespace not in self._namespaces or (self._narrows and grant.namespace == ALL):
                self._note_grant(_FOREIGN, name, grant)
            elif len(grants) >= GRANTS_MAX:
                self._note_grant(_TOO_MANY_GRANTS, name, grant)
            else:
                grants.add(grant)
        if grants == set(live.grants):
            return []
        return [Put(USERS + name, msgspec.json.encode(replace(live, grants=tuple(sorted(grants)))))]

    def _is_foreign(self, namespace: str) -> bool:
        return namespace in self._catalog.namespaces and namespace not in self._namespaces

    def _note_grant(self, note: str, name: str, grant: Grant) -> None:
        self._notes[note].append(f"{name} as {grant.role} in {grant.namespace}")

    async def _commit(self, puts: Sequence[Put | Delete], mode: Mode | None = None, *, namespace: str = "") -> None:
        """Commit unless a user, a role, a grant or `namespace` has changed since `puts` were planned."""
        marks = [Put(MODE, msgspec.json.encode(mode or self._live.mode)), Put(CHANGED, b"{}")]
        compares = {MODE: self._live.revision}
        if namespace:
            compares[namespace_key(namespace)] = self._catalog.namespace(namespace).revision
        await self._catalog.commit(compares, [*puts, *marks], NO_EXTRAS)
