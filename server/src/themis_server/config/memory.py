"""The `[memory]` setting, and how it is divided among caches and queries."""

from __future__ import annotations

from typing import Annotated, Final, NamedTuple

from msgspec import Meta, Struct

from themis_server.portability import machine_memory_bytes as machine_memory_bytes  # released here

_MIB: Final = 1 << 20
_GIB: Final = 1 << 30

BUDGET: Final = "memory.budget_bytes"
REFERENCE_MACHINE_BYTES: Final = 4 * _GIB
"""The machine on which each share equals the default that its section declares."""
BUDGET_BYTES_MIN: Final = 128 * _MIB
_QUERIES: Final = "query.memory_total_bytes_max"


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
    kill_workers_at: Annotated[
        float,
        Meta(
            ge=0,
            le=1,
            description="Share of the memory limit of the container or service at which the largest worker process is "
            "killed, so that the node survives. The page cache does not count. 0 leaves that to the kernel.",
        ),
    ] = 0.9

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
    "query.result_cache_bytes_max": BudgetShare(64, bytes_max=_GIB),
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
