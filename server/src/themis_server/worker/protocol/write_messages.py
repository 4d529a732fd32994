"""The requests that a worker makes for a query that writes. Each docstring ends with the type of the reply."""

from __future__ import annotations

import msgspec

from themis_server.query.commit.message import Commit
from themis_server.query.commit.reads import StatementReads
from themis_server.query.store import Collection
from themis_server.storage.writes import Write


class RefreshRequest(msgspec.Struct, array_like=True, frozen=True, tag=50):
    """Make later reads include every write acknowledged so far: no value."""

    number: int


class RecordSwap(msgspec.Struct, array_like=True, frozen=True, tag=51):
    """Compare and swap the record of an idempotency key: `bytes`, its value afterwards."""

    number: int
    key: str
    fingerprint: bytes
    expected: bytes | None
    wanted: bytes


class Lock(msgspec.Struct, array_like=True, frozen=True, tag=52):
    """Acquire the exclusive locks of collections: no value."""

    number: int
    namespace: str
    collections: tuple[str, ...]


class LockRelease(msgspec.Struct, array_like=True, frozen=True, tag=53):
    """Release the query's exclusive locks: no value."""

    number: int


class CommitRequest(msgspec.Struct, array_like=True, frozen=True, tag=54):
    """Commit writes: `query.store.CommitResult`."""

    number: int
    commit: Commit


class ValidationRequest(msgspec.Struct, array_like=True, frozen=True, tag=55):
    """Validate documents: `list[bytes]`, each with its defaults, or empty."""

    number: int
    collection: Collection
    puts: tuple[Write, ...]
    updates: frozenset[bytes]


class NumbersRequest(msgspec.Struct, array_like=True, frozen=True, tag=58):
    """Take consecutive numbers of a sequence for the rows of a collection: `int`, the first."""

    number: int
    collection: Collection
    sequence: str
    count: int


class DocumentLock(msgspec.Struct, array_like=True, frozen=True, tag=56):
    """Replace the query's reservation of documents: no value."""

    number: int
    keys: tuple[bytes, ...]
    evaluation_s: float
    reads: StatementReads | None = None
    """The reservation covers these too."""
    conflicts: int = 0


class ChangesRequest(msgspec.Struct, array_like=True, frozen=True, tag=99):
    """Get the writes to a collection after a position: `Changes`."""

    number: int
    collection: Collection
    position: bytes


class LastWriteRequest(msgspec.Struct, array_like=True, frozen=True, tag=84):
    """Get the digest of a collection's last writes: `int`."""

    number: int
    collection: Collection


class ProgressReport(msgspec.Struct, array_like=True, frozen=True, tag=127):
    """Report the documents read so far, and how many more of them earn time: no value."""

    number: int
    documents_read: int
    earning: int


class TimeLimitExtension(msgspec.Struct, array_like=True, frozen=True, tag=80):
    """Earn time for staged writes: no value."""

    number: int
    writes: int


class ConstraintsRequest(msgspec.Struct, array_like=True, frozen=True, tag=81):
    """Describe the constraints of collections: `list[query.constraints.Constraints]`."""

    number: int
    collections: tuple[Collection, ...]


class RequirementsRequest(msgspec.Struct, array_like=True, frozen=True, tag=82):
    """Inspect changes, given as the JSON before and after: `list[query.constraints.Requirements]`."""

    number: int
    collection: Collection
    changes: tuple[tuple[bytes | None, bytes | None], ...]


class ChildrenRequest(msgspec.Struct, array_like=True, frozen=True, tag=83):
    """Get the first children of parents, or without parents the next: `list[query.constraints.Child] | None`."""

    number: int
    parents: tuple[bytes, ...] = ()
    written: tuple[int, ...] = ()


class ReplayRequest(msgspec.Struct, array_like=True, frozen=True, tag=87):
    """Replay writes with their cascades, without effect: `query.commit.pending.OpenTransaction`."""

    number: int
    collections: dict[int, Collection]
    steps: tuple[Write, ...]


WriteRequest = (
    TimeLimitExtension
    | ProgressReport
    | ConstraintsRequest
    | RequirementsRequest
    | ChildrenRequest
    | ReplayRequest
    | RefreshRequest
    | RecordSwap
    | Lock
    | LockRelease
    | CommitRequest
    | ValidationRequest
    | NumbersRequest
    | DocumentLock
    | LastWriteRequest
    | ChangesRequest
)
