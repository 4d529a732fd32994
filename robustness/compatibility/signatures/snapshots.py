"""Describes a built tree, and keeps each release's description beside its archives."""

from __future__ import annotations

import lzma
import os
import shutil
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

import msgspec

from robustness.compatibility.signatures.comparison import Symbol
from robustness.compatibility.suites import FAST_JVM
from tools import previous, sdks, tree
from tools.sdks import Sdk

_HERE = Path(__file__).parent
_CLASSES = "clients/java/target/classes"


def describe(sdk: Sdk, root: Path = tree.ROOT) -> Symbol:
    """Return the signatures of an SDK that is built in `root`. Python's include the commands and settings."""
    match sdk:
        case "python":
            sources = _path([root / "clients/python/src", root / "server/src"])
            printed = _run([tree.PYTHON, _HERE / "describe_python.py"], PYTHONPATH=sources)
        case "javascript":
            entries = [root / f"clients/javascript/dist/esm/{name}.d.ts" for name in ("index", "otel", "testing")]
            printed = _run(["node", _HERE / "describe_typescript.mjs", *entries])
        case "java":
            path = _path([root / _CLASSES, *sdks.java_libraries()])
            printed = _run(["java", *FAST_JVM, "-cp", path, _HERE / "DescribeJava.java", root / _CLASSES])
    return msgspec.json.decode(printed, type=Symbol)


def load(release: str) -> dict[Sdk, Symbol]:
    """Return the snapshot of a release."""
    return msgspec.json.decode(lzma.decompress(_file(release).read_bytes()), type=dict[Sdk, Symbol])


def take(release: str) -> Path:
    """Build a release's SDKs from its archive, write its snapshot, and return that file."""
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder)
        previous.unpack(previous.known(release), root)
        _build(root)
        described = {sdk: describe(sdk, root) for sdk in sdks.SDKS}
    _file(release).write_bytes(lzma.compress(msgspec.json.encode(described, order="sorted")))
    return _file(release)


def _build(root: Path) -> None:
    """Compile the TypeScript declarations and Java classes of unpacked sources."""
    javascript = root / "clients/javascript"
    (javascript / "node_modules").symlink_to(tree.JAVASCRIPT / "node_modules")
    for name in ("package.json", "tsconfig.json"):
        shutil.copy(tree.JAVASCRIPT / name, javascript)
    _run([javascript / "node_modules/.bin/tsc", "--project", javascript, "--emitDeclarationOnly", "--noCheck"])
    options = [*(f"-J{flag}" for flag in FAST_JVM), "-encoding", "UTF-8", "--module-path", _path(sdks.java_libraries())]
    _run(["javac", *options, "-d", root / _CLASSES, *(root / "clients/java/src/main").rglob("*.java")])


def _file(release: str) -> Path:
    return previous.known(release).archive.with_name(f"{release}-signatures.json.xz")


def _path(entries: Sequence[Path]) -> str:
    return os.pathsep.join(map(str, entries))


def _run(command: Sequence[str | Path], **environment: str) -> bytes:
    return subprocess.check_output(command, env={**os.environ, **environment})
