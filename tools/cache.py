"""The cache that all clones on a machine share, so that a fresh one need not build everything again.

Invariant: a snapshot appears whole or not at all, and is only ever copied. Cargo and mypy check what they find in a
copy, so an old snapshot costs time but cannot change a result.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import shutil
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from tools import tree


def home() -> Path:
    """Return the cache's folder. Deleting it while nothing runs is safe."""
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "themis"


@contextlib.contextmanager
def locked(path: Path) -> Iterator[None]:
    """Wait for the lock of a folder in the cache, and hold it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.with_name(f"{path.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@dataclass(frozen=True, slots=True)
class Snapshot:
    """A folder of a tool's intermediate results, of which the cache keeps the newest copy."""

    name: str
    folder: Path
    inputs: tuple[Path, ...]
    """The files that make a copy useless when they change."""
    left_out: tuple[str, ...] = ()
    """Patterns for the names of files that must not be copied."""

    def restore(self) -> None:
        """Fill the folder from the cache, unless it exists."""
        with self._slot() as slot:
            if not self.folder.exists() and (slot / self._key()).exists():
                self._copy(slot / self._key(), self.folder)

    def save(self) -> None:
        """Replace the cache's copy with the folder, if that exists."""
        with self._slot() as slot:
            if self.folder.exists():
                # One rename retires the old copy, so an interruption cannot leave half of it in use.
                retired = slot.with_name(f"{slot.name}.retired")
                shutil.rmtree(retired, ignore_errors=True)
                slot.rename(retired)
                shutil.rmtree(retired)
                self._copy(self.folder, slot / self._key())

    @contextlib.contextmanager
    def _slot(self) -> Iterator[Path]:
        slot = home() / self.name
        with locked(slot):
            slot.mkdir(exist_ok=True)
            yield slot

    def _key(self) -> str:
        return hashlib.sha256(" ".join([sys.version, *map(tree.digest, self.inputs)]).encode()).hexdigest()[:16]

    def _copy(self, source: Path, target: Path) -> None:
        partial = target.with_name(f"{target.name}.partial")
        shutil.rmtree(partial, ignore_errors=True)
        shutil.copytree(source, partial, ignore=shutil.ignore_patterns(*self.left_out))
        partial.rename(target)


def _cargo(profile: str) -> Snapshot:
    # Only the dependencies: Cargo judges our own crate by modification times, which mean nothing in another clone.
    manifests = (tree.NATIVE / "Cargo.toml", tree.NATIVE / "Cargo.lock")
    return Snapshot(f"cargo-{profile}", tree.NATIVE / "target" / profile, manifests, ("*themis*", "incremental"))


SNAPSHOTS: Final = (
    _cargo("release"),
    _cargo("debug"),
    Snapshot("mypy", tree.CACHE / "mypy", (tree.REQUIREMENTS / "dev.lock",)),
    Snapshot("mypy-integrations", tree.CACHE / "mypy-integrations", (tree.REQUIREMENTS / "integrations.lock",)),
)
