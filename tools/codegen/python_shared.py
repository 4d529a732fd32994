"""Copies the modules that server and SDK share from themis-python, so the server does not depend on the SDK.

A server installed from a git URL cannot find the other packages of this repository.
"""

from __future__ import annotations

from typing import Final

from tools.codegen.source import SpecError

__all__ = ["SHARED", "copy_for_server"]

SHARED: Final = {
    "names": "names",
    "patterns": "_base/patterns",
    "placement": "placement",
    "strict_parser": "_base/strict_parser",
    "time_arguments": "_base/time_arguments",
    "urn": "urn",
}
"""The modules with their paths in the SDK, each of which imports none but these."""

# The root of the SDK's errors is nothing to the server.
_ROOT_IMPORT: Final = "\nfrom themis.errors import ThemisError\n"
_ROOT_BASE: Final = "(ThemisError, ValueError)"


def copy_for_server(text: str, name: str) -> str:
    """Return a shared module as the server has it; raises `SpecError` if it needs more of the SDK than it may."""
    copy = text.replace(_ROOT_IMPORT, "").replace(_ROOT_BASE, "(ValueError)")
    for shared in SHARED:
        copy = copy.replace(f"from themis.{shared} import", f"from themis_server._generated.{shared} import")
    if "from themis." in copy or "ThemisError" in copy:
        raise SpecError(
            f"themis/{SHARED[name]}.py is copied to the server, and may import none but {', '.join(SHARED)}"
        )
    return (
        f"# Copied from clients/python/src/themis/{SHARED[name]}.py by `python -m tools.codegen`: do not edit.\n{copy}"
    )
