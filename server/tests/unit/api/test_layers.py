"""The layers of `api` also hold for imports under `TYPE_CHECKING`, which import-linter is set to ignore."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

from themis_server import api

SETTINGS = Path(__file__).parents[4] / "pyproject.toml"


def test_no_module_imports_a_type_from_a_higher_layer() -> None:
    contracts = tomllib.loads(SETTINGS.read_text(encoding="utf-8"))["tool"]["importlinter"]["contracts"]
    (layers,) = [one["layers"] for one in contracts if one.get("containers") == [api.__name__]]
    above: set[str] = set()
    for layer in layers:
        above.update(layer.split(" | "))
        for module in layer.split(" | "):
            source = Path(api.__file__).with_name(f"{module}.py").read_text(encoding="utf-8")

            assert not above.intersection(re.findall(r"from themis_server\.api(?:\.| import )(\w+)", source)), module
