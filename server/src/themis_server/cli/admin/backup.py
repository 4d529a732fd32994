"""`themis-admin backup`: the commands for backups. The files are read and written here; no request names them."""

from __future__ import annotations

import argparse
import heapq
import sys
import time
from bisect import bisect
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from itertools import accumulate
from typing import TYPE_CHECKING, Any, Final

from msgspec import UNSET
from msgspec.structs import replace
from tenacity import (
    Retrying,
    retry_if_exception,
    retry_if_not_result,
    wait_fixed,
)

from themis_server.backup.chunks import encode_json
from themis_server.backup.encryption import MASTER_KEY_REFUSAL
from themis_server.backup.errors import (
    NAME_TAKEN,
    AccessDeniedError,
    BackupError,
    BackupKeyError,
    DamagedBackupError,
    StorageError,
    StorageUnavailableError,
)
from themis_server.backup.history import chain_to_continue, find_histories
from themis_server.backup.manifest import BackupId, Basis, File, Manifest
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.stream import Begin, Content, read_frames
from themis_server.backup.writer import BackupWriter
from themis_server.cli.admin.backup_choice import choose_backup, format_time, named_history
from themis_server.cli.admin.backup_keys import load_keys, with_remedy
from themis_server.cli.admin.client import AdminError, Client, ResponseError, UnreachableError
from themis_server.cli.admin.confirmation import confirm
from themis_server.cli.admin.output import Column, render, table
from themis_server.cli.admin.progress import progress
from themis_server.cli.admin.waiting import wait_growing
from themis_server.clock import SystemClock
from themis_server.metadata.topology import releases

if TYPE_CHECKING:
    from themis_server.backup.plan import PlannedRestore
    from themis_server.backup.selection import Selection

_CHOOSE_ANOTHER: Final = "`themis-admin backup verify` shows the intact backups, and --backup ID restores one"
_RETRYABLE: Final = (429, 503, 504)
_MANIFESTS_AT_ONCE: Final = 8
"""A week of a busy schedule has 60,000."""
_RETRY_FOR_S: Final = 60.0
_RETRY_S: Final = 1.0
_ROUND_BYTES: Final = 256 << 20
"""A restore asks for its progress after sending this much."""
_POLL_S: Final = 0.1
_COLUMNS: Final = (
    Column("BACKUP", lambda row: row["id"]),
    Column("TAKEN", lambda row: row["taken_at"]),
    Column("KIND", lambda row: row.get("kind")),
    Column("STATE", lambda row: row["state"]),
    Column("COLLECTIONS", lambda row: row.get("collections")),
    Column("ENTITIES", lambda row: row.get("entities")),
    Column("BYTES", lambda row: row.get("size_bytes")),
    Column("KEY", lambda row: row.get("key_id")),
    Column("CLUSTER", lambda row: row.get("cluster"), wide=True),
    Column("DROPPED", lambda row: ",".join(row.get("dropped", ())) or None, wide=True),
    Column("PARENT", lambda row: row.get("parent"), wide=True),
    Column("RELEASE", lambda row: row.get("release"), wide=True),
)
_HISTORY: Final = Column("HISTORY", lambda row: ",".join(row["histories"]) or None)


def create(client: Client, options: argparse.Namespace) -> int:
    """Take a backup."""
    repository = open_repository(options.destination, load_keys(options))
    if len(repository.keys) > 1:
        raise AdminError(f"a backup is encrypted with one key, but {len(repository.keys)} were given")
    try:
        basis = _basis(client, repository) if options.incremental else None
        manifest = _receive(client, repository, b"" if basis is None else encode_json(basis))
    except UnreachableError as error:
        raise AdminError(f"no backup was taken: {str(error).removesuffix('; the outcome is unknown')}") from error
    row = _describe(repository, manifest)
    _print(options, row, [row])
    return 0


def _basis(client: Client, repository: Repository) -> Basis | None:
    try:
        if chain := chain_to_continue(repository.finished(), _lineage_ends(client)):
            return repository.checked_basis(chain[-1])
        _say("this is a full backup: there is no earlier one")
    except AccessDeniedError as error:
        _say(f"this is a full backup: {error}")
    return None


