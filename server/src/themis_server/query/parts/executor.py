"""The commit policy of several transactions: stage all writes, check them, order them, and commit them.

Errors of the query itself, violations of constraints and source rows that are too large all show before the first
commit. Only conflicts with other writers come later; their source rows are evaluated again, one part at a time.
"""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.commit.constraints import Constraints
from themis_server.query.commit.retries import Conflict, NotAtomic, with_retries
from themis_server.query.errors import Number, QueryError, Refusal, RefusedWriteError
from themis_server.query.indexing.constraint_values import constrained_attributes, signature
from themis_server.query.parts.committer import Committer, PostponedPart
from themis_server.query.parts.dependencies import Dependencies, Violation
from themis_server.query.parts.schedule import Schedule
from themis_server.query.planner.source_rows import IndivisibleError, TrackedPlan, track_source_rows
from themis_server.query.planner.steps import Block, Modify
from themis_server.query.planner.write_analysis import fans_out, may_set, modifications, only_adds
from themis_server.query.store import CommitStatus, TransactionLimits
from themis_server.query.writes.atomic import encode_row
from themis_server.query.writes.context import WriteContext, WriteId
from themis_server.query.writes.sources import SourceRows, diverged
from themis_server.query.writes.staging import (
    PLACEHOLDER_PREFIXES,
    BeforeImages,
    Revisions,
    StagingArea,
    StagingContext,
    decode_document,
)
from themis_server.query.writes.tracking_store import begin_evaluation

_SPILL_AT: Final = 0.15
"""Operators spill from this share of the memory limit, which leaves the rest for the index of the staged writes."""

Compiler = Callable[[Block], Callable[[], Iterator[Any]]]
"""Given a variant of the query's plan, returns a function that evaluates it from the start."""


def too_large_for_parts(problem: str, limits: TransactionLimits) -> RefusedWriteError:
    """Return the error for a query whose writes cannot be divided safely."""
    detail = (
        f"the query exceeds one batch ({limits.writes_max:,} documents, {limits.bytes_max:,} bytes) and cannot be "
        f"divided: {problem}; nothing was written, so drop in_batches, or write fewer documents at a time"
    )
    return RefusedWriteError(Refusal("transaction_too_large", detail, {"limit": limits.writes_max}))


class _Evaluation(NamedTuple):
    staged: StagingArea
    dependencies: Dependencies
    rows: RowBuffer
    """As JSON, with placeholders for revisions."""
    took_s: float


class _ResultRows:
    """Rows with their committed revisions. They can be read several times."""

    def __init__(self, rows: RowBuffer, revisions: Revisions) -> None:
        self._rows = rows
        self._revisions = revisions

    def __iter__(self) -> Iterator[msgspec.Raw]:
        return map(msgspec.Raw, map(self._revisions.resolve, self._rows))


