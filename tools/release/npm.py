"""Checks the tarball that `npm pack` made."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from tools import tree
from tools.release.packages import Package, npm_manifest
from tools.release.results import Result, judge, program_faults

_SCOPE = "npm"
_PUBLINT = ("node", str(tree.JAVASCRIPT / "node_modules" / "publint" / "src" / "cli.js"), "run", "--strict")
_OUTSIDE_THE_REGISTRY = re.compile(r"^(?!npm:).*[:/]")


def check(packages: Sequence[Package]) -> list[Result]:
    """Check the npm packages among `packages`."""
    ours = [package for package in packages if package.kind == "npm"]
    linted = (fault for one in ours for fault in program_faults(one.path.name, [*_PUBLINT, one.path]))
    unlinked = ["pass --repository-url" for one in ours if "repository" not in npm_manifest(one.files)]
    return [
        judge(_SCOPE, "publint --strict", linted),
        judge(_SCOPE, "package.json is publishable", (fault for one in ours for fault in _manifest_faults(one))),
        judge(_SCOPE, "package.json names the repository", (), unlinked),
        judge(_SCOPE, "account", (), [f"a login that may publish {', '.join(one.name for one in ours)}"]),
    ]


def _manifest_faults(package: Package) -> Iterator[str]:
    manifest = npm_manifest(package.files)
    if manifest.get("private"):
        yield f"{package.name} is marked private"
    yield from (f"{package.name} has no {field}" for field in ("description", "license") if not manifest.get(field))
    if "README.md" not in package.files:
        yield f"{package.name} has no README.md"
    for script in sorted({"preinstall", "install", "postinstall"} & manifest.get("scripts", {}).keys()):
        yield f"{package.name} runs a {script} script on its users' machines"
    for group in ("dependencies", "optionalDependencies", "peerDependencies"):
        for name, source in manifest.get(group, {}).items():
            if _OUTSIDE_THE_REGISTRY.match(source):
                yield f"{package.name} takes {name} from {source}, not from the registry"
