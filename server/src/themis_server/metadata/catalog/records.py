"""The stored records of namespaces, collections and indexes; `catalog` lists their keys."""

from __future__ import annotations

from enum import StrEnum
from typing import Any, Literal, NamedTuple, TypeAlias, TypeVar

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.indexes.vector.admission import VectorAttribute
from themis_server.schema.backfill import AttributeBackfill
from themis_server.storage.placement import slot_of

PERSISTENT = "persistent"
GEO = "geo"
"""The type name of a geospatial index."""
VECTOR = "vector"
FULLTEXT = "fulltext"
_DAY_MS = 86_400_000

_Place = TypeVar("_Place")


class NamespaceOptions(msgspec.Struct, frozen=True):
    """The configurable options of a namespace."""

    auto_create_collections: bool = True
    managed: bool | msgspec.UnsetType = msgspec.UNSET
    """Whether collections must be declared. While it is unset, applying a schema file turns it on."""


class CollectionOptions(msgspec.Struct, frozen=True):
    """The configurable options of a collection."""

    description: str = ""
    cache_max_age_s: int = 0
    change_feed: bool = True
    points_retention_days: int = 0
    """Time-series points expire after this many days; 0 keeps them forever."""
    change_images: bool = False
    history: bool = True

    def check(self, model: str) -> None:
        """Raise invalid_body unless a collection of a model can have them."""
        if self.change_images and model == "timeseries":
            raise ThemisServerError(ErrorCode.INVALID_BODY, "time series have no change feed; leave out change_images")
        if self.change_images and not self.change_feed:
            detail = "change_images needs the option change_feed; turn both on, or both off"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail)


class Quota(msgspec.Struct, frozen=True, omit_defaults=True):
    """The limits of a namespace; None is unlimited."""

    stored_bytes: int | None = None
    collections: int | None = None
    requests_per_s: int | None = None
    concurrent_queries: int | None = None


ConversionState: TypeAlias = Literal["copying", "indexing", "publishing", "canceling", "done", "failed", "canceled"]


class Conversion(msgspec.Struct, frozen=True, omit_defaults=True):
    """A change of a namespace's placement (see `conversion`)."""

    state: ConversionState
    slot: int | None
    """Where the namespace goes; None if it becomes hashed."""
    started_ms: int
    ended_ms: int = 0
    entities: int = 0
    """How many were copied, once all are."""
    error: str = ""
    min_version: int = 0
    """While publishing: a shard with this version has its part of the copies."""
    obsolete: tuple[int, ...] = ()
    """While publishing: the collection ids to drop."""

    @property
    def is_active(self) -> bool:
        """Whether it has not ended, so that the namespace is read-only."""
        return self.state not in ("done", "failed", "canceled")


class NamespaceRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """A namespace as stored."""

    options: NamespaceOptions
    created_ms: int
    """Part of its identity, so it never changes."""
    quota: Quota | None = None
    slot: int | None = None
    """If it is colocated: where its new collections go (see `storage.placement`)."""
    conversion: Conversion | None = None
    """The current or last one."""
    colocates_keys: bool = False
    """Whether `slot` has the idempotency records of its queries. Release 0.5 places them by the hash of the key."""
    former_slots: tuple[tuple[int | None, int], ...] = ()
    """Its slots before conversions and restores, each with the time (Unix ms) until which it may have such records."""

    def moved_to(self, slot: int | None, now_ms: int, retention_ms: int) -> NamespaceRecord:
        """Return it with another slot. The present one keeps its idempotency records for their retention."""
        former = unexpired(self.former_slots, now_ms)
        return msgspec.structs.replace(self, slot=slot, former_slots=(*former, (self.slot, now_ms + retention_ms)))


def unexpired(former: tuple[tuple[_Place, int], ...], now_ms: int) -> list[tuple[_Place, int]]:
    """Return the former places of idempotency keys that are worth keeping: the last one whatever the clock says."""
    return [*[(place, until_ms) for place, until_ms in former[:-1] if now_ms < until_ms], *former[-1:]]


class NamespaceId(NamedTuple):
    """Tells a namespace from earlier and later ones of its name. A restored namespace has the id that it had."""

    name: str
    created_ms: int
    """0 if no namespace has the name."""


class Namespace(NamedTuple):
    """A cached namespace; `revision` is used for compare-and-swap."""

    name: str
    record: NamespaceRecord
    revision: int


class FormerIds(msgspec.Struct, frozen=True):
    """What a collection keeps of the conversions that gave it new ids."""

    first_id: int
    min_version: int
    """A replica with a lower version may lack some of its entities."""
    former: tuple[tuple[int, int], ...]
    """Its recent ids, each with the Unix time in ms until which idempotency keys are looked up under it."""


