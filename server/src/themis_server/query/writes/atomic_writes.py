"""The write set of one transaction: the net record of each document, in memory and in the order of the commit."""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set
from typing import Final

from msgspec.structs import replace

from themis_server.query.buffers.compact import ABSENT
from themis_server.query.commit.message import Commit
from themis_server.query.commit.read_log import CONTRADICTORY
from themis_server.query.commit.read_set import ReadSet
from themis_server.query.commit.reads import CollectionReads, StatementReads
from themis_server.query.commit.retries import (
    Conflict,
    NotAtomic,
    RestartError,
    needs_revisions,
    revision_cycle,
    too_large,
)
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.policies.store import is_filtered
from themis_server.query.store import Collection
from themis_server.query.writes.context import WriteContext, WriteId
from themis_server.query.writes.large_documents import LargeDocuments
from themis_server.query.writes.missed_searches import MissedSearch, report_escalated
from themis_server.query.writes.pending_write import PendingWrite
from themis_server.query.writes.placeholders import numbers_in, with_revisions
from themis_server.query.writes.write_set import BufferedWrites, WrittenCollection, entity_keys
from themis_server.storage.writes import Write, WriteOp

ROUNDS_MAX: Final = 100
"""A commit prepares a document one round after those whose revisions it holds."""


class AtomicWrites(BufferedWrites):
    """The writes of one evaluation. Adding one raises `NotAtomic` beyond the limits of a transaction."""

    writes: list[Write]
    changed: Sequence[Write] = ()
    """Those whose documents the commit has found in another version."""

    def __init__(self, context: WriteContext, prefix: int, reads: ReadSet) -> None:
        super().__init__(context, prefix)
        self.writes = []
        self.rows_max = self.limits.writes_max
        self.large_documents = LargeDocuments()
        self._is_open = reads.transaction is not None
        """Whether further statements follow before the commit."""
        self.is_observed = self._is_open or context.summary.is_observed
        self.completed: dict[WriteId, bytes] = {}
        """For `Findings.completed`."""
        self._reads = reads
        self._room_bytes = self.limits.bytes_max
        self._searches: dict[int, MissedSearch] = {}
        self._updates: set[int] = set()
        self._submitted: dict[int, bytes] = {}
        """The JSON of each record without its defaults."""
        self._stores_revisions = False

    def needs_read(self, target: WrittenCollection, insert: PendingWrite, options: ModifyOptions) -> bool:
        """Whether a taken key is likely, or must be noticed before the commit."""
        if self.findings.has_conflicted or target.latest.get(insert.uuid) != ABSENT:
            return True
        skips = options.ignore_errors or options.overwrite == "ignore"
        return (self._is_open or (skips and self.is_observed)) and not insert.has_fresh_key

    @property
    def may_hide_taken_key(self) -> bool:
        """Whether the evaluation has gone on after an insert whose key it may not have read."""
        return self.is_observed and not self.findings.has_conflicted and any(one.expect == (0,) for one in self.writes)

    def _apply_schema(self, collection: Collection, puts: Sequence[Write], updates: Set[bytes]) -> dict[bytes, bytes]:
        if sum([len(put.document) for put in puts]) > self.limits.bytes_max:
            raise self._too_many_bytes()
        earlier = self.findings.completed
        ids = {put.uuid: (collection.name, put.uuid, hash(put.document)) for put in puts}
        found = {uuid: earlier[write] for uuid, write in ids.items() if write in earlier}
        found |= super()._apply_schema(collection, [put for put in puts if put.uuid not in found], updates)
        self.completed |= {ids[uuid]: document for uuid, document in found.items()}
        return found

    def _add(self, target: WrittenCollection, pending: PendingWrite, record: Write) -> int:
        assert pending.record is not None
        if self.prefix in record.document or self.prefix in record.name.encode():
            if self._is_open:
                raise needs_revisions()
            self._stores_revisions |= self._holds_revisions(target, record)
        if (number := target.latest.setdefault(record.uuid, count := len(self.writes))) == count:
            if number == self.rows_max:
                raise self.too_many_rows()
            self.writes.append(record)
            if pending.search is not None:
                self._searches[number] = pending.search
            if pending.is_update:
                self._updates.add(number)
        else:
            self._room_bytes += len(self.writes[number].document)
            self.writes[number] = net_write(self.writes[number], record)
            if not pending.is_update:
                self._updates.discard(number)
            elif self.is_observed:  # it has had its defaults, so a reference that is now missing was cleared
                self._updates.add(number)
        self._submitted[number] = pending.record.document
        self._room_bytes -= len(record.document)
        if self._room_bytes < 0:
            raise self._too_many_bytes()
        return number

    def _too_many_bytes(self) -> NotAtomic:
        return too_large(f"writes more than {self.limits.bytes_max:,} bytes (limits.batch_bytes_max)")

    def write_id(self, number: int) -> WriteId:
        """Identify the last write that went into a record."""
        record = self.writes[number]
        return self.by_number()[record.collection].name, record.uuid, hash(self._submitted[number])

    def other_reads(self) -> StatementReads:
        """Return the reads that the records do not validate themselves; raises `Conflict` if some cannot be valid."""
        # The client of an open transaction sends its writes without their versions, and gets all reads separately.
        reads = StatementReads([]) if self._is_open else self._reads.reads()
        for one in reads.collections:
            target = self.collections.get((one.namespace, one.name))
            if target is None and CONTRADICTORY not in one.versions.values():
                continue
            target = target or self.target(self._reads.logs[one.id].collection)
            versions, one.versions = one.versions, {}
            for uuid, version in versions.items():
                if (number := target.latest.get(uuid)) == ABSENT and version != CONTRADICTORY:
                    one.versions[uuid] = version
                elif number == ABSENT or self._contradicts(target, self.writes[number], version):
                    self.stale[target.number, uuid] = None
        if self.stale:
            raise Conflict
        return reads

    def _contradicts(self, target: WrittenCollection, record: Write, version: int) -> bool:
        """Whether a record replaces another version than the one that was read. An insert misses a hidden document."""
        if record.expect == (version,):
            return False
        return record.expect != (0,) or version == CONTRADICTORY or not is_filtered(self._run, target.collection)

    def commit(self) -> Commit:
        """Return the commit of the evaluation; raises `Conflict` or `RestartError` if there must be another."""
        if self._searches:
            self._validate_searches()
        reads, writes = self.other_reads(), self.writes
        stored_revisions = self._settle_revisions() if self._stores_revisions else {}
        if not self._reads.is_serializable:
            if not writes:
                return Commit({}, ())
            writes = writes + self._checks(reads.collections)
        reads.collections[:] = filter(None, reads.collections)
        updates = sorted(self._updates)
        return Commit(self.by_number(), writes, updates, stored_revisions, reads or None, is_observed=self.is_observed)

    def _settle_revisions(self) -> dict[int, int]:
        """Return the record of each placeholder that the documents hold; raises `NotAtomic`.

        A document that was removed again gets no version, so its revision becomes null, as in the rows.
        """
        first, held = self.first_placeholder, {}
        remaining = [first + at if record.document else 0 for at, record in enumerate(self.writes)]
        for at, record in enumerate(self.writes):
            if self.prefix in record.document:
                document = with_revisions(record.document, self.prefix, remaining)
                self.writes[at] = replace(record, document=document)
                held[at] = {number - first for number in numbers_in(document, self.prefix)}
        waiting = needed = set[int]().union(*held.values())
        for _ in range(ROUNDS_MAX):
            if not (waiting := {other for at in waiting for other in held.get(at, ())}):
                return {first + at: at for at in needed}
        raise revision_cycle(ROUNDS_MAX)

    def _validate_searches(self) -> None:
        """Add the ranges that UPSERTs have searched to the read set; raises `Conflict` if one has a match by now."""
        for target in self.collections.values():
            searches = {at: one for at, one in self._searches.items() if self.writes[at].collection == target.number}
            if searches and target.search_validator is not None:
                reads, matches = target.search_validator.validate(searches, target.latest.get)
                for one in reads:
                    self._reads.log_of(target.collection).ranges |= dict.fromkeys(one.ranges)
                if matches:
                    raise Conflict
        report_escalated(self._query)

    def _checks(self, collections: list[CollectionReads]) -> list[Write]:
        count = 0
        for one in sorted([one for one in collections if one.versions], key=lambda one: len(one.versions)):
            if (count := count + len(one.versions)) > self.rows_max:
                self._reads.escalate(self._reads.logs[one.id].collection)
        if self._reads.needs_restart:
            raise RestartError
        return list(self.take_checks(collections))

    def take_checks(self, collections: list[CollectionReads]) -> Iterator[Write]:
        """Take the reads by key out of a read set, since the commit tells which of its checks have failed."""
        for one in [one for one in collections if one.versions]:
            number, versions, one.versions = self.target(self._reads.logs[one.id].collection).number, one.versions, {}
            yield from (Write(WriteOp.CHECK, number, uuid, b"", (version,)) for uuid, version in versions.items())

    def contended(self, *, with_reads: bool) -> list[bytes]:
        """Return the entity keys of the documents that were written or have changed."""
        documents = [(record.collection, record.uuid) for record in (*self.writes, *self.changed)]
        for number, log in self._reads.logs.items() if with_reads else ():
            documents += [(number, uuid) for uuid in log.versions]
        return entity_keys([*documents, *self.stale])


def net_write(first: Write, second: Write) -> Write:
    """Combine two writes of a document. Removing a new one leaves the check that there was none."""
    is_void = second.op == WriteOp.DELETE and first.expect == (0,)
    return replace(second, op=WriteOp.CHECK if is_void else second.op, expect=first.expect)
