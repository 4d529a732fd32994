"""The SDKs that are built before they are tested: themis-js by npm, themis-java by Maven, each when it has changed.

What is built stays in the SDK's own folder, where its authors' tools look for it, and is never committed. Nothing here
is needed to run a node, or the demo.
"""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from typing import Literal

from tools import bootstrap, steps, tree
from tools.machine import Need
from tools.steps import Task

Sdk = Literal["python", "javascript", "java"]
SDKS: tuple[Sdk, ...] = ("python", "javascript", "java")
SERVER = "server"
"""The conformance target that is not an SDK."""
NEED: Mapping[Sdk, Need] = {"javascript": "for JavaScript tests", "java": "for Java tests"}

_OFFLINE = (
    "If this machine is offline: {what} are downloaded once, using the machine's {tool} configuration, and cached "
    "in {kept}. Cached versions are not downloaded again."
)


def ensure(sdks: Collection[Sdk]) -> None:
    """Build the given SDKs if they are out of date.

    Raises:
        BootstrapError: The machine lacks a language's tools, or a step failed.
    """
    if not steps.pending(tasks(sdks), stamp()):
        return
    with steps.alone():
        due = steps.pending(tasks(sdks), stamp())
        if due:
            bootstrap.check_machine(needs(sdks))
            steps.run(due, stamp(), bootstrap.environment(), f"Building {', '.join(sorted(sdks))}")


def state() -> str:
    """Summarize the build state for `doctor`."""
    due = [task.name for task in steps.pending(tasks(SDKS), stamp())]
    return f"will be built on first use: {', '.join(due)}" if due else "built"


def needs(sdks: Iterable[Sdk]) -> set[Need]:
    """Return the prerequisites of these SDKs."""
    return {NEED[sdk] for sdk in sdks if sdk in NEED}


def stamp() -> Path:
    """Return the stamp file that records the builds' inputs."""
    return tree.CACHE / "sdks-stamp.json"


def tasks(sdks: Collection[Sdk]) -> list[Task]:
    """Return the build steps of these SDKs. Python has none."""
    return [
        *(_javascript(tree.JAVASCRIPT) if "javascript" in sdks else ()),
        *(_java(tree.JAVA) if "java" in sdks else ()),
    ]


def formatters() -> list[list[str]]:
    """Return the formatting commands of the SDKs whose tools are installed."""
    commands = []
    prettier = tree.JAVASCRIPT / "node_modules" / ".bin" / "prettier"
    if prettier.exists():
        # prettier finds its ignore file only in the working directory.
        ignored = ["--ignore-path", str(tree.JAVASCRIPT / ".prettierignore")]
        commands.append([str(prettier), "--log-level", "warn", *ignored, "--write", str(tree.JAVASCRIPT)])
    if (tree.JAVA / LIBRARIES).exists():
        commands.append([*MAVEN, "-f", str(tree.JAVA / "pom.xml"), "com.spotify.fmt:fmt-maven-plugin:format"])
    return commands


def npm_packages(key: str, whose: str, folder: Path) -> Task:
    """Return the step that installs a folder's locked packages."""
    return Task(
        key,
        f"npm packages of {whose}",
        (folder / "package.json", folder / "package-lock.json"),
        # Do not run install scripts.
        lambda: [["npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"]],
        output=folder / "node_modules" / ".package-lock.json",
        folder=folder,
        hint=_OFFLINE.format(what="packages", tool="npm", kept="npm's cache"),
    )


def _javascript(folder: Path) -> list[Task]:
    packages = npm_packages("npm", "themis-js", folder)
    return [
        packages,
        Task(
            "themis-js",
            "themis-js",
            (*packages.inputs, *_sources(folder, ("src", "scripts"), (".json", ".mjs", ".js", ".ts"))),
            lambda: [["npm", "run", "--silent", "build"]],
            output=folder / "dist",
            folder=folder,
        ),
    ]


def _java(folder: Path) -> list[Task]:
    sources = _sources(folder, ("src/main",), (".xml",))
    adapter = tree.CONFORMANCE / "adapters" / "java"
    hint = _OFFLINE.format(what="plugins and libraries", tool="Maven", kept="Maven's local repository")
    return [
        Task(
            "themis-java",
            "themis-java (Maven)",
            sources,
            lambda: _java_commands(folder),
            output=folder / LIBRARIES,
            folder=folder,
            hint=hint,
        ),
        Task(
            "themis-java-adapter",
            "themis-java's adapter (Maven)",
            (*sources, *_sources(adapter, ("src",), (".xml",))),
            lambda: [[*MAVEN, "package"]],
            output=adapter / "target" / "adapter.jar",
            folder=adapter,
            hint=hint,
        ),
    ]


def _java_commands(folder: Path) -> list[list[str]]:
    # Avoid leaving two versions of a library.
    shutil.rmtree(folder / LIBRARIES, ignore_errors=True)
    # Install it, so that the adapter resolves it like any dependency. The skipped checks run in the sdk-java part.
    return [[*MAVEN, *_NO_CHECKS, "install", *COPY_LIBRARIES]]


MAVEN = ("mvn", "-q", "-B", "-ntp")
LIBRARIES = Path("target", "dependencies")
_NO_CHECKS = ("-Dmaven.test.skip", "-Dfmt.skip", "-Dmaven.javadoc.skip=true", "-Dmaven.source.skip=true")
# Pin the version, or Maven would use the newest.
DEPENDENCY_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1"
COPY_LIBRARIES = (
    f"{DEPENDENCY_PLUGIN}:copy-dependencies",
    f"-DoutputDirectory={LIBRARIES}",
    "-DincludeScope=compile",
)


def java_libraries() -> tuple[Path, ...]:
    """List the dependencies that the themis-java build copied."""
    return tuple(sorted((tree.JAVA / LIBRARIES).glob("*.jar")))


def bundle_javascript(root: Path, module: Path) -> Path:
    """Compile the themis-js of this tree, or of an unpacked release, into one module for Node, and return its path."""
    options = ["--bundle", "--format=esm", "--platform=node", "--target=node20", "--log-level=warning"]
    esbuild, entry = tree.JAVASCRIPT / "node_modules/.bin/esbuild", root / "clients/javascript/src/index.ts"
    subprocess.run([esbuild, entry, *options, f"--outfile={module}"], check=True)
    return module


def _sources(folder: Path, inside: Iterable[str], beside: tuple[str, ...]) -> tuple[Path, ...]:
    """List a build's inputs: the files in the given folders and the top-level settings."""
    deep = (Path(root, name) for part in inside for root, _, names in os.walk(folder / part) for name in names)
    top = (path for path in folder.iterdir() if path.suffix in beside) if folder.is_dir() else ()
    return tuple(sorted({path for path in (*deep, *top) if path.is_file()}))
