"""Finds misspelled attributes in policies. One in `hide` would leave the real attribute visible."""

from __future__ import annotations

import asyncio
from collections.abc import Collection as Names
from collections.abc import Iterable, Iterator, Mapping
from difflib import get_close_matches
from typing import Final, NamedTuple

from themis_server.admin.role_definitions import invalid_policy
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.sampling import ANY_REPLICA, sample_fields_of
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.indexes.secondary.entries import KEY
from themis_server.query.policies.conditions import conditions_of
from themis_server.security.restrictions import Policy
from themis_server.security.rights import Principal
from themis_server.security.roles import CustomRole

_SAMPLE: Final = 200
_TIMEOUT_S: Final = 5
"""Roles must be manageable while shards are down."""


class KnownAttributes(NamedTuple):
    """The top-level attributes that the schema of a collection declares, or that a sample of it has."""

    names: frozenset[str] = frozenset()
    sampled: int = 0
    is_closed: bool = False
    """Whether the schema allows no others."""
    failure: str = ""
    """Why they are not known."""


async def known_attributes(
    gateway: Gateway, caller: Principal, namespace: str, roles: Iterable[CustomRole]
) -> dict[str, KnownAttributes]:
    """Examine, with the caller's rights, the collections whose attributes some roles name."""
    wanted: dict[str, set[str]] = {}
    for role in roles:
        for collection, policy in role.collections.items():
            for _, name in _named(policy):
                wanted.setdefault(collection, set()).add(name)
    known = {}
    deadline = asyncio.get_running_loop().time() + _TIMEOUT_S
    for collection, names in wanted.items():
        try:
            async with asyncio.timeout_at(deadline):
                known[collection] = await _examine(gateway, caller, QualifiedName(namespace, collection), names)
        except TimeoutError:
            known[collection] = KnownAttributes(failure=f"it was not read within {_TIMEOUT_S} s")
        except ThemisServerError as error:
            if error.code not in (ErrorCode.COLLECTION_NOT_FOUND, ErrorCode.NAMESPACE_NOT_FOUND):
                known[collection] = KnownAttributes(failure=error.detail)
    return known


async def _examine(gateway: Gateway, caller: Principal, name: QualifiedName, wanted: set[str]) -> KnownAttributes:
    handle = await gateway.resolve(name, Action.READ, ANY_REPLICA, principal=caller)
    schema = (handle.collection.schema and handle.collection.schema.record.schema) or {}
    declared = frozenset(schema.get("properties", ()))
    is_closed = schema.get("additionalProperties") is False and schema.keys().isdisjoint(["patternProperties", "$ref"])
    if wanted <= declared:
        return KnownAttributes(declared, is_closed=is_closed)
    # Also under a closed schema: documents may be older than it.
    sampled, fields = await sample_fields_of(gateway.scanner, handle, _SAMPLE)
    return KnownAttributes(declared.union([field.names[0] for field in fields if field.names]), sampled, is_closed)


def check_hidden(role: CustomRole, former: CustomRole | None, known: Mapping[str, KnownAttributes]) -> None:
    """Raise invalid_body if a role begins to hide an attribute that a schema rules out."""
    for collection, policy in role.collections.items():
        if (found := known.get(collection)) is None or not found.is_closed:
            continue
        before = None if former is None else former.collections.get(collection)
        for name in policy.hide:
            if name not in found.names and (before is None or name not in before.hide):
                remedy = _suggestion(name, found.names) or "declare it there first"
                raise invalid_policy(collection, f"hide: the schema allows no attribute {name[:80]!r}; {remedy}")


def attribute_warnings(role: CustomRole, known: Mapping[str, KnownAttributes]) -> Iterator[str]:
    """Yield a warning for each attribute that a role names, and that its collection seems not to have."""
    for collection, policy in role.collections.items():
        if (found := known.get(collection)) is None or not (named := list(_named(policy))):
            continue
        if found.failure:
            yield f"the spelling of the attributes of {collection} was not checked: {found.failure}"
        for clause, name in named:
            if name in found.names:
                continue
            near = _suggestion(name, found.names)
            if found.is_closed:
                problem = f"the schema of {collection} does not allow"
            elif found.sampled:
                problem = f"no sampled document of {collection} has"
            elif near:
                problem = f"the schema of {collection} does not declare"
            else:
                continue
            yield f"{clause} names {name[:80]!r}, which {problem}; {near or 'check its spelling'}"


def _named(policy: Policy) -> Iterator[tuple[str, str]]:
    """Yield the clause and the name of each attribute of documents in a policy."""
    yield from [("hide", name) for name in policy.hide]
    for clause, condition in conditions_of(policy):
        yield from [(clause, name) for name in condition.fields if name != KEY]


def _suggestion(name: str, known: Names[str]) -> str:
    by_lower = {one.lower(): one for one in sorted(known)}
    near = get_close_matches(name[:80].lower(), by_lower, 1, 0.7)
    return f"did you mean {by_lower[near[0]]!r}?" if near else ""
