"""Builds the jobs whose steps the leaders of shards take, and runs those steps under admission control."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import Final, NamedTuple

from themis_server.admission.background import as_background
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.maintenance.index_builds import IndexBuildResumer, SearchBuilds
from themis_server.maintenance.validations import ValidationResumer
from themis_server.node.wiring.components import Components
from themis_server.shard.background.index_build import IndexBuilder
from themis_server.shard.background.schema_validation import SchemaScanner

_SCAN_PAUSE_MIN_S: Final = 0.002
"""Admission control decides on longer pauses."""
_EVERY_S: Final = 0.2
_PAUSE_MAX_S: Final = 0.085
"""A step takes about 5 ms of CPU time. Under heavy writes it spends much longer in the queue, which is no work."""


class ShardJobs(NamedTuple):
    """The index builds, and the background tasks by name."""

    builds: IndexBuildResumer
    tasks: Mapping[str, Callable[[], Awaitable[None]]]


def build_shard_jobs(
    components: Components, gateway: Gateway, changes: CatalogChanges, searches: SearchBuilds
) -> ShardJobs:
    """Build and register index builds and validations."""
    routing, catalog, clock = gateway.routing, components.catalog, components.clock
    indexing = IndexBuilder(routing.replicas, catalog, components.step_sizes)
    schemas = SchemaScanner(routing.replicas, catalog)
    builds = IndexBuildResumer(gateway, indexing, searches, changes.remove_dropped, clock)
    gateway.jobs.register(builds)
    gateway.jobs.register(ValidationResumer(gateway, schemas))

    async def validate_schemas() -> None:
        try:
            await _validate(lambda: schemas.run_once(clock.monotonic_s()), routing)
        finally:
            schemas.cancel()

    return ShardJobs(
        builds,
        {
            "indexing": partial(_build_indexes, indexing, routing),
            "schema-validation": validate_schemas,
            "foreign-key-validation": partial(_validate, gateway.references.run_once, routing),
        },
    )


async def _validate(run_once: Callable[[], Awaitable[bool]], routing: Routing) -> None:
    """Run validation steps until canceled."""
    while True:
        pacer = routing.pacer("validation", ())
        with as_background():
            while await run_once():
                await pacer.pause(_SCAN_PAUSE_MIN_S, _PAUSE_MAX_S)
        await asyncio.sleep(_EVERY_S)


async def _build_indexes(indexing: IndexBuilder, routing: Routing) -> None:
    """Run index build steps until canceled."""
    groups: set[int] = set()
    while True:
        pacer = routing.pacer("index_build", groups)
        has_worked = True
        while has_worked:
            has_worked, replicas = False, routing.replicas.by_shard.values()
            async for group in indexing.steps():
                has_worked = True
                groups.add(group)
                led = max(sum([replica.view.is_leader for replica in replicas]), 1)
                await pacer.pause(at_most_s=_PAUSE_MAX_S * len(replicas) / led)  # it applies others' steps too
        groups.clear()
        await asyncio.sleep(_EVERY_S)
