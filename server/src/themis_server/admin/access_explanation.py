"""Tells what a user may do in a namespace, and which role allows it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

import msgspec

from themis_server._generated import models
from themis_server.gateway.resolution.policy_fit import misfit
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.collection import Collection
from themis_server.query.policies.conditions import conditions_of, missing_attributes
from themis_server.security.restrictions import Policy
from themis_server.security.rights import ALL, Grant, Principal
from themis_server.security.roles import PREDEFINED, PredefinedRole

_HIGHEST_FIRST: Final[tuple[PredefinedRole, ...]] = ("admin", "writer", "reader")
_SHOWN: Final = ("read_all", "write_all", "save_queries", "use_sequences", "admin")
"""The others follow from these and from the rules."""


def explain(catalog: Catalog, principal: Principal, namespace: str) -> models.AccessExplanation:
    """Describe the rights of a principal in a namespace, as the checks compute them."""
    rights = catalog.access.rights(principal)
    collections = catalog.schema_changes.visible(catalog.collections.get(namespace, {}))
    grants = [grant for grant in rights.grants if grant.namespace in (namespace, ALL) and grant.role != "operator"]
    acts_as = [grant for grant in rights.acts_as if grant.namespace == namespace]
    custom = rights.custom.get(namespace, {})
    held = {one.role: custom[one.role].privileges if one.role in custom else PREDEFINED[one.role] for one in grants}
    policies = sorted([(name, role, policy) for role in custom for name, policy in custom[role].collections.items()])
    auth = msgspec.json.decode(rights.attributes)
    # The user's other attributes are for other tenants.
    conditions = [condition for _, _, policy in policies for _, condition in conditions_of(policy)]
    mentioned = {path[0] for condition in conditions for path in condition.attributes.values() if path}
    attributes = msgspec.json.decode(rights.attributes, type=dict[str, msgspec.Raw])
    return models.AccessExplanation(
        user=principal.user,
        namespace=namespace,
        mode=catalog.access.mode,
        grants=[grant_model(principal.user, grant) for grant in grants + acts_as],
        predefined=next((role for role in _HIGHEST_FIRST if role in held), None),
        privileges=[
            models.HeldPrivilege(privilege=privilege, roles=roles)
            for privilege in _SHOWN
            if (roles := [role for role, privileges in held.items() if privilege in privileges])
        ],
        attributes=msgspec.Raw(
            msgspec.json.encode({name: attributes[name] for name in attributes if name in mentioned})
        ),
        rules=[
            models.AccessRule(
                collection=name,
                role=role,
                allow=list(policy.allow),
                where=policy.where or None,
                check=policy.check or None,
                hide=list(policy.hide),
                problems=list(_problems(collections.get(name), policy, auth)),
            )
            for name, role, policy in policies
        ],
        absent=[name for name in sorted(collections) if not rights.sees(namespace, name)],
    )


def grant_model(user: str, grant: Grant) -> models.Grant:
    """Describe a grant of a user."""
    return models.Grant(user=user, role=grant.role, namespace=grant.namespace, act_as=grant.act_as or None)


def _problems(collection: Collection | None, policy: Policy, auth: dict[str, Any]) -> Iterator[str]:
    if collection is None:
        yield "the collection does not exist"
    elif (problem := misfit(collection, [policy])) is not None:
        yield f"requests are refused: {problem}"
    for clause, condition in conditions_of(policy):
        yield from missing_attributes(condition, clause, auth)
