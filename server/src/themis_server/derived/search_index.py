"""One vector or full-text index on this node: its segment files, and the log of the keys written since the last.

    build        one segment from a scan of the collection, once
    flush        a further segment from the logged keys
    merge        several segments become one, beside the flushes
    erasure      a flush, and a merge of all segments, which leaves out the rows that were deleted
    checkpoint   the manifest is rewritten; only then are merged files deleted

Invariant: the segments have every write before the log position `_flushed`, and maybe later ones.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final, NamedTuple

from cachetools import LRUCache

from themis_server.derived import manifest
from themis_server.derived.feed_position import FeedPosition, StaleFileError, current_position, keys_written_since
from themis_server.derived.manifest import IndexManifest, SegmentFile
from themis_server.derived.registry import WatchableReader
from themis_server.derived.segment_jobs import JobError, JobRunner, LocalShards, ShardsUnreadableError
from themis_server.indexes.derived_files import DerivedFiles
from themis_server.indexes.formats import FORMATS, IndexKind
from themis_server.indexes.segments import merge_start
from themis_server.observability.confidential import describe_error
from themis_server.observability.log import get_logger
from themis_server.statemachine.contents import collection_stats
from themis_server.statemachine.contents.events import UnreadableEvent
from themis_server.statemachine.history import erasure
from themis_server.storage import keys
from themis_server.storage.errors import EngineError
from themis_server.storage.pages import KeyReader
from themis_server.storage.watch import WriteWatch
from themis_server.worker.protocol.messages import (
    BuildSegment,
    FlushKeys,
    IndexState,
    LogCursor,
    MergeSegments,
    WriteSegment,
)
from themis_server.worker.search.segment_reader import CurrentParts, SegmentReader

LOG_KEYS_MAX: Final = 2_000_000
"""If the flushes fall this far behind, the index is rebuilt."""
_FLUSH_KEYS_MAX: Final = 100_000
_BACKLOG_MAX: Final = 5000
"""A search waits for a flush rather than read more changed documents than this."""
_RETAINED_KEYS: Final = 20_000
"""Flushed keys that stay in the log, for queries whose snapshot is older than the segments."""
_INLINE_KEYS_MAX: Final = 64
"""Indexing this many documents blocks the event loop for a millisecond or two."""
_INLINE_BYTES_MAX: Final = 2 << 20
"""If they are larger than this, workers search until the next flush."""
_READERS_MAX: Final = 2
"""The event loop searches all local shards for its own queries, and those that the node leads for fragments."""
_SCAN_SHARE: Final = 0.8
"""The scan's share of the progress of a build."""
_RETRY_MAX_S: Final = 60.0
_POLL_S: Final = 0.001
_log = get_logger(__name__).limited()


class IndexKey(NamedTuple):
    """What an index covers."""

    kind: IndexKind
    collection: int
    names: tuple[str, ...]
    """Its fields, sorted."""


@dataclass(frozen=True)
class Schedule:
    """When indexes are flushed and checkpointed."""

    flush_keys: int = 1000
    flush_s: float = 30.0
    """Fewer keys are flushed after this time."""
    poll_s: float = 1.0
    checkpoint_s: float = 60.0
    replay_s: float = 5.0
    """How long log replay may take to restore the state after a start."""


class IndexServices(NamedTuple):
    """What the indexes of one kind share."""

    state: WatchableReader
    local: LocalShards
    jobs: JobRunner
    files: DerivedFiles
    folder: Path
    form: str
    """Identifies the format and the software that writes the files."""
    schedule: Schedule


class _ReadLimitError(Exception):
    """A `_LimitedReader` has read all it may."""


class _LimitedReader:
    """A `KeyReader` of at most `_INLINE_BYTES_MAX`, and one more document."""

    def __init__(self, view: KeyReader) -> None:
        self._view = view
        self._room = _INLINE_BYTES_MAX

    def multi_get(self, wanted: list[bytes], /) -> list[bytes | None]:
        found = []
        for key in wanted:
            found += self._view.multi_get([key])
            self._room -= len(found[-1] or b"")
            if self._room < 0:
                raise _ReadLimitError
        return found


