"""A database that another process writes, read from its files: how a worker reads the state of its node.

RocksDB calls it a secondary. It shows the state as of the last time it caught up, whatever is written, compacted or
removed afterwards: it has all table files open. (With a limit of open files, the rows of those that were removed are
missing.) To catch up, it reads which table files there are, and then the write-ahead logs. Three things can go wrong,
and RocksDB reports none of them:

    a log is removed in between, as its rows are in a new table file     rows are missing
    the newest log is empty, as its writer has just begun it             rows that were deleted since are there again
    the writer has reopened the database, as after a full disk           old memtables hide newer rows, for good

So the logs are compared before and after, and the writer takes care that there is something in them
(`RocksEngine.landmark`). A writer that reopens begins a new manifest: then the secondary is reopened, too.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice, takewhile
from pathlib import Path
from typing import Final

from rocksdict import AccessType, Rdict, RdictIter, ReadOptions  # type: ignore[attr-defined, unused-ignore]

from themis_server.storage.engine import EngineError
from themis_server.storage.pages import paged, paged_values
from themis_server.storage.tuning import Role, tuned

_CACHE_BYTES: Final = 8 << 20
_WRITE_BUFFER_BYTES: Final = 64 << 20
_ALL_FILES: Final = -1
_READAHEAD_BYTES: Final = 256 << 10
_PAGE_KEYS: Final = 500
_TRIES_MAX: Final = 20


class Secondary:
    """The state of another process. Belongs to one thread."""

    def __init__(self, path: Path, info_logs: Path) -> None:
        """Open the database at `path`; RocksDB writes its info log below `info_logs`. Raises `EngineError`."""
        self._path = path
        self._info_logs = info_logs
        self._open()

    def _open(self) -> None:
        self._is_whole = False
        manifest = self._current_manifest()
        try:
            self._db = Rdict(
                str(self._path),
                tuned(Role.STATE, _CACHE_BYTES, _WRITE_BUFFER_BYTES, _ALL_FILES),
                access_type=AccessType.secondary(str(_own_directory(self._info_logs))),
            )
        except Exception as error:
            raise EngineError(f"{self._path} does not open beside its writer: {error}") from error
        self._manifest = manifest

    def _current_manifest(self) -> bytes:
        try:
            return (self._path / "CURRENT").read_bytes()
        except OSError as error:
            raise EngineError(f"{self._path} does not open beside its writer: {error}") from error

    @property
    def sequence(self) -> int:
        """The number of the last write that is seen."""
        return int(self._db.latest_sequence_number())

    def reach(self, landmark: int) -> bool:
        """See everything up to a write; False if the state cannot be seen whole now. Raises `EngineError`.

        What is being scanned goes on showing the state of before.

        Args:
            landmark: what `RocksEngine.landmark` has returned.
        """
        if self._is_whole and self.sequence >= landmark and self._current_manifest() == self._manifest:
            return True
        self._is_whole = False
        for _ in range(_TRIES_MAX):
            if self._current_manifest() != self._manifest:
                self._open()
            logs = self._logs()
            try:
                self._db.try_catch_up_with_primary()
            except Exception as error:
                raise EngineError(f"{self._path} cannot be followed: {error}") from error
            if logs.keys() == self._logs().keys() and self._current_manifest() == self._manifest:
                self._is_whole = bool(logs) and logs[max(logs)] > 0
                break
        return self._is_whole and self.sequence >= landmark

    def _logs(self) -> dict[int, int]:
        """Return the sizes of the write-ahead logs by their numbers."""
        found = {}
        for file in self._path.glob("*.log"):
            with suppress(FileNotFoundError):
                found[int(file.stem)] = file.stat().st_size
        return found

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        try:
            values: list[bytes | None] = self._db.get(keys)  # type: ignore[assignment, arg-type]
        except Exception as error:
            raise EngineError(f"a read failed: {error}") from error
        return values

    def scan(self, start: bytes, end: bytes) -> Iterator[list[tuple[bytes, bytes]]]:
        """Yield the pairs with start <= key < end in key order, many at a time; raises `EngineError`."""
        options = _options(end)
        # The second one sees the same state, and is asked at the end: the first one ends at an error as it does then.
        pairs: Iterator[tuple[bytes, bytes]] = iter(self._db.items(from_key=start, read_opt=options))  # type: ignore[arg-type]
        witness = self._db.iter(options)
        last = start
        for page in paged(pairs):
            last = page[-1][0] + b"\0"
            yield page
        witness.seek(last)
        _check(witness, is_over=not witness.valid())

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Yield the values of such pairs alone, for two thirds of the time; raises `EngineError`."""
        options = _options(end)
        found: Iterator[bytes] = iter(self._db.values(from_key=start, read_opt=options))
        witness = self._db.iter(options)
        last = None
        for page in paged_values(found):
            last = page[-1]
            yield page
        witness.seek_to_last()
        has_any = witness.valid() and witness.key() >= start
        _check(witness, is_over=witness.value() == last if has_any else last is None)

    def scan_keys(self, start: bytes, end: bytes, *, descends: bool = False) -> Iterator[list[bytes]]:
        """Yield the keys of such pairs alone, perhaps from the last to the first; raises `EngineError`."""
        options = _options(end)
        first, last = end if descends else start, None
        found: Iterator[bytes] = iter(self._db.keys(descends, first, options))  # type: ignore[arg-type]
        if descends:  # with a lower bound beside the upper one rocksdict finds nothing
            found = takewhile(start.__le__, found)
        witness = self._db.iter(options)
        while page := list(islice(found, _PAGE_KEYS)):
            last = page[-1]
            yield page
        (witness.seek_for_prev if descends else witness.seek)(first if last is None else last)
        if last is not None and witness.valid():
            (witness.prev if descends else witness.next)()
        _check(witness, is_over=not witness.valid() or (descends and witness.key() < start))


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


def _options(end: bytes) -> ReadOptions:
    options = ReadOptions()
    options.set_iterate_upper_bound(end)
    options.set_total_order_seek(True)
    options.set_readahead_size(_READAHEAD_BYTES)
    # What is read once would push out what is read often.
    options.fill_cache(False)  # type: ignore[call-arg, unused-ignore]  # the package's types lack its argument
    return options


def _check(witness: RdictIter, *, is_over: bool) -> None:
    try:
        witness.status()
    except Exception as error:
        raise EngineError(f"a scan failed: {error}") from error
    if not is_over:
        raise EngineError("a scan ended before its end")
