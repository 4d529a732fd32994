"""Plans the return of a dropped namespace: its options, quota, saved queries, roles and grants."""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from themis_server.metadata.catalog import access
from themis_server.metadata.catalog.catalog import Catalog, TransactionExtras
from themis_server.metadata.catalog.drops import NamespaceDefinition
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.stores.protocol import Put

_encode = msgspec.json.encode


def restore_namespace(
    catalog: Catalog, definition: NamespaceDefinition, old_name: str, name: str
) -> tuple[TransactionExtras, list[str]]:
    """Return what creates a namespace again, and notes on the access to it."""
    compares = {namespace_key(name): 0, access.MODE: catalog.access.revision}
    puts = [Put(namespace_key(name), _encode(definition.record))]
    puts += [Put(catalog.queries.key(name, query), _encode(one)) for query, one in definition.queries.items()]
    if name != old_name:
        note = f"{name} gets no grants or roles, and URNs still name {old_name}, except at the ends of edges"
        return TransactionExtras(compares, tuple(puts)), [note]
    rights = [Put(access.role_key(name, role), _encode(one)) for role, one in definition.roles.items()]
    restored, refused = list[str](), list[str]()
    for user, then in definition.users.items():
        # Nobody could revoke these grants while they were gone, so any revocation counts against them.
        if (now := catalog.access.users.get(user)) is None or now.id != then.id:
            continue
        if now.revoked != then.revoked or len(grants := {*now.grants, *then.grants}) > access.GRANTS_MAX:
            refused.append(user)
        else:
            restored.append(user)
            rights.append(Put(access.USERS + user, _encode(replace(now, grants=tuple(sorted(grants))))))
    if rights:
        rights += [Put(access.MODE, _encode(catalog.access.mode)), Put(access.CHANGED, b"{}")]
    notes = [f"these users get their grants back: {', '.join(restored)}"] * bool(restored)
    notes += [f"these users do not, since their grants have changed: {', '.join(refused)}"] * bool(refused)
    if catalog.access.users:
        notes.append(
            f"API tokens that were limited to {name} stay revoked; `themis-admin token create` issues new ones"
        )
    return TransactionExtras(compares, (*puts, *rights)), notes
