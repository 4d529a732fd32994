"""Totals of the slow queries by normalized statement, and the indexes that would serve them."""

from __future__ import annotations

import asyncio
import re
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass
from hashlib import blake2b
from typing import Final

import msgspec
from msgspec.structs import asdict, replace

from themis_server.coordinator.monitoring.query_access import visible
from themis_server.coordinator.monitoring.query_info import TEXT_MAX, QueryInfo
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.access import AccessControl
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.query.index_advisor import IndexSuggestion
from themis_server.query.parser.normalized_text import normalize
from themis_server.query.routing_advisor import RoutingSuggestion
from themis_server.security.restrictions import Restrictions
from themis_server.security.rights import SYSTEM, Principal

STATEMENTS_MAX: Final = 200
"""On each node, and in a listing."""
_SAMPLE_BYTES_MAX: Final = 128 << 10
_EXPLAIN_S: Final = 10.0
_EXPLAIN_BYTES: Final = 256 << 20
_ADVICE_WAIT_S: Final = 1.0
"""Less than another node waits for a listing. Advice that takes longer is in the next one."""
_SQL_TOKEN: Final = re.compile(
    r"""
      (?P<value> [eE]'(?:[^'\\]|\\.|'')*+'? | (?:'[^']*+'?)++ | \d[\w.]*+
               | (?P<tag>\$(?:[^\W\d]\w*+)?\$) .*? (?:(?P=tag)|\Z) )
    | (?P<name> "[^"]*+"? | [^\W\d][\w$]*+ | \$\w++ )
    | (?: \s | --[^\n]*+ | /\*.*?(?:\*/|\Z) )++
    """,
    re.VERBOSE | re.DOTALL,
)


class SlowStatement(msgspec.Struct, frozen=True):
    """The slow executions of one statement in one namespace; sent between nodes."""

    digest: bytes
    text: str
    slowest: QueryInfo
    calls: int
    total_s: float
    rows: int
    documents_read: int
    last_started_ms: int
    suggested_indexes: tuple[IndexSuggestion, ...] = ()
    suggested_routing: RoutingSuggestion | None = None

    @property
    def key(self) -> tuple[str, int | None, bytes]:
        """Differs for a later namespace of the same name."""
        return self.slowest.namespace, self.slowest.namespace_created_ms, self.digest

    def plus(self, other: SlowStatement) -> SlowStatement:
        """Return the totals of both."""
        return replace(
            self,
            slowest=max(self.slowest, other.slowest, key=lambda query: query.running_s),
            calls=self.calls + other.calls,
            total_s=self.total_s + other.total_s,
            rows=self.rows + other.rows,
            documents_read=self.documents_read + other.documents_read,
            last_started_ms=max(self.last_started_ms, other.last_started_ms),
            suggested_indexes=tuple(dict.fromkeys(self.suggested_indexes + other.suggested_indexes)),
            suggested_routing=self.suggested_routing or other.suggested_routing,
        )


class _Advice(msgspec.Struct):
    suggested_indexes: tuple[IndexSuggestion, ...] = ()
    suggested_routing: RoutingSuggestion | None = None


@dataclass(slots=True)
class _Entry:
    totals: SlowStatement
    sample: QueryRequest | None = None
    """The EXPLAIN of its slowest execution. The bind parameters never leave the node."""
    advised_at: int | None = None
    """The catalog revision as of which the sample was explained."""


