"""Tells a loop over documents when to let other requests run. A count alone will not do: one may have a megabyte."""

from __future__ import annotations

from collections.abc import Sized
from typing import Final

_SLICE_BYTES: Final = 256 << 10
_ITEM_BYTES: Final = 2 << 10
"""What an item costs whatever its size."""


class Pacer:
    """Divides the items of one loop into slices."""

    def __init__(self) -> None:
        self._size_bytes = 0

    def is_due(self, document: Sized | None) -> bool:
        """Count an item; return whether it ends a slice."""
        self._size_bytes += len(document or b"") + _ITEM_BYTES
        if self._size_bytes < _SLICE_BYTES:
            return False
        self._size_bytes = 0
        return True
