"""Evaluates a caller's policies on stored documents (see `storage.values`)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property, lru_cache
from hashlib import blake2b
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.indexes.secondary.entries import KEY, value_at
from themis_server.query.errors import QueryError
from themis_server.query.indexing.extractor import document_key
from themis_server.query.policies.conditions import (
    DOCUMENT,
    NEW,
    OLD,
    Condition,
    document_paths,
    evaluator_without,
    parse_condition,
)
from themis_server.schema.outline import Place
from themis_server.security.restrictions import CollectionPolicies, Policy, Privilege, Restriction, Restrictions
from themis_server.storage import attributes, exact_json, values
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair

AUTH_PARAMETER: Final = "auth attributes"
"""The bind parameter with the value of `@auth`. No query text can name it."""

_VERDICTS_MAX: Final = 128
_VERDICT_BYTES_MAX: Final = 128
_UNKNOWN: Final[Any] = object()
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_decode_auth: Final = lru_cache(512)(exact_json.decode_object)
_encode: Final = msgspec.json.Encoder().encode


class Rule(NamedTuple):
    """A parsed `Policy`."""

    allow: tuple[Privilege, ...]
    where: Condition | None
    check: Condition | None
    hide: frozenset[str]


class CompiledPolicies:
    """What follows from some policies alone, whoever the caller is. A cached plan may depend on it."""

    def __init__(self, policies: Sequence[Policy]) -> None:
        self.rules = [
            Rule(
                policy.allow,
                parse_condition(policy.where, "where") if policy.where else None,
                parse_condition(policy.check, "check") if policy.check else None,
                frozenset(policy.hide),
            )
            for policy in policies
        ]
        self.readers = [rule for rule in self.rules if "read" in rule.allow]
        self.shows_all_rows = any([rule.where is None for rule in self.readers])
        hidden = frozenset[str]().union(*[rule.hide for rule in self.readers])
        self.hidden_fields = hidden.intersection(*[rule.hide for rule in self.readers if rule.where is None])
        """Those that may be hidden in a visible row."""
        self.shows_everything = self.shows_all_rows and not self.hidden_fields
        self.read_fields = _fields_of([rule.where for rule in self.readers])
        """The attributes that decide what is visible of a row; `_key` may be among them."""
        self.read_texts = attributes.text_reader(self.read_fields).row
        self.write_fields = _fields_of([one for rule in self.rules for one in (rule.where, rule.check)])
        self.write_values = attributes.reader(self.write_fields).row

    @cached_property
    def read_paths(self) -> tuple[tuple[str, ...], ...]:
        """The parts of the `read_fields` that decide it."""
        return tuple(sorted({path for rule in self.readers if rule.where for path in document_paths(rule.where.tree)}))


class CompiledRestriction:
    """Some policies with the attributes of one caller."""

    def __init__(self, restriction: Restriction) -> None:
        self.policies = policies = compile_policies(restriction.policies)
        auth = _decode_auth(restriction.attributes)
        conditions = [one for rule in policies.rules for one in (rule.where, rule.check) if one is not None]
        self.attributes = {name: value_at(auth, path) for one in conditions for name, path in one.attributes.items()}
        """The value of each name in `Condition.attributes`; None if it is missing."""
        # In AQL null equals null, so a caller without a tenant would get the documents without one.
        missing = frozenset([name for name, value in self.attributes.items() if value is None])
        lacking = [one for one in conditions if not missing.isdisjoint(one.attributes)]
        self._evaluators = {id(one): evaluator_without(one.tree, missing) for one in lacking}
        self._definitions = restriction.policies
        self._reads_key = KEY in policies.read_fields
        self._verdicts: dict[tuple[bytes, ...], frozenset[str] | None] = {}

    @cached_property
    def read_digest(self) -> bytes:
        """Equal on all nodes for callers that see the same. What affects only writes is left out."""
        rules = sorted({(one.where, *sorted(one.hide)) for one in self._definitions if "read" in one.allow})
        names = sorted({name for rule in self.policies.readers if rule.where for name in rule.where.attributes})
        return blake2b(exact_json.encode([rules, [self.attributes[name] for name in names]]), digest_size=16).digest()

    def visible(self, uuid: bytes, stored: bytes | None) -> bytes | None:
        """Return the stored form that the caller sees of a document; None if it sees none, or there is none."""
        if stored is None or (hidden := self.hidden_fields(uuid, stored)) is None:
            return None
        return _without(stored, hidden) if hidden else stored

    def visible_pairs(self, pairs: Iterable[Pair]) -> list[Pair]:
        """Return what is `visible` of some (uuid, stored form) pairs. A storage key may stand for its uuid."""
        read, verdicts, found = self.policies.read_texts, self._verdicts, []
        for uuid, stored in pairs:
            hidden = _UNKNOWN if stored[values.VERSION_AT] else verdicts.get(read(stored), _UNKNOWN)
            if hidden is _UNKNOWN:  # most rows are spared this call
                hidden = self.hidden_fields(uuid[-UUID_BYTES:], stored)
            if hidden is not None:
                found.append((uuid, _without(stored, hidden) if hidden else stored))
        return found

    def hidden_fields(self, uuid: bytes, stored: bytes) -> frozenset[str] | None:
        """Return the attributes that are hidden in a document, whether it has them or not; None if all of it is."""
        if stored[values.VERSION_AT]:  # only a placeholder is so large: the caller has written just what it sees
            return frozenset()
        texts = self.policies.read_texts(stored)
        # Policies mostly read attributes with few distinct values, such as a tenant.
        hidden: frozenset[str] | None = self._verdicts.get(texts, _UNKNOWN)
        if hidden is _UNKNOWN:
            document = dict(zip(self.policies.read_fields, map(exact_json.decode, texts), strict=True))
            if self._reads_key:
                return self.hidden_fields_given(document | {KEY: document_key(uuid, stored)})
            hidden = self.hidden_fields_given(document)
            if sum(map(len, texts)) <= _VERDICT_BYTES_MAX:
                if len(self._verdicts) >= _VERDICTS_MAX:
                    self._verdicts.clear()
                self._verdicts[texts] = hidden
        return hidden

    def hidden_fields_given(self, document: dict[str, Any]) -> frozenset[str] | None:
        """Like `hidden_fields`, given the values of `policies.read_fields`."""
        names = {DOCUMENT: document}
        hidden = [rule.hide for rule in self.policies.readers if self._holds(rule.where, names)]
        return frozenset.intersection(*hidden) if hidden else None

    def refuse_removal(self, names: Iterable[str], shown: dict[str, Any]) -> str:
        """Say why attributes cannot be removed from the visible form of a document; empty if they can.

        That form lacks the hidden ones, so the commit could not tell their removal from any other update.
        """
        if not (absent := self.policies.hidden_fields.intersection(names).difference(shown)):
            return ""
        hidden = absent & found if (found := self.hidden_fields_given(shown)) is not None else absent
        return (
            f"the caller's role hides the field {min(hidden)!r}, so it cannot remove that; leave it out"
            if hidden
            else ""
        )

    def allows(self, privilege: Privilege, uuid: bytes, old: bytes | None, new: bytes | None) -> bool:
        """Whether one policy allows a write, given the complete stored forms before and after it."""
        before, after = self._written(uuid, old), self._written(uuid, new)
        return any(
            privilege in rule.allow
            and all(self._holds(rule.where, {DOCUMENT: one}) for one in (before, after) if one is not None)
            and self._holds(rule.check, {OLD: before, NEW: after})
            for rule in self.policies.rules
        )

    def obstacles(self, privilege: Privilege, uuid: bytes, old: bytes | None, new: bytes | None) -> list[str]:
        """Tell why each policy with the privilege refuses a write, as far as no hidden field decides that."""
        before, after = self._written(uuid, old), self._written(uuid, new)
        hidden = frozenset[str]().union(*[rule.hide for rule in self.policies.rules])
        found = []
        for rule in [rule for rule in self.policies.rules if privilege in rule.allow]:
            names = [
                name for one in (rule.where, rule.check) if one and self.admits_nothing(one) for name in one.attributes
            ]
            if missing := [name for name in names if self.attributes[name] is None]:
                found.append(f"the policy reads {missing[0]}, which the caller lacks")
            elif rule.where is not None and not hidden.isdisjoint(rule.where.fields):
                check = ", and `check` must hold" if rule.check else ""
                found.append(f"`where` must admit the document before and after the write{check}")
            elif before is not None and not self._holds(rule.where, {DOCUMENT: before}):
                found.append("`where` does not admit the stored document")
            elif after is not None and not self._holds(rule.where, {DOCUMENT: after}):
                found.append("`where` does not admit the document as it would be written")
            else:
                found.append("`check` does not hold")
        return list(dict.fromkeys(found))

    def _written(self, uuid: bytes, stored: bytes | None) -> dict[str, Any] | None:
        if stored is None:
            return None
        document = dict(zip(self.policies.write_fields, self.policies.write_values(stored), strict=True))
        if KEY in document:
            document[KEY] = document_key(uuid, stored)
        return document

    def admits_nothing(self, condition: Condition) -> bool:
        """Whether a condition of these policies cannot hold, for want of an attribute."""
        return self._evaluators.get(id(condition), condition.evaluate) is None

    def _holds(self, condition: Condition | None, documents: Mapping[str, Any]) -> bool:
        if condition is None:
            return True
        if (evaluate := self._evaluators.get(id(condition), condition.evaluate)) is None:
            return False
        try:
            return evaluate({**self.attributes, **documents}) is True
        except (QueryError, RecursionError):
            return False


@lru_cache(1024)
def compile_policies(policies: tuple[Policy, ...]) -> CompiledPolicies:
    """Compile valid policies."""
    return CompiledPolicies(policies)


@lru_cache(512)
def compile_restriction(restriction: Restriction) -> CompiledRestriction:
    """Compile a restriction whose policies are valid."""
    return CompiledRestriction(restriction)


def read_filter(restriction: Restriction | None) -> CompiledRestriction | None:
    """Return what decides the visible part of a collection; None if all of it is visible."""
    if restriction is None:
        return None
    compiled = compile_restriction(restriction)
    return None if compiled.policies.shows_everything else compiled


@lru_cache(512)
def row_filter(restrictions: Restrictions, namespace: str, collection: str) -> CompiledRestriction | None:
    """Return the `read_filter` of a collection."""
    return read_filter(restrictions.of(namespace, collection))


@lru_cache(1024)
def filtered_namespaces(collections: tuple[CollectionPolicies, ...]) -> frozenset[str]:
    """Return the namespaces in which some policies hide rows or fields."""
    return frozenset([one.namespace for one in collections if not compile_policies(one.policies).shows_everything])


def visible_place(collection: str, outline: str, rows: CompiledRestriction | None) -> Place | None:
    """Return what a caller with a `read_filter` may learn from the outline of a schema; None if nothing."""
    if not outline or (rows is not None and not rows.policies.readers):
        return None
    hidden = [frozenset[str]()] if rows is None else [rule.hide for rule in rows.policies.readers]
    return Place(collection, outline, frozenset.intersection(*hidden))


def with_auth(params: Mapping[str, Any], restrictions: Restrictions) -> Mapping[str, Any]:
    """Return bind parameters with `AUTH_PARAMETER`."""
    return {**params, AUTH_PARAMETER: _decode_auth(restrictions.attributes)}


def _fields_of(conditions: Iterable[Condition | None]) -> tuple[str, ...]:
    return tuple(dict.fromkeys([field for one in conditions if one is not None for field in one.fields]))


def _without(stored: bytes, hidden: frozenset[str]) -> bytes:
    """Also rewrites a document that has none of the attributes, or its white space would tell that it has none."""
    start = values.parse_header(stored)[2]
    members = _members(stored[start:])
    for field in hidden:
        members.pop(field, None)
    return stored[:start] + _encode(members)