class ChangeLog(msgspec.Struct, frozen=True, omit_defaults=True):
    """The hidden collection to which the writers of a collection append its change images."""

    id: int
    start: bytes | None = None
    """The offset after which it has every write; None until it is active."""
    events_until: int = 0
    """The writes that do not follow `start` have change events up to this version."""
    recovery: str = ""
    """The id of the recovery plan after which it replaced an earlier log."""


class CascadeRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """An unfinished delete of a document whose cascades exceed one transaction."""

    uuid: bytes
    id: str
    version: int
    """That of the document when its delete was requested. It identifies the delete to retries."""
    started_ms: int
    expect: tuple[int, ...] | None = None
    """The precondition of the request."""
    owner: str = ""
    """The node that runs it; empty after a restore."""
    is_decided: bool = False
    """Whether it has passed its checks, and so must be finished."""
    documents: int = 0
    delay: str = ""
    renewals: int = 0
    """The progress and the lease as release 0.5 stored them. The record of the job has them now."""
    is_canceled: bool = False
    """It excludes the decision."""
    write_id: bytes = b""
    began_ms: int = 0
    """These two keep its writes together with those of its request, in the history."""

    def for_backup(self) -> CascadeRecord:
        """Return it without what changes while it runs."""
        return msgspec.structs.replace(self, owner="", documents=0, delay="", renewals=0)


class PendingFence(msgspec.Struct, frozen=True, omit_defaults=True):
    """A truncate or rename that some shard may not enforce yet (see `gateway.resolution.pending_fences`)."""

    replaced: tuple[int, ...] = ()
    """After a truncate: the collection's old id, and then its hidden ones."""
    is_retained: bool = False
    """Whether their data stays, for an undo or a backup. A restore that overwrites then leaves a fence too."""
    is_held: bool = False
    """Whether an undo is about to drop the collection unless it is written, so that others wait for a moment."""


class DownsamplingRule(msgspec.Struct, frozen=True, omit_defaults=True):
    """Keeps the collection that has it up to date with aggregates of another (see `maintenance.downsampling`)."""

    source: str
    every: str
    aggregates: tuple[str, ...]
    by: tuple[str, ...] | None
    zone: str
    interval_s: int
    created_ms: int
    recovery: str = ""
    """The plan of the last recovery from quorum loss, which may have lost some of what the rule had written."""


class CollectionRecord(msgspec.Struct, frozen=True, omit_defaults=True):
    """A collection as stored."""

    id: int
    model: str
    options: CollectionOptions
    created_ms: int
    points_expired_ms: int | None = None
    """The latest cutoff up to which an earlier retention setting may have removed points."""
    staged_for: str = ""
    """While a restore, an import or a schema change fills the collection: the name that it will get."""
    replaces: int = 0
    """While a conversion fills it: the id of the original. No name resolves to it yet."""
    converted: FormerIds | None = None
    change_log: ChangeLog | None = None
    cascades: tuple[CascadeRecord, ...] = ()
    is_truncated: bool = False
    """Whether a truncate has ever changed its id."""
    pending_fence: PendingFence | None = None
    downsampling: DownsamplingRule | None = None
    window_moves: bytes = b""
    """Where downsampling has written the windows of edited series (see `gateway.series.retagging`)."""
    backup_ms: int = 0
    """If it was restored: the time of its backup."""
    restored_ms: int = 0

    def with_options(self, options: CollectionOptions, now_ms: int) -> CollectionRecord:
        """Return it with other options. Without change_images it has no change log."""
        expired_ms = self.points_expired_ms
        if days := self.options.points_retention_days:
            cutoff_ms = now_ms - days * _DAY_MS
            expired_ms = cutoff_ms if expired_ms is None else max(expired_ms, cutoff_ms)
        log = self.change_log if options.change_images else None
        return msgspec.structs.replace(self, options=options, points_expired_ms=expired_ms, change_log=log)


class Uniqueness(StrEnum):
    """The state of a unique index (see `maintenance.routed_indexes`)."""

    RELEASING = "releasing"
    """Writers release claims, but make none."""
    LOADING = "loading"
    """Writers ignore the claims, which are loaded in bulk. A small collection skips this state and the next."""
    PURGING = "purging"
    """Writers release claims, and the builder deletes those that may be stale."""
    CLAIMING = "claiming"
    """Writers claim new values, and the builder claims the existing ones."""
    HOLDS = "holds"
    FAILED = "failed"
    """The index has no entries and no claims, and enforces nothing."""


class CopyState(StrEnum):
    """The state of the copies of a global index (see `gateway.transactions.global_indexes`)."""

    DELETE_ONLY = "delete_only"
    """Writers delete the copies of the documents that they change, and make none."""
    LOADING = "loading"
    PURGING = "purging"
    """Both as in `Uniqueness`."""
    BACKFILL = "backfill"
    """Writers maintain copies, and the builder copies the existing documents."""
    READY = "ready"


class Duplicate(msgspec.Struct, frozen=True):
    """A value of each field of an index, and the keys of documents that share them."""

    values: list[Any]
    keys: list[str]


