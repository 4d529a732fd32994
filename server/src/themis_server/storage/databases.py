"""Opens the two databases of a data directory, in place or as a dry run that changes none of their files.

Opening a RocksDB database flushes its logs and deletes the files that its manifest does not list, which makes damage
permanent. So whatever may refuse a directory runs first on a throwaway copy, whose SST files and runs are links.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.config import Storage
from themis_server.storage import file_swap, watermark
from themis_server.storage.binding import Binding
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.log_gaps import write_ahead_logs
from themis_server.storage.opening import require_current
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.runs.files import FINISHED_SUFFIX, RUNS
from themis_server.storage.tuning import OPEN_FILES, Role

_DRY_RUN: Final = "dry-run"
_DEFAULTS: Final = Storage()
_NOT_COPIED: Final = ("LOG", "LOCK", "lost+found")


class Databases(NamedTuple):
    """The Raft log and the state of a node."""

    log: RocksEngine
    state: RocksEngine

    def close(self) -> None:
        """Close both; raises `EngineError`."""
        with closing(self.log):
            self.state.close()


def open_databases(
    path: Path, binding: Binding, settings: Storage = _DEFAULTS, *, is_state_lost: bool = False
) -> Databases:
    """Open or create the databases of a locked data directory; raises `EngineError`."""
    engines, files = [], settings.max_open_files or OPEN_FILES
    with ExitStack() as on_failure:
        for role in (Role.LOG, Role.STATE):
            engine = RocksEngine(
                path / role.value,
                role,
                block_cache_bytes=settings.block_cache_bytes,
                write_buffer_bytes=settings.write_buffer_bytes,
                max_open_files=files if role is Role.STATE else min(files, OPEN_FILES),
                binding=binding,
                has_watermark=True,
                is_lost=is_state_lost and role is Role.STATE,
            )
            engines.append(on_failure.enter_context(closing(engine)))
        on_failure.pop_all()
    return Databases(*engines)


@contextmanager
def dry_run(
    path: Path, binding: Binding, settings: Storage = _DEFAULTS, *, is_state_lost: bool = False
) -> Iterator[Databases]:
    """Open a copy of the existing databases of a locked data directory; what is written to it is discarded.

    An `EngineError`, also one of the `with` block, names the original files.
    """
    for role in Role:
        file_swap.recover(path / role.value)  # until then its files are in no state to be checked
    copy = path / _DRY_RUN
    try:
        try:
            _require_files(path, binding, [Role.LOG] if is_state_lost else Role)
            _copy_databases(path, copy)
        except OSError as error:
            raise translate_error(error, f"cannot open {path}") from error
        databases = open_databases(copy, binding, settings, is_state_lost=is_state_lost)
        try:
            yield databases
        finally:
            with suppress(CorruptionError):  # found by a compaction, which refuses no start
                databases.close()
    except EngineError as error:
        error.args = (str(error).replace(str(copy), str(path)),)
        raise
    finally:
        _remove(copy)


def _remove(copy: Path) -> None:
    try:
        if copy.exists():
            shutil.rmtree(copy)
    except OSError as error:
        raise translate_error(error, f"cannot remove {copy}") from error


def _require_files(path: Path, binding: Binding, roles: Iterable[Role]) -> None:
    for role in roles:
        require_current(path / role.value)
    log = path / Role.LOG.value
    # Releases before 0.5 left no watermark. Their log is known to be empty only after a clean shutdown, and in a
    # checkpoint, which has no IDENTITY.
    if watermark.path_of(log).exists() or write_ahead_logs(log) or not (log / "IDENTITY").exists():
        return
    if not ((log / "LOG").exists() and binding.read(log / "LOG").endswith(b"Shutdown complete\n")):
        raise CorruptionError(f"{log} has lost its write-ahead log: it has no *.log file")


def _copy_databases(path: Path, copy: Path) -> None:
    _remove(copy)  # left by a kill
    copy.mkdir(mode=0o700)
    for name in (Role.LOG.value, Role.STATE.value, "snapshots"):
        _copy_tree(path / name, copy / name)
    (copy / RUNS).mkdir()
    for run in (path / RUNS).glob(f"*{FINISHED_SUFFIX}"):  # a log counts only as far as its runs are there
        _copy_file(run, copy / RUNS / run.name)
    for role in Role:
        with suppress(FileNotFoundError):
            _copy_file(watermark.path_of(path / role.value), watermark.path_of(copy / role.value))


def _copy_tree(source: Path, target: Path) -> None:
    _require_writable(source)
    target.mkdir()
    for entry in source.iterdir():
        if not entry.name.startswith(_NOT_COPIED):
            (_copy_tree if entry.is_dir() else _copy_file)(entry, target / entry.name)


def _copy_file(source: Path, target: Path) -> None:
    if source.suffix in (".sst", FINISHED_SUFFIX):  # never modified
        for link in (os.link, os.symlink):
            with suppress(OSError):  # another file system, or one without such links
                return link(source.resolve(), target)
    shutil.copyfile(source, target)
    return None


def _require_writable(path: Path) -> None:
    """Raise what the copy would hide."""
    if not os.access(path, os.W_OK):
        raise EngineError(f"cannot write to {path}: give it to the node's user, on a writable file system")
