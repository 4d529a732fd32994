"""A query request with its options, and the node's limits on queries."""

from __future__ import annotations

import re
import secrets
from dataclasses import dataclass
from enum import IntEnum
from typing import Final

import msgspec

from themis_server.gateway.request.write_tag import WriteTag
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.writes.journal import SEED_BITS
from themis_server.security.restrictions import Restrictions
from themis_server.security.rights import NOBODY, Principal
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level, is_strong
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.worker.protocol.table_messages import WantedTable

_WRITE_KEYWORD: Final = re.compile(r"\b(?:insert|update|replace|remove|upsert)\b", re.IGNORECASE | re.ASCII)


class ReadMode(IntEnum):
    """How a strong query comes to see whole transactions (docs/internals/atomic-reads.md)."""

    OPTIMISTIC = 0
    """It reads wherever that is cheapest, and its reads are validated."""
    ONE_VIEW = 1
    """It reads one validated view of this node's replicas."""
    SNAPSHOT = 2


class QueryRequest(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A query, with defaults applied to all options. It is sent between nodes, so its names and defaults are fixed."""

    text: str
    params: bytes
    """The bind parameters, as JSON."""
    namespace: str
    rows_max: int
    """The most rows in a batch."""
    runtime_s: float
    """The limit on execution time."""
    memory_bytes_max: int
    idle_ttl_s: float
    """How long the cursor stays open without a fetch."""
    query_id: str = ""
    """The id that the client chose, if any."""
    explain: bool = False
    """Return the plan instead of the rows."""
    materialize: bool = False
    """Compute all rows before returning the first batch."""
    count: bool = False
    """Return the total number of rows."""
    full_count: bool = False
    profile: bool = False
    fail_on_warning: bool = False
    max_warning_count: int = 10
    rules: tuple[str, ...] = ()
    use_cache: bool = False
    """Whether the result cache and column files may be used."""
    is_index_build: bool = False
    """Whether it runs only to build the derived files that it reads."""
    prefer_inline: bool = False
    """Always try inline execution first. Only for texts that the server wrote."""
    consistency: Consistency = STRONG
    read_mode: ReadMode = ReadMode.OPTIMISTIC
    fractures: int = 0
    """How many of its attempts have ended as a `FracturedRead`."""
    awaited: tuple[int, ...] = ()
    """The collections in which it waits for large transactions, because an attempt has met one."""
    is_stamped: bool = False
    """For a fragment, whether its batches carry the stamps of its reads."""
    fragment_shards: tuple[int, ...] = ()
    """For a fragment of a distributed query, the numbers of the shards that it reads."""
    table_epoch: int = 0
    """For a fragment, the epoch of the shard map that gives those shards their ranges."""
    now_ms: int = 0
    """For a fragment, the value of `DATE_NOW()`."""
    bindings: tuple[tuple[tuple[str, str], int], ...] = ()
    """For a fragment, the id that its query has found for each namespace and collection name."""
    idempotency_key: str | None = None
    former_key: str | None = None
    """See `IdempotencyKey.former`."""
    key_origin: KeyOrigin = KeyOrigin.CALLER
    atomic: bool = False
    """Whether it is strictly serializable."""
    principal: Principal = NOBODY
    runtime_per_write_s: float = 0.0
    """What each document written adds to `runtime_s`."""
    validates_reads: bool = False
    """Whether a commit validates all its reads: its own, or that of its `transaction`."""
    transaction: OpenTransaction | None = None
    is_script: bool = False
    """Whether the text may have several statements. It is then also `atomic`."""
    needs_one_state: bool = False
    """Set for an atomic read without a snapshot. If one view of its namespace is not enough, it starts again in one."""
    in_batches: bool = False
    """Whether a query that exceeds a small transaction commits several, instead of one large one."""
    request_id: int = 0
    """Set by the node that runs it `in_batches`, so that it still owns its journal after it has started again."""
    advised_for: Restrictions | None = None
    """For the node's own EXPLAIN of a slow statement: those of its caller, whose policies need indexes too."""
    tables: tuple[WantedTable, ...] = ()
    """If set, it has no text, and makes the tables of a SQL statement. That is what quotas count and listings show."""
    is_sql: bool = False
    """Whether the text is SQL, which the query manager only tracks."""
    description: str = ""
    """What the history lists in place of a text that the server wrote."""

    def identified(self) -> QueryRequest:
        """Return it with a new `request_id`, if it needs one."""
        return msgspec.structs.replace(self, request_id=secrets.randbits(SEED_BITS)) if self.in_batches else self

    @property
    def is_in_read_only_transaction(self) -> bool:
        """Whether it came with its snapshot."""
        snapshot = self.consistency.snapshot
        return snapshot is not None and snapshot.catalog_revision is not None and not self.fragment_shards

    @property
    def is_read_committed(self) -> bool:
        """Whether it is a whole query whose reads neither a snapshot nor the validation of a commit makes agree."""
        return not (self.validates_reads or self.fragment_shards or self.consistency.snapshot)

    @property
    def reads_whole(self) -> bool:
        """Whether it is a strong query whose `read_mode` must keep it from seeing a part of a transaction."""
        return is_strong(self.consistency) and not (self.validates_reads or self.fragment_shards or self.explain)

    @property
    def is_snapshot(self) -> bool:
        """Whether it reads from a snapshot of all shards."""
        return self.consistency.level == Level.SNAPSHOT

    def write_tag(self) -> WriteTag:
        """Return the tag for what it may write."""
        key = self.idempotency_key
        tag = WriteTag.of(self.principal.user, key, f"{self.namespace}\n{self.text}" if key else "")
        tag.statement, tag.query = self.description, self.text
        return tag

    @property
    def may_write(self) -> bool:
        """Whether it has a write keyword, if only in a string: the rule by which the SDKs retry."""
        return not self.explain and self.transaction is None and _WRITE_KEYWORD.search(self.text) is not None


@dataclass(frozen=True, kw_only=True)
class QueryLimits:
    """The resources that queries may use on a node."""

    running_max: int
    waiting_max: int
    cursors_max: int
    wait_s: float
    """How long a query waits for admission."""
    batch_bytes_max: int
    """A batch ends with the row that takes it to this size."""
    row_bytes_max: int
    """The largest batch that a single row may cause."""
    memory_total_bytes_max: int
    result_cache_bytes_max: int
    slow_s: float
    inline_s: float
    """The CPU time of an inline time slice; 0 disables inline execution."""
    prefork: bool = True
    """Whether the fork server starts before a query needs a worker."""