class BuildFailure(msgspec.Struct, frozen=True):
    """Why a unique index could not be built: the parts of an error, and some duplicates."""

    code: str
    detail: str
    fields: dict[str, Any]
    duplicates: list[Duplicate]


class IndexRecord(msgspec.Struct, frozen=True):
    """An index as stored. Its number is never reused within the collection."""

    number: int
    name: str
    type: str
    fields: tuple[str, ...]
    sparse: bool
    created_ms: int
    expire_after_s: int = 0
    stored: tuple[str, ...] = ()
    uniqueness: Uniqueness | None = None
    """None unless the index is unique."""
    claims: int = 0
    """The collection id of a unique index's claims; 0 if it has none."""
    failure: BuildFailure | None = None
    dimensions: int = 0
    analyzer: str = ""
    recovery: str = ""
    """The id of the recovery plan after which its claims and copies were last rebuilt."""
    violation: BuildFailure | None = None
    """The duplicates that a rebuild found, or the unusable vectors. Unlike a failed index, it rejects new ones."""
    is_global: bool = False
    copies: int = 0
    """The collection id of a global index's copies; 0 if it has none, as in a colocated namespace."""
    copy_state: CopyState | None = None
    where: str = ""
    inputs: tuple[str, ...] = ()
    """See `Index`."""
    is_staged: bool = False
    """Whether a schema change has yet to publish it. Writers maintain it, and only that change builds it."""
    backfill: AttributeBackfill | None = None
    """Until that has ended, the claims of a unique index are those of the documents as they will be."""
    is_implicit: bool = False
    """Whether nobody has declared it: it serves the primary key (see `key_index`)."""
    is_legacy: bool = True
    """See `Index`."""
    predecessor: int = 0
    """The number of the legacy index that it replaces, or has replaced."""
    stays_legacy: bool = False
    """Whether its successor has failed, because some of its values are duplicates in today's format."""
    is_checked: bool = True
    """False until the documents that are older than a vector index have been checked against it."""
    checks_days: bool = False
    """See `Index`."""

    @property
    def hidden_ids(self) -> list[int]:
        """The collection ids of its claims and copies."""
        return [number for number in (self.claims, self.copies) if number]

    @property
    def is_built(self) -> bool:
        """Whether its claims and copies are complete, if it has any."""
        return self.uniqueness in (None, Uniqueness.HOLDS) and self.copy_state in (None, CopyState.READY)

    @property
    def routes(self) -> list[IndexRoute]:
        """How queries can use it without reading every shard. A duplicate has no claim."""
        if self.is_staged:
            return []
        routes = [IndexRoute(self.index, is_unique=False)] if self.copy_state == CopyState.READY else []
        is_exact = self.uniqueness == Uniqueness.HOLDS and self.violation is None and self.backfill is None
        if is_exact and slot_of(self.claims) is None:
            routes.append(IndexRoute(self.index, is_unique=True))
        return routes

    @property
    def is_claiming(self) -> bool:
        """Whether writers claim new values. Until then, a claim may be stale."""
        return self.uniqueness in (Uniqueness.CLAIMING, Uniqueness.HOLDS)

    @property
    def is_rebuilding(self) -> bool:
        """Whether writers rely on its uniqueness, but its claims are incomplete."""
        return bool(self.recovery) and self.uniqueness not in (None, Uniqueness.HOLDS)

    @property
    def is_search(self) -> bool:
        """Whether it is a vector or full-text index. Those have no entries in the shards: each node derives them."""
        return self.type in (VECTOR, FULLTEXT)

    @property
    def vector_attribute(self) -> VectorAttribute:
        """What a vector index covers."""
        return VectorAttribute(self.name, self.fields[0], self.dimensions)

    @property
    def index(self) -> Index:
        """The index definition used by shards and queries."""
        described = self.number, self.fields, self.sparse, self.name, self.type == GEO, self.stored
        return Index(*described, self.where, self.inputs, self.is_legacy, self.checks_days)


class IndexesRecord(msgspec.Struct, frozen=True):
    """The indexes of a collection as stored, and the number for the next one."""

    next_number: int = 1
    indexes: tuple[IndexRecord, ...] = ()
    key_fields: tuple[str, ...] = ()
    """The attributes of the primary key, if some index must begin with them."""
    successor: IndexRecord | None = None
    """The index that is being built to replace a legacy one. Only writers and its build know of it."""

    @property
    def maintained(self) -> tuple[IndexRecord, ...]:
        """The indexes, and the successor unless its predecessor is gone."""
        if self.successor is not None and any([one.number == self.successor.predecessor for one in self.indexes]):
            return *self.indexes, self.successor
        return self.indexes

    def published(self) -> IndexesRecord:
        """Return it without the staged indexes."""
        return msgspec.structs.replace(self, indexes=tuple([index for index in self.indexes if not index.is_staged]))


class Indexes(NamedTuple):
    """The cached indexes of a collection."""

    record: IndexesRecord
    revision: int
