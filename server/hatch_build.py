"""Builds the native crate into the wheel, adds the reader of files, and writes down of which commit it is.

So one package is the whole server. Building it, from a checkout or a git URL, takes Rust and a C compiler; installing
the wheel takes neither. Options for maturin go where its users put them: `MATURIN_PEP517_ARGS`.
"""

from __future__ import annotations

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import zipfile
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

_COMMIT = "src/themis_server/commit.txt"
_SDK = "src/themis_server/_sdk"
"""A copy of themis-python that only the child processes for files have on their path."""


class CustomBuildHook(BuildHookInterface):  # type: ignore[type-arg]  # the parameter is the builder's own affair
    """Adds what a clone does not have: the compiled core, the copy of the SDK, and the commit's name."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Make the files, and name what goes where."""
        self._made = Path(tempfile.mkdtemp(prefix="themis-server-"))
        included: dict[str, str] = build_data["force_include"]
        if version != "editable" and (commit := self._commit()):
            (self._made / "commit.txt").write_text(f"{commit}\n", encoding="utf-8")
            included[str(self._made / "commit.txt")] = _COMMIT.removeprefix("src/" if self._is_wheel else "")
        if version != "editable" and not Path(self.root, _SDK).exists():  # a source distribution has it already
            for package in ("themis", "themis_cli"):
                source = Path(self.root).parent / "clients" / "python" / "src" / package
                included[str(source)] = f"{_SDK}/{package}".removeprefix("src/" if self._is_wheel else "")
        # `./themis` installs the core apart, which it compiles only when it has changed.
        if self._is_wheel and not (version == "editable" and find_spec("themis_native")):
            core = self._core()
            self._copy_licenses(core / "themis_native" / "licenses")
            included[str(core / "themis_native")] = "themis_native"
            for parts in core.glob("*.dist-info/sboms/*"):  # which crates are in it, and by which licences
                parts.write_text(parts.read_text(encoding="utf-8").replace(f"{self.root}/", ""), encoding="utf-8")
                build_data["sbom_files"].append(str(parts))
            build_data["pure_python"] = False
            build_data["tag"] = self._tag

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove what was made."""
        shutil.rmtree(self._made)

    @property
    def _is_wheel(self) -> bool:
        return self.target_name == "wheel"

    def _commit(self) -> str:
        """Name the commit that is checked out; a source distribution has it in a file already."""
        root = Path(self.root)
        if (root / _COMMIT).exists() or not (root.parent / ".git").exists() or shutil.which("git") is None:
            return ""
        command = ["git", "-C", str(root), "describe", "--always", "--abbrev=40", "--exclude=*", "--dirty"]
        # Nothing is said of a folder that git does not trust, because it is somebody else's.
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip()

    def _copy_licenses(self, target: Path) -> None:
        """Copy the license files of the crates that the core is built from."""
        command = ["cargo", "metadata", "--locked", "--format-version", "1"]
        listing = subprocess.run(command, cwd=Path(self.root, "native"), stdout=subprocess.PIPE, check=True).stdout
        for crate in json.loads(listing)["packages"]:
            folder = target / f"{crate['name']}-{crate['version']}"
            for file in Path(crate["manifest_path"]).parent.iterdir():
                if file.is_file() and file.name.upper().startswith(("LICENSE", "COPYING", "COPYRIGHT", "NOTICE")):
                    folder.mkdir(parents=True, exist_ok=True)
                    shutil.copyfile(file, folder / file.name)

    def _core(self) -> Path:
        """Build the wheel of the native crate and return its contents."""
        for program, what in (("cargo", "Rust (rustup.rs)"), ("cc", "a C compiler")):
            if shutil.which(program) is None:
                self.app.abort(f"To build themis-server from its sources {what} is needed: there is no {program} here.")
        # By the PATH: in an environment for one build, maturin does not find itself as a module.
        command = ["maturin", "build", "--release", "--locked", "--interpreter", sys.executable]
        command += ["--manifest-path", str(Path(self.root, "native", "Cargo.toml")), "--out", str(self._made)]
        subprocess.run([*command, *shlex.split(os.environ.get("MATURIN_PEP517_ARGS", ""))], check=True)
        (wheel,) = self._made.glob("*.whl")
        self._tag = wheel.stem.split("-", 2)[2]  # NAME-VERSION-PYTHON-ABI-PLATFORM
        with zipfile.ZipFile(wheel) as archive:
            archive.extractall(self._made / "core")
        return self._made / "core"
