"""Holds one write to the policies of its caller, and keeps the hidden fields of its document.

A caller writes what it would see: a document without its hidden fields. `with_hidden` completes that before the schema
is applied, and `approve` tests the result. Whoever uses them must commit on the version of the stored document.
"""

from __future__ import annotations

from collections.abc import Iterable, Set
from functools import lru_cache
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.metadata.catalog import schema_calls
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.policies.compiled import CompiledRestriction, compile_restriction
from themis_server.security.restrictions import Privilege, Restriction
from themis_server.shard.background.ttl import expiry_ms
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import exact_json, values

_PUT, _PATCH, _DELETE, _CHECK = map(int, (WriteOp.PUT, WriteOp.PATCH, WriteOp.DELETE, WriteOp.CHECK))
_NONE: Final = frozenset[str]()
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_encode: Final = msgspec.json.Encoder().encode
_canonical: Final = exact_json.canonical_encoder("sorted")


class WriteGuard:
    """What follows for writes from a restriction alone."""

    def __init__(self, restriction: Restriction) -> None:
        self.restriction = restriction
        self.compiled = compiled = compile_restriction(restriction)
        rules = compiled.policies.rules
        self.privileges = frozenset([privilege for rule in rules for privilege in rule.allow])
        self.guarded_fields = _NONE.union(*[rule.hide for rule in rules])
        """Those that any policy hides."""
        free = [rule for rule in rules if not (rule.where or rule.check or rule.hide)]
        self._free = {one for rule in free for one in rule.allow} if compiled.policies.shows_everything else set()

    def allows_unread(self, collection: Collection, writes: Iterable[Write]) -> bool:
        """Whether some writes are allowed whatever the documents are, so that they need no transaction."""
        if not (free := self._free):
            return False
        updates = "update" in free and ("delete" in free or not collection.ttl_indexes)
        by_op = {_PUT: updates and "insert" in free, _PATCH: updates, _DELETE: "delete" in free, _CHECK: True}
        return all([by_op[one.op] or (one.op == _PUT and one.expect == (0,) and "insert" in free) for one in writes])

    def hides(self, uuid: bytes, stored: bytes | None) -> bool:
        """Whether there is a document that the caller does not see."""
        return stored is not None and self.compiled.hidden_fields(uuid, stored) is None

    def may_change(self, uuid: bytes, stored: bytes | None) -> bool:
        """Whether the caller sees a document, and a policy that updates or deletes admits it."""
        if stored is None or self.hides(uuid, stored):
            return False
        policies = tuple([replace(policy, check="") for policy in self.restriction.policies])
        unchecked = compile_restriction(replace(self.restriction, policies=policies))
        return unchecked.allows("update", uuid, stored, None) or unchecked.allows("delete", uuid, stored, None)

    def unwritable(self, fields: Set[str], put: Write, stored: bytes | None) -> set[str]:
        """Return the fields that a put may not add to a document that the caller sees, or give to a new one."""
        uuid, new = put.uuid, values.pack(0, put.document, put.name, stored)
        hidden = self.compiled.hidden_fields(uuid, stored or new) or _NONE
        present = {} if stored is None else _members(values.document_of(stored))
        privilege: Privilege = "insert" if stored is None else "update"
        return {
            name
            for name in fields
            if name in hidden or (name not in present and not self.showing({name}).allows(privilege, uuid, stored, new))
        }

    def showing(self, fields: Set[str]) -> CompiledRestriction:
        """Return the policies that hide none of some fields."""
        policies = tuple([policy for policy in self.restriction.policies if fields.isdisjoint(policy.hide)])
        return compile_restriction(replace(self.restriction, policies=policies))

    def shown(self, sent: bytes, completed: bytes) -> bytes:
        """Return the document that was made of a put, without the hidden fields that it has gained."""
        if not self.guarded_fields or completed is sent:
            return completed
        return without_fields(completed, self.guarded_fields.difference(_members(sent)))


guard_of: Final = lru_cache(512)(WriteGuard)