def request(client: Client, options: argparse.Namespace) -> int:
    """Ask the cluster for a backup at the destination in its configuration."""
    schedule = client.request("POST", "/api/admin/backups/request")
    text = (
        "a node will take the backup within seconds; `themis-admin backup list DESTINATION` shows it when it is done\n"
    )
    sys.stdout.write(render(schedule, options.output, lambda _: text))
    return 0


def _receive(client: Client, repository: Repository, basis: bytes) -> Manifest:
    entities, total = 0, 0
    path = "/api/admin/backups" + ("?encrypted=true" if repository.keys else "")
    with client.stream("POST", path, basis) as read, closing(BackupWriter(repository)) as writer, progress() as show:
        for frame in read_frames(read):
            if isinstance(frame, Begin) and repository.keys and repository.keys[0].id == frame.master_key_id:
                raise AdminError(f"no backup was taken: {MASTER_KEY_REFUSAL}")
            writer.add(frame)
            if isinstance(frame, Begin):
                total = frame.entities
                if frame.why_full:
                    _say(f"this is a full backup: {frame.why_full}")
            elif isinstance(frame, Content):
                entities += frame.entities
                show(f"copied {entities:,} entities" + (f" of {total:,}" if entities <= total else ""))
        return writer.result()


def list_backups(options: argparse.Namespace) -> int:
    """List the backups at a destination, each history in the order in which they were taken."""
    repository = open_repository(options.destination, load_keys(options))
    finished, incomplete = repository.survey()
    if not finished and not incomplete:
        raise AdminError(f"there is no backup at {repository.storage.location}; check the destination")
    rows = {str(backup): _row(backup, "incomplete") for backup in incomplete}
    with ThreadPoolExecutor(_MANIFESTS_AT_ONCE) as pool:
        try:
            described = list(pool.map(partial(_listed_row, repository), finished))
        finally:
            pool.shutdown(cancel_futures=True)
    for backup, row in zip(finished, described, strict=True):
        if row.get("parent") and (state := rows.get(row["parent"], {}).get("state")) != "complete":
            row["state"] = "unreadable" if state == "unreadable" else "damaged"
        rows[str(backup)] = row
    histories = find_histories(repository, finished)
    names: dict[str, list[str]] = {}
    for history in histories:
        for backup in history.backups:
            names.setdefault(str(backup), []).append(history.name)
    order = heapq.merge(names, sorted(rows.keys() - names.keys()))
    items = [rows[key] | {"histories": names.get(key, [])} for key in order]
    columns = (*_COLUMNS, _HISTORY) if len(histories) > 1 else _COLUMNS
    sys.stdout.write(render({"items": items}, options.output, lambda wide: table(items, columns, wide=wide)))
    return 0


def _listed_row(repository: Repository, backup: BackupId) -> dict[str, Any]:
    try:
        return _describe(repository, repository.manifest(backup))
    except BackupKeyError as error:
        return _row(backup, "plaintext" if error.key_id is None else "locked") | {"key_id": error.key_id}
    except DamagedBackupError as error:
        _say(str(error))
        return _row(backup, "damaged")
    except StorageUnavailableError:
        raise
    except StorageError as error:
        _say(str(error))
        return _row(backup, "unreadable")


def delete(options: argparse.Namespace) -> int:
    """Delete a backup and those that build on it, or the backups that belong to one history and to no other."""
    repository = open_repository(options.destination, load_keys(options))
    if options.backup is not None:
        (first,) = _candidates(repository, options.backup)
        backups = [one for one in repository.finished() if one.chain == first.chain and one >= first]
        confirm(options, f"Delete {first}, and {len(backups) - 1:,} backups that build on it?")
    else:
        histories = find_histories(repository, _candidates(repository, None))
        history = named_history(histories, options.history)
        shared = {backup for other in histories if other is not history for backup in other.backups}
        backups = [backup for backup in history.backups if backup not in shared]
        confirm(options, f"Delete {len(backups):,} backups of history {history.name}, the last being {history.head}?")
    repository.delete(backups)
    items = [_row(backup, "deleted") for backup in backups]
    _print(options, {"items": items}, items)
    return 0


