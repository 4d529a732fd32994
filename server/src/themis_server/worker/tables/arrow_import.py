"""Imports Arrow into a worker, whose memory is limited."""

from __future__ import annotations

import os
import sys
from functools import cache


class _WithoutPandas:
    """An import hook. Arrow would import pandas with its first array, which takes half a second and 60 MiB."""

    @staticmethod
    def find_spec(name: str, *_: object) -> None:
        if name == "pandas":
            raise ModuleNotFoundError(name)


@cache
def import_arrow() -> None:
    """Precede the import of the other modules of this package."""
    # Arrow's own allocator reserves a gigabyte, which the limit would count.
    os.environ["ARROW_DEFAULT_MEMORY_POOL"] = "system"
    sys.meta_path.insert(0, _WithoutPandas)
    import pyarrow.parquet  # noqa: F401
