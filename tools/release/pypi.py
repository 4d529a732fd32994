"""Checks wheels and source distributions against PyPI's rules."""

from __future__ import annotations

import os
import re
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tools.release.packages import Package, python_metadata, zip_members
from tools.release.results import Result, judge, program_faults

_SCOPE = "PyPI"
_ACCEPTED_PLATFORM = re.compile(r"any|(manylinux(1|2010|2014|_\d+_\d+)|musllinux_\d+_\d+|macosx_\d+_\d+|win)_\w+")
_ALIASES = {"manylinux1": "manylinux_2_5_", "manylinux2010": "manylinux_2_12_", "manylinux2014": "manylinux_2_17_"}


def check(packages: Sequence[Package]) -> list[Result]:
    """Check the metadata of the Python packages among `packages`."""
    ours = [package for package in packages if package.kind in ("wheel", "sdist")]
    names = ", ".join(sorted({package.name for package in ours}))
    return [
        check_metadata(ours),
        check_platforms(ours),
        check_dependencies(ours),
        judge(_SCOPE, "account", (), [f"an API token that may publish {names}"]),
    ]


def check_metadata(packages: Sequence[Package]) -> Result:
    """Check that PyPI can parse the metadata and render the descriptions."""
    return judge(_SCOPE, "twine check --strict", _twine_faults(packages))


def check_platforms(packages: Sequence[Package]) -> Result:
    """Check the platform tags of the wheels."""
    return judge(_SCOPE, "platform tags are accepted, and match the glibc needed", _platform_faults(packages))


def check_dependencies(packages: Sequence[Package]) -> Result:
    """Check that the dependencies can be installed once the release is published."""
    return judge(_SCOPE, "no URL dependencies; ours match this release", _dependency_faults(packages))


def check_sdists(packages: Sequence[Package], variables: Mapping[str, str]) -> Result:
    """Build a wheel from each source distribution, with these environment variables, and compare it with ours."""
    sdists = [package for package in packages if package.kind == "sdist"]
    faults = (fault for sdist in sdists for fault in _build_faults(sdist, packages, variables))
    return judge(_SCOPE, f"the {len(sdists)} sdists build wheels with the same files", faults)


def _twine_faults(packages: Sequence[Package]) -> Iterator[str]:
    twine = [sys.executable, "-m", "twine", "--no-color", "check", "--strict"]
    # One run is the usual case; single runs then say which package is at fault.
    if list(program_faults("twine", [*twine, *(package.path for package in packages)])):
        faults = [fault for one in packages for fault in program_faults(one.path.name, [*twine, one.path])]
        yield from faults or ["twine fails on the packages together, or there are none"]


def _platform_faults(packages: Sequence[Package]) -> Iterator[str]:
    for wheel in (package for package in packages if package.kind == "wheel"):
        binaries = [content for content in wheel.files.values() if content.startswith(b"\x7fELF")]
        glibc = max((int(minor) for code in binaries for minor in re.findall(rb"GLIBC_2\.(\d+)", code)), default=0)
        for platform in wheel.path.stem.rpartition("-")[2].split("."):
            stated = re.match(r"manylinux_2_(\d+)_", _ALIASES.get(platform.partition("_")[0], platform))
            if not _ACCEPTED_PLATFORM.fullmatch(platform):
                yield f"{wheel.path.name}: PyPI refuses the tag {platform}; run auditwheel repair"
            elif platform == "any" and binaries:
                yield f"{wheel.path.name} is tagged for any platform but contains compiled code"
            elif stated and glibc > int(stated[1]):
                yield f"{wheel.path.name} needs glibc 2.{glibc}"


def _dependency_faults(packages: Sequence[Package]) -> Iterator[str]:
    versions = {canonicalize_name(package.name): package.version for package in packages}
    for package in packages:
        for needed in map(Requirement, python_metadata(package.files).get_all("Requires-Dist", [])):
            name = canonicalize_name(needed.name)
            if needed.url:
                yield f"{package.path.name} depends on the URL {needed.url}"
            elif "themis" not in name or name == canonicalize_name(package.name):
                continue
            elif name not in versions:
                yield f"{package.path.name} depends on {name}, which is not part of this release"
            elif not needed.specifier or versions[name] not in needed.specifier:
                yield f"{package.path.name} depends on {name}{needed.specifier}; pin it to {versions[name]}"


def _build_faults(sdist: Package, packages: Sequence[Package], variables: Mapping[str, str]) -> Iterator[str]:
    with tempfile.TemporaryDirectory(prefix="themis-sdist-") as directory:
        source, built = Path(directory, "source"), Path(directory, "built")
        for name, content in sdist.files.items():
            (source / name).parent.mkdir(parents=True, exist_ok=True)
            (source / name).write_bytes(content)
        build = [sys.executable, "-m", "hatchling", "build", "--target", "wheel", "--directory", str(built)]
        yield from program_faults(sdist.path.name, build, source, {**os.environ, **variables})
        for rebuilt in map(zip_members, built.glob("*.whl")):
            for wheel in (one for one in packages if (one.name, one.kind) == (sdist.name, "wheel")):
                differing = sorted(rebuilt.keys() ^ wheel.files.keys())
                yield from (f"{sdist.path.name}: only one of the two wheels has {name}" for name in differing)
