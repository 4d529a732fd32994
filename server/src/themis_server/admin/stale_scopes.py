"""Takes from tokens the namespaces that a node of release 0.4 has dropped: that release left the scopes as they were.

Such a token looks like one that was issued ahead of its namespace, which must keep working. Only the audit log of the
node that served the drop tells them apart.
"""

from __future__ import annotations

import asyncio
import math
import sys
from http import HTTPStatus

from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.reading import Filter, search
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog
from themis_server.observability.log import get_logger

_log = get_logger(__name__)


async def revoke_stale_scopes(catalog: Catalog, administration: AuditFiles) -> None:
    """Complete the drops in this node's administration log; raises `ThemisServerError`."""
    for name, dropped_ms in (await asyncio.to_thread(_drops_by_0_4, administration)).items():
        await catalog.confirm(name)
        await catalog.confirm_access()
        present = catalog.namespaces.get(name)
        before_ms = min(dropped_ms, math.inf if present is None else present.record.created_ms)
        while (scopes := catalog.access.scope_revocations(name, before_ms))[0]:
            await catalog.commit(*scopes, NO_EXTRAS)
            _log.warning("access.scopes.revoked", namespace=name, count=len(scopes[0]))


def _drops_by_0_4(administration: AuditFiles) -> dict[str, int]:
    """Return when each name was last dropped."""
    drops: dict[str, int] = {}
    warnings: list[str] = []
    for record in search(administration, Filter(operations=frozenset(["dropNamespace"])), sys.maxsize, warnings):
        if record.status == HTTPStatus.OK and record.namespace_created_ms is None:
            drops.setdefault(record.namespace, round(record.time.timestamp() * 1000))
    if warnings:
        _log.warning("access.scopes.unchecked", why="; ".join(warnings))
    return drops
