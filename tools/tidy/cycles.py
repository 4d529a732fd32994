"""Checks that the server's modules import each other in no cycle.

Unlike the contracts of import-linter, it counts the imports under `TYPE_CHECKING`: a reader must follow them too.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter

from tools.tidy.fault import Fault, Tree

_SOURCES = "server/src/"
_IMPORT = re.compile(r"^ *(?:from ([\w.]+) import (\([^)]*\)|.*)|import ([\w.]+))", re.MULTILINE)
_ALLOWED = {
    ("themis_server.jobs.resumer", "themis_server.jobs.execution"),
    ("themis_server.storage.rocks_ingestion", "themis_server.storage.rocks"),
}
"""The imports that may close a cycle. The docstring of the importer's package says why."""


def check(tree: Tree) -> Iterator[Fault]:
    """Find a cycle of imports, if there is any."""
    files = {_module(name): name for name in tree.files if name.startswith(_SOURCES) and name.endswith(".py")}
    imports = {
        module: sorted({one for one in _imported(tree.read(name) or "", files) if (module, one) not in _ALLOWED})
        for module, name in files.items()
    }
    try:
        TopologicalSorter(imports).prepare()
    except CycleError as error:
        cycle = error.args[1][::-1]
        remedy = "move what they share into a module below them, or describe it in a protocol"
        yield Fault(files[cycle[0]], 0, f"a cycle of imports, {' -> '.join(cycle)}: {remedy}")


def _module(name: str) -> str:
    return name.removeprefix(_SOURCES).removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def _imported(text: str, files: dict[str, str]) -> Iterator[str]:
    """Yield those of the modules in `files` that a source imports."""
    for package, members, whole in _IMPORT.findall(text):
        names = re.findall(r"\w+", re.sub(r"#.*| as \w+", "", members))
        for module in [whole] if whole else [f"{package}.{name}" for name in names]:
            if module in files:
                yield module
            elif package in files:
                yield package
