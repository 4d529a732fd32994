"""The `[memory]` setting, and how it is divided among caches and queries."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated, Final, NamedTuple

from msgspec import Meta, Struct

_MIB: Final = 1 << 20
_GIB: Final = 1 << 30

BUDGET: Final = "memory.budget_bytes"
REFERENCE_MACHINE_BYTES: Final = 4 * _GIB
"""The machine on which each share equals the default that its section declares."""
BUDGET_BYTES_MIN: Final = 128 * _MIB
_QUERIES: Final = "query.memory_total_bytes_max"
_LIMIT_FILES: Final = ("memory.max", "memory.high", "memory.limit_in_bytes")
_CGROUP_MOUNT: Final = re.compile(r"(?:\S+ ){3}(?P<root>\S+) (?P<point>\S+) .* - cgroup(?:(?P<v2>2) | .*\bmemory\b)")


class Memory(Struct, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """The memory of the node and its query workers."""

    budget_bytes: Annotated[
        int,
        Meta(
            ge=0,
            le=1 << 44,
            description="Memory that is divided among caches, write buffers and queries; at least 128 MiB. The setting "
            "of a single cache overrides its share. 0: half of the memory of the machine or container.",
        ),
    ] = 0

    def budget_on(self, machine_bytes: int) -> int:
        """Return the budget on a machine of the given size."""
        return self.budget_bytes or max(machine_bytes // 2, BUDGET_BYTES_MIN)


class BudgetShare(NamedTuple):
    """A fraction of the budget, within bounds."""

    divisor: int
    bytes_min: int = 0
    bytes_max: int = 1024 * _GIB

    def of(self, budget_bytes: int) -> int:
        """Return its size in bytes."""
        return min(max(budget_bytes // self.divisor, self.bytes_min), self.bytes_max)

    def __str__(self) -> str:
        low = f", at least {self.bytes_min // _MIB} MiB" if self.bytes_min else ""
        high = f", at most {self.bytes_max // _MIB} MiB" if self.bytes_max <= _GIB else ""
        return f"1/{self.divisor} of {BUDGET}{low}{high}"


SHARES: Final = {
    "storage.block_cache_bytes": BudgetShare(32),
    # These two are dictionaries, and resizing one stalls the event loop.
    "storage.entity_cache_bytes": BudgetShare(32, bytes_max=_GIB),
    "query.remembered_bytes_max": BudgetShare(64, bytes_max=_GIB),
    "storage.index_filter_bytes": BudgetShare(64),
    # Every restart and every new worker replays the write buffers.
    "storage.write_buffer_bytes": BudgetShare(32, bytes_max=64 * _MIB),
    # Mapped files, whose pages the kernel can evict.
    "query.columns_bytes_max": BudgetShare(8, bytes_min=256 * _MIB),
    "query.workers_idle_bytes_max": BudgetShare(4),
    _QUERIES: BudgetShare(2),
}
"""The settings whose defaults follow the budget."""


def divide(memory: Memory, machine_bytes: int, query_bytes_max: int) -> dict[str, int]:
    """Return the default of each setting in `SHARES`; `query_bytes_max` is the limit of one query."""
    budget_bytes = memory.budget_on(machine_bytes)
    sizes = {name: share.of(budget_bytes) for name, share in SHARES.items()}
    # Queries that raise their own limit rely on 1 GiB, so only an explicit budget or a tiny machine gives less.
    assured_bytes = 0 if memory.budget_bytes else min(budget_bytes, _GIB)
    sizes[_QUERIES] = max(sizes[_QUERIES], query_bytes_max, assured_bytes)
    return sizes


def check_memory(memory: Memory) -> list[str]:
    """Return the problems of the setting."""
    if not 0 < memory.budget_bytes < BUDGET_BYTES_MIN:
        return []
    return [
        f"{BUDGET}: {memory.budget_bytes} bytes is less than the minimum of {BUDGET_BYTES_MIN // _MIB} MiB; "
        "give a size with a unit, such as 2GiB, or 0 to follow the machine"
    ]


def machine_memory_bytes(root: Path = Path("/")) -> int:
    """Return the machine's memory, or the lowest limit of this process's control groups (v1 or v2) if that is less."""
    limits = [os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")]
    for group in _control_groups(root):
        found = [line for name in _LIMIT_FILES for line in _lines(group / name)]
        # In v1 this includes the limits of ancestors that a container cannot see.
        found += [line.removeprefix("hierarchical_memory_limit ") for line in _lines(group / "memory.stat")]
        limits += [int(text) for text in found if text.isdecimal()]
    return min(limits)


def _control_groups(root: Path) -> Iterator[Path]:
    """Yield the directories of this process's memory control groups, and of their visible ancestors."""
    own: dict[str, str] = {}
    for line in _lines(root / "proc/self/cgroup"):
        _, controllers, path = line.split(":", 2)
        own |= dict.fromkeys(controllers.split(","), path)
    mounts = {"/sys/fs/cgroup": ("", "/"), "/sys/fs/cgroup/memory": ("memory", "/")}
    for line in _lines(root / "proc/self/mountinfo"):
        if mount := _CGROUP_MOUNT.match(line):
            mounts[mount["point"]] = ("" if mount["v2"] else "memory", mount["root"])
    for point, (controller, mounted) in mounts.items():
        group = Path(own.get(controller, "/"))
        below = group.relative_to(mounted) if group.is_relative_to(mounted) else Path()
        for ancestor in (below, *below.parents):
            yield root / point.lstrip("/") / ancestor


def _lines(path: Path) -> list[str]:
    try:
        return os.fsdecode(path.read_bytes()).splitlines()
    except OSError:  # which files exist depends on the kernel and the container
        return []
