"""The custom roles of a schema file. They are narrowed before the schema change, and set after it."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from themis import ApiError, BadRequest, ThemisClient
from themis._flows.calls import call_operation
from themis._generated.models import CustomRole
from themis_cli.schema.definitions import NamespaceDefinition, PolicyDefinition, RoleDefinition, is_system_collection
from themis_cli.schema.errors import SchemaError, reason_of, suggestion
from themis_cli.schema.json_values import items_of, members_of
from themis_cli.schema.steps import Step, differences
from themis_cli.schema.validation import Report

__all__ = ["apply_roles", "checked_role", "fetch_roles", "plan_hiding", "plan_roles"]

_ATTRIBUTE: Final = re.compile(r"\b(?:doc|OLD|NEW)\s*(?=[.\[])\.?\s*(\w*)")


def fetch_roles(client: ThemisClient) -> dict[str, RoleDefinition]:
    """Fetch the roles of the client's namespace, which takes an admin."""
    roles = client.list_roles()
    return {role.name: msgspec.convert(role, RoleDefinition, from_attributes=True) for role in roles}


def checked_role(
    client: ThemisClient,
    name: str,
    role: RoleDefinition,
    former: RoleDefinition | None,
    wanted: NamespaceDefinition,
    *,
    named: Container[str],
) -> RoleDefinition:
    """Validate a role for the collections that a namespace will have; return it as the server would report it.

    Only the `named` collections must exist, since a policy outlives its collection.
    """
    for collection, policy in role.collections.items():
        at = ("roles", name, "collections", collection)
        if (defined := wanted.collections.get(collection)) is None:
            if is_system_collection(collection) or collection not in named:
                continue
            remedy = suggestion(collection, wanted.collections, "declare that collection, or remove its policy")
            raise SchemaError(f"the role {name} names {collection}, which the file does not declare; {remedy}", at)
        if defined.model == "timeseries" and (policy.where or policy.check or policy.hide):
            raise SchemaError(f"{collection} is a time series, so its policy can have only allow", at)
        if keys := [field for field in policy.hide if field in defined.primary_key]:
            raise SchemaError(f"{keys[0]} is part of the primary key, so it cannot be hidden", (*at, "hide"))
        before = former.collections.get(collection) if former else None
        added = [field for field in policy.hide if before is None or field not in before.hide]
        _check_allowed(added, defined.schema.schema if defined.schema else {}, (*at, "hide"))
    path = {"namespace": client.namespace, "role": name}
    flow = call_operation(client._core, "checkRole", RoleDefinition, None, path=path, body=role)  # pyright: ignore[reportPrivateUsage]
    try:
        return client._run(flow)  # pyright: ignore[reportPrivateUsage]
    except BadRequest as error:
        raise SchemaError(error.detail, ("roles", name, *error.problem.get("pointer", "").split("/")[1:])) from error


def _check_allowed(hidden: Sequence[str], schema: Mapping[str, Any], at: tuple[str, ...]) -> None:
    """The server would refuse these too, but only after the schema change."""
    if schema.get("additionalProperties") is False and schema.keys().isdisjoint(["patternProperties", "$ref"]):
        declared = schema.get("properties", {})
        if unknown := [field for field in hidden if field not in declared]:
            remedy = suggestion(unknown[0], declared, "declare it there")
            raise SchemaError(f"hide: the schema allows no attribute {unknown[0]}; {remedy}", at)


def plan_roles(current: dict[str, RoleDefinition], wanted: dict[str, RoleDefinition]) -> list[Step]:
    """Return the steps from some roles to others."""
    removals = [_remove(name) for name in current if name not in wanted]
    return removals + [
        _set(name, current.get(name), role) for name, role in wanted.items() if role != current.get(name)
    ]


