"""What a custom role could read earlier. An undo needs it, because old documents may hold what the role hid then."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.security.restrictions import Policy
from themis_server.security.roles import CustomRole

_BYTES_MAX: Final = 32 << 10
"""Beyond this, a role forgets its oldest changes."""


class FormerPolicy(msgspec.Struct, frozen=True, array_like=True):
    """A role's `read_policy` for a collection, until a time in Unix ms."""

    collection: str
    until_ms: int
    policy: Policy | None


class FormerPolicies(msgspec.Struct, frozen=True, omit_defaults=True):
    """It is stored as further members of the role's record, and is no part of its definition or of a backup."""

    since_ms: int = 0
    """When the role was created, or the last change that is forgotten."""
    former: tuple[FormerPolicy, ...] = ()
    """Oldest first."""

    @property
    def changed_ms(self) -> int:
        """When the role last changed what it reads."""
        return max([self.since_ms, *[one.until_ms for one in self.former]])

    def policies(self, collection: str, start_ms: int, end_ms: int) -> list[Policy | None]:
        """Return the former policies that were in force between two times; None where none is known."""
        found: list[Policy | None] = [None] if start_ms <= self.since_ms else []
        began_ms = self.since_ms
        for one in self.former:
            if one.collection == collection:
                if began_ms <= end_ms and start_ms <= one.until_ms:
                    found.append(one.policy)
                began_ms = one.until_ms
        return found

    def after_change(self, old: CustomRole, new: CustomRole, now_ms: int) -> FormerPolicies:
        """Return it with the policies that a new definition replaces."""
        names = [name for name in old.collections | new.collections if read_policy(old, name) != read_policy(new, name)]
        former = [*self.former, *[FormerPolicy(name, now_ms, read_policy(old, name)) for name in names]]
        since_ms, size = self.since_ms, len(msgspec.json.encode(former))
        while size > _BYTES_MAX:
            forgotten = former.pop(0)
            since_ms, size = forgotten.until_ms, size - len(msgspec.json.encode(forgotten)) - 1
        return FormerPolicies(since_ms, tuple(former))


def read_policy(role: CustomRole, collection: str) -> Policy | None:
    """Return what decides a role's reads of a collection; None if it may not read that."""
    policy = role.collections.get(collection)
    return Policy(("read",), policy.where, hide=policy.hide) if policy and "read" in policy.allow else None


def encode_role(role: CustomRole, history: FormerPolicies) -> bytes:
    """Return the stored record, from which both can be decoded."""
    return msgspec.json.encode(msgspec.to_builtins(role) | msgspec.to_builtins(history))
