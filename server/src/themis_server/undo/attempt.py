"""One attempt at an undo or a revert. It first reads from the history what earlier attempts have written."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.transactions.transaction import WRITES_MAX
from themis_server.jobs.execution import Execution
from themis_server.jobs.record import counted
from themis_server.jobs.resumer import JobFailedError
from themis_server.query.store import LARGE_BYTES_MAX, LARGE_WRITES_MAX
from themis_server.undo.dependencies import LEVEL_LAST, Dependencies
from themis_server.undo.report import Report, Task, payload_of, report_of, task_of
from themis_server.undo.review import Review
from themis_server.undo.selections import Change, selection_of, undos_of
from themis_server.undo.steps import Planner, Step
from themis_server.undo.writer import Pages, UnforeseenConflictError, Writer

TOGETHER_MAX: Final = WRITES_MAX
"""In batches, so many steps that need others share the last transaction, which saves a pass for each level."""
_REVIEWS_MAX: Final = 20


async def handles_of(gateway: Gateway, task: Task, user: str = "") -> dict[int, CollectionHandle]:
    """Resolve the collections of a task for its writes; raises history_unavailable if one is gone."""
    await gateway.catalog_sync.confirm_all()
    tag = WriteTag(task.write_id, user, statement=f"undo of {task.target.hex()}" if task.target else "revert")
    context, handles = replace(BACKGROUND, write=tag), {}
    catalog, returning = gateway.catalog_sync.catalog, {one.id for one in task.outcome.restored}
    for number in task.collections:
        if number in returning and number in catalog.drops.retained and not task.outcome.is_committed:  # for a review
            retained = catalog.drops.retained[number].collection()
            handles[number] = CollectionHandle(context, retained.prefix.text, Action.WRITE, retained)
            continue
        if (collection := catalog.by_id.get(number)) is None:
            why = await gateway.restore_points.describe_loss(task.namespace, task.collections, task.time_ms)
            raise ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, why)
        handles[number] = await gateway.resolver.resolve(context, collection.prefix.text, Action.WRITE)
        if handles[number].collection.id != number:
            raise ThemisServerError(ErrorCode.NOT_READY, f"{collection.name} has just been renamed; retry")
    return handles


async def planner_of(gateway: Gateway, task: Task) -> tuple[Planner, list[bytes]]:
    """Return the planner of a task, and the other undos of its target that are in force."""
    undos, in_force, _ = await undos_of(gateway.history, task.target) if task.target else ([], [], b"")
    planner = Planner(gateway, selection_of(gateway.history, task), task.write_id, undos)
    return planner, [one for one in in_force if one != task.write_id]


async def preview(
    gateway: Gateway, task: Task, checkpoint: Callable[[int], Awaitable[None]]
) -> tuple[Report, list[Step]]:
    """Return what a task would write if it skipped its conflicts, and some of those steps."""
    planner, undos = await planner_of(gateway, task)
    leaving = {one.id for one in task.outcome.dropped}.difference(task.collections)
    review = Review(gateway, await handles_of(gateway, task), {}, leaving)
    await review.run(planner, checkpoint)
    await require_fitting(task, review)
    return replace(review.report, undone_by=undos), review.samples


async def written_by(gateway: Gateway, task: Task) -> Report:
    """Count what a job has written. That waits for the outcome of a commit that it has sent."""
    by_id, report = gateway.catalog_sync.catalog.by_id, Report()
    if existing := [number for number in task.collections if number in by_id]:
        await gateway.transaction_service.shards.await_intents(existing)
    if (summary := await gateway.history.summary(task.write_id)) is not None:
        report.counts = {number: [one.created, one.updated, one.deleted] for number, one in summary.counts.items()}
    return report


async def require_fitting(task: Task, review: Review) -> None:
    """Raise transaction_too_large unless the transactions of a job can hold its steps. Orders those of batches."""
    if not task.in_batches:
        if review.report.documents > LARGE_WRITES_MAX or review.size_bytes > LARGE_BYTES_MAX:
            raise too_large()
    elif (together := await review.dependencies.order(TOGETHER_MAX)) > LARGE_WRITES_MAX:
        detail = (
            f"{together:,} documents depend on each other by unique values or foreign keys, and a transaction holds "
            f"{LARGE_WRITES_MAX:,}; revert fewer rows at a time"
        )
        raise ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail, limit=LARGE_WRITES_MAX)


def too_large() -> ThemisServerError:
    """Return the error for a job that no transaction can hold."""
    detail = (
        f"it writes more than {LARGE_WRITES_MAX:,} documents or {LARGE_BYTES_MAX:,} bytes, which is the limit of a "
        "transaction; set in_batches (--in-batches) to commit batch by batch, which readers will see"
    )
    return ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail, limit=LARGE_WRITES_MAX)


class Attempt:
    """Takes a job to its end, or raises `JobFailedError` or `ThemisServerError`."""

    def __init__(self, gateway: Gateway, execution: Execution) -> None:
        self._gateway = gateway
        self._execution = execution
        self._task = task_of(execution.job)

    async def run(self) -> None:
        """Write at once if nothing can be half done, since a review costs as much; review after a conflict."""
        refused: dict[bytes, ThemisServerError] = {}
        needs_review = self._task.in_batches
        for _ in range(_REVIEWS_MAX):
            try:
                return await self._write(refused, needs_review=needs_review)
            except UnforeseenConflictError as conflict:
                # The first review finds all that a commit would refuse. Beyond that, the commit is right.
                refused |= conflict.refused if needs_review else {}
                needs_review = True
        raise JobFailedError("new conflicts keep arising; stop the writers of these documents, and start it again")

    async def _write(self, refused: dict[bytes, ThemisServerError], *, needs_review: bool) -> None:
        gateway, task, execution = self._gateway, self._task, self._execution
        handles, stored = await handles_of(gateway, task, execution.job.user), report_of(execution.job)
        earlier = await written_by(gateway, task)
        if earlier.counts and not task.in_batches:
            return self._store(replace(stored, counts=earlier.counts))
        planner, earlier.undone_by = await planner_of(gateway, task)
        review = None
        if needs_review:
            await (review := Review(gateway, handles, refused)).run(planner, self._reviewed)
            found = review.report
            if found.conflict_count and not task.skips_conflicts:
                self._store(earlier + replace(found, counts={}))
                raise JobFailedError(
                    f"it has {counted(found.conflict_count, 'conflicts')}; to leave those as they are and take back "
                    "the rest, set skip_conflicts (--skip-conflicts)"
                )
            await require_fitting(task, review)
            earlier += replace(review.of_constraints, unmatched=found.unmatched)
        if not handles:
            return self._store(earlier)
        writer = Writer(gateway, task, planner, handles, review)
        if review is not None and task.in_batches:
            # Documents that it has written show no conflict any more, so the first count stands.
            planned = stored if earlier.counts and stored.conflict_count >= found.conflict_count else found
            return await self._write_batches(writer, planner, review, earlier, replace(planned, counts={}))

        async def announce(staged: Report) -> None:
            await self._store_now(earlier + replace(staged, counts={}))

        return self._store(earlier + await writer.commit(planner.pages, self._staged, announce))

    async def _write_batches(
        self, writer: Writer, planner: Planner, review: Review, report: Report, planned: Report
    ) -> None:
        dependencies, total = review.dependencies, report.documents + review.report.documents

        def at_least_planned(actual: Report) -> Report:
            if actual.conflict_count >= planned.conflict_count:
                return actual
            return replace(actual, conflict_count=planned.conflict_count, conflicts=planned.conflicts)

        async def announce(staged: Report) -> None:
            if at_least_planned(report + staged).conflict_count != report_of(self._execution.job).conflict_count:
                await self._store_now(at_least_planned(report + replace(staged, counts={})))

        async def unreported(_: int) -> None:
            """A transaction that is under way adds nothing to the progress."""

        for level in dependencies.levels():
            async for batch in _batches(planner, dependencies, level):
                report += await writer.commit(batch, unreported, announce)
                await self._execution.checkpoint(report.documents, total, "writing")
        self._store(at_least_planned(report))

    async def _reviewed(self, done: int) -> None:
        await self._execution.checkpoint(done, phase="checking")

    async def _staged(self, done: int) -> None:
        """It holds locks, so it gives way to no other work; a pause ends the transaction."""
        self._execution.report(done, phase="writing")
        if self._execution.is_paused:
            await self._execution.checkpoint()

    def _store(self, report: Report) -> None:
        self._execution.job = replace(self._execution.job, payload=payload_of(self._task, report))

    async def _store_now(self, report: Report) -> None:
        """Store the conflicts before a commit, after which no later attempt could find them."""
        self._store(report)
        await self._gateway.jobs.flush()


async def _batches(planner: Planner, dependencies: Dependencies, level: int) -> AsyncIterator[Pages]:
    """Yield the pages of each transaction of a level."""
    pages = partial(planner.pages, lambda entity_key: dependencies.level_of(entity_key) == level)
    if level == LEVEL_LAST:
        yield pages
    else:
        async for page in pages():
            yield partial(_only, page)


async def _only(page: list[Change]) -> AsyncIterator[list[Change]]:
    yield page
