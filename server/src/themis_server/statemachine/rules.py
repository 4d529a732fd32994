"""Rules versions: which behavior of the state machine applies to a shard's log entries.

Replicas running different releases must apply the same log to the same bytes. A change in behavior therefore takes
effect in a shard only from its `ActivateRules` entry on, which the leader proposes once all nodes support that version.
The active version is part of the replicated state. Older versions stay implemented, because the tail of a log may still
need them.

0  release 0.1
1  release 0.2
   - entities have names; a command may be atomic, and may check entities that it does not write
   - versions ignore a clock past 2091, and recover if such a clock has already advanced them
   - every change has an event, even without a change feed; a drop has an event and a version
   - collection statistics include the version of the last write and the total size
   - the shard owns hash ranges and rejects other keys
   - the shard stores the catalog names of its collections
   - idempotency records list the entities that they refer to
   - a patch preserves the members that it does not name, byte for byte
2  release 0.3
   - collections have indexes and schemas
   - time series have points
3  release 0.4
   - the event of a delete has the entity's name
   - geo indexes cover clockwise polygons and geometry collections; indexes on a geometry are rebuilt
   - an idempotency record may have a value, which is set by compare-and-swap
   - a batch has one idempotency record in a shard, with an outcome for each position
   - transactions: write intents, locks, transaction records and write fences
   - range moves
4  release 0.5
   - collections placed by prefix or by slot (see `storage.placement`); every write to one is checked for ownership
   - write fences also apply to points
   - a put may have `merged_with`
   - transactions validate and lock the reads of their queries, and make reservations
   - transactions append to change logs
   - claims and copies have a version vector (see `index_dependencies`)
   - the source of a move keeps a manifest of the range, and purges by it (see `move_manifest`)
   - indexes may have expressions, a predicate, and the field `_key`
5  release 0.6
   - idempotency records belong to pools, each with its own limit (see `record_pools`)
   - write fences also apply to the collections that a transaction has read
   - an intent can announce the writes of a commit, which discards it
   - sorted runs are ingested (see `ingestion`)
6  release 0.8
   - an index that is not legacy tells long decimals apart, and its expressions calculate exactly
   - such an index holds and compares times by their `time_key`, and its `DATE_DIFF` follows the calendar
   - idempotency records expire by elapsed time (see `MachineState.clock_ms`)
   - collections have the version vector of their transactions, and every two-phase commit takes a version
   - large transactions keep their writes in rows, and are resolved in pieces (see `intent_rows`)
   - `merged_with` also holds in a collection without a schema
   - changes have records in the history (see `history`)
7  release 0.9
   - the events of a log entry share rows, and so do the listings of its single writes, whose ids have their versions
   - the history is divided into extents, and has the statements of writes
   - the idempotency records of plain writes are stored in generations (see `record_generations`)
   - a command, and an entry, replaces only so many bytes (see `storage.writes.REPLACED_BYTES_MAX`)
   - an erasure keeps the headers of records, rewrites recorded results, and leaves a mark (see `erasure`)
   - the date functions of an index with `checks_days` give null for a day that its month lacks
   - the leader expires TTL timestamps in milliseconds and finer units
"""

from __future__ import annotations

from typing import Final

FIRST: Final = 0
INDEXES: Final = 2
POINTS: Final = 2
SCHEMAS: Final = 2
NAMED_DELETES: Final = 3
GEO_SHAPES: Final = 3
RECORDS: Final = 3
BATCH_RECORDS: Final = 3
TRANSACTIONS: Final = 3
MOVES: Final = 3
PLACEMENT: Final = 4
FENCED_POINTS: Final = 4
READ_CHECKS: Final = 4
INDEX_DEPENDENCIES: Final = 4
COMPUTED_INDEXES: Final = 4
MOVE_MANIFESTS: Final = 4
RECORD_POOLS: Final = 5
FENCED_READS: Final = 5
ANNOUNCEMENTS: Final = 5
SORTED_RUNS: Final = 5
EXACT_INDEXES: Final = 6
ELAPSED_TIME: Final = 6
COMMIT_VECTORS: Final = 6
LARGE_TRANSACTIONS: Final = 6
HISTORY: Final = 6
SHARED_ROWS: Final = 7
HISTORY_EXTENTS: Final = 7
RECORD_GENERATIONS: Final = 7
BOUNDED_WRITES: Final = 7
ERASED_RECORDS: Final = 7
CHECKED_DAYS: Final = 7
FINER_TTL_UNITS: Final = 7
NEWEST: Final = 7
SINCE: Final = {1: "0.2", 2: "0.3", 3: "0.4", 4: "0.5", 5: "0.6", 6: "0.8", 7: "0.9"}
"""The release that all nodes must run before each rules version is activated."""
