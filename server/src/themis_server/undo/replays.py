"""Keeps a retry from being told that its write succeeded, if an undo, a revert or a restore has taken that back.

The idempotency record does not know of this. So a replay looks for a job that may have selected its write, and the
history tells which documents that job has written. Idempotency keys outlive the history. Once the history is trimmed,
the replay is judged by the job's record alone.
"""

from __future__ import annotations

from collections.abc import AsyncGenerator, Collection, Mapping, Sequence
from contextlib import aclosing, suppress
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.idempotency_keys import origin_of
from themis_server.jobs.record import Job
from themis_server.shard.protocol.history_wire import WriteFilter
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.statemachine.history.history_format import Record
from themis_server.statemachine.history.restore_points import RestorePoint
from themis_server.statemachine.version import VERSION_MAX, to_unix_ms
from themis_server.undo.obstacles import clock_skew_ms
from themis_server.undo.report import Period, Task, report_of, task_of
from themis_server.undo.resumer import UndoResumer
from themis_server.undo.selections import Selection, selection_of

_BACKUP_DOUBT_MS: Final = 5000
"""A backup is dated after its snapshot, and by another node's clock than a write."""


class Replay(NamedTuple):
    """A successful write whose outcome was found under its idempotency key."""

    key: str | None
    write_id: bytes
    namespaces: Collection[str]
    versions: Mapping[str, int]
    """By URN. That of a statement has none."""
    began_ms: int = 0
    """The Unix time of a statement; 0 if unknown."""


async def require_in_force(gateway: Gateway, replay: Replay) -> None:
    """Raise write_undone if some of a write has been taken back, or what `undone_documents` raises."""
    async with aclosing(undone_documents(gateway, replay)) as found:
        async for _, error in found:
            raise error


async def undone_documents(gateway: Gateway, replay: Replay) -> AsyncGenerator[tuple[str, ThemisServerError], None]:
    """Yield the URNs whose change is taken back (empty if unknown) with their errors; raises if a shard is down."""
    if origin_of(replay.key) == KeyOrigin.GENERATED:  # its call is still under way, so it counts as the earlier one
        return
    jobs = await _undo_jobs(gateway)
    if name := await _lost_in_restore(gateway, replay):
        yield "", write_undone(f"the collection {name} has since been restored from a backup that may lack it")
    suspects = [
        (job, task)
        for job, task in jobs
        if task.target == replay.write_id or (task.period is not None and task.namespace in replay.namespaces)
    ]
    if not suspects:
        return
    try:
        if await gateway.history.summary(replay.write_id) is not None:
            selections = {task.write_id: selection_of(gateway.history, task) for _, task in jobs}
            async for records in gateway.history.of_write(replay.write_id):
                for urn, undo in await _undone_among(gateway, records, selections):
                    yield urn, write_undone(f"the undo or revert {undo.hex()} has taken back its change of {urn}")
            return
    except ThemisServerError as error:
        if error.code != ErrorCode.HISTORY_UNAVAILABLE:
            raise
    written = [task for job, task in jobs if report_of(job).counts]
    for job, task in suspects:
        if task in written and _is_in_force(task, written):
            why = f"the undo or revert {task.write_id.hex()} may have taken it back, and the history no longer tells"
            for urn in await _covered(gateway, replay, job, task):
                yield urn, write_undone(why)


async def _lost_in_restore(gateway: Gateway, replay: Replay) -> str:
    """Return the name of a written collection that now is from a backup without the write; empty if there is none.

    The key of a single write ends with its collection, but not that of a statement or a transaction.
    """
    catalog = gateway.catalog_sync.catalog
    live = [one for name in replay.namespaces for one in catalog.collections.get(name, {}).values()]
    if not (restored := [one for one in live if one.record.backup_ms]):
        return ""
    successors = {
        old.id: new
        for new in restored
        for drop in catalog.drops.of(gateway.access.namespace_id(new.namespace))
        for old in drop.record.dropped
        if old.name == new.name and old.id not in catalog.by_id
    }
    summaries = await gateway.history.summaries([replay.write_id], WriteFilter(frozenset(successors)))
    if (summary := summaries.get(replay.write_id)) is None or summary.is_trimmed:
        # Only the time of a statement is left, so any collection may be one that it wrote.
        time_ms, since_ms = replay.began_ms, replay.began_ms - clock_skew_ms(gateway)
        suspects = [one for one in restored if since_ms <= one.record.restored_ms]
    else:
        time_ms, written = to_unix_ms(summary.found_at[0]), summary.counts
        suspects = [new for old_id, new in successors.items() if old_id in written and new.id not in written]
    return next((one.name for one in suspects if time_ms > one.record.backup_ms - _BACKUP_DOUBT_MS), "")


