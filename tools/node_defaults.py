"""Gives the nodes of earlier releases the default settings of this one."""

from __future__ import annotations

from pathlib import Path

from tools import tree


def environment(program: str | Path) -> dict[str, str]:
    """Return the variables for a `themis-server`. Releases before 0.7 ignore them, whereas they would refuse a flag."""
    is_released = Path(program).is_relative_to(tree.CACHE / "previous")
    return {"THEMIS_DEFAULTS": "0.7"} if is_released else {}
