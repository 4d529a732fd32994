"""Checks that each package carries our license, and those of the code that is bundled into it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence

from tools.release.packages import Package
from tools.release.results import Result, judge

_OWN_LICENSE = {
    "wheel": r"[^/]+\.dist-info/licenses/LICENSE",
    "sdist": "LICENSE",
    "npm": "LICENSE",
    "jar": "META-INF/LICENSE",
}
_SHARED_LIBRARY = re.compile(r"[^/]+\.libs/lib([^/]+?)(-[0-9a-f]{8})?\.so[.\d]*")
_PROJECT_OF_LIBRARY = {"crypto": "openssl", "lz4": "lz4-c", "z": "zlib"}
_LINKED_STATICALLY = {"themis-rocks": ("rocksdb", "leveldb")}
_CONSOLE = "themis_server/console/"


def check(packages: Sequence[Package], license_text: bytes) -> list[Result]:
    """Check the licenses; `license_text` is the project's own."""
    bundled = [(package, project) for package in packages for project in _bundled_projects(package)]
    faults = [f"{one.path.name} lacks the license of {name}" for one, name in bundled if not _has_license(one, name)]
    for package in packages:
        if f"{_CONSOLE}index.html.gz" in package.files and f"{_CONSOLE}licenses.txt.gz" not in package.files:
            faults.append(f"{package.path.name} lacks the licenses of the console's libraries")
        if package.kind == "wheel" and package.name == "themis-server" and not _crates(package):
            faults.append(f"{package.path.name} has no SBOM that lists its Rust crates")
    return [
        judge("all", "our license is included", _own_license_faults(packages, license_text)),
        judge("all", f"the licenses of {len(bundled)} bundled libraries and of the console's are included", faults),
    ]


def _own_license_faults(packages: Sequence[Package], license_text: bytes) -> Iterator[str]:
    for package in packages:
        texts = [text for name, text in package.files.items() if re.fullmatch(_OWN_LICENSE[package.kind], name)]
        if texts != [license_text] and not package.path.name.endswith("-javadoc.jar"):
            yield f"{package.path.name} lacks a copy of LICENSE"


def _bundled_projects(package: Package) -> Iterator[str]:
    """Name the projects whose own license files have to be in the package."""
    yield from _LINKED_STATICALLY.get(package.name, ())
    for library in filter(None, map(_SHARED_LIBRARY.fullmatch, package.files)):
        yield _PROJECT_OF_LIBRARY.get(library[1], library[1])
    yield from _crates(package)


def _crates(package: Package) -> dict[str, str]:
    """Map the crates that a wheel's SBOM lists as part of the binary to their license expressions."""
    return {
        f"{crate['name']}-{crate['version']}": " AND ".join(one["expression"] for one in crate.get("licenses", ()))
        for name, text in package.files.items()
        if name.endswith(".dist-info/sboms/themis-native.cyclonedx.json")
        for crate in json.loads(text)["components"]
        if crate.get("scope") != "excluded"
    }


def _has_license(package: Package, project: str) -> bool:
    if any(f"/licenses/{project}/" in name and text for name, text in package.files.items()):
        return True
    # Some crates ship no license file. Apache-2.0 needs only its text, which is our own license.
    expression = _crates(package).get(project, "")
    return " AND " not in expression and "Apache-2.0" in expression.split(" OR ")