class StagedPolicy:
    """Stages the writes of one query."""

    def __init__(self, query: WriteContext, block: Block, compiler: Compiler) -> None:
        """`block` is the optimized plan. The store must have transactions."""
        assert query.limits is not None
        self._query = query
        self._limits = query.limits
        self._run = run = query.run
        self._store = store = query.store
        self._block = block
        self._compiler = compiler
        self._changes = changes = list(modifications(block))
        collections = list({change.collection.name: change.collection for change in changes}.values())
        positions = {collection.name: at for at, collection in enumerate(collections)}
        self._ignoring = {positions[change.collection.name] for change in changes if change.options.ignore_errors}
        constraints = list(store.inspector.constraints(collections))
        revisions = Revisions(run.key_random.choice(PLACEHOLDER_PREFIXES), run.spill)
        self._context = StagingContext(
            run.recorder or store.inspector,
            collections,
            constraints,
            _may_cascade_to_own(changes, [constraints[positions[change.collection.name]] for change in changes]),
            revisions,
            run.spill,
            query.report_progress,
        )
        self._refused: dict[WriteId, Refusal] = {}
        self._suspects: set[bytes | None] = set()
        self.written = 0
        """How many documents are committed."""
        self._begin(None)

    def _begin(self, plan: TrackedPlan | None) -> None:
        """Start from scratch with a variant of the plan; None: without source rows."""
        self._program = self._compiler(self._block if plan is None else plan.block)
        self._sources = None if plan is None else SourceRows(self._run, plan.segments, self._query.findings.key_seed)
        self._rewound = {name: BeforeImages() for name in (() if plan is None else plan.rewound)}
        self._round = 0
        self._postponed = deque[PostponedPart]()
        self._lock: Callable[[], None] | None = None
        self._last_violation = ""
        self._warnings: tuple[list[tuple[Number, str]], int] = [], 0
        self._executed = self._ignored = 0

    # Choosing how to write

    def is_needed(self) -> bool:
        """Whether writing each document as it comes could give another result, or divide a source row."""
        return self._has_dependencies() or fans_out(self._block)

    def _has_dependencies(self) -> bool:
        change, constraints = self._changes[0], self._context.constraints[0]
        if len(self._changes) > 1:
            return True
        if change.kind == "remove":
            return constraints.is_parent
        inserts_parents = change.kind in ("insert", "upsert") and constraints.is_recursive
        return inserts_parents or may_set(change, constrained_attributes(constraints.fields))

    def _can_do_without(self) -> bool:
        """Whether writing each document as it comes could at worst fail, and not give another result."""
        change, constraints = self._changes[0], self._context.constraints[0]
        may_differ = change.options.ignore_errors or (change.kind == "remove" and constraints.is_recursive)
        return len(self._changes) == 1 and not fans_out(self._block) and not may_differ

    def execute(self, before_commit: Callable[[], None]) -> Iterable[Any] | None:
        """Commit the query and return its rows; None if nothing was written, and it need not be staged after all.

        Raises:
            QueryError: `written` tells how far it got.
            NotAtomic: it needs new revisions before their commit, and nothing was written.
        """
        if self._run.spill is not None:
            self._run.spill.spill_at = _SPILL_AT
        try:
            return self._execute_coarsest(before_commit)
        except IndivisibleError as problem:
            raise too_large_for_parts(str(problem), self._limits) from None
        except NotAtomic:
            if self.written:
                raise diverged() from None
            raise
        except MemoryError:
            if self._context.revisions.versions or not self._can_do_without():
                raise
            return None
        finally:
            self._run.read_from(self._store)
            self._sources = None

    def _execute_coarsest(self, before_commit: Callable[[], None]) -> Iterable[Any] | None:
        """Use the largest source rows that fit. Give them up only if no data can get lost."""
        is_lossless = len(self._changes) == 1 or all(map(only_adds, self._changes))
        tried = None
        for is_fine in (False, True):
            try:
                plan = track_source_rows(self._block, is_fine=is_fine)
                if plan != tried:
                    tried = plan
                    return self._execute(plan, before_commit)
            except IndivisibleError as error:
                if self.written:
                    raise
                problem = str(error)
            if not self._has_dependencies():
                return None
        if not is_lossless:
            raise too_large_for_parts(problem, self._limits)
        return self._execute(None, before_commit)

    def find_offenders(self) -> bool:
        """Evaluate the query once, for the rows that `ignoreErrors` must skip; return whether it found new ones."""
        self._begin(None)
        return self._evaluate(is_dry_run=True).dependencies.record_offenders(self._ignoring)

    def dry_run(self) -> None:
        """Raise the error that the query would end with, and find the rows that `ignoreErrors` must skip."""
        self._begin(None)
        with_retries(self._store, partial(self._stage, is_dry_run=True))

    # Evaluating

    def _evaluate(self, *, is_dry_run: bool) -> _Evaluation:
        run, context, sources, began_s = self._run, self._context, self._sources, time.monotonic()
        staged = StagingArea(self._query, context, self._rewound, is_dry_run=is_dry_run)
        staged.sources, staged.key_seed = sources, self._query.findings.key_seed + self._round
        begin_evaluation(run, self._store, run.recorder, staged)
        if sources is not None:
            sources.begin_evaluation()
        try:
            rows = RowBuffer(run).extend(encode_row(row, self._limits.row_bytes_max) for row in self._program())
        except QueryError:
            if staged.stale:  # the error may be an effect of the outdated reads
                raise Conflict from None
            raise
        finally:
            run.read_from(self._store)
            run.clear_shared()
        if sources is not None:
            sources.end_evaluation()
        return _Evaluation(staged, Dependencies(staged, sources), rows, time.monotonic() - began_s)

    def _stage(self, *, is_dry_run: bool = False) -> _Evaluation | None:
        """Evaluate once; None unless it is certain that no write that may be committed violates a constraint."""
        try:
            evaluation = self._evaluate(is_dry_run=is_dry_run)
            if evaluation.dependencies.record_offenders(self._ignoring):
                return None
            self._check(evaluation)
        except QueryError as error:
            # Another query may have moved the same source row since it was read, so a violation must recur.
            is_violation = isinstance(error, RefusedWriteError) or error.number is Number.UNIQUE_CONSTRAINT_VIOLATED
            if not is_violation or error.detail == self._last_violation:
                raise
            self._last_violation = error.detail
            return None
        self._last_violation = ""
        return evaluation

    def _check(self, evaluation: _Evaluation) -> None:
        """Raise the error of the first violation.

        An UPSERT may have missed a concurrent insert, so its violation counts only if it recurs on newer data.
        """
        staged, dependencies, suspects = evaluation.staged, evaluation.dependencies, set[bytes | None]()
        for violation in dependencies.violations():
            if (number := staged.collection[violation.write]) in self._ignoring:
                continue
            if self._changes[number].kind == "upsert":
                value = signature(decode_document(staged.submitted(violation.write)), violation.fields)
                if value not in self._suspects:
                    suspects.add(value)
                    dependencies.blocked.add(violation.write)
                    continue
            self._confirm(evaluation, violation)
            break
        is_first = bool(suspects) and not self._suspects
        self._suspects |= suspects
        if is_first:
            raise Conflict

    def _confirm(self, evaluation: _Evaluation, violation: Violation) -> None:
        """Raise the error that a commit gives for a violation, unless it was predicted wrongly."""
        staged, limits = evaluation.staged, self._limits
        by_first: dict[int, list[int]] = {}
        size, is_complete = 0, True
        for write in evaluation.dependencies.prerequisites(violation):
            size += staged.size[write]
            if len(by_first) == limits.writes_max or size > limits.bytes_max:
                is_complete = False
                break
            history = staged.history(write)
            by_first.setdefault(history[0], history)
        order = sorted(by_first)
        result = self._store.commits.commit(staged.part([by_first[one] for one in order], is_dry_run=True))
        if result.status is CommitStatus.CONFLICT:
            raise Conflict
        for at, refusal in result.refusals.items():
            if is_complete or order[at] == next(iter(by_first)):
                raise RefusedWriteError(refusal)
        if result.status in (CommitStatus.REFUSED, CommitStatus.TOO_LARGE):  # too much depends on it for a dry run
            raise RefusedWriteError(evaluation.dependencies.refusal(violation))

    # Committing

    def _execute(self, plan: TrackedPlan | None, before_commit: Callable[[], None]) -> Iterable[Any]:
        self._begin(plan)
        return with_retries(self._store, partial(self._attempt, plan, before_commit))

    def _attempt(self, plan: TrackedPlan | None, before_commit: Callable[[], None]) -> Iterable[Any] | None:
        """Evaluate the source rows that are due, and commit what can be; return the rows once none is left."""
        run = self._run
        if self._lock is not None:
            self._lock()
        if (evaluation := self._stage()) is None:
            return None
        self._warnings = max(self._warnings, (run.warnings, run.warning_count), key=lambda pair: pair[1])
        postponed = self._commit(evaluation, before_commit)
        if self._lock is not None:
            self._store.commits.lock_documents((), 0)
        if postponed is not None and not postponed and not self._postponed:
            run.stats.writes_executed, run.stats.writes_ignored = self._executed, self._ignored
            run.warnings, run.warning_count = self._warnings
            return _ResultRows(evaluation.rows, self._context.revisions)
        if postponed is not None and plan is not None and plan.can_resume:
            self._next_round(postponed, evaluation.took_s)
        elif self.written:
            raise diverged()
        else:
            self._begin(plan)
        return None

    def _next_round(self, postponed: list[PostponedPart], took_s: float) -> None:
        assert self._sources is not None
        queue = self._postponed
        queue.extendleft(reversed(postponed))
        part = queue.popleft()
        while queue and self._context.may_cascade_to_own:  # only staged documents are safe from cascades
            part.sources.extend(queue.popleft().sources)
        self._sources.next_round((one for some in postponed for one in some.sources), part.sources, is_last=not queue)
        if self._lock is not None or (self._round and postponed):  # conflicts recur
            self._lock = partial(self._store.commits.lock_documents, part.keys(), took_s)
        self._round += 1

    def _commit(self, evaluation: _Evaluation, before_commit: Callable[[], None]) -> list[PostponedPart] | None:
        """Commit an evaluation, and return what is left of it; None if it must be repeated entirely."""
        staged, dependencies, sources = evaluation.staged, evaluation.dependencies, self._sources
        schedule = Schedule(staged, dependencies, sources)
        outdated = [source for some in staged.stale.values() for source in some]
        outdated += [staged.source[write] for write in dependencies.blocked | staged.blocked]
        if outdated and sources is None:
            return None
        before_commit()
        committer = Committer(staged, schedule, sources, partial(self._on_refusal, staged))
        try:
            postponed = committer.commit(outdated)
        finally:
            self.written += committer.documents
        self._executed += committer.writes
        if sources is None:
            self._ignored = self._run.stats.writes_ignored
        else:
            self._ignored += sum(not committer.is_postponed[source] for source in sources.skipped)
        if postponed or self._round:
            self._retain_before_images(staged, committer.is_postponed)
        return postponed

    def _on_refusal(self, staged: StagingArea, write: int, refusal: Refusal) -> None:
        """A violation that was not predicted is due to another writer, unless it recurs."""
        collection, document = self._context.collections[staged.collection[write]], staged.submitted(write)
        write_id = collection.name, staged.writes[write].uuid, hash(document)
        if self._refused.get(write_id) == refusal:
            self._query.findings.refuse(write_id, document, refusal, collection)
        self._refused[write_id] = refusal

    def _retain_before_images(self, staged: StagingArea, is_postponed: bytearray) -> None:
        for number, collection in enumerate(self._context.collections):
            if (before := self._rewound.get(collection.name)) is None:
                continue
            unfinished = [uuid for other, uuid in staged.stale if other == staged.target(collection).number]
            for last in staged.latest[number].values:
                first = staged.history(last)[0]
                write = staged.writes[first]
                if not is_postponed[staged.source[first]]:
                    before.retain(write, staged.before(first))
                if is_postponed[staged.source[last]]:
                    unfinished.append(write.uuid)
            before.exclude(unfinished)


def _may_cascade_to_own(changes: Sequence[Modify], constraints: Sequence[Constraints]) -> bool:
    pairs = list(zip(changes, constraints, strict=True))
    return any(
        parent.is_recursive or (other is not change and child.fields and not only_adds(other))
        for change, parent in pairs
        if change.kind == "remove" and parent.is_parent
        for other, child in pairs
    )
