"""Tells what a caller with custom roles sees of any collection, since constraints reach some that it has not named."""

from __future__ import annotations

from collections.abc import Iterable

from themis_server.gateway.request.access import AccessControl
from themis_server.metadata.catalog.foreign_keys import ForeignKey, Reference
from themis_server.query.policies.compiled import CompiledRestriction, compile_restriction
from themis_server.security.rights import Principal, Rights


class CallerRights:
    """A caller's rights at one moment. Collections are given by namespace and name, and documents as stored."""

    def __init__(self, rights: Rights) -> None:
        self.rights = rights
        self.knows = rights.sees
        """Whether a collection exists for the caller."""

    def __eq__(self, other: object) -> bool:
        """Whether both see the same."""
        return isinstance(other, CallerRights) and self.rights.rights_digest == other.rights.rights_digest

    def __hash__(self) -> int:
        """Hash what it sees."""
        return hash(self.rights.rights_digest)

    def restriction(self, namespace: str, name: str) -> CompiledRestriction | None:
        """Return what narrows its reads of a collection; None if it sees everything."""
        restriction = self.rights.restriction(namespace, name, writes=False)
        return None if restriction is None else compile_restriction(restriction)

    def reads(self, namespace: str, name: str) -> bool:
        """Whether it may read a collection at all."""
        return (restriction := self.restriction(namespace, name)) is None or bool(restriction.policies.readers)

    def visible(self, namespace: str, name: str, uuid: bytes, stored: bytes | None) -> bytes | None:
        """Return what it sees of a document."""
        restriction = self.restriction(namespace, name)
        return stored if restriction is None else restriction.visible(uuid, stored)

    def hidden_fields(self, namespace: str, name: str) -> frozenset[str]:
        """Return the attributes that it does not see in some visible document."""
        restriction = self.restriction(namespace, name)
        return frozenset() if restriction is None else restriction.policies.hidden_fields

    def hides_any(self, namespace: str, name: str, fields: Iterable[str]) -> bool:
        """Whether `hidden_fields` has one of some attributes, or the start of one of some paths."""
        hidden = self.hidden_fields(namespace, name)
        return any([field in hidden or field.partition(".")[0] in hidden for field in fields])

    def knows_key(self, key: ForeignKey) -> bool:
        """Whether all collections of a foreign key exist for it."""
        return all([self.knows(key.namespace, name) for name in (key.child_name, *key.parents)])

    def parent_restriction(self, key: ForeignKey, reference: Reference) -> CompiledRestriction | None:
        """Return the `restriction` of the collection that a reference leads to."""
        number = int.from_bytes(reference.parent[:4])
        return self.restriction(key.namespace, next(name for name, one in key.parents.items() if one == number))

    def sees_parent(self, key: ForeignKey, reference: Reference, stored: bytes | None) -> bool:
        """Whether it sees the document that a reference leads to."""
        if stored is None or (restriction := self.parent_restriction(key, reference)) is None:
            return stored is not None
        return restriction.hidden_fields(reference.parent[4:], stored) is not None

    def sees_child(self, key: ForeignKey, uuid: bytes, stored: bytes | None) -> bool:
        """Whether it sees a document and its reference."""
        if (restriction := self.restriction(key.namespace, key.child_name)) is None:
            return True
        hidden = None if stored is None else restriction.hidden_fields(uuid, stored)
        return hidden is not None and hidden.isdisjoint([field.partition(".")[0] for field in key.fields])


def viewer_of(access: AccessControl, principal: Principal) -> CallerRights | None:
    """Return None for a caller without custom roles. It sees all of every namespace that it can write."""
    if not access.enforces(principal) or not (rights := access.records.rights(principal)).custom:
        return None
    return CallerRights(rights)
