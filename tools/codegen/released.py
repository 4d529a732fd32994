"""Reads the published specifications (spec/released)."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path
from typing import Any, Final

from tools.codegen.source import parse_yaml

_DRAFT: Final = "1.0.0-rc.1.yaml"
"""It is older than any release."""
_RESPONSES: Final = re.compile(r"^      responses:\n(?:(?:        .*)?\n)*", re.MULTILINE)


@cache
def released_documents(folder: Path) -> dict[int, dict[str, Any]]:
    """Return the document of each release 0.N by N, oldest first, without the responses: they take seconds to parse."""
    paths = {int(path.stem.removeprefix("1.0.0-rc.")): path for path in folder.glob("*.yaml") if path.name != _DRAFT}
    return {
        minor: parse_yaml(_RESPONSES.sub("", path.read_text(encoding="utf-8")), str(path))
        for minor, path in sorted(paths.items())
    }
