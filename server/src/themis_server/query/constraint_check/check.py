"""The trial evaluation of a query: which rows `ignoreErrors` must skip, and whether the query can be streamed."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

from themis_server.query.commit.retries import Conflict, with_retries
from themis_server.query.constraint_check.dependencies import Dependencies, Violation
from themis_server.query.constraint_check.trial_writes import TrialContext, TrialWrites, decode_document
from themis_server.query.errors import Number, QueryError, RefusedWriteError
from themis_server.query.indexing.constraint_values import constrained_attributes, signature
from themis_server.query.planner.steps import Modify
from themis_server.query.planner.write_analysis import may_set
from themis_server.query.store import CommitStatus
from themis_server.query.writes.atomic import encode_row
from themis_server.query.writes.context import WriteContext
from themis_server.query.writes.tracking_store import begin_evaluation

_SPILL_AT: Final = 0.15
"""Operators spill from this share of the memory limit, which leaves the rest for the index of the writes."""


class ConstraintCheck:
    """The trial evaluations of one query."""

    def __init__(self, query: WriteContext, changes: Sequence[Modify], program: Callable[[], Iterator[Any]]) -> None:
        """`program` runs the query from the start, and `changes` are its write operations."""
        self._query = query
        self._run = run = query.run
        self._store = store = query.store
        self._program = program
        self._changes = changes
        collections = list({change.collection.name: change.collection for change in changes}.values())
        positions = {collection.name: at for at, collection in enumerate(collections)}
        self._ignoring = {positions[change.collection.name] for change in changes if change.options.ignore_errors}
        constraints = list(store.inspector.constraints(collections))
        self._context = TrialContext(run.recorder or store.inspector, collections, constraints)
        self._suspects: set[bytes | None] = set()
        self._last_violation = ""

    def find_offenders(self) -> bool:
        """Evaluate the query once, for the rows that `ignoreErrors` must skip; return whether it found new ones."""
        return self._evaluate().record_offenders(self._ignoring)

    def dry_run(self) -> Dependencies:
        """Raise the error that the query would end with, and find all rows that `ignoreErrors` must skip."""
        if self._run.spill is not None:
            self._run.spill.spill_at = _SPILL_AT
        return with_retries(self._store, self._attempt)

    def allows_any_order(self) -> bool:
        """Whether the writes of a query with one operation can commit in any order. Raises what `dry_run` does."""
        (change,), (constraints,) = self._changes, self._context.constraints
        if change.kind == "remove":
            is_constrained = constraints.is_parent
        else:
            inserts_parents = change.kind in ("insert", "upsert") and constraints.is_recursive
            is_constrained = inserts_parents or may_set(change, constrained_attributes(constraints.fields))
        if not is_constrained:
            return True
        if change.options.ignore_errors:  # a write that came too early would be skipped silently
            return False
        try:
            return not self.dry_run().has_order
        except MemoryError:
            # A wrong order then only fails the query, unless one of its removals can cascade to another.
            return not (change.kind == "remove" and constraints.is_recursive)

    def _evaluate(self) -> Dependencies:
        run, writes = self._run, TrialWrites(self._query, self._context)
        begin_evaluation(run, self._store, run.recorder, writes)
        try:
            for row in self._program():
                encode_row(row, writes.limits.row_bytes_max)
        except QueryError:
            if writes.stale:  # the error may be an effect of the outdated reads
                raise Conflict from None
            raise
        finally:
            run.read_from(self._store)
            run.clear_shared()
        return Dependencies(writes)

    def _attempt(self) -> Dependencies | None:
        """Evaluate once; None unless it is certain that no write that may be committed violates a constraint."""
        try:
            dependencies = self._evaluate()
            if dependencies.record_offenders(self._ignoring):
                return None
            self._raise_first_violation(dependencies)
        except QueryError as error:
            # Another query may have moved the same document since it was read, so a violation must recur.
            is_violation = isinstance(error, RefusedWriteError) or error.number is Number.UNIQUE_CONSTRAINT_VIOLATED
            if not is_violation or error.detail == self._last_violation:
                raise
            self._last_violation = error.detail
            return None
        return dependencies

    def _raise_first_violation(self, dependencies: Dependencies) -> None:
        """An UPSERT may have missed a concurrent insert, so its violation counts only if it recurs on newer data."""
        trial, suspects = dependencies.trial, set[bytes | None]()
        for violation in dependencies.violations():
            if (number := trial.collection[violation.write]) in self._ignoring:
                continue
            if self._changes[number].kind == "upsert":
                value = signature(decode_document(trial.submitted(violation.write)), violation.fields)
                if value not in self._suspects:
                    suspects.add(value)
                    continue
            self._confirm(dependencies, violation)
            break
        is_first = bool(suspects) and not self._suspects
        self._suspects |= suspects
        if is_first:
            raise Conflict

    def _confirm(self, dependencies: Dependencies, violation: Violation) -> None:
        """Raise the error that a commit gives for a violation, unless it was predicted wrongly."""
        trial = dependencies.trial
        by_first: dict[int, list[int]] = {}
        size, is_complete = 0, True
        for write in dependencies.prerequisites(violation):
            size += trial.size[write]
            if len(by_first) == trial.limits.writes_max or size > trial.limits.bytes_max:
                is_complete = False
                break
            history = trial.history(write)
            by_first.setdefault(history[0], history)
        order = sorted(by_first)
        result = self._store.commits.commit(trial.dry_run_of([by_first[one] for one in order]))
        if result.status is CommitStatus.CONFLICT:
            raise Conflict
        for at, refusal in result.refusals.items():
            if is_complete or order[at] == next(iter(by_first)):
                raise RefusedWriteError(refusal)
        if result.status in (CommitStatus.REFUSED, CommitStatus.TOO_LARGE):  # too much depends on it for a dry run
            raise RefusedWriteError(dependencies.refusal(violation))
