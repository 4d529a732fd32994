"""Prepares runnable copies of earlier releases, for upgrade tests.

Their sources are in the tree as archives (`robustness/upgrade/`), so a checkout without history has them too. Once for
each archive, the machine's cache gets them with an environment of their own: packages by the locks of that release, its
native modules, and its `themis-server` and `themis-admin`.

    python -m tools.previous              prepare those that tests use, so that none waits for a compiler
    python -m tools.previous --pack REV   add the archive of REV: done once for each release, at its tag
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import hashlib
import io
import lzma
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tomllib
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path

from tools import bootstrap, cache, matrices, rocks, tree

_FOLDER = tree.ROOT / "robustness" / "upgrade"
RELEASES = sorted((path.stem for path in _FOLDER.glob("*.toml")), key=lambda name: [*map(int, name.split("."))])
"""The releases whose data this one must open, as `major.minor`."""
FIRST, PREVIOUS = RELEASES[0], RELEASES[-1]
TESTED = [PREVIOUS] if matrices.is_sampled() else RELEASES
"""Each older release takes a minute to compile, so only a full run has them."""
_ARCHIVE_BYTES_MAX = 3_500_000
_PACKED = (
    "README.md",
    "clients/java/README.md",
    "clients/java/samples",
    "clients/java/src/main",
    "clients/javascript/README.md",
    "clients/javascript/samples",
    "clients/javascript/src",
    "clients/python/README.md",
    "clients/python/samples",
    "clients/python/src",
    "docs/concepts",
    "docs/develop",
    "docs/operate",
    "docs/tutorial.md",
    ":!*.png",
    "requirements/build.lock",
    "requirements/runtime.lock",
    "server/native/Cargo.lock",
    "server/native/Cargo.toml",
    "server/native/README.md",
    "server/native/pyproject.toml",
    "server/native/src",
    "server/native/themis_native.pyi",
    "server/rocks",
    "server/src",
    ":!server/src/themis_server/console",
)
"""The archived paths: the server, the SDKs, and the examples that users have copied. No tests or built console."""
_PROGRAMS = {"themis-admin": "themis_server.cli.admin", "themis-server": "themis_server.cli"}
"""The server comes last: it marks a release as prepared."""
_BASE_PYTHON = getattr(sys, "_base_executable", sys.executable)
_OWN_VERSION = re.compile(rb'(?<=name = "themis-)(native|rocks)"\nversion = ".*"')


class PreviousError(Exception):
    """An earlier release cannot be prepared."""


@dataclass(frozen=True, slots=True)
class PreviousRelease:
    """An earlier release with the archive of its sources."""

    version: str
    commit: str
    archive: Path
    sha256: str

    @property
    def home(self) -> Path:
        """Its installation directory."""
        return cache.home() / "previous" / _recipe() / self.sha256[:16]

    @property
    def program(self) -> Path:
        """Its `themis-server`, once `prepare` has returned."""
        return self.home / "themis-server"

    @property
    def admin(self) -> Path:
        """Its `themis-admin`, likewise."""
        return self.home / "themis-admin"


@functools.cache
def _recipe() -> str:
    """Return a digest of what determines an installation besides its archive."""
    inputs = (tree.digest(Path(__file__)), Path(_BASE_PYTHON).resolve(), sys.version, rocks.obstacle())
    return hashlib.sha256(repr(inputs).encode()).hexdigest()[:8]


def known(which: str = PREVIOUS) -> PreviousRelease:
    """Return one of `RELEASES`."""
    said = tomllib.loads((_FOLDER / f"{which}.toml").read_text(encoding="utf-8"))
    return PreviousRelease(said["version"], said["commit"], _FOLDER / said["archive"], said["sha256"])


def prepare(which: str = PREVIOUS) -> PreviousRelease:
    """Make one of `RELEASES` runnable, if it is not yet; takes up to two minutes the first time.

    Raises:
        PreviousError: The archive does not match the manifest, or a step failed.
    """
    previous = known(which)
    if previous.program.exists():
        return previous
    with cache.locked(previous.home):  # another test run may be preparing it
        if not previous.program.exists():
            _make(previous)
    return previous


def sources(which: str = PREVIOUS) -> Path:
    """Return a folder with the sources of one of `RELEASES`. Unlike `prepare`, it builds nothing."""
    previous = known(which)
    folder = previous.home.with_suffix(".sources")
    with cache.locked(folder):
        if not folder.exists():
            unpack(previous, folder.with_suffix(".partial"))
            folder.with_suffix(".partial").rename(folder)
    return folder


def examples(pattern: str, programs_of: Callable[[str], Iterable[str]]) -> dict[str, str]:
    """Return the programs in some files of this tree, and those of the previous release that have changed since.

    Args:
        pattern: A glob pattern from the top of the tree.
        programs_of: Returns the programs in the text of a file.

    Returns:
        The programs by names such as `docs/develop/java.md-2` and `0.8/docs/develop/java.md-2`.
    """
    found: dict[str, str] = {}
    for prefix, root in (("", tree.ROOT), (f"{PREVIOUS}/", sources())):
        for path in sorted(root.glob(pattern)):
            for number, program in enumerate(programs_of(path.read_text(encoding="utf-8")), start=1):
                if program not in found.values():
                    found[f"{prefix}{path.relative_to(root)}-{number}"] = program
    return found


def unpack(previous: PreviousRelease, home: Path) -> None:
    """Extract a release's sources. Raise `PreviousError` if the archive does not match the manifest."""
    packed = previous.archive.read_bytes()
    if hashlib.sha256(packed).hexdigest() != previous.sha256:
        raise PreviousError(f"{previous.archive} is not the archive that its manifest names: its digest differs")
    with tarfile.open(fileobj=io.BytesIO(lzma.decompress(packed))) as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # Python 3.11.2 has no filters
        archive.extractall(home)


