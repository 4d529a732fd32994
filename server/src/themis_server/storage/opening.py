"""Opens one RocksDB database for writing: recovers from a crash, and refuses a database that has lost durable writes.

Even a refused open changes files, so a node first tries it on a copy (`storage.databases.dry_run`).
"""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from themis_server.storage import bulk_loads, log_gaps, record_types, torn_writes
from themis_server.storage.binding import Binding, Options, Rdict
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.log_gaps import Gap
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.tuning import Role
from themis_server.storage.watermark import Watermark


def require_current(path: Path) -> None:
    """Raise `CorruptionError` without the file CURRENT: RocksDB would start afresh, and delete the SST files."""
    if not (path / "CURRENT").exists():
        raise CorruptionError(f"{path / 'CURRENT'} is missing")


def prepare(path: Path, role: Role, binding: Binding, watermark: Watermark | None, loads_path: Path) -> Gap | None:
    """Truncate the logs of a closed database at a gap that a power failure explains; return any other gap.

    What the state loses in this way is replayed from the Raft log. Raises `EngineError`.
    """
    try:
        if not any(path.glob("*.sst")) and not log_gaps.write_ahead_logs(path):
            return None
        require_current(path)
        gap = log_gaps.find(path, binding, may_be_ingesting=any(bulk_loads.list_loads(loads_path).values()))
        _discard_unreadable_identity(path, binding)
        if gap is None:
            return None
        is_unsynced = watermark is not None and 0 < watermark.sequence < gap.expected
        if role is Role.LOG and not (gap.is_between_logs and is_unsynced):
            return gap
        log_gaps.truncate(gap, binding)
    except OSError as error:
        raise translate_error(error, f"cannot open {path}") from error
    return None


def _discard_unreadable_identity(path: Path, binding: Binding) -> None:
    """RocksDB replaces a missing IDENTITY file, but fails on one that cannot be decrypted."""
    file = path / "IDENTITY"
    try:
        binding.read(file)
    except (CorruptionError, FileNotFoundError):
        file.unlink(missing_ok=True)


def open_database(path: Path, role: Role, binding: Binding, options: Options) -> tuple[Rdict, int]:
    """Open or create a database; also return the bytes of a torn write that were truncated. Raises `EngineError`."""
    truncated_bytes = 0
    while True:
        try:
            if binding.keys is None:
                record_types.sanitize(path)
            return binding.open(path, options), truncated_bytes
        except Exception as error:
            translated = translate_error(error, f"cannot open {path}")
            may_be_torn = role is Role.LOG and isinstance(translated, CorruptionError)
            cut = torn_writes.truncate_torn_tail(path, binding) if may_be_torn else 0
            if not cut:
                raise translated from error
            truncated_bytes += cut


def verify(database: Rdict, gap: Gap | None, watermark: Watermark | None) -> None:
    """Close a database that was just opened, and raise `EngineError`, unless it has all its durable writes."""
    recovered = database.latest_sequence_number()
    try:
        if gap is not None and recovered >= gap.found:  # otherwise it was a torn record
            raise gap.error()
        if watermark is not None:
            watermark.verify(recovered)
            watermark.advance(recovered)  # opening has flushed the logs
    except EngineError:
        with suppress(Exception):  # the first error is the one to report
            database.close()
        raise
