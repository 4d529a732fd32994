"""The flags in the metadata of an Arrow field, by which a column keeps what its type cannot say about JSON values."""

from __future__ import annotations

from typing import Any, Final

__all__ = ["JSON", "NULLS", "SPARSE", "flags_of", "metadata_of"]

JSON: Final = "json"
"""Field flag: the strings are JSON-encoded values."""
NULLS: Final = "nulls"
"""Field flag: null is an explicit value. Without the flag, null means a missing attribute."""
SPARSE: Final = "sparse"
"""Field flag: null inside a struct means a missing member."""

_FLAGS: Final = b"themis"


def flags_of(field: Any) -> list[str]:
    """The flags of an Arrow field."""
    metadata: dict[bytes, bytes] = field.metadata or {}
    return metadata.get(_FLAGS, b"").decode(errors="replace").split()


def metadata_of(*flags: str) -> dict[bytes, bytes] | None:
    """The metadata of an Arrow field with these flags."""
    return {_FLAGS: " ".join(flags).encode()} if flags else None
