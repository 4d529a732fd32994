"""The results of test runs: an append-only file with one JSON line for each test or part that has ended."""

from __future__ import annotations

import contextlib
import functools
import json
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Final, Literal

from tools import tree
from tools.runner import inputs

FILE: Final = ".cache/full-run.jsonl"
SAVED_FILE: Final = ".ci/full-run.jsonl"
"""An extract, from which another machine continues. It is committed once for each release."""
_SAVED_FROM_S: Final = 2.0
"""Quicker tests are too many to commit, and cheap to repeat."""
VARIABLE: Final = "TEST_RECORD"
"""Tells pytest the record and the part that it runs for."""
_SERVER_SOURCE: Final = (tree.ROOT / "server/src/themis_server/__init__.py").read_text(encoding="utf-8")
_VERSION: Final = _SERVER_SOURCE.partition('__version__ = "')[2].partition('"')[0]

Outcome = Literal["passed", "failed", "skipped"]


@dataclass(frozen=True, slots=True)
class Entry:
    """The result of one pytest test or, without `test`, of a whole part."""

    revision: str
    """The digest of the part's inputs."""
    part: str
    outcome: Outcome
    took_s: float
    test: str = ""
    file_digest: str = ""
    passed: int = 0
    skipped: int = 0
    failures: Sequence[str] = ()
    """The names of a part's failed tests, in any language."""
    ended_at: float = field(default_factory=time.time)
    traceback: str = ""
    """Of a failed test. pytest prints it only at the end of a run, which may be an hour later, or never."""
    version: str = _VERSION
    """Results of another version never count: the tree still has the complete record of the last release."""

    @property
    def file(self) -> str:
        """The test's file."""
        return self.test.partition("::")[0]


@dataclass(frozen=True, slots=True)
class Record:
    """The results that count for a tree: those of the parts whose inputs were the same as now."""

    path: Path
    revision_of: Callable[[str], str]
    """Returns the digest of a part's inputs."""
    carry_over: bool = False
    """Whether the results of this version's other revisions count too."""

    @classmethod
    def of_tree(cls, *, carry_over: bool = False) -> Record:
        """Return the record of this tree's full runs, after adding the saved results that are newer than its own."""
        local, saved = (cls(tree.ROOT / file, lambda _: "", carry_over=True) for file in (FILE, SAVED_FILE))
        latest = {entry.part: entry.ended_at for entry in local.entries()}
        local.path.parent.mkdir(exist_ok=True)
        for entry in saved.entries():
            if entry.ended_at > latest.get(entry.part, 0):
                local.append(entry)
        return cls(local.path, inputs.revisions(tree.ROOT), carry_over)

    def save(self, path: Path) -> None:
        """Write the results of the parts, of the tests that ever failed, and of the slow tests of unfinished parts."""
        passed, entries = self.passed_parts(), list(self.entries())
        failed = {e.test for e in entries if e.outcome == "failed"}
        slow = {e.test for e in entries if e.part not in passed and e.took_s >= _SAVED_FROM_S}
        kept = [replace(e, traceback="") for e in entries if not e.test or e.test in failed or e.test in slow]
        path.write_text("".join(f"{json.dumps(asdict(entry))}\n" for entry in kept), encoding="utf-8")

    def variable(self, part: str) -> str:
        """Return the value of `VARIABLE` for a part that starts now."""
        return json.dumps([str(self.path), self.revision_of(part), self.carry_over, part, time.time()])

    def append(self, entry: Entry) -> None:
        """Add a result. Several processes may do so at once."""
        with self.path.open("ab", buffering=0) as file:
            # The newline comes first, so that a line that a kill cut short does not damage the next.
            file.write(f"\n{json.dumps(asdict(entry))}".encode())

    def entries(self) -> Iterator[Entry]:
        """Yield the results, oldest first."""
        for line in self.path.read_text(encoding="utf-8").splitlines() if self.path.exists() else ():
            with contextlib.suppress(json.JSONDecodeError):  # cut short, so its test runs again
                entry = Entry(**{"version": "", **json.loads(line)})
                if entry.version == _VERSION and (self.carry_over or entry.revision == self.revision_of(entry.part)):
                    yield entry

    def passed_parts(self) -> dict[str, Entry]:
        """Return the parts whose last result is their own pass, and not a test of a later run."""
        latest = {entry.part: entry for entry in self.entries()}
        return {part: entry for part, entry in latest.items() if not entry.test and entry.outcome == "passed"}

    def passed_tests(self, part: str, root: Path, before: float) -> dict[str, Entry]:
        """Return the tests of a part whose last run before a time passed, and whose file has not changed since."""
        digest = functools.cache(lambda file: tree.digest(root / file))
        latest = {e.test: e for e in self.entries() if e.test and e.part == part and e.ended_at < before}
        return {test: e for test, e in latest.items() if e.outcome == "passed" and e.file_digest == digest(e.file)}

    def repeats(self) -> list[str]:
        """List what failed and later passed, and whether its inputs changed in between."""
        failed: dict[tuple[str, str], str] = {}
        repeats: dict[tuple[str, str], str] = {}
        for entry in self.entries():
            if entry.outcome == "failed":
                for name in [entry.test] if entry.test else entry.failures:
                    failed[entry.part, name] = entry.revision
                    repeats.pop((entry.part, name), None)
            elif entry.outcome == "passed":
                for key in [key for key in failed if key[0] == entry.part and entry.test in ("", key[1])]:
                    repeats[key] = "" if failed.pop(key) == entry.revision else " (after a change)"
        return [f"{part}: {name}{note}" for (part, name), note in repeats.items()]

    def missing(self, parts: Sequence[str]) -> list[str]:
        """Return the parts that have yet to pass."""
        passed = self.passed_parts()
        return [part for part in parts if part not in passed]

    def summary(self, parts: Sequence[str]) -> str:
        """Say whether the record is complete, and what passed only on a repeat."""
        missing = self.missing(parts)
        state = f"lacks {', '.join(missing)}" if missing else "is complete"
        lines = [f"The record in {FILE} {state}."]
        if self.carry_over:
            lines.append(
                "It includes results from before their inputs changed, which ./themis release does not accept."
            )
        if repeats := self.repeats():
            lines += ["Passed only on a repeat:", *(f"  {repeat}" for repeat in repeats)]
        return "\n".join(lines)
