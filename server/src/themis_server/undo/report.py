"""What a job keeps in its record: its task and its result. A stored format, which holds no document."""

from __future__ import annotations

from enum import IntEnum
from typing import Final, Literal, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.jobs.record import Job
from themis_server.metadata.ddl.reattachment import Obstacle, Reattachment
from themis_server.statemachine.history.restore_points import RestorePoint

CONFLICTS_LISTED_MAX: Final = 20
_DETAIL_CHARS_MAX: Final = 400

ConflictKind = Literal[
    "changed", "deleted", "recreated", "erased", "child", "parent", "unique", "schema", "expired", "exposed"
]


class Effect(IntEnum):
    """What a write does to a document."""

    INSERT = 0
    UPDATE = 1
    DELETE = 2


class Period(msgspec.Struct, frozen=True):
    """What a revert takes back: the records that `until` has, and `point` has not."""

    point: RestorePoint
    until: RestorePoint
    where: str = ""


class Moved(NamedTuple):
    """A collection that gets or loses its name."""

    name: str
    id: int
    documents: int


class Outcome(msgspec.Struct, frozen=True, omit_defaults=True):
    """What a job does to the catalog. A stored format."""

    namespace: str = ""
    creates_namespace: bool = False
    restored: list[Moved] = []
    dropped: list[Moved] = []
    conflict_count: int = 0
    conflicts: list[Obstacle] = []
    notes: list[str] = []
    undone_by: list[bytes] = []
    is_committed: bool = False

    @property
    def is_empty(self) -> bool:
        """Whether the catalog stays as it is."""
        return not (self.creates_namespace or self.restored or self.dropped)


class Task(msgspec.Struct, frozen=True, omit_defaults=True):
    """An undo of the write `target`, or a revert of a `period`."""

    namespace: str
    write_id: bytes
    """That of the job's own writes."""
    collections: list[int]
    time_ms: int
    """When the documents were as they are to be."""
    target: bytes = b""
    period: Period | None = None
    may_delete: bool = True
    skips_conflicts: bool = False
    in_batches: bool = False
    notes: list[str] = []
    fingerprint: bytes = b""
    """Of its request, if that had an idempotency key."""
    reattachment: Reattachment | None = None
    """Set if collections are to come back, or to be dropped again."""
    outcome: Outcome = msgspec.field(default_factory=Outcome)


class Conflict(msgspec.Struct, frozen=True, array_like=True):
    """Why a document cannot be set back, or not entirely."""

    collection: int
    key: str
    kind: ConflictKind
    detail: str


class Report(msgspec.Struct, omit_defaults=True):
    """What a job has written, or would write."""

    counts: dict[int, list[int]] = {}
    """By collection id and `Effect`."""
    conflict_count: int = 0
    conflicts: list[Conflict] = []
    """The first few."""
    undone_by: list[bytes] = []
    """The earlier undos of the same write that are still in force."""
    unmatched: int = 0
    """How many documents have changed, if the filter of a revert has matched none of them."""

    @property
    def documents(self) -> int:
        """How many it has counted."""
        return sum(map(sum, self.counts.values()))

    def count(self, collection: int, effect: int, documents: int = 1) -> None:
        """Count written documents."""
        if (counts := self.counts.get(collection)) is None:
            counts = self.counts[collection] = [0] * len(Effect)
        counts[effect] += documents

    def add_conflict(self, conflict: Conflict) -> None:
        """Count a conflict, and list it if there is room."""
        self.conflict_count += 1
        if len(self.conflicts) < CONFLICTS_LISTED_MAX:
            self.conflicts.append(replace(conflict, detail=conflict.detail[:_DETAIL_CHARS_MAX]))

    def __add__(self, other: Report) -> Report:
        conflicts = (self.conflicts + other.conflicts)[:CONFLICTS_LISTED_MAX]
        total = Report({}, self.conflict_count + other.conflict_count, conflicts, self.undone_by or other.undone_by)
        total.unmatched = self.unmatched or other.unmatched
        for collection, counts in (*self.counts.items(), *other.counts.items()):
            for effect, documents in enumerate(counts):
                total.count(collection, effect, documents)
        return total


def payload_of(task: Task, report: Report) -> dict[str, str | int]:
    """Return the payload of a job."""
    return {"task": msgspec.json.encode(task).decode(), "report": msgspec.json.encode(report).decode()}


def task_of(job: Job) -> Task:
    """Return the task in a job's record."""
    return msgspec.json.decode(str(job.payload["task"]), type=Task)


def report_of(job: Job) -> Report:
    """Return the result in a job's record."""
    return msgspec.json.decode(str(job.payload["report"]), type=Report)
