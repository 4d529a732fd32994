"""Crash-safe exchange of the files of a closed database for those of its replacement.

Everything happens inside the database's directory, which may be a mount point or a link:

    repair/             exists from when damage is found, so that a restart resumes the repair
    repair/building/    the replacement while it is written; useless after a crash
    repair/stand-in/    an empty database that is open meanwhile, if the damaged one cannot be
    repair/complete/    renamed from building/, which commits the swap; the old files then move to repair/old/
    repair/incoming/    renamed from complete/; its files then move into place
    repaired/           renamed from repair/; only waits to be deleted

`recover` and `new_stand_in` raise `EngineError`, the other functions `OSError`.
"""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Final

from themis_server.security.private_files import sync_directory
from themis_server.storage import watermark
from themis_server.storage.rocks_errors import translate_error

_REPAIR: Final = "repair"
_GARBAGE: Final = "repaired"


def mark_damaged(database: Path) -> None:
    """Record that a database needs a repair."""
    (database / _REPAIR).mkdir(exist_ok=True)


def is_marked_damaged(database: Path) -> bool:
    """Whether a repair of a database has begun and not ended."""
    return (database / _REPAIR).is_dir()


def building_path(database: Path) -> Path:
    """Return where the replacement of a database is written."""
    return database / _REPAIR / "building"


def new_stand_in(database: Path) -> Path:
    """Return an empty directory for the stand-in of a database that cannot be opened."""
    path = database / _REPAIR / "stand-in"
    try:
        if path.exists():
            shutil.rmtree(path)
        path.mkdir(parents=True)
    except OSError as error:
        raise translate_error(error, f"cannot create {path}") from error
    return path


def commit(database: Path) -> None:
    """Make the swap certain. The replacement must be complete, durable and closed."""
    sync_directory(database)
    _rename(building_path(database), database / _REPAIR / "complete")


def recover(database: Path) -> None:
    """Carry out a committed swap, from wherever a crash interrupted it; without one, do nothing."""
    try:
        _swap(database)
    except OSError as error:
        raise translate_error(error, f"cannot finish the repair of {database}") from error


def _swap(database: Path) -> None:
    complete, incoming, old = (database / _REPAIR / name for name in ("complete", "incoming", "old"))
    if complete.is_dir():
        watermark.path_of(database).unlink(missing_ok=True)  # the replacement has its own sequence numbers
        sync_directory(database.parent)
        old.mkdir(exist_ok=True)
        _move_files(database, old, current_first=True)
        _rename(complete, incoming)
    if incoming.is_dir():
        _move_files(incoming, database, current_first=False)
        _rename(database / _REPAIR, database / _GARBAGE)


def delete_leftovers(database: Path) -> None:
    """Delete the old files of a finished swap, and an uncommitted replacement. Slow."""
    for path in (database / _GARBAGE, building_path(database)):
        if path.exists():
            shutil.rmtree(path)


def _move_files(source: Path, target: Path, *, current_first: bool) -> None:
    # Without CURRENT, no query worker can open a partial set of files.
    for file in sorted(source.iterdir(), key=lambda file: (file.name == "CURRENT") != current_first):
        if not file.is_dir():
            file.rename(target / file.name)
    sync_directory(target)
    sync_directory(source)


def _rename(source: Path, target: Path) -> None:
    source.rename(target)
    sync_directory(target.parent)
