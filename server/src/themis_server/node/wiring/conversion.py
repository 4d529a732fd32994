"""Builds the components that convert namespaces."""

from __future__ import annotations

from typing import NamedTuple

from themis_server.api.handlers.conversion import ConversionHandlers
from themis_server.conversion.converter import Converter
from themis_server.conversion.drain import Drain
from themis_server.conversion.records import ConversionRecords
from themis_server.conversion.resumer import ConversionResumer
from themis_server.coordinator.query_manager import QueryManager
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.shards.index_progress import SearchStatus
from themis_server.maintenance.min_version import MinVersion
from themis_server.node.wiring.components import Components


class Conversions(NamedTuple):
    """The HTTP handlers, the peer methods and the minimum version."""

    handlers: ConversionHandlers
    drain: Drain
    versions: MinVersion


def build_conversions(
    components: Components,
    gateway: Gateway,
    changes: CatalogChanges,
    queries: QueryManager,
    search_status: SearchStatus,
) -> Conversions:
    """Build and connect them."""
    config, clock = components.config, components.clock

    def queries_in(namespace: str) -> set[str]:
        return {query.query_id for query in queries.running() if query.namespace == namespace}

    records = ConversionRecords(components.catalog, components.metadata_store, gateway.placement, clock)
    versions = MinVersion(components.shards, components.topology_manager.change)
    drain = Drain(gateway, components.node_calls, queries_in)
    converter = Converter(gateway, changes, records, versions, drain, search_status, clock)
    gateway.jobs.register(ConversionResumer(components.catalog, converter, records))
    return Conversions(
        ConversionHandlers(gateway, changes, records, strict_json=config.limits.strict_json),
        drain,
        versions,
    )
