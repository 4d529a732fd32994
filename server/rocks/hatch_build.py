"""Compiles the extension against the prebuilt RocksDB and OpenSSL below the directory `ROCKSDB_PREFIX`.

RocksDB is linked statically. The other libraries are not in the wheel until auditwheel adds them (tools/rocks.py).
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sysconfig
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

_LIBRARIES = ("crypto", "lz4", "snappy", "z", "zstd")
_BUNDLED_PACKAGES = ("lz4-c", "openssl", "rocksdb", "snappy", "zstd")


class CustomBuildHook(BuildHookInterface):  # type: ignore[type-arg]  # the parameter is the builder's own affair
    """Adds the compiled module and the licenses of what it contains."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Compile and link."""
        prefix = Path(os.environ.get("ROCKSDB_PREFIX", ""))
        archive = prefix / "lib" / "librocksdb.a"
        if not archive.exists():
            self.app.abort(f"There is no {archive}: set ROCKSDB_PREFIX as docs/internals/encryption.md describes.")
        self._made = Path(tempfile.mkdtemp(prefix="themis-rocks-"))
        module = self._made / "_native.abi3.so"
        command = [os.environ.get("CXX", "c++"), "-std=c++17", "-O2", "-DNDEBUG", "-Wall", "-fPIC", "-shared", "-s"]
        # No symbol is exported: rocksdict's RocksDB is in the same process.
        command += ["-fvisibility=hidden", "-Wl,--exclude-libs,ALL", "-Wl,--gc-sections", "-pthread"]
        command += ["-isystem", str(prefix / "include"), "-isystem", sysconfig.get_path("include")]
        command += [*sorted(map(str, Path(self.root, "native").glob("*.cc"))), str(archive)]
        command += [str(prefix / "lib" / f"lib{name}.so") for name in _LIBRARIES]
        subprocess.run([*command, f"-Wl,-rpath,{prefix / 'lib'}", "-o", str(module)], check=True)
        build_data["force_include"] |= {str(module): f"themis_rocks/{module.name}", **_licenses(prefix)}
        build_data["pure_python"] = False
        build_data["tag"] = f"cp311-abi3-{sysconfig.get_platform().replace('-', '_')}"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove what was made."""
        shutil.rmtree(self._made)


def _licenses(prefix: Path) -> dict[str, str]:
    """Map the license directories of a conda environment's packages to their places in the wheel."""
    packages = [json.loads(file.read_bytes()) for file in prefix.glob("conda-meta/*.json")]
    return {
        f"{package['link']['source']}/info/licenses": f"themis_rocks/licenses/{package['name']}"
        for package in packages
        if package["name"] in _BUNDLED_PACKAGES
    }