def plan_hiding(
    roles: dict[str, RoleDefinition],
    wanted_roles: dict[str, RoleDefinition],
    current: NamespaceDefinition,
    wanted: NamespaceDefinition,
) -> list[Step]:
    """Return the steps after which each role has only what both its old and its new definition allow.

    A name that the wanted schemas do not declare may be misspelled, so it must not get past the server's check here.
    """
    steps: list[Step] = []
    for name, role in roles.items():
        policies, undeclared = dict[str, PolicyDefinition](), set[str]()
        for collection, new in wanted_roles.get(name, RoleDefinition()).collections.items():
            old, defined = role.collections.get(collection), wanted.collections.get(collection)
            if old is None or not (allow := [one for one in old.allow if one in new.allow]):
                continue
            schema = None if defined is None else defined.schema
            declared = set[str]() if schema is None else {*_properties(schema.schema), *schema.generated}
            key = current.collections[collection].primary_key if collection in current.collections else []
            hide = old.hide + [one for one in new.hide if one in declared and one not in (*old.hide, *key)]
            check = None if allow == ["read"] else _both(old.check, new.check)
            policies[collection] = PolicyDefinition(allow, _both(old.where, new.where), check, hide)
            if _attributes(new) - _attributes(old) - declared:
                undeclared.add(collection)
        if policies != role.collections:
            action = partial(_set_ahead, name, role, replace(role, collections=policies), is_declared=not undeclared)
            steps.append(Step(f"narrow role {name} for the time of the change", action, ("roles", name)))
    return steps


def _both(old: str | None, new: str | None) -> str | None:
    return f"({old}\n) && ({new}\n)" if old and new and old != new else old or new


def _attributes(policy: PolicyDefinition) -> set[str]:
    """A name in brackets or quotes counts as unknown."""
    return set(_ATTRIBUTE.findall(f"{policy.where} {policy.check}"))


def _properties(schema: object) -> Iterator[str]:
    """Yield the properties of all subschemas, since `$ref` and `allOf` can apply any of them to the document."""
    yield from members_of(members_of(schema).get("properties"))
    for part in items_of(schema) or members_of(schema).values():
        yield from _properties(part)


def _set_ahead(
    name: str, old: RoleDefinition, role: RoleDefinition, client: ThemisClient, *, is_declared: bool
) -> None:
    """If the server refuses the conditions, the role does without their collections."""

    def set_unchecked(definition: RoleDefinition) -> None:
        path, query = {"namespace": client.namespace, "role": name}, {"check_attributes": False}
        flow = call_operation(client._core, "setRole", CustomRole, None, path=path, query=query, body=definition)  # pyright: ignore[reportPrivateUsage]
        client._run(flow)  # pyright: ignore[reportPrivateUsage]

    with suppress(BadRequest):  # release 0.8 neither checks attributes nor has the parameter
        client.set_role(name, **msgspec.to_builtins(role))
        return
    if is_declared:
        with suppress(BadRequest):  # two conditions together may be too long
            set_unchecked(role)
            return
    kept = {
        collection: one
        for collection, one in role.collections.items()
        if (one.where, one.check) == (old.collections[collection].where, old.collections[collection].check)
    }
    set_unchecked(replace(role, collections=kept))


def _set(name: str, old: RoleDefinition | None, new: RoleDefinition) -> Step:
    members = msgspec.to_builtins(new)
    before = {"collections": {}} | msgspec.to_builtins(old or RoleDefinition())
    return Step(
        f"{'create' if old is None else 'change'} role {name}",
        lambda client: client.set_role(name, **members),
        ("roles", name),
        details=list(differences(before, {"collections": {}} | members)),
    )


def _remove(name: str) -> Step:
    return Step(
        f"remove role {name} and its grants",
        lambda client: client.remove_role(name),
        ("roles", name),
    )


def apply_roles(client: ThemisClient, steps: Sequence[Step], report: Report) -> None:
    """Take the steps of `plan_roles`, and report the server's warnings. Raises SchemaError."""
    for step in steps:
        report(str(step))
        try:
            result = step.run(client)
        except ApiError as error:
            outcome = "The steps before it are applied. Run the command again."
            raise SchemaError(f"cannot {step.summary}: {reason_of(error)}\n{outcome}", step.target) from error
        for warning in result.warnings if isinstance(result, CustomRole) else ():
            report(f"warning: {warning}")
