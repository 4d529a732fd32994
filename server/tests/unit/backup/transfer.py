"""Backups and restores between nodes in the test's process."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import closing

from server.tests.unit.inprocess import InProcess
from themis_server.backup.capture import capture
from themis_server.backup.manifest import BackupId, Basis, Manifest, basis_of
from themis_server.backup.plan import plan_restore
from themis_server.backup.repository import Repository
from themis_server.backup.restore import Restorer
from themis_server.backup.selection import Selection
from themis_server.backup.stream import Begin, End, Frame
from themis_server.backup.verification import verify_backups
from themis_server.backup.writer import BackupWriter
from themis_server.storage import values

CHUNK_BYTES = 600
EVERYTHING = Selection()
_BASES: dict[str | None, Basis] = {}
"""Of the backups that others were built on, by id."""


async def frames_of(node: InProcess, previous: Manifest | None = None) -> list[Frame]:
    """Return the frames of a backup with tiny chunks, taken a second after the last."""
    node.clock.advance(1)
    basis = None if previous is None else basis_of([previous], _BASES.get(previous.parent))
    if basis is not None:
        _BASES[basis.id] = basis
    return [frame async for frame in capture(node.gateway, node.store, node.clock, basis, CHUNK_BYTES)]


def store(repository: Repository, frames: list[Frame], *, is_scheduled: bool = False) -> Manifest:
    """Write a backup."""
    with closing(BackupWriter(repository, is_scheduled=is_scheduled)) as writer:
        for frame in frames:
            writer.add(frame)
        return writer.result()


async def back_up(
    node: InProcess, repository: Repository, previous: Manifest | None = None, *, is_scheduled: bool = False
) -> Manifest:
    """Take a backup and write it."""
    return store(repository, await frames_of(node, previous), is_scheduled=is_scheduled)


async def why_full(node: InProcess, previous: Manifest) -> str:
    """Take a backup that must refuse to build on another, and return its reason."""
    begin, *_, end = await frames_of(node, previous)
    assert isinstance(begin, Begin)
    assert isinstance(end, End)
    assert end.manifest.parent is None
    assert all([collection.is_whole for collection in end.manifest.collections])
    return begin.why_full


def id_of(manifest: Manifest) -> BackupId:
    """Return the id of a backup."""
    backup = BackupId.parse(manifest.id)
    assert backup is not None
    return backup


async def restore(
    node: InProcess,
    repository: Repository,
    manifest: Manifest,
    selection: Selection = EVERYTHING,
    *,
    overwrite: bool = False,
    before_chunk: Callable[[], None] = lambda: None,
    notes: list[str] | None = None,
) -> int:
    """Restore a backup, or resume that, building no indexes; return how many chunks were sent."""
    plan, chunks, _ = plan_restore(repository, id_of(manifest), selection)
    if len(node.topology.current.nodes) == 1:  # or an overwrite would wait for the leases of other nodes
        node.gateway.pending_fences.notify_nodes = lambda: asyncio.sleep(0, True)
    restorer, sent = Restorer(node.gateway, node.changes, node.store, node.clock), 0
    status = await restorer.advance(plan, overwrite=overwrite, is_first=True)
    while status.state != "done":
        for position, (files, loaded) in enumerate(zip(chunks, status.chunks, strict=True)):
            for number in range(loaded, len(files)):
                before_chunk()
                await restorer.load(plan.id, position, number, repository.read(*files[number]))
                sent += 1
        await asyncio.sleep(0)  # the caller may be building indexes
        if status.indexed == 1:
            await node.gateway.references.run_once()
        status = await restorer.advance(plan, overwrite=overwrite)
    if notes is not None:
        notes += status.notes
    assert not verify_backups(repository, [manifest.backup_id])[manifest.id], "verify rejects what was restored"
    return sent


async def documents(node: InProcess, namespace: str = "app") -> dict[int, bytes]:
    """Return the documents of the collection users, by the numbers that `urn` was given."""
    handle, found = node.handle(node.catalog.collection(namespace, "users")), list[tuple[bytes, bytes]]()
    while entities := (await node.scanner.page(handle, found[-1][0] if found else None, 10_000)).entities:
        found += entities
    return {int.from_bytes(uuid[:4]): values.document_of(stored) for uuid, stored in found}