def verify(options: argparse.Namespace) -> int:
    """Check every file of the backups at a destination; return 1 if any is damaged, missing or cannot be checked."""
    from themis_server.backup.verification import verify_backups  # slow to import, and only needed here

    repository = open_repository(options.destination, load_keys(options))
    faults = verify_backups(repository, _candidates(repository, options.backup))
    items = [{"id": key, "state": _state(found), "faults": list(map(_explain, found))} for key, found in faults.items()]
    columns = (Column("BACKUP", lambda row: row["id"]), Column("STATE", lambda row: row["state"]))
    sys.stdout.write(render({"items": items}, options.output, lambda wide: table(items, columns, wide=wide)))
    for message in dict.fromkeys([_explain(fault) for found in faults.values() for fault in found]):
        _say(message)
    return int(any(faults.values()))


def _state(faults: Sequence[BaseException]) -> str:
    if not faults:
        return "intact"
    return "damaged" if any([isinstance(fault, DamagedBackupError) for fault in faults]) else "unverified"


def _explain(fault: BaseException) -> str:
    return with_remedy(fault) if isinstance(fault, BackupKeyError) else str(fault)


def restore(client: Client, options: argparse.Namespace) -> int:
    """Restore a backup, or resume its restore; return when its indexes are ready."""
    from themis_server.cli.admin.backup_selection import selection_of  # slow to import, and only needed here
    from themis_server.cli.admin.restore_advice import RestoreAdvice

    selection = selection_of(options)
    advice = RestoreAdvice(client, options, selection)
    repository = open_repository(options.destination, load_keys(options))
    path = f"/api/admin/restores?overwrite={str(options.overwrite).lower()}"
    try:
        backup, history, (plan, chunks, notes) = _prepare(client, repository, options, selection)
    except (BackupKeyError, UnreachableError):
        raise
    except (AdminError, BackupError) as error:
        raise AdminError("\n  ".join([str(error), *advice.from_history()])) from None
    if options.to is not None and not selection.dropped and not options.accept_gap:
        hints = advice.from_history()
    else:  # a copy or a replacement succeeds also if it takes a later collection than was meant
        hints = advice.of_dropped(repository, history) if options.overwrite or selection.new_name else []
    for hint in hints:
        _say(f"note: {hint}")
    if options.overwrite:
        confirm(options, f"Replace existing data with that of backup {backup}?", scripts_need_yes=False)
    try:
        _check_files(repository, [source for files in chunks for source in files])
    except DamagedBackupError as error:
        raise AdminError(f"{error}; nothing was changed; {_CHOOSE_ANOTHER}") from None
    try:
        # Without the digest the job cannot go on alone, so Ctrl-C stops a restore whose job is not known yet.
        status = _send(client, f"{path}&first=true", encode_json(replace(plan, files_digest=UNSET)))
    except ResponseError as error:
        if NAME_TAKEN not in str(error):
            raise
        lines = [*advice.from_history(), *advice.for_taken_name(repository, history, backup)]
        raise AdminError("\n  ".join([f"{str(error).partition(';')[0]}, so nothing was restored", *lines])) from None
    body = encode_json(plan)
    _say(f"{'resuming the restore of' if any(status['chunks']) else 'restoring'} backup {backup}")
    for note in notes:
        _say(f"note: {note}")
    if job := status.get("job_id"):
        _say(f"its job is {job}")
    total = sum([file.size_bytes for files in chunks for _, file in files])

    def load(show: Callable[[str], None]) -> None:
        """Send the missing chunks, until the cluster has all."""
        nonlocal status
        while status["state"] != "done":
            missing = [
                (position, number, files[number])
                for position, (files, loaded) in enumerate(zip(chunks, status["chunks"], strict=True))
                for number in range(loaded, len(files))
            ]
            if not missing:
                indexed = status["indexed"]
                show(f"building indexes: {indexed:.0%}" if indexed < 1 else "validating foreign keys")
                return
            left = sum([file.size_bytes for _, _, (_, file) in missing])
            # A node that has restarted ignores chunks until it gets those that it had only collected.
            sent = accumulate([file.size_bytes for _, _, (_, file) in missing])
            del missing[bisect(list(sent), _ROUND_BYTES) + 1 :]
            with repository.read_ahead([source for _, _, source in missing]) as reads:
                for (position, number, (_, file)), read in zip(missing, reads, strict=True):
                    target = f"/api/admin/restores/{status['restore_id']}/chunks?position={position}&number={number}"
                    _send(client, target, read.result())
                    left -= file.size_bytes
                    show(f"loading {plan.definitions.collections[position].label}: {1 - left / total:.0%} in all")
            status = _send(client, path, body)

    def advance(show: Callable[[str], None]) -> bool:
        nonlocal status
        status = _send(client, path, body)
        load(show)
        return bool(status["state"] == "done")

    try:
        if status["state"] != "done":
            with progress() as show:
                Retrying(retry=retry_if_not_result(bool), wait=wait_growing(_POLL_S))(advance, show)
    except DamagedBackupError as error:
        raise AdminError(f"{error}; drop the restoring_* collections; {_CHOOSE_ANOTHER}") from None
    except (AdminError, BackupError, KeyboardInterrupt) as error:
        if (job := status.get("job_id")) and isinstance(error, ResponseError) and _is_canceled(client, job):
            raise
        _say(f"the restore is unfinished: resume it with --backup {backup}, or drop the restoring_* collections")
        if job:
            _leave_job(client, job, is_interrupted=isinstance(error, KeyboardInterrupt), overwrite=options.overwrite)
        raise
    for note in status["notes"]:
        _say(f"note: {note}")
    restored = [
        {"collection": definition.label, "entities": expectation.entities}
        for definition, expectation in zip(plan.definitions.collections, plan.expectations, strict=True)
    ]
    document = {**_row(backup, "restored"), "collections": restored, "notes": [*notes, *status["notes"]]}
    columns = (Column("RESTORED", lambda row: row["collection"]), Column("ENTITIES", lambda row: row["entities"]))
    sys.stdout.write(render(document, options.output, lambda wide: table(restored, columns, wide=wide)))
    return 0


