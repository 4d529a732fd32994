"""Validates the definition of a custom role and the attributes of a user, and tells what may not be meant."""

from __future__ import annotations

import re
import secrets
from collections.abc import Iterable, Iterator, Mapping
from typing import Final, get_args

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.resolution.policy_fit import misfit
from themis_server.metadata.catalog.collection import Collection
from themis_server.query.policies.conditions import InvalidPolicy, parse_condition, validate_policy
from themis_server.query.policies.index_ranges import index_advice
from themis_server.security.restrictions import Policy, Privilege
from themis_server.security.roles import PREDEFINED, CustomRole, RolePrivilege

ATTRIBUTES_BYTES_MAX: Final = 4096
COLLECTIONS_MAX: Final = 256
_NAME: Final = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}")
_ID_BYTES: Final = 8
HIDDEN_MAX: Final = 64
_PRIVILEGES: Final[tuple[Privilege, ...]] = get_args(Privilege)


def parse_role(name: str, allow: Iterable[RolePrivilege], given: Mapping[str, msgspec.Raw]) -> CustomRole:
    """Return a new role in its stored form; raises invalid_body, or invalid_parameter for its name."""
    if name.lower() in PREDEFINED:
        detail = f"{name.lower()} is a predefined role, which cannot be changed; choose another name"
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="role")
    if len(given) > COLLECTIONS_MAX:
        detail = f"a role names {len(given):,} collections, and the limit is {COLLECTIONS_MAX}; split it"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/collections", limit=COLLECTIONS_MAX)
    policies = {}
    for collection, members in sorted(given.items()):
        if not _NAME.fullmatch(collection):
            detail = f"{collection[:80]!r} is not the name of a collection; a role names each one, without wildcards"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/collections")
        try:
            policies[collection] = _policy(msgspec.json.decode(members))
        except InvalidPolicy as error:
            raise invalid_policy(collection, str(error)) from None
    return CustomRole(secrets.token_hex(_ID_BYTES), tuple(sorted(set(allow))), policies)


def check_fit(role: CustomRole, collections: Mapping[str, Collection]) -> None:
    """Raise invalid_body if a policy cannot be enforced on the collection that has its name now."""
    for name, policy in role.collections.items():
        if name in collections and (problem := misfit(collections[name], [policy])) is not None:
            raise invalid_policy(name, problem)


def invalid_policy(collection: str, problem: str) -> ThemisServerError:
    """Return the error for the policy of one collection."""
    return ThemisServerError(ErrorCode.INVALID_BODY, f"{collection}: {problem}", pointer=f"/collections/{collection}")


def _policy(members: object) -> Policy:
    if not isinstance(members, dict):
        raise InvalidPolicy("a policy is an object, such as {allow: [read]}")
    if unknown := sorted(set(members) - set(Policy.__struct_fields__)):
        raise InvalidPolicy(f"unknown key {unknown[0][:80]!r}; a policy has allow, where, check and hide")
    allow = members.get("allow")
    if not isinstance(allow, list) or not allow or not all([one in _PRIVILEGES for one in allow]):
        raise InvalidPolicy(f"allow is {allow!r:.80}, and must list some of {', '.join(_PRIVILEGES)}")
    try:
        policy = msgspec.convert(members, Policy)
    except msgspec.ValidationError as error:
        raise InvalidPolicy(f"{error}; where and check are texts, and hide is a list of names") from None
    for clause in ("where", "check"):
        if clause in members and not members[clause].strip():  # as from a template whose variable was not set
            raise InvalidPolicy(f"{clause} is empty; leave it out to admit every document")
    if policy.check and set(policy.allow) == {"read"}:
        raise InvalidPolicy("check applies to writes, and the policy allows none; use where to restrict reads")
    if len(policy.hide) > HIDDEN_MAX:
        raise InvalidPolicy(f"hide lists {len(policy.hide):,} attributes, and the limit is {HIDDEN_MAX}")
    for name in policy.hide:
        if not name or "." in name or "[" in name or "*" in name:
            raise InvalidPolicy(f"hide: {name[:80]!r} is not a top-level attribute; hide the whole of one, by its name")
    validate_policy(policy)
    ordered = tuple([one for one in _PRIVILEGES if one in policy.allow])
    return msgspec.structs.replace(policy, allow=ordered, hide=tuple(sorted(set(policy.hide))))


def warnings_of(role: CustomRole, collections: Mapping[str, Collection]) -> Iterator[str]:
    """Yield what may not be meant in a role, given the collections of its namespace."""
    for name, policy in role.collections.items():
        if (collection := collections.get(name)) is None:
            yield f"{name} does not exist, and the role cannot create it"
        elif (problem := misfit(collection, [policy])) is not None:
            yield f"{problem}; until that is changed, the role's holders are refused there"
        else:
            yield from _missing_index(collection, policy)
            if not {"insert", "update"}.isdisjoint(policy.allow):
                yield from _revealing_indexes(collection, policy)


def _missing_index(collection: Collection, policy: Policy) -> Iterator[str]:
    where = parse_condition(policy.where, "where") if policy.where and "read" in policy.allow else None
    if where is not None and (advice := index_advice(where, collection.declared_indexes)) is not None:
        yield f"no index of {collection.name} serves its where, so pages and counts test every document; {advice}"


def _revealing_indexes(collection: Collection, policy: Policy) -> Iterator[str]:
    if not policy.where:
        return
    fields = parse_condition(policy.where, "where").fields
    for index in collection.unique:
        if omitted := [field for field in fields if field not in (*index.fields, *index.inputs)]:
            yield (
                f"the unique index {index.name} of {collection.name} omits {', '.join(omitted)}, so a rejected write "
                "reveals that a hidden document has a value; add it to the index"
            )


def parse_attributes(given: Mapping[str, msgspec.Raw]) -> str:
    """Return the attributes of a user in their stored form; raises invalid_body."""
    for name in given:
        if name == "user" or not (name.isascii() and name.isidentifier()):
            rule = "is the user's name already" if name == "user" else "needs a name of letters, digits and _"
            detail = f"the attribute {name[:80]!r} {rule}; choose another name"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/attributes")
    encoded = msgspec.json.format(msgspec.json.encode(given, order="sorted"), indent=-1)
    if len(encoded) > ATTRIBUTES_BYTES_MAX:
        detail = f"the attributes have {len(encoded):,} bytes, and the limit is {ATTRIBUTES_BYTES_MAX:,}; shorten them"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/attributes", limit=ATTRIBUTES_BYTES_MAX)
    return encoded.decode()
