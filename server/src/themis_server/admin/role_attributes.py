"""Finds misspelled attributes in policies. One in `hide` would leave the real attribute visible."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.admin.role_definitions import invalid_policy
from themis_server.errors import ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.sampling import ANY_REPLICA, sample_fields_of
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.transactions.read_set import ABSENT
from themis_server.indexes.secondary.entries import KEY
from themis_server.query.mentions import Mentions
from themis_server.query.policies.conditions import DOCUMENT, NEW, OLD, conditions_of
from themis_server.schema.outline import Path, declared_names, suggestion
from themis_server.security.restrictions import Policy
from themis_server.security.rights import Principal
from themis_server.security.roles import CustomRole
from themis_server.storage import values

_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_SAMPLE: Final = 200
_TYPO_SIMILARITY: Final = 0.75
"""That of `cots` and `cost`. Less similar names, such as `renamed` and `created`, only get a warning."""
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
            if error.code not in ABSENT:
                known[collection] = KnownAttributes(failure=error.detail)
    return known


async def _examine(gateway: Gateway, caller: Principal, name: QualifiedName, wanted: set[str]) -> KnownAttributes:
    handle = await gateway.resolve(name, Action.READ, ANY_REPLICA, principal=caller)
    schema = (handle.collection.schema and handle.collection.schema.record.schema) or {}
    generated = () if handle.collection.schema is None else handle.collection.schema.record.generated
    declared = frozenset([*declared_names(schema), *generated])
    is_closed = schema.get("additionalProperties") is False and schema.keys().isdisjoint(["patternProperties", "$ref"])
    if wanted <= declared:
        return KnownAttributes(declared, is_closed=is_closed)
    # Also under a closed schema: documents may be older than it.
    sampled, fields = await sample_fields_of(gateway.scanner, handle, _SAMPLE)
    return KnownAttributes(declared.union([field.names[0] for field in fields if field.names]), sampled, is_closed)


async def require_attributes(
    gateway: Gateway,
    caller: Principal,
    namespace: str,
    role: CustomRole,
    former: CustomRole | None,
    known: Mapping[str, KnownAttributes],
) -> None:
    """Raise invalid_body if a role begins to name an attribute or a value that a schema rules out, or a near miss."""
    deadline = asyncio.get_running_loop().time() + _TIMEOUT_S
    for collection, policy in role.collections.items():
        if (found := known.get(collection)) is None or found.failure:
            continue
        before = None if former is None else former.collections.get(collection)
        earlier = set() if before is None else set(_paths(before))
        name = QualifiedName(namespace, collection)
        handle = await gateway.resolve(name, Action.READ, ANY_REPLICA, principal=caller)
        for clause, constant in [one for one in _constants(policy) if one not in _constants(before)]:
            with suppress(TimeoutError):
                async with asyncio.timeout_at(deadline):
                    if mismatch := await gateway.schemas.unknown_value(handle.collection, [constant]):
                        raise invalid_policy(collection, f"{clause}: {mismatch}")
        for clause, path in [one for one in _paths(policy) if one not in earlier]:
            top = str(path[0])
            if len(path) == 1 and top in found.names:
                continue
            with suppress(TimeoutError):
                async with asyncio.timeout_at(deadline):
                    if unknown := await gateway.schemas.unknown_attribute(handle.collection, None, [path]):
                        raise invalid_policy(collection, f"{clause}: {unknown}")
            if top in found.names or not (near := suggestion(top, found.names, _TYPO_SIMILARITY)):
                continue
            documents = "any document"
            try:
                async with asyncio.timeout_at(deadline):
                    if await _is_stored(gateway, handle, top):
                        continue
            except TimeoutError:
                documents = f"a document that was read within {_TIMEOUT_S} s"
            problem = f"{clause} names {top[:80]!r}, which is neither in the schema nor in {documents}"
            raise invalid_policy(collection, f"{problem}; {near} If not, declare it in the schema first")


async def _is_stored(gateway: Gateway, handle: CollectionHandle, name: str) -> bool:
    """Whether any document has a top-level attribute, which may be too rare for a sample."""
    after, spelled = None, msgspec.json.encode(name)
    while entities := (await gateway.scanner.page(handle, after, _SAMPLE)).entities:
        documents = [values.document_of(stored) for _, stored in entities]
        if any(name in _members(one) for one in documents if spelled in one or b"\\" in one):
            return True
        after = entities[-1][0]
        await asyncio.sleep(0)
    return False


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
            near = suggestion(name, found.names)
            if found.is_closed:
                problem = f"the schema of {collection} does not allow"
            elif found.sampled:
                problem = f"no sampled document of {collection} has"
            elif near:
                problem = f"the schema of {collection} does not declare"
            else:
                continue
            yield f"{clause} names {name[:80]!r}, which {problem}; {near or 'check its spelling'}"


def _named(policy: Policy) -> list[tuple[str, str]]:
    """Return the clause and the name of each top-level attribute in a policy."""
    return list(dict.fromkeys([(clause, str(path[0])) for clause, path in _paths(policy)]))


def _paths(policy: Policy) -> Iterator[tuple[str, Path]]:
    yield from [("hide", (name,)) for name in policy.hide]
    for clause, mentions in _mentions(policy):
        yield from [(clause, path) for path in mentions.paths if path[0] != KEY]


def _constants(policy: Policy | None) -> list[tuple[str, tuple[Path, Any]]]:
    return [(clause, one) for clause, mentions in _mentions(policy) for one in mentions.constants] if policy else []


def _mentions(policy: Policy) -> list[tuple[str, Mentions]]:
    return [(clause, Mentions(one.tree, (DOCUMENT, OLD, NEW))) for clause, one in conditions_of(policy)]
