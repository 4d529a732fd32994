"""Embeddings as the SDK is given them."""

from __future__ import annotations

from array import array
from collections.abc import Iterable

__all__ = ["as_vector"]


def as_vector(embedding: Iterable[float]) -> array[float]:
    """Return an array of float32 if that loses nothing, as for most models: the SDK then sends half the digits."""
    doubles = array("d", embedding)
    return singles if (singles := array("f", doubles)) == doubles else doubles
