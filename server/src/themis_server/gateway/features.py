"""Feature gates: writes that are allowed only once every node runs a release that understands them.

During a rolling upgrade an older replica would ignore the new part of a write and diverge; see
docs/internals/versions.md.
"""

from __future__ import annotations

from enum import Enum
from typing import Final

from themis_server.errors import not_ready
from themis_server.metadata import releases
from themis_server.metadata.topology import Topology

_UPGRADE_S: Final = 60
"""Retry-After during an upgrade: long enough that clients fail instead of waiting."""


class Feature(Enum):
    """A gated feature: its description, and the release that introduced it."""

    NAMES = "names of entities", "0.2"
    ATOMIC = "atomic writes", "0.2"
    INDEXES = "indexes", "0.3"
    POINTS = "points of time series", "0.3"
    SCHEMAS = "schemas of collections", "0.3"
    CHANGE_FEED = "change feeds", "0.4"
    CHANGE_IMAGES = "change images", "0.5"
    POSITION_SUFFIXES = "feed positions with suffixes", "0.5"
    SCHEMA_SYNTAX = "schemas with references by $id, or with lookarounds and other ECMA-262 syntax in patterns", "0.4"
    SNAPSHOTS = "snapshot reads and backups", "0.4"
    SNAPSHOT_DEFAULT = "namespaces whose query_consistency is snapshot", "0.6"
    RECORDS = "queries with an Idempotency-Key or the option exclusive", "0.4"
    FOREIGN_KEYS = "foreign keys and graphs with integrity", "0.4"
    PATCHED_NULLS = "patches that store null", "0.5"
    NULL_REMOVES = "schemas with x-null-removes", "0.6"
    HASHED_ROW_KEYS = "references to rows whose primary key is not a valid name", "0.5"
    LARGE_CASCADES = "deletes whose cascades exceed one transaction", "0.5"
    TRANSACTIONS = "transactions", "0.4"
    PROBES = "index reads with one request to each node", "0.5"
    TRANSACTION_MODES = "modes of transactions", "0.5"
    AUTO_TRANSACTION_MODE = "transactions with the mode auto", "0.6"
    TRANSACTION_QUERIES = "queries in transactions, and read-only transactions", "0.5"
    VALIDATED_UPSERTS = "UPSERTs that insert once without a unique index", "0.6"
    QUERY_TOKENS = "tokens for a saved query", "0.6"
    SCRIPTS = "scripts", "0.6"
    DOCUMENT_OPERATIONS = "find, update, delete_where and sequences", "0.5"
    ARRAY_OPERATORS = "projection mappings, and update_where with pull conditions or push modifiers", "0.6"
    SORTED_RUNS = "bulk loads by sorted runs", "0.6"
    JOBS = "jobs", "0.6"
    DETACHED_QUERIES = "detached queries", "0.5"
    GLOBAL_INDEXES = "global indexes", "0.5"
    COMPUTED_INDEXES = "expression indexes, partial indexes and indexes on _key", "0.5"
    UNIQUE_INDEXES = "unique indexes", "0.4"
    RESHARDING = "new shards and rebalancing", "0.4"
    ACCESS = "users and access control", "0.4"
    EMAIL_USER_NAMES = "e-mail addresses as user names", "0.5"
    QUOTAS = "quotas", "0.4"
    AUDIT = "reads of the audit log", "0.4"
    SEARCH_INDEXES = "indexes of type vector and fulltext", "0.4"
    DEFERRED_ITEMS = "idempotency records of deferred and invalid batch items", "0.5"
    TRUNCATE_AND_RENAME = "truncate and rename", "0.5"
    COLOCATION = "colocated namespaces", "0.5"
    COLOCATED_KEYS = "idempotency records of queries in the shard of their namespace", "0.6"
    METADATA_OVERFLOW = "metadata changes above etcd's request size", "0.6"
    CHANGE_MARKER = "catalog barriers that read one key", "0.5"
    COMPLETE_BACKUPS = "backups of users and of dropped collections", "0.5"
    RETAINED_TRUNCATES = "backups of truncated and overwritten collections", "0.6"


def is_enabled(feature: Feature, topology: Topology) -> bool:
    """Whether a feature can be used."""
    return releases.at_least(topology.release, feature.value[1])


def require(feature: Feature, topology: Topology) -> None:
    """Make sure that a feature can be used.

    Raises:
        ThemisServerError: not_ready, which names the nodes that have to be upgraded first.
    """
    if is_enabled(feature, topology):
        return
    what, release = feature.value
    older = [
        f"{node.node_id} runs {node.version}" for node in topology.nodes if not releases.at_least(node.version, release)
    ]
    why = ", ".join(older) if older else "the last one has just restarted"
    raise not_ready(
        f"{what} can be used when all nodes have release {release}: {why}", retry_after_s=_UPGRADE_S if older else 1
    )
