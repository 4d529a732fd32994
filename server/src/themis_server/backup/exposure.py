"""Narrows the live roles before restored collections get their names, so that the old rows show them nothing new.

A role is not set back. So after a rename or a cleanup, it may have stopped hiding what the backup holds. Refusing the
restore would leave the same step to an operator in a hurry.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.backup.definitions import CollectionDefinition
from themis_server.backup.plan import Plan
from themis_server.backup.publication import conflict
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.metadata.catalog.access import CHANGED, MODE, role_key
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection
from themis_server.metadata.catalog.schemas import SchemaRecord
from themis_server.metadata.stores.protocol import Put
from themis_server.query.policies.conditions import InvalidPolicy, validate_policy
from themis_server.query.policies.narrowing import describe_narrowing, narrowed
from themis_server.security.restrictions import Policy
from themis_server.security.role_history import encode_role, read_policy
from themis_server.storage import values
from themis_server.storage.references import EDGE_ENDPOINTS

_SAMPLE_DOCUMENTS: Final = 1000
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


async def narrow_roles(gateway: Gateway, plan: Plan, staged: Sequence[Collection], now_ms: int) -> list[str]:
    """Take that step for the collections that are not published yet; return notes. Raises `ThemisServerError`."""
    access, notes = gateway.catalog_sync.catalog.access, list[str]()
    for definition, collection in zip(plan.definitions.collections, staged, strict=True):
        namespace, name = definition.namespace, definition.name
        roles = access.roles.get(namespace, {}) if collection.record.staged_for else {}
        if not (readers := {role: policy for role, one in roles.items() if (policy := read_policy(one, name))}):
            continue
        added, removed = await _changed_attributes(gateway, definition, collection, list(readers.values()))
        for role, now in readers.items():
            then = (plan.read_policies or {}).get(definition.label, {}).get(role, Policy(()))
            if not added.isdisjoint(now.hide):  # it may have been renamed from any of those
                then = replace(then, hide=(*then.hide, *removed))
            await _narrow(gateway, definition, role, then, now_ms)
            # An earlier attempt may have taken the step.
            began_ms, history = collection.record.created_ms + 1, access.role_histories.get((namespace, role))
            first = next(filter(None, history.policies(name, began_ms, began_ms) if history else ()), now)
            if change := describe_narrowing(first, narrowed(first, then)):
                notes.append(
                    f"the role {role} is changed to {change} in {definition.label}, since the restored rows could "
                    "show it what was hidden; set the role again once they cannot"
                )
    return notes


async def _narrow(gateway: Gateway, definition: CollectionDefinition, name: str, then: Policy, now_ms: int) -> None:
    catalog, namespace = gateway.catalog_sync.catalog, definition.namespace
    old = catalog.access.roles.get(namespace, {}).get(name)
    if old is None or (now := old.collections.get(definition.name)) is None or (policy := narrowed(now, then)) == now:
        return
    try:
        validate_policy(policy)
    except InvalidPolicy as error:
        raise conflict(
            f"the role {name} must {describe_narrowing(now, policy)} for the restored rows of {definition.label}, "
            f"but cannot: {error}; give it only its earlier condition, or restore with --as"
        ) from None
    new = replace(old, collections=old.collections | {definition.name: policy})
    history = catalog.access.role_histories[namespace, name].after_change(old, new, now_ms)
    marks = [Put(MODE, msgspec.json.encode(catalog.access.mode)), Put(CHANGED, b"{}")]
    put = Put(role_key(namespace, name), encode_role(new, history))
    await catalog.commit({MODE: catalog.access.revision}, [put, *marks], NO_EXTRAS)


async def _changed_attributes(
    gateway: Gateway, definition: CollectionDefinition, staged: Collection, policies: Sequence[Policy]
) -> tuple[set[str], set[str]]:
    """Return the attributes that only the live collection has, and those that only the restored one has."""
    live = gateway.catalog_sync.catalog.collections.get(definition.namespace, {}).get(definition.name)
    if live is None or not any([policy.hide for policy in policies]):
        return set(), set()
    now = await _attributes(gateway, live, None if live.schema is None else live.schema.record)
    then = await _attributes(gateway, staged, definition.schema)
    key = () if definition.schema is None else definition.schema.primary_key
    return now - then, then.difference(now, key, EDGE_ENDPOINTS)


async def _attributes(gateway: Gateway, collection: Collection, schema: SchemaRecord | None) -> set[str]:
    """Return those that a schema declares, and those of the first documents."""
    handle = CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection)
    page = await gateway.scanner.page(handle, None, _SAMPLE_DOCUMENTS)
    declared = {} if schema is None else (schema.schema or {}).get("properties", {})
    return {*declared}.union(*[_members(values.document_of(stored)) for _, stored in page.entities])
