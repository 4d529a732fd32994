"""How each package is built: the commands, and the copies that they work in."""

from __future__ import annotations

import json
import shutil
from collections.abc import Callable, Mapping
from pathlib import Path

from tools import rocks, sdks, tree
from tools.integrations import FOLDERS
from tools.steps import Task

DIST = tree.ROOT / "dist"
REPOSITORY = DIST / "maven"
"""The Maven repository, as `<repository>` of a project names it."""
_COPIES = tree.CACHE / "package"


def commit() -> str:
    """Return the current commit, with the suffix `-dirty` if there are local changes; empty in a source archive."""
    return (tree.git(tree.ROOT, "describe", "--always", "--abbrev=40", "--exclude=*", "--dirty") or "").strip()


def _server(_url: str | None) -> Task:
    # Includes the Raft core; see server/hatch_build.py.
    return Task("package-server", "themis-server", (), _hatch, folder=tree.SERVER)


def _encryption(_url: str | None) -> Task:
    # The same wheel that the tests run on.
    return Task(
        "package-encryption", "themis-rocks", (), lambda: [["cp", *map(str, rocks.WHEELS.iterdir()), str(DIST)]]
    )


def _python(_url: str | None) -> Task:
    return Task("package-python", "themis-python", (), _hatch, folder=tree.CLIENT)


def _connector(name: str) -> Callable[[str | None], Task]:
    about = f"the connector to {name}"
    return lambda _url: Task(f"package-{name}", about, (), _hatch, folder=FOLDERS[name])


def _hatch() -> list[list[str]]:
    targets = ["--target", "wheel", "--target", "sdist"]
    return [[str(tree.PYTHON), "-m", "hatchling", "build", *targets, "--directory", str(DIST)]]


def described_manifest(text: str, revision: str, url: str | None) -> str:
    """Add the commit and the repository, if they are known, to a package.json."""
    manifest = json.loads(text) | ({"gitHead": revision} if revision else {})
    if url:
        manifest["repository"] = {"type": "git", "url": f"git+{url}.git", "directory": "clients/javascript"}
    return json.dumps(manifest, indent=2) + "\n"


def described_pom(text: str, revision: str, url: str | None) -> str:
    """Add the commit and the repository, if they are known, to a POM."""
    scm = {"tag": revision or "HEAD"}
    if url:
        scm |= {"url": url, "connection": f"scm:git:{url}.git", "developerConnection": f"scm:git:{url}.git"}
        text = text.replace("<scm>", f"<url>{url}</url>\n  <scm>")
    return text.replace("<tag>HEAD</tag>", "\n    ".join(f"<{name}>{value}</{name}>" for name, value in scm.items()))


def _javascript(url: str | None) -> Task:
    folder = _COPIES / "javascript"

    def commands() -> list[list[str]]:
        copy(tree.JAVASCRIPT, folder)
        (folder / "node_modules").symlink_to(tree.JAVASCRIPT / "node_modules")
        manifest = folder / "package.json"
        manifest.write_text(described_manifest(manifest.read_text(encoding="utf-8"), commit(), url), encoding="utf-8")
        return [["npm", "pack", "--pack-destination", str(DIST)]]

    return Task("package-javascript", "themis-js", (), commands, folder=folder)


def _java(url: str | None) -> Task:
    folder = _COPIES / "java"

    def commands() -> list[list[str]]:
        copy(tree.JAVA, folder)
        project = folder / "pom.xml"
        project.write_text(described_pom(project.read_text(encoding="utf-8"), commit(), url), encoding="utf-8")
        target = f"-DaltDeploymentRepository=dist::{REPOSITORY.as_uri()}"
        no_checks = ["-Dmaven.test.skip", "-Dfmt.skip", "-Dcompiler.analysis=-proc:none"]  # the part sdk-java has them
        return [[*sdks.MAVEN, *no_checks, "-Dmaven.install.skip", target, "deploy"]]

    return Task("package-java", "themis-java (Maven)", (), commands, folder=folder)


def copy(source: Path, target: Path) -> None:
    """Copy the source files, excluding build output."""
    shutil.rmtree(target, ignore_errors=True)
    for path in (path for path in tree.tracked_files() if path.is_relative_to(source)):
        place = target / path.relative_to(source)
        place.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(path, place)


PACKAGES: Mapping[str, Callable[[str | None], Task]] = {
    "server": _server,
    "encryption": _encryption,
    "python": _python,
    "javascript": _javascript,
    "java": _java,
    **{name: _connector(name) for name in FOLDERS},
}
"""The recipes by package name. Each takes the public repository's URL."""
