"""`themis-admin backup`: create, list, verify and restore. The files are read and written here, never by a node."""

from __future__ import annotations

import argparse
import re
import sys
import time
from collections.abc import Sequence
from contextlib import closing, suppress
from datetime import UTC, datetime
from typing import Any, Final

from themis_server.backup.chunks import encode_json
from themis_server.backup.errors import BackupError, BackupKeyError, DamagedBackupError
from themis_server.backup.manifest import BackupId, Manifest
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.stream import Begin, Content, read_frames
from themis_server.backup.writer import BackupWriter
from themis_server.cli.admin.backup_keys import load_keys, with_remedy
from themis_server.cli.admin.client import AdminError, Client, ResponseError, UnreachableError
from themis_server.cli.admin.confirmation import confirm
from themis_server.cli.admin.output import Column, render, table

GAP_MAX_S: Final = 60
"""A backup that is this much older than the requested time is restored without a question."""
_CHOOSE_ANOTHER: Final = "`themis-admin backup verify` shows the intact backups, and --backup ID restores one"
_RETRYABLE: Final = (429, 503, 504)
_RETRY_FOR_S: Final = 60.0
_RETRY_S: Final = 1.0
_POLL_S: Final = 0.1
_POLL_MAX_S: Final = 2.0
_TIME: Final = re.compile(r"\d{4}-\d\d-\d\d([ T]\d\d:\d\d(:\d\d([.,]\d+)?)? ?(Z|[+-]\d\d(:?\d\d)?)?)?")
"""Stricter than `fromisoformat`, which reads 14.30 as 14:00:00.3, and the offset of a date as its time."""
_COLUMNS: Final = (
    Column("BACKUP", lambda row: row["id"]),
    Column("TAKEN", lambda row: row["taken_at"]),
    Column("KIND", lambda row: row.get("kind")),
    Column("STATE", lambda row: row["state"]),
    Column("COLLECTIONS", lambda row: row.get("collections")),
    Column("ENTITIES", lambda row: row.get("entities")),
    Column("BYTES", lambda row: row.get("size_bytes")),
    Column("KEY", lambda row: row.get("key_id")),
    Column("PARENT", lambda row: row.get("parent"), wide=True),
    Column("RELEASE", lambda row: row.get("release"), wide=True),
)


class _Progress:
    """Prints a line to standard error at most every few seconds."""

    def __init__(self) -> None:
        self._every_s = 1.0 if sys.stderr.isatty() else 10.0
        self._next_s = time.monotonic() + 1.0

    def show(self, text: str) -> None:
        if time.monotonic() >= self._next_s:
            self._next_s = time.monotonic() + self._every_s
            _say(text)


def create(client: Client, options: argparse.Namespace) -> int:
    """Take a backup."""
    repository = open_repository(options.destination, load_keys(options))
    if len(repository.keys) > 1:
        raise AdminError(f"a backup is encrypted with one key, but {len(repository.keys)} were given")
    previous = repository.next_basis() if options.incremental else None
    if options.incremental and previous is None:
        _say("this is a full backup: there is no earlier one")
    try:
        manifest = _receive(client, repository, b"" if previous is None else encode_json(previous.basis))
    except UnreachableError as error:
        raise AdminError(f"no backup was taken: {str(error).removesuffix('; the outcome is unknown')}") from error
    row = _describe(repository, manifest)
    _print(options, row, [row])
    return 0


def request(client: Client, options: argparse.Namespace) -> int:
    """Ask the cluster for a backup at the destination in its configuration."""
    schedule = client.request("POST", "/api/admin/backups/request")
    text = (
        "a node will take the backup within seconds; `themis-admin backup list DESTINATION` shows it when it is done\n"
    )
    sys.stdout.write(render(schedule, options.output, lambda _: text))
    return 0


def _receive(client: Client, repository: Repository, basis: bytes) -> Manifest:
    progress, entities, total = _Progress(), 0, 0
    path = "/api/admin/backups" + ("?encrypted=true" if repository.keys else "")
    with client.stream("POST", path, basis) as read, closing(BackupWriter(repository)) as writer:
        for frame in read_frames(read):
            writer.add(frame)
            if isinstance(frame, Begin):
                total = frame.entities
                if frame.why_full:
                    _say(f"this is a full backup: {frame.why_full}")
            elif isinstance(frame, Content):
                entities += frame.entities
                progress.show(f"copied {entities:,} entities" + (f" of {total:,}" if entities <= total else ""))
        return writer.result()


