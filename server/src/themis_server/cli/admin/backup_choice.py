"""Which backup `themis-admin backup restore` takes. Where the flags could mean several, it asks."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import Final

from themis_server.backup.errors import BackupError, BackupKeyError
from themis_server.backup.history import BackupHistory
from themis_server.backup.manifest import CLOCK_SKEW_MS, BackupId
from themis_server.backup.repository import Repository
from themis_server.cli.admin.client import AdminError

GAP_MAX_S: Final = 60
"""A backup that is this much older than the requested time is restored without a question."""


def choose_backup(
    repository: Repository,
    histories: Sequence[BackupHistory],
    options: argparse.Namespace,
    own: Callable[[], Sequence[BackupId]],
    now_ms: int,
) -> BackupId:
    """Return the last backup, or the last before --to. `own` returns the `Lineage.ends` of the target cluster."""
    histories = _unlocked(histories, now_ms) if options.history is None else [named_history(histories, options.history)]
    wanted: datetime | None = None if options.dropped else options.to  # then it bounds the time of the drop
    candidates: dict[BackupId, BackupHistory] = {}
    for history in histories:
        if earlier := [backup for backup in history.backups if wanted is None or backup.time <= wanted]:
            candidates[earlier[-1]] = history
    if wanted is not None and not candidates:
        oldest = min([min(history.backups) for history in histories])
        raise AdminError(f"no backup is as old as {format_time(wanted)}; the oldest is of {format_time(oldest.time)}")
    chosen = min(candidates) if len(candidates) == 1 else _live_branch(candidates, options, own) or _ask(candidates)
    if wanted is not None:
        _check_clocks(candidates[chosen], chosen, wanted, now_ms)
        _check_gap(chosen, _idle_until_ms(repository, candidates[chosen], chosen), wanted, options.accept_gap)
    return chosen


def named_history(histories: Sequence[BackupHistory], name: str) -> BackupHistory:
    """Return the history with a name, or the only one that has a chain or is of a cluster with that id."""
    found = [history for history in histories if history.name == name] or [
        history for history in histories if name in {history.cluster or None, *[one.chain for one in history.backups]}
    ]
    if len(found) != 1:
        listed = "".join([_describe(history.head, history) for history in found or histories])
        raise AdminError(f"--history {name!r} matches {len(found)} histories; name one of these:{listed}")
    return found[0]


def format_time(moment: datetime) -> str:
    """Return a time as the backup commands print it."""
    return moment.astimezone(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _unlocked(histories: Sequence[BackupHistory], now_ms: int) -> list[BackupHistory]:
    """Leave out the histories under other keys, which the choice of the key rules out, unless they may be newer."""
    unlocked = [history for history in histories if not isinstance(history.manifest, BackupKeyError)]
    dates = [history.head.created_ms for history in unlocked if history.head.created_ms <= now_ms + CLOCK_SKEW_MS]
    if not unlocked and isinstance(fault := histories[-1].manifest, BackupKeyError):
        raise fault
    return [history for history in histories if history in unlocked or history.head.created_ms > max(dates, default=0)]


def _live_branch(
    candidates: dict[BackupId, BackupHistory], options: argparse.Namespace, own: Callable[[], Sequence[BackupId]]
) -> BackupId | None:
    """For a copy beside a live collection, return that collection's own past among the branches of its cluster."""
    if options.new_name is None or len({history.cluster for history in candidates.values()}) > 1:
        return None
    ends = {end.chain: end.created_ms for end in own()}
    live = [backup for backup, history in candidates.items() if history.head.created_ms <= ends.get(history.name, -1)]
    if len(live) != 1 or (options.to is not None and live[0] != max(candidates)):
        return None
    others = "".join([_describe(backup, history) for backup, history in candidates.items() if backup not in live])
    print(f"note: this is from the history of the running cluster; --history selects another:{others}", file=sys.stderr)
    return live[0]


def _ask(candidates: dict[BackupId, BackupHistory]) -> BackupId:
    problem = f"the backups belong to {len(candidates)} histories"
    listed = "".join([_describe(backup, history) for backup, history in candidates.items()])
    answer = _prompt(f"{problem}:{listed}\nwhich history?")
    for backup, history in candidates.items():
        if answer == history.name:
            return backup
    raise AdminError(f"{problem}, so nothing was restored; choose with --history NAME or --backup ID:{listed}")


def _describe(backup: BackupId, history: BackupHistory) -> str:
    manifest = history.manifest
    if isinstance(manifest, BackupError):
        return f"\n  {history.name}: backup {backup}; {manifest}"
    collections, entities = manifest.totals
    last = f"has {entities:,} entities" if collections else "is of an empty cluster"
    return f"\n  {history.name}: backup {backup} of cluster {manifest.cluster or '-'}; its last backup {last}"


def _check_clocks(history: BackupHistory, chosen: BackupId, wanted: datetime, now_ms: int) -> None:
    for backup in history.backups[: history.backups.index(chosen)]:
        if backup.time > wanted and backup.created_ms <= now_ms:  # a date in the future is plainly the wrong one
            raise AdminError(
                f"{chosen} was taken after {backup}, so a clock was wrong and --to cannot decide; choose from "
                "`themis-admin backup list` with --backup ID"
            )


def _idle_until_ms(repository: Repository, history: BackupHistory, chosen: BackupId) -> int:
    """Return until when the schedule has skipped its backups after one, as far as the next one tells."""
    for later in history.backups[history.backups.index(chosen) + 1 :][:1]:
        with suppress(BackupError):  # then the whole gap counts
            return repository.manifest(later).idle_until_ms
    return 0


def _check_gap(chosen: BackupId, idle_until_ms: int, wanted: datetime, is_accepted: bool) -> None:
    gap_s = max(wanted.timestamp() - max(chosen.created_ms, idle_until_ms) / 1000, 0)
    if not gap_s:
        effect = "nothing was written in between"
    elif idle_until_ms > chosen.created_ms:
        effect = f"nothing was written after it, except perhaps in the last {gap_s:,.1f} s"
    else:
        effect = f"any writes of the {gap_s:,.1f} s in between will be missing"
    print(f"the last backup before {format_time(wanted)} is of {format_time(chosen.time)}: {effect}", file=sys.stderr)
    if gap_s > GAP_MAX_S and not is_accepted and _prompt("restore it anyway? [y/N]") not in ("y", "yes"):
        raise AdminError(f"the gap is above {GAP_MAX_S} s, so nothing was restored; pass --accept-gap to accept it")


def _prompt(question: str) -> str:
    """Return the operator's answer; "" without a terminal."""
    if not sys.stdin.isatty():
        return ""
    print(question, file=sys.stderr, flush=True)
    return sys.stdin.readline().strip().lower()
