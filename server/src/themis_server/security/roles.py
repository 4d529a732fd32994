"""Roles, which are sets of privileges: the predefined ones, and the record of a custom one."""

from __future__ import annotations

from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.security.restrictions import Policy

PredefinedRole: TypeAlias = Literal["reader", "writer", "admin", "operator"]

NamespacePrivilege: TypeAlias = Literal[
    "use", "read_all", "write_some", "write_all", "save_queries", "use_sequences", "admin", "operator"
]
"""What a role allows in a whole namespace.

use          to know of it, and to send requests whose collections the resolver checks; every role there has it
read_all     to read all of every collection, and what describes them all
write_some   to send such requests that write; every role has it that may write anything
write_all    to write every collection, and to create one by a write
"""
RolePrivilege: TypeAlias = Literal["save_queries", "use_sequences"]
"""Those that a custom role can list."""

_READER: Final[tuple[NamespacePrivilege, ...]] = ("use", "read_all")
_WRITER: Final[tuple[NamespacePrivilege, ...]] = (*_READER, "write_some", "write_all", "save_queries", "use_sequences")
PREDEFINED: Final[dict[str, tuple[NamespacePrivilege, ...]]] = {
    "reader": _READER,
    "writer": _WRITER,
    "admin": (*_WRITER, "admin"),
    "operator": ("operator",),
}
ACTABLE: Final = ("reader", "writer")
"""The predefined roles in which an admin can act for an end user."""


class CustomRole(msgspec.Struct, frozen=True, omit_defaults=True):
    """A custom role as stored."""

    id: str
    """Tells it from an earlier role of the same name."""
    allow: tuple[RolePrivilege, ...] = ()
    collections: dict[str, Policy] = {}
    """By name, so a policy outlasts a truncation, a restore or a migration of its collection."""

    @property
    def privileges(self) -> tuple[NamespacePrivilege, ...]:
        """What it allows in its whole namespace."""
        writes = any([one != "read" for policy in self.collections.values() for one in policy.allow])
        return ("use", "write_some", *self.allow) if writes else ("use", *self.allow)

    def read_only(self) -> CustomRole:
        """Return what a read-only token keeps of it."""
        kept = {
            name: Policy(("read",), policy.where, hide=policy.hide)
            for name, policy in self.collections.items()
            if "read" in policy.allow
        }
        return CustomRole(self.id, (), kept)


def least_role(privilege: NamespacePrivilege) -> str:
    """Return the least predefined role that has a privilege."""
    return next(role for role, privileges in PREDEFINED.items() if privilege in privileges)
