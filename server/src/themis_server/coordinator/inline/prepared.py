"""Prepared statements: the plans of inline queries, with the collections that they have resolved.

A statement is prepared for one generation of the catalog, so any change of that prepares it again. This is cheap while
`query.planning` still has the plan. Of a caller only its policies are kept, as part of the key. Each execution checks
its rights and the topology.
"""

from __future__ import annotations

from collections.abc import Mapping
from operator import attrgetter
from typing import Any, Final

import msgspec
from cachetools import LRUCache

from themis_server.coordinator.inline.store import InlineStore
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.read_session import ReadSession, query_collection
from themis_server.gateway.resolution.resolver import Resolution
from themis_server.gateway.shards.schemas import is_unsettled
from themis_server.metadata.catalog import catalog
from themis_server.query.cost.choices import LastChoices
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.guards import ONE_VARIANT, PlanVariants
from themis_server.query.parameterization import parameterize
from themis_server.query.planning import (
    PLAN_CACHE_SIZE,
    SCRIPT_CHARACTERS_MAX,
    Plan,
    Statement,
    cheapest_plan,
    default_plan,
)
from themis_server.query.policies.compiled import with_auth
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.exact_json import decode_object

TEXT_MAX: Final = 2048
"""After parameterization."""

_options: Final = attrgetter(
    "namespace",
    "rules",
    "full_count",
    "fail_on_warning",
    "fragment_shards",
    "consistency.level",
    "is_script",
    "validates_reads",
)
"""What planning reads of a request, apart from its transaction."""


class _PreparedStatement(msgspec.Struct, frozen=True):
    plan: Plan
    collections: dict[str, Collection | None]
    """Those of the plan, with the indexes that its policies rule out."""
    resolution: Resolution
    unsettled: list[catalog.Collection]
    """The collections whose plans also depend on a check of their rows, which is no change of the catalog."""


class PreparedStatements:
    """Those that this node has run recently. Event loop only."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway
        self._resolver = gateway.resolver
        self._prepared = LRUCache[tuple[Any, ...], _PreparedStatement | PlanVariants](2 * PLAN_CACHE_SIZE)
        """If the values of a statement's parameters matter, its key leads to the variants, which extend the key."""

    def bind(
        self, request: QueryRequest, reads: ReadSession, store: InlineStore, run: Run, last: LastChoices
    ) -> tuple[Plan, Mapping[str, Any]]:
        """Return the plan of an execution and its bind parameters; raises `QueryError`, or as the store does."""
        text = request.text
        params: Mapping[str, Any] = decode_object(request.params)
        if not request.fragment_shards:  # all nodes must derive the same fragment
            text, params = parameterize(text, params)
        if (restrictions := run.restrictions) is not None:
            params = with_auth(params, restrictions)
        key = (
            restrictions and restrictions.collections,
            text,
            _options(request),
            request.transaction is None,
            run.scatter is None,
            *params,
            *map(type, params.values()),
        )
        found = self._prepared.get(key)
        if isinstance(found, PlanVariants):
            found = self._prepared.get((key, found.key(key, params)))
        if (
            isinstance(found, _PreparedStatement)
            and self._resolver.repeat(reads.context, found.resolution, enforces=restrictions is not None)
            and not (found.unsettled and self._has_settled(found, request))
        ):
            plan = found.plan
            store.resolved = {**found.collections}
            for number, detail in plan.warnings:
                run.advise(number, detail)
        else:
            store.resolved = {}
            plan = self._prepare(key, _statement(request, text, params, run), reads, store, run)
        if plan.alternatives is not None:
            plan = cheapest_plan(plan, _statement(request, text, params, run), run, last)
        plan.configure(run)
        return plan, params

    def _prepare(
        self, key: tuple[Any, ...], statement: Statement, reads: ReadSession, store: InlineStore, run: Run
    ) -> Plan:
        plan, variants = default_plan(statement, run)
        ids = {(one.namespace, one.name): one.id for one in plan.collections.values() if one is not None}
        # Only planning checks the right to a graph without collections, adds a graph to the read set, and notes a
        # collection outside the slot.
        if (plan.graphs and (run.recorder or not ids)) or not all(map(reads.covers, ids.values())):
            return plan
        current = self._gateway.catalog_sync.catalog
        resolution = Resolution(run.store.namespace, ids, current.generation, reads.context.min_version)
        collections = [current.by_id[number] for number in ids.values()]
        unsettled = list(filter(is_unsettled, collections))
        whole = {name: store.resolved.get(name, one) for name, one in plan.collections.items()}
        if variants is not ONE_VARIANT:
            self._prepared[key] = variants
            key = key, variants.key(key, statement.params)
        self._prepared[key] = _PreparedStatement(plan, whole, resolution, unsettled)
        return plan

    def _has_settled(self, prepared: _PreparedStatement, request: QueryRequest) -> bool:
        """Keep the checks of rows going; return whether one has changed a collection as queries know it."""
        for one in prepared.unsettled:
            self._gateway.schemas.check_conformance_soon(one)
            if query_collection(one, finds_rows=not request.fragment_shards) != prepared.collections[one.name]:
                return True
        return False


def text_max(request: QueryRequest) -> int:
    """Return the length up to which a text is prepared."""
    return SCRIPT_CHARACTERS_MAX if request.is_script else TEXT_MAX


def _statement(request: QueryRequest, text: str, params: Mapping[str, Any], run: Run) -> Statement:
    if len(text) > text_max(request):
        raise NeedsWorker
    return Statement(
        text,
        params,
        full_count=request.full_count,
        fail_on_warning=request.fail_on_warning,
        rules=request.rules,
        is_fragment=bool(request.fragment_shards),
        is_snapshot=request.is_snapshot,
        is_inline=True,
        scatters=run.scatter is not None,
        is_script=request.is_script,
        transaction=request.transaction,
    )
