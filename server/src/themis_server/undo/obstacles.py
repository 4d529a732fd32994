"""Finds the reasons against restoring a document that no commit checks: a TTL index, or a changed role."""

from __future__ import annotations

from collections.abc import Sequence
from operator import attrgetter
from typing import Final

from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.catalog import Collection
from themis_server.security.role_history import read_policy
from themis_server.shard.background.ttl import expiry_ms
from themis_server.statemachine.history.history_format import Record
from themis_server.storage import exact_json
from themis_server.undo.exposure import describe_exposure
from themis_server.undo.report import ConflictKind

_SKEW_MS: Final = 5000


def clock_skew_ms(gateway: Gateway) -> int:
    """Return how far apart two times must be to tell their order, since different nodes may have taken them."""
    return _SKEW_MS if len(gateway.routing.topology.current.nodes) > 1 else 0


class Obstacles:
    """Those in one collection, for the documents that were replaced since a time."""

    def __init__(self, gateway: Gateway, collection: Collection, since_ms: int) -> None:
        access = gateway.catalog_sync.catalog.access
        self._collection = collection
        self._now_ms = gateway.writes.commands.now_ms()
        self._skew_ms = clock_skew_ms(gateway)
        self._roles = [
            (name, policy, history)
            for name, role in access.roles.get(collection.namespace, {}).items()
            if (policy := read_policy(role, collection.name)) is not None
            if (history := access.role_histories[collection.namespace, name]).changed_ms >= since_ms - self._skew_ms
        ]
        self.are_possible = bool(collection.ttl_indexes or self._roles)

    def find(self, first: Record, name: str, current: bytes | None, wanted: bytes) -> tuple[ConflictKind, str] | None:
        """Return the conflict of a document that is to be as it was before a record, if it has one."""
        collection, time_ms = self._collection, first.time_ms
        if (index := self._expiring(wanted)) and (current is None or not self._expiring(current)):
            remedy = f"themis-admin index drop {collection.namespace} {collection.name} {index}"
            return "expired", f"the TTL index {index} would delete it at once; to keep it, first run `{remedy}`"
        for role, now, history in self._roles:
            for then in history.policies(collection.name, time_ms - self._skew_ms, time_ms + self._skew_ms):
                if detail := describe_exposure(then, now, first.uuid, name, current, wanted):
                    return "exposed", f"the role {role} {detail}"
        return None

    def _expiring(self, document: bytes) -> str:
        """Return the name of a TTL index by which a document is due; empty if there is none."""
        for index in self._collection.ttl_indexes:
            alone = self._collection._replace(ttl_indexes=(index,))
            if expiry_ms(alone, exact_json.decode_value(document)) <= self._now_ms:
                return index.name
        return ""


def obstacles_of(gateway: Gateway, firsts: Sequence[Record]) -> dict[int, Obstacles]:
    """Return, by collection id, those that the documents of some records may meet."""
    find, found = gateway.catalog_sync.catalog.live_or_retained, dict[int, Obstacles]()
    oldest = min(firsts, key=attrgetter("version"))
    for collection in filter(None, map(find, {first.collection for first in firsts})):
        if (obstacles := Obstacles(gateway, collection, oldest.time_ms)).are_possible:
            found[collection.id] = obstacles
    return found