async def _undo_jobs(gateway: Gateway) -> list[tuple[Job, Task]]:
    """A job is stored before it writes. A replay does not fail for want of the metadata store."""
    if not (gateway.catalog_sync.is_current or gateway.catalog_sync.is_store_down):
        with suppress(ThemisServerError):
            await gateway.confirm_jobs()
    return [(job, task_of(job)) for job in gateway.jobs.all_cached() if job.kind == UndoResumer.kind]


async def _undone_among(
    gateway: Gateway, records: Sequence[Record], selections: Mapping[bytes, Selection]
) -> list[tuple[str, bytes]]:
    """Return the URN of each record that is taken back, and by which write. `selections` are by those ids."""
    selected = [one for one in records if any(selection.selects(one) for selection in selections.values())]
    found = list[tuple[str, bytes]]()
    for number in {record.collection for record in selected}:
        own = [record for record in selected if record.collection == number]
        undoing: dict[bytes, list[Record]] = {record.uuid: [] for record in own}
        async for page in gateway.history.of_documents(number, {one.uuid: one.version for one in reversed(own)}):
            for later in page:
                if later.write_id in selections:
                    undoing[later.uuid].append(replace(later, before=None))
        if (collection := gateway.catalog_sync.catalog.by_id.get(number)) is not None:
            for record in own:
                if undo := _undo_of(record, undoing[record.uuid], selections):
                    found.append((collection.prefix.text + uuid_from_bytes(record.uuid), undo))
    return found


def _undo_of(record: Record, undoing: Sequence[Record], selections: Mapping[bytes, Selection]) -> bytes:
    """Return the write that has taken back a record, and has not been taken back itself; empty if there is none."""
    in_force = list[bytes]()
    for later in reversed(undoing):
        if not any([selections[one].selects(later) for one in in_force]):
            in_force.append(later.write_id)
    return next((one for one in in_force if selections[one].selects(record)), b"")


def _is_in_force(task: Task, written: Sequence[Task]) -> bool:
    return not any([_is_in_force(other, written) for other in written if other.target == task.write_id])


async def _covered(gateway: Gateway, replay: Replay, job: Job, task: Task) -> list[str]:
    """Return the URNs that a job may have selected, judging by its record alone."""
    if (period := task.period) is None:
        return list(replay.versions) or [""]
    collections = list(filter(None, map(gateway.catalog_sync.catalog.by_id.get, task.collections)))
    if replay.versions:
        prefixes = tuple([one.prefix.text for one in collections])
        return [urn for urn, one in replay.versions.items() if urn.startswith(prefixes) and _is_within(period, one)]
    summary, commands = await gateway.history.summary(replay.write_id), gateway.writes.commands
    if summary is not None and not summary.is_trimmed:  # it has also written a collection without history
        is_covered = not summary.counts.keys().isdisjoint(task.collections)
        return [""] if is_covered and _is_within(period, min(summary.first.values())) else []
    # The statement has ended at some time after it began, while its key was alive, and before the history begins.
    alive_since_ms = commands.now_ms() - commands.limits.idempotency_retention_ms
    if not job.is_active and job.ended_ms < max(replay.began_ms - clock_skew_ms(gateway), alive_since_ms):
        return []
    try:
        for collection in collections:
            await gateway.history.require_reach(collection.id, period.point.since)
    except ThemisServerError as error:
        if error.code != ErrorCode.HISTORY_UNAVAILABLE:
            raise
        return [""]
    return []


def _is_within(period: Period, version: int) -> bool:
    return _last_version(period.point) < version <= _last_version(period.until)


def _last_version(point: RestorePoint) -> int:
    return max([version for _, version in point.versions if version != VERSION_MAX], default=0)


def write_undone(why: str) -> ThemisServerError:
    """Return the error for the replay of a write that was taken back."""
    error = ThemisServerError(
        ErrorCode.WRITE_UNDONE,
        f"the write with this Idempotency-Key was applied, but {why}; read the data, and send what should be "
        "written again with a new key",
    )
    error.replayed = True
    return error
