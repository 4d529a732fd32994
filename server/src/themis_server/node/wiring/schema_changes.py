"""Builds the components that set schemas and run schema changes."""

from __future__ import annotations

from themis_server.api.handlers.indexes import IndexHandlers
from themis_server.api.handlers.schema_change_request import RequestParser
from themis_server.api.handlers.schema_changes import SchemaChangeHandlers
from themis_server.api.handlers.schemas import SchemaHandlers
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.shards.index_progress import SearchStatus
from themis_server.metadata.catalog.records import NamespaceOptions
from themis_server.node.wiring.components import Components
from themis_server.schema_changes.records import ChangeRecords
from themis_server.schema_changes.resumer import SchemaChangeResumer
from themis_server.schema_changes.steps import ChangeSteps


def build_schema_handlers(
    components: Components,
    gateway: Gateway,
    changes: CatalogChanges,
    searches: SearchStatus,
    indexes: IndexHandlers,
) -> tuple[SchemaHandlers, SchemaChangeHandlers]:
    """Build and connect them."""
    config, clock = components.config, components.clock
    strict_json = config.limits.strict_json
    schemas = SchemaHandlers(gateway, changes, clock, strict_json=strict_json)
    namespace_defaults = NamespaceOptions(config.catalog.auto_create_collections)
    records = ChangeRecords(gateway, clock, namespace_defaults)
    steps = ChangeSteps(gateway, changes, records, searches, clock)
    gateway.jobs.register(SchemaChangeResumer(components.catalog, steps, records))
    parser = RequestParser(indexes, schemas, clock, strict_json=strict_json)
    return schemas, SchemaChangeHandlers(gateway, changes, records, parser)
