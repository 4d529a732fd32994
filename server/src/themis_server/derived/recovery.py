"""Keeps column files usable across restarts and crashes.

    after a build         the file is synced and gets a manifest: the shards' feed positions, and the keys it lacks
    each minute, at stop  the manifest is rewritten, so recovery needs only recent events however old the file is
    at start              writes are tracked; then the checksum is verified, and the change feed gives the missed keys

A file in doubt is deleted, and rebuilt by the next query that needs it.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Final

from themis_server import __version__
from themis_server.derived import manifest
from themis_server.derived.feed_position import FeedPosition, StaleFileError, current_position, keys_written_since
from themis_server.derived.manifest import Manifest
from themis_server.derived.registry import DerivedFile, DerivedFileRegistry
from themis_server.observability.log import get_logger
from themis_server.polling import poll
from themis_server.statemachine.contents.events import UnreadableEvent
from themis_server.storage.engine import Reader
from themis_server.storage.errors import EngineError
from themis_server.storage.watch import KEYS_MAX, WriteWatch

FORMAT: Final = 7
"""Increment when the layout of any derived file changes. Files of another release are discarded too."""
_CHECKPOINT_S: Final = 60.0
_REPLAY_S: Final = 5.0
_POLL_S: Final = 0.001
_log = get_logger(__name__).limited()


class DerivedFileRecovery:
    """Recovers and checkpoints the files of one registry. Event loop only."""

    def __init__(
        self,
        registry: DerivedFileRegistry,
        state: Reader,
        installs: Callable[[], Mapping[int, int]],
        *,
        replay_s: float = _REPLAY_S,
        renew_s: float = _CHECKPOINT_S,
    ) -> None:
        """Start recovering the files of an earlier run. Must precede the first query.

        Args:
            registry: hands the files to queries.
            state: the node's storage.
            installs: returns the intact local shards, with how often the state of each was replaced.
            replay_s: how long log replay may take to restore the state.
            renew_s: the interval between checkpoints.
        """
        self._registry = registry
        self._files = registry.derived_files
        self._state = state
        self._installs = installs
        self._format = f"{FORMAT} {__version__}"
        self._checkpoint_s = renew_s
        self._checkpoints: dict[Path, tuple[int, tuple[FeedPosition, ...]]] = {}
        """For each file with a manifest, its checksum and checkpointed positions."""
        self._is_closing = False
        local_shards, pending = installs(), list[tuple[Path, Manifest, WriteWatch]]()
        for path, saved in manifest.scan_directory(self._files, registry.folder, self._format).items():
            shards = tuple(
                [
                    (position.shard, local_shards[position.shard])
                    for position in saved.positions
                    if position.shard in local_shards
                ]
            )
            if len(shards) < len(saved.positions):
                self._discard(path, "one of its shards is no longer on this node")
                continue
            file = DerivedFile(path, saved.collection, shards, saved.names, saved.rows, saved.size, saved.erasures)
            pending.append((path, saved, registry.begin_recovery(file)))
        self._task = asyncio.create_task(self._run(pending, replay_s), name="query-notes")

    async def close(self) -> None:
        """Write a final checkpoint."""
        self._is_closing = True
        self._registry.close()
        await self._task

    def remove_obsolete(self) -> None:
        """Checkpoint now, which deletes the files of dropped collections, and those from before an erasure."""
        self._registry.updated.set()

    async def _run(self, pending: list[tuple[Path, Manifest, WriteWatch]], replay_s: float) -> None:
        await self._recover_all(pending, replay_s)
        while True:
            is_last = self._is_closing
            self._registry.updated.clear()
            await self._checkpoint_all()
            if is_last:
                return
            with suppress(TimeoutError):
                async with asyncio.timeout(self._checkpoint_s):
                    await self._registry.updated.wait()

    # Recovery

    async def _recover_all(self, pending: list[tuple[Path, Manifest, WriteWatch]], replay_s: float) -> None:
        until_s = asyncio.get_running_loop().time() + replay_s
        while pending and not self._is_closing:
            path, saved, watch = pending.pop()  # newest first
            if not self._registry.has(path):
                continue
            try:
                self._registry.finish_recovery(path, await self._missed_keys(path, saved, watch, until_s))
                self._checkpoints[path] = saved.checksum, saved.positions
            except (StaleFileError, OSError, EngineError, UnreadableEvent) as why:
                self._discard(path, str(why))
            except Exception as error:  # queries wait for the outcome
                _log.error("query.file.failed", path=str(path), exc=error)
                self._discard(path, "verifying it failed")
        for path, _, _ in pending:
            self._registry.abort_recovery(path)

    async def _missed_keys(self, path: Path, saved: Manifest, watch: WriteWatch, until_s: float) -> set[bytes]:
        """Return the keys written after a file was built and before its watch started."""
        # A write that started before the watch may still be in progress.
        await poll(lambda: watch.mark() is not None or not self._registry.has(path), _POLL_S)
        found = set(saved.changed)
        for position in saved.positions:
            found |= await keys_written_since(self._state, position, saved.collection, KEYS_MAX - len(found), until_s)
        if len(found) > KEYS_MAX:
            raise StaleFileError("too many writes since the checkpoint")
        if await asyncio.to_thread(manifest.checksum_of, self._files, path) != saved.checksum:
            raise StaleFileError("its checksum does not match")
        return found

    def _discard(self, path: Path, why: str) -> None:
        _log.info("query.file.discarded", path=str(path), why=why)
        self._registry.abort_recovery(path)
        manifest.remove(path)

    # Checkpoints

    async def _checkpoint_all(self) -> None:
        try:
            files = self._registry.files()
        except EngineError:  # the engine has reported it
            return
        self._checkpoints = {
            file.path: self._checkpoints[file.path] for file in files if file.path in self._checkpoints
        }
        for file in files:
            try:
                await self._checkpoint(file)
            except (OSError, EngineError) as error:  # an earlier manifest is still valid
                if self._registry.has(file.path):
                    _log.warning("query.note.failed", path=str(file.path), why=str(error))
            await asyncio.sleep(0)

    async def _checkpoint(self, file: DerivedFile) -> None:
        checksum, checkpointed = self._checkpoints.get(file.path) or (
            await asyncio.to_thread(manifest.seal, self._files, file.path),
            (),
        )
        self._checkpoints[file.path] = checksum, checkpointed
        # The order matters: the watch gets a key before its write is visible, and installs are counted before they
        # apply.
        found = [current_position(self._state, shard, file.collection) for shard, _ in file.shards]
        positions = tuple([position for position in found if position is not None])
        if len(positions) < len(found) or positions == checkpointed:
            return
        changed = self._registry.changed_keys(file.path)
        if changed is not None and self._installs().items() >= set(file.shards):
            saved = Manifest(
                self._format,
                file.collection,
                file.names,
                file.rows,
                file.size,
                checksum,
                positions,
                frozenset(changed),
                file.erasures,
            )
            await asyncio.to_thread(manifest.write, self._files, file.path, saved)
            self._checkpoints[file.path] = checksum, positions