def _make(previous: PreviousRelease) -> None:
    home = previous.home
    shutil.rmtree(home, ignore_errors=True)  # of an interrupted attempt
    unpack(previous, home)
    python = home / ".venv" / "bin" / "python"
    _run([_BASE_PYTHON, "-m", "venv", "--without-pip", str(home / ".venv")])
    install = [str(tree.VENV / "bin" / "uv"), "pip", "install", "--quiet", "--python", str(python), "--no-deps"]
    _run([*install, "--require-hashes", "-r", str(home / "requirements" / "runtime.lock")])
    _run([*install, "--no-index", str(_native_wheel(home, python))])
    if (home / "server" / "rocks").exists() and rocks.obstacle() is None:
        _run([*install, "--no-index", str(_rocks_wheel(home))])
    sources = os.pathsep.join(str(home / folder) for folder in ("server/src", "clients/python/src"))
    for name, module in _PROGRAMS.items():
        code = f"import sys; from {module} import main; sys.argv[0] = '{name}'; sys.exit(main())"
        partial = home / f"{name}.partial"
        partial.write_text(f'#!/bin/sh\nPYTHONPATH={sources} exec {python} -c "{code}" "$@"\n', encoding="utf-8")
        partial.chmod(0o755)
        partial.rename(home / name)


def _rocks_wheel(home: Path) -> Path:
    """Return a wheel of that release's themis-rocks: the one built for this tree, if their sources are equal."""
    package, wheels = home / "server" / "rocks", rocks.WHEELS
    if not _is_unchanged(package, home):
        wheels = home / "rocks" / "wheels"
        for command in rocks.build_commands(wheels):
            _run(command, package)
    return next(wheels.glob("*.whl"))


