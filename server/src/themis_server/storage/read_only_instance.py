"""Read-only access to a database that another process writes: how a query worker reads its node's state.

RocksDB calls this a secondary instance; it is unrelated to secondary indexes. It shows the state as of its last
catch-up, regardless of later writes, compactions and deletions, because it keeps all SST files open. (With a limit on
open files, rows of deleted files would be missing.) A catch-up reads the list of SST files and then the write-ahead
logs. Four things can go wrong, and RocksDB reports none of them:

    a log is flushed and deleted between the two reads             rows are missing
    the newest log is empty because the writer just started it     deleted rows reappear
    the writer reopened the database, as after a full disk         old memtables hide newer rows permanently
    the memtable of a flushed log is not always discarded          it hides newer rows, and deleted ones reappear

So the set of logs is compared before and after, and the writer ensures that the newest is not empty
(`RocksEngine.sequence_number`). Reopening starts a new manifest, so this instance reopens whenever there is one. It
also reopens when a log that it has read is gone, so its memtables never outlive their logs.

If an SST file is missing or truncated, RocksDB silently shows the files of an earlier time. So a reader compares
`table_bytes` with that of the writer.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice, takewhile
from pathlib import Path
from typing import Final

from themis_server.storage.binding import PLAINTEXT, Binding, RdictIter, ReadOptions
from themis_server.storage.errors import EngineError
from themis_server.storage.pages import PAGE_KEYS, STEP, PagedReader, paged, paged_values
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.rocks_view import RocksView, view_options
from themis_server.storage.table_files import LIVE_BYTES
from themis_server.storage.tuning import Role, options_for

_CACHE_BYTES: Final = 8 << 20
_WRITE_BUFFER_BYTES: Final = 64 << 20
_ALL_FILES: Final = -1
_READAHEAD_BYTES: Final = 256 << 10
_ATTEMPTS_MAX: Final = 20


class ReadOnlyInstance(PagedReader):
    """A RocksDB secondary instance on another process's database. Not thread-safe."""

    def __init__(self, path: Path, info_logs: Path, *, binding: Binding = PLAINTEXT) -> None:
        """Open the database at `path`; RocksDB writes its info log below `info_logs`. Raises `EngineError`."""
        self._path = path
        self._info_logs = info_logs
        self._binding = binding
        self._open()

    def _open(self) -> None:
        self._is_consistent = False
        manifest = self._current_manifest()
        self._read_logs = set(self._logs())
        """The logs that the memtables may have rows of."""
        options = options_for(self._binding, Role.STATE, _CACHE_BYTES, _WRITE_BUFFER_BYTES, _ALL_FILES)
        options.set_max_file_opening_threads(1)  # otherwise every catch-up starts and joins 15 threads
        try:
            self._db = self._binding.open(
                self._path,
                options,
                access_type=self._binding.api.AccessType.secondary(str(_own_directory(self._info_logs))),
            )
        except Exception as error:
            raise EngineError(f"cannot open {self._path} as a read-only instance: {error}") from error
        self._manifest = manifest

    def _current_manifest(self) -> bytes:
        """Return bytes that change with the manifest; they need no decryption."""
        try:
            with (self._path / "CURRENT").open("rb") as current:
                # The database that a repair swaps in may have a manifest of the same name.
                return b"%d %b" % (os.fstat(current.fileno()).st_mtime_ns, current.read())
        except OSError as error:
            raise EngineError(f"cannot open {self._path} as a read-only instance: {error}") from error

    @property
    def sequence(self) -> int:
        """The sequence number of the last visible write."""
        return int(self._db.latest_sequence_number())

    @property
    def table_bytes(self) -> int:
        """The size of the SST files that it reads."""
        return int(self._db.property_int_value(LIVE_BYTES) or 0)

    def catch_up(self, sequence_number: int, table_bytes: int | None = None) -> bool:
        """Catch up to a write; return False if no consistent state is available now. Raises `EngineError`.

        Scans in progress keep their earlier view.

        Args:
            sequence_number: a result of `RocksEngine.sequence_number`.
            table_bytes: the writer's, to follow its flushes and compactions even if no write is missing.
        """
        is_current = self.sequence >= sequence_number and (table_bytes is None or table_bytes == self.table_bytes)
        if self._is_consistent and is_current and self._current_manifest() == self._manifest:
            return True
        self._is_consistent = False
        for _ in range(_ATTEMPTS_MAX):
            logs = self._logs()
            if self._current_manifest() != self._manifest or not self._read_logs <= logs.keys():
                self._open()
            try:
                self._db.try_catch_up_with_primary()
            except Exception as error:
                raise EngineError(f"cannot catch up with the writer of {self._path}: {error}") from error
            after = self._logs().keys()
            self._read_logs |= logs.keys() | after
            if logs.keys() == after and self._current_manifest() == self._manifest:
                self._is_consistent = bool(logs) and logs[max(logs)] > 0
                break
        return self._is_consistent and self.sequence >= sequence_number

    def _logs(self) -> dict[int, int]:
        """Return the sizes of the write-ahead logs by their numbers."""
        found = {}
        for file in self._path.glob("*.log"):
            with suppress(FileNotFoundError):
                found[int(file.stem)] = self._binding.size(file)
        return found

    def view(self) -> RocksView:
        """Return a view of the present state, which keeps the instance open."""
        iterators = list(map(self._db.iter, view_options(self._binding, [])))
        return RocksView(iterators, [], self._check_status, lambda _: None)

    def _check_status(self, cursor: RdictIter) -> None:
        _check(cursor, reached_end=True)

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        try:
            values: list[bytes | None] = self._db.get(keys)  # type: ignore[assignment, arg-type]
        except Exception as error:
            raise translate_error(error, "a read failed") from error
        return values

    def scan(self, start: bytes, end: bytes) -> Iterator[list[tuple[bytes, bytes]]]:
        """Yield the pairs with start <= key < end in key order, many at a time; raises `EngineError`."""
        options = _options(self._binding, end)
        # `items` ends silently on an error, so a second iterator on the same state checks that the end was reached.
        pairs: Iterator[tuple[bytes, bytes]] = iter(self._db.items(from_key=start, read_opt=options))  # type: ignore[arg-type]
        verifier = self._db.iter(options)
        last = start
        for page in paged(pairs, STEP):  # a LIMIT may need only the first
            last = page[-1][0] + b"\0"
            yield page
        verifier.seek(last)
        _check(verifier, reached_end=not verifier.valid())

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values and takes two thirds of the time; raises `EngineError`."""
        options = _options(self._binding, end)
        found: Iterator[bytes] = iter(self._db.values(from_key=start, read_opt=options))
        verifier = self._db.iter(options)
        last = None
        for page in paged_values(found, STEP):
            last = page[-1]
            yield page
        verifier.seek_to_last()
        has_any = verifier.valid() and verifier.key() >= start
        reached_end = verifier.value() == last if has_any else last is None
        if not reached_end:
            verifier.seek(start)  # to learn the error
        _check(verifier, reached_end=reached_end)

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order; raises `EngineError`."""
        options = _options(self._binding, end, is_bulk=False)
        origin, last, size = end if descends else start, None, first
        found: Iterator[bytes] = iter(self._db.keys(descends, origin, options))  # type: ignore[arg-type]
        if descends:  # rocksdict finds nothing if both a lower and an upper bound are set
            found = takewhile(start.__le__, found)
        verifier = self._db.iter(options)
        while page := list(islice(found, size)):
            last, size = page[-1], min(2 * size, PAGE_KEYS)
            yield page
        (verifier.seek_for_prev if descends else verifier.seek)(origin if last is None else last)
        if last is not None and verifier.valid():
            (verifier.prev if descends else verifier.next)()
        _check(verifier, reached_end=not verifier.valid() or (descends and verifier.key() < start))