def list_backups(options: argparse.Namespace) -> int:
    """List the backups at a destination, as their manifests describe them."""
    repository = open_repository(options.destination, load_keys(options))
    finished, incomplete = repository.survey()
    if not finished and not incomplete:
        raise AdminError(f"there is no backup at {repository.storage.location}; check the destination")
    rows = {str(backup): _row(backup, "incomplete") for backup in incomplete}
    for backup in finished:
        try:
            row = _describe(repository, repository.manifest(backup))
        except BackupKeyError as error:
            row = _row(backup, "plaintext" if error.key_id is None else "locked") | {"key_id": error.key_id}
        except BackupError as error:
            _say(str(error))
            row = _row(backup, "damaged")
        if row.get("parent") and rows.get(row["parent"], {}).get("state") != "complete":
            row["state"] = "damaged"
        rows[str(backup)] = row
    items = [rows[backup] for backup in sorted(rows)]
    _print(options, {"items": items}, items)
    return 0


def verify(options: argparse.Namespace) -> int:
    """Check every file of the backups at a destination; return 1 if any is damaged, missing or cannot be checked."""
    repository = open_repository(options.destination, load_keys(options))
    faults = repository.verify(_candidates(repository, options.backup))
    items = [{"id": key, "state": _state(found), "faults": list(map(_explain, found))} for key, found in faults.items()]
    columns = (Column("BACKUP", lambda row: row["id"]), Column("STATE", lambda row: row["state"]))
    sys.stdout.write(render({"items": items}, options.output, lambda wide: table(items, columns, wide=wide)))
    for found in faults.values():
        for fault in found:
            _say(_explain(fault))
    return int(any(faults.values()))


def _state(faults: Sequence[BaseException]) -> str:
    if not faults:
        return "intact"
    return "unverified" if isinstance(faults[0], BackupKeyError) else "damaged"


def _explain(fault: BaseException) -> str:
    return with_remedy(fault) if isinstance(fault, BackupKeyError) else str(fault)


def restore(client: Client, options: argparse.Namespace) -> int:
    """Restore a backup, or resume its restore; return when its indexes are ready."""
    from themis_server.backup.plan import Selection, plan_restore  # slow to import, and only needed here

    if options.new_name is not None and options.collection is None:
        raise AdminError("--as needs --collection")
    repository = open_repository(options.destination, load_keys(options))
    backup = _choose(_candidates(repository, options.backup), options)
    selection = Selection(options.collection, options.new_name, options.without_expiry)
    try:
        plan, chunks, notes = plan_restore(repository, backup, selection)
    except DamagedBackupError as error:
        raise AdminError(f"{error}; {_CHOOSE_ANOTHER}") from None
    if options.backup is None and not plan.definitions.collections and not plan.definitions.queries:
        raise AdminError(
            f"backup {backup} is of an empty cluster; choose one from `themis-admin backup list` with --backup"
        )
    if options.overwrite:
        confirm(options, f"Replace existing data with that of backup {backup}?", scripts_need_yes=False)
    path, body = f"/api/admin/restores?overwrite={str(options.overwrite).lower()}", encode_json(plan)
    client.get("/version")  # a wrong endpoint fails at once; from here on, a node that is down is waited for
    status = _send(client, f"{path}&first=true", body)
    _say(f"{'resuming the restore of' if any(status['chunks']) else 'restoring'} backup {backup}")
    for note in notes:
        _say(f"note: {note}")
    progress, poll_s = _Progress(), _POLL_S
    total = sum([file.size_bytes for files in chunks for _, file in files])
    try:
        while status["state"] != "done":
            missing = [
                (position, number, files[number])
                for position, (files, loaded) in enumerate(zip(chunks, status["chunks"], strict=True))
                for number in range(loaded, len(files))
            ]
            left = sum([file.size_bytes for _, _, (_, file) in missing])
            reads = repository.read_ahead([source for _, _, source in missing])
            for (position, number, (_, file)), read in zip(missing, reads, strict=True):
                target = f"/api/admin/restores/{status['restore_id']}/chunks?position={position}&number={number}"
                _send(client, target, read.result())
                left -= file.size_bytes
                progress.show(f"loading {plan.definitions.collections[position].label}: {1 - left / total:.0%} in all")
            if not missing:
                progress.show(f"building indexes: {status['indexed']:.0%}")
                time.sleep(poll_s)
                poll_s = min(poll_s * 1.2, _POLL_MAX_S)
            status = _send(client, path, body)
    except DamagedBackupError as error:
        raise AdminError(f"{error}; drop the restoring_* collections; {_CHOOSE_ANOTHER}") from None
    except (AdminError, BackupError, KeyboardInterrupt):
        _say(f"the restore is unfinished: resume it with --backup {backup}, or drop the restoring_* collections")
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