def _prepare(
    client: Client, repository: Repository, options: argparse.Namespace, selection: Selection
) -> tuple[BackupId, list[BackupId], PlannedRestore]:
    """Return the backup to restore, those of its history, and its checked plan."""
    from themis_server.backup.plan import plan_restore  # as in `restore`
    from themis_server.cli.admin.backup_selection import find_selection

    chosen, history = _choose(client, repository, options)
    try:
        backup = find_selection(repository, history, chosen, selection)
        plan, _, notes = planned = plan_restore(repository, backup, selection)
    except DamagedBackupError as error:
        raise AdminError(f"{error}; {_CHOOSE_ANOTHER}") from None
    is_empty = selection.is_everything and not plan.definitions.collections and not plan.definitions.queries
    if options.backup is None and is_empty:
        raise AdminError(
            f"backup {backup} is of an empty cluster; choose one from `themis-admin backup list` with --backup, "
            "or name a dropped --collection or --namespace"
        )
    node = client.get("/version")  # a wrong endpoint fails at once; from here on, a node that is down is waited for
    if plan.relationships and not releases.at_least(node["server"], "0.9"):
        notes.append("its foreign keys and graphs are left out, since they need a node of release 0.9")
    return backup, history, planned


def _is_canceled(client: Client, job: str) -> bool:
    try:
        return client.get(f"/jobs/{job}")["state"] in ("canceling", "canceled")
    except AdminError:  # the caller reports the failure of the restore itself
        return False