class SearchIndex:
    """Builds or recovers an index, and maintains it until it is closed. Event loop only."""

    def __init__(
        self,
        key: IndexKey,
        shards: Mapping[int, int],
        services: IndexServices,
        saved: tuple[Path, IndexManifest] | None = None,
    ) -> None:
        """`shards` has the generation of each. `saved` is the manifest of an earlier run."""
        self.key = key
        self.shards = shards
        self._services = services
        self._path = saved[0] if saved else services.folder / f"{key.collection}-{secrets.token_hex(8)}"
        """Its files add a suffix to this."""
        self.watch = WriteWatch([keys.entity_prefix(shard, key.collection) for shard in shards], LOG_KEYS_MAX)
        services.state.watch(self.watch)
        self._now = asyncio.get_running_loop().time
        self.is_declared = False
        self._is_recovering = saved is not None
        self.used_s = self._flushed_s = self._checkpointed_s = self._now()
        self.error: JobError | None = None
        """Why the last build or flush failed."""
        self.segments: Sequence[SegmentFile] = ()
        """Oldest first; empty until it is built or recovered."""
        self._version = ""
        """Changes with `segments`."""
        self._flushed = 0
        self._erasures = b""
        """The `erasure.marks` that the segments comply with."""
        self._erasing = b"", 0
        """The latest marks, and the log position after the writes that have preceded them."""
        self._scanned = 0
        self._obsolete: list[str] = []
        """Merged files that the manifest may still name."""
        self._checkpointed: tuple[str, tuple[FeedPosition, ...]] = "", ()
        self._readers = LRUCache[frozenset[int], SegmentReader[Any]](_READERS_MAX)
        self._is_closed = False
        self._wake = asyncio.Event()
        self._changed = asyncio.Event()
        """Set and replaced when a waiting search may go on."""
        self._merging: asyncio.Task[None] | None = None
        self._writing: asyncio.Future[None] | None = None
        self._task = asyncio.create_task(self._run(saved and saved[1]), name="search-index")

    # Searches

    async def mark(self) -> int:
        """Return the log position, once no write that began before the log is in progress."""
        while (mark := self.watch.mark()) is None and not self._is_closed:
            await asyncio.sleep(_POLL_S)
        return mark or 0

    async def wait_until_usable(self, mark: int) -> None:
        """Wait until it is built and nearly flushed up to a log position, or has failed."""
        while not (self._is_closed or self.error or (self.segments and mark - self._flushed <= _BACKLOG_MAX)):
            self._wake.set()
            await self._changed.wait()

    def state(self, mark: int, cursors: Iterable[LogCursor], keys_max: int | None = None) -> IndexState | None:
        """Return what a reader needs for a snapshot taken after `mark`; None if the index cannot serve it.

        With `keys_max`, the state may be incomplete: its cursor is then before `mark`.
        """
        base = min(mark, self._flushed)  # the segments may be newer than the snapshot
        known = [one.position for one in cursors if (one.version, one.base) == (self._version, base)]
        start = known[0] if known else base
        end = None if keys_max is None or mark - start <= keys_max else start + keys_max
        changed = self.watch.between(start, end)
        if changed is None or not self.segments or self._is_closed:
            return None
        self.used_s = self._now()
        cursor = LogCursor(self._version, base, mark if end is None else end)
        paths = [] if known else self._paths(self.segments)
        return IndexState(self._path.name, self.key.names, cursor, bool(known), paths, changed)

    def read_now(self, shards: frozenset[int], view: KeyReader) -> CurrentParts[Any] | None:
        """Return the index as of now for a search on the event loop; None if that takes too long. Raises `OSError`."""
        mark = self.watch.mark()
        if mark is None or mark - self._flushed > _BACKLOG_MAX:
            return None
        if (reader := self._readers.get(shards)) is None:
            form = FORMATS[self.key.kind](self.key.names)
            reader = self._readers[shards] = SegmentReader(form, self.key.collection, shards, self._services.files)
        state = self.state(mark, [reader.cursor] if reader.cursor else [], _INLINE_KEYS_MAX)
        if state is None or len(state.keys) > 2 * _INLINE_KEYS_MAX:  # a large write is in progress
            return None
        try:
            parts = reader.update(state, _LimitedReader(view))
        except _ReadLimitError:
            return None
        return parts if state.cursor.position == mark else None

    @property
    def is_building(self) -> bool:
        """Whether it still needs a scan of the collection."""
        return not (self.segments or self._is_recovering)

    def progress(self) -> float:
        """Return the built fraction: 1 only once searches can use it."""
        if self.segments:
            return 1.0
        counts = [self._services.state.get(keys.count(shard, self.key.collection)) for shard in self.shards]
        total = sum([collection_stats.decode(count).entities for count in counts])
        return _SCAN_SHARE * self._scanned / max(total, self._scanned, 1)

    # Maintenance

    async def _run(self, saved: IndexManifest | None) -> None:
        await self.mark()
        if saved is not None:
            await self._recover(saved)
            self._is_recovering = False
        pause_s = poll_s = self._services.schedule.poll_s
        while True:
            self._wake.clear()
            try:
                await self._step()
                pause_s = poll_s
            except Exception as error:  # searches wait for the outcome
                self.error = error if isinstance(error, JobError) else JobError("the node's log has the cause")
                self._report(error)
                self._announce()
                await asyncio.sleep(pause_s)
                pause_s = min(2 * pause_s, _RETRY_MAX_S)
                continue
            with suppress(TimeoutError):
                async with asyncio.timeout(poll_s):
                    await self._wake.wait()

    async def _step(self) -> None:
        schedule, mark = self._services.schedule, await self.mark()
        backlog = mark - self._flushed
        if (erasures := erasure.marks(self._services.state, self.shards, self.key.collection)) != self._erasing[0]:
            self._erasing = erasures, self._flushed + len(self.watch.between(self._flushed, None) or ())
        is_due = self._now() - self._flushed_s >= schedule.flush_s
        if not self.segments:
            self._append(await self._write(BuildSegment(), ()), mark)
            self._erasures = erasures
        elif backlog >= schedule.flush_keys or (backlog and (is_due or erasures != self._erasures)):
            end = self._flushed + min(backlog, _FLUSH_KEYS_MAX)
            if (changed := self.watch.between(self._flushed, end)) is not None:
                self._append(await self._write(FlushKeys(b"".join(changed)), self.segments), end)
        elif not backlog:
            self._flushed_s = self._now()
        start = merge_start([(file.rows, file.deleted) for file in self.segments])
        if erasures != self._erasures and self._flushed >= self._erasing[1]:
            start = 0
        else:
            erasures = self._erasures
        if start is not None and self._merging is None:
            merge = self._merge(start, len(self.segments), erasures)
            self._merging = asyncio.create_task(merge, name="search-index-merge")
        if self._version != self._checkpointed[0] or self._now() - self._checkpointed_s >= schedule.checkpoint_s:
            await self._checkpoint()

    def _append(self, file: SegmentFile, flushed: int) -> None:
        self.watch.trim(self._flushed - _RETAINED_KEYS)
        self._flushed, self._flushed_s, self.error = flushed, self._now(), None
        self._publish([*self.segments, file])

    async def _merge(self, start: int, end: int, erasures: bytes) -> None:
        merged = self.segments[start:end]
        try:
            file = await self._write(MergeSegments(self._paths(merged)), self.segments[:start])
            self._obsolete += [one.name for one in merged]
            self._erasures = erasures
            self._publish([*self.segments[:start], file, *self.segments[end:]])
        except JobError as error:  # searches only get slower
            self._report(error)
            await asyncio.sleep(_RETRY_MAX_S)
        finally:
            self._merging = None

    async def _write(self, job: BuildSegment | FlushKeys | MergeSegments, older: Sequence[SegmentFile]) -> SegmentFile:
        path, (kind, collection, names) = self._path.with_suffix(f".{secrets.token_hex(6)}"), self.key
        command = WriteSegment(kind, collection, names, tuple(self.shards), str(path), self._paths(older), job)

        def on_progress(rows: int) -> None:
            self._scanned = rows

        try:
            return await self._services.jobs.run(command, self.shards, on_progress)
        except BaseException:
            manifest.unlink([path])
            raise

    def _publish(self, segments: Sequence[SegmentFile]) -> None:
        self.segments, self._version = segments, secrets.token_hex(8)
        self._wake.set()
        self._announce()

    def _announce(self) -> None:
        self._changed.set()
        self._changed = asyncio.Event()

    def _report(self, error: Exception) -> None:
        if not isinstance(error, JobError):
            _log.error("query.file.failed", path=str(self._path), exc=error)
        elif not isinstance(error, ShardsUnreadableError):
            cause = describe_error(error.__cause__) if error.__cause__ else ""
            _log.warning("query.index.failed", path=str(self._path), why=describe_error(error), cause=cause)

    def _paths(self, files: Iterable[SegmentFile]) -> list[str]:
        return [str(self._path.with_name(file.name)) for file in files]

    # Restarts

    async def _checkpoint(self) -> None:
        """Rewrite the manifest if anything has changed. After a failure the earlier one is still valid."""
        services, (_, collection, names) = self._services, self.key
        self._checkpointed_s, obsolete = self._now(), len(self._obsolete)
        try:
            # The order matters: the log gets a key before its write is visible, and generations change before rows do.
            found = [current_position(services.state, shard, collection) for shard in self.shards]
            current = self._version, tuple([position for position in found if position is not None])
            changed = self.watch.between(self._flushed, None)
            if current == self._checkpointed or changed is None or not self.is_intact():
                return
            if len(current[1]) == len(found):  # otherwise writes may leave no events, and a restart rebuilds it
                saved = IndexManifest(
                    services.form, collection, names, current[1], list(self.segments), changed, self._erasures
                )
                self._writing = asyncio.ensure_future(
                    asyncio.to_thread(manifest.write, services.files, self._path, saved)
                )
                await asyncio.shield(self._writing)
        except (OSError, EngineError) as error:
            _log.warning("query.note.failed", path=str(self._path), why=str(error))
            return
        self._checkpointed = current
        paths, self._obsolete = map(self._path.with_name, self._obsolete[:obsolete]), self._obsolete[obsolete:]
        await asyncio.to_thread(manifest.unlink, paths)

    async def _recover(self, saved: IndexManifest) -> None:
        """Take over the files of an earlier run, and log the keys that they lack; delete them if in doubt."""
        state, until_s = self._services.state, self._now() + self._services.schedule.replay_s
        missed = set(saved.changed)
        try:
            for position in saved.positions:
                missed |= await keys_written_since(state, position, saved.collection, LOG_KEYS_MAX // 2, until_s)
                if len(missed) > LOG_KEYS_MAX // 2:
                    raise StaleFileError("too many writes since the checkpoint")
            for file in saved.segments:
                path = self._path.with_name(file.name)
                if await asyncio.to_thread(manifest.checksum_of, self._services.files, path) != file.checksum:
                    raise StaleFileError("a checksum does not match")
        except (StaleFileError, OSError, EngineError, UnreadableEvent) as why:
            _log.info("query.file.discarded", path=str(self._path), why=str(why))
        except Exception as error:  # searches wait for the outcome
            self._report(error)
        else:
            self._flushed, self._erasures = self.watch.prepend(missed), saved.erasures
            self._erasing = saved.erasures, self._flushed
            self._publish(saved.segments)
            return
        await asyncio.to_thread(manifest.remove_index, self._path)

    def is_intact(self) -> bool:
        """Whether its log is complete, and it covers exactly the local shards of its collection as they are now."""
        local, collection = self._services.local, self.key.collection
        if (current := local.generations(collection)) != self.shards:
            self.shards = local.carry_over(collection, self.shards)
        return not self.watch.is_lost and current == self.shards

    async def close(self, *, keep_files: bool) -> None:
        """Stop maintaining it; then write a last checkpoint, or delete its files."""
        self._is_closed = True
        self._announce()
        tasks = [task for task in (self._task, self._merging) if task is not None]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, *filter(None, [self._writing]), return_exceptions=True)
        if not keep_files:
            await asyncio.to_thread(manifest.remove_index, self._path)
        elif self.segments:
            await self._checkpoint()
        self._services.state.unwatch(self.watch)
