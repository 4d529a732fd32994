"""The checks that apply to the packages of every registry."""

from __future__ import annotations

import gzip
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path

from tools.release.packages import Kind, Package, npm_manifest
from tools.release.results import Result, judge

PACKAGE_MB_MAX = 20
"""A fifth of PyPI's default limit. A package that outgrows it most likely has something in it by mistake."""
_SCOPE = "all"
_STRAY = re.compile(
    r"(^|/)(__pycache__|node_modules|target|\.git|\.venv|\.cache|\.idea|\.vscode|\.\w+_cache)/"
    r"|(^|/)(\.env|\.npmrc|\.pypirc|\.DS_Store)$|\.(pyc|orig|rej|swp|log|pem|key)$"
)
_PRIVATE_KEY = re.compile(rb"-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----\s+[A-Za-z0-9+/]{40}")
_VERSION_CONSTANT = re.compile(rb'\b(?:SDK_)?VERSION = "([^"]+)"')
_OPENSSL = "themis_rocks.libs/libcrypto"
"""conda writes its prefix into this library, harmlessly: themis-rocks loads no OpenSSL configuration."""
_FILES_WITH_VERSION = ("/version.js", "/ClientBuilder.java")


def check(
    packages: Sequence[Package],
    expected: Collection[tuple[str, Kind]],
    version: str,
    changelogs: Mapping[str, str],
    commit: str,
) -> list[Result]:
    """Check that the packages are the whole release `version`, built from `commit`."""
    built = {(package.name, package.kind) for package in packages}
    unexpected = [f"{name} ({kind}) is not part of a release" for name, kind in sorted(built - set(expected))]
    missing = [f"{name} ({kind}) is missing" for name, kind in sorted(set(expected) - built)]
    return [
        judge(_SCOPE, f"the {len(expected)} packages are built", missing + unexpected),
        judge(_SCOPE, f"every version is {version}", _version_faults(packages, version)),
        judge(_SCOPE, f"built from commit {commit[:12]}, without local changes", _commit_faults(packages, commit)),
        _changelogs(changelogs, version),
        judge(_SCOPE, "no stray files or private keys", _stray_files(packages)),
        judge(_SCOPE, f"no package is larger than {PACKAGE_MB_MAX} MB", _oversized(packages)),
    ]


def check_paths(packages: Sequence[Package], directories: Collection[Path]) -> Result:
    """Check that no file names one of the build machine's directories."""
    return judge(
        _SCOPE, "no paths of the build machine, except in the bundled OpenSSL", _machine_paths(packages, directories)
    )


def _version_faults(packages: Sequence[Package], version: str) -> Iterator[str]:
    for package in packages:
        if package.version != version:
            yield f"{package.path.name} has version {package.version}"
        for name, content in package.files.items():
            stated = _VERSION_CONSTANT.search(content) if name.endswith(_FILES_WITH_VERSION) else None
            if stated and stated[1].decode() != version:
                yield f"{package.path.name}: {name} says {stated[1].decode()}"


def _commit_faults(packages: Sequence[Package], commit: str) -> Iterator[str]:
    if not commit:
        yield "the tree is not a git checkout; release from a clone"
        return
    if commit.endswith("-dirty"):
        yield "the tree has uncommitted changes; commit or stash them"
    for package in packages:
        recorded = [text.decode().strip() for name, text in package.files.items() if name.endswith("/commit.txt")]
        if package.kind == "npm":
            recorded.append(npm_manifest(package.files).get("gitHead", "no commit"))
        # A JAR manifest wraps long lines, and continues them after a space.
        manifest = package.files.get("META-INF/MANIFEST.MF", b"").decode().replace("\r\n ", "")
        recorded += re.findall(r"Source-Commit: (\S+)", manifest)
        yield from (f"{package.path.name} was built from {other}" for other in recorded if other != commit)


def _changelogs(texts: Mapping[str, str], version: str) -> Result:
    faults, needed = [], []
    for name, text in texts.items():
        heading, _, entry = [*re.split(r"^## ", text, flags=re.MULTILINE), ""][1].partition("\n")
        title = re.fullmatch(rf"\[?{re.escape(version)}\]? - (\d{{4}}-\d\d-\d\d|unreleased)|Unreleased", heading)
        if not title or not entry.strip():
            faults.append(f"{name} does not start with an entry for {version}")
        elif "unreleased" in heading.lower():
            needed.append(f'{name}: replace "{heading}" with "[{version}] - YYYY-MM-DD"')
    return judge(_SCOPE, f"the changelogs have a dated entry for {version}", faults, needed)


def _stray_files(packages: Sequence[Package]) -> Iterator[str]:
    for package in packages:
        for name, content in package.files.items():
            if _STRAY.search(name) or (package.kind == "wheel" and "tests" in name.split("/")):
                yield f"{package.path.name} contains {name}"
            elif _PRIVATE_KEY.search(content):
                yield f"{package.path.name}: {name} contains a private key"


def _oversized(packages: Sequence[Package]) -> Iterator[str]:
    for package in packages:
        if (size_mb := package.path.stat().st_size / 1e6) > PACKAGE_MB_MAX:
            yield f"{package.path.name} has {size_mb:.1f} MB"


def _machine_paths(packages: Sequence[Package], directories: Collection[Path]) -> Iterator[str]:
    # The lookbehind keeps a short directory from matching the end of an unrelated path.
    prefixes = [re.escape(f"{directory}/".encode()) for directory in directories]
    patterns = [re.compile(rb"%b(?<![\w.-]%b)[\w./-]*" % (prefix, prefix)) for prefix in prefixes]
    for package in packages:
        for name, stored in package.files.items():
            if name.startswith(_OPENSSL):
                continue
            content = gzip.decompress(stored) if name.endswith(".gz") else stored
            if found := next(filter(None, (pattern.search(content) for pattern in patterns)), None):
                yield f"{package.path.name}: {name} contains {found[0].decode()}"
