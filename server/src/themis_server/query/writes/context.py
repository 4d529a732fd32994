"""What the evaluations and the commit policies of one query share."""

from __future__ import annotations

from functools import cached_property
from random import Random
from typing import Final, NamedTuple, cast

import msgspec

from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.errors import Number, Refusal
from themis_server.query.indexing.constraint_values import KnownViolations, constraint_fields
from themis_server.query.planner.write_analysis import WriteSummary
from themis_server.query.run import Run, Stats
from themis_server.query.store import Collection
from themis_server.query.values.randomness import SecretRandom
from themis_server.query.writes.key_numbers import KeyNumbers
from themis_server.storage import exact_json

_KEY_SEED_BITS: Final = 128
_PROGRESS_STEP: Final = 1000

WriteId = tuple[str, bytes, int]
"""Identifies a write across evaluations: its collection, its uuid, and the hash of its JSON without defaults."""


class Findings:
    """What the earlier evaluations have found out."""

    def __init__(self, random: Random) -> None:
        self.key_seed = random.getrandbits(_KEY_SEED_BITS)
        """Generates the same keys in each evaluation, so that the findings apply to the same documents."""
        self.violations = KnownViolations()
        self.has_conflicted = False
        self.has_new_schema = False
        """Whether a collection may have a schema that the plan does not know."""
        self.refusals: dict[WriteId, Refusal] = {}
        """The writes that a commit has refused, although `violations` does not explain why."""
        self.completed: dict[WriteId, bytes] = {}
        """Documents with the defaults of their schema. They are reused, because generated values would differ."""
        self.escalated_searches: set[str] = set()
        """The collections in which the searches of an UPSERT cover too many documents to validate each."""

    def forget_violations(self) -> None:
        """Skip no row until it is found to violate a constraint again."""
        self.violations, self.refusals = KnownViolations(), {}

    def refuse(self, write: WriteId, document: bytes, refusal: Refusal, collection: Collection) -> None:
        """Record a refused write. If the error names the fields, only the rows that set them need be skipped."""
        self.refusals[write] = refusal
        if document and (fields := refusal.fields.get("fields")):
            _, uuid, _ = write
            violated = (constraint_fields(one) for one in collection.indexes if one.name == refusal.fields.get("index"))
            self.violations.add(collection.name, uuid, next(violated, tuple(fields)), exact_json.decode(document))


def writing_store(run: Run) -> WritingStore:
    """Return the node's store, before the first evaluation of a query that writes."""
    return cast("WritingStore", run.unrestricted) if run.recorder is None else run.recorder.store


class WriteContext:
    """One execution of a query that writes."""

    def __init__(self, run: Run, summary: WriteSummary) -> None:
        self.run = run
        self.store = writing_store(run)
        """Has the committed data, whereas `run.store` is that of an evaluation."""
        self.limits = self.store.transaction_limits
        self.summary = summary
        self.findings = Findings(run.key_random)
        self._reported = 0

    def report_progress(self, writes: int) -> None:
        """Earn the query time for the writes that it has buffered, once however often it is evaluated."""
        if writes >= self._reported + _PROGRESS_STEP:
            self.store.commits.extend_time_limit(writes - self._reported)
            self._reported = writes

    @cached_property
    def key_numbers(self) -> KeyNumbers:
        """The numbers that its inserts have taken."""
        return KeyNumbers(self.store, self.run.spill)


class Checkpoint(NamedTuple):
    """The state of a run from which an evaluation resumes."""

    seed: int
    stats: Stats
    warnings: list[tuple[Number, str]]
    warning_count: int

    def restore(self, run: Run) -> None:
        """Put a run into this state."""
        run.random = SecretRandom(self.seed)
        run.warnings, run.warning_count = list(self.warnings), self.warning_count
        copy_stats(run.stats, self.stats)


def copy_stats(stats: Stats, to: Stats) -> None:
    """Set counters in place, since others refer to them."""
    for name, value in msgspec.structs.asdict(to).items():
        setattr(stats, name, value)
