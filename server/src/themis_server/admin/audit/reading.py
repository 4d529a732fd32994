"""Searches and verifies the files of one chain. Both block, and hold one file in memory at a time."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Final

import msgspec

from themis_server.admin.audit.chain import Head
from themis_server.admin.audit.files import AuditFiles
from themis_server.admin.audit.records import Record, collections_of, decode_line, is_intact, time_of

_LISTED_MAX: Final = 20


class Filter(msgspec.Struct, frozen=True):
    """Which events to return; sent between nodes. What is empty or None matches all."""

    namespaces: frozenset[str] | None = None
    user: str = ""
    kind: str = ""
    since: datetime | None = None
    until: datetime | None = None
    created_ms: dict[str, int] = {}
    """By name, the `NamespaceId` whose events are wanted, rather than those of every namespace that had the name."""
    operations: frozenset[str] | None = None
    collection: str = ""

    def matches(self, record: Record) -> bool:
        """Whether a record is wanted."""
        return (
            (self.namespaces is None or record.namespace in self.namespaces)
            and self._matches_identity(record)
            and self.user in ("", record.user, record.acting_for)
            and self.kind in ("", record.kind)
            and (self.operations is None or record.operation in self.operations)
            and (not self.collection or self.collection in collections_of(record))
            and (self.since is None or record.time >= self.since)
            and (self.until is None or record.time < self.until)
        )

    def _matches_identity(self, record: Record) -> bool:
        wanted = self.created_ms.get(record.namespace)
        if not wanted:
            return wanted is None
        recorded = record.namespace_created_ms
        return record.time >= time_of(wanted) if recorded is None else recorded == wanted

    def may_be_in(self, data: bytes) -> bool:
        """Whether a file can have a wanted record; much faster than decoding it."""
        values = [value for value in (self.user, self.kind) if value]
        choices = [names for names in (self.namespaces, self.operations) if names is not None]
        return all([msgspec.json.encode(value) in data for value in values]) and all(
            any(msgspec.json.encode(name) in data for name in names) for names in choices
        )


def search(files: AuditFiles, wanted: Filter, before: int, warnings: list[str]) -> Iterator[Record]:
    """Yield the wanted records with a sequence below `before`, the latest first; add to `warnings` what is skipped."""
    try:
        for number in reversed(files.numbers()):
            data = files.read(number)
            first = decode_line(data.partition(b"\n")[0])
            if (first is not None and first.sequence >= before) or not wanted.may_be_in(data):
                continue
            records = [decode_line(line) for line in data.split(b"\n")[:-1]]
            if None in records:
                warnings.append(f"{files.name_of(number)} has unreadable lines; run `themis-admin audit verify`")
            yield from [one for one in reversed(records) if one and one.sequence < before and wanted.matches(one)]
    except OSError as error:
        warnings.append(f"audit files cannot be read: {error.strerror}")


class Verdict(msgspec.Struct):
    """The result of verifying a chain; sent between nodes."""

    events: int = 0
    head: Head = Head()
    problems: list[str] = []
    notes: list[str] = []


def verify(files: AuditFiles, expected: Sequence[Head], written: Head) -> Verdict:
    """Check every line of a chain, that it has the `expected` events, and that it has the one `written` last."""
    while True:
        check = _Verification(expected, written)
        try:
            numbers = files.numbers()
            for number in numbers:
                check.add_file(files.name_of(number), files.read(number))
            # A rotation during the check looks like a removal, if it overtakes the check.
            if not check.finish().problems or files.numbers()[:1] == numbers[:1]:
                return check.verdict
        except OSError as error:
            return Verdict(problems=[f"its files cannot be read: {error.strerror}"])


class _Verification:
    def __init__(self, expected: Sequence[Head], written: Head) -> None:
        self.verdict = Verdict()
        self._expected = set(expected)
        self._unseen = {*expected, written} - {Head()}
        self._first = 0
        self._kept_from = 1
        self._is_linked = True
        """Whether the next line must follow the last; not after an unreadable one."""

    def add_file(self, name: str, data: bytes) -> None:
        # A torn line is not part of the chain. If it was once, the next line or the head shows the gap.
        for position, line in enumerate(data.split(b"\n")[:-1], 1):
            record = decode_line(line)
            if record is None:
                self._problem(f"{name}, line {position}: it is not an audit event")
            else:
                self._add(f"{name}, line {position}", line, record)
            self._is_linked = record is not None

    def _add(self, where: str, line: bytes, record: Record) -> None:
        verdict, last = self.verdict, self.verdict.head
        if not is_intact(line, record):
            self._problem(f"{where}: event {record.sequence} was edited")
        elif verdict.events and self._is_linked and record.sequence != last.sequence + 1:
            self._problem(f"{where}: event {record.sequence} follows {last.sequence}; lines were removed or reordered")
        elif verdict.events and self._is_linked and record.previous != last.hash:
            self._problem(f"{where}: event {record.sequence} has not the hash of {last.sequence}; one was replaced")
        self._first = self._first or record.sequence
        verdict.events, verdict.head = verdict.events + 1, Head(record.sequence, record.hash)
        self._unseen.discard(verdict.head)
        if record.kept_from:
            self._kept_from = record.kept_from
        elif record.kind == "notice":
            verdict.notes = [*verdict.notes, f"event {record.sequence}: {record.details.get('message')}"][-_LISTED_MAX:]

    def finish(self) -> Verdict:
        if self._first > self._kept_from:
            self._problem(f"it begins with event {self._first} instead of {self._kept_from}; the first were removed")
        if self._kept_from > 1:
            self.verdict.notes.insert(0, f"events before {self._kept_from} were deleted by rotation")
        for head in sorted(self._unseen):
            if head in self._expected and head.sequence < self._kept_from:
                self._problem(f"the given head {head.sequence} cannot be checked: rotation has deleted it")
            elif head in self._expected:
                self._problem(f"it lacks the given head {head.sequence}; it was cut short or rewritten")
            elif head.sequence >= self._kept_from:
                self._problem(f"it lacks event {head.sequence}, which the node wrote; it was cut short or rewritten")
        return self.verdict

    def _problem(self, text: str) -> None:
        if len(self.verdict.problems) < _LISTED_MAX:
            self.verdict.problems.append(text)