def _native_wheel(home: Path, python: Path) -> Path:
    """Return a wheel of that release's native crate: the one built for this tree, if their sources are equal."""
    (crate,) = [path.parent for path in home.glob("server/*/Cargo.toml")]  # server/raft up to release 0.3
    built = tree.CACHE / "wheels"
    if _is_unchanged(crate, home):
        for wheel in built.glob("themis_native-*.whl"):
            return wheel
    wheels = home / "wheels"
    manifest = str(crate / "Cargo.toml")
    command = [str(tree.VENV / "bin" / "maturin"), "build", "--release", "--locked", "--manifest-path", manifest]
    # Reuse the dependencies already compiled for this tree. Cargo distinguishes the two bindings only by modification
    # time, so they must not share a directory.
    target = home / "target"
    with contextlib.suppress(FileNotFoundError):
        shutil.copytree(tree.NATIVE / "target" / "release", target / "release", dirs_exist_ok=True)
    for path in _files(crate):
        path.touch()
    _run([*command, "--interpreter", str(python), "--out", str(wheels)], CARGO_TARGET_DIR=str(target))
    shutil.rmtree(target)
    return next(wheels.glob("*.whl"))


def _files(folder: Path) -> list[Path]:
    return [path for path in folder.rglob("*") if path.is_file()]


def _is_unchanged(package: Path, home: Path) -> bool:
    """Whether this tree has the sources of a release's package, apart from its version number."""

    def content(path: Path) -> bytes | None:
        return _OWN_VERSION.sub(b"", path.read_bytes()) if path.is_file() else None

    return all(content(path) == content(tree.ROOT / path.relative_to(home)) for path in _files(package))


def _run(command: list[str], folder: Path = tree.ROOT, /, **environment: str) -> None:
    done = subprocess.run(
        command, cwd=folder, env={**bootstrap.environment(), **environment}, capture_output=True, text=True, check=False
    )
    if done.returncode:
        said = "\n".join((done.stdout + done.stderr).splitlines()[-12:])
        raise PreviousError(f"{' '.join(command)} failed with {done.returncode}:\n{said}")


def pack(revision: str) -> PreviousRelease:
    """Record a revision as an earlier release: write its archive and the manifest.

    Raises:
        PreviousError: There is no such revision, or the archive is too large.
    """
    commit = _git("rev-parse", f"{revision}^{{commit}}").decode().strip()
    version = _git("show", f"{commit}:server/src/themis_server/__init__.py").decode()
    version = version.partition('__version__ = "')[2].partition('"')[0]
    release = version.rpartition(".")[0]
    archive = _FOLDER / f"{release}.tar.xz"
    made = PreviousRelease(version, commit, archive, _archive(commit, archive))
    lines = [f"{name} = {value!r}".replace("'", '"') for name, value in _said(made)]
    text = "\n".join(["# Written by `python -m tools.previous --pack REV`.", *lines, ""])
    (_FOLDER / f"{release}.toml").write_text(text, encoding="utf-8")
    return made


def _archive(commit: str, target: Path) -> str:
    """Write the archive of a commit, and return its digest."""
    packed = lzma.compress(_git("archive", "--format=tar", commit, *_PACKED), preset=9 | lzma.PRESET_EXTREME)
    if len(packed) > _ARCHIVE_BYTES_MAX:
        raise PreviousError(f"the archive would have {len(packed)} bytes, more than {_ARCHIVE_BYTES_MAX}")
    target.write_bytes(packed)
    return hashlib.sha256(packed).hexdigest()


def _said(previous: PreviousRelease) -> list[tuple[str, str]]:
    return [
        ("version", previous.version),
        ("commit", previous.commit),
        ("archive", previous.archive.name),
        ("sha256", previous.sha256),
    ]


def _git(*arguments: str) -> bytes:
    done = subprocess.run(["git", "-C", str(tree.ROOT), *arguments], capture_output=True, check=False)
    if done.returncode:
        raise PreviousError(f"git {arguments[0]} failed: {done.stderr.decode().strip()}")
    return done.stdout


def main() -> int:
    """Prepare, or pack; returns the exit status."""
    parser = argparse.ArgumentParser(prog="tools.previous", description="Prepare earlier releases for upgrade tests.")
    parser.add_argument("--pack", metavar="REV", help="archive REV as an earlier release")
    arguments = parser.parse_args()
    try:
        releases = list(map(prepare, TESTED)) if arguments.pack is None else [pack(arguments.pack)]
    except PreviousError as error:
        print(error, file=sys.stderr)
        return 1
    for release in releases:
        print(f"{release.version} ({release.commit[:12]}): {release.program if arguments.pack is None else 'packed'}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
