"""The root of the error hierarchy, apart from `themis.errors` so that the values which errors carry can name it."""

from __future__ import annotations

__all__ = ["ThemisError"]


class ThemisError(Exception):
    """The base class of every error that this package raises deliberately."""
