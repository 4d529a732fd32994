"""The keyword options and small results of `Database` and its collections."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from enum import Enum
from typing import Any, Final, Generic, TypeAlias, TypedDict

from themis._base.document_type import DocumentT
from themis._base.write_info import OnWrite
from themis._core.options import Consistency
from themis._flows.arguments import keys_of
from themis._flows.entities import WriteResult
from themis._flows.keys import EntityKey
from themis._generated.models import ChangeType, EdgeDirection, IndexScope, IndexType, TimeUnit, VectorMetric
from themis.errors import ConfigurationError

__all__ = ["DocumentMatch", "DocumentPath", "PendingWrite", "WriteReceipt"]


class Unconditional(Enum):
    """The default of `if_match`, so that a missing `_rev` is not mistaken for it."""

    UNCONDITIONAL = "unconditional"


UNCONDITIONAL: Final = Unconditional.UNCONDITIONAL
Condition: TypeAlias = str | int | Unconditional | None
"""The `_rev` that a document must have. None is an error; it is listed so that an optional field can be passed."""


# Results are dataclasses, because web frameworks can return those as JSON.
@dataclass(frozen=True)
class WriteReceipt(Generic[DocumentT]):
    """The result of `insert`, `put` and `patch`.

    Attributes:
        key: The document's `_key`.
        rev: Its new `_rev`.
        created: Whether it is new.
        write_id: The id of the write in the history, by which an admin can undo it; None if not reported.
        undoable: Whether the history has it.
        document: With `return_document`, the stored document, unless the caller may not read it.
    """

    key: str
    rev: str
    created: bool
    write_id: str | None = field(default=None, compare=False)
    undoable: bool = field(default=False, compare=False)
    document: DocumentT | None = None


@dataclass(frozen=True)
class PendingWrite(Generic[DocumentT]):
    """The result of a write in a transaction, which has no revision before the commit.

    Attributes:
        key: The document's `_key`.
        document: With `return_document`, the document that the commit will store.
    """

    key: str
    document: DocumentT | None = None


@dataclass(frozen=True)
class DocumentMatch(Generic[DocumentT]):
    """A result of `vector_search`.

    Attributes:
        key: The document's `_key`.
        score: Its similarity; higher is nearer.
        doc: The document, as `get` returns it.
    """

    key: str
    score: float
    doc: DocumentT


@dataclass(frozen=True, slots=True)
class DocumentPath:
    """A result of `graph_paths`.

    Attributes:
        nodes: The IDs of the vertices, such as `airports/JFK`, from the start to the target.
        edges: The IDs of the edges between them.
        weight: The total weight of the edges; without the option `weight`, their number.
    """

    nodes: list[str]
    edges: list[str]
    weight: float


class ReadSettings(TypedDict, total=False):
    """Options of a read; by default those of `connect`.

    Attributes:
        timeout: Seconds for the call, including retries.
        consistency: The consistency level.
        max_lag_ms: With bounded consistency, the maximum replica lag.
    """

    timeout: float | None
    consistency: Consistency | None
    max_lag_ms: int | None


class QuerySettings(ReadSettings, total=False):
    """Options of a query, as `ThemisClient.with_options` describes them.

    Attributes:
        idempotency_key: Makes a repeat of the call write nothing twice. By default one is generated, to cover retries.
        on_write: Called with the `WriteInfo` of a query that has written.
        batch_size: The maximum rows per response.
        query_id: An ID by which `stop_query` can stop it.
        full_count: Whether to count the rows before the last LIMIT.
        count: Whether to count all rows before returning the first.
        profile: Whether to measure each step.
        stream: Whether rows are computed as they are fetched.
        max_runtime_ms: Its time limit.
        memory_limit: Its memory limit in bytes.
        atomic: Whether it runs as a serializable transaction.
        in_batches: Whether a large write commits batch by batch.
        fail_on_warning: Whether a warning fails it.
        max_warning_count: The maximum number of warnings reported.
        cache: Whether to use the result cache.
        idle_ttl_s: When an idle cursor expires.
        optimizer_rules: The rules to disable (`-name`) or enable (`+name`).
    """

    idempotency_key: str | None
    on_write: OnWrite
    batch_size: int
    query_id: str
    full_count: bool
    count: bool
    profile: bool
    stream: bool
    max_runtime_ms: int
    memory_limit: int
    atomic: bool
    in_batches: bool
    fail_on_warning: bool
    max_warning_count: int
    cache: bool
    idle_ttl_s: int
    optimizer_rules: Sequence[str]


class FeedSettings(TypedDict, total=False):
    """Options of a change feed, as `ThemisClient.changes` describes them.

    Attributes:
        since: "start", "now", a time, or a saved position.
        types: Only changes of these types.
        key_prefix: Only keys that begin with this.
        filter: A condition on the document.
        follow: Whether to wait for further changes.
        timeout: Seconds to keep reconnecting while no node answers.
    """

    since: str | datetime
    types: Sequence[ChangeType] | None
    key_prefix: str | None
    filter: Mapping[str, Any] | None
    follow: bool
    timeout: float | None


class IndexSettings(TypedDict, total=False):
    """Options of an index, as `ThemisClient.create_index` describes them.

    Attributes:
        name: Its name.
        type: Its type.
        unique: Whether no two documents may have the same values.
        sparse: Whether to omit documents with a null or missing field.
        expire_after_s: For type `ttl`, the lifetime of a document.
        stored: Further attributes to keep in the entries.
        dimensions: For type `vector`, the length of each vector.
        analyzer: For type `fulltext`, the analyzer.
        scope: Whether it is local or global.
        where: The AQL condition of a partial index.
        expressions: Whether a field may be an AQL expression.
        timeout: Seconds for the call, including retries.
    """

    name: str
    type: IndexType
    unique: bool
    sparse: bool
    expire_after_s: int
    stored: list[str]
    dimensions: int
    analyzer: str
    scope: IndexScope
    where: str
    expressions: bool
    timeout: float | None


class VectorSettings(TypedDict, total=False):
    """Options of a vector search, as `ThemisClient.vector_search` describes them.

    Attributes:
        attribute: The attribute that has the vectors.
        metric: The similarity metric.
        recall: The target mean recall; 1 is exact.
        text: The full-text query of a hybrid search.
        text_attribute: The attribute to search for it.
        text_attributes: Several such attributes.
        analyzer: The full-text analyzer.
        timeout: Seconds for the call, including retries.
    """

    attribute: str
    metric: VectorMetric
    recall: float
    text: str
    text_attribute: str
    text_attributes: list[str]
    analyzer: str
    timeout: float | None


class TraversalSettings(TypedDict, total=False):
    """Options of a traversal, as `ThemisClient.graph_traverse` describes them.

    Attributes:
        min_depth: The minimum depth in edges.
        direction: How edges are followed.
        limit: The maximum number of vertices.
        timeout: Seconds for the call, including retries.
    """

    min_depth: int
    direction: EdgeDirection
    limit: int
    timeout: float | None


class PathSettings(TypedDict, total=False):
    """Options of a path search, as `ThemisClient.graph_paths` describes them.

    Attributes:
        k: The maximum number of paths.
        weight: The edge attribute whose sum is minimized.
        direction: How edges are followed.
        timeout: Seconds for the call, including retries.
    """

    k: int
    weight: str
    direction: EdgeDirection
    timeout: float | None


class PointSettings(TypedDict, total=False):
    """Options of a time series query, as `ThemisClient.query_points` describes them.

    Attributes:
        tags: The tags that series must have.
        start: The inclusive start.
        end: The exclusive end.
        fields: The fields to return.
        every: The window length, such as `5m`.
        aggregates: The aggregates per field and window.
        fill: The value of empty windows.
        by: The tags to group series by.
        zone: The time zone that windows align to.
        unit: The unit of numeric times.
        timeout: Seconds for the call, including retries.
    """

    tags: dict[str, Any]
    start: Any
    end: Any
    fields: list[str]
    every: str
    aggregates: list[str]
    fill: Any
    by: list[str]
    zone: str
    unit: TimeUnit
    timeout: float | None


def receipt_of(result: WriteResult, document: Any = None) -> WriteReceipt[Any]:
    """Convert the result of a write."""
    return WriteReceipt(
        result.key, str(result.version), bool(result.created), result.write_id, result.undoable, document
    )


def revision_of(if_match: Condition) -> str | int | None:
    """Return the required revision, if there is one. Raises ConfigurationError."""
    if if_match is None:
        raise ConfigurationError("if_match is None: pass a document's _rev, or leave it out to write unconditionally")
    return None if isinstance(if_match, Unconditional) else if_match


def key_list(keys: Iterable[EntityKey], method_for_filters: str) -> list[EntityKey]:
    """List the keys of a bulk call. Raises ConfigurationError for a filter, whose paths would pass for keys."""
    if isinstance(keys, Mapping):
        raise ConfigurationError(f"a list of keys is expected, not a mapping: for a filter, call {method_for_filters}")
    return keys_of(keys)


def client_options(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return `QuerySettings` as the arguments of `ThemisClient.with_options`. Raises TypeError."""
    if unknown := sorted(settings.keys() - QuerySettings.__optional_keys__):
        raise TypeError(f"unknown option {unknown[0]!r}: pass bind parameters as a mapping, after the query")
    return {"query_idempotency_key" if name == "idempotency_key" else name: each for name, each in settings.items()}
