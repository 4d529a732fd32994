"""The warning for a filter that selects other documents than it would in MongoDB, as `{"tags": "red"}` may.

A second query looks for such a document. Searches that find none are rationed, so they cost a busy application little.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

import msgspec
from cachetools import LRUCache

from themis_server.clock import Clock
from themis_server.coordinator.documents.statements import DocumentStatement
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.query.errors import Number
from themis_server.query.filters.aql import BindParameters, conjunction, filter_clauses
from themis_server.query.filters.conditions import Junction, leaves
from themis_server.query.filters.elements import by_elements, meets_array
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.storage import exact_json

_INTERVAL_S: Final = 10.0
_BURST: Final = 32
"""Searches without a result for the same attributes of a collection; after these, one for each interval."""
_TIME_SHARE: Final = 0.02
"""A slow search counts as several, so that they take at most this share of the time."""
_RUNTIME_S: Final = 2.0
_SAMPLE_SIZE: Final = 1000
_MATCHES_MIN: Final = 100
_TRACKED_MAX: Final = 4096


class ArrayWarnings:
    """Compares the two meanings of a filter on the stored documents. Event loop only."""

    def __init__(self, gateway: Gateway, forwarder: QueryForwarder, clock: Clock) -> None:
        self._gateway = gateway
        self._forwarder = forwarder
        self._now_s = clock.monotonic_s
        self._used_until_s = LRUCache[int, float](_TRACKED_MAX)

    async def after(
        self, statement: DocumentStatement, request: QueryRequest, stats: Mapping[str, Any] | None
    ) -> list[dict[str, Any]]:
        """Return the warnings for a statement that has run with these statistics; without any, from a small sample."""
        paths = sorted({tuple(leaf.names) for leaf in leaves(statement.checked)})
        key, began_s = hash((statement.collection, *paths)), self._now_s()
        if not paths or (self._used_until_s.get(key) or began_s) > began_s + _BURST * _INTERVAL_S:
            return []
        self._charge(key, _INTERVAL_S)
        try:
            found = await self._search(statement, request, stats, paths)
        except ThemisServerError:
            found = None  # the statement has succeeded, and a hint must not fail it
        self._charge(key, -_INTERVAL_S if found else (self._now_s() - began_s) / _TIME_SHARE)
        if found is None:
            return []
        document, path = found
        message = (
            f"{path!r} is an array in {document}, and the filter compares arrays as a whole, so its result differs "
            'from MongoDB\'s: set array_matching to "elements" or "whole", or use $has or $elemMatch'
        )
        return [{"code": Number.BAD_PARAMETER, "message": message}]

    def _charge(self, key: int, cost_s: float) -> None:
        now_s = self._now_s()
        self._used_until_s[key] = max(self._used_until_s.get(key) or now_s, now_s) + cost_s

    async def _search(
        self,
        statement: DocumentStatement,
        request: QueryRequest,
        stats: Mapping[str, Any] | None,
        paths: Sequence[Sequence[str]],
    ) -> tuple[str, str] | None:
        """Return the ID of a document that only one meaning selects, and the path of an array in it."""
        whole, elements = list(statement.checked), by_elements(statement.checked)
        if whole == elements:
            return None
        params = BindParameters({"@collection": statement.collection.collection})
        if stats is None:
            candidates = f" LIMIT {_MATCHES_MIN}"
        elif stats["execution_time_s"] < _RUNTIME_S / 2 and (
            stats["documents_scanned"] or self._keeps_indexes(statement.collection, request, paths)
        ):
            either = [Junction("||", pair) for pair in zip(whole, elements, strict=True)]
            candidates = filter_clauses(either, params)
            if statement.rows_max is not None:
                candidates += f" LIMIT {params.bind(max(statement.rows_max, _MATCHES_MIN))}"
        else:
            candidates = f" LIMIT {_SAMPLE_SIZE}"
        has_array = meets_array(paths)
        prefixes = [leaf.names for leaf in leaves([has_array])]
        # A write has checked the documents that it selected.
        sign = ">" if statement.result == "writes" else "!="
        text = (
            f"FOR d IN @@collection{candidates}{filter_clauses([has_array], params)}"
            f" FILTER {conjunction(elements, params)} {sign} {conjunction(whole, params)} LIMIT 1"
            f" RETURN [d._id, [{', '.join([f'IS_ARRAY(d.{params.bind(names)})' for names in prefixes])}]]"
        )
        search = QueryRequest(
            text=text,
            params=exact_json.encode(params.values),
            namespace=request.namespace,
            rows_max=2,
            runtime_s=min(request.runtime_s, _RUNTIME_S),
            memory_bytes_max=request.memory_bytes_max,
            idle_ttl_s=request.idle_ttl_s,
            consistency=Consistency(Level.EVENTUAL, session=request.consistency.session),
            principal=request.principal,
        )
        rows = msgspec.json.decode((await self._forwarder.run(search)).body)["results"]
        return next(((document, ".".join(prefixes[are_arrays.index(True)])) for document, are_arrays in rows), None)

    def _keeps_indexes(self, name: QualifiedName, request: QueryRequest, paths: Sequence[Sequence[str]]) -> bool:
        """Whether any index that serves a filter also serves it by elements, at about the same cost."""
        context = self._gateway.context(principal=request.principal)
        if (handle := self._gateway.resolver.resolve_cached(context, name, Action.DESCRIBE)) is None:
            return False
        indexes = handle.collection.indexes
        nested = tuple([f"{names[0]}{separator}" for names in paths for separator in ".["])
        return not any(index.where or field.startswith(nested) for index in indexes for field in index.fields)
