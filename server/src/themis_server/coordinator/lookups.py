"""A document by its key, or a few by an index, in AQL: the brief questions that are asked most, answered soonest.

What a text looks up is known from the first time that the node has run its plan. Whatever is not as it was then, or not
there at once by a lease, goes the way of other brief questions.
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Mapping
from functools import lru_cache
from operator import attrgetter
from typing import Any, Final, NamedTuple, cast

from themis_server._generated.names import InvalidName, key_of
from themis_server._generated.urn import UrnPrefix, uuid_to_bytes
from themis_server.cache.entities import EntityCache
from themis_server.clock import Clock
from themis_server.coordinator.inline_stats import said_of_lookups
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway import session
from themis_server.gateway.facade import Gateway
from themis_server.indexes.secondary import entries
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.lookup import lookup_keys
from themis_server.query.lookup import ByIndex, Lookup
from themis_server.query.planning import PLANS_KEPT
from themis_server.shard.read_guard import STRONG, is_strong
from themis_server.storage import values
from themis_server.worker.messages import Rows

DOCUMENTS_MAX: Final = 32
DOCUMENT_BYTES_MAX: Final = 32 << 10
"""What brief questions read together: it may have to be parsed."""
_EXACT: Final = 1 << 53
"""Larger integers may be no values at all, which is said when the request is looked at more closely."""

_installs: Final = attrgetter("view.installs")
_lease_until_s: Final = attrgetter("view.lease_until_s")
_group: Final = attrgetter("group")
_seen: Final = attrgetter("shard_id", "view.version_ahead")


class _Kept(NamedTuple):
    lookup: Lookup
    prefix: str
    """What the URNs of the collection begin with."""
    others: Mapping[str, Any]
    """The values of the other parameters: they are part of the plan."""


class Lookups:
    """Knows the texts of look-ups, and answers them."""

    def __init__(self, gateway: Gateway, cache: EntityCache, clock: Clock) -> None:
        self._gateway = gateway
        self._cache = cache
        self._now_s = clock.monotonic_s
        self._kept: OrderedDict[tuple[str, str], _Kept] = OrderedDict()

    def keep(self, asked: QueryRequest, lookup: Lookup, params: Mapping[str, Any]) -> None:
        """Take note of a question whose plan is a look-up."""
        others = {name: value for name, value in params.items() if name != lookup.parameter}
        # They are compared with texts and integers, and to Python true is 1.
        if not _is_plain(asked) or any(isinstance(value, bool) for value in others.values()):
            return
        collection = lookup.collection
        prefix = UrnPrefix(collection.model, collection.namespace, collection.name).text
        self._kept[asked.text, asked.namespace] = _Kept(lookup, prefix, others)
        if len(self._kept) > PLANS_KEPT:
            self._kept.popitem(last=False)

    def answer_now(self, asked: QueryRequest, given: dict[str, str | int]) -> tuple[Rows, str] | None:
        """Return the rows if they are there without waiting, and what was seen of the shards, as a session's token.

        None: the question has to be looked at more closely. `given` are the values of its parameters, and used up.
        """
        kept = self._kept.get((asked.text, asked.namespace))
        if kept is None or not (_is_plain(asked) and is_strong(asked.consistency)):
            return None
        lookup, prefix, others = kept
        value = given.pop(lookup.parameter, None)
        known = self._gateway.freshness.catalog.by_prefix.get(
            prefix
        )  # after a drop, another collection may have the name
        if value is None or given != others or known is None or known.id != lookup.collection.id:
            return None
        if lookup.by_index is None:
            return self._by_key(lookup, value) if isinstance(value, str) else None
        if lookup.by_index.of not in known.indexes or (isinstance(value, int) and abs(value) >= _EXACT):
            return None
        return self._by_index(lookup, lookup.by_index, value, min(asked.rows_max, DOCUMENTS_MAX))

    def _by_index(self, lookup: Lookup, by: ByIndex, value: str | int, rows_max: int) -> tuple[Rows, str] | None:
        """Read all shards as `Replica.get_by_lease` reads one."""
        began_s, replicas = self._now_s(), self._gateway.routing.all_here()
        if replicas is None or not all(map(_lease_until_s, replicas)):
            return None
        installs = list(map(_installs, replicas))
        keys = self._keys(tuple(map(_group, replicas)), lookup.collection.id, by.of, value, rows_max)
        if keys is None:
            return None
        found = self._cache.multi_get(keys)
        now_s = self._now_s()
        if not all(found) or min(map(_lease_until_s, replicas)) <= now_s or installs != list(map(_installs, replicas)):
            return None
        stored = cast(list[bytes], found)
        if sum(map(len, stored)) > DOCUMENT_BYTES_MAX:
            return None
        # Entries may say less than documents, and these may have been written since. To Python, true is 1.
        (has,) = by.attribute(stored)
        if has.count(value) < len(has) or bool in map(type, has):
            return None
        json = lookup.rows(keys, stored)
        rows = Rows(json, len(keys), False, said_of_lookups(len(keys), self._now_s() - began_s), len(keys))
        return rows, _token(tuple(map(_seen, replicas)))

    def _keys(
        self, shards: tuple[int, ...], collection: int, index: Index, value: str | int, count_max: int
    ) -> list[bytes] | None:
        entry = entries.entry_of(index, value)
        if entry is not None:
            return self._cache.with_entry(shards, collection, index.number, entry, count_max)
        spans = entries.equality_spans(index, value)
        return None if spans is None else lookup_keys(self._cache, shards, collection, index.number, spans, count_max)

    def _by_key(self, lookup: Lookup, text: str) -> tuple[Rows, str] | None:
        began_s = self._now_s()
        collection = lookup.collection
        try:
            uuid = key_of(text).uuid
        except InvalidName:
            return None
        reads, raw_uuid = self._gateway.read_session(STRONG), uuid_to_bytes(uuid)
        (stored,) = reads.fetch_now(collection, [raw_uuid]) or (None,)
        if stored is None or len(stored) > DOCUMENT_BYTES_MAX:
            return None
        # A uuid finds its document however it is written, and names are not the uuids that they stand for.
        if (values.name_of(stored) or uuid) != text:
            return None
        json = lookup.rows([raw_uuid], [stored])
        rows = Rows(json, 1, False, said_of_lookups(1, self._now_s() - began_s), 1)
        return rows, session.render(reads.sources.session)


@lru_cache(1)
def _token(seen: tuple[tuple[str, int], ...]) -> str:
    return session.render(dict(seen))


def _is_plain(asked: QueryRequest) -> bool:
    """Whether nothing is asked for that another plan could give."""
    return not (asked.full_count or asked.rules or asked.profile or asked.explain or asked.fragment_shards)
