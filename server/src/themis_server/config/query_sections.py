"""The `[query]` settings. The conventions of `sections` apply."""

from __future__ import annotations

from typing import Annotated, Final

from msgspec import Meta, Struct

_KIB: Final = 1 << 10
_MIB: Final = 1 << 20
_GIB: Final = 1 << 30


class Query(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """Resource limits for queries. Each query runs in its own worker process."""

    running_max: Annotated[
        int, Meta(ge=1, le=1024, description="Maximum queries running concurrently; further ones are queued.")
    ] = 8
    waiting_max: Annotated[
        int,
        Meta(ge=0, le=100_000, description="Maximum queued queries; further ones get 429."),
    ] = 1000
    cursors_max: Annotated[
        int,
        Meta(
            ge=1,
            le=10_000,
            description=(
                "Maximum open cursors; each holds a worker process of about 15 MiB. Beyond it, a query whose "
                "result does not fit in one response gets 429."
            ),
        ),
    ] = 100
    workers_idle_max: Annotated[
        int,
        Meta(ge=0, le=1024, description="Maximum idle worker processes kept for reuse, each for 30 seconds."),
    ] = 8
    workers_idle_bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=1024 * _GIB,
            description=(
                "Memory of all idle workers together, which cache adjacency lists, decoded columns and plans. One may "
                "keep half of it."
            ),
        ),
    ] = 512 * _MIB
    prefork: Annotated[
        bool,
        Meta(
            description=(
                "Prepare for worker processes soon after the start. If false, as in the node of `connect` with a "
                "directory, new statements run in the node itself until one needs a worker."
            ),
        ),
    ] = True
    inline_max_s: Annotated[
        float,
        Meta(
            ge=0,
            le=60,
            description=(
                "The time slice: CPU time for which a query may run in the node itself, delaying other requests, "
                "before it starts again in a worker; 0 sends every query to a worker. A statement in a transaction "
                "gets three slices. One that is usually short may overrun by three more."
            ),
        ),
    ] = 0.005
    text_bytes_max: Annotated[int, Meta(ge=64, le=_MIB, description="Maximum length of the query string.")] = 64 * _KIB
    runtime_max_s: Annotated[
        float,
        Meta(
            ge=0.001,
            le=86_400,
            description=(
                "Default query timeout; options.max_runtime_ms overrides it. Time spent waiting for the client "
                "to fetch rows does not count, and a write query is not ended while it makes progress."
            ),
        ),
    ] = 30.0
    memory_bytes_max: Annotated[
        int,
        Meta(
            ge=_MIB,
            le=1024 * _GIB,
            description="Default memory limit of a query; options.memory_limit overrides it.",
        ),
    ] = 256 * _MIB
    memory_total_bytes_max: Annotated[
        int,
        Meta(
            ge=16 * _MIB,
            le=1024 * _GIB,
            description=(
                "Memory limit for all queries on the node together; beyond it the largest query is killed. At "
                "least memory_bytes_max."
            ),
        ),
    ] = _GIB
    spill_bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=65_536 * _GIB,
            description=(
                "Disk space for the temporary files of all queries on the node together: sorts, groups, joins and "
                "writes that do not fit in memory. A query that needs more fails."
            ),
        ),
    ] = 16 * _GIB
    result_cache_bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=64 * _GIB,
            description=(
                "Size of the query result cache, whose entries are reused until their source data changes; 0 "
                "disables it."
            ),
        ),
    ] = 32 * _MIB
    columns_bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=1024 * _GIB,
            description=(
                "Disk space for the column cache: columnar copies of attributes of large, repeatedly scanned "
                "collections; 0 disables it."
            ),
        ),
    ] = 256 * _MIB
    vectors_bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=1024 * _GIB,
            description=(
                "Disk space for vector indexes (3 bytes per dimension). Beyond it, undeclared ones that no search has "
                "used for an hour are deleted; 0 disables vector indexes."
            ),
        ),
    ] = 8 * _GIB
    fulltext_bytes_max: Annotated[
        int,
        Meta(
            ge=0,
            le=1024 * _GIB,
            description=(
                "Disk space for full-text indexes. Beyond it, undeclared ones that no search has used for an hour are "
                "deleted; 0 disables them, so that every search scans all documents."
            ),
        ),
    ] = 1024 * _MIB
    answer_bytes_max: Annotated[
        int,
        Meta(
            ge=_KIB,
            le=64 * _MIB,
            description="A response ends with the row that reaches this size; the rest is fetched through a cursor.",
        ),
    ] = _MIB
    slow_s: Annotated[
        float,
        Meta(ge=0, le=86_400, description="Queries that run longer are logged and listed as slow; 0 disables this."),
    ] = 1.0
