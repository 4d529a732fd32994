"""Crash-safe installation of a staged snapshot in place of a group's state.

    1  raft/   write N, the intent: the bulk load and the new log start    synced: now certain to complete
    2  data/   clear the group's ranges, ingest the load                   in steps; durable at the end
    3  raft/   empty the log, set S and H from the snapshot, delete N      one write, synced
    4          discard the load

A crash before step 1 is durable leaves the old state and an orphaned load, which the next start discards. After step 1
the state may be partial, and the next start repeats steps 2 to 4 before the group is used. The group must not be read
between steps 1 and 4.
"""

from __future__ import annotations

from collections.abc import Iterator

import msgspec

import themis_native
from themis_server.replication.log import HardState, Log, LogStart
from themis_server.replication.snapshot.announcement import matches_manifest
from themis_server.replication.snapshot.staging import PendingSnapshot
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import keys
from themis_server.storage.engine import Engine, Overlay
from themis_server.storage.errors import CorruptionError


class SnapshotMismatch(Exception):
    """The Raft message does not describe the content received with it. Nothing was changed."""


class _InstallIntent(msgspec.Struct, array_like=True, frozen=True):
    """The intent record of an installation: what `redo` needs to complete it."""

    load: str
    index: int
    term: int
    membership: bytes
    hard_state: tuple[int, int, int] | None
    """None if the log stays as it is."""


_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(_InstallIntent)


def install(
    log: Engine,
    state: Engine,
    group: int,
    staged: PendingSnapshot,
    snapshot: themis_native.Snapshot,
    hard_state: HardState,
) -> Iterator[None]:
    """Return the steps of an installation, which is durable after the last. May be repeated after `DiskFull`.

    Args:
        log: the raft/ database.
        state: the data/ database.
        group: the group number.
        staged: the content.
        snapshot: the snapshot that Raft wants installed.
        hard_state: the group's hard state as of the same Ready.

    Raises:
        SnapshotMismatch: at once, if `staged` is not the content of `snapshot`.
        CorruptionError: the staged files differ from what was finished; nothing was changed.
    """
    manifest = staged.manifest
    if manifest.group != group or not matches_manifest(snapshot, manifest):
        raise SnapshotMismatch(
            f"group {group} expects a snapshot at entry {snapshot.index} of term {snapshot.term}, but the content is "
            f"{manifest.name} of group {manifest.group}, entry {manifest.index} of term {manifest.term}"
        )
    # Entries up to the snapshot's are committed, whether the Ready says so or not; a log that ends before its commit
    # index would be refused at the next start.
    commit = max(hard_state.commit, snapshot.index)
    intent = _InstallIntent(
        staged.load, snapshot.index, snapshot.term, snapshot.conf_state, (hard_state.term, hard_state.vote, commit)
    )
    slices = state.replace(keys.group_ranges(group), intent.load)  # raises now if the load is incomplete
    return _run(log, state, group, intent, slices)


def install_state(log: Engine, state: Engine, staged: PendingSnapshot) -> Iterator[None]:
    """Like `install`, for a snapshot at an entry that the log has durably committed. The log stays, and may grow."""
    manifest = staged.manifest
    intent = _InstallIntent(staged.load, manifest.index, manifest.term, b"", None)
    return _run(log, state, manifest.group, intent, state.replace(keys.group_ranges(manifest.group), intent.load))


def _run(log: Engine, state: Engine, group: int, intent: _InstallIntent, slices: Iterator[None]) -> Iterator[None]:
    begun = Overlay(log)
    begun.put(keys.pending_install(group), _encoder.encode(intent))
    log.write(begun)
    log.sync()
    yield
    yield from _finish(log, state, group, intent, slices)


def _finish(log: Engine, state: Engine, group: int, intent: _InstallIntent, slices: Iterator[None]) -> Iterator[None]:
    yield from slices
    applied = load_state(state, group).applied_index
    if applied != intent.index:
        raise CorruptionError(
            f"the snapshot of group {group} was installed at entry {intent.index}, but its state is at entry {applied}"
        )
    ended = Overlay(log)
    if intent.hard_state is not None:
        ended.delete_range(*keys.log_range(group, 0, (1 << 64) - 2))
        Log.save_start(ended, group, LogStart(intent.index, intent.term, intent.membership))
        Log.save_hard_state(ended, group, HardState(*intent.hard_state))
    ended.delete(keys.pending_install(group))
    log.write(ended)
    log.sync()
    yield
    state.discard_load(intent.load)


def pending(log: Engine) -> dict[int, str]:
    """Return {group: bulk load} for installations that a crash interrupted; raises `CorruptionError`."""
    return {group: intent.load for group, intent in _pending(log).items()}


def pending_index(log: Engine, group: int) -> int:
    """Return the index of the snapshot that a group has begun to install; 0 if there is none."""
    intent = _pending(log).get(group)
    return 0 if intent is None else intent.index


def _pending(log: Engine) -> dict[int, _InstallIntent]:
    found = {}
    for key, stored in log.scan(*keys.pending_installs()):
        group = int.from_bytes(key[1:])
        try:
            found[group] = _decoder.decode(stored)
        except msgspec.MsgspecError as error:
            raise CorruptionError(f"cannot read the install record of group {group}: {error}") from error
    return found


def redo(log: Engine, state: Engine, *, can_repair: bool = False) -> list[int]:
    """Complete the installations that a crash interrupted; return their groups. Call before reading logs or states.

    Raises `CorruptionError` if a load is missing or damaged: the old state is gone too, and the node must not continue
    as if it had never voted. With `can_repair`, an installation that fails on damage in `state` stays pending instead.
    """
    installed = []
    for group, intent in _pending(log).items():
        slices = state.replace(keys.group_ranges(group), intent.load, verify=True)
        try:
            for _ in _finish(log, state, group, intent, slices):
                pass
            installed.append(group)
        except CorruptionError:
            if not can_repair:
                raise
    return installed