class SlowStatements:
    """The statements of one node, separately for each user, who may see only their own. Event loop only."""

    def __init__(self, catalog: Catalog, explain: Callable[[QueryRequest], Awaitable[bytes]]) -> None:
        """`explain` returns a `QueryPlan` as JSON."""
        self._catalog = catalog
        self._explain = explain
        self._entries: dict[tuple[str, int | None, bytes, str], _Entry] = {}
        """The least recently slow first."""
        self._advising: asyncio.Task[None] | None = None

    def record(
        self, query: QueryInfo, request: QueryRequest, documents_read: int, restrictions: Restrictions | None = None
    ) -> None:
        """Add a slow execution by a caller with some restrictions."""
        text, tokens = (_normalize_sql if request.is_sql else normalize)(request.text)
        digest = blake2b(msgspec.msgpack.encode(tokens), digest_size=16).digest()
        one = SlowStatement(
            digest, text[:TEXT_MAX], query, 1, query.running_s, query.rows, documents_read, query.started_ms
        )
        key = (*one.key, query.principal.user_id)
        if (entry := self._entries.pop(key, None)) is None:
            entry = _Entry(one)
        else:
            entry.totals = entry.totals.plus(one)
        self._entries[key] = entry
        is_wanted = not request.is_sql and (entry.sample is None or entry.totals.slowest is query)
        if is_wanted and len(request.text) + len(request.params) <= _SAMPLE_BYTES_MAX:
            entry.sample, entry.advised_at = _as_explain(request, restrictions), None
        if len(self._entries) > STATEMENTS_MAX:  # the namespace with the most gives way, so no tenant displaces another
            ((namespace, _),) = Counter([key[0] for key in self._entries]).most_common(1)
            del self._entries[next(key for key in self._entries if key[0] == namespace)]

    async def advised(self) -> list[SlowStatement]:
        """Return the statements, with advice that takes the present indexes into account."""
        if self._advising is None or self._advising.done():
            self._advising = asyncio.create_task(self._advise(), name="index-advice")
        for task in (await asyncio.wait([self._advising], timeout=_ADVICE_WAIT_S))[0]:
            task.result()
        return [entry.totals for entry in self._entries.values()]

    async def _advise(self) -> None:
        for entry in sorted(self._entries.values(), key=lambda one: -one.totals.total_s):
            revision, sample = self._catalog.changed_at, entry.sample
            if sample is None or entry.advised_at == revision:
                continue
            try:
                advice = await self._advice(sample, entry.totals.slowest)
            except ThemisServerError as error:
                if error.code not in (ErrorCode.QUERY_INVALID, ErrorCode.COLLECTION_NOT_FOUND, ErrorCode.QUERY_LIMIT):
                    continue  # the next listing tries again
                advice = _Advice()
            entry.totals = replace(entry.totals, **asdict(advice))
            entry.advised_at = revision if entry.sample is sample else None

    async def _advice(self, sample: QueryRequest, query: QueryInfo) -> _Advice:
        namespace = self._catalog.namespaces.get(query.namespace)
        if namespace is None or namespace.record.created_ms != query.namespace_created_ms:
            return _Advice()
        return msgspec.json.decode(await self._explain(sample), type=_Advice)


def merge_visible(
    access: AccessControl, principal: Principal, statements: Iterable[SlowStatement]
) -> list[SlowStatement]:
    """Add up what a principal may see of all nodes and users, the most total time first."""
    merged: dict[object, SlowStatement] = {}
    for one in statements:
        for query in visible(access, principal, [one.slowest]):
            shown = one if query.query else replace(one, text="", slowest=query, **asdict(_Advice()))
            if query.query and not access.allows(principal, "read_all", query.namespace):  # they depend on hidden data
                shown = replace(shown, documents_read=0, **asdict(_Advice()))
            key = shown.key, bool(query.query)
            merged[key] = merged[key].plus(shown) if key in merged else shown
    return sorted(merged.values(), key=lambda one: -one.total_s)[:STATEMENTS_MAX]


def _normalize_sql(text: str) -> tuple[str, list[str]]:
    shown = _SQL_TOKEN.sub(lambda found: found["name"] or ("?" if found["value"] else " "), text).strip("; ")
    return shown, [shown.lower()]


def _as_explain(request: QueryRequest, restrictions: Restrictions | None) -> QueryRequest:
    """The node explains it, because the caller's token may expire."""
    return QueryRequest(
        text=request.text,
        params=request.params,
        namespace=request.namespace,
        rows_max=1,
        runtime_s=_EXPLAIN_S,
        memory_bytes_max=_EXPLAIN_BYTES,
        idle_ttl_s=_EXPLAIN_S,
        explain=True,
        full_count=request.full_count,
        rules=request.rules,
        is_script=request.is_script,
        principal=SYSTEM,
        advised_for=restrictions,
    )