def parse_time(text: str) -> datetime:
    """Parse the value of --to; without an offset it is in the local time zone."""
    if _TIME.fullmatch(text):
        with suppress(ValueError, OverflowError):
            given = datetime.fromisoformat(text)
            if given.tzinfo is None and given.timestamp() != given.replace(fold=1).timestamp():
                raise argparse.ArgumentTypeError(
                    f"the local clock repeats or skips {text!r}; add an offset, such as +02:00 or Z"
                )
            return given.astimezone(UTC)
    raise argparse.ArgumentTypeError(f'must be a time such as "2026-12-23 14:00", not {text!r}')


def _candidates(repository: Repository, wanted: str | None) -> list[BackupId]:
    found = [backup for backup in repository.finished() if wanted in (None, str(backup))]
    if not found:
        which = "backup" if wanted is None else f"backup {wanted!r}"
        raise AdminError(f"{repository.storage.location} has no complete {which}; see `themis-admin backup list`")
    return found


def _choose(backups: Sequence[BackupId], options: argparse.Namespace) -> BackupId:
    """Return the newest backup that has no write made after --to."""
    wanted: datetime | None = options.to
    if wanted is None:
        return backups[-1]
    earlier = [backup for backup in backups if backup.time <= wanted]
    if not earlier:
        raise AdminError(f"no backup is as old as {_time(wanted)}; the oldest is of {_time(backups[0].time)}")
    gap = wanted - earlier[-1].time
    _say(
        f"the last backup before {_time(wanted)} is of {_time(earlier[-1].time)}: "
        f"the writes of the {gap.total_seconds():,.1f} s in between will be missing"
    )
    if gap.total_seconds() > GAP_MAX_S and not options.accept_gap:
        if sys.stdin.isatty():
            _say("restore it anyway? [y/N]")
            if sys.stdin.readline().strip().lower() in ("y", "yes"):
                return earlier[-1]
        raise AdminError(f"the gap is above {GAP_MAX_S} s, so nothing was restored; pass --accept-gap to accept it")
    return earlier[-1]


def _send(client: Client, path: str, body: bytes) -> Any:
    """Send a step of a restore, which is safe to repeat, until the cluster takes it."""
    deadline_s = time.monotonic() + _RETRY_FOR_S
    while True:
        try:
            return client.request("POST", path, body)
        except ResponseError as error:
            is_transient = error.status in _RETRYABLE or error.code == "metadata_conflict"
            if not is_transient or time.monotonic() > deadline_s:
                raise
            _say(f"retrying: {error}")
        except UnreachableError as error:
            if time.monotonic() > deadline_s:
                raise
            _say(f"retrying: {error}")
        time.sleep(_RETRY_S)


def _row(backup: BackupId, state: str) -> dict[str, Any]:
    return {"id": str(backup), "taken_at": _time(backup.time), "state": state}


def _describe(repository: Repository, manifest: Manifest) -> dict[str, Any]:
    backup = BackupId.parse(manifest.id)
    assert backup is not None
    return _row(backup, "complete") | {
        "kind": "full" if manifest.parent is None else "incremental",
        "parent": manifest.parent,
        "release": manifest.release,
        "collections": len(manifest.collections),
        "entities": sum([collection.entities for collection in manifest.collections]),
        "size_bytes": manifest.size_bytes,
        "key_id": repository.key_id(manifest.id),
    }


def _time(moment: datetime) -> str:
    return moment.astimezone(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def _print(options: argparse.Namespace, document: object, rows: Sequence[dict[str, Any]]) -> None:
    sys.stdout.write(render(document, options.output, lambda wide: table(rows, _COLUMNS, wide=wide)))


def _say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)
