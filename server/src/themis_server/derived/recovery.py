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
from themis_server.derived.feed_position import Outdated, Position, position, written_since
from themis_server.derived.manifest import Note
from themis_server.derived.registry import ColumnsKept, File
from themis_server.observability.log import get_logger
from themis_server.statemachine.events import UnreadableEvent
from themis_server.storage.engine import EngineError, Reader
from themis_server.storage.watch import KEYS_MAX, WriteWatch

FORMAT: Final = 2
"""To be raised when one of these files is laid out differently. Those of another release are not trusted either."""
_RENEW_S: Final = 60.0
_REPLAY_S: Final = 5.0
_WRITE_S: Final = 0.001
_log = get_logger(__name__).limited()


class Lasting:
    """Looks after the notes of one folder. Belongs to the event loop."""

    def __init__(
        self,
        kept: ColumnsKept,
        state: Reader,
        installs: Callable[[], Mapping[int, int]],
        *,
        made_by: str = "",
        replay_s: float = _REPLAY_S,
        renew_s: float = _RENEW_S,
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
        self._kept = kept
        self._state = state
        self._installs = installs
        self._form = f"{FORMAT} {__version__} {made_by}"
        self._renew_s = renew_s
        self._noted: dict[Path, tuple[int, tuple[Position, ...]]] = {}
        """Of each file that has a note, its checksum and the positions in it."""
        self._is_closing = False
        here, left = installs(), list[tuple[Path, Note, WriteWatch]]()
        for path, note in manifest.found_in(kept.folder, self._form).items():
            shards = tuple([(one.shard, here[one.shard]) for one in note.positions if one.shard in here])
            if len(shards) < len(note.positions):
                self._discard(path, "a shard is not here any more")
                continue
            file = File(path, note.collection, shards, note.names, note.rows, note.size)
            left.append((path, note, kept.take_up(file)))
        self._task = asyncio.create_task(self._run(left, replay_s), name="query-notes")

    async def close(self) -> None:
        """Write the notes a last time."""
        self._is_closing = True
        self._kept.close()
        await self._task

    async def _run(self, left: list[tuple[Path, Note, WriteWatch]], replay_s: float) -> None:
        await self._check_all(left, replay_s)
        while True:
            is_last = self._is_closing
            self._kept.has_news.clear()
            await self._renew_all()
            if is_last:
                return
            with suppress(TimeoutError):
                async with asyncio.timeout(self._renew_s):
                    await self._kept.has_news.wait()

    # After a start

    async def _check_all(self, left: list[tuple[Path, Note, WriteWatch]], replay_s: float) -> None:
        until_s = asyncio.get_running_loop().time() + replay_s
        while left and not self._is_closing:
            path, note, watch = left.pop()  # the latest first
            if not self._kept.has(path):
                continue
            try:
                self._kept.caught_up(path, await self._lacking(path, note, watch, until_s))
                self._noted[path] = note.checksum, note.positions
            except (Outdated, OSError, EngineError, UnreadableEvent) as why:
                self._discard(path, str(why))
            except Exception as error:  # queries wait for the outcome
                _log.error("query.file.failed", path=str(path), exc=error)
                self._discard(path, "it could not be checked")
        for path, _, _ in left:
            self._kept.set_aside(path)

    async def _lacking(self, path: Path, note: Note, watch: WriteWatch, until_s: float) -> set[bytes]:
        """Return the keys that were written after a file was made, and before the watch began."""
        while watch.mark() is None and self._kept.has(path):  # a write that it does not know has yet to be seen
            await asyncio.sleep(_WRITE_S)
        found = set(note.changed)
        for then in note.positions:
            found |= await written_since(self._state, then, note.collection, KEYS_MAX - len(found), until_s)
        if len(found) > KEYS_MAX:
            raise Outdated("too much was written since")
        if await asyncio.to_thread(manifest.checksum_of, path) != note.checksum:
            raise Outdated("it is damaged")
        return found

    def _discard(self, path: Path, why: str) -> None:
        _log.info("query.file.discarded", path=str(path), why=why)
        self._kept.set_aside(path)
        manifest.remove(path)

    # While the node runs

    async def _renew_all(self) -> None:
        files = self._kept.files()
        self._noted = {file.path: self._noted[file.path] for file in files if file.path in self._noted}
        for file in files:
            try:
                await self._renew(file)
            except (OSError, EngineError) as error:  # the note before, if there is one, still holds
                if self._kept.has(file.path):
                    _log.warning("query.note.failed", path=str(file.path), why=str(error))
            await asyncio.sleep(0)

    async def _renew(self, file: File) -> None:
        checksum, noted = self._noted.get(file.path) or (await asyncio.to_thread(_sealed, file.path), ())
        self._noted[file.path] = checksum, noted
        # In this order: a key is in the watch before its write can be seen, and a snapshot is told before it is there.
        found = [position(self._state, shard, file.collection) for shard, _ in file.shards]
        positions = tuple([one for one in found if one is not None])
        if len(positions) < len(found) or positions == noted:
            return
        changed = self._kept.changed(file.path)
        if changed is not None and self._installs().items() >= set(file.shards):
            note = Note(
                self._form, file.collection, file.names, file.rows, file.size, checksum, positions, frozenset(changed)
            )
            await asyncio.to_thread(manifest.write, file.path, note)
            self._noted[file.path] = checksum, positions


def _sealed(path: Path) -> int:
    """Have a file written to the disk; return its checksum."""
    manifest.sync(path)
    return manifest.checksum_of(path)
