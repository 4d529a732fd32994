"""Raises the file descriptor limit and divides it between the databases, clients and everything else.

A node without free descriptors cannot write its data and stops, so client connections get only what remains after the
databases and other uses.
"""

from __future__ import annotations

import resource
from typing import Final, NamedTuple

from themis_server.observability.log import get_logger
from themis_server.storage.tuning import OPEN_FILES

_TARGET_LIMIT: Final = 1 << 16
_OTHERS_MIN: Final = 320
"""The minimum reserved for peers, query workers, snapshots and logs; more with a higher limit."""
_CLIENTS_MIN: Final = 16
_OPEN_FILE_BYTES: Final = 10 << 10
"""The memory that RocksDB needs for an open SST file, whatever its size."""
_MEMORY_DIVISOR: Final = 32
_log = get_logger(__name__)


class DescriptorBudget(NamedTuple):
    """The number of descriptors allowed for each use."""

    files: int
    """For the files of the state. The Raft log gets as many, but at most `OPEN_FILES`."""
    connections: int
    """For client connections."""


def raise_limit(files: int) -> int:
    """Raise the soft limit as far as is useful and the hard limit allows, and return it.

    Args:
        files: `storage.max_open_files`.
    """
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = _TARGET_LIMIT + 2 * files
    if hard != resource.RLIM_INFINITY:
        wanted = min(wanted, hard)
    if soft == resource.RLIM_INFINITY or soft >= wanted:
        return wanted if soft == resource.RLIM_INFINITY else soft
    try:
        resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))
    except (OSError, ValueError) as error:  # some systems have a further, unreported limit
        _log.warning("descriptors.limit.stays", limit=soft, why=str(error))
        return soft
    return wanted


def default_files(limit: int, budget_bytes: int) -> int:
    """Return how many files the state keeps open if that is not configured."""
    return max(min(limit // 8, budget_bytes // _MEMORY_DIVISOR // _OPEN_FILE_BYTES), OPEN_FILES)


def divide(limit: int, files: int) -> DescriptorBudget:
    """Divide a limit: at most half to the databases, an eighth or `_OTHERS_MIN` to other uses, the rest to clients."""
    given = min(files, limit // 4)
    total = given + min(given, OPEN_FILES)
    connections = limit - total - max(_OTHERS_MIN, limit // 8)
    if given < files or connections < _CLIENTS_MIN:
        _log.warning(
            "descriptors.few",
            limit=limit,
            files=total,
            connections=max(connections, _CLIENTS_MIN),
            why="the limit of open files is low: raise it (ulimit -n, LimitNOFILE)",
        )
    return DescriptorBudget(given, max(connections, _CLIENTS_MIN))