def _own_directory(info_logs: Path) -> Path:
    """Make a directory for this process, and remove those of processes that have ended.

    RocksDB rotates its info log when it opens, and fails to open if another process rotates the same files.
    """
    own = info_logs / str(os.getpid())
    own.mkdir(parents=True, exist_ok=True)
    for other in info_logs.iterdir():
        if other.name.startswith("LOG"):
            other.unlink(missing_ok=True)  # releases up to 0.3 shared one log
        elif other.name.isdecimal() and not _is_running(int(other.name)):
            shutil.rmtree(other, ignore_errors=True)  # another process may be removing it, too
    return own


def _is_running(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except (ProcessLookupError, PermissionError):  # the workers of a node all belong to one user
        return False
    return True


def _options(binding: Binding, end: bytes, *, is_bulk: bool = True) -> ReadOptions:
    options: ReadOptions = binding.api.ReadOptions()
    options.set_iterate_upper_bound(end)
    options.set_total_order_seek(True)
    if is_bulk:  # an index range is usually short, and RocksDB starts to read ahead by itself in a long one
        options.set_readahead_size(_READAHEAD_BYTES)
        # Keep scans from evicting hot blocks.
        options.fill_cache(False)  # type: ignore[call-arg, unused-ignore]  # the package's types lack its argument
    return options


def _check(verifier: RdictIter, *, reached_end: bool) -> None:
    while not reached_end and verifier.valid():
        verifier.next()
    try:
        verifier.status()
    except Exception as error:
        raise translate_error(error, "a scan failed") from error
    if not reached_end:
        raise EngineError("a scan stopped before the end of its range")
