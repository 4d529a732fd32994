"""A query as it was asked, and what bounds it."""

from __future__ import annotations

from dataclasses import dataclass

import msgspec

from themis_server.shard.read_guard import STRONG, Consistency


class QueryRequest(msgspec.Struct, frozen=True, kw_only=True):
    """A query, with what its caller left open filled in."""

    text: str
    params: bytes
    """The values of its parameters, as JSON."""
    namespace: str
    rows_max: int
    """How many rows an answer has at most."""
    runtime_s: float
    """How long it may work."""
    memory_bytes_max: int
    idle_ttl_s: float
    """How long its cursor waits for somebody to fetch rows."""
    query_id: str = ""
    """The id that its caller gave it, if any."""
    explain: bool = False
    """Whether its plan is wanted, and not its rows."""
    materialize: bool = False
    """Whether all rows are computed before the first are answered."""
    count: bool = False
    """Whether its caller wants to know how many rows there are."""
    full_count: bool = False
    profile: bool = False
    fail_on_warning: bool = False
    max_warning_count: int = 10
    rules: tuple[str, ...] = ()
    use_cache: bool = False
    """Whether it may be answered from memory, and its answer be kept there."""
    is_index_build: bool = False
    """Whether it is asked for the sake of the files that it makes, and not for its rows."""
    is_generated: bool = False
    """Whether the server wrote the text (`generated_queries`)."""
    consistency: Consistency = STRONG
    fragment_shards: tuple[int, ...] = ()
    """If it is the part of another query that works next to the data: the numbers of the shards that it reads."""
    idempotency_key: str | None = None


@dataclass(frozen=True, kw_only=True)
class QueryLimits:
    """What queries may take of a node."""

    running_max: int
    waiting_max: int
    cursors_max: int
    wait_s: float
    """How long a query waits for its turn."""
    batch_bytes_max: int
    """An answer ends with the row that brings it to so many bytes."""
    row_bytes_max: int
    """The largest answer that one row may make."""
    memory_total_bytes_max: int
    result_cache_bytes_max: int
    slow_s: float
