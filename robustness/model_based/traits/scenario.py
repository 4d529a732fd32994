"""One action on one subject, and the traits that were checked after it."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Set
from dataclasses import dataclass, field
from pathlib import Path

from robustness.model_based.nodes import Nodes
from robustness.model_based.session import Mismatch
from robustness.model_based.traits import checks, writes
from robustness.model_based.traits.pairs import Trait
from robustness.model_based.traits.short_disk import ShortDisk
from robustness.model_based.traits.subject import Refused, Snapshot, Subject
from tools.cluster.state import ClusterError


@dataclass
class Scenario:
    """What an action works with. `directory` is for the files of the subject, and outlasts the scenario."""

    subject: Subject
    nodes: Nodes
    directory: Path
    disk: ShortDisk | None
    checked: set[Trait] = field(default_factory=set)
    variants: list[str] = field(default_factory=list)
    """What the action has drawn, for the report of a failure."""
    is_subject_gone: bool = False

    def choose(self, *variants: str) -> str:
        """Draw a variant of the action."""
        self.variants.append(self.subject.random.choice(variants))
        return self.variants[-1]

    def command(self, program: str, *arguments: str) -> None:
        """Run a command; raises `Refused` if it fails for lack of space, or waits for that until it times out."""
        try:
            self.nodes.command(self.subject.session.requests, program, *arguments)
        except ClusterError as error:
            if self.disk is not None and re.search("(?i)disk|timed out", str(error).partition(" failed: ")[2]):
                raise Refused(str(error)) from error
            raise

    def perform(self, action: Callable[[], None], *, needs_history: bool = False, frees_space: bool = False) -> bool:
        """Take an action, which also changes the model. Return whether it was done.

        On a short disk it may be refused unless it frees space, and must then have changed nothing. Once there is
        space it must succeed, unless it needs the history, which the nodes have given up.
        """
        if self.disk is None:
            action()
            return True
        subject, spare = self.subject, writes.new_id(self.subject, "spares")
        subject.call("PUT", subject.path(spare), {})
        self.disk.begin()
        self._expect_no_space()
        subject.call("DELETE", subject.path(spare))
        is_done = self._attempt(action, may_be_refused=not frees_space)
        self.disk.end()
        self.checked.add("short-disk")
        return is_done or self._attempt(action, may_be_refused=needs_history)

    def _expect_no_space(self) -> None:
        request = self.subject.request("PUT", self.subject.path(writes.new_id(self.subject, "spares")), {})
        with contextlib.suppress(Refused):
            raise Mismatch("a short disk takes a put", request, self.subject.send(request).body, "disk_full")

    def _attempt(self, action: Callable[[], None], *, may_be_refused: bool) -> bool:
        try:
            action()
        except Refused:
            if not may_be_refused:
                raise
            if not self.is_subject_gone:
                self.subject.compare()
            return False
        return True

    def check(self, subject: Subject, old: Snapshot | None = None, *, counts: bool = True) -> None:
        """Check the traits of the subject or of a copy, and that it has its old bytes."""
        if old is not None:
            subject.compare()
            subject.compare_bytes(old)
        checked: Set[Trait] = checks.check(subject)
        self.checked |= checked if counts else set()