def _leave_job(client: Client, job: str, *, is_interrupted: bool, overwrite: bool) -> None:
    """Say what becomes of a restore without this command. Who presses Ctrl-C does not want it to replace anything."""
    if is_interrupted:
        try:
            client.request("POST", f"/jobs/{job}/pause")
        except AdminError as error:
            _say(f"its job was not paused: {error}")
        else:
            _say(f"its job is paused; `themis-admin jobs cancel {job}` drops what it has loaded")
            return
    outlook = "replaces nothing, unless it has already begun to" if overwrite else "goes on if it can"
    _say(f"its job {outlook}; see `themis-admin jobs show {job}`")


def _candidates(repository: Repository, wanted: str | None) -> list[BackupId]:
    found = [backup for backup in repository.finished() if wanted in (None, str(backup))]
    if not found:
        which = "backup" if wanted is None else f"backup {wanted!r}"
        raise AdminError(f"{repository.storage.location} has no complete {which}; see `themis-admin backup list`")
    return found


def _choose(client: Client, repository: Repository, options: argparse.Namespace) -> tuple[BackupId, list[BackupId]]:
    """Return the backup that the flags name, and those in which to look for a dropped collection."""
    if options.backup is not None and options.history is not None:
        raise AdminError("--backup names one backup, so leave out --history")
    finished = _candidates(repository, options.backup)
    if options.backup is not None:
        return finished[0], finished
    histories = find_histories(repository, finished)
    chosen = choose_backup(repository, histories, options, partial(_lineage_ends, client), SystemClock().unix_ms())
    return chosen, next(history.backups for history in histories if chosen in history.backups)


def _lineage_ends(client: Client) -> list[BackupId]:
    return list(filter(None, map(BackupId.parse, client.get("/api/admin/backups").get("lineage") or ())))


def _check_files(repository: Repository, files: Sequence[tuple[str, File]]) -> None:
    """Read all files of a restore, so that damage is found before the cluster is changed."""
    with repository.read_ahead(files) as reads, progress() as show:
        for count, read in enumerate(reads, 1):
            read.result()
            show(f"checked {count:,} of {len(files):,} files")


def _send(client: Client, path: str, body: bytes) -> Any:
    """Send a step of a restore, which is safe to repeat, until the cluster takes it."""
    deadline_s, was_paused = time.monotonic() + _RETRY_FOR_S, False

    def should_retry(error: BaseException) -> bool:
        nonlocal deadline_s, was_paused
        if isinstance(error, ResponseError) and error.code == "job_conflict":  # it is paused
            if not was_paused:
                _say(str(error))
            deadline_s, was_paused = time.monotonic() + _RETRY_FOR_S, True
            return True
        is_transient = isinstance(error, UnreachableError) or (
            isinstance(error, ResponseError) and (error.status in _RETRYABLE or error.code == "metadata_conflict")
        )
        if not is_transient or time.monotonic() > deadline_s:
            return False
        _say(f"retrying: {error}")
        return True

    return Retrying(retry=retry_if_exception(should_retry), wait=wait_fixed(_RETRY_S))(
        client.request, "POST", path, body
    )


def _row(backup: BackupId, state: str) -> dict[str, Any]:
    return {"id": str(backup), "taken_at": format_time(backup.time), "state": state}


def _describe(repository: Repository, manifest: Manifest) -> dict[str, Any]:
    collections, entities = manifest.totals
    return _row(manifest.backup_id, "complete") | {
        "kind": "full" if manifest.parent is None else "incremental",
        "parent": manifest.parent,
        "cluster": manifest.cluster,
        "release": manifest.release,
        "collections": collections,
        "entities": entities,
        "dropped": sorted({one.drop.label for one in manifest.collections if one.drop is not None}),
        "size_bytes": manifest.size_bytes,
        "key_id": repository.key_id(manifest.id),
    }


def _print(options: argparse.Namespace, document: object, rows: Sequence[dict[str, Any]]) -> None:
    sys.stdout.write(render(document, options.output, lambda wide: table(rows, _COLUMNS, wide=wide)))


def _say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)
