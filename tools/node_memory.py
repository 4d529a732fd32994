"""The memory budget of nodes that share this machine: those of local clusters and tests."""

from __future__ import annotations

from typing import Final

from themis_server.portability import machine_memory_bytes

_BYTES_MIN: Final = 256 << 20
_BYTES_MAX: Final = 2 << 30


def environment(nodes: int = 1) -> dict[str, str]:
    """Return the variable for each of so many nodes. Earlier releases ignore it, whereas they would refuse a flag."""
    share_bytes = machine_memory_bytes() // 2 // nodes
    return {"THEMIS_MEMORY_BUDGET_BYTES": str(min(max(share_bytes, _BYTES_MIN), _BYTES_MAX))}
