"""The namespaces of a restore: creating them, telling them from other tenants' of their names, and their quotas."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from themis_server.backup.definitions import Definitions
from themis_server.backup.errors import listed
from themis_server.backup.plan import Plan
from themis_server.backup.publication import conflict
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog


async def create_missing(gateway: Gateway, plan: Plan, now_ms: int) -> None:
    """Create the namespaces that the cluster lacks, with their quotas. All but a copy get back their identity.

    A colocated one gets a new slot, since its old one may be taken.
    """
    catalog = gateway.catalog_sync.catalog
    for name, record in plan.definitions.namespaces.items():
        if name not in catalog.namespaces:
            slot = gateway.placement.new_slot("hashed" if record.slot is None else "colocated")
            if not record.created_ms:
                restored = replace(record, created_ms=now_ms, slot=slot, former_slots=())
            elif slot is None:
                restored = record
            else:
                restored = record.moved_to(slot, now_ms, gateway.transaction_service.limits.idempotency_retention_ms)
            await catalog.add_namespace(name, restored, NO_EXTRAS)


def other_tenant(catalog: Catalog, definitions: Definitions, name: str) -> list[str]:
    """Return the signs that a live namespace belongs to another tenant than the backup's of that name."""
    live = catalog.namespaces.get(name)
    if live is None or live.record.created_ms == definitions.namespaces[name].created_ms:
        return []
    restored = {one.name for one in definitions.collections if one.namespace == name}
    signs = [
        f"the collection {one.name}"
        for one in catalog.collections.get(name, {}).values()
        if not one.record.staged_for and one.name not in restored
    ]
    if definitions.namespaces[name].created_ms:  # the grants in a copy are the operator's own
        known = {} if definitions.access is None else definitions.access.in_namespace(name).users
        signs += [
            f"a grant to {user}"
            for user, record in catalog.access.users.items()
            if user not in known and any([grant.namespace == name for grant in record.grants])
        ]
        signs += [
            f"a token of {token.user}"
            for token in catalog.access.tokens.values()
            if name in token.scope.namespaces and token.user not in known and token.created_ms >= live.record.created_ms
        ]
    return signs


def check_tenant(catalog: Catalog, plan: Plan) -> None:
    """Raise restore_conflict if the restore of one namespace would mix two tenants."""
    for name in plan.definitions.namespaces if plan.is_of_namespace else ():
        if signs := other_tenant(catalog, plan.definitions, name):
            raise conflict(
                f"the cluster has another namespace named {name}, with {listed(signs)}; drop it, or restore beside "
                "it with --as"
            )


async def quota_notes(gateway: Gateway, names: Iterable[str]) -> list[str]:
    """Return a note for each quota that restored namespaces exceed."""
    catalog, meter, notes = gateway.catalog_sync.catalog, gateway.storage_quotas.meter, []
    for name in names:
        if (quota := catalog.quotas.get(name)) is None:
            continue
        usage = [("collections", len(catalog.collections.get(name, {})), quota.collections)]
        if quota.stored_bytes is not None and meter is not None:
            sizes = await meter.stored_bytes(name)
            usage.append(("stored_bytes", sum(filter(None, sizes.values())), quota.stored_bytes))
        notes += [
            f"the namespace {name} uses {used:,} of its quota of {limit:,} {kind}; raise the quota to let it grow"
            for kind, used, limit in usage
            if limit is not None and used > limit
        ]
    return notes
