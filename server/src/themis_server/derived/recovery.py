"""Files of columns, vectors or words from one run of the node to the next, however the run ends.

    a file was made       it is synced and gets a note: how far its shards are, and which keys it lacks up to there
    each minute, a stop   the note is written anew, so a start needs only the latest events, however old the file is
    a start               writes are watched; then the file is checked, and events tell what was written after the note

What is in doubt is removed, and made anew by the next query that wants it.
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
from themis_server.statemachine.events import UnreadableEvent
from themis_server.storage.engine import EngineError, Reader
from themis_server.storage.watch import KEYS_MAX, WriteWatch

FORMAT: Final = 2
"""To be raised when one of these files is laid out differently. Those of another release are not trusted either."""
_CHECKPOINT_S: Final = 60.0
_REPLAY_S: Final = 5.0
_POLL_S: Final = 0.001
_log = get_logger(__name__).limited()


class DerivedFileRecovery:
    """Looks after the notes of one folder. Belongs to the event loop."""

    def __init__(
        self,
        kept: DerivedFileRegistry,
        state: Reader,
        installs: Callable[[], Mapping[int, int]],
        *,
        made_by: str = "",
        replay_s: float = _REPLAY_S,
        renew_s: float = _CHECKPOINT_S,
    ) -> None:
        """Take up what an earlier run has left; before any query.

        Args:
            kept: who hands out the files.
            state: the state of the node.
            installs: returns the shards that are here and whole, with how often their states were replaced.
            made_by: what else than this program decides what is in a file.
            replay_s: how long the state may take to come as far as it was.
            renew_s: how often notes are brought up to date.
        """
        self._registry = kept
        self._state = state
        self._installs = installs
        self._format = f"{FORMAT} {__version__} {made_by}"
        self._checkpoint_s = renew_s
        self._checkpoints: dict[Path, tuple[int, tuple[FeedPosition, ...]]] = {}
        """Of each file that has a note, its checksum and the positions in it."""
        self._is_closing = False
        here, left = installs(), list[tuple[Path, Manifest, WriteWatch]]()
        for path, note in manifest.scan_directory(kept.folder, self._format).items():
            shards = tuple([(one.shard, here[one.shard]) for one in note.positions if one.shard in here])
            if len(shards) < len(note.positions):
                self._discard(path, "a shard is not here any more")
                continue
            file = DerivedFile(path, note.collection, shards, note.names, note.rows, note.size)
            left.append((path, note, kept.begin_recovery(file)))
        self._task = asyncio.create_task(self._run(left, replay_s), name="query-notes")

    async def close(self) -> None:
        """Write the notes a last time."""
        self._is_closing = True
        self._registry.close()
        await self._task

    async def _run(self, left: list[tuple[Path, Manifest, WriteWatch]], replay_s: float) -> None:
        await self._recover_all(left, replay_s)
        while True:
            is_last = self._is_closing
            self._registry.updated.clear()
            await self._checkpoint_all()
            if is_last:
                return
            with suppress(TimeoutError):
                async with asyncio.timeout(self._checkpoint_s):
                    await self._registry.updated.wait()

    # After a start

    async def _recover_all(self, left: list[tuple[Path, Manifest, WriteWatch]], replay_s: float) -> None:
        until_s = asyncio.get_running_loop().time() + replay_s
        while left and not self._is_closing:
            path, note, watch = left.pop()  # the latest first
            if not self._registry.has(path):
                continue
            try:
                self._registry.finish_recovery(path, await self._missed_keys(path, note, watch, until_s))
                self._checkpoints[path] = note.checksum, note.positions
            except (StaleFileError, OSError, EngineError, UnreadableEvent) as why:
                self._discard(path, str(why))
            except Exception as error:  # queries wait for the outcome
                _log.error("query.file.failed", path=str(path), exc=error)
                self._discard(path, "it could not be checked")
        for path, _, _ in left:
            self._registry.abort_recovery(path)

    async def _missed_keys(self, path: Path, note: Manifest, watch: WriteWatch, until_s: float) -> set[bytes]:
        """Return the keys that were written after a file was made, and before the watch began."""
        while watch.mark() is None and self._registry.has(path):  # a write that it does not know has yet to be seen
            await asyncio.sleep(_POLL_S)
        found = set(note.changed)
        for then in note.positions:
            found |= await keys_written_since(self._state, then, note.collection, KEYS_MAX - len(found), until_s)
        if len(found) > KEYS_MAX:
            raise StaleFileError("too much was written since")
        if await asyncio.to_thread(manifest.checksum_of, path) != note.checksum:
            raise StaleFileError("it is damaged")
        return found

    def _discard(self, path: Path, why: str) -> None:
        _log.info("query.file.discarded", path=str(path), why=why)
        self._registry.abort_recovery(path)
        manifest.remove(path)

    # While the node runs

    async def _checkpoint_all(self) -> None:
        files = self._registry.files()
        self._checkpoints = {
            file.path: self._checkpoints[file.path] for file in files if file.path in self._checkpoints
        }
        for file in files:
            try:
                await self._checkpoint(file)
            except (OSError, EngineError) as error:  # the note before, if there is one, still holds
                if self._registry.has(file.path):
                    _log.warning("query.note.failed", path=str(file.path), why=str(error))
            await asyncio.sleep(0)

    async def _checkpoint(self, file: DerivedFile) -> None:
        checksum, noted = self._checkpoints.get(file.path) or (await asyncio.to_thread(_seal, file.path), ())
        self._checkpoints[file.path] = checksum, noted
        # In this order: a key is in the watch before its write can be seen, and a snapshot is told before it is there.
        found = [current_position(self._state, shard, file.collection) for shard, _ in file.shards]
        positions = tuple([one for one in found if one is not None])
        if len(positions) < len(found) or positions == noted:
            return
        changed = self._registry.changed_keys(file.path)
        if changed is not None and self._installs().items() >= set(file.shards):
            note = Manifest(
                self._format, file.collection, file.names, file.rows, file.size, checksum, positions, frozenset(changed)
            )
            await asyncio.to_thread(manifest.write, file.path, note)
            self._checkpoints[file.path] = checksum, positions


def _seal(path: Path) -> int:
    """Have a file written to the disk; return its checksum."""
    manifest.sync(path)
    return manifest.checksum_of(path)
