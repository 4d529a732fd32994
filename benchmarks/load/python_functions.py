"""The functions of Python's standard library (PSF License), as a collection of source code."""

from __future__ import annotations

import ast
import sysconfig
from collections.abc import Iterator
from pathlib import Path
from typing import Final, NamedTuple

_MODULES: Final = (
    "argparse.py asyncio concurrent configparser.py email http imaplib.py inspect.py ipaddress.py json logging "
    "mailbox.py multiprocessing pathlib.py shutil.py ssl.py statistics.py tarfile.py threading.py unittest urllib xml"
)


class Function(NamedTuple):
    """A function or method."""

    name: str
    """With its module and class, such as `json.decoder.JSONDecoder.decode`."""
    code: str
    """Without its docstring and comments."""
    summary: str
    """The first paragraph of its docstring; empty if it has none."""


def functions() -> Iterator[Function]:
    """Yield those of some large modules of the running Python."""
    root = Path(sysconfig.get_path("stdlib"))
    for path in [root / name for name in _MODULES.split()]:
        for file in sorted(path.rglob("*.py")) if path.is_dir() else [path] * path.exists():
            if "test" not in file.parts:
                parts = file.relative_to(root).with_suffix("").parts
                yield from _defined_in(ast.parse(file.read_bytes()), ".".join(parts).removesuffix(".__init__"))


def _defined_in(scope: ast.Module | ast.ClassDef, name: str) -> Iterator[Function]:
    for node in scope.body:
        if isinstance(node, ast.ClassDef):
            yield from _defined_in(node, f"{name}.{node.name}")
        elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            docstring = ast.get_docstring(node) or ""
            node.body = node.body[bool(docstring) :]
            yield Function(f"{name}.{node.name}", ast.unparse(node), " ".join(docstring.partition("\n\n")[0].split()))
