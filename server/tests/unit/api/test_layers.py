"""The layers of `api` also hold for imports under `TYPE_CHECKING`, which import-linter is set to ignore."""

from __future__ import annotations

import ast
import tomllib
from pathlib import Path

from themis_server import api

SETTINGS = Path(__file__).parents[4] / "pyproject.toml"


def imported_by(part: str) -> set[str]:
    """Return the dotted names within `api` that a module or a package of it imports, each with a final dot."""
    path = Path(api.__file__).parent.joinpath(*part.split("."))
    files = path.rglob("*.py") if path.is_dir() else [path.with_suffix(".py")]
    return {
        f"{node.module}.{alias.name}.".removeprefix(f"{api.__name__}.")
        for file in files
        for node in ast.walk(ast.parse(file.read_text(encoding="utf-8")))
        if isinstance(node, ast.ImportFrom)
        for alias in node.names
    }


def test_no_module_imports_a_type_from_a_higher_layer() -> None:
    contracts = tomllib.loads(SETTINGS.read_text(encoding="utf-8"))["tool"]["importlinter"]["contracts"]
    orders = [one["layers"] for one in contracts if one.get("containers") == [api.__name__]]
    assert orders
    for layers in orders:
        above: set[str] = set()
        for layer in layers:
            above.update(layer.split(" | "))
            for part in layer.split(" | "):
                forbidden = tuple(f"{other}." for other in above - {part})

                assert not [name for name in imported_by(part) if name.startswith(forbidden)], part
