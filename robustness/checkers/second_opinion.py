"""Cross-checks a history with Porcupine, an independent linearizability checker.

The built-in checker simplifies its search and could have a bug that passes everything. Long runs therefore also give
the same file to Porcupine (Anish Athalye, 2017; a Go module), which is built once into the cache.
"""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path

from robustness.checkers import Result, Verdict

NAME = "porcupine"
SOURCE = Path(__file__).parents[1] / "porcupine"
CACHE = Path(__file__).parents[2] / ".cache" / "porcupine"
_BUILD_TIMEOUT_S = 300
_RESULTS: dict[int, Result] = {0: "pass", 1: "fail", 2: "unknown"}


class PorcupineUnavailable(Exception):
    """Porcupine cannot be built here; the text says why and what to install."""


def program() -> Path:
    """Return the program, built if its sources are newer; raises `PorcupineUnavailable`."""
    built = CACHE / "porcupine"
    newest = max(file.stat().st_mtime for file in SOURCE.iterdir())
    if built.exists() and built.stat().st_mtime >= newest:
        return built
    go = shutil.which("go") or shutil.which("go", path="/usr/local/go/bin")
    if go is None:
        raise PorcupineUnavailable("Go is not installed (apt install golang-go)")
    CACHE.mkdir(parents=True, exist_ok=True)
    made = subprocess.run(
        [go, "build", "-o", str(built), "."], cwd=SOURCE, capture_output=True, timeout=_BUILD_TIMEOUT_S, check=False
    )
    if made.returncode:
        raise PorcupineUnavailable(f"it cannot be built: {made.stderr.decode(errors='replace').strip()}")
    return built


def check(history: Path, timeout_s: float = 60.0) -> Verdict:
    """Check a history with Porcupine; `checked` counts operations.

    Args:
        history: A file of `robustness.history`.
        timeout_s: How long a key may take before it counts as undecided.

    Raises:
        PorcupineUnavailable: It is not installed and cannot be built.
        subprocess.CalledProcessError: It could not read the history.
    """
    command = [str(program()), "-timeout", f"{timeout_s:g}s", str(history)]
    done = subprocess.run(command, capture_output=True, check=False)
    if done.returncode not in _RESULTS:
        raise subprocess.CalledProcessError(done.returncode, command, done.stdout, done.stderr)
    reported = json.loads(done.stdout)
    if not reported["operations"]:
        return Verdict(NAME, "void", (), 0)
    problems = [f"{key} is not linearizable" for key in reported["illegal"]]
    problems += [f"{key} could not be decided in {timeout_s:g} s" for key in reported["undecided"]]
    return Verdict(NAME, _RESULTS[done.returncode], tuple(problems), reported["operations"])