class GuardedWrite:
    """One write. To it a hidden document is a missing one, except that a put cannot take its key."""

    __slots__ = ("_collection", "_guard", "_hidden", "_sent", "_stored", "is_hidden", "version")

    def __init__(self, restriction: Restriction, collection: Collection, sent: Write, stored: bytes | None) -> None:
        self._guard = guard = guard_of(restriction)
        self._collection = collection
        self._sent = sent
        hidden = _NONE if stored is None else guard.compiled.hidden_fields(sent.uuid, stored)
        self.is_hidden = hidden is None
        self._hidden = hidden or _NONE
        self._stored = stored = None if hidden is None else stored
        self.version = 0 if stored is None else values.version_of(stored)
        """As the caller sees it: 0 if there is no document."""

    def require_privilege(self) -> None:
        """Raise forbidden if no role could allow the write, whatever the documents hold."""
        op, held = self._sent.op, self._guard.privileges
        if op == _CHECK:
            return
        privilege = "delete" if op == _DELETE else "update" if op == _PATCH or self._stored else "insert"
        for needed in (privilege,) if privilege == "insert" else (privilege, "read"):
            if needed not in held:
                raise forbidden(
                    f"to {privilege} {self._id} needs the privilege {needed} on {self._collection.name}; "
                    "ask an admin for a role that allows it"
                )

    def with_hidden(self) -> Write:
        """Return the write; a put with the hidden fields of the stored document. Raises forbidden if it has any."""
        sent, hidden = self._sent, self._hidden
        if not hidden or not sent.document:
            return sent
        members = _members(sent.document)
        if not hidden.isdisjoint(members):
            raise self._field_refused(hidden.intersection(members))
        if sent.op == _PUT and (kept := self._hidden_members(values.document_of(self._stored or b""))):
            return replace(sent, document=_encode(members | kept))
        return sent

    async def approve(self, document: bytes, name: str) -> bytes:
        """Return what to store, given the result of the write and the schema; empty for a delete.

        Raises:
            ThemisServerError: forbidden; precondition_failed, if a hidden document has the key; not_ready.
        """
        old, uuid, compiled = self._stored, self._sent.uuid, self._guard.compiled
        if not document:
            if old is not None and not compiled.allows("delete", uuid, old, None):
                raise self._refused("delete", None)
            return document
        if self._hidden and (schema := self._collection.schema) is not None and schema.has_defaults:
            document = await self._without_hidden_defaults(document)
        new = values.pack(0, document, name, old)
        self._require_policy("insert" if old is None else "update", new)
        if compiled.policies.hidden_fields and (hidden := compiled.hidden_fields(uuid, new)) is not None:
            self._require_still_hidden(hidden)
        if self.is_hidden:
            raise key_taken(self._id)
        if old is not None and self._collection.ttl_indexes:
            self._require_lifetime(old, document)
        return document

    def _require_still_hidden(self, hidden: frozenset[str]) -> None:
        """Test the fields that are hidden in the new document."""
        if self._stored is None and (supplied := hidden.intersection(_members(self._sent.document))):
            raise self._field_refused(supplied)
        if uncovered := self._hidden - hidden:
            raise forbidden(
                f"the update of {self._id} would make its hidden field {min(uncovered)!r} visible to the caller; "
                "leave that change to a role that shows the field"
            )

    def _require_policy(self, privilege: Privilege, new: bytes) -> None:
        """A policy that hides a field does not allow to write it, even if another shows it."""
        guard, uuid, old = self._guard, self._sent.uuid, self._stored
        if not guard.compiled.allows(privilege, uuid, old, new):
            raise self._refused(privilege, new)
        written = (fields := guard.guarded_fields - self._hidden) and self._written_among(fields, new)
        if written and not guard.showing(written).allows(privilege, uuid, old, new):
            raise self._field_refused(written)

    def _written_among(self, fields: frozenset[str], new: bytes) -> frozenset[str]:
        """Return the fields that the caller has changed, rather than a default."""
        sent = fields.intersection(_members(self._sent.document))
        if self._stored is None:
            return sent
        before, after = _members(values.document_of(self._stored)), _members(values.document_of(new))
        return frozenset(
            [name for name in sent | fields.intersection(before) if _differ(before.get(name), after.get(name))]
        )

    def _require_lifetime(self, old: bytes, document: bytes) -> None:
        """To make a document expire sooner is to delete it."""
        collection = self._collection
        before, after = exact_json.decode_value(values.document_of(old)), exact_json.decode_value(document)
        if expiry_ms(collection, after) >= expiry_ms(collection, before):
            return
        if not self._guard.compiled.allows("delete", self._sent.uuid, old, None):
            raise forbidden(
                f"the update would make {self._id} expire sooner under a TTL index, which needs the privilege delete; "
                "keep or extend its time, or ask an admin for a role that allows it"
            )

    async def _without_hidden_defaults(self, document: bytes) -> bytes:
        """Undo what the schema has done to hidden fields, unless the document would violate it then."""
        collection, kept = self._collection, self._hidden_members(values.document_of(self._stored or b""))
        assert collection.schema is not None
        if self._hidden_members(document) == kept:
            return document
        restored = _encode({name: one for name, one in _members(document).items() if name not in self._hidden} | kept)
        uuid = uuid_from_bytes(self._sent.uuid)
        conforms = await schema_calls.conforms(collection.namespace, collection.schema, restored, uuid)
        return restored if conforms else document

    def _hidden_members(self, document: bytes) -> dict[str, msgspec.Raw]:
        return {name: value for name, value in _members(document).items() if name in self._hidden}

    @property
    def _id(self) -> str:
        name = self._sent.name or ("" if self._stored is None else values.name_of(self._stored))
        return f"{self._collection.name}/{name or uuid_from_bytes(self._sent.uuid)}"

    def _refused(self, privilege: Privilege, new: bytes | None) -> ThemisServerError:
        obstacles = self._guard.compiled.obstacles(privilege, self._sent.uuid, self._stored, new)
        why = "; in another role, ".join(obstacles) or f"none has the privilege {privilege}"
        return forbidden(f"no role of the caller allows this {privilege} of {self._id}: {why}")

    def _field_refused(self, fields: Set[str]) -> ThemisServerError:
        return forbidden(
            f"the caller's role hides the field {min(fields)!r} of {self._id}, so it cannot write that; "
            + ("leave it out" if self._stored is None or fields <= self._hidden else "keep its value")
        )


def key_taken(entity: str) -> ThemisServerError:
    """Return the error for a put over a hidden document. Unlike that of a failed precondition, it has no version."""
    return ThemisServerError(ErrorCode.PRECONDITION_FAILED, f"{entity} already exists.")


def without_fields(document: bytes, fields: Set[str]) -> bytes:
    """Return the JSON of a document without some attributes. The values of the others stay byte for byte."""
    return _encode({name: value for name, value in _members(document).items() if name not in fields})


def _differ(first: msgspec.Raw | None, second: msgspec.Raw | None) -> bool:
    if first is None or second is None or first == second:
        return first != second
    return _canonical(exact_json.decode(first)) != _canonical(exact_json.decode(second))
